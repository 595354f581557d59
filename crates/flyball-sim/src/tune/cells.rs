//! Formats results and values briefly, and aligns columns.

use flyball_text::words;
pub(super) use flyball_text::words::grouped;
use serde_json::{Value, json};

/// The value of a field, in short form.
pub(crate) fn brief(value: &Value) -> String {
    let Value::Array(policies) = value else {
        return value
            .as_str()
            .map_or_else(|| value.to_string(), str::to_owned);
    };
    let policies: Vec<_> = policies
        .iter()
        .map(|policy| {
            let unit = if policy["type"] == "Percent" { "%" } else { "" };
            format!("{}{unit}/{}s", policy["value"], policy["periodSeconds"])
        })
        .collect();
    policies.join(" or ")
}

/// Reads scaling policies as [`brief`] prints them, such as `100%/15s or 4/15s`.
pub fn policies_of_brief(text: &str) -> Option<Value> {
    let policy = |text: &str| {
        let (amount, period) = text.trim().strip_suffix('s')?.split_once('/')?;
        let kind = if amount.ends_with('%') {
            "Percent"
        } else {
            "Pods"
        };
        let value: i32 = amount.trim_end_matches('%').parse().ok()?;
        let period: i32 = period.parse().ok()?;
        Some(json!({"type": kind, "value": value, "periodSeconds": period}))
    };

    text.split(" or ").map(policy).collect()
}

/// Aligned columns. The first `left` of them are aligned to the left, the others to the right. A
/// row with one cell is a heading.
pub(super) fn table(rows: impl Iterator<Item = Vec<String>>, left: usize) -> String {
    let rows: Vec<_> = rows.collect();
    let widths = words::widths(rows.iter().filter(|row| row.len() > 1));
    let line = |row: &Vec<String>| match row.as_slice() {
        [heading] => format!("  {}\n", heading.trim_end()),
        _ => format!("    {}\n", words::row(row, &widths, left).trim_end()),
    };
    rows.iter().map(line).collect()
}
