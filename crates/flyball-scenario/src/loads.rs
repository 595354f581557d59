//! Reads measured loads from the files that monitoring systems and spreadsheets export.
//!
//! | format | example of a line |
//! |---|---|
//! | table (CSV of Grafana, Excel, Datadog, VictoriaMetrics) | `2026-12-22 10:00:00;2,4` |
//! | response of the Prometheus API, `promtool query -o json` | `{"metric": {...}, "values": [[1798000000, "2.4"]]}` |
//! | `promtool query range` | `2.4 @[1798000000]` |
//! | OpenMetrics, Prometheus text, `promtool tsdb dump` | `queue_length{job="orders"} 40 1798000000` |
//! | VictoriaMetrics export | `{"metric": {...}, "values": [2.4], "timestamps": [1798000000000]}` |
//! | Datadog API | `{"series": [{"pointlist": [[1798000000000, 2.4]]}]}` |
//! | CloudWatch | `{"MetricDataResults": [{"Timestamps": [...], "Values": [2.4]}]}` |
//! | Cloud Monitoring | `{"timeSeries": [{"points": [{"interval": {...}, "value": {...}}]}]}` |
//! | JSON records | `{"time": 1798000000, "cpu": 2.4}` |
//! | results of k6, JMeter and Locust | `http_reqs,1798000000,1.000000,GET,200` |
//!
//! A reader of a format finds all series; `choose` takes those that are the load, `unit` converts
//! them, `per_pod` multiplies an average by the pods that `replicas` finds, and `join` adds them up.
//!
//! The format, the columns, the units and the order are detected. [`Measured::understood`]
//! describes the result in one line.
//!
//! It must not guess between two readings of a file: what is ambiguous is an error that names both, and the [`Meaning`] that chooses.

mod cells;
mod choose;
mod columns;
mod exposition;
mod gaps;
mod join;
mod json;
mod meaning;
mod name;
mod number;
mod per_pod;
mod repeats;
pub mod replicas;
mod requests;
mod table;
mod time;
mod unit;

use flyball_sim::recorded_pods::{RecordedPods, Sample};
use flyball_text::command_line::CommandLine;
use serde_json::{Value, json};
use thiserror::Error;

pub use self::meaning::Meaning;
use self::name::Name;
use self::number::Suffix;
pub(crate) use self::per_pod::PodAmounts;
use flyball_sim::number::float;

/// **Bound:** samples of one file: two years with a sample each minute.
pub(crate) const SAMPLES_MAX: usize = 1_100_000;

/// **Bound:** the lines of a file, and its cells or JSON values. They are counted before parsing, which needs many times the memory of
/// the text. A file may have other series than the load, so both are above [`SAMPLES_MAX`].
const LINES_MAX: usize = 2 * SAMPLES_MAX;
const CELLS_MAX: usize = 10 * SAMPLES_MAX;

/// A sentence with the formats that are read.
pub const FORMATS: &str = "These formats are read: CSV with a time column, Prometheus' JSON and text formats, JSON of VictoriaMetrics, \
    Datadog, CloudWatch and Cloud Monitoring, JSON records, and results of k6, JMeter (CSV) and Locust";

/// Samples that are further apart hide peaks to which an autoscaler would react.
const COARSE_MS: i64 = 60_000;

/// A load over time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Measured {
    /// In the order of time. Times count from the first sample, or from 0 if the file has relative
    /// times.
    pub samples: Vec<Sample>,
    /// One line that describes how the file was read: columns, time span, range and unit.
    pub understood: String,
}

/// A load with all that is known about its file.
pub(crate) struct Export {
    pub measured: Measured,
    /// Reasons to doubt that it was read as it is meant.
    warnings: Vec<String>,
    /// The time of its second 0 in milliseconds since 1970, if the file has dates.
    pub start_ms: Option<i64>,
    /// Whether those dates have no time zone.
    pub lacks_zone: bool,
    /// The question for the user, if it is only unclear on which day it begins. There is no `start_ms` then.
    pub unclear_date: Option<String>,
    pub unit: UnitCertainty,
    pub pods: Option<RecordedPods>,
}

