//! Processes the metadata of every object before it is stored. Source: apiserver
//! registry/rest/{create,update,meta}.go. The validation rules are in `flyball_manifest::metadata`.

use flyball_api::object;
use flyball_api::time::{Time, UnixMs};
use flyball_manifest::kind::Kind;
pub(crate) use flyball_manifest::metadata::{normalize, validate_new, validate_update};
use serde_json::Value;

use crate::entropy::Entropy;
use crate::refusal::Refusal;

/// Checks the object's namespace against that of the request, and sets it if it is missing.
///
/// # Errors
/// 400 if the object has another one.
pub(crate) fn settle_namespace(
    kind: &Kind,
    object: &mut Value,
    namespace: &str,
) -> Result<(), Refusal> {
    let found = object::namespace(object);
    let expected = if kind.is_namespaced() { namespace } else { "" };
    if found.is_empty() && !expected.is_empty() {
        object::set_meta(object, "namespace", expected);
        return Ok(());
    }
    if found == expected {
        return Ok(());
    }
    if !kind.is_namespaced() {
        // Upstream drops the namespace of a cluster-scoped object if the request has no namespace.
        object::remove_meta(object, "namespace");
        return Ok(());
    }
    Err(Refusal::bad_request(
        "the namespace of the provided object does not match the namespace sent on the request",
    ))
}

/// Removes the fields of a new object that a client must not set.
pub(crate) fn wipe_new(object: &mut Value) {
    for field in ["deletionTimestamp", "deletionGracePeriodSeconds"] {
        object::remove_meta(object, field);
    }
}

/// Sets the fields of a new object that only the server sets, such as uid and creation time.
pub(crate) fn fill_new(object: &mut Value, entropy: &Entropy, now_ms: UnixMs) {
    wipe_new(object);
    object::set_meta(object, "uid", entropy.uid());
    object::set_meta(
        object,
        "creationTimestamp",
        Time::from_millis(now_ms).to_string(),
    );
}

/// Copies the fields that an update cannot change.
pub(crate) fn carry_over(object: &mut Value, old: &Value) {
    if object::uid(object).is_empty() {
        object::set_meta(object, "uid", object::uid(old));
    }
    let kept = |field: &str| old.get("metadata")?.get(field).cloned();
    match kept("creationTimestamp") {
        Some(created) => object::set_meta(object, "creationTimestamp", created),
        None => object::remove_meta(object, "creationTimestamp"),
    }
    if let Some(deleted) = kept("deletionTimestamp") {
        object::set_meta(object, "deletionTimestamp", deleted);
    }
    if let Some(grace) = kept("deletionGracePeriodSeconds") {
        let metadata = object::child(object, "metadata");
        metadata
            .entry("deletionGracePeriodSeconds")
            .or_insert(grace);
    }
}
