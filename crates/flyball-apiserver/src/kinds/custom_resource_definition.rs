//! apiextensions.k8s.io/v1 CustomResourceDefinition. Source: apiextensions
//! registry/customresourcedefinition/strategy.go, apis/apiextensions/v1/defaults.go. `custom` and
//! `definitions` create the kinds that it defines.

use flyball_api::field::FieldError;
use flyball_api::time::UnixMs;
use flyball_api::validation::metadata::Scope;
use flyball_api::{object, time};
use flyball_manifest::field;
use flyball_manifest::kind::{DeletionStart, Kind, MetadataRules, PutRule, Strategy};
use serde_json::{Map, Value, json};

use super::reading::{list, text};
use crate::definitions::{Condition, FINALIZER, set_condition};

#[derive(Debug)]
struct CustomResourceDefinition;

pub(super) fn kind() -> Kind {
    let kind = Kind::new(
        "apiextensions.k8s.io",
        "v1",
        "CustomResourceDefinition",
        CustomResourceDefinition,
    );
    let mut kind = kind.short(&["crd", "crds"]).with_status();
    kind.categories.push("api-extensions".into());
    Kind {
        scope: Scope::Cluster,
        put: PutRule::Conditional,
        ..kind
    }
}

impl Strategy for CustomResourceDefinition {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        if let Some(Value::Array(versions)) = spec.get_mut("versions") {
            for version in versions {
                let columns = version
                    .get_mut("additionalPrinterColumns")
                    .and_then(Value::as_array_mut);
                for column in columns.into_iter().flatten() {
                    if column["priority"] == 0 {
                        object::fields(column).remove("priority");
                    }
                }
            }
        }
        let conversion = spec.entry("conversion").or_insert_with(|| json!({}));
        object::default_field(object::fields(conversion), "strategy", "None");
        if spec.get("preserveUnknownFields") == Some(&json!(false)) {
            spec.remove("preserveUnknownFields");
        }
        if let Some(Value::Object(names)) = spec.get_mut("names") {
            name_defaults(names);
        }
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({
            "conditions": null,
            "acceptedNames": {"plural": "", "kind": ""},
            "storedVersions": null,
        }))
    }

    fn prepare_create(&self, object: &mut Value) {
        remember_storage(object);
    }

    fn prepare_update(&self, object: &mut Value, _old: &Value) {
        remember_storage(object);
    }

    fn metadata_rules(&self) -> MetadataRules {
        MetadataRules::General
    }

    fn validate(&self, object: &Value) -> Vec<FieldError> {
        let spec = &object["spec"];
        let wanted = format!("{}.{}", text(&spec["names"], "plural"), text(spec, "group"));
        if object::name(object) != wanted {
            let detail = "must be spec.names.plural+\".\"+spec.group";
            let name = object::name(object);
            return vec![field::invalid("metadata.name", name, detail)];
        }
        versions(spec)
    }

    fn validate_update(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        let mut problems = versions(&object["spec"]);
        let mut fixed = vec!["group", "names/plural"];
        if crate::custom::compile::is_true(old, "Established") {
            fixed.splice(..0, ["scope", "names/kind"]);
        }
        for one in fixed {
            let pointer = format!("/spec/{one}");
            let new = object.pointer(&pointer);
            let old = old.pointer(&pointer);
            if new != old {
                let path = format!("spec.{}", one.replace('/', "."));
                let new = new.cloned().unwrap_or_default();
                problems.push(field::invalid(path, new, "field is immutable"));
            }
        }
        problems
    }

    fn begin_deletion(&self, object: &mut Value, now_ms: UnixMs) -> DeletionStart {
        object::set_meta(object, "deletionTimestamp", time::print(now_ms));
        let mut finalizers = object::finalizers(object);
        if !finalizers.iter().any(|one| one == FINALIZER) {
            finalizers.push(FINALIZER.to_owned());
        }
        object::set_finalizers(object, finalizers);
        let update = Condition {
            name: "Terminating",
            status: "True",
            reason: "InstanceDeletionPending",
            message: "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
        };
        set_condition(object, update, now_ms);
        DeletionStart::Marked
    }
}

/// Upstream: `SetDefaults_CustomResourceDefinitionSpec`.
fn name_defaults(names: &mut Map<String, Value>) {
    let Some(kind) = names.get("kind").and_then(Value::as_str).map(str::to_owned) else {
        return;
    };
    if kind.is_empty() {
        return;
    }
    for (field, value) in [
        ("singular", kind.to_lowercase()),
        ("listKind", format!("{kind}List")),
    ] {
        if names
            .get(field)
            .and_then(Value::as_str)
            .unwrap_or_default()
            .is_empty()
        {
            names.insert(field.to_owned(), value.into());
        }
    }
}

/// Adds the current storage version to the list of all storage versions so far.
fn remember_storage(object: &mut Value) {
    let versions = object["spec"]["versions"]
        .as_array()
        .cloned()
        .unwrap_or_default();
    let stored = object::child(object, "status")
        .entry("storedVersions")
        .or_insert_with(|| json!([]));
    if !stored.is_array() {
        *stored = json!([]);
    }
    if let Value::Array(stored) = stored {
        for version in versions.iter().filter(|one| one["storage"] == true) {
            if !stored.contains(&version["name"]) {
                stored.push(version["name"].clone());
            }
        }
    }
}

/// Each version must have a schema, and exactly one must be the storage version.
fn versions(spec: &Value) -> Vec<FieldError> {
    const PATH: &str = "spec.versions";
    let versions = list(spec, "versions");
    let mut problems = Vec::new();
    for (index, version) in versions.iter().enumerate() {
        if !version["schema"]["openAPIV3Schema"].is_object() {
            let path = format!("{PATH}[{index}].schema.openAPIV3Schema");
            problems.push(field::required(path, ""));
        }
    }
    if versions.iter().filter(|one| one["storage"] == true).count() != 1 {
        let detail = "must have exactly one version marked as storage version";
        problems.push(field::invalid(PATH, spec["versions"].clone(), detail));
    }
    problems
}
