//! Reads samples as they were scraped. A range query would repeat the last value of a failed metric for five minutes, unless the
//! store has staleness markers.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_controller::promql::{Prometheus, QueryError};

use crate::BacktestError;

/// **Bound:** the seconds of one request.
const SPAN_MAX: i64 = 2 * 86_400;
/// A request for so few seconds is not made smaller.
const SPAN_MIN: i64 = 300;
/// **Bound:** the samples of one selector. Two copies of 35 days, with four conditions every 15 seconds, have 1.6 million.
const SAMPLES_MAX: usize = 2_000_000;

pub(super) type Labels = BTreeMap<String, String>;

/// Unix milliseconds and values, by the labels of their series. A sample between two requests can appear twice.
pub(super) type Samples = BTreeMap<Labels, Vec<(i64, f64)>>;

pub(super) struct SampleReader<'c> {
    client: &'c Prometheus,
    /// In Unix seconds.
    time: Range<i64>,
    /// The seconds of a request. They get fewer when the server refuses one.
    span: i64,
}

impl<'c> SampleReader<'c> {
    pub(super) fn new(client: &'c Prometheus, time: Range<i64>) -> Self {
        let span = SPAN_MAX.min(time.end - time.start);
        Self { client, time, span }
    }

    /// Returns all samples of a selector, or an error if any part of the time can't be read.
    pub(super) async fn read(&mut self, selector: &str) -> Result<Samples, BacktestError> {
        let mut samples = Samples::new();
        let mut start = self.time.start;

        while start < self.time.end {
            let end = self.time.end.min(start + self.span);
            let query = format!("{selector}[{}s]", end - start);
            let found = match self.client.instant(&query, Some(end)).await {
                Err(QueryError::TooLarge(_) | QueryError::TimedOut(_)) if self.span > SPAN_MIN => {
                    self.span /= 2;
                    continue;
                }
                found => found?,
            };

            for series in found {
                let points = series.points.into_iter();
                let points = points.filter(|(_, value)| value.is_finite());
                let points = points.map(|(at, value)| ((at * 1000.0).round() as i64, value));
                samples.entry(series.labels).or_default().extend(points);
            }

            if samples.values().map(Vec::len).sum::<usize>() > SAMPLES_MAX {
                return Err(BacktestError::Series(format!(
                    "{selector} has more than {SAMPLES_MAX} samples: choose a later time with --since"
                )));
            }
            start = end;
        }
        Ok(samples)
    }
}
