//! Every reason and message of conditions and events, as enums. `Display` makes the text when it is
//! needed.

use std::fmt;
use std::sync::Arc;

use crate::failure::{ComputeError, MetricFailure};
use crate::metric::{Metric, Named};
use crate::policy::Text;

/// Declares the reasons. The comment on each is data: before the colon the conditions
/// (`Type=Status`) and events (`Normal`, `Warning`) that have this reason, after it the situation.
macro_rules! reasons {
    ($(#[doc = $doc:literal] $name:ident,)*) => {
        /// A reason in a condition or an event, spelled as upstream spells it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Reason {
            /// No reason: the condition of an empty metric list.
            Nothing,
            $(#[doc = $doc] $name,)*
        }

        impl Reason {
            /// Every reason with a text.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// The text in `reason`.
            pub const fn name(self) -> &'static str {
                match self {
                    Self::Nothing => "",
                    $(Self::$name => stringify!($name),)*
                }
            }

            /// Which conditions and events have it, separated by commas; then a colon and the
            /// situation.
            pub const fn occasion(self) -> &'static str {
                match self {
                    Self::Nothing => "",
                    $(Self::$name => $doc.trim_ascii(),)*
                }
            }
        }
    };
}

reasons! {
    /// AbleToScale=True: the scale was read.
    SucceededGetScale,
    /// AbleToScale=False, Warning: the scale could not be read.
    FailedGetScale,
    /// AbleToScale=False, Warning: an autoscaler of the other kind scales the target.
    TargetTaken,
    /// AbleToScale=True: the scale was written.
    SucceededRescale,
    /// AbleToScale=False: the scale could not be written.
    FailedUpdateScale,
    /// AbleToScale=True: no window replaced the recommendation.
    ReadyForNewScale,
    /// AbleToScale=True: a lower recent recommendation is used.
    ScaleUpStabilized,
    /// AbleToScale=True: a higher recent recommendation is used.
    ScaleDownStabilized,
    /// ScalingActive=True: at least one metric gave a replica count.
    ValidMetricFound,
    /// ScalingActive=False: the target has zero replicas, and the autoscaler did not set them.
    ScalingDisabled,
    /// ScalingActive=False, Warning: the scale's selector cannot be parsed.
    InvalidSelector,
    /// Warning: the scale has no selector.
    SelectorRequired,
    /// ScalingActive=False, Warning: other autoscalers select the same pods.
    AmbiguousSelector,
    /// ScalingActive=False, Warning: an Object metric failed.
    FailedGetObjectMetric,
    /// ScalingActive=False, Warning: a Pods metric failed.
    FailedGetPodsMetric,
    /// ScalingActive=False, Warning: a Resource metric failed.
    FailedGetResourceMetric,
    /// ScalingActive=False, Warning: a ContainerResource metric failed.
    FailedGetContainerResourceMetric,
    /// ScalingActive=False, Warning: an External metric failed.
    FailedGetExternalMetric,
    /// ScalingActive=False, Warning: the metric's type is unknown.
    InvalidMetricSourceType,
    /// Warning: no replica count could be computed.
    FailedComputeMetricsReplicas,
    /// ScalingLimited=True: limited by a policy or the built-in limit, when scaling up.
    ScaleUpLimit,
    /// ScalingLimited=True: limited by a policy, when scaling down.
    ScaleDownLimit,
    /// ScalingLimited=True: limited by `maxReplicas`.
    TooManyReplicas,
    /// ScalingLimited=True: raised to `minReplicas`.
    TooFewReplicas,
    /// ScalingLimited=False: no limit applied.
    DesiredWithinRange,
    /// ScaledToZero=True: this autoscaler scaled the target to zero.
    ScaledToZero,
    /// ScaledToZero=False: this autoscaler did not scale the target to zero.
    NotScaledToZero,
    /// Normal: the scale was written.
    SuccessfulRescale,
    /// Warning: the scale could not be written.
    FailedRescale,
    /// Warning: the status could not be written.
    FailedUpdateStatus,
    /// Warning: the annotation for the sync period has no valid value, so the controller's period is used.
    InvalidSyncPeriod,
    /// Normal: with `--explain-events`, the replica count or the reason why it stays has changed.
    Explained,
    /// Warning: three syncs in a row were late by a quarter of the sync period or more, and by at least a second, or were skipped for a busy adapter.
    SyncsLate,
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The text of a condition or an event, with its arguments.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// No text: the condition of an empty metric list.
    Nothing,
    /// The scale was read.
    GotScale,
    /// The scale could not be read; the client's text.
    GetScaleFailed(Text),
    /// An autoscaler of the other kind scales the target; the text names it.
    TargetTaken(Text),
    /// The annotation for the sync period has no valid value.
    InvalidSyncPeriod {
        /// The annotation's key.
        annotation: &'static str,
        /// Its value.
        value: Text,
    },
    /// A text from outside, unchanged.
    Verbatim(Text),
    /// The scale was written.
    UpdatedScale(i32),
    /// The scale could not be written; the client's text.
    UpdateScaleFailed(Text),
    /// No window replaced the recommendation.
    ReadyForNewScale,
    /// A lower recent recommendation is used.
    ScaleUpStabilized,
    /// A higher recent recommendation is used.
    ScaleDownStabilized,
    /// This metric gave the replica count.
    ValidMetric(Arc<Metric>),
    /// The target has zero replicas, and the autoscaler did not set them.
    ScalingDisabled,
    /// The scale has no selector (condition).
    SelectorMissing,
    /// Why the pods to measure are not known (event; also the condition if it has no text of its
    /// own).
    Unselectable(ComputeError),
    /// A metric failed (condition).
    MetricFailed(MetricFailure),
    /// A metric failed (event).
    MetricFailedEvent(MetricFailure),
    /// No replica count could be computed.
    ComputeFailed(ComputeError),
    /// Limited by a policy or the built-in limit, when scaling up.
    ScaleUpLimit,
    /// Limited by a policy, when scaling down.
    ScaleDownLimit,
    /// Limited by `maxReplicas`.
    TooManyReplicas,
    /// Raised to `minReplicas`.
    TooFewReplicas,
    /// No limit applied.
    DesiredWithinRange,
    /// This autoscaler scaled the target to zero.
    ScaledToZero,
    /// This autoscaler did not scale the target to zero.
    NotScaledToZero,
    /// The replica count was written.
    Rescaled {
        /// The new replica count.
        replicas: i32,
        /// Why.
        why: RescaleReason,
    },
    /// The replica count could not be written.
    RescaleFailed {
        /// The replica count that should have been written.
        replicas: i32,
        /// Why.
        why: RescaleReason,
        /// The client's text.
        error: Text,
    },
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::GetScaleFailed(e) => {
                write!(
                    f,
                    "the HPA controller was unable to get the target's current scale: {e}"
                )
            }
            Self::TargetTaken(by) => {
                write!(
                    f,
                    "{by} scales the same target, so this autoscaler does not"
                )
            }
            Self::InvalidSyncPeriod { annotation, value } => write!(
                f,
                "the annotation {annotation} is {value:?} and not a whole number from 3 to 3600, so the period of all autoscalers is used"
            ),
            Self::Verbatim(text) => f.write_str(text),
            Self::UpdatedScale(replicas) => {
                write!(
                    f,
                    "the HPA controller was able to update the target scale to {replicas}"
                )
            }
            Self::UpdateScaleFailed(e) => {
                write!(
                    f,
                    "the HPA controller was unable to update the target scale: {e}"
                )
            }
            Self::ValidMetric(metric) => write!(
                f,
                "the HPA was able to successfully calculate a replica count from {}",
                Named(metric)
            ),
            Self::Unselectable(error) | Self::ComputeFailed(error) => write!(f, "{error}"),
            Self::MetricFailed(failure) => write!(
                f,
                "the HPA was unable to compute the replica count: {}",
                failure.event_text()
            ),
            Self::MetricFailedEvent(failure) => write!(f, "{}", failure.event_text()),
            Self::Rescaled { replicas, why } => write!(f, "New size: {replicas}; reason: {why}"),
            Self::RescaleFailed {
                replicas,
                why,
                error,
            } => {
                write!(f, "New size: {replicas}; reason: {why}; error: {error}")
            }
            fixed => f.write_str(fixed.fixed_text()),
        }
    }
}

