//! Reads samples as they were scraped. A range query would repeat the last value of a failed metric for five minutes, unless the
//! store has staleness markers.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_client::prometheus::{Prometheus, QueryError, Series};

use super::replicas::Replicas;
use crate::BacktestError;

/// **Bound:** the seconds of one request.
const SPAN_MAX: i64 = 2 * 86_400;
/// A request for so few seconds is not made smaller.
const SPAN_MIN: i64 = 300;
/// **Bound:** the samples of one selector. Two copies of 35 days, with 20 series every 15 seconds, have 8 million.
const SAMPLES_MAX: usize = 10_000_000;

pub(super) type Labels = BTreeMap<String, String>;

/// Unix milliseconds and values, by the labels of their series. A sample between two requests can appear twice.
pub(super) type Samples = BTreeMap<Labels, Vec<(i64, f64)>>;

pub(super) struct SampleReader<'c> {
    client: &'c Prometheus,
    replicas: Replicas,
    /// In Unix seconds.
    time: Range<i64>,
    /// The seconds of a request. They get fewer when the server refuses one.
    span: i64,
}

impl<'c> SampleReader<'c> {
    pub(super) fn new(client: &'c Prometheus, replicas: Replicas, time: Range<i64>) -> Self {
        let span = SPAN_MAX.min(time.end - time.start);
        Self {
            client,
            replicas,
            time,
            span,
        }
    }

    /// Returns all samples of a selector, or an error if any part of the time can't be read.
    pub(super) async fn read(&mut self, selector: &str) -> Result<Samples, BacktestError> {
        let mut samples = Samples::new();
        let mut start = self.time.start;

        while start < self.time.end {
            let end = self.time.end.min(start + self.span);
            let query = format!("{selector}[{}s]", end - start);
            let send = || self.client.instant(&query, Some(end));
            let is_whole = |answer: &[Series]| answer.iter().any(|one| has_no_gap(one, start, end));
            let answers = match self.replicas.ask(send, is_whole).await {
                Err(QueryError::TooLarge(_) | QueryError::TimedOut(_)) if self.span > SPAN_MIN => {
                    self.span /= 2;
                    continue;
                }
                answers => answers?,
            };

            for (replica, answer) in answers.into_iter().enumerate() {
                for mut series in answer {
                    // The series of two replicas have the same labels, but they are two copies.
                    series
                        .labels
                        .insert("__replica__".to_owned(), replica.to_string());

                    let points = series.points.into_iter();
                    let points = points.filter(|(_, value)| value.is_finite());
                    let points = points.map(|(at, value)| ((at * 1000.0).round() as i64, value));
                    samples.entry(series.labels).or_default().extend(points);
                }
            }

            if samples.values().map(Vec::len).sum::<usize>() > SAMPLES_MAX {
                return Err(BacktestError::Series(format!(
                    "the autoscaler has more than {SAMPLES_MAX} samples: choose a later time with --since"
                )));
            }
            start = end;
        }
        Ok(samples)
    }
}

/// Whether no two scrapes in a row are missing between these times, which are in Unix seconds.
fn has_no_gap(series: &Series, start: i64, end: i64) -> bool {
    let scraped = series.points.iter().map(|(at, _)| *at);
    let times: Vec<_> = [start as f64]
        .into_iter()
        .chain(scraped)
        .chain([end as f64])
        .collect();

    let mut pauses: Vec<_> = times.windows(2).map(|pair| pair[1] - pair[0]).collect();
    pauses.sort_by(f64::total_cmp);
    pauses.len() > 4 && pauses[pauses.len() - 1] <= 2.5 * pauses[pauses.len() / 2]
}

/// Returns the value of a label, which is empty if the series lacks it.
pub(super) fn label<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}
