//! JSON patch (RFC 6902) and JSON merge patch (RFC 7386), applied by a library, with the limits of upstream's server.

use flyball_api::go_text::quote;
use flyball_manifest::schema::decode::json_kind;
use json_patch::jsonptr::Pointer;
use json_patch::{AddOperation, PatchOperation};
use serde::Deserialize as _;
use serde_json::Value;

use super::PatchError;

/// The most operations of one patch (upstream: `maxJSONPatchOperations`).
const OPERATIONS_MAX: usize = 10_000;
/// The most bytes that the operations of one patch can copy (upstream: `JSONPatchMaxCopyBytes`).
const COPIED_BYTES_MAX: usize = 3 << 20;
/// What an operation may say.
const MEMBERS: [&str; 4] = ["op", "path", "from", "value"];

/// Applies every operation of `patch` to `document`, which must not be used after an error.
///
/// # Errors
/// The first operation that does not fit, or a patch that is not a list of operations.
pub(crate) fn apply(document: &mut Value, patch: &Value) -> Result<(), PatchError> {
    let operations = match patch {
        Value::Null => return Ok(()),
        Value::Array(operations) => operations,
        other => return Err(wrong(other, "[]handlers.jsonPatchOp")),
    };
    if operations.len() > OPERATIONS_MAX {
        return Err(PatchError::TooLarge {
            limit: OPERATIONS_MAX,
            got: operations.len(),
        });
    }
    if let Some(other) = operations
        .iter()
        .find(|one| !one.is_object() && !one.is_null())
    {
        return Err(wrong(other, "handlers.jsonPatchOp"));
    }

    let unprocessable = |error: &dyn ToString| PatchError::Unprocessable(error.to_string());
    let mut copied_bytes = 0;
    for operation in operations {
        let operation =
            PatchOperation::deserialize(operation).map_err(|why| unprocessable(&why))?;
        if let PatchOperation::Copy(copy) = &operation {
            let copied = document.pointer(copy.from.as_str());
            copied_bytes += copied.map_or(0, |value| value.to_string().len());
            if copied_bytes > COPIED_BYTES_MAX {
                let why = format!("a patch may copy at most {COPIED_BYTES_MAX} bytes");
                return Err(PatchError::Unprocessable(why));
            }
        }

        let operation = with_absent_as_null(document, operation);
        json_patch::patch_unsafe(document, operation.as_slice())
            .map_err(|why| unprocessable(&why))?;
    }

    Ok(())
}

/// Upstream takes an absent field of an object for null, where the standard has an error: it can be replaced, copied and tested.
fn with_absent_as_null(document: &Value, operation: PatchOperation) -> Option<PatchOperation> {
    let is_absent = |path: &Pointer| {
        let holder = path.split_back().map(|(holder, _)| holder.as_str());
        let holder = holder.and_then(|holder| document.pointer(holder));
        holder.is_some_and(Value::is_object) && document.pointer(path.as_str()).is_none()
    };
    let add = |path, value| Some(PatchOperation::Add(AddOperation { path, value }));
    match operation {
        PatchOperation::Replace(one) if is_absent(&one.path) => add(one.path, one.value),
        PatchOperation::Copy(one) if is_absent(&one.from) => add(one.path, Value::Null),
        PatchOperation::Test(one) if one.value.is_null() && is_absent(&one.path) => None,
        other => Some(other),
    }
}

/// Merges `patch` into `document`: objects merge, `null` deletes, everything else replaces.
///
/// # Errors
/// A patch that is not an object.
pub(crate) fn merge(document: &mut Value, patch: &Value) -> Result<(), PatchError> {
    if !patch.is_object() {
        return Err(wrong(patch, "map[string]interface {}"));
    }
    json_patch::merge(document, patch);
    Ok(())
}

/// Unknown fields of operations, as errors of strict field validation.
pub(crate) fn unknown_members(patch: &Value) -> Vec<String> {
    let mut problems = Vec::new();
    for (index, operation) in patch.as_array().into_iter().flatten().enumerate() {
        for (name, _) in operation.as_object().into_iter().flatten() {
            if !MEMBERS.contains(&name.as_str()) {
                let member = quote(&format!("[{index}].{name}"));
                problems.push(format!("unknown field {member}"));
            }
        }
    }
    problems
}

fn wrong(value: &Value, of: &str) -> PatchError {
    let kind = json_kind(value);
    PatchError::BadRequest(format!(
        "error decoding patch: json: cannot unmarshal {kind} into Go value of type {of}"
    ))
}
