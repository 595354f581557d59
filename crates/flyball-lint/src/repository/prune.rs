//! Removes the fields that no rule reads, so that thousands of files need little memory.

use flyball_manifest::keda::{SCALED_OBJECT, http};
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::is_autoscaler;

/// Kinds whose specification is kept as a whole, besides autoscalers.
const WHOLE: [&str; 10] = [
    SCALED_OBJECT,
    http::ROUTE,
    http::HTTP_SCALED_OBJECT,
    flyball_series::source::KIND,
    "PodDisruptionBudget",
    "VerticalPodAutoscaler",
    "LimitRange",
    "ResourceQuota",
    "PersistentVolumeClaim",
    "Canary",
];
/// What is kept of the specification of other kinds.
const OF_WORKLOADS: [&str; 9] = [
    "replicas",
    "strategy",
    "updateStrategy",
    "volumeClaimTemplates",
    "persistentVolumeClaimRetentionPolicy",
    "selector",
    "template",
    "workloadRef",
    "jobTemplate",
];
/// What is kept of a pod.
const OF_PODS: [&str; 5] = [
    "containers",
    "initContainers",
    "priorityClassName",
    "resources",
    "volumes",
];
/// What is kept of a container.
const OF_CONTAINERS: [&str; 4] = ["name", "resources", "readinessProbe", "restartPolicy"];

/// The object without what no rule reads.
pub(super) fn pruned(object: &Object) -> Value {
    let mut value = object.value.clone();
    let Some(fields) = value.as_object_mut() else {
        return value;
    };

    fields.retain(|name, _| {
        ["metadata", "spec", "metric", "metricName"].contains(&name.as_str())
            || name == "status" && object.kind == "ResourceQuota"
    });
    if let Some(Value::Object(metadata)) = fields.get_mut("metadata") {
        metadata.remove("managedFields");
    }

    let is_whole = is_autoscaler(&object.api_version, &object.kind)
        || WHOLE
            .iter()
            .any(|kind| object.kind.eq_ignore_ascii_case(kind));
    if let Some(Value::Object(spec)) = fields.get_mut("spec").filter(|_| !is_whole) {
        spec.retain(|name, _| OF_WORKLOADS.contains(&name.as_str()));
        for pointer in [
            "/spec/template/spec",
            "/spec/jobTemplate/spec/template/spec",
        ] {
            if let Some(Value::Object(pod)) = value.pointer_mut(pointer) {
                pod.retain(|name, _| OF_PODS.contains(&name.as_str()));
                if let Some(Value::Array(volumes)) = pod.get_mut("volumes") {
                    volumes.retain(|it| {
                        it["persistentVolumeClaim"].is_object() || it["ephemeral"].is_object()
                    });
                }
                for list in ["containers", "initContainers"] {
                    let containers = pod.get_mut(list).and_then(Value::as_array_mut);
                    for container in containers.into_iter().flatten() {
                        if let Value::Object(container) = container {
                            container.retain(|name, _| OF_CONTAINERS.contains(&name.as_str()));
                        }
                    }
                }
            }
        }
    }

    value
}
