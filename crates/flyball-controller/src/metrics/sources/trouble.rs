//! Why a pod or a query gave no values, or doubtful ones. A message never has a part of a pod's response, which may be private.

use std::net::IpAddr;
use std::time::Duration;

use flyball_series::history::events::{ENOUGH_EVENTS, LONGEST_WINDOW_MS};
use flyball_series::{Caveat, NoValue, ScrapeError};
use thiserror::Error;

use super::status::STARTING;

#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub(super) enum Trouble {
    #[error("{0}")]
    Invalid(String),
    #[error(
        "the controller has no Prometheus server named {0}; its flag --pod-metrics-prometheus names them"
    )]
    UnknownServer(String),
    #[error("no running pod matches the selector")]
    NoPods,
    #[error("the first response has not arrived yet")]
    Starting,
    #[error("the samples do not cover the whole window yet")]
    FirstWindow,
    #[error("the counter only changes about every {0} s, so its rate lags behind; {advice}", advice = window_for(*.0))]
    Steps(u32),
    #[error("the histogram only changes about every {0} s, and has no value in between; {advice}", advice = window_for(*.0))]
    BetweenSteps(u32),
    #[error(
        "responses are too slow for the window, so the rate lags behind; set a longer windowSeconds, or make the endpoint faster"
    )]
    Late,
    #[error(
        "the samples have old timestamps, so the value lags behind; check the exporter, and the clock of its node"
    )]
    Old,
    #[error("no container has a port named {0}; use the number of the port")]
    NoPort(String),
    #[error(
        "the pod uses the network of its node; the controller's flag --pod-metrics-host-network allows that"
    )]
    HostNetwork,
    #[error("{0} is not an address in a pod network")]
    Address(IpAddr),
    #[error("the pod is simulated by the embedded API server, and has no endpoint to scrape")]
    Simulated,
    #[error("{0}; check the port, network policies, and whether a service mesh demands TLS")]
    Unreachable(String),
    #[error("no response within {} s", .0.as_secs_f64())]
    Timeout(Duration),
    #[error("the response has status {0}; redirects are not followed, so set the final path")]
    Redirect(u16),
    #[error("the response has status {0}")]
    Status(u16),
    #[error("the response is not plain HTTP/1")]
    NotHttp,
    #[error(
        "the response is compressed with gzip, although the request has Accept-Encoding: identity"
    )]
    Compressed,
    #[error(
        "the response has more than {0} bytes; the controller's flag --pod-metrics-max-bytes sets this limit"
    )]
    TooLarge(usize),
    #[error(transparent)]
    Scrape(#[from] ScrapeError),
    #[error(transparent)]
    NoValue(NoValue),
    #[error("{0}")]
    Query(String),
    #[error(
        "the result of the query has no such series; check its names and labels, and that Prometheus scrapes the exporter"
    )]
    EmptyResult,
    #[error("no series in the result of the query has the label {0}; add {0} to its `by (...)`")]
    LabelNotInResult(String),
    #[error(
        "the result is NaN, as a quantile or an average of no requests is; if the query's window is longer than the slowest request, \
         set nanAsZero"
    )]
    ResultIsNan,
    #[error(
        "the queries read the series of all namespaces, because of the controller's flag --pod-metrics-unconfined; set spec.confined \
         to true, or to false if that is intended"
    )]
    Unconfined,
    #[error(
        "MetricSource {0} has this metric for some of the same pods, and is used for them; rename the metric, or narrow one source"
    )]
    Overlap(String),
    #[error(
        "the window has fewer than {ENOUGH_EVENTS} events in all pods, so chance can add replicas; remove windowSeconds, which lets \
         Flyball lengthen the window up to {} s", LONGEST_WINDOW_MS / 1000
    )]
    FewEvents,
    #[error(
        "responses are slow, so the pod is scraped less often; make the endpoint faster, or set a longer periodSeconds"
    )]
    RareScrapes,
    #[error(
        "no selector of the query has matched a series of this namespace (by the label \"{0}\") within a day; check the names. Series of \
         an exporter in another namespace need spec.namespaceLabel, or the controller's flag --pod-metrics-unconfined"
    )]
    NothingInNamespace(String),
    #[error(
        "quantiles can't be added up; use a metric of the type Pods, a histogram, or a query with a single result"
    )]
    SumOfQuantiles,
}

