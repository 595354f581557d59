//! The result as a table, for the terminal and for `xtask/BENCHMARKS.md`.

use std::fmt::Write as _;
use std::fs;

use anyhow::{Context as _, Result};
use serde_json::Value;

use super::statistics::median;
use super::{CONFIGURATIONS, NO_CONTROLLER, UPSTREAM};
use crate::project;

const PAGE: &str = "xtask/BENCHMARKS.md";
/// The table is between these lines of the page.
const BEGIN: &str = "<!-- Written by `cargo xtask bench page`. -->\n";
const END: &str = "<!-- End -->\n";

/// Key in the result, heading, and digits after the point.
pub(super) type Row = (&'static str, &'static str, usize);

/// Each of these also gets a row with its ratio to kube-controller-manager.
const COSTS: &[Row] = &[
    ("cpuMsPerSync", "CPU per sync, ms", 2),
    (
        "serverCpuMsPerSync",
        "CPU of the API server per sync, ms",
        2,
    ),
    ("memoryMib", "memory, MiB", 0),
];

pub(super) const REQUESTS: &[Row] = &[
    ("metricLists", "lists of all metrics in the window", 0),
    (
        "metricReadsPerSecond",
        "reads of single metrics a second",
        1,
    ),
    ("readsPerSecond", "all reads a second", 1),
    ("writesPerSecond", "writes a second", 1),
];

pub(super) const REACTIONS: &[Row] = &[
    ("reactionSecondsMean", "mean time to a scale-up, s", 1),
    ("tenthSeconds", "time to scale a tenth, s", 1),
    ("missedScaleUps", "missed scale-ups", 0),
];

/// A table for each configuration.
pub(super) fn text(result: &Value) -> String {
    let mut text = String::new();

    for configuration in &CONFIGURATIONS {
        let all = result["windows"].as_array().into_iter().flatten();
        let own = all.filter(|window| window["configuration"] == configuration.name);
        let windows: Vec<_> = own.cloned().collect();

        if !windows.is_empty() {
            let table = by_controller(&windows, &[COSTS, REQUESTS, REACTIONS].concat());
            let _ = writeln!(
                text,
                "`{}`: {}\n\n{table}",
                configuration.name, configuration.what
            );
        }
    }
    text + &circumstances(result)
}

/// The medians and ranges of these windows, with a column for each controller. Windows without a result are listed below it.
pub(super) fn by_controller(windows: &[Value], rows: &[Row]) -> String {
    let mut names = Vec::new();
    for name in windows
        .iter()
        .filter_map(|window| window["controller"].as_str())
    {
        if !names.contains(&name) {
            names.push(name);
        }
    }

    let mut text = format!(
        "| | {} |\n{}|\n",
        names.join(" | "),
        "|---".repeat(names.len() + 1)
    );

    for measure @ (key, heading, digits) in rows {
        let own = |name: &&str| values(windows, name, key).flatten().collect();
        text += &row(heading, names.iter().map(own).collect(), *digits);

        if COSTS.contains(measure) {
            let ratios = names.iter().map(|name| ratios(windows, name, key));
            text += &row("as a ratio", ratios.collect(), 2);
        }
    }

    for window in windows
        .iter()
        .filter(|window| window["failure"].is_string())
    {
        let _ = writeln!(
            text,
            "\n{} failed in one turn: {}",
            window["controller"], window["failure"]
        );
    }
    text
}

/// One value of a controller in each turn.
fn values(windows: &[Value], name: &str, key: &str) -> impl Iterator<Item = Option<f64>> {
    let own = windows
        .iter()
        .filter(move |window| window["controller"] == name);
    own.map(move |window| window[key].as_f64())
}

/// The same, divided by that of kube-controller-manager in the same turn.
fn ratios(windows: &[Value], name: &str, key: &str) -> Vec<f64> {
    let genuine = UPSTREAM.controller.name();
    if [genuine, NO_CONTROLLER].contains(&name) {
        return Vec::new();
    }

    let turns = values(windows, name, key).zip(values(windows, genuine, key));
    turns
        .filter_map(|(own, genuine)| Some(own? / genuine?))
        .collect()
}

/// Empty if no column has a value.
fn row(heading: &str, columns: Vec<Vec<f64>>, digits: usize) -> String {
    if columns.iter().all(Vec::is_empty) {
        return String::new();
    }

    let cells: Vec<_> = columns
        .into_iter()
        .map(|values| cell(values, digits))
        .collect();
    format!("| {heading} | {} |\n", cells.join(" | "))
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
            "| | kube-controller-manager | flyball |",
            "| CPU per sync, ms | 0.60 (0.50 to 1.00) | 0.20 (0.10 to 0.30) |",
            "| as a ratio | – | 0.40 (0.10 to 0.50) |",
        ] {
            assert!(text.contains(row), "{text}");
        }
    }

    #[test]
    fn a_turn_in_which_a_controller_has_failed_is_named() {
        let windows = [
            json!({"controller": "flyball", "failure": "a process has ended"}),
            json!({"controller": "flyball", "memoryMib": 40.0}),
        ];

        let text = by_controller(&windows, COSTS);

        assert!(text.contains("| memory, MiB | 40 |"), "{text}");
        assert!(text.contains("a process has ended"), "{text}");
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
