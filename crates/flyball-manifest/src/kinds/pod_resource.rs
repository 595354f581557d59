//! Validates the resource requests and limits of containers and pods. Source: core validation
//! `validateResourceRequirements`, `validatePodResources`. The rules for resource names are in
//! `flyball_api`; claims of devices are not validated.

use std::collections::BTreeMap;

use flyball_api::field::FieldError;
use flyball_api::quantity::Quantity;
use flyball_api::validation::resource_name;
use serde_json::{Map, Value};

use super::reading::{given, list, text};
use crate::field;

/// Resources that a pod can have in `spec.resources`, in addition to huge pages.
const OF_PODS: [&str; 2] = ["cpu", "memory"];

/// The amounts in a list, by resource.
type Amounts<'a> = BTreeMap<&'a str, Quantity>;

fn amounts<'a>(resources: &'a Value, which: &str) -> Amounts<'a> {
    let list = resources.get(which).and_then(Value::as_object);
    let pairs = list.into_iter().flat_map(Map::iter);
    pairs
        .filter_map(|(name, text)| {
            let amount = Quantity::parse(text.as_str()?).ok()?;
            Some((name.as_str(), amount))
        })
        .collect()
}

/// The problems of the resources at `path`. `rule` validates their names.
fn requirements(
    path: &str,
    resources: &Value,
    rule: fn(&str, &str) -> Vec<FieldError>,
) -> Vec<FieldError> {
    let limits = amounts(resources, "limits");
    let requests = amounts(resources, "requests");

    let mut errors = Vec::new();
    for (resource, amount) in &limits {
        let at = format!("{path}.limits[{resource}]");
        errors.extend(rule(&at, resource));
        errors.extend(amount_problems(&at, resource, amount));
    }

    for (resource, amount) in &requests {
        let at = format!("{path}.requests[{resource}]");
        errors.extend(rule(&at, resource));
        let (pages, plain): (Vec<_>, Vec<_>) = amount_problems(&at, resource, amount)
            .into_iter()
            .partition(|error| error.detail.contains("multiple of"));
        errors.extend(plain);
        errors.extend(beyond(path, resource, amount, limits.get(resource)));
        errors.extend(pages);
    }

    let names = || limits.keys().chain(requests.keys());
    let computes = names().any(|name| OF_PODS.contains(name));
    if !computes && names().any(|name| resource_name::is_huge(name)) {
        errors.push(field::forbidden(path, "HugePages require cpu or memory"));
    }
    errors
}

/// The problem of a request in relation to its limit.
fn beyond(
    path: &str,
    resource: &str,
    amount: &Quantity,
    limit: Option<&Quantity>,
) -> Option<FieldError> {
    let is_shared = resource_name::is_shared(resource);
    let relation = match limit {
        None if is_shared => return None,
        None => {
            let detail = "Limit must be set for non overcommitable resources";
            return Some(field::required(format!("{path}.limits"), detail));
        }
        Some(limit) if !is_shared && amount != limit => "equal to",
        Some(limit) if amount > limit => "less than or equal to",
        Some(_) => return None,
    };
    let limit = limit?;
    let detail = format!("must be {relation} {resource} limit of {limit}");
    Some(field::invalid(
        format!("{path}.requests"),
        amount.to_string(),
        detail,
    ))
}

fn amount_problems(path: &str, resource: &str, amount: &Quantity) -> Vec<FieldError> {
    let shown = || amount.to_string();
    let mut errors = Vec::new();
    if amount.sign() < 0 {
        let detail = "must be greater than or equal to 0";
        errors.push(field::invalid(path, shown(), detail));
    }
    if resource_name::is_extended(resource) && amount.milli_value() % 1000 != 0 {
        errors.push(field::invalid(path, shown(), "must be an integer"));
    }
    if resource_name::is_huge(resource) && !is_multiple(resource, amount) {
        let detail = format!("{} is not positive integer multiple of {resource}", shown());
        errors.push(field::invalid(path, shown(), detail));
    }
    errors
}

