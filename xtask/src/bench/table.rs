//! The result as a table, for the terminal and for `docs/benchmarks.md`.

use std::fs;

use anyhow::{Context as _, Result};
use serde_json::Value;

use super::controller::Controller;
use super::{CONFIGURATIONS, NO_CONTROLLER};
use crate::project;

const PAGE: &str = "docs/benchmarks.md";
/// The table is between these lines of the page.
const BEGIN: &str = "<!-- Written by `cargo xtask bench page`. -->\n";
const END: &str = "<!-- End -->\n";

/// Key in the result, heading, and digits after the point.
pub(super) type Column = (&'static str, &'static str, usize);

const COLUMNS: [Column; 4] = [
    ("cpuMsPerSync", "CPU per sync, ms", 2),
    ("serverCpuMsPerSync", "CPU of the API server, ms", 2),
    ("requestsPerSync", "requests per sync", 2),
    ("memoryMib", "memory, MiB", 0),
];

/// The medians and ranges of all windows, and those of the ratios of the two controllers in each turn.
pub(super) fn text(result: &Value) -> String {
    let mut text = head(["autoscalers", "controller"], &COLUMNS);

    for configuration in &CONFIGURATIONS {
        let of = |controller: &str| -> Vec<&Value> {
            let windows = result["windows"].as_array().into_iter().flatten();
            windows
                .filter(|window| {
                    window["configuration"] == configuration.name
                        && window["controller"] == controller
                })
                .collect()
        };
        let [genuine, own] = Controller::BOTH.map(Controller::name);
        if of(own).is_empty() {
            continue;
        }

        let ratios = COLUMNS.map(|(key, ..)| {
            let turns = of(own).into_iter().zip(of(genuine));
            let ratios = turns
                .filter_map(|(own, genuine)| Some(own[key].as_f64()? / genuine[key].as_f64()?));
            cell(ratios.collect(), 2)
        });

        let what = format!("`{}`: {}", configuration.name, configuration.what);
        text += &row([&what, genuine], &cells(&of(genuine), &COLUMNS));
        text += &row(["", own], &cells(&of(own), &COLUMNS));
        text += &row(["", "ratio"], &ratios);
        text += &row(["", NO_CONTROLLER], &cells(&of(NO_CONTROLLER), &COLUMNS));
    }
    text + "\n" + &circumstances(result)
}

/// The headings, and the line below them.
pub(super) fn head(labels: [&str; 2], columns: &[Column]) -> String {
    let headings: Vec<_> = columns
        .iter()
        .map(|(_, heading, _)| (*heading).to_owned())
        .collect();
    row(labels, &headings) + &"|---".repeat(labels.len() + columns.len()) + "|\n"
}

pub(super) fn row(labels: [&str; 2], cells: &[String]) -> String {
    format!("| {} | {} |\n", labels.join(" | "), cells.join(" | "))
}

/// The median and the range of each column over these windows.
pub(super) fn cells(windows: &[&Value], columns: &[Column]) -> Vec<String> {
    let values = |key: &str| {
        windows
            .iter()
            .filter_map(|window| window[key].as_f64())
            .collect()
    };
    columns
        .iter()
        .map(|(key, _, digits)| cell(values(key), *digits))
        .collect()
}

fn cell(mut values: Vec<f64>, digits: usize) -> String {
    values.sort_by(f64::total_cmp);
    let round = |value: f64| format!("{value:.digits$}");

    match values[..] {
        [] => "–".to_owned(),
        [least, .., most] if round(least) != round(most) => {
            format!(
                "{} ({} to {})",
                round(median(values)),
                round(least),
                round(most)
            )
        }
        [same, ..] => round(same),
    }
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
        "Medians and ranges of {} turns, with a window of {} s in each. {} autoscalers with {} pods each, a sync every {} s, {failed} failed. {}, Kubernetes {}, {}{flags}.\n",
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
    fn a_table_has_medians_and_ranges_and_compares_the_windows_of_each_turn() {
        let window = |controller: &str, cpu: f64| json!({"configuration": "moving", "controller": controller, "cpuMsPerSync": cpu, "memoryMib": 40.0});
        let genuine = [1.0, 0.5, 0.6].map(|cpu| window("kube-controller-manager", cpu));
        let own = [0.1, 0.2, 0.3].map(|cpu| window("flyball", cpu));
        let windows = [genuine, own].concat();

        let text = text(&json!({"windows": windows}));

        for row in [
            "| kube-controller-manager | 0.60 (0.50 to 1.00) | – | – | 40 |",
            "| flyball | 0.20 (0.10 to 0.30) | – | – | 40 |",
            "| ratio | 0.40 (0.10 to 0.50) | – | – | 1.00 |",
        ] {
            assert!(text.contains(row), "{text}");
        }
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