/// The settings with which a window has at least two steps of this many seconds.
fn window_for(step: u32) -> String {
    let window = (2 * step).next_multiple_of(10);
    // A window has at most 60 periods.
    let period = window.div_ceil(60);
    let period =
        (period > 1).then(|| format!(" (which needs a periodSeconds of at least {period})"));
    format!(
        "refresh it more often, or set windowSeconds: {window}{}",
        period.unwrap_or_default()
    )
}

impl From<NoValue> for Trouble {
    fn from(why: NoValue) -> Self {
        match why {
            NoValue::BetweenSteps(seconds) => Self::BetweenSteps(seconds),
            other => Self::NoValue(other),
        }
    }
}

impl Trouble {
    /// What the status says about a value that is used.
    pub(super) const fn of_caveat(caveat: Caveat) -> Option<Self> {
        match caveat {
            Caveat::FirstWindow => Some(Self::FirstWindow),
            Caveat::AfterReset => Some(Self::NoValue(NoValue::Reset)),
            Caveat::Steps { seconds } => Some(Self::Steps(seconds)),
            Caveat::Late => Some(Self::Late),
            Caveat::Old => Some(Self::Old),
            Caveat::Unchanged => None,
        }
    }

    /// Whether the response shows that the last value is no longer true. Otherwise that is kept for a while.
    pub(super) const fn outdates_last_value(&self) -> bool {
        matches!(
            self,
            Self::NoValue(
                NoValue::NoObservations
                    | NoValue::BetweenObservations
                    | NoValue::NotANumber
                    | NoValue::FirstStep
            )
        )
    }

    /// The reason in a status.
    pub(super) const fn reason(&self) -> &'static str {
        match self {
            Self::Invalid(_) | Self::UnknownServer(_) => "Invalid",
            Self::NoPods => "NoPods",
            Self::Starting | Self::FirstWindow | Self::NoValue(NoValue::OneSample) => STARTING,
            Self::Steps(_) | Self::BetweenSteps(_) | Self::NoValue(NoValue::FirstStep) => {
                "CounterSteps"
            }
            Self::NoValue(NoValue::Reset) => "CounterReset",
            Self::Late | Self::RareScrapes | Self::NoValue(NoValue::Late) => "SlowResponses",
            Self::Old | Self::NoValue(NoValue::Stale) => "StaleSamples",
            Self::SumOfQuantiles | Self::NoValue(NoValue::SeveralQuantiles) => "SumOfQuantiles",
            Self::NoPort(_) => "NoPort",
            Self::HostNetwork | Self::Address(_) | Self::Simulated => "NotAllowed",
            Self::Unreachable(_) => "Unreachable",
            Self::Timeout(_) => "Timeout",
            Self::Redirect(_) | Self::Status(_) => "HTTPError",
            Self::TooLarge(_)
            | Self::Scrape(ScrapeError::LongLine(_))
            | Self::NoValue(NoValue::LongLine(_)) => "TooLarge",
            Self::NoValue(NoValue::TooManySeries(_)) => "TooManySeries",
            Self::NotHttp
            | Self::Compressed
            | Self::Scrape(_)
            | Self::NoValue(NoValue::Malformed(..)) => "Malformed",
            Self::NoValue(NoValue::NoSeries | NoValue::NoMatch | NoValue::NoLabel)
            | Self::EmptyResult
            | Self::LabelNotInResult(_)
            | Self::NothingInNamespace(_) => "NoSeries",
            Self::NoValue(NoValue::NoObservations) => "NoObservations",
            Self::FewEvents | Self::NoValue(NoValue::BetweenObservations) => "FewEvents",
            Self::Unconfined => "Unconfined",
            Self::Overlap(_) => "Overlap",
            Self::ResultIsNan | Self::NoValue(_) => "NotANumber",
            Self::Query(_) => "QueryFailed",
        }
    }
}
