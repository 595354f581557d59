//! Why a metric, a selector or a whole sync failed. Upstream words a failed metric in three ways:
//! one text for event and condition, one for the combined error of all metrics, one for the error
//! that the sync returns.

use std::fmt;
use std::sync::Arc;

use crate::message::Reason;
use crate::metric::{Aim, Metric, Source};
use crate::policy::{TargetRef, Text};
use crate::request::PodRequestProblem;

/// Why a metric gave no replica count.
#[derive(Clone, Debug, PartialEq)]
pub enum Failure {
    /// The metric's selector cannot be parsed; the parser's text.
    Selector(Text),
    /// The metrics API failed or returned nothing; the client's text.
    Fetch {
        /// Namespace of the autoscaler.
        namespace: Text,
        /// The client's text.
        error: Text,
    },
    /// No pod matches the selector.
    NoPods,
    /// No pod has a sample that counts.
    NoSamples,
    /// No sample belongs to a pod with a request.
    NoRequests,
    /// A pod has no request.
    Request(PodRequestProblem),
    /// The ready pods could not be counted because no pod matches the selector.
    NoReadyPods,
    /// The target has no field that this source reads.
    NoTarget,
    /// The type of the source is unknown.
    UnknownSource,
    /// The value is negative, which only a safer rule minds.
    Negative,
}

/// A failure and the metric that failed.
#[derive(Clone, Debug, PartialEq)]
pub struct MetricFailure {
    /// The metric.
    pub metric: Arc<Metric>,
    /// What happened.
    pub failure: Failure,
}

impl MetricFailure {
    /// The reason for event and condition.
    pub fn reason(&self) -> Reason {
        match self.metric.source {
            Source::Object { .. } => Reason::FailedGetObjectMetric,
            Source::Pods { .. } => Reason::FailedGetPodsMetric,
            Source::Resource { .. } => Reason::FailedGetResourceMetric,
            Source::ContainerResource { .. } => Reason::FailedGetContainerResourceMetric,
            Source::External { .. } => Reason::FailedGetExternalMetric,
            Source::Unknown { .. } => Reason::InvalidMetricSourceType,
        }
    }

    /// Whether the specification is wrong, as upstream's label `error` counts it: only for unknown
    /// metric types.
    pub const fn is_spec_error(&self) -> bool {
        matches!(self.failure, Failure::UnknownSource)
    }

