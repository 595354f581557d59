//! Checks the types in the manifest of a target of any kind, with the decoder for a Deployment.

use flyball_manifest::{Fault, Node, Problem};
use serde_json::{Value, json};

use super::place::is_served;
use super::read::SERVER;

/// The values of a wrong type in the fields that the target shares with a Deployment.
///
/// Unknown fields and broken rules are not reported, because other kinds have other rules. For
/// example, the pods of a StatefulSet can mount volumes that its template doesn't list.
pub(super) fn problems(target: &Node) -> Vec<Problem> {
    let manifest = target.to_value();
    let mut spec = manifest["spec"].clone();
    if let Value::Object(fields) = &mut spec {
        fields.retain(|name, _| match name.as_str() {
            "replicas" | "minReadySeconds" | "template" => true,
            // A custom resource may have its selector in any form.
            "selector" => is_served(manifest["kind"].as_str()),
            _ => false,
        });
    }

    let deployment = json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": manifest["metadata"],
        "spec": spec,
    });
    let mut problems = SERVER.object(&target.with_value(&deployment));
    problems.retain(|problem| problem.fault == Fault::WrongType);
    problems
}
