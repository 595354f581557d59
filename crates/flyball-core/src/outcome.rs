//! The result of a sync: the next status, the events to send, and the next history.

use std::sync::Arc;

use crate::condition::Condition;
use crate::failure::SyncError;
use crate::history::History;
use crate::message::Event;
use crate::metric::Metric;
use crate::policy::Text;
use crate::step::Hold;
use crate::time::Instant;

/// The result of a sync.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    /// The next status.
    pub status: Status,
    /// What to do now, in this order. The scale has been written before.
    pub effects: Vec<Effect>,
    /// What to remember.
    pub history: History,
    /// The error of the sync, if any. If writing the status fails, that error can replace it.
    pub error: Option<Box<SyncError>>,
    /// What was done to the replica count.
    pub action: Action,
    /// One entry for each metric that was computed.
    pub computations: Vec<Computation>,
    /// The largest replica count that a metric recommended, if any metric gave one.
    pub recommendation: Option<Recommended>,
    /// Why the replica count stays as it is, if it does.
    pub hold: Option<Hold>,
    /// Whether the sync got far enough to report `desiredReplicas` as a metric.
    pub settled: bool,
}

/// The next status. Its quantities are still numbers; `flyball-hpa` makes the text.
#[derive(Clone, Debug, PartialEq)]
pub struct Status {
    /// `currentReplicas`: the spec replicas before the write.
    pub current: i32,
    /// `desiredReplicas`.
    pub desired: i32,
    /// `currentMetrics`.
    pub metrics: Metrics,
    /// `lastScaleTime`.
    pub last_scale: Option<Instant>,
    /// `observedGeneration`.
    pub observed_generation: Option<i64>,
    /// `conditions`.
    pub conditions: Vec<Condition>,
}

/// `currentMetrics` of the next status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Metrics {
    /// The previous ones are kept.
    Kept,
    /// None were computed.
    None,
    /// One entry for each metric of the specification.
    Slots(Vec<Slot>),
}

/// The current value of one metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slot {
    /// The metric failed: its entry stays empty.
    Empty,
    /// Percent of the request, and thousandths per pod.
    Utilization {
        /// Percent, truncated.
        percent: i32,
        /// Thousandths per pod.
        average: i64,
    },
    /// Thousandths per pod.
    Average(i64),
    /// Thousandths in total.
    Value(i64),
}

/// Something to do after the write of the scale was tried.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Send an event.
    Emit(Event),
    /// Write the status if it differs.
    PatchStatus(OnFailure),
}

/// What happens if writing the status fails, in addition to the event about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnFailure {
    /// The error is logged; the result of the sync stays.
    Report,
    /// The error becomes the error of the sync.
    Return,
}

/// What was done to the replica count. The names are values of the metrics' label `action`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// It was raised.
    ScaleUp,
    /// It was lowered.
    ScaleDown,
    /// Nothing.
    None,
}

impl Action {
    /// The label value. Upstream: monitor/metrics.go, 1.37.2.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ScaleUp => "scale_up",
            Self::ScaleDown => "scale_down",
            Self::None => "none",
        }
    }

    /// The action between two replica counts.
    pub const fn between(from: i32, to: i32) -> Self {
        if to > from {
            Self::ScaleUp
        } else if to < from {
            Self::ScaleDown
        } else {
            Self::None
        }
    }
}

/// Whose fault an error is. The names are values of the metrics' label `error`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The specification's.
    Spec,
    /// Anything else's.
    Internal,
    /// There is no error.
    None,
}

impl Fault {
    /// The label value. Upstream: monitor/metrics.go, 1.37.2.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Spec => "spec",
            Self::Internal => "internal",
            Self::None => "none",
        }
    }
}

/// How one computed metric counts in the controller's own metrics. The action compares with
/// `currentReplicas` of the previous status, not with the scale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Computation {
    /// Index of the metric.
    pub metric: usize,
    /// What the metric's replica count would do.
    pub action: Action,
    /// Whose fault it is, if the metric failed.
    pub fault: Fault,
}

/// The largest replica count that a metric recommended. It can be negative; later steps treat that
/// as zero.
#[derive(Clone, Debug, PartialEq)]
pub struct Recommended {
    /// Replicas.
    pub replicas: i32,
    /// The metric that recommends them; `None` if no metric does.
    pub metric: Option<Arc<Metric>>,
    /// Why that metric recommends no change, if it does. Windows, policies and bounds come later.
    pub hold: Option<Hold>,
}

/// The result of writing the scale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WriteResult {
    /// The decision did not ask for a write.
    NotAsked,
    /// Written.
    Written,
    /// Not written; the client's text.
    Failed(Text),
}