    /// The text of the event. The condition has the same text after a prefix.
    pub fn event_text(&self) -> impl fmt::Display + '_ {
        fmt::from_fn(|f| self.write_event(f))
    }

    /// The text in the combined error: a prefix for the kind of source, then the cause.
    pub(crate) fn error_text(&self) -> impl fmt::Display + '_ {
        fmt::from_fn(|f| self.write_error(f))
    }

    /// The texts of upstream's replica calculator. Upstream: replica_calculator.go and
    /// metrics/client.go, 1.37.2.
    fn write_failure(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.failure {
            Failure::Selector(text) => f.write_str(text),
            Failure::Fetch { namespace, error } => self.write_fetch(f, namespace, error),
            Failure::NoPods => {
                f.write_str("no pods returned by selector while calculating replica count")
            }
            Failure::NoSamples => {
                f.write_str("did not receive metrics for targeted pods (pods might be unready)")
            }
            Failure::NoRequests => f.write_str("no metrics returned matched known pods"),
            Failure::Request(problem) => write!(f, "{problem}"),
            Failure::NoReadyPods => f.write_str(
                "unable to calculate ready pods: no pods returned by selector while \
                 calculating replica count",
            ),
            Failure::NoTarget => self.write_no_target(f),
            Failure::Negative => f.write_str("the metric is negative"),
            Failure::UnknownSource => {
                write!(
                    f,
                    "unknown metric source type {:?}",
                    self.metric.type_name()
                )
            }
        }
    }

    fn write_fetch(&self, f: &mut fmt::Formatter<'_>, namespace: &str, error: &str) -> fmt::Result {
        match &self.metric.source {
            Source::Object {
                kind, object, name, ..
            } => {
                write!(
                    f,
                    "unable to get metric {name} on {kind} {namespace}/{object}: {error}"
                )
            }
            Source::Pods { name } => write!(f, "unable to get metric {name}: {error}"),
            Source::Resource { resource } | Source::ContainerResource { resource, .. } => {
                write!(f, "unable to get metrics for resource {resource}: {error}")
            }
            Source::External { name, selector } => {
                write!(
                    f,
                    "unable to get external metric {namespace}/{name}/{selector}: {error}"
                )
            }
            Source::Unknown { .. } => f.write_str(error),
        }
    }

    fn write_no_target(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.metric.source {
            Source::Object { .. } => {
                "invalid object metric source: neither a value target nor an average \
                 value target was set"
            }
            Source::External { .. } => {
                "invalid external metric source: neither a value target nor an average \
                 value target was set"
            }
            Source::Pods { .. } => "invalid pods metric source: no average value target was set",
            _ => {
                "invalid resource metric source: neither an average utilization target \
                 nor an average value (usage) target was set"
            }
        })
    }

    /// Only resource metrics have a prefix of their own in event and condition.
    fn write_event(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(resource) = self.metric.resource() {
            match self.metric.aim() {
                Aim::AverageValue(_) => write!(f, "failed to get {resource} usage: ")?,
                Aim::Utilization(_) => write!(f, "failed to get {resource} utilization: ")?,
                _ => {}
            }
        }
        self.write_failure(f)
    }

    /// Upstream: horizontal.go `computeStatusFor*Metric`, 1.37.2.
    fn write_inner(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.metric.source, self.metric.aim()) {
            (Source::Object { name, .. }, Aim::AverageValue(_))
                if !matches!(self.failure, Failure::Selector(_)) =>
            {
                write!(f, "failed to get {name} object metric: ")?;
            }
            (Source::External { name, .. }, Aim::AverageValue(_)) => {
                write!(f, "failed to get {name} external metric: ")?;
            }
            (Source::External { name, .. }, Aim::Value(_)) => {
                write!(f, "failed to get external metric {name}: ")?;
            }
            _ => {}
        }
        self.write_event(f)
    }

    /// Upstream: horizontal.go `computeReplicasForMetric`, 1.37.2.
    fn write_error(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.metric.source {
            Source::Object { .. } => f.write_str("failed to get object metric value: ")?,
            Source::Pods { .. } => f.write_str("failed to get pods metric value: ")?,
            Source::Resource { resource } => {
                write!(f, "failed to get {resource} resource metric value: ")?;
            }
            Source::ContainerResource { container, .. } => {
                write!(f, "failed to get {container} container metric value: ")?;
            }
            Source::External { name, .. } => {
                write!(f, "failed to get {name} external metric value: ")?;
            }
            Source::Unknown { .. } => {}
        }
        self.write_inner(f)
    }
}

/// Why no replica count could be computed.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
pub enum ComputeError {
    /// The scale has no selector.
    SelectorMissing,
    /// The scale's selector cannot be parsed; the parser's text.
    SelectorInvalid(Text),
    /// The autoscaler was deleted while this sync ran.
    Deleted {
        /// Its namespace.
        namespace: Text,
        /// Its name.
        name: Text,
    },
    /// Several autoscalers select the same pods.
    Ambiguous {
        /// The selector as text.
        selector: Text,
        /// The autoscalers, `namespace/name`, sorted.
        autoscalers: Vec<Text>,
    },
    /// Metrics failed; the text names the first one.
    #[cfg_attr(feature = "serde", serde(skip))]
    Metrics {
        /// How many failed.
        invalid: usize,
        /// Number of metrics.
        total: usize,
        /// The first failure.
        first: MetricFailure,
    },
}

