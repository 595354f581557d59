//! Formats results and values briefly, and aligns columns.

use flyball_text::screen::Screen;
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

/// The columns that a narrow terminal does without, the least important first.
const OPTIONAL: [&str; 4] = ["scaling actions", "flaps", "excess load", "peak"];
/// The indentation of a row.
pub(super) const INDENT: &str = "    ";

/// Aligned columns: the first to the left, the others to the right. A row with one cell is a heading.
pub(super) fn table(rows: Vec<Vec<String>>, screen: Screen) -> String {
    let rows = narrowed(rows, screen, 0);
    let widths = column_widths(&rows);
    let line = |row: &Vec<String>| match row.as_slice() {
        [heading] => screen.line("  ", heading),
        _ => format!("{INDENT}{}\n", words::row(row, &widths, 1).trim_end()),
    };
    rows.iter().map(line).collect()
}

/// Removes optional columns until a row leaves so much `room` in a terminal. The first row names the columns.
pub(super) fn narrowed(
    mut rows: Vec<Vec<String>>,
    screen: Screen,
    room: usize,
) -> Vec<Vec<String>> {
    for name in OPTIONAL {
        let row = words::row(&rows[0], &column_widths(&rows), 0);
        let needed = INDENT.len() + row.chars().count() + room;
        if screen.columns.is_none_or(|columns| needed <= columns) {
            break;
        }

        if let Some(column) = rows[0].iter().position(|heading| heading == name) {
            for row in rows.iter_mut().filter(|row| row.len() > column) {
                row.remove(column);
            }
        }
    }
    rows
}

fn column_widths(rows: &[Vec<String>]) -> Vec<usize> {
    words::widths(rows.iter().filter(|row| row.len() > 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_terminal_loses_only_the_optional_columns_that_do_not_fit() {
        let head = |screen| {
            let rows = [
                vec!["", "peak", "pod-hours", "scaling actions", "flaps"],
                vec!["a heading"],
                vec!["today", "240%", "1.72", "3", "1"],
            ];
            let rows = rows.map(|row| row.into_iter().map(String::from).collect());
            table(rows.into(), screen)
                .lines()
                .next()
                .unwrap()
                .trim()
                .to_owned()
        };

        assert_eq!(
            head(Screen::PIPE),
            "peak  pod-hours  scaling actions  flaps"
        );
        assert_eq!(head(Screen::terminal(50)), head(Screen::PIPE));
        assert_eq!(head(Screen::terminal(49)), "peak  pod-hours  flaps");
        assert_eq!(head(Screen::terminal(10)), "pod-hours");
    }
}
