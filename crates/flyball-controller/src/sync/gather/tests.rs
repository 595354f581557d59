//! Autoscalers as KEDA and Argo Rollouts write them, with the responses of their adapters.

use flyball_client::scripted::Scripted;
use serde_json::{Value, json};

use super::*;
use crate::cache::selector_store::{Search, SelectorStore};
use crate::config::Config;

#[test]
fn the_group_of_an_api_version_is_the_part_before_its_slash() {
    assert_eq!(group_of(""), Ok(""));
    assert_eq!(group_of("/"), Ok(""));
    assert_eq!(group_of("v1"), Ok(""));
    assert_eq!(group_of("apps/v1"), Ok("apps"));
    let error = "unexpected GroupVersion string: a/b/c".to_owned();
    assert_eq!(group_of("a/b/c"), Err(error.into()));
}

/// A server with `kind`, whose object `orders` has two pods, and a gatherer that reads from it.
fn cluster((group, resource, kind): (&str, &str, &str), scale: Value) -> (Scripted, Gatherer) {
    let server = Scripted::default();
    let clock = Clock::starting_at(0);
    let version = json!({"groupVersion": format!("{group}/v1"), "version": "v1"});
    let found = json!({"name": group, "versions": [version], "preferredVersion": version});
    server.serve(&format!("GET /apis/{group}"), found);
    let resources = json!([
        {"name": resource, "singularName": "", "namespaced": true, "kind": kind, "verbs": ["get"]},
        {"name": format!("{resource}/scale"), "group": "autoscaling", "version": "v1", "kind": "Scale"}]);
    server.serve(
        &format!("GET /apis/{group}/v1"),
        json!({"kind": "APIResourceList", "resources": resources}),
    );
    let path = format!("GET /apis/{group}/v1/namespaces/shop/{resource}/orders/scale");
    server.serve(&path, scale);
    let client = server.client(&clock);
    let mapper = RestMapper::new(client.clone());
    let gatherer = Gatherer {
        scales: ScaleClient::new(client.clone()),
        metrics: MetricsClient::new(client, mapper.clone()),
        mapper,
        pods: SharedPodIndex::default(),
        records: Records {
            selectors: std::sync::Arc::new(SelectorStore::new(Search::Limited).into()),
            consistency: std::sync::Arc::default(),
        },
        clock,
    };
    (server, gatherer)
}

fn scale(selector: &str) -> Value {
    json!({"kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": {"name": "orders", "namespace": "shop"},
        "spec": {"replicas": 2}, "status": {"replicas": 2, "selector": selector}})
}

/// What is read for an autoscaler, as text.
async fn read(gatherer: &Gatherer, hpa: Value) -> (i32, Vec<String>) {
    let hpa: HorizontalPodAutoscaler = serde_json::from_value(hpa).expect("an autoscaler");
    let found = gatherer.scale(&hpa).await.expect("a scale");
    let policy = flyball_hpa::lower::policy(&hpa, &Config::default().settings());
    let selector = Selector::parse(&found.scale.status.selector).expect("a selector");
    let readings = gatherer.readings(&hpa, &policy, &selector).await;
    let words = readings.iter().map(|timed| match &timed.gathered {
        Gathered::External(values, _) => format!("{values:?}"),
        Gathered::Object(value, _) => value.to_string(),
        other => format!("{other:?}"),
    });
    (found.scale.spec.replicas, words.collect())
}

