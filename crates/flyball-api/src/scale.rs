//! `autoscaling/v1` Scale: the replica count of any workload, as its subresource `scale` shows it.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::meta::ObjectMeta;
use crate::wire::{is_default, nullable};

/// The desired and the observed replica count of a workload. Upstream: k8s.io/api autoscaling/v1/types.go `Scale`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Scale {
    /// `autoscaling/v1`
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub api_version: String,
    /// `Scale`
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub kind: String,
    /// Name and `resourceVersion` of the workload.
    #[serde(deserialize_with = "nullable")]
    pub metadata: ObjectMeta,
    /// The desired replica count.
    #[serde(deserialize_with = "nullable")]
    pub spec: ScaleSpec,
    /// The observed replica count.
    #[serde(deserialize_with = "nullable")]
    pub status: ScaleStatus,
    /// Fields this version does not know, kept unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// The desired replica count.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ScaleSpec {
    /// Desired replicas; 0 is left out in JSON.
    #[serde(deserialize_with = "nullable", skip_serializing_if = "is_default")]
    pub replicas: i32,
    /// Fields this version does not know, kept unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// The observed replica count.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ScaleStatus {
    /// Existing replicas.
    #[serde(deserialize_with = "nullable")]
    pub replicas: i32,
    /// The selector of the workload's pods, as text.
    #[serde(
        deserialize_with = "nullable",
        skip_serializing_if = "String::is_empty"
    )]
    pub selector: String,
    /// Fields this version does not know, kept unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn zero_wanted_replicas_are_left_out_and_read_back() {
        let zero = json!({"metadata": {}, "spec": {}, "status": {"replicas": 0}});
        assert_eq!(
            serde_json::to_value(Scale::default()).expect("serialises"),
            zero
        );
        assert_eq!(
            serde_json::from_value::<Scale>(zero).expect("sound"),
            Scale::default()
        );
        assert_eq!(
            serde_json::from_value::<Scale>(json!({})).expect("sound"),
            Scale::default()
        );
    }

    #[test]
    fn unknown_fields_survive() {
        let json = json!({
            "apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": {"name": "web"},
            "spec": {"replicas": 3, "x": 1}, "status": {"replicas": 2, "selector": "app=web", "x": 1}, "x": 1,
        });
        let scale: Scale = serde_json::from_value(json.clone()).expect("sound");
        assert_eq!(serde_json::to_value(&scale).expect("serialises"), json);
    }
}
