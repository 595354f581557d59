//! What was observed at one instant. If something could not be read, the error stands in its place.

use crate::condition::Condition;
use crate::failure::{ComputeError, ScaleProblem};
use crate::groups::Groups;
use crate::policy::Text;
use crate::time::Instant;

/// What was observed at one instant.
#[derive(Clone, Debug)]
pub struct Snapshot<'a> {
    /// The instant.
    pub now: Instant,
    /// The scale, or why it could not be read.
    pub scale: Result<ScaleView, ScaleProblem>,
    /// The status that the last sync wrote.
    pub previous: &'a Previous,
    /// `metadata.generation`.
    pub generation: i64,
    /// Why the pods that belong to the target are not known, if so. Read only if metrics are
    /// needed; never `ComputeError::Metrics`.
    pub selection: Result<(), ComputeError>,
    /// One reading for each metric, in the order of the policy. Empty if no metrics are needed.
    pub readings: &'a [Reading<'a>],
}

/// The two counts of a Scale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ScaleView {
    /// `spec.replicas`.
    pub spec: i32,
    /// `status.replicas`.
    pub status: i32,
}

/// The fields of the previous status that a decision reads or keeps.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Previous {
    /// `status.currentReplicas`.
    pub current: i32,
    /// `status.desiredReplicas`.
    pub desired: i32,
    /// `status.lastScaleTime`.
    pub last_scale: Option<Instant>,
    /// `status.observedGeneration`.
    pub observed_generation: Option<i64>,
    /// `status.conditions`, in order.
    pub conditions: Vec<Condition>,
}

/// What the source of one metric returned.
#[derive(Clone, Debug)]
pub enum Reading<'a> {
    /// Samples for each pod, sorted and summed: Pods, Resource, ContainerResource.
    PerPod(&'a Groups),
    /// The value of an Object metric in thousandths, and the pods that match the selector.
    Object {
        /// The value.
        value: i64,
        /// The pods, for a `Value` target.
        groups: &'a Groups,
    },
    /// The series of an External metric in thousandths, and the pods that match the selector.
    External {
        /// One value for each series.
        values: &'a [i64],
        /// The pods, for a `Value` target.
        groups: &'a Groups,
    },
    /// No value, but the most replicas that another controller can have computed from one.
    AtMost(i32),
    /// The metric's own selector cannot be parsed; the parser's text.
    BadSelector(Text),
    /// The source failed or returned nothing; the client's text.
    Unavailable(Text),
}
