//! Makes errors about fields of JSON objects: like the constructors of [`flyball_api::field`], but
//! with paths as text and values as JSON.

use flyball_api::field::{BadValue, FieldError, FieldPath};
use serde::de::DeserializeOwned;
use serde_json::Value;

fn shown(value: Value) -> BadValue {
    match value {
        Value::String(text) => BadValue::Text(text),
        other => BadValue::Json(other),
    }
}

/// The value at `path` in its typed form. The decoder has already checked the types of the fields, so any other error is reported as one problem.
///
/// # Errors
/// The problem.
pub fn read<T: DeserializeOwned>(path: &str, value: &Value) -> Result<T, FieldError> {
    T::deserialize(value).map_err(|error| invalid(path, "", error.to_string()))
}

/// The JSON pointer to the field at `path`, such as `/spec/metrics/0` for `spec.metrics[0]`.
pub fn pointer(path: &str) -> String {
    format!("/{}", path.replace(['.', '['], "/").replace(']', ""))
}

/// A value is missing at `path`.
pub fn required(path: impl AsRef<str>, detail: impl Into<String>) -> FieldError {
    FieldError::required(&FieldPath::new(path.as_ref()), detail)
}

/// The value at `path` is wrong.
pub fn invalid(
    path: impl AsRef<str>,
    value: impl Into<Value>,
    detail: impl Into<String>,
) -> FieldError {
    FieldError::invalid(&FieldPath::new(path.as_ref()), shown(value.into()), detail)
}

/// A value is not allowed at `path`.
pub fn forbidden(path: impl AsRef<str>, detail: impl Into<String>) -> FieldError {
    FieldError::forbidden(&FieldPath::new(path.as_ref()), detail)
}

/// The value at `path` is a duplicate.
pub(crate) fn duplicate(path: impl AsRef<str>, value: impl Into<Value>) -> FieldError {
    FieldError::duplicate(&FieldPath::new(path.as_ref()), shown(value.into()))
}

/// The value at `path` is not one of `supported`.
pub fn not_supported(
    path: impl AsRef<str>,
    value: impl Into<Value>,
    supported: &[&str],
) -> FieldError {
    FieldError::not_supported(
        &FieldPath::new(path.as_ref()),
        shown(value.into()),
        supported,
    )
}

/// The value at `path` is longer than `bytes_max`.
pub fn too_long(path: impl AsRef<str>, bytes_max: usize) -> FieldError {
    FieldError::too_long(&FieldPath::new(path.as_ref()), bytes_max)
}
