//! Reads the results of load tests that have a line for each request: k6 and JMeter. The load is the
//! number of requests per second.

mod jmeter;

use flyball_sim::number::index;
use flyball_workloads::load::curve::{Nano, UNIT};

use super::cells::Row;
use super::name::Name;
use super::time::Times;
use super::{MeasuredError, ParsedFile, Remarks, SAMPLES_MAX, Sample, Series, file};

/// The column of Locust's history with the load.
pub(super) const OF_LOCUST: &str = "Requests/s";
/// The metric of k6 that has a sample for each request.
pub(super) const OF_K6: &str = "http_reqs";

/// The requests of longer tests are counted over this time, because no metric follows single seconds.
const WINDOW_MS: i64 = 10_000;
const SHORT_TEST_MS: i64 = 120_000;
/// JMeter appends to its file. After a pause of this length, another test begins.
const PAUSE_MS: i64 = 3_600_000;

/// The rows of a load test that stand for requests.
pub(super) struct LoadTest<'r> {
    format: &'static str,
    /// The column of the time.
    pub(super) time: usize,
    pub(super) rows: Vec<&'r Row>,
    /// The requests of each row.
    requests: Vec<u32>,
    note: Option<String>,
}

/// `None` unless the table is that of a load test.
pub(super) fn in_table<'r>(headings: &'r [String], all: &'r [Row]) -> Option<LoadTest<'r>> {
    let column = |name: &str| headings.iter().position(|one| one == name);
    if let (Some(metric), Some(time)) = (column("metric_name"), column("timestamp")) {
        let rows: Vec<_> = all.iter().filter(|row| row.cell(metric) == OF_K6).collect();
        return (!rows.is_empty()).then(|| LoadTest {
            format: "k6",
            time,
            requests: vec![1; rows.len()],
            rows,
            note: None,
        });
    }

    let results = jmeter::Results::of(headings, all)?;
    let counted = all.iter().zip(results.requests());
    let (rows, requests): (Vec<_>, Vec<_>) = counted.filter(|(_, count)| *count > 0).unzip();
    let others = all.len() - rows.len();
    Some(LoadTest {
        format: "JMeter",
        time: results.time,
        rows,
        requests,
        note: (others > 0).then(|| format!("rows that sum up others or send no request: {others}")),
    })
}

impl LoadTest<'_> {
    /// The requests per second. `times` are those of the rows.
    pub(super) fn count(self, times: Times) -> Result<ParsedFile, MeasuredError> {
        let mut found = count(self.format, times.at_ms.into_iter().zip(self.requests))?;

        found.lacks_zone = times.lacks_zone;
        found.remarks.unclear_date = times.unclear_date;
        found.remarks.notes.extend(self.note);
        Ok(found)
    }
}

/// The requests per second, from times and the number of requests at each.
pub(super) fn count(
    format: &'static str,
    requests: impl Iterator<Item = (i64, u32)>,
) -> Result<ParsedFile, MeasuredError> {
    let mut requests: Vec<_> = requests.collect();
    requests.sort_unstable();
    let mut tests = requests.chunk_by(|one, next| next.0 - one.0 < PAUSE_MS);
    let requests = tests.next_back().unwrap_or_default();
    let mut remarks = Remarks::default();
    if let earlier @ 1.. = tests.count() {
        remarks.note(format!("earlier tests that are not used: {earlier}"));
    }

    let second = |(at_ms, _): &(i64, u32)| at_ms - at_ms.rem_euclid(1000);
    let first_ms = requests.first().map_or(0, second);
    let span_ms = requests.last().map_or(0, second) - first_ms + 1000;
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
    for (at_ms, count) in requests {
        counts[index((at_ms - first_ms) / window_ms)] += Nano::from(*count);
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
