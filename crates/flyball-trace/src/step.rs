//! The steps of an explanation: one variant for each step of the core, named by the core's id.
//! Units are in the names: `_milli` is thousandths, `_ms` milliseconds, `_percent` percent.

use serde::{Deserialize, Serialize};

use crate::real::Real;

/// The ids of all steps this version writes, in the order of a sync.
pub const IDS: [&str; 16] = [
    "scale",
    "no-scale",
    "needs",
    "unselectable",
    "sorted",
    "ratio",
    "refilled",
    "proposed",
    "corrected",
    "failed",
    "no-proposal",
    "recommended",
    "stabilized",
    "limited",
    "raised-to-min",
    "decided",
];

/// One thing that a decision looked at. `metric` is always an index into the record's `metrics`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "step", rename_all = "kebab-case")]
pub enum Step {
    /// The scale as read.
    Scale {
        /// `spec.replicas`.
        spec_replicas: i32,
        /// `status.replicas`.
        status_replicas: i32,
    },
    /// The scale could not be read.
    NoScale {
        /// What kind of problem.
        problem: ScaleProblem,
        /// The text of the client or parser.
        text: String,
    },
    /// Whether metrics are needed.
    Needs {
        /// The answer.
        verdict: Verdict,
    },
    /// The pods that belong to the target are not known.
    Unselectable {
        /// What kind of problem.
        problem: ComputeProblem,
        /// Upstream's text for it.
        text: String,
    },
    /// How the pods of one metric were sorted.
    Sorted {
        /// Which metric.
        metric: usize,
        /// The counts.
        pods: PodCounts,
    },
    /// The first average of a per-pod metric, or the ratio of a total to its target.
    Ratio {
        /// Which metric.
        metric: usize,
        /// What was compared with what.
        measure: Measure,
        /// The tolerance.
        band: Band,
        /// Whether the ratio is within the tolerance.
        inside: bool,
    },
    /// The average again, with missing and unready pods included.
    Refilled {
        /// Which metric.
        metric: usize,
        /// Number of missing pods, added with an assumed usage.
        missing_pods: i64,
        /// What they are assumed to use together.
        missing_usage_milli: i64,
        /// Number of unready pods, added with zero usage.
        unready_pods: i64,
        /// The second average.
        measure: Measure,
    },
    /// The replica count that one metric asks for.
    Proposed {
        /// Which metric.
        metric: usize,
        /// Replicas.
        replicas: i32,
        /// The replica count before it was rounded up, if it was computed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        exact: Option<Real>,
        /// The id of the reason why the replica count was kept, if it was.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold: Option<String>,
    },
    /// A safer rule changed what a metric asks for.
    Corrected {
        /// Which metric.
        metric: usize,
        /// The name of the rule.
        rule: String,
        /// Replicas.
        replicas: i32,
    },
    /// One metric gave no replica count.
    Failed {
        /// Which metric.
        metric: usize,
        /// What kind of failure.
        failure: Failure,
        /// The reason of event and condition.
        reason: String,
        /// The text of the event.
        text: String,
    },
    /// No replica count could be computed.
    NoProposal {
        /// What kind of problem.
        problem: ComputeProblem,
        /// Upstream's text for it.
        text: String,
    },
    /// The largest replica count that a metric asked for.
    Recommended {
        /// Replicas; below zero counts as zero.
        replicas: i32,
        /// The metric that asks for them.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        metric: Option<usize>,
    },
    /// After the windows.
    Stabilized {
        /// Before.
        proposed: i32,
        /// After.
        replicas: i32,
        /// Which window replaced the recommendation, if one did.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        held: Option<Held>,
        /// The recent recommendation that replaced it, if one did.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<Remembered>,
    },
    /// After policies and bounds.
    Limited {
        /// Before.
        stabilized: i32,
        /// After.
        replicas: i32,
        /// What limited it.
        by: Limit,
    },
    /// The target had zero replicas and gets `minReplicas`.
    RaisedToMin {
        /// Replicas.
        replicas: i32,
    },
    /// The end of the decision.
    Decided {
        /// Replica count before.
        from: i32,
        /// Replica count after.
        to: i32,
        /// The id of the reason why they are equal, if they are.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold: Option<String>,
    },
    /// A step that a later version wrote and this one does not know. Its fields are not kept.
    #[serde(other)]
    Unknown,
}

