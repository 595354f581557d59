//! Validates the changes of a pod. Source: core validation `ValidatePodUpdate`.

use flyball_api::field::FieldError;
use flyball_api::object;
use flyball_manifest::field;
use serde_json::Value;

use super::pod_spec;
use super::reading::list;

const CHANGEABLE: &str = "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

/// The problems if `pod` replaces `old`.
pub(super) fn problems(pod: &Value, old: &Value) -> Vec<FieldError> {
    let spec = &pod["spec"];
    let before = &old["spec"];

    let mut errors = pod_spec::of_pod(pod);
    for containers in ["containers", "initContainers"] {
        if list(spec, containers).len() != list(before, containers).len() {
            let detail = "pod updates may not add or remove containers";
            errors.push(field::forbidden(format!("spec.{containers}"), detail));
            return errors;
        }
    }
    if fixed(spec) != fixed(before) {
        errors.push(field::forbidden("spec", CHANGEABLE));
    }
    errors
}

/// The parts of the spec that an update must not change.
fn fixed(spec: &Value) -> Value {
    let mut spec = spec.clone();
    let fields = object::fields(&mut spec);
    // Upstream sets the node with a binding. The embedded API server's own pod controller uses an update.
    for field in ["activeDeadlineSeconds", "tolerations", "nodeName"] {
        fields.remove(field);
    }
    for list in ["containers", "initContainers"] {
        let containers = fields.get_mut(list).and_then(Value::as_array_mut);
        for container in containers.into_iter().flatten() {
            object::fields(container).remove("image");
        }
    }
    spec
}
