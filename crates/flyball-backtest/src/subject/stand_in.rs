//! The autoscaler that stands in for a fixed number of pods, so that a workload without one is replayed and sized like any other.

use std::collections::BTreeSet;

use flyball_api::kinds::{DEPLOYMENTS, ROLLOUTS, Resource, STATEFUL_SETS};
use flyball_manifest::objects::AUTOSCALER;
use flyball_manifest::resolve::Scaler;
use flyball_workloads::object::text;
use serde_json::{Value, json};

/// The workloads that get a verdict without an autoscaler, too.
pub(crate) const WORKLOADS: [Resource; 3] = [DEPLOYMENTS, STATEFUL_SETS, ROLLOUTS];

/// One for each of the `objects` that is a workload, and that none of the `scalers` scales.
pub(super) fn for_unscaled(objects: &[&Value], scalers: &[Scaler]) -> Vec<Value> {
    let targets = scalers.iter().filter_map(|scaler| scaler.target);
    let scaled: BTreeSet<_> = targets
        .flat_map(|target| [target.object, target.template])
        .collect();

    // Such a Deployment only lends its template to a Rollout.
    let lending: BTreeSet<_> = objects
        .iter()
        .map(|object| {
            [
                text(object, "/metadata/namespace"),
                text(object, "/spec/workloadRef/name"),
            ]
        })
        .collect();
    let is_workload = |object: &Value| {
        let is_lending = object["kind"] == DEPLOYMENTS.kind
            && lending.contains(&[
                text(object, "/metadata/namespace"),
                text(object, "/metadata/name"),
            ]);
        !is_lending
            && WORKLOADS
                .iter()
                .any(|kind| object["kind"] == kind.kind && object["apiVersion"] == kind.api_version)
    };

    let unscaled = objects
        .iter()
        .enumerate()
        .filter(|(index, object)| !scaled.contains(index) && is_workload(object));
    unscaled
        .map(|(_, workload)| of_workload(workload))
        .collect()
}

/// Its metric only makes the CPU usage the load of a replay. The target is so low that the request counts as the capacity of a pod.
fn of_workload(workload: &Value) -> Value {
    let metadata = &workload["metadata"];
    let replicas = workload["spec"]["replicas"].as_i64().unwrap_or(1).max(1);
    let metric = json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "AverageValue", "averageValue": "1m"}}});

    json!({
        "apiVersion": "autoscaling/v2",
        "kind": AUTOSCALER,
        "metadata": {"name": metadata["name"], "namespace": text(workload, "/metadata/namespace")},
        "spec": {
            "scaleTargetRef": {"apiVersion": workload["apiVersion"], "kind": workload["kind"], "name": metadata["name"]},
            "minReplicas": replicas,
            "maxReplicas": replicas,
            "metrics": [metric],
        },
    })
}
