//! core/v1 Namespace. Source: registry/core/namespace/strategy.go, core/v1 defaults.go
//! `SetDefaults_Namespace`.

use flyball_api::validation::metadata::Scope;
use flyball_api::{name, object};
use flyball_manifest::kind::{DeleteAnswer, Kind, Strategy};
use serde_json::{Value, json};

#[derive(Debug)]
struct Namespace;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("", "v1", "Namespace", Namespace)
        .short(&["ns"])
        .with_status();
    Kind {
        scope: Scope::Cluster,
        delete: DeleteAnswer::Object,
        ..kind
    }
}

impl Strategy for Namespace {
    fn default(&self, object: &mut Value) {
        let name = object::name(object).to_owned();
        if !name.is_empty() {
            let labels = object::child(object, "metadata")
                .entry("labels")
                .or_insert_with(|| json!({}));
            object::fields(labels).insert("kubernetes.io/metadata.name".to_owned(), name.into());
        }
        object::child(object, "spec");
        object::default_field(object::child(object, "status"), "phase", "Active");
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"phase": "Active"}))
    }

    fn has_generation(&self) -> bool {
        false
    }

    fn prepare_create(&self, object: &mut Value) {
        self.default(object);
        let finalizers = object::child(object, "spec")
            .entry("finalizers")
            .or_insert_with(|| json!([]));
        if let Value::Array(list) = finalizers
            && !list.iter().any(|one| one == "kubernetes")
        {
            list.push("kubernetes".into());
        }
    }

    fn prepare_update(&self, object: &mut Value, old: &Value) {
        // The finalizers of the spec can only be changed through `finalize`. An exception is a
        // namespace that is being deleted, because the embedded API server's own controllers remove them with a
        // normal update.
        if !object::is_being_deleted(old) {
            object::take_field(object, old, "spec");
        }
    }

    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::dns_label
    }

    fn selectable_fields(&self) -> &'static [&'static str] {
        &["status.phase"]
    }
}
