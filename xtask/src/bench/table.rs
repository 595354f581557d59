//! The result as a table, for the terminal and for `docs/benchmarks.md`.

use std::fs;

use anyhow::{Context as _, Result};
use serde_json::Value;

use super::CONFIGURATIONS;
use super::controller::Controller;
use crate::project;

const PAGE: &str = "docs/benchmarks.md";
/// The table is between these lines of the page.
const BEGIN: &str = "<!-- Written by `cargo xtask bench page`. -->\n";
const END: &str = "<!-- End -->\n";

/// Key in the result, heading, and digits after the point.
const COLUMNS: [(&str, &str, usize); 6] = [
    ("cpuMsPerSync", "CPU per sync, ms", 3),
    ("serverCpuMsPerSync", "CPU of the API server, ms", 3),
    ("requestsPerSync", "requests per sync", 3),
    ("memoryMib", "memory, MiB", 0),
    ("periodSecondsP50", "period, median, s", 2),
    ("periodSecondsP99", "period, 99%, s", 2),
];

/// The medians of all windows, with the ratio of the two controllers below them.
pub(super) fn text(result: &Value) -> String {
    let headings = COLUMNS.map(|(_, heading, _)| heading.to_owned());
    let mut text = row("autoscalers", "controller", &headings);
    text += &"|---".repeat(COLUMNS.len() + 2);
    text += "|\n";
    for configuration in &CONFIGURATIONS {
        let of = |controller: Controller| figures(result, configuration.name, controller.name());
        let [Some(genuine), Some(own)] = Controller::BOTH.map(of) else {
            continue;
        };
        let ratios = own.iter().zip(&genuine).map(|(own, genuine)| own / genuine);
        let ratios: Vec<_> = ratios.map(|ratio| format!("{ratio:.3}")).collect();
        let what = format!("`{}`: {}", configuration.name, configuration.what);
        let [first, second] = Controller::BOTH.map(Controller::name);
        text += &row(&what, first, &rounded(&genuine));
        text += &row("", second, &rounded(&own));
        text += &row("", "ratio", &ratios);
    }
    text + "\n" + &circumstances(result)
}

/// The median of each column over all windows; `None` if there is no window.
fn figures(result: &Value, configuration: &str, controller: &str) -> Option<Vec<f64>> {
    let windows = result["windows"].as_array()?.iter();
    let windows: Vec<_> = windows
        .filter(|window| {
            window["configuration"] == configuration && window["controller"] == controller
        })
        .collect();
    let column = |key: &str| {
        windows
            .iter()
            .filter_map(|window| window[key].as_f64())
            .collect()
    };
    (!windows.is_empty()).then(|| COLUMNS.map(|(key, ..)| median(column(key))).to_vec())
}

fn rounded(figures: &[f64]) -> Vec<String> {
    let cells = figures.iter().zip(COLUMNS);
    cells
        .map(|(figure, (_, _, digits))| format!("{figure:.digits$}"))
        .collect()
}

fn row(autoscalers: &str, controller: &str, cells: &[String]) -> String {
    format!("| {autoscalers} | {controller} | {} |\n", cells.join(" | "))
}

fn circumstances(result: &Value) -> String {
    let windows = result["windows"].as_array().map_or(&[][..], Vec::as_slice);
    let failed: f64 = windows
        .iter()
        .filter_map(|window| window["failedSyncs"].as_f64())
        .sum();
    let word = |key: &str| match &result[key] {
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let flags = result["flags"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str);
    let flags: Vec<_> = flags.collect();
    let flags = if flags.is_empty() {
        String::new()
    } else {
        format!(" with `{}`", flags.join(" "))
    };
    format!(
        "Medians; windows: {}, of {} s each. {} autoscalers with {} pods each, a sync every {} s, {failed} failed. {}, Kubernetes {}, {}{flags}.\n",
        word("windowCount"),
        word("windowSeconds"),
        word("autoscalers"),
        word("pods"),
        word("periodSeconds"),
        word("machine"),
        word("kubernetes"),
        word("flyball"),
    )
}

/// Replaces the table in the page.
pub(super) fn write_page(result: &Value) -> Result<()> {
    let path = project::root().join(PAGE);
    let page = fs::read_to_string(&path)?;
    fs::write(&path, replaced(&page, &text(result))?)?;
    println!("{PAGE}");
    Ok(())
}

fn replaced(page: &str, table: &str) -> Result<String> {
    let parts = page.split_once(BEGIN);
    let parts = parts.and_then(|(before, rest)| Some((before, rest.split_once(END)?.1)));
    let (before, after) = parts.with_context(|| format!("{PAGE} has no place for the table"))?;
    Ok(format!("{before}{BEGIN}\n{table}\n{END}{after}"))
}

/// The value in the middle, or the mean of the two there; 0 without values.
pub(super) fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    let middle = values.len() / 2;
    match values.get(middle) {
        None => 0.0,
        Some(upper) if values.len() % 2 == 1 => *upper,
        Some(upper) => f64::midpoint(values[middle - 1], *upper),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_table_has_medians_and_ratios_of_what_was_measured() {
        let window = |controller: &str, cpu: f64| {
            json!({"configuration": "moving", "controller": controller, "cpuMsPerSync": cpu, "serverCpuMsPerSync": 1.0,
                "requestsPerSync": 2.0, "memoryMib": 40.0, "periodSecondsP50": 15.0, "periodSecondsP99": 15.0})
        };
        let genuine = [0.9, 0.5, 0.6].map(|cpu| window("kube-controller-manager", cpu));
        let own = [0.1, 0.2].map(|cpu| window("flyball", cpu));
        let windows: Vec<_> = genuine.into_iter().chain(own).collect();
        let text = text(&json!({"windows": windows}));
        let rows: Vec<_> = text
            .lines()
            .filter(|line| line.starts_with('|'))
            .skip(2)
            .collect();
        let same = "1.000 | 2.000 | 40 | 15.00 | 15.00 |";
        assert_eq!(rows.len(), 3, "{text}");
        assert!(
            rows[0].ends_with(&format!(" kube-controller-manager | 0.600 | {same}")),
            "{text}"
        );
        assert!(
            rows[1].ends_with(&format!(" flyball | 0.150 | {same}")),
            "{text}"
        );
        assert!(
            rows[2].contains(" ratio | 0.250 | 1.000 | 1.000 |"),
            "{text}"
        );
    }

    #[test]
    fn the_page_has_a_place_for_the_table_and_keeps_the_rest() {
        let page = fs::read_to_string(project::root().join(PAGE)).unwrap();
        let once = replaced(&page, "| one |\n").unwrap();
        assert_eq!(
            replaced(&once, "| two |\n").unwrap(),
            once.replace("| one |", "| two |")
        );
        assert!(replaced("# Other\n", "").is_err());
    }
}
