//! Objects for a colleague: only the fields that decide about replicas, and on request with other names.
//!
//! Both work with lists of what may stay. A field or a word that is not listed never does.

mod fields;
pub mod manifests;
pub mod parse;
mod rename;
mod scaled_object;

use serde_json::Value;

/// The kind of the object that names the autoscaler that a file was made for, and when.
pub const COLLECTED: &str = "CollectedAutoscaler";

/// Stores the version of the cluster in the object of the kind [`COLLECTED`]. Only numbers are kept, because the rest of a version
/// names the provider.
pub fn set_minor_version(collected: &mut Value, minor: u8) {
    collected["kubernetes"] = serde_json::json!({"major": 1, "minor": minor});
}

/// The minor version that [`set_minor_version`] has stored.
pub fn minor_version(object: &Value) -> Option<u8> {
    let minor = object["kubernetes"]["minor"].as_u64();
    minor
        .filter(|_| object["kind"] == COLLECTED)?
        .try_into()
        .ok()
}

/// The object or list with only the fields that an explanation or a simulation reads.
#[expect(
    clippy::needless_pass_by_value,
    reason = "the signature is released, and the whole object is not needed afterwards"
)]
pub fn share(object: Value) -> Value {
    fields::allowed(&object, "")
}

/// Replaces every word that a user may have chosen, also in messages. The same word gets the same new word everywhere, so
/// that selectors still match and pods still belong to their owners.
pub fn redact(objects: &mut [Value]) {
    rename::all(objects);
}

#[cfg(test)]
mod tests;