/// How well the unit of a load is known. Of several series, the least certain one counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum UnitCertainty {
    /// The user, the heading or the values name it.
    #[default]
    Given,
    /// It is taken to be that of the metric.
    Assumed,
    /// The file suggests another one, and a warning says so.
    Doubted,
}

/// What the user says about a file. By default, everything is detected.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    /// The columns or series to add up, by heading, name or label; `*` stands for any text.
    pub columns: Vec<String>,
    /// The unit of the values, such as `millicores`, `MiB` or `per-minute`.
    pub unit: Option<String>,
    /// Converts the values to those of the metric, as from requests to cores.
    pub factor: Option<f64>,
    /// The column or the number of the pods, if the values are those of an average one.
    pub replicas: Option<String>,
    /// The answers to what the file leaves open.
    pub meanings: Vec<Meaning>,
    pub(crate) pod: PodAmounts,
    /// How many times the measured traffic is simulated.
    pub(crate) growth: Option<f64>,
    /// The name of the load's metric, such as `cpu`.
    pub(crate) metric: String,
    /// The name of the workload; empty if it is not known.
    pub(crate) workload: String,
    /// Whether the load is the arrivals of a queue, in jobs per second.
    pub(crate) is_of_arrivals: bool,
    /// Whether the fields of a scenario set these options, and not flags.
    pub(crate) is_in_scenario: bool,
}

impl Reading {
    /// The load in the text of a file.
    pub(crate) fn read(&self, text: &str) -> Result<Export, MeasuredError> {
        let text = text.trim_start_matches('\u{feff}');
        check_size(text)?;

        let found = if text.trim().is_empty() {
            return Err(file("the file is empty"));
        } else if json::is_json(text) {
            json::read(text, self)?
        } else if exposition::is_exposition(text) {
            exposition::read(text)?
        } else {
            table::read(text, self).map_err(|error| match error {
                MeasuredError::File(why)
                    if why.starts_with(table::NO_DATA)
                        || why.starts_with("no column with the time") =>
                {
                    file(format!("{why}. {FORMATS}"))
                }
                other => other,
            })?
        };
        join::join(found, self)
    }

    /// How the user sets an option, for messages.
    fn option(&self, name: &str, value: &str) -> String {
        if !self.is_in_scenario {
            CommandLine::default()
                .arg(format!("--load-{name}"))
                .arg(value)
                .to_string()
        } else if matches!(name, "column" | "replicas") {
            format!("{name}: {}", Value::from(value))
        } else {
            format!("{name}: {value}")
        }
    }
}

/// Refuses a text that has too many lines or cells to be parsed.
fn check_size(text: &str) -> Result<(), MeasuredError> {
    let lines = text.lines().count();
    let cells = text
        .split([',', ';', '|', '\t', '\n'])
        .filter(|cell| !cell.is_empty())
        .count();

    // Indented JSON has several lines for each sample.
    let excess = if lines > LINES_MAX && !json::is_json(text) {
        format!("{lines} lines, and the limit is {LINES_MAX}")
    } else if cells > CELLS_MAX {
        format!("{cells} values, and the limit is {CELLS_MAX}")
    } else {
        return Ok(());
    };
    Err(file(format!(
        "the file has {excess}; export it with a longer step"
    )))
}

/// One series of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Series {
    name: Name,
    samples: Vec<Sample>,
    /// The samples of the file, if those with the same time were joined.
    rows: Vec<Sample>,
    suffix: Suffix,
    /// Why it can't be read. That only matters if it is the load.
    fault: Option<MeasuredError>,
}

impl Series {
    const fn new(name: Name, samples: Vec<Sample>) -> Self {
        Self {
            name,
            samples,
            rows: Vec::new(),
            suffix: Suffix::None,
            fault: None,
        }
    }
}

/// Why no load can be read from a file.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub(crate) enum MeasuredError {
    /// One line can't be read.
    #[error("line {line}: {why}")]
    Line {
        /// The number of the line, from 1.
        line: u64,
        /// What is wrong, and what to do.
        why: String,
    },
    /// The file as a whole can't be used.
    #[error("{0}")]
    File(String),
}