#[tokio::test(start_paused = true)]
async fn an_autoscaler_of_keda_is_read() {
    let deployments = ("apps", "deployments", "Deployment");
    let (server, gatherer) = cluster(deployments, scale("app=orders"));
    let external = "/apis/external.metrics.k8s.io/v1beta1/namespaces/shop";
    let selector = "labelSelector=scaledobject.keda.sh%2Fname%3Dorders";
    for (name, value) in [
        ("s0-prometheus", json!("1500m")),
        ("s1-rabbitmq-orders%7Cnew", json!("1.2e3")),
        ("s2-cron-Europe-Berlin-08xxx1-5", json!(3)),
    ] {
        let item =
            json!({"metricName": name, "metricLabels": null, "timestamp": null, "value": value});
        let list = json!({"kind": "ExternalMetricValueList", "metadata": {}, "items": [item]});
        server.serve(&format!("GET {external}/{name}?{selector}"), list);
    }
    let metric = |name: &str| {
        let selector = json!({"matchLabels": {"scaledobject.keda.sh/name": "orders"}});
        let target = json!({"type": "AverageValue", "averageValue": "100"});
        json!({"type": "External", "external": {"metric": {"name": name, "selector": selector}, "target": target}})
    };
    let metrics = [
        "s0-prometheus",
        "s1-rabbitmq-orders|new",
        "s2-cron-Europe-Berlin-08xxx1-5",
    ];
    let owner = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "orders", "uid": "u",
        "controller": true, "blockOwnerDeletion": true});
    let hpa = json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
        "metadata": {
            "name": "keda-hpa-orders", "namespace": "shop", "ownerReferences": [owner],
            "labels": {"app.kubernetes.io/managed-by": "keda-operator", "scaledobject.keda.sh/name": "orders"},
        },
        "spec": {
            "scaleTargetRef": {"kind": "Deployment", "name": "orders", "apiVersion": "apps/v1"},
            "minReplicas": 1, "maxReplicas": 100, "metrics": metrics.map(metric),
            "behavior": {"scaleDown": {"stabilizationWindowSeconds": 0, "policies": null}},
        },
        "status": {"currentReplicas": 0, "desiredReplicas": 0, "currentMetrics": null, "conditions": null},
    });
    let figures = ["[1500]", "[1200000]", "[3000]"].map(str::to_owned);
    assert_eq!(read(&gatherer, hpa).await, (2, figures.to_vec()));
}

#[tokio::test(start_paused = true)]
async fn a_rollout_of_argo_is_a_target_and_can_be_described() {
    let rollouts = ("argoproj.io", "rollouts", "Rollout");
    let (server, gatherer) = cluster(rollouts, scale("app=orders"));
    let custom = "/apis/custom.metrics.k8s.io";
    let version = json!({"version": "v1beta1"});
    server.serve(
        &format!("GET {custom}"),
        json!({"versions": [version], "preferredVersion": version}),
    );
    let described = json!({"kind": "Rollout", "name": "orders", "apiVersion": "argoproj.io/v1"});
    let item = json!({"describedObject": described, "metricName": "queue", "value": "2k"});
    server.serve(
        &format!("GET {custom}/v1beta1/namespaces/shop/rollouts.argoproj.io/orders/queue"),
        json!({"items": [item]}),
    );
    let target = json!({"type": "Value", "value": "100"});
    let object =
        json!({"describedObject": described, "metric": {"name": "queue"}, "target": target});
    let hpa = json!({
        "metadata": {"name": "orders", "namespace": "shop"},
        "spec": {
            "scaleTargetRef": {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout", "name": "orders"},
            "maxReplicas": 9, "metrics": [{"type": "Object", "object": object}],
        },
    });
    assert_eq!(read(&gatherer, hpa).await, (2, vec!["2000000".to_owned()]));
}

#[tokio::test(start_paused = true)]
async fn a_scale_without_a_selector_is_read_and_the_missing_selector_is_reported() {
    let rollouts = ("argoproj.io", "rollouts", "Rollout");
    for status in [json!({"replicas": 2}), Value::Null] {
        let bare = json!({"spec": {"replicas": 2}, "status": status});
        let (_, gatherer) = cluster(rollouts, bare);
        let target = json!({"apiVersion": "argoproj.io/v1", "kind": "rollout", "name": "orders"});
        let hpa = json!({"metadata": {"name": "orders", "namespace": "shop"}, "spec": {"scaleTargetRef": target}});
        let hpa: HorizontalPodAutoscaler = serde_json::from_value(hpa).expect("an autoscaler");
        let found = gatherer.scale(&hpa).await.expect("a scale");
        let error = gatherer.selector(&hpa, &found.scale.status.selector);
        assert!(
            matches!(error, Err(ComputeError::SelectorMissing)),
            "{error:?}"
        );
    }
}