/// The pods that match the selector, by class.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodCounts {
    /// All pods that the selector matches.
    pub selected: i64,
    /// With a sample that is part of the average.
    pub counted: i64,
    /// Pending, not ready or still starting.
    pub unready: i64,
    /// Without a sample.
    pub missing: i64,
    /// Being deleted, or failed.
    pub ignored: i64,
    /// Samples whose pod doesn't exist.
    pub extraneous: i64,
}

/// A usage, the request or target it is compared with, and the ratio.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Measure {
    /// Total usage.
    pub usage_milli: i64,
    /// Total request; zero if the metric needs none.
    pub request_milli: i64,
    /// How many samples the average is made of; for the `AverageValue` target of a total, the
    /// number of replicas.
    pub entries: i64,
    /// The value and the target that were compared.
    pub compared: Compared,
    /// `value / target`.
    pub ratio: Real,
}

/// A value and its target in the same unit.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Compared {
    /// Percent of the request.
    Percent {
        /// The measured value.
        value: Real,
        /// The target.
        target: i64,
    },
    /// Thousandths.
    Milli {
        /// The measured value.
        value: Real,
        /// The target.
        target: i64,
    },
}

/// The tolerance.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Band {
    /// Tolerance below 1, as a fraction.
    pub tolerance_down: Real,
    /// Tolerance above 1, as a fraction.
    pub tolerance_up: Real,
    /// `1 - tolerance_down`.
    pub lowest: Real,
    /// `1 + tolerance_up`.
    pub highest: Real,
    /// Which version's test was used. The versions differ exactly at the edges.
    pub profile: String,
}

/// Whether metrics are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// They are.
    ReadMetrics,
    /// No: the target has zero replicas, and the autoscaler did not set them.
    Paused,
    /// No: the target has more than `maxReplicas` and is set to them.
    AboveMax,
    /// No: the target has fewer than `minReplicas` and is set to them.
    BelowMin,
}

/// Why the scale could not be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ScaleProblem {
    /// `scaleTargetRef.apiVersion` cannot be parsed.
    ApiVersion,
    /// The cluster does not know the kind.
    NoMapping,
    /// The scale subresource could not be read.
    Unreadable,
    /// It was not read, because an autoscaler of the other kind scales the target.
    Taken,
}

/// Why no replica count could be computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ComputeProblem {
    /// The scale has no selector.
    SelectorMissing,
    /// The scale's selector cannot be parsed.
    SelectorInvalid,
    /// The autoscaler was deleted while this sync ran.
    Deleted,
    /// The pods could not be listed.
    ListFailed,
    /// Several autoscalers select the same pods.
    Ambiguous,
    /// Metrics failed.
    Metrics,
}

/// Why one metric gave no replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Failure {
    /// The metric's selector cannot be parsed.
    Selector,
    /// The metrics API failed or returned nothing.
    Fetch,
    /// No pod matches the selector.
    NoPods,
    /// No pod has a sample that counts.
    NoSamples,
    /// No sample belongs to a pod with a request.
    NoRequests,
    /// A pod has no request.
    Request,
    /// The ready pods could not be counted.
    NoReadyPods,
    /// The target has no field that this source reads.
    NoTarget,
    /// The type of the source is unknown.
    UnknownSource,
    /// The value is negative, which only a safer rule minds.
    Negative,
}

/// The direction whose window replaced the recommendation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Held {
    /// A recent recommendation was lower.
    Up,
    /// A recent recommendation was higher.
    Down,
}

/// A recommendation of an earlier sync.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remembered {
    /// Replicas.
    pub replicas: i32,
    /// When it was made, in milliseconds since the Unix epoch.
    pub at_ms: i64,
}

/// What limited a replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Limit {
    /// Nothing: the replica count is allowed.
    Nothing,
    /// A policy or the built-in limit, when growing.
    UpRate,
    /// A policy, when shrinking.
    DownRate,
    /// `selectPolicy: Disabled` for growing.
    UpDisabled,
    /// `selectPolicy: Disabled` for shrinking.
    DownDisabled,
    /// `maxReplicas`.
    Max,
    /// `minReplicas`.
    Min,
}
