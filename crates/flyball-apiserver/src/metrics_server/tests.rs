//! The responses of the metrics server for different contents of its mirror.

use flyball_api::time;
use http::{Request, Response, StatusCode};
use http_body_util::BodyExt as _;
use serde_json::{Value, json};

use super::*;
use crate::metrics_server::mirror::{COLLECTIONS, Collection};
use crate::respond::Body;

const START: &str = "2026-01-01T00:00:00Z";
const PODS: &str = "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods";

struct World {
    mirror: Mirror,
    service: MetricsService,
}

impl World {
    fn new() -> Self {
        let now_ms = time::parse(START).unwrap() + 60_000;
        let mirror = Mirror::new(Clock::starting_at(now_ms));
        Self {
            service: MetricsService::new(mirror.clone()),
            mirror,
        }
    }

    /// Fills all collections: a Deployment with a load, and pods with these names.
    fn listed(load: &Value, pods: &[&str]) -> Self {
        let world = Self::new();
        world.list(
            "pods",
            &pods.iter().map(|name| pod(name)).collect::<Vec<_>>(),
        );
        world.list("deployments", &[deployment(load)]);
        world.list("replicasets", &[replica_set()]);
        world.list(
            "nodes",
            &[json!({"metadata": {"name": "n1", "labels": {"zone": "a"}}})],
        );
        world.list("statefulsets", &[]);
        world.list("replicationcontrollers", &[]);
        world
    }

    fn list(&self, resource: &str, objects: &[Value]) {
        self.mirror.replace(of(resource), objects);
    }

    fn ask(&self, path: &str) -> Response<Body> {
        self.service.answer(&Request::get(path).body(()).unwrap())
    }

    async fn get(&self, path: &str) -> Value {
        let body = self.ask(path).into_body().collect().await.unwrap();
        serde_json::from_slice(&body.to_bytes()).unwrap()
    }

    /// The usage of the pods one second later, because samples include a change from the next full second on.
    async fn cpu(&self) -> Vec<String> {
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
        let list = self.get(PODS).await;
        let items = list["items"].as_array().unwrap();
        let of = |item: &Value| {
            item["containers"][0]["usage"]["cpu"]
                .as_str()
                .unwrap()
                .to_owned()
        };
        items.iter().map(of).collect()
    }
}

fn of(resource: &str) -> &'static Collection {
    let found = COLLECTIONS.iter().find(|one| one.resource == resource);
    found.unwrap()
}

fn deployment(load: &Value) -> Value {
    json!({"metadata": {
        "name": "web", "namespace": "default", "uid": "d", "creationTimestamp": START,
        "annotations": {"flyball.dev/load": load.to_string()},
    }})
}

fn replica_set() -> Value {
    json!({"metadata": {
        "name": "web-1", "namespace": "default", "uid": "r", "creationTimestamp": START,
        "ownerReferences": [{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": "d", "controller": true}],
    }})
}

/// A ready pod on node `n1`.
fn pod(name: &str) -> Value {
    json!({
        "metadata": {
            "name": name, "namespace": "default", "uid": name, "creationTimestamp": START, "labels": {"app": "web"},
            "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-1", "uid": "r", "controller": true}],
        },
        "spec": {"nodeName": "n1", "containers": [{"name": "app"}]},
        "status": {
            "phase": "Running",
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": START}],
            "containerStatuses": [{"name": "app", "state": {"running": {"startedAt": START}}}],
        },
    })
}

#[tokio::test(start_paused = true)]
async fn pods_of_another_cluster_share_the_load_of_their_deployment() {
    let world = World::listed(&json!({"cpu": "1"}), &["a", "b"]);
    assert_eq!(world.cpu().await, ["500m", "500m"]);
    world.mirror.apply(of("pods"), &pod("c"));
    world.mirror.apply(of("pods"), &pod("d"));
    assert_eq!(world.cpu().await, ["250m"; 4]);
    world.mirror.remove(of("pods"), &pod("d"));
    world.mirror.remove(of("pods"), &pod("d"));
    world.list("pods", &[pod("a")]);
    assert_eq!(world.cpu().await, ["1"]);
    world
        .mirror
        .apply(of("deployments"), &deployment(&json!({"cpu": "3"})));
    assert_eq!(world.cpu().await, ["3"]);
}

