//! The value of a metric in one pod, what a user should know about it, or why there is none.

use thiserror::Error;

use crate::functions::quantile;
use crate::text::Malformed;

/// Why a response gives no value for a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum NoValue {
    /// The response has no sign of the metric, so the application may not have answered.
    #[error(
        "no series has this name; check the name, and that a sidecar can reach the application. If the series only appears after its \
         first use, make the application export it with the value 0 from its start"
    )]
    NoSeries,
    /// A rate needs two samples.
    #[error("a rate needs two samples, and there is only one so far")]
    OneSample,
    /// A histogram has not changed in its window.
    #[error(
        "the histogram has no recent observation, so the pod is idle or its requests have not ended; a gauge of the requests in progress \
         shows both"
    )]
    NoObservations,
    /// The result is NaN or infinite.
    #[error("the value is not a finite number")]
    NotANumber,
    /// The response has the metric, but no series that the selector matches.
    #[error(
        "the pod exports the metric, but no series matches; check the values of the labels, and make the application \
         export the series with the value 0 from its start"
    )]
    NoMatch,
    /// The selector can't match.
    #[error(
        "the selector needs a label that no series of this metric has; leave out the labels that Prometheus adds, such as job"
    )]
    NoLabel,
    /// More than this many series match.
    #[error(
        "more than {0} series match; select fewer with labels, or raise the controller's flag --pod-metrics-max-series"
    )]
    TooManySeries(usize),
    /// The line with this number is too long.
    #[error("line {0} of the response is longer than 64 KiB")]
    LongLine(usize),
    /// The line with this number is no sample.
    #[error("line {0} of the response is not in the Prometheus text format: {1}")]
    Malformed(usize, Malformed),
    /// The samples' own timestamps are too old, or no longer advance.
    #[error(
        "the timestamps of the samples are out of date; check the exporter, and the clock of its node"
    )]
    Stale,
    /// Responses take too long to tell when the counter was read.
    #[error(
        "responses are too slow to tell when the counter was read, so the rate is not known yet"
    )]
    Late,
    /// The counter has fallen. What it had counted since the last scrape is lost.
    #[error(
        "the counter has fallen, so its window begins again; if the pod has not restarted, check that the series is a counter, and \
         that all worker processes share it"
    )]
    Reset,
    /// The counter has changed in one step, and the time that this step covers is not known.
    #[error(
        "the counter has changed in a single step, so the rate is not known before the next one; if the exporter refreshes it rarely, \
         set windowSeconds to twice that interval"
    )]
    FirstStep,
    /// The histogram changes in steps of this many seconds, and there was none in its window.
    #[error("the histogram only changes about every {0} s")]
    BetweenSteps(u32),
    /// A gauge selects several quantiles of a summary.
    #[error("several quantiles match, which can't be added up; select one series with labels")]
    SeveralQuantiles,
    /// A histogram has no observation in its window, but it is too early to call the pod idle.
    #[error(
        "the histogram has no observation in its window, but requests may be in progress; remove windowSeconds, or set a longer one"
    )]
    BetweenObservations,
}

/// Why a value does not cover exactly the window of its metric, or may be wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Caveat {
    /// The samples cover only a part of the window.
    FirstWindow,
    /// The same, because the counter has fallen.
    AfterReset,
    /// The counter has not changed yet. It is idle, or it changes in steps and the first is still to come.
    Unchanged,
    /// The counter changes in steps that are longer than the window, so the rate covers whole steps.
    Steps {
        /// The time between two steps.
        seconds: u32,
    },
    /// Responses are slow, so the rate covers more than the window, or is the nearest to the last one that the samples allow.
    Late,
    /// The samples' own timestamps are older than the window, and than 15 s.
    Old,
}

/// The value of a metric in one pod.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Measurement {
    /// A finite number.
    pub value: f64,
    /// The time that a rate or quantile covers; 0 for a gauge.
    pub window_seconds: u32,
    /// `None` if the value is exactly what the source asks for.
    pub caveat: Option<Caveat>,
    /// Whether it is a quantile of a histogram or summary. Those of several pods must not be added up.
    pub is_quantile: bool,
    /// Of a rate: whether a counter is above zero.
    pub has_counted: bool,
    /// Of a histogram: the upper bound of each bucket, and its observations per second.
    pub(crate) buckets: Vec<(f64, f64)>,
}

impl Measurement {
    /// The quantile of the observations of all these histograms together; `None` if they have none.
    pub fn quantile_of_all<'m>(
        wanted: f64,
        all: impl IntoIterator<Item = &'m Self>,
    ) -> Option<f64> {
        let buckets: Vec<_> = all
            .into_iter()
            .flat_map(|one| &one.buckets)
            .copied()
            .collect();
        quantile(wanted, Some(buckets).filter(|all| !all.is_empty())?)
    }
}
