//! Reads the text formats of Prometheus: OpenMetrics and the output of promtool.

use std::collections::BTreeMap;

use flyball_series::text::Line;
use flyball_sim::number::integer;

use super::name::Name;
use super::number::{self, Decimal};
use super::{MeasuredError, ParsedFile, Sample, Series};

/// Whether the first line that is not a comment is a metric, with labels in braces or with the end
/// marker of OpenMetrics.
pub(super) fn is_exposition(text: &str) -> bool {
    let first = text
        .lines()
        .map(str::trim)
        .find(|line| !line.is_empty() && !line.starts_with('#'));
    first.is_some_and(|line| {
        line.ends_with("=>")
            || Line::parse(line)
                .is_ok_and(|line| line.series.contains('{') || text.trim_end().ends_with("# EOF"))
    })
}

/// Reads all series.
pub(super) fn read(text: &str) -> Result<ParsedFile, MeasuredError> {
    let mut series: BTreeMap<&str, Vec<Sample>> = BTreeMap::new();
    let mut current = "";
    for (index, line) in text.lines().map(str::trim).enumerate() {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        if let Some(name) = line.strip_suffix("=>") {
            current = name.trim();
            continue;
        }

        let found = range_sample(line)
            .map(|sample| (current, sample))
            .or_else(|| sample(line));
        let (name, (value, time)) = found.ok_or_else(|| MeasuredError::Line {
            line: index as u64 + 1,
            why: format!(
                "{line:?} is not a sample with a time; export the metric over a time range"
            ),
        })?;
        if let Some(((value, _), at_ms)) = number::read(value, Decimal::Point).zip(millis(time)) {
            series
                .entry(name)
                .or_default()
                .push(Sample { at_ms, value });
        }
    }

    let series = series.into_iter();
    let series = series.map(|(name, samples)| Series::new(Name::read(name), samples));
    Ok(ParsedFile {
        format: "Prometheus text",
        series: series.collect(),
        ..ParsedFile::default()
    })
}

/// A value as text, and its time.
type TextSample<'a> = (&'a str, f64);

/// Parses for example `0.41 @[1797897600]`.
fn range_sample(line: &str) -> Option<TextSample<'_>> {
    let (value, time) = line.split_once("@[")?;
    Some((value.trim(), time.trim_end_matches(']').parse().ok()?))
}

/// Parses for example `queue_length{job="orders"} 40 1797897600`.
fn sample(line: &str) -> Option<(&str, TextSample<'_>)> {
    let line = Line::parse(line).ok()?;
    Some((line.series, (line.value_text, line.time?)))
}

/// Times are in seconds or, in older formats, milliseconds. Their size shows which.
fn millis(time: f64) -> Option<i64> {
    let millis = if time.abs() >= 1e11 {
        time
    } else {
        time * 1000.0
    };
    (millis.abs() < 1e15).then(|| integer(millis.round()))
}
