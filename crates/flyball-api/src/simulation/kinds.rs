//! The kinds of objects that a simulation reads besides the HPA and its workload.

use serde_json::Value;

use crate::kinds::{self, Resource};
use crate::target::Reference;

/// The kind of the object that has the flags of the built-in controller, in place of its pods.
pub const CONTROLLER_FLAGS: &str = "ControllerFlags";

/// The kinds that change a simulation. A bundle keeps the fields that `flyball-explain` lists for each.
pub const SIMULATED_KINDS: [Resource; 8] = [
    kinds::SCALED_OBJECTS,
    kinds::LIMIT_RANGES,
    kinds::RESOURCE_QUOTAS,
    kinds::VERTICAL_AUTOSCALERS,
    kinds::BUDGETS,
    kinds::METRIC_SOURCES,
    kinds::PODS,
    kinds::POD_METRICS,
];

/// Those that tell about pods or their metrics. A backtest takes that from the recorded past instead.
pub const RECORDED_KINDS: [Resource; 3] = [kinds::METRIC_SOURCES, kinds::PODS, kinds::POD_METRICS];

/// Whether the simulation of an autoscaler reads an object of this `kind` that was collected around it.
pub fn is_simulated_with(autoscaler: &Value, kind: &str, object: &Value) -> bool {
    let target = Reference::read(&autoscaler["spec"]["scaleTargetRef"]);
    // A Rollout can take its template from a Deployment. The ReplicaSets of a target only repeat its template.
    let has_pods = ["template", "workloadRef"]
        .iter()
        .any(|field| object["spec"][field].is_object());
    let is_workload = has_pods && (kind != "ReplicaSet" || kind == target.kind);

    // The last marks a resource that the cluster did not return.
    is_workload
        || SIMULATED_KINDS.iter().any(|listed| listed.kind == kind)
        || [CONTROLLER_FLAGS, "UnreadResource"].contains(&kind)
}
