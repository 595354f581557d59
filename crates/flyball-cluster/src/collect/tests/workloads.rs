//! Healthy and recorded workloads, in the form of a bundle.

use std::fs;
use std::path::Path;

use flyball_api::time;
use serde_json::{Value, json};

pub(super) const NOW: i64 = 1_767_225_600_000;

/// The positions of a workload's objects.
pub(super) const HPA: usize = 0;
pub(super) const POD: usize = 2;

/// A Deployment with one pod at its CPU target. Its usage is only seconds away from being stale.
pub(super) fn on_cpu(namespace: &str, name: &str) -> Vec<Value> {
    let yesterday = time::print(NOW - 86_400_000);
    let labels = json!({"app": name});
    let metadata = json!({"namespace": namespace, "name": name, "uid": name, "labels": labels, "creationTimestamp": yesterday});
    let condition = |kind, reason| json!({"type": kind, "status": "True", "reason": reason, "lastTransitionTime": yesterday});

    let cpu = json!({"type": "Utilization", "averageUtilization": 50});
    let hpa = json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata,
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
            "maxReplicas": 5,
            "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": cpu}}],
        },
        "status": {
            "currentReplicas": 1, "desiredReplicas": 1,
            "currentMetrics": [{"type": "Resource", "resource": {"name": "cpu", "current": cpu}}],
            "conditions": [
                condition("AbleToScale", "ReadyForNewScale"),
                condition("ScalingActive", "ValidMetricFound"),
                {"type": "ScalingLimited", "status": "False", "reason": "DesiredWithinRange"},
            ],
        },
    });

    let container = json!({"name": "app", "args": ["verbose ".repeat(100)], "resources": {"requests": {"cpu": "200m"}}});
    let spec = json!({"containers": [container]});
    let deployment = json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata,
        "spec": {"replicas": 1, "selector": {"matchLabels": labels}, "template": {"spec": spec}},
        "status": {"replicas": 1},
    });

    let status =
        json!({"phase": "Running", "startTime": yesterday, "conditions": [condition("Ready", "")]});
    let mut pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec, "status": status});
    pod["metadata"]["ownerReferences"] =
        json!([{"kind": "ReplicaSet", "name": format!("{name}-1"), "controller": true}]);

    let containers = json!([{"name": "app", "usage": {"cpu": "100m"}}]);
    let usage = json!({"metadata": metadata, "timestamp": time::print(NOW - 115_000), "window": "15s", "containers": containers});
    vec![
        hpa,
        deployment,
        pod,
        json!({"kind": "PodMetricsList", "items": [usage]}),
    ]
}

/// The same with three external metrics, whose names begin with its own.
pub(super) fn on_queues(namespace: &str, name: &str) -> Vec<Value> {
    let mut objects = on_cpu(namespace, name);
    let queues = ["a", "b", "c"].map(|queue| format!("{name}-{queue}"));

    let metrics = |field: &str| {
        let value = json!({"type": "AverageValue", "averageValue": "10"});
        queues.iter().map(|queue| json!({"type": "External", "external": {"metric": {"name": queue}, field: value}})).collect()
    };
    objects[HPA]["spec"]["metrics"] = metrics("target");
    objects[HPA]["status"]["currentMetrics"] = metrics("current");

    for queue in queues {
        let path = format!("/apis/external.metrics.k8s.io/v1beta1/namespaces/{namespace}/{queue}");
        let item =
            json!({"metricName": queue, "value": "10", "timestamp": time::print(NOW - 115_000)});
        objects.push(json!({"kind": "ExternalMetricValueList", "metadata": {"selfLink": path}, "items": [item]}));
    }
    objects
}

/// Workloads with the same name in the namespaces `team-0`, `team-1` and so on.
pub(super) fn many(count: usize, workload: fn(&str, &str) -> Vec<Value>, name: &str) -> Vec<Value> {
    (0..count)
        .flat_map(|number| workload(&format!("team-{number}"), name))
        .collect()
}

/// Lets the container of a pod restart two minutes ago, without a change of its Ready condition.
pub(super) fn restart(pod: &mut Value) {
    let end = json!({"reason": "Error", "finishedAt": time::print(NOW - 120_000)});
    pod["status"]["containerStatuses"] =
        json!([{"name": "app", "restartCount": 16, "lastState": {"terminated": end}}]);
}

/// An HPA of a real cluster, with everything that decides it.
pub(super) struct Recorded {
    pub(super) name: String,
    pub(super) now_ms: i64,
    pub(super) objects: Vec<Value>,
}

/// The causes in `fixtures/diagnosis` that have an HPA.
pub(super) fn recorded() -> Vec<Recorded> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/diagnosis");
    let mut all = Vec::new();

    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let text = fs::read_to_string(entry.path()).unwrap();
        let mut objects: Vec<Value> = text.lines().flat_map(serde_json::from_str).collect();
        let collected = objects.remove(0);

        all.push(Recorded {
            name: entry.file_name().into_string().unwrap(),
            now_ms: time::parse(collected["metadata"]["creationTimestamp"].as_str().unwrap())
                .unwrap(),
            objects,
        });
    }

    all.retain(|one| one.objects[HPA]["kind"] == "HorizontalPodAutoscaler");
    assert!(all.len() > 50, "{}", all.len());
    all
}
