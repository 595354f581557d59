//! core/v1 ReplicationController. Source: registry/core/replicationcontroller/strategy.go, core/v1
//! defaults.go, core validation `ValidateReplicationControllerSpec`.

use flyball_api::field::FieldError;
use flyball_api::object::default_field;
use flyball_api::{name, object};
use flyball_manifest::field;
use flyball_manifest::kind::{Dependents, Kind, SelectorForm, Strategy};
use serde_json::{Map, Value, json};

use super::workload_status::{Counts, of_replicas};
use super::{pod_spec, pod_template, workload};

const STATUS: Counts = Counts {
    natural: &[
        "replicas",
        "fullyLabeledReplicas",
        "readyReplicas",
        "availableReplicas",
        "observedGeneration",
    ],
    limited: &[
        of_replicas("fullyLabeledReplicas"),
        of_replicas("readyReplicas"),
        of_replicas("availableReplicas"),
        ("availableReplicas", "readyReplicas", "readyReplicas"),
    ],
};

#[derive(Debug)]
struct ReplicationController;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("", "v1", "ReplicationController", ReplicationController)
        .short(&["rc"])
        .in_all()
        .with_status()
        .with_scale(SelectorForm::Map);
    // Dependents stay by default, because v1 clients existed before the garbage collector.
    Kind {
        dependents: Dependents::Stay,
        ..kind
    }
}

impl Strategy for ReplicationController {
    fn default(&self, object: &mut Value) {
        let labels = object.pointer("/spec/template/metadata/labels").cloned();
        if let Some(labels) = labels {
            let spec = object::child(object, "spec");
            if spec
                .get("selector")
                .and_then(Value::as_object)
                .is_some_and(Map::is_empty)
            {
                spec.remove("selector");
            }
            default_field(spec, "selector", labels.clone());

            let metadata = object::child(object, "metadata");
            if metadata
                .get("labels")
                .and_then(Value::as_object)
                .is_some_and(Map::is_empty)
            {
                metadata.remove("labels");
            }
            default_field(metadata, "labels", labels);
        }

        default_field(object::child(object, "spec"), "replicas", 1);
        pod_template::default_template(object);
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"replicas": 0}))
    }

    fn validate(&self, object: &Value) -> Vec<FieldError> {
        let mut errors = Vec::from_iter(workload::nonnegative(object, "minReadySeconds"));
        let empty = Value::Null;
        let selector = object.pointer("/spec/selector").and_then(Value::as_object);
        if selector.is_none_or(Map::is_empty) {
            errors.push(field::required("spec.selector", ""));
        }

        let Some(template) = object.pointer("/spec/template") else {
            errors.push(field::required("spec.template", ""));
            errors.extend(workload::nonnegative(object, "replicas"));
            return errors;
        };

        let labels = template.pointer("/metadata/labels").unwrap_or(&empty);
        let fits = |(key, value): (&String, &Value)| labels.get(key) == Some(value);
        if !selector.into_iter().flatten().all(fits) {
            let detail = "`selector` does not match template `labels`";
            errors.push(field::invalid(
                "spec.template.metadata.labels",
                labels.clone(),
                detail,
            ));
        }

        errors.extend(pod_spec::of_template("spec.template", template));
        let spec = &template["spec"];
        let policy = spec["restartPolicy"].as_str().unwrap_or_default();
        if policy != "Always" {
            let path = "spec.template.spec.restartPolicy";
            errors.push(field::not_supported(path, policy, &["Always"]));
        }
        if !spec["activeDeadlineSeconds"].is_null() {
            errors.push(field::forbidden(
                "spec.template.spec.activeDeadlineSeconds",
                "activeDeadlineSeconds in ReplicationController is not Supported",
            ));
        }

        errors.extend(workload::nonnegative(object, "replicas"));
        errors
    }

    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::long_name
    }

    fn validate_status(&self, object: &Value, _old: &Value) -> Vec<FieldError> {
        STATUS.problems(object)
    }

    fn selectable_fields(&self) -> &'static [&'static str] {
        &["status.replicas"]
    }
}
