//! Tests of how pods come and go in a run.
#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use flyball_sim::recording::Recording;
use serde_json::{Value, json};

fn workload(name: &str, more: &[(&str, Value)]) -> Value {
    let labels = json!({"app": "web"});
    let containers =
        json!([{"name": "app", "image": "v1", "resources": {"requests": {"cpu": "1"}}}]);
    let mut workload = json!({
        "load": {"cpu": "8"},
        "startup": 0,
        "deployment": {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": name},
            "spec": {
                "replicas": 10,
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
            },
        },
        "hpa": {
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": name},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                "maxReplicas": 10,
                "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80}}}],
            },
        },
    });
    for (field, value) in more {
        workload[*field] = value.clone();
    }
    workload
}

fn record(workloads: &[Value]) -> Recording {
    let document = json!({"duration": 60, "workloads": workloads}).to_string();
    let read = Document::read(document.as_bytes(), &|_| Err("no file".to_owned()));
    let scenario: Scenario = read.unwrap().scenario().unwrap();
    Recording::of(&scenario.world().unwrap())
}

#[test]
fn a_rollout_of_pods_that_are_ready_immediately_takes_no_time() {
    let room = [
        ("rollouts", json!([20])),
        ("nodes", json!({"places": 40})),
        ("shutdown", json!(0)),
    ];
    let recording = record(&[workload("web", &room)]);
    let ready = recording.pods[0].iter().map(|(_, pods)| pods.ready);
    assert_eq!(ready.collect::<Vec<_>>(), [10]);
}

#[test]
fn pods_whose_readiness_probe_fails_take_no_load_for_that_time() {
    let unready = json!([{"only": [0, 3], "unready": [["10s", "40s"]]}]);
    let mut workload = workload("web", &[("oddPods", unready)]);
    workload["hpa"]["spec"]["minReplicas"] = json!(10);
    let recording = record(&[workload]);
    let ready = recording.pods[0].iter();
    let ready: Vec<_> = ready.map(|(at, pods)| (at.start, pods.ready)).collect();
    assert_eq!(ready, [(0, 10), (10, 8), (40, 10)]);
}

#[test]
fn a_deleted_pod_without_a_node_is_gone_immediately() {
    let full = [
        ("load", json!({"cpu": "1"})),
        ("nodes", json!({"places": 8})),
        ("shutdown", json!(20)),
    ];
    let mut workload = workload("web", &full);
    workload["hpa"]["spec"]["maxReplicas"] = json!(5);
    let recording = record(&[workload]);
    let leaving = recording.pods[0].iter().map(|(_, pods)| pods.leaving);
    // Two of the five deleted pods had no node.
    assert_eq!(leaving.max(), Some(3));
}

#[test]
fn autoscalers_that_share_pods_are_reported_in_the_order_of_their_names() {
    let recording = record(&["c", "a", "b"].map(|name| workload(name, &[])));
    let text = flyball_trace::text::steps(&recording.syncs[0][1].record).to_string();
    assert!(text.contains("[default/a default/b]"), "{text}");
}