impl fmt::Display for ComputeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SelectorMissing => f.write_str("selector is required"),
            Self::SelectorInvalid(e) => write!(
                f,
                "couldn't convert selector into a corresponding internal selector object: {e}"
            ),
            Self::Deleted { namespace, name } => {
                write!(
                    f,
                    "HPA {namespace}/{name} was deleted during reconciliation"
                )
            }
            Self::Ambiguous {
                selector,
                autoscalers,
            } => {
                write!(
                    f,
                    "pods by selector {selector} are controlled by more than one HPA (e.g. ["
                )?;
                for (i, autoscaler) in autoscalers.iter().enumerate() {
                    let gap = if i == 0 { "" } else { " " };
                    write!(f, "{gap}{autoscaler}")?;
                }
                f.write_str("])")
            }
            Self::Metrics {
                invalid,
                total,
                first,
            } => write!(
                f,
                "invalid metrics ({invalid} invalid out of {total}), first error is: {}",
                first.error_text()
            ),
        }
    }
}

/// Why the scale could not be read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
pub enum ScaleProblem {
    /// `scaleTargetRef.apiVersion` cannot be parsed; the parser's text.
    ApiVersion(Text),
    /// The cluster does not know the kind; the text of the REST mapper.
    NoMapping(Text),
    /// The scale subresource could not be read; the client's text.
    Unreadable(Text),
    /// The scale was not read because an autoscaler of the other kind scales the target; the text
    /// names that one.
    Taken(Text),
}

impl ScaleProblem {
    /// The text of the error.
    pub const fn text(&self) -> &Text {
        match self {
            Self::ApiVersion(text)
            | Self::NoMapping(text)
            | Self::Unreadable(text)
            | Self::Taken(text) => text,
        }
    }
}

/// The error of a sync. It prints the text that upstream's controller logs.
#[derive(Clone, Debug, PartialEq)]
pub enum SyncError {
    /// The scale could not be read.
    Scale {
        /// The target.
        target: TargetRef,
        /// Why.
        problem: ScaleProblem,
    },
    /// No replica count could be computed.
    Compute {
        /// The target.
        target: TargetRef,
        /// Why.
        cause: ComputeError,
    },
    /// A replica count was computed although some metrics failed.
    Partial(ComputeError),
    /// The replica count could not be written.
    Rescale {
        /// The target.
        target: TargetRef,
        /// The client's text.
        error: Text,
    },
}

impl SyncError {
    /// Whether the specification is wrong, as upstream's label `error` counts it.
    pub const fn is_spec_error(&self) -> bool {
        match self {
            Self::Scale { problem, .. } => {
                matches!(
                    problem,
                    ScaleProblem::ApiVersion(_) | ScaleProblem::Taken(_)
                )
            }
            Self::Compute { cause, .. } | Self::Partial(cause) => match cause {
                ComputeError::Metrics { first, .. } => first.is_spec_error(),
                _ => false,
            },
            Self::Rescale { .. } => false,
        }
    }
}

impl fmt::Display for SyncError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scale { target, problem } => match problem {
                ScaleProblem::ApiVersion(e) => {
                    write!(f, "invalid API version in scale target reference: {e}")
                }
                ScaleProblem::NoMapping(e) => {
                    write!(
                        f,
                        "unable to determine resource for scale target reference: {e}"
                    )
                }
                ScaleProblem::Unreadable(e) => {
                    write!(f, "failed to query scale subresource for {target}: {e}")
                }
                ScaleProblem::Taken(by) => write!(f, "{target} is left alone: {by} scales it"),
            },
            Self::Compute { target, cause } => write!(
                f,
                "failed to compute desired number of replicas based on listed metrics for {target}: {cause}"
            ),
            Self::Partial(cause) => write!(f, "{cause}"),
            Self::Rescale { target, error } => write!(f, "failed to rescale {target}: {error}"),
        }
    }
}
