//! The order of an overview follows the kind of a metric, and not its type.

use flyball_e2e::pod_forms::as_list;
use flyball_e2e::repository::Repository;
use serde_json::{Value, json};

/// An HPA at its maximum, whose external metric is at so many times its target.
fn stuck(name: &str, metric: &str, times: u32) -> Value {
    let metrics = |field: &str, amount: Value| json!([{"type": "External", "external": {"metric": {"name": metric}, field: amount}}]);
    let target = metrics(
        "target",
        json!({"type": "AverageValue", "averageValue": "1"}),
    );
    let current = metrics("current", json!({"averageValue": times.to_string()}));
    let limited = json!({"type": "ScalingLimited", "status": "True", "reason": "TooManyReplicas"});

    json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": name},
        "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}, "maxReplicas": 5, "metrics": target},
        "status": {"currentReplicas": 5, "desiredReplicas": 5, "currentMetrics": current, "conditions": [limited]},
    })
}

#[test]
fn too_many_requests_come_before_a_long_queue() {
    let all = as_list(&[
        stuck("mailer", "queue_length", 10),
        stuck("website", "requests_per_second", 3),
    ]);
    let out = Repository::new(&[("all.json", &all)])
        .flyball("explain -A -f all.json")
        .out;

    let [website, mailer] = ["website", "mailer"].map(|name| out.find(name).unwrap());
    assert!(website < mailer, "{out}");
}
