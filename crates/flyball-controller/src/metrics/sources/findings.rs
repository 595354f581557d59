//! What the scrapes or queries of one source have found, and which values follow from that.
//!
//! After a failure the last values are used for a while, because the decision counts a pod without a value as idle when it scales up.
//! Then they are missing. A failure never becomes zero, and never makes a total smaller.

mod filter;
pub(super) mod pods;
pub(super) mod query;

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_api::time::UnixMs;
use flyball_series::NoValue;
use flyball_series::source::{Metric, MetricSource};

use super::trouble::Trouble;
use super::{KeptValues, Value};
pub(super) use filter::Filter;
use pods::PodsFindings;
use query::QueryFindings;

/// Above this, thousandths do not fit into an integer.
const VALUE_MAX: f64 = 9e15;

/// By the name of a pod: its value, or why it has none.
type PodValues = BTreeMap<Arc<str>, Result<Value, Trouble>>;

#[derive(Debug)]
pub(super) enum Findings {
    Nothing(Trouble),
    Pods(PodsFindings),
    /// One for each metric.
    Queries(Vec<QueryFindings>),
}

/// The last good result, and what has gone wrong since.
#[derive(Clone, Debug)]
pub(super) struct LastResult<T> {
    last: Option<Response<T>>,
    trouble: Option<Trouble>,
}

#[derive(Clone, Debug)]
struct Response<T> {
    sent_ms: UnixMs,
    received_ms: UnixMs,
    content: T,
}

impl<T> Default for LastResult<T> {
    fn default() -> Self {
        Self {
            last: None,
            trouble: Some(Trouble::Starting),
        }
    }
}

impl<T> LastResult<T> {
    fn update(&mut self, result: Result<T, Trouble>, sent_ms: UnixMs, received_ms: UnixMs) {
        match result {
            Ok(content) => {
                self.last = Some(Response {
                    sent_ms,
                    received_ms,
                    content,
                });
                self.trouble = None;
            }
            Err(trouble) => {
                if let Some(last) = self.last.as_mut().filter(|_| trouble.outdates_last_value()) {
                    last.received_ms = UnixMs::MIN;
                }
                self.trouble = Some(trouble);
            }
        }
    }

    /// The content and when it was requested, if it was received at `since_ms` or later.
    fn get(&self, since_ms: UnixMs) -> Result<(&T, UnixMs), Trouble> {
        let last = self
            .last
            .as_ref()
            .filter(|last| last.received_ms >= since_ms);
        let why = || self.trouble.clone().unwrap_or(Trouble::Starting);
        last.map(|last| (&last.content, last.sent_ms))
            .ok_or_else(why)
    }
}

/// One metric of a source, without results from before a time.
#[derive(Clone, Copy)]
pub(super) struct Reading<'s> {
    index: usize,
    metric: &'s Metric,
    /// 0 unless it is a rate or a histogram.
    window_ms: i64,
    since_ms: UnixMs,
    kept: KeptValues,
}

impl<'s> Reading<'s> {
    pub(super) fn new(source: &'s MetricSource, index: usize, since_ms: UnixMs) -> Self {
        let metric = &source.spec.metrics[index];
        Self {
            index,
            metric,
            window_ms: i64::from(source.window_seconds(metric).unwrap_or_default()) * 1000,
            since_ms,
            kept: KeptValues::Used,
        }
    }
}

impl Findings {
    /// The scraped pods that `pods` selects, or all pods in the result of a query.
    pub(super) fn of_pods(
        &self,
        reading: Reading<'_>,
        filter: Filter<'_>,
        pods: &Selector,
    ) -> Result<PodValues, String> {
        match self {
            Self::Nothing(trouble) => Err(trouble.to_string()),
            Self::Pods(found) => refuse_selector(filter).map(|()| found.of_pods(reading, pods)),
            Self::Queries(results) => results[reading.index]
                .of_pods(reading, filter)
                .map_err(|why| why.to_string()),
        }
    }

    /// The value of all pods or series together; `None` if the result of a query has no such series.
    pub(super) fn total(
        &self,
        reading: Reading<'_>,
        filter: Filter<'_>,
        kept: KeptValues,
    ) -> Result<Option<Value>, String> {
        let reading = Reading { kept, ..reading };

        match self {
            Self::Nothing(trouble) => Err(trouble.to_string()),
            Self::Pods(pods) => {
                refuse_selector(filter).and_then(|()| pods.total(reading).map(Some))
            }
            Self::Queries(results) => results[reading.index]
                .total(reading, filter)
                .map_err(|why| why.to_string()),
        }
    }

    /// The pods that are scraped, or that the last result of the metric at `index` has.
    pub(super) fn pod_names(&self, index: usize) -> Vec<Arc<str>> {
        match self {
            Self::Nothing(_) => Vec::new(),
            Self::Pods(pods) => pods.scrapes().map(|(name, _)| name.into()).collect(),
            Self::Queries(results) => results[index].pod_names(),
        }
    }

    /// Reports each trouble of a metric, with its pod if it has one. Returns whether the metric has any value.
    pub(super) fn check(
        &self,
        reading: Reading<'_>,
        report: &mut dyn FnMut(&Trouble, Option<&str>),
    ) -> bool {
        match self {
            Self::Nothing(_) => false,
            Self::Pods(pods) => pods.check(reading, report),
            Self::Queries(results) => results[reading.index].check(reading, report),
        }
    }
}

/// `pod` is empty for a total.
fn value(
    pod: &Arc<str>,
    number: f64,
    at_ms: UnixMs,
    window_seconds: u32,
) -> Result<Value, Trouble> {
    let value = (number.abs() < VALUE_MAX).then(|| Value {
        pod: pod.clone(),
        milli: (number * 1000.0).round() as i64,
        at_ms,
        window_seconds,
    });
    value.ok_or(Trouble::NoValue(NoValue::NotANumber))
}

/// The labels of scraped series are not kept. To ignore the selector would give a wrong value.
fn refuse_selector(filter: Filter<'_>) -> Result<(), String> {
    let why = "the autoscaler's metric has a selector; select the series in the MetricSource, and name that selector in forSelector";
    filter
        .is_everything()
        .then_some(())
        .ok_or_else(|| why.to_owned())
}
