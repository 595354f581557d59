//! The rules of one kind, as the generic code in `registry` calls them. The rules themselves are in
//! `kinds`.

use std::fmt;

use flyball_api::field::FieldError;
use flyball_api::time::UnixMs;
use flyball_api::{InputError, name};
use serde_json::{Value, json};

use crate::schema::Schema;

/// Additional rules for the metadata of a kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MetadataRules {
    /// Finalizers are qualified or known. Upstream: core validation `ValidateObjectMeta`.
    Core,
    /// None, or the kind checks them itself. Upstream: apimachinery `ValidateObjectMeta`.
    General,
}

/// How the deletion of an object begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeletionStart {
    /// As that of any object.
    Usual,
    /// The kind has marked the object as deleted, and it waits for a finalizer.
    Marked,
}

/// The columns of a table of custom resources, after that of the name.
pub trait Columns {
    /// How the columns are declared.
    fn definitions(&self) -> Vec<Value>;

    /// The cells of an object, with its name.
    fn cells(&self, object: &Value, now_ms: UnixMs) -> Vec<Value>;
}

/// The rules of one kind. Objects are in their stored form. The defaults fit a kind with a `spec`, a `status` and a generation.
pub trait Strategy: fmt::Debug + Send + Sync {
    /// The schema for an object that replaces `stored`, if there is one. A field that depends on a
    /// feature gate is known if the gate is on, or if the stored object has it.
    fn schema(&self, _stored: Option<&Value>) -> &'static Schema {
        Schema::builtin()
    }

    /// Fills in the defaults that upstream sets when it decodes the object.
    fn default(&self, _object: &mut Value) {}

    /// An object in another version without defaults for missing fields; `None` if the conversion never sets any.
    fn convert(&self, _object: &Value, _version: &str) -> Option<Value> {
        None
    }

    /// Fills in defaults for fields that the rules have removed before storing. Upstream stores the
    /// object without them and fills them in whenever it reads it; if clients can notice that, a
    /// kind does the same.
    fn refill(&self, object: &mut Value) {
        self.default(object);
    }

    /// Processes an object that a client sent as `version`: removes fields that the version's
    /// schema does not have, returns their paths, and fills in the version's defaults.
    ///
    /// # Errors
    /// Why it cannot be read at all.
    fn read(&self, _version: &str, _object: &mut Value) -> Result<Vec<String>, InputError> {
        Ok(Vec::new())
    }

    /// Processes an object before it is returned as `version`.
    fn show(&self, _version: &str, _object: &mut Value) {}

    /// The columns of a table of objects shown as `version`; `None` if they are built in.
    fn columns(&self, _version: &str) -> Option<&dyn Columns> {
        None
    }

    /// Whether the status can be changed only through `/status`.
    fn has_own_status(&self) -> bool {
        true
    }

    /// The status of a new object, `None` when the kind has none.
    fn empty_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    /// Whether `metadata.generation` counts changes of `spec`.
    fn has_generation(&self) -> bool {
        true
    }

    /// Whether an update counts as a new generation.
    fn counts_as_change(&self, object: &Value, old: &Value) -> bool {
        object.get("spec") != old.get("spec")
    }

    /// Prepares a new object before it is validated.
    fn prepare_create(&self, _object: &mut Value) {}

    /// Prepares an updated object before it is validated; the generic code handles status and generation.
    fn prepare_update(&self, _object: &mut Value, _old: &Value) {}

    /// Prepares an object for a status update; everything except metadata and status comes from the old object.
    fn prepare_status(&self, _object: &mut Value, _old: &Value) {}

    /// The problems of a new object.
    fn validate(&self, _object: &Value) -> Vec<FieldError> {
        Vec::new()
    }

    /// The problems of a changed object.
    fn validate_update(&self, object: &Value, _old: &Value) -> Vec<FieldError> {
        self.validate(object)
    }

    /// The problems of a changed status.
    fn validate_status(&self, _object: &Value, _old: &Value) -> Vec<FieldError> {
        Vec::new()
    }

    /// The rule for names: the problems of one.
    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::dns_subdomain
    }

    /// Which rules the metadata obeys.
    fn metadata_rules(&self) -> MetadataRules {
        MetadataRules::Core
    }

    /// Seconds of grace of a deletion that asks for `asked`; `None` if objects of this kind are removed at once.
    fn grace_seconds(&self, _object: &Value, _asked: Option<i64>) -> Option<i64> {
        None
    }

    /// Marks an object in the kind's own way when it is first deleted.
    fn begin_deletion(&self, _object: &mut Value, _now_ms: UnixMs) -> DeletionStart {
        DeletionStart::Usual
    }

    /// The fields besides `metadata.name` and `metadata.namespace` that a field selector can use.
    fn selectable_fields(&self) -> &'static [&'static str] {
        &[]
    }

    /// The error for a field selector with another field.
    fn unselectable(&self, field: &str) -> String {
        if self.selectable_fields().is_empty() {
            format!(
                "{field:?} is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
            )
        } else {
            format!("field label not supported: {field}")
        }
    }

    /// Whether a field selector can use `field`.
    fn selects(&self, field: &str) -> bool {
        self.selectable_fields().contains(&field)
    }

    /// The value of a selectable field.
    fn field_value(&self, object: &Value, field: &str) -> String {
        match object.pointer(&format!("/{}", field.replace('.', "/"))) {
            Some(Value::String(text)) => text.clone(),
            Some(Value::Null) | None => String::new(),
            Some(other) => other.to_string(),
        }
    }
}
