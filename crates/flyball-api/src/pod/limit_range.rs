//! What a LimitRange does to a pod: the requests and limits that it gives to containers without their own, and those that it rejects.

use serde::Deserialize as _;
use serde_json::Value;

use super::admitted::AdmittedPod;
use super::admitted::ResourceBound::{Limit, Request};
use crate::json::items;
use crate::object;
use crate::quantity::Quantity;

/// One constraint of a LimitRange that a pod breaks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BrokenConstraint {
    /// The name of the LimitRange.
    pub range: String,
    /// `None` for a constraint on the sum of all containers.
    pub container: Option<String>,
    /// `cpu` or `memory`.
    pub resource: &'static str,
    /// `min`, `max`, `maxLimitRequestRatio`, or `default` if that limit is below the request.
    pub field: &'static str,
    /// The value of that field.
    pub allowed: String,
    /// Whether the pod lacks a request or a limit that the constraint needs.
    pub lacks_value: bool,
}

/// The constraints because of which an API server refuses a pod. Upstream: `PodValidateLimitFunc`, 1.37.2.
pub fn broken_constraints(range: &Value, pod: &AdmittedPod) -> Vec<BrokenConstraint> {
    let mut broken = Vec::new();

    for entry in items(&range["spec"]["limits"]) {
        for resource in ["cpu", "memory"] {
            let mut check = |container: Option<&str>, request, limit| {
                for field in ["min", "max", "maxLimitRequestRatio", "default"] {
                    let Ok(Some(allowed)) =
                        Option::<Quantity>::deserialize(&entry[field][resource])
                    else {
                        continue;
                    };
                    let is_kept = keeps_constraint(field, allowed.milli_value(), request, limit);
                    broken.extend((is_kept != Some(true)).then(|| BrokenConstraint {
                        range: object::name(range).to_owned(),
                        container: container.map(str::to_owned),
                        resource,
                        field,
                        allowed: allowed.to_string(),
                        lacks_value: is_kept.is_none(),
                    }));
                }
            };

            if entry["type"] == "Pod" {
                check(
                    None,
                    pod.reserved(Request, resource),
                    pod.reserved(Limit, resource),
                );
            } else if entry["type"] == "Container" {
                for container in pod
                    .spec()
                    .containers
                    .iter()
                    .chain(&pod.spec().init_containers)
                {
                    let request = Request.of(&container.resources, resource);
                    check(
                        Some(&container.name),
                        request,
                        Limit.of(&container.resources, resource),
                    );
                }
            }
        }
    }
    broken
}

/// `None` if the constraint needs a value that is missing. All amounts are in thousandths.
fn keeps_constraint(
    field: &str,
    allowed: i64,
    request: Option<i64>,
    limit: Option<i64>,
) -> Option<bool> {
    Some(match field {
        "min" => request? >= allowed && limit.is_none_or(|limit| limit >= allowed),
        "max" => limit? <= allowed && request.is_none_or(|request| request <= allowed),
        "default" => limit != Some(allowed) || request <= limit,
        _ => {
            let request = request.filter(|request| *request > 0)?;
            1000 * i128::from(limit?) <= i128::from(allowed) * i128::from(request)
        }
    })
}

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