impl Message {
    /// The text of a message without arguments.
    const fn fixed_text(&self) -> &'static str {
        match self {
            Self::GotScale => "the HPA controller was able to get the target's current scale",
            Self::ReadyForNewScale => "recommended size matches current size",
            Self::ScaleUpStabilized => {
                "recent recommendations were lower than current one, applying the lowest recent recommendation"
            }
            Self::ScaleDownStabilized => {
                "recent recommendations were higher than current one, applying the highest recent recommendation"
            }
            Self::ScalingDisabled => {
                "scaling is disabled since the replica count of the target is zero"
            }
            Self::SelectorMissing => "the HPA target's scale is missing a selector",
            Self::ScaleUpLimit => {
                "the desired replica count is increasing faster than the maximum scale rate"
            }
            Self::ScaleDownLimit => {
                "the desired replica count is decreasing faster than the maximum scale rate"
            }
            Self::TooManyReplicas => {
                "the desired replica count is more than the maximum replica count"
            }
            Self::TooFewReplicas => {
                "the desired replica count is less than the minimum replica count"
            }
            Self::DesiredWithinRange => "the desired count is within the acceptable range",
            Self::ScaledToZero => "the HPA controller scaled the workload to zero",
            Self::NotScaledToZero => "the HPA controller did not scale the workload to zero",
            _ => "",
        }
    }
}

/// Why the replica count was changed.
#[derive(Clone, Debug, PartialEq)]
pub enum RescaleReason {
    /// No text: the metrics recommend the current replica count, but a window or bound changed it.
    Nothing,
    /// This metric is above its target.
    AboveTarget(Arc<Metric>),
    /// Every metric recommends fewer replicas.
    BelowTarget,
    /// The replica count was above `maxReplicas`.
    AboveMax,
    /// The replica count was below `minReplicas`.
    BelowMin,
}

impl fmt::Display for RescaleReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nothing => Ok(()),
            Self::AboveTarget(metric) => write!(f, "{} above target", Named(metric)),
            Self::BelowTarget => f.write_str("All metrics below target"),
            Self::AboveMax => f.write_str("Current number of replicas above Spec.MaxReplicas"),
            Self::BelowMin => f.write_str("Current number of replicas below Spec.MinReplicas"),
        }
    }
}

/// An event on the autoscaler.
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    /// Its severity.
    pub kind: EventKind,
    /// Its reason.
    pub reason: Reason,
    /// Its text.
    pub message: Message,
}

/// The severity of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind {
    /// `Normal`.
    Normal,
    /// `Warning`.
    Warning,
}

impl EventKind {
    /// The text in `type`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Normal => "Normal",
            Self::Warning => "Warning",
        }
    }
}

impl Event {
    /// A warning.
    pub const fn warning(reason: Reason, message: Message) -> Self {
        Self {
            kind: EventKind::Warning,
            reason,
            message,
        }
    }

    /// An event that is no warning.
    pub const fn normal(reason: Reason, message: Message) -> Self {
        Self {
            kind: EventKind::Normal,
            reason,
            message,
        }
    }
}
