//! The objects of a scenario as requests to an API server, so that the same file also runs on a
//! real one.

use serde_json::{Value, json};

use super::Scenario;

/// An object and the path of the request that creates it.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    /// For example `/apis/apps/v1/namespaces/default/deployments`.
    pub path: String,
    /// The object.
    pub object: Value,
}

impl Scenario {
    /// ResourceQuotas and Deployments. The loads begin at `epoch`, a time such as
    /// 2026-01-01T00:00:00Z.
    pub fn workloads_at(&self, epoch: &str) -> Vec<Placed> {
        let quotas = self.workloads.iter().filter_map(|workload| {
            let quota = workload.quota?;
            let name = workload.deployment["metadata"]["name"].clone();
            let object = json!({
                "apiVersion": "v1",
                "kind": "ResourceQuota",
                "metadata": {"name": name},
                "spec": {"hard": {"count/pods": quota.to_string()}},
            });
            Some(placed(
                "/api/v1",
                "resourcequotas",
                &workload.deployment,
                object,
            ))
        });

        let workloads = self.workloads.iter().map(|workload| {
            let object = served(workload.annotated(epoch, self.seed));
            let (group, plural) = match object["kind"].as_str() {
                Some("StatefulSet") => ("/apis/apps/v1", "statefulsets"),
                Some("ReplicaSet") => ("/apis/apps/v1", "replicasets"),
                Some("ReplicationController") => ("/api/v1", "replicationcontrollers"),
                _ => ("/apis/apps/v1", "deployments"),
            };
            placed(group, plural, &workload.deployment, object)
        });

        quotas.chain(workloads).collect()
    }

    /// The autoscalers, in the order in which they sync.
    pub fn autoscalers(&self) -> Vec<Placed> {
        let hpas = self.workloads.iter().map(|workload| &workload.hpa);
        let objects = hpas.filter(|hpa| !hpa.is_null()).map(|hpa| {
            let version = hpa["apiVersion"].as_str().unwrap_or_default();
            let mut object = hpa.clone();
            let target = &mut object["spec"]["scaleTargetRef"];
            if !is_served(target["kind"].as_str()) {
                target["apiVersion"] = "apps/v1".into();
                target["kind"] = "Deployment".into();
            }
            placed(
                &format!("/apis/{version}"),
                "horizontalpodautoscalers",
                hpa,
                object,
            )
        });
        objects.collect()
    }
}

/// Whether every API server has this kind.
pub(super) fn is_served(kind: Option<&str>) -> bool {
    let kinds = [
        "Deployment",
        "StatefulSet",
        "ReplicaSet",
        "ReplicationController",
    ];
    kind.is_some_and(|kind| kinds.contains(&kind))
}

/// Replaces a kind that not every server has, such as a Rollout, with a Deployment.
fn served(mut object: Value) -> Value {
    if !is_served(object["kind"].as_str()) {
        object["apiVersion"] = "apps/v1".into();
        object["kind"] = "Deployment".into();
        let spec = &object["spec"];
        let template = &spec["template"];
        let labels = json!({"matchLabels": template["metadata"]["labels"]});
        let selector = match &spec["selector"] {
            Value::Null => labels,
            known => known.clone(),
        };
        object["spec"] =
            json!({"replicas": spec["replicas"], "selector": selector, "template": template});
    }
    object
}

/// An object with the namespace of `neighbour`.
fn placed(group: &str, plural: &str, neighbour: &Value, object: Value) -> Placed {
    let namespace = neighbour["metadata"]["namespace"]
        .as_str()
        .unwrap_or("default");
    let path = format!("{group}/namespaces/{namespace}/{plural}");
    Placed { path, object }
}
