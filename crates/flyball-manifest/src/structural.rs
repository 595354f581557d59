//! Applies the schema of a CustomResourceDefinition to an object: removes unknown fields, sets
//! defaults, and validates. Source: apiextensions apiserver/schema. CEL rules are in the embedded API server.

use flyball_api::InputError;
use flyball_api::object;
use serde_json::{Value, json};

pub mod default;
pub mod list_type;
pub mod prune;
pub mod schema;
pub mod validate;

use crate::schema::{Gvk, Schema as Builtin};
use schema::Schema;

/// The highest nesting level of a custom resource. A JSON body can have at most 128 levels, and
/// patches can add some. Stored objects must stay below, so that they can be read again from the
/// log.
pub(crate) const DEPTH_MAX: usize = 100;

/// Whether `value` has more levels than [`DEPTH_MAX`].
pub(crate) fn is_too_deep(value: &Value) -> bool {
    let mut todo = vec![(value, 0)];
    while let Some((value, depth)) = todo.pop() {
        if depth > DEPTH_MAX {
            return true;
        }
        match value {
            Value::Array(items) => {
                todo.extend(items.iter().map(|one| (one, depth + 1)));
            }
            Value::Object(fields) => {
                todo.extend(fields.values().map(|one| (one, depth + 1)));
            }
            _ => {}
        }
    }
    false
}

/// Reads an object that a client sent: removes unknown fields, returns their paths, and sets
/// defaults.
///
/// # Errors
/// Why it can't be read.
pub fn read(object: &mut Value, schema: &Schema) -> Result<Vec<String>, InputError> {
    if is_too_deep(object) {
        return Err(format!("it has more than {DEPTH_MAX} levels of nesting").into());
    }
    let mut unknown = prune::prune(object, schema);
    unknown.extend(settle_metadata(object)?);
    unknown.sort();
    default::fill(object, schema);
    Ok(unknown)
}

/// Converts `metadata` to its type and returns the paths of unknown fields.
///
/// # Errors
/// A value has a wrong type. Upstream: `GetObjectMetaWithOptions`.
fn settle_metadata(object: &mut Value) -> Result<Vec<String>, InputError> {
    const HOLDER: Gvk<'static> = Gvk::new("", "v1", "ConfigMap");
    let Some(metadata) = object.get("metadata") else {
        return Ok(Vec::new());
    };
    let holder = json!({"metadata": metadata});
    let decoded = Builtin::builtin().decode(HOLDER, holder.to_string().as_bytes());
    // Upstream's message has the path relative to the metadata.
    let decoded = decoded.map_err(|error| {
        error
            .to_string()
            .replace("ObjectMeta.metadata.", "ObjectMeta.")
    });
    let mut decoded = decoded?;
    let metadata = decoded.object["metadata"].take();
    object::fields(object).insert("metadata".to_owned(), metadata);
    let unknown = decoded.strict.iter().filter_map(|problem| {
        let path = problem
            .strip_prefix("unknown field \"")?
            .strip_suffix('"')?;
        Some(path.to_owned())
    });
    Ok(unknown.collect())
}