/// Upstream: `IsHugePageResourceValueDivisible`.
fn is_multiple(resource: &str, amount: &Quantity) -> bool {
    let size = resource.split_once('-').map_or("", |(_, size)| size);
    let Ok(size) = Quantity::parse(size) else {
        return false;
    };
    size.sign() > 0 && amount.milli_value() % 1000 == 0 && amount.value() % size.value() == 0
}

/// The problems of the resources of a container at `path`.
pub(crate) fn of_container(path: &str, container: &Value) -> Vec<FieldError> {
    let named = |path: &str, resource: &str| {
        let problems = resource_name::of_container(resource).into_iter();
        problems
            .map(|why| field::invalid(path, resource, why))
            .collect()
    };
    match given(container, "resources") {
        Some(resources) => requirements(&format!("{path}.resources"), resources, named),
        None => Vec::new(),
    }
}

fn pod_name(path: &str, resource: &str) -> Vec<FieldError> {
    let problems = resource_name::of_any(resource);
    if !problems.is_empty() {
        let problems = problems.into_iter();
        return problems
            .map(|why| field::invalid(path, resource, why))
            .collect();
    }
    if OF_PODS.contains(&resource) || resource_name::is_huge(resource) {
        return Vec::new();
    }
    vec![field::not_supported(path, resource, &OF_PODS)]
}

/// The problems of the resources of a pod whose spec is at `path`.
pub(crate) fn of_pod(path: &str, spec: &Value) -> Vec<FieldError> {
    let Some(resources) = given(spec, "resources") else {
        return Vec::new();
    };
    let path = format!("{path}.resources");
    if text(&spec["os"], "name") == "windows" {
        return vec![field::forbidden(path, "may not be set for a windows pod")];
    }
    let mut errors = Vec::new();
    if !resources["claims"].is_null() {
        let detail = "claims may not be set for Resources at pod-level";
        errors.push(field::forbidden(format!("{path}.claims"), detail));
    }
    errors.extend(requirements(&path, resources, pod_name));
    errors.extend(consistent(&path, spec, resources));
    errors
}

/// Upstream: `validatePodResourceConsistency`.
fn consistent(path: &str, spec: &Value, resources: &Value) -> Vec<FieldError> {
    let containers = list(spec, "containers");
    let whole = amounts(resources, "requests");
    let limits = amounts(resources, "limits");

    let mut errors = Vec::new();
    for (resource, asked) in &whole {
        let mut sum = Quantity::default();
        for container in containers {
            if let Some(amount) = amounts(&container["resources"], "requests").get(resource) {
                sum += amount;
            }
        }
        if sum > *asked {
            let detail =
                format!("must be greater than or equal to aggregate container requests of {sum}");
            let at = format!("{path}.requests[{resource}]");
            errors.push(field::invalid(at, asked.to_string(), detail));
        }
    }

    for (index, container) in containers.iter().enumerate() {
        for (resource, amount) in amounts(&container["resources"], "limits") {
            let Some(limit) = limits.get(resource).filter(|limit| amount > **limit) else {
                continue;
            };
            let at = format!("{path}.containers[{index}][{resource}].limits");
            let detail = format!("must be less than or equal to pod limits of {limit}");
            errors.push(field::invalid(at, amount.to_string(), detail));
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn requests_must_not_exceed_limits() {
        let of = |requests: Value, limits: Value| {
            let container = json!({"resources": {"requests": requests, "limits": limits}});
            of_container("r", &container).len()
        };
        assert_eq!(of(json!({"cpu": "1"}), json!({"cpu": "1"})), 0);
        assert_eq!(of(json!({"cpu": "2"}), json!({"cpu": "1"})), 1);
        assert_eq!(of(json!({"foo": "1"}), json!({})), 2);
        let huge = json!({"hugepages-2Mi": "3Mi"});
        assert_eq!(of(huge.clone(), huge), 3);
    }
}