#[tokio::test(start_paused = true)]
async fn a_past_that_was_not_seen_was_like_the_first_sight() {
    let world = World::new();
    let mut deployment = deployment(&json!({"cpu": "1"}));
    deployment["metadata"]["annotations"]["flyball.dev/scrape"] = json!(r#"{"windowSeconds": 30}"#);
    world.list("deployments", &[deployment]);
    for resource in ["nodes", "statefulsets", "replicationcontrollers"] {
        world.list(resource, &[]);
    }
    world.list("replicasets", &[replica_set()]);
    world.list("pods", &[pod("a"), pod("b")]);
    assert_eq!(world.cpu().await, ["500m", "500m"]);
}

#[tokio::test]
async fn nodes_are_those_of_the_cluster_and_use_what_their_pods_use() {
    let world = World::listed(&json!({"cpu": "1", "memory": "1Gi"}), &["a", "b"]);
    world
        .mirror
        .apply(of("nodes"), &json!({"metadata": {"name": "n2"}}));
    let list = world.get("/apis/metrics.k8s.io/v1beta1/nodes").await;
    assert_eq!(
        list["items"][0]["usage"],
        json!({"cpu": "1", "memory": "1Gi"})
    );
    assert_eq!(
        list["items"][1]["usage"],
        json!({"cpu": "0", "memory": "0"})
    );
    let list = world
        .get("/apis/metrics.k8s.io/v1beta1/nodes?labelSelector=zone%3Da")
        .await;
    assert_eq!(list["items"].as_array().unwrap().len(), 1);
    let one = world.get("/apis/metrics.k8s.io/v1beta1/nodes/n2").await;
    assert_eq!(one["metadata"]["name"], "n2");
}

#[tokio::test]
async fn there_are_no_metrics_before_every_collection_was_listed() {
    let world = World::new();
    for (index, collection) in COLLECTIONS.iter().enumerate() {
        assert_eq!(
            world.ask("/readyz").status(),
            StatusCode::SERVICE_UNAVAILABLE,
            "{index}"
        );
        assert_eq!(
            world.ask(PODS).status(),
            StatusCode::SERVICE_UNAVAILABLE,
            "{index}"
        );
        assert_eq!(world.ask("/livez").status(), StatusCode::OK);
        world.list(collection.resource, &[]);
    }
    assert_eq!(world.ask("/readyz").status(), StatusCode::OK);
    assert_eq!(world.ask(PODS).status(), StatusCode::OK);
}

#[tokio::test]
async fn go_clients_get_metrics_and_refusals_in_protobuf() {
    let world = World::listed(&json!({"cpu": "1"}), &["a"]);
    for path in [
        PODS,
        "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/ghost",
    ] {
        let request = Request::get(path).header(
            "accept",
            "application/vnd.kubernetes.protobuf,application/json",
        );
        let answer = world.service.answer(&request.body(()).unwrap());
        assert_eq!(
            answer.headers()["content-type"],
            "application/vnd.kubernetes.protobuf"
        );
        let body = answer.into_body().collect().await.unwrap().to_bytes();
        assert!(body.starts_with(b"k8s\0"), "{path}");
    }
}

#[tokio::test]
async fn discovery_has_only_the_metrics_apis() {
    let world = World::new();
    let groups = world.get("/apis").await;
    let names: Vec<&Value> = groups["groups"]
        .as_array()
        .unwrap()
        .iter()
        .map(|group| &group["name"])
        .collect();
    assert_eq!(
        names,
        [
            "custom.metrics.k8s.io",
            "external.metrics.k8s.io",
            "metrics.k8s.io"
        ]
    );
    let pods = &world.get("/apis/metrics.k8s.io/v1beta1").await["resources"][1];
    assert_eq!(
        (&pods["name"], &pods["kind"]),
        (&json!("pods"), &json!("PodMetrics"))
    );
    let documents = world.get("/openapi/v3").await;
    let paths: Vec<&String> = documents["paths"].as_object().unwrap().keys().collect();
    assert_eq!(paths, ["apis/metrics.k8s.io/v1beta1"]);
}

#[test]
fn an_unknown_path_is_not_found() {
    let world = World::new();
    for path in [
        "/api",
        "/api/v1/pods",
        "/apis/apps/v1",
        "/apis/metrics.k8s.io/v1",
    ] {
        assert_eq!(world.ask(path).status(), StatusCode::NOT_FOUND, "{path}");
    }
    let post = Request::post(PODS).body(()).unwrap();
    assert_eq!(
        world.service.answer(&post).status(),
        StatusCode::METHOD_NOT_ALLOWED
    );
}
