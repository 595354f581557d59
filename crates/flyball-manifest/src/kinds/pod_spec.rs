//! Validates a pod's spec, in a Pod and in templates: the fields that autoscalers and workload
//! controllers read, which are names, images, resources and probes of containers. All other fields
//! are validated by the published schema. Source: core validation `ValidatePodSpec`,
//! `ValidatePodTemplateSpec`.

use std::collections::BTreeSet;

use flyball_api::field::FieldError;
use flyball_api::name;
use serde_json::Value;

use super::pod_resource;
use super::reading::{given, list, named, text};
use crate::{field, metadata};

/// The annotation that determines which pods a ReplicaSet deletes first.
const DELETION_COST: &str = "controller.kubernetes.io/pod-deletion-cost";
const PROBES: [&str; 3] = ["livenessProbe", "readinessProbe", "startupProbe"];
const PROBE_NUMBERS: [&str; 5] = [
    "initialDelaySeconds",
    "timeoutSeconds",
    "periodSeconds",
    "successThreshold",
    "failureThreshold",
];

/// The problems of a new or changed pod.
pub fn of_pod(pod: &Value) -> Vec<FieldError> {
    let annotations = pod.pointer("/metadata/annotations");
    let mut errors = Vec::from_iter(deletion_cost("metadata.annotations", annotations));
    errors.extend(validate("spec", &pod["spec"]));
    errors
}

/// The problems of the pod template at `path`.
pub fn of_template(path: &str, template: &Value) -> Vec<FieldError> {
    let meta = &template["metadata"];
    let mut errors = metadata::labels(&format!("{path}.labels"), meta.get("labels"));
    let at = format!("{path}.annotations");
    errors.extend(deletion_cost(&at, meta.get("annotations")));
    errors.extend(validate(&format!("{path}.spec"), &template["spec"]));
    errors
}

/// Upstream: `GetDeletionCostFromPodAnnotations`, which rejects a plus sign and leading zeros.
fn deletion_cost(path: &str, annotations: Option<&Value>) -> Option<FieldError> {
    let cost = annotations?.get(DELETION_COST)?.as_str()?;
    let is_odd = cost.starts_with('+') || (cost.starts_with('0') && cost != "0");
    (is_odd || cost.parse::<i32>().is_err()).then(|| {
        let path = format!("{path}[{DELETION_COST}]");
        field::invalid(path, cost, "must be a 32bit integer")
    })
}

fn validate(path: &str, spec: &Value) -> Vec<FieldError> {
    let mut errors = Vec::new();
    if list(spec, "containers").is_empty() {
        errors.push(field::required(format!("{path}.containers"), ""));
    }
    let mut names = BTreeSet::new();
    for containers in ["containers", "initContainers"] {
        for (index, one) in list(spec, containers).iter().enumerate() {
            let path = format!("{path}.{containers}[{index}]");
            errors.extend(container(&path, one));
            let name = text(one, "name");
            if !name.is_empty() && !names.insert(name) {
                errors.push(field::duplicate(format!("{path}.name"), name));
            }
            errors.extend(PROBES.iter().flat_map(|which| probe(&path, one, which)));
        }
    }
    errors.extend(pod_resource::of_pod(path, spec));
    errors
}

fn container(path: &str, container: &Value) -> Vec<FieldError> {
    let missing = |field: &str| {
        let is_missing = text(container, field).is_empty();
        is_missing.then(|| field::required(format!("{path}.{field}"), ""))
    };
    let mut errors = Vec::from_iter(missing("name"));
    errors.extend(named(path, container, "name", name::dns_label));
    errors.extend(missing("image"));
    errors.extend(pod_resource::of_container(path, container));
    errors
}

/// The problems of the times and thresholds of a probe. Upstream: `validateProbe`.
fn probe(path: &str, container: &Value, which: &str) -> Vec<FieldError> {
    let Some(probe) = given(container, which) else {
        return Vec::new();
    };
    let path = format!("{path}.{which}");
    let number = |field: &str| probe.get(field).and_then(Value::as_i64);
    let negative = |field: &&str| {
        let found = number(field).filter(|number| *number < 0)?;
        let detail = "must be greater than or equal to 0";
        Some(field::invalid(format!("{path}.{field}"), found, detail))
    };
    let mut errors: Vec<FieldError> = PROBE_NUMBERS.iter().filter_map(negative).collect();
    let threshold = number("successThreshold").unwrap_or(1);
    if which != "readinessProbe" && threshold != 1 {
        let path = format!("{path}.successThreshold");
        errors.push(field::invalid(path, threshold, "must be 1"));
    }
    errors
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn names_images_and_probes_of_containers_are_checked() {
        let table = [
            (json!({"name": "a", "image": "i"}), 0),
            (json!({"name": "A", "image": "i"}), 1),
            (json!({"name": "b", "image": "i"}), 1),
            (json!({}), 2),
            (
                json!({"name": "a", "image": "i", "startupProbe": {"periodSeconds": -1}}),
                1,
            ),
            (
                json!({"name": "a", "image": "i", "startupProbe": {"successThreshold": 2}}),
                1,
            ),
            (
                json!({"name": "a", "image": "i", "readinessProbe": {"successThreshold": 2}}),
                0,
            ),
        ];
        for (container, problems) in table {
            let spec =
                json!({"containers": [container], "initContainers": [{"name": "b", "image": "i"}]});
            assert_eq!(validate("spec", &spec).len(), problems, "{spec}");
        }
    }

    #[test]
    fn the_deletion_cost_must_be_a_number() {
        for (cost, sound) in [
            ("0", true),
            ("-5", true),
            ("+5", false),
            ("05", false),
            ("x", false),
        ] {
            let annotations = json!({DELETION_COST: cost});
            assert_eq!(
                deletion_cost("a", Some(&annotations)).is_none(),
                sound,
                "{cost}"
            );
        }
    }
}
