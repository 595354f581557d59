//! Finds out how the pods of workloads are spread over zones.

use flyball_api::json::{annotate, items};
use flyball_api::object;
use flyball_api::pod::availability::{is_spread_by_zone, largest_zone, zone_of};
use flyball_api::selector::LabelSelector;
use flyball_api::simulation::annotations::LARGEST_ZONE;
use flyball_client::path::{collection, with_query};
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::client::Cluster;

/// **Bound:** the pods of a workload that are read. They show the shares well enough.
const PODS_MAX: &str = "500";

/// Annotates each of the `objects` that spreads its pods by zone with the share of its largest zone. Many users may not list nodes, so
/// what can't be read stays unknown.
pub async fn note_zones(cluster: &Cluster, objects: &mut [Value]) {
    let mut nodes = None;

    let is_open = |it: &&mut Value| {
        is_spread_by_zone(it)
            && it["kind"] != "ReplicaSet"
            && it["metadata"]["annotations"][LARGEST_ZONE].is_null()
    };
    for workload in objects.iter_mut().filter(is_open) {
        let pods = read_pods(cluster, workload).await.unwrap_or_default();
        if nodes.is_none() && pods.iter().any(|pod| zone_of(pod).is_none()) {
            nodes = Some(read_nodes(cluster).await);
        }

        let known = pods.iter().chain(nodes.iter().flatten());
        if let Some((part, whole)) = largest_zone(workload, known) {
            annotate(workload, LARGEST_ZONE, format!("{part}/{whole}"));
        }
    }
}

async fn read_pods(cluster: &Cluster, workload: &Value) -> Option<Vec<Value>> {
    let selector = LabelSelector::deserialize(&workload["spec"]["selector"]).ok()?;
    let selector = LabelSelector::compile(Some(&selector)).ok()?.to_string();

    let pods = collection("", "v1", object::namespace(workload), "pods");
    let path = with_query(pods, &[("labelSelector", &selector), ("limit", PODS_MAX)]);
    let list = cluster.read(&path).await.ok()?;
    Some(items(&list["items"]).map(|pod| slim("Pod", pod)).collect())
}

async fn read_nodes(cluster: &Cluster) -> Vec<Value> {
    let mut nodes = Vec::new();
    let add = |page: &Value| nodes.extend(items(&page["items"]).map(|node| slim("Node", node)));

    // A pod whose node is missing leaves the share unknown.
    let _ = cluster.pages("/api/v1/nodes", add).await;
    nodes
}

fn slim(kind: &str, object: &Value) -> Value {
    json!({
        "kind": kind,
        "metadata": {"name": object::name(object), "labels": object["metadata"]["labels"]},
        "spec": {"nodeName": object["spec"]["nodeName"]},
        "status": {"phase": object["status"]["phase"]},
    })
}
