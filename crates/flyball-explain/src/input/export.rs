//! Decides what may leave the machine, because people pass on reports, JSON, bundles, links and scenarios.
//!
//! - An object keeps only the fields that `fields.rs` lists, and only the labels that a selector uses.
//! - A message of another program loses its credentials and addresses (`messages.rs`). A diagnosis only ever sees that form.
//! - On request, each word that is not listed is replaced (`redact.rs`).
//!
//! A patch has only what changes, which `flyball_manifest::change::patch` sees to.

mod fields;
mod labels;
pub mod manifests;
pub mod messages;
pub mod parse;
pub mod redact;
mod scaled_object;

use serde_json::Value;

/// The kind of the object that names the autoscaler that a file was made for, and when.
pub const COLLECTED: &str = "CollectedAutoscaler";

/// Stands for a text that a valid manifest needs, and that was left out. Advice knows an incomplete workload by this image, also in
/// the links of earlier releases.
pub const OMITTED: &str = "omitted";

/// Stores the version of the cluster in the object of the kind [`COLLECTED`]. Only numbers are kept, because the rest of a version
/// names the provider.
pub fn set_minor_version(collected: &mut Value, minor: u8) {
    collected["kubernetes"] = serde_json::json!({"major": 1, "minor": minor});
}

/// The minor version that [`set_minor_version`] has stored.
pub fn minor_version(object: &Value) -> Option<u8> {
    let minor = object["kubernetes"]["minor"].as_u64();
    minor
        .filter(|_| object["kind"] == COLLECTED)?
        .try_into()
        .ok()
}

/// The objects and lists of a bundle, with only what an explanation or a simulation reads.
pub fn share(objects: &[Value]) -> Vec<Value> {
    let mut shared: Vec<_> = objects.iter().map(|one| fields::allowed(one, "")).collect();
    labels::drop_unselected(&mut shared);
    shared
}

/// The same for the workloads of a scenario, which must stay valid manifests. A ScaledObject keeps its triggers, because only a
/// simulation shows which of their fields it needs.
pub fn share_scenario(scenario: &mut Value) {
    for workload in scenario["workloads"].as_array_mut().into_iter().flatten() {
        for part in ["deployment", "hpa"] {
            if let Some(manifest) = workload.get_mut(part).filter(|it| it.is_object()) {
                *manifest = fields::allowed_in_scenario(manifest);
                manifests::complete_containers(manifest);
            }
        }
    }
    labels::drop_unselected(std::slice::from_mut(scenario));
}

#[cfg(test)]
mod tests;
