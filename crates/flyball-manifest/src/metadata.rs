//! Normalizes and validates the metadata of objects. Source: apiserver
//! registry/rest/{create,update,meta}.go. The rules themselves are in
//! [`flyball_api::validation::metadata`].

use flyball_api::field::{FieldError, FieldPath};
use flyball_api::meta::ObjectMeta;
use flyball_api::validation::metadata as rules;
use serde_json::{Map, Value};

use crate::kind::{Kind, MetadataRules};
use crate::{field, object};

/// Lists and maps in the metadata that upstream leaves out if they are empty.
const COLLECTIONS: [&str; 4] = ["labels", "annotations", "finalizers", "ownerReferences"];
/// Texts in the metadata that upstream leaves out if they are empty.
const TEXTS: [&str; 6] = [
    "name",
    "generateName",
    "namespace",
    "uid",
    "resourceVersion",
    "selfLink",
];

/// Converts metadata to the form of upstream's types: without managed fields, which are not stored,
/// and without empty fields.
pub fn normalize(object: &mut Value) {
    let metadata = object::child(object, "metadata");
    metadata.remove("managedFields");
    metadata.remove("selfLink");
    metadata.retain(|field, value| {
        let empty_collection = COLLECTIONS.contains(&field.as_str())
            && (value.as_object().is_some_and(Map::is_empty)
                || value.as_array().is_some_and(Vec::is_empty));
        let empty_text = TEXTS.contains(&field.as_str()) && value.as_str() == Some("");
        !empty_collection && !empty_text && !value.is_null()
    });
}

/// The problems of a new object: first those of its metadata, then those of its kind's rules.
pub fn validate_new(kind: &Kind, object: &Value) -> Vec<FieldError> {
    let mut problems = validate(kind, object);
    problems.extend(kind.problems(object, None));
    problems
}

/// The problems of a new object's metadata.
pub(crate) fn validate(kind: &Kind, object: &Value) -> Vec<FieldError> {
    match typed(object) {
        Ok(meta) => {
            let mut problems = rules::check(&meta, kind.scope, kind.strategy.name_rule());
            problems.extend(finalizer_names(kind, &meta));
            problems
        }
        Err(problem) => vec![problem],
    }
}

/// The problems of changed metadata.
pub fn validate_update(kind: &Kind, object: &Value, old: &Value) -> Vec<FieldError> {
    match (typed(object), typed(old)) {
        (Ok(new), Ok(old)) => {
            let mut problems = rules::check_common(&new, &old, kind.scope);
            problems.extend(finalizer_names(kind, &new));
            problems
        }
        (Err(problem), _) | (_, Err(problem)) => vec![problem],
    }
}

fn finalizer_names(kind: &Kind, meta: &ObjectMeta) -> Vec<FieldError> {
    match kind.strategy.metadata_rules() {
        MetadataRules::Core => rules::check_finalizer_names(meta),
        MetadataRules::General => Vec::new(),
    }
}

fn typed(object: &Value) -> Result<ObjectMeta, FieldError> {
    field::read("metadata", &object["metadata"])
}

/// The problems of a map of labels at `path`.
pub(crate) fn labels(path: &str, labels: Option<&Value>) -> Vec<FieldError> {
    let pairs = labels.and_then(Value::as_object).into_iter().flatten();
    let texts = pairs.map(|(key, value)| (key.as_str(), value.as_str().unwrap_or_default()));
    rules::check_labels(texts, &FieldPath::new(path))
}
