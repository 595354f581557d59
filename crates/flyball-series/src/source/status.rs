//! The status of a MetricSource: how many pods answered, and why the others did not.

use flyball_api::time::Time;
use flyball_api::wire::nullable;
use serde::{Deserialize, Serialize};

/// What the leader of the controllers has seen. Empty lists are written too, so that a merge patch removes old entries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Status {
    /// The generation that this describes; 0 if no controller has seen the source.
    pub observed_generation: i64,
    /// The running pods that the selector matches; `None` for queries.
    pub pods: Option<usize>,
    /// Those of them whose last scrape succeeded.
    pub answered: Option<usize>,
    /// One entry for each reason and metric.
    #[serde(deserialize_with = "nullable")]
    pub problems: Vec<Problem>,
    /// Only `Ready`, which is true if each metric has a value.
    #[serde(deserialize_with = "nullable")]
    pub conditions: Vec<Condition>,
}

/// Why some values are missing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Problem {
    /// One word, such as `Timeout`.
    pub reason: String,
    /// The metric; `None` if it concerns all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metric: Option<String>,
    /// How many pods have this problem; `None` if it is not one of pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<usize>,
    /// The details, for the first of these pods.
    pub message: String,
}

/// A condition in the usual form of Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Condition {
    /// `Ready`.
    pub r#type: String,
    /// `True` or `False`.
    pub status: String,
    /// One word.
    pub reason: String,
    /// A sentence.
    pub message: String,
    /// When `status` last changed.
    pub last_transition_time: Option<Time>,
}
