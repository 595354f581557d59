//! `autoscaling/v2`: the autoscaler object as it is in JSON. Fields that allow only certain words
//! are plain text here, because validation has to report a wrong word, and the controller has to
//! deal with some.
//!
//! Upstream: k8s.io/api v0.37.2 autoscaling/v2/types.go. Two objects are equal if they mean the same: quantities are compared by value, and a missing list equals an empty one.

mod behavior;
mod metric_spec;
mod metric_status;

use serde::{Deserialize, Serialize, Serializer};
use serde_json::{Map, Value};

pub use self::behavior::{HorizontalPodAutoscalerBehavior, HpaScalingPolicy, HpaScalingRules};
pub(crate) use self::metric_spec::{
    ContainerResourceMetricSource, ExternalMetricSource, ObjectMetricSource,
};
pub use self::metric_spec::{
    MetricIdentifier, MetricSpec, MetricTarget, PodsMetricSource, ResourceMetricSource,
};
pub use self::metric_status::{
    ContainerResourceMetricStatus, ExternalMetricStatus, MetricStatus, MetricValueStatus,
    ObjectMetricStatus, PodsMetricStatus, ResourceMetricStatus,
};
use crate::meta::ObjectMeta;
use crate::time::Time;
use crate::wire::{is_default, nullable};

/// `apiVersion` of the objects here.
pub(crate) const API_VERSION: &str = "autoscaling/v2";
/// `kind` of the objects here.
pub const KIND: &str = "HorizontalPodAutoscaler";

/// An autoscaler: its spec and its status.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct HorizontalPodAutoscaler {
    /// `autoscaling/v2`, or empty inside lists.
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub api_version: String,
    /// `HorizontalPodAutoscaler`, or empty inside lists.
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub kind: String,
    /// Name, labels and the like.
    #[serde(deserialize_with = "nullable")]
    pub metadata: ObjectMeta,
    /// The spec.
    #[serde(deserialize_with = "nullable")]
    pub spec: HorizontalPodAutoscalerSpec,
    /// The status.
    #[serde(deserialize_with = "nullable")]
    pub status: HorizontalPodAutoscalerStatus,
    /// Fields this version does not know, kept as they came.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// The spec of an autoscaler.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct HorizontalPodAutoscalerSpec {
    /// The workload to scale, in the same namespace.
    #[serde(deserialize_with = "nullable")]
    pub scale_target_ref: CrossVersionObjectReference,
    /// `minReplicas`; absent means 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_replicas: Option<i32>,
    /// `maxReplicas`; 0 if it was not set.
    #[serde(deserialize_with = "nullable")]
    pub max_replicas: i32,
    /// The metrics. The one that asks for the most replicas decides.
    #[serde(deserialize_with = "nullable", skip_serializing_if = "Vec::is_empty")]
    pub metrics: Vec<MetricSpec>,
    /// How fast to scale. If it is absent, other rules apply than with a behavior that has all the
    /// defaults.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub behavior: Option<HorizontalPodAutoscalerBehavior>,
    /// Seconds from the end of a sync to the next one; absent means the controller's period.
    /// KEP-6003.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sync_period_seconds: Option<i32>,
    /// Fields this version does not know, kept as they came.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// A reference to an object of any kind in the same namespace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct CrossVersionObjectReference {
    /// Kind of the object.
    #[serde(deserialize_with = "nullable")]
    pub kind: String,
    /// Name of the object.
    #[serde(deserialize_with = "nullable")]
    pub name: String,
    /// Group and version of the kind.
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub api_version: String,
    /// Fields this version does not know, kept as they came.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// The status of an autoscaler.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct HorizontalPodAutoscalerStatus {
    /// The generation of the spec that the last sync used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// When the replica count was last changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_scale_time: Option<Time>,
    /// The target's replica count before the last sync; 0 is left out in JSON.
    #[serde(deserialize_with = "nullable", skip_serializing_if = "is_default")]
    pub current_replicas: i32,
    /// The replica count that the last sync asked for.
    #[serde(deserialize_with = "nullable")]
    pub desired_replicas: i32,
    /// The current metrics, in the order of the spec; a failed one has default values. An empty
    /// list is `null` in JSON.
    #[serde(deserialize_with = "nullable", serialize_with = "null_if_empty")]
    pub current_metrics: Vec<MetricStatus>,
    /// The conditions, in the order in which they were first set.
    #[serde(deserialize_with = "nullable", skip_serializing_if = "Vec::is_empty")]
    pub conditions: Vec<HorizontalPodAutoscalerCondition>,
    /// Fields this version does not know, kept as they came.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

fn null_if_empty<S: Serializer>(list: &[MetricStatus], serializer: S) -> Result<S::Ok, S::Error> {
    if list.is_empty() {
        serializer.serialize_none()
    } else {
        list.serialize(serializer)
    }
}

/// One aspect of an autoscaler's state.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct HorizontalPodAutoscalerCondition {
    /// `AbleToScale`, `ScalingActive`, `ScalingLimited` or `ScaledToZero`.
    #[serde(deserialize_with = "nullable")]
    pub r#type: String,
    /// `True`, `False` or `Unknown`.
    #[serde(deserialize_with = "nullable")]
    pub status: String,
    /// When the status last changed; `null` in JSON if never.
    pub last_transition_time: Option<Time>,
    /// The reason in one word.
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub reason: String,
    /// The reason in a sentence.
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub message: String,
    /// The generation of the spec that the condition is about; the controller of 1.37.2 leaves it
    /// out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// Fields this version does not know, kept as they came.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

#[cfg(test)]
mod tests;
