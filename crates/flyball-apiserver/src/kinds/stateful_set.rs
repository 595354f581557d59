//! apps/v1 StatefulSet. Source: registry/apps/statefulset/strategy.go, apps/v1 defaults.go, apps
//! validation `ValidateStatefulSetUpdate`.

use flyball_api::field::FieldError;
use flyball_api::object::{default_field, fields};
use flyball_api::{name, object};
use flyball_manifest::field;
use flyball_manifest::kind::{Kind, SelectorForm, Strategy};
use serde_json::{Value, json};

use super::workload_status::{self, Counts, of_replicas};
use super::{pod_template, workload};

/// Fields of the spec that must not change.
const IMMUTABLE: [&str; 4] = [
    "selector",
    "volumeClaimTemplates",
    "serviceName",
    "podManagementPolicy",
];

const STATUS: Counts = Counts {
    natural: &[
        "replicas",
        "readyReplicas",
        "currentReplicas",
        "updatedReplicas",
        "availableReplicas",
        "observedGeneration",
        "collisionCount",
    ],
    limited: &[
        of_replicas("readyReplicas"),
        of_replicas("currentReplicas"),
        of_replicas("updatedReplicas"),
        of_replicas("availableReplicas"),
        ("availableReplicas", "readyReplicas", "status.readyReplicas"),
    ],
};

#[derive(Debug)]
struct StatefulSet;

pub(super) fn kind() -> Kind {
    Kind::new("apps", "v1", "StatefulSet", StatefulSet)
        .short(&["sts"])
        .in_all()
        .with_status()
        .with_scale(SelectorForm::LabelSelector)
}

impl Strategy for StatefulSet {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        default_field(spec, "podManagementPolicy", "OrderedReady");
        default_field(spec, "serviceName", "");
        default_field(spec, "replicas", 1);
        default_field(spec, "revisionHistoryLimit", 10);
        let update = fields(spec.entry("updateStrategy").or_insert_with(|| json!({})));
        if update.get("type").is_none() {
            update.insert("type".to_owned(), "RollingUpdate".into());
            default_field(update, "rollingUpdate", json!({}));
        }
        if let Some(rolling) = update.get_mut("rollingUpdate") {
            default_field(fields(rolling), "partition", 0);
            default_field(fields(rolling), "maxUnavailable", 1);
        }
        let policy = spec
            .entry("persistentVolumeClaimRetentionPolicy")
            .or_insert_with(|| json!({}));
        default_field(fields(policy), "whenDeleted", "Retain");
        default_field(fields(policy), "whenScaled", "Retain");
        pod_template::default_template(object);
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"replicas": 0, "availableReplicas": 0}))
    }

    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::dns_label
    }

    fn validate(&self, object: &Value) -> Vec<FieldError> {
        let mut errors = service_name(object);
        errors.extend(spec(object));
        errors
    }

    /// The name of the service is only validated when an object is created.
    fn validate_update(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        let mut errors = spec(object);
        errors.extend(
            IMMUTABLE
                .iter()
                .filter_map(|field| immutable(field, object, old)),
        );
        errors
    }

    fn validate_status(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        let mut errors = STATUS.problems(object);
        errors.extend(workload_status::collisions(object, old));
        errors
    }
}

fn service_name(object: &Value) -> Vec<FieldError> {
    let name = object.pointer("/spec/serviceName").and_then(Value::as_str);
    let given = name.filter(|name| !name.is_empty());
    let problems = given.map(|text| (text, name::dns_label(text)));
    problems
        .into_iter()
        .flat_map(|(text, problems)| {
            problems
                .into_iter()
                .map(move |why| field::invalid("spec.serviceName", text, why))
        })
        .collect()
}

fn spec(object: &Value) -> Vec<FieldError> {
    let mut errors = workload::validate(object, "statefulset");
    let policy = object
        .pointer("/spec/podManagementPolicy")
        .and_then(Value::as_str)
        .unwrap_or_default();
    if !["OrderedReady", "Parallel"].contains(&policy) {
        let detail = "must be 'OrderedReady' or 'Parallel'";
        errors.push(field::invalid("spec.podManagementPolicy", policy, detail));
    }
    errors
}

fn immutable(name: &str, object: &Value, old: &Value) -> Option<FieldError> {
    if name == "selector" {
        return workload::selector_is_immutable(object, old);
    }
    let at = |object: &Value| object.get("spec")?.get(name).cloned();
    let value = at(object);
    (value != at(old)).then(|| {
        let path = format!("spec.{name}");
        field::invalid(path, value.unwrap_or_default(), "field is immutable")
    })
}
