//! The requests and limits that a LimitRange gives to containers without their own.

use serde_json::Value;

/// The request that a container gets if it has neither a request nor a limit for this resource.
pub(crate) fn default_request<'r>(range: &'r Value, resource: &str) -> Option<&'r Value> {
    let fields = ["defaultRequest", "default", "max", "min"];
    first(range, &fields, resource)
}

/// Fills in requests and limits as an API server does when a pod is created. Returns whether any were missing.
pub fn apply(range: &Value, workload: &mut Value) -> bool {
    let before = workload.clone();
    for list in ["containers", "initContainers"] {
        let containers = workload.pointer_mut(&format!("/spec/template/spec/{list}"));
        let containers = containers.and_then(Value::as_array_mut).into_iter();
        for container in containers.flatten() {
            for resource in ["cpu", "memory"] {
                fill(container, range, resource);
            }
        }
    }
    *workload != before
}

/// Each default falls back on another field.
fn first<'r>(range: &'r Value, fields: &[&str], resource: &str) -> Option<&'r Value> {
    let limits = range["spec"]["limits"].as_array()?.iter().rev();
    let of_containers = limits.filter(|one| one["type"] == "Container");
    let mut values =
        of_containers.flat_map(|one| fields.iter().map(move |field| &one[field][resource]));
    values.find(|value| !value.is_null())
}

/// A container's own limit is its request, too.
fn fill(container: &mut Value, range: &Value, resource: &str) {
    if !container["resources"]["limits"][resource].is_null() {
        return;
    }
    for (list, value) in [
        ("requests", default_request(range, resource)),
        ("limits", first(range, &["default", "max"], resource)),
    ] {
        // A value of another type is reported later.
        let steps = [
            &*container,
            &container["resources"],
            &container["resources"][list],
        ];
        let can_be_set = steps.iter().all(|it| it.is_object() || it.is_null());
        if let Some(value) = value.filter(|_| can_be_set)
            && container["resources"][list][resource].is_null()
        {
            container["resources"][list][resource] = value.clone();
        }
    }
}
