//! The objects of one workload. Its namespace, its Deployment and its twin all have the same name.

use serde_json::{Value, json};

pub(crate) fn name(number: usize) -> String {
    format!("web-{number:04}")
}

fn metadata(name: &str) -> Value {
    json!({"namespace": name, "name": name, "uid": name, "labels": {"app": name}, "generation": 1})
}

/// Every second one scales on CPU and marks idle pods. The others scale on a queue, with further options.
pub(crate) fn twin(number: usize) -> Value {
    let name = name(number);
    let mut metadata = metadata(&name);
    let target = json!({"type": "AverageValue", "averageValue": "1"});

    let metric = if number.is_multiple_of(2) {
        metadata["annotations"] =
            json!({"autoscaling.flyball.dev/scale-down-order": "least-loaded"});
        json!({"type": "Resource", "resource": {"name": "cpu", "target": target}})
    } else {
        metadata["annotations"] = json!({
            "autoscaling.flyball.dev/fallback-replicas": "6",
            "autoscaling.flyball.dev/schedule": "3 from 0 * * * * to 30 * * * * in Europe/Berlin",
            "autoscaling.flyball.dev/safer-rules": "count-owned-pods-only,no-growth-below-target",
        });
        json!({"type": "External", "external": {"metric": {"name": name}, "target": target}})
    };

    json!({
        "apiVersion": "autoscaling.flyball.dev/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": metadata,
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
            "minReplicas": 1,
            "maxReplicas": 10,
            "metrics": [metric],
        },
    })
}

/// It has the fields of a Deployment and of its scale.
pub(crate) fn deployment(name: &str, replicas: usize) -> Value {
    json!({
        "metadata": metadata(name),
        "spec": {"replicas": replicas, "selector": {"matchLabels": {"app": name}}},
        "status": {"replicas": replicas, "selector": format!("app={name}")},
    })
}

pub(crate) fn pod(workload: &str, serial: usize) -> Value {
    let name = format!("pod-{serial:08}");
    let owner = json!({"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": format!("{workload}-1"), "controller": true});
    let started = "2025-01-01T00:00:00Z";

    json!({
        "metadata": {"namespace": workload, "name": name, "labels": {"app": workload, "pod": name}, "ownerReferences": [owner]},
        "spec": {"nodeName": "node", "containers": [{"name": "app"}]},
        "status": {
            "phase": "Running",
            "startTime": started,
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": started}],
        },
    })
}

pub(crate) fn usage(pod: &Value, millicores: usize, time: &str) -> Value {
    json!({
        "metadata": pod["metadata"],
        "timestamp": time,
        "window": "15s",
        "containers": [{"name": "app", "usage": {"cpu": format!("{millicores}m")}}],
    })
}
