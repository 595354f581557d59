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
//!
//! The format, the columns, the unit of time and the order are detected. [`Measured::understood`]
//! describes the result in one line.
//!
//! It must not guess between two readings of a file: what is ambiguous is an error that names the cause.

mod cells;
mod columns;
mod exposition;
mod join;
mod json;
mod number;
mod table;
mod time;

use flyball_world::load::curve::Nano;
use serde_json::{Value, json};
use thiserror::Error;

use crate::number::float;

/// **Bound:** samples of one file: two years with a sample each minute.
pub const SAMPLES_MAX: usize = 1_100_000;

/// A load over time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measured {
    /// In the order of time. Times count from the first sample, or from 0 if the file has relative
    /// times.
    pub samples: Vec<Sample>,
    /// One line that describes how the file was read: number of samples, interval, series.
    pub understood: String,
}

/// A value at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// Milliseconds.
    pub at_ms: i64,
    /// The load.
    pub value: Nano,
}

/// One series of a file. Its name includes the labels.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Series {
    name: String,
    samples: Vec<Sample>,
}

/// Why no load can be read from a file.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum MeasuredError {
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
    /// file has several columns of numbers, the one with this name is used.
    ///
    /// # Errors
    /// The file has no times, no numbers, or is ambiguous.
    pub fn read(text: &str, wanted: &str) -> Result<Self, MeasuredError> {
        let text = text.trim_start_matches('\u{feff}');
        let found = if text.trim().is_empty() {
            return Err(file("the file is empty"));
        } else if json::is_json(text) {
            json::read(text)?
        } else if exposition::is_exposition(text) {
            exposition::read(text)?
        } else {
            table::read(text, wanted)?
        };
        join::join(found, wanted)
    }

    /// Keeps only the last `days`, if there are more. They then begin at 0.
    pub(crate) fn keep_last(&mut self, days: i64) {
        let from_ms = self.samples.last().map_or(0, |last| last.at_ms) - days * 86_400_000;
        if from_ms <= 0 {
            return;
        }
        self.samples.retain(|sample| sample.at_ms >= from_ms);
        for sample in &mut self.samples {
            sample.at_ms -= from_ms;
        }
        self.understood = format!(
            "{}; only the last {days} days are used, which is the limit of a run",
            self.understood
        );
    }

    /// The samples as the `points` of a curve in a scenario.
    pub fn points(&self) -> Value {
        let point = |sample: &Sample| json!([seconds(sample.at_ms), number::text(sample.value)]);
        self.samples.iter().map(point).collect()
    }
}

/// The contents of a file, before its series are joined.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Found {
    format: &'static str,
    series: Vec<Series>,
    /// Whether times are relative and not dates.
    counts_from_zero: bool,
    notes: Vec<String>,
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