fn file(why: impl Into<String>) -> MeasuredError {
    MeasuredError::File(why.into())
}

impl Measured {
    /// Reads the text of a file. `wanted` is the name of the load's metric, such as `cpu`. If the
    /// file has several columns of numbers, the one that fits this name is used. Warnings are at
    /// the end of [`Self::understood`].
    ///
    /// # Errors
    /// The file has no times, no numbers, or is ambiguous.
    #[cfg(test)]
    pub(crate) fn read(text: &str, wanted: &str) -> Result<Self, MeasuredError> {
        let reading = Reading {
            metric: wanted.to_owned(),
            ..Reading::default()
        };
        let Export {
            mut measured,
            warnings,
            ..
        } = reading.read(text)?;
        for warning in &warnings {
            measured.understood.extend(["; warning: ", warning]);
        }
        Ok(measured)
    }

    /// The samples as the `points` of a curve in a scenario.
    pub(crate) fn points(&self) -> Value {
        let point = |sample: &Sample| json!([seconds(sample.at_ms), number::text(sample.value)]);
        self.samples.iter().map(point).collect()
    }
}

impl Export {
    /// The lines for the user about the file `name`: how it was read, the warnings, and what it can't show.
    pub(crate) fn notes(&self, name: &str) -> Vec<String> {
        let name = flyball_text::words::harmless(name);
        let mut notes = vec![format!("{name}: {}", self.measured.understood)];
        notes.extend(
            self.warnings
                .iter()
                .map(|one| format!("warning: {name}: {one}")),
        );
        let step_ms = join::step(&self.measured.samples);
        if step_ms > COARSE_MS {
            notes.push(format!(
                "note: {name}: peaks shorter than {} can't be seen in these samples, so \
                 the real overload may be higher",
                join::span(step_ms)
            ));
        }
        notes
    }

    /// Keeps only the last `days`, if there are more. They then begin at 0.
    pub(crate) fn keep_last(&mut self, days: i64) {
        let Measured {
            samples,
            understood,
        } = &mut self.measured;
        let from_ms = samples.last().map_or(0, |last| last.at_ms) - days * 86_400_000;
        if from_ms <= 0 {
            return;
        }
        samples.retain(|sample| sample.at_ms >= from_ms);
        let of_pods = self.pods.iter_mut().flat_map(RecordedPods::samples);
        for sample in samples.iter_mut().chain(of_pods) {
            sample.at_ms -= from_ms;
        }
        self.start_ms = self.start_ms.map(|start_ms| start_ms + from_ms);
        *understood = format!(
            "{understood}; only the last {days} days are used, which is the limit of a run"
        );
    }
}

/// The contents of a file, before its series are joined.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct ParsedFile {
    format: &'static str,
    series: Vec<Series>,
    /// Whether times are relative and not dates.
    counts_from_zero: bool,
    /// Whether they are dates without a time zone.
    lacks_zone: bool,
    remarks: Remarks,
}

/// What the user should know about a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Remarks {
    unit: UnitCertainty,
    /// The values of an average pod, if they were multiplied by the pods.
    averages: Option<Vec<Sample>>,
    /// See [`Export::unclear_date`].
    unclear_date: Option<String>,
    notes: Vec<String>,
    /// Reasons to doubt that it was read as it is meant.
    warnings: Vec<String>,
}

impl Remarks {
    /// **Bound:** each pod of a file may have a warning of its own.
    const WARNINGS_MAX: usize = 3;

    fn note(&mut self, note: String) {
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    fn warn(&mut self, warning: Option<String>) {
        let is_new = |one: &String| !self.warnings.contains(one);
        self.warnings.extend(warning.filter(is_new));
        self.warnings.truncate(Self::WARNINGS_MAX);
    }
}

fn seconds(at_ms: i64) -> Value {
    if at_ms % 1000 == 0 {
        (at_ms / 1000).into()
    } else {
        (float(at_ms) / 1000.0).into()
    }
}

#[cfg(test)]
mod tests;
