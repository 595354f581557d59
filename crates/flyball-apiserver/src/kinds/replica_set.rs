//! apps/v1 ReplicaSet. Source: registry/apps/replicaset/strategy.go, apps/v1 defaults.go, apps validation.

use flyball_api::field::FieldError;
use flyball_api::object;
use flyball_api::object::default_field;
use flyball_manifest::kind::{Kind, SelectorForm, Strategy};
use serde_json::{Value, json};

use super::workload_status::{Counts, of_replicas};
use super::{pod_template, workload};

const STATUS: Counts = Counts {
    natural: &[
        "replicas",
        "fullyLabeledReplicas",
        "readyReplicas",
        "availableReplicas",
        "observedGeneration",
        "terminatingReplicas",
    ],
    limited: &[
        of_replicas("fullyLabeledReplicas"),
        of_replicas("readyReplicas"),
        of_replicas("availableReplicas"),
        ("availableReplicas", "readyReplicas", "readyReplicas"),
    ],
};

#[derive(Debug)]
struct ReplicaSet;

pub(super) fn kind() -> Kind {
    Kind::new("apps", "v1", "ReplicaSet", ReplicaSet)
        .short(&["rs"])
        .in_all()
        .with_status()
        .with_scale(SelectorForm::LabelSelector)
}

impl Strategy for ReplicaSet {
    fn default(&self, object: &mut Value) {
        default_field(object::child(object, "spec"), "replicas", 1);
        pod_template::default_template(object);
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"replicas": 0}))
    }

    fn validate(&self, object: &Value) -> Vec<FieldError> {
        workload::validate(object, "deployment")
    }

    fn validate_status(&self, object: &Value, _old: &Value) -> Vec<FieldError> {
        STATUS.problems(object)
    }

    fn validate_update(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        let mut errors = self.validate(object);
        errors.extend(workload::selector_is_immutable(object, old));
        errors
    }
}
