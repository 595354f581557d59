//! Reads the results of load tests that have a line for each request: k6 and JMeter. The load is the
//! number of requests per second.

use flyball_workloads::load::curve::{Nano, UNIT};

use super::cells::Row;
use super::name::Name;
use super::{MeasuredError, ParsedFile, Remarks, SAMPLES_MAX, Sample, Series, file};
use crate::number::index;

/// The column of Locust's history with the load.
pub(super) const OF_LOCUST: &str = "Requests/s";
/// The metric of k6 that has a sample for each request.
pub(super) const OF_K6: &str = "http_reqs";

/// The requests of longer tests are counted over this time, because no metric follows single seconds.
const WINDOW_MS: i64 = 10_000;
const SHORT_TEST_MS: i64 = 120_000;
/// JMeter appends to its file. After a pause of this length, another test begins.
const PAUSE_MS: i64 = 3_600_000;

/// If the table is that of a load test: the name of the program, the column of the time, and the
/// rows that are requests.
pub(super) fn in_table<'r>(
    headings: &[String],
    rows: &'r [Row],
) -> Option<(&'static str, usize, Vec<&'r Row>)> {
    let column = |name: &str| headings.iter().position(|one| one == name);
    if let (Some(metric), Some(time)) = (column("metric_name"), column("timestamp")) {
        let requests: Vec<&Row> = rows
            .iter()
            .filter(|row| row.cell(metric) == OF_K6)
            .collect();
        return (!requests.is_empty()).then_some(("k6", time, requests));
    }
    // Old versions of JMeter write no headings. The eighth column says whether a request succeeded.
    let is_bare = headings.iter().all(String::is_empty)
        && rows
            .iter()
            .all(|row| matches!(row.cell(7), "true" | "false"));
    let named =
        column("timeStamp").filter(|_| column("elapsed").is_some() || column("label").is_some());
    let time = named.or_else(|| is_bare.then_some(0))?;
    Some(("JMeter", time, rows.iter().collect()))
}

/// The requests per second, from the time of each request.
pub(super) fn count(
    format: &'static str,
    mut at_ms: Vec<i64>,
) -> Result<ParsedFile, MeasuredError> {
    at_ms.sort_unstable();
    let mut tests = at_ms.chunk_by(|one, next| next - one < PAUSE_MS);
    let at_ms = tests.next_back().unwrap_or_default();
    let mut remarks = Remarks::default();
    if let earlier @ 1.. = tests.count() {
        remarks.note(format!("earlier tests that are not used: {earlier}"));
    }

    let second = |at_ms: &i64| at_ms - at_ms.rem_euclid(1000);
    let first_ms = at_ms.first().map_or(0, second);
    let span_ms = at_ms.last().map_or(0, second) - first_ms + 1000;
    let window_ms = if span_ms > SHORT_TEST_MS {
        WINDOW_MS
    } else {
        1000
    };
    let windows = index((span_ms + window_ms - 1) / window_ms);
    if windows > SAMPLES_MAX {
        let why = "the test is longer than four months; give a part of its results";
        return Err(file(why));
    }

    let mut counts: Vec<Nano> = vec![0; windows];
    for at_ms in at_ms {
        counts[index((at_ms - first_ms) / window_ms)] += 1;
    }

    let starts = (0..).map(|number: i64| number * window_ms);
    let samples = starts.zip(counts).map(|(at_ms, count)| Sample {
        at_ms,
        value: count * UNIT * 1000 / Nano::from(window_ms.min(span_ms - at_ms)),
    });
    let series = Series::new(Name::plain("requests per second"), samples.collect());
    Ok(ParsedFile {
        format,
        series: vec![series],
        counts_from_zero: false,
        lacks_zone: false,
        remarks,
    })
}
