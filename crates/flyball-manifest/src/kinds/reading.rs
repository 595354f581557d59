//! Reads fields of stored objects. The decoder has already checked their types; a missing field
//! reads as empty.

use flyball_api::field::FieldError;
use serde_json::Value;

use crate::field;

/// The text of a field, `""` if it is missing.
pub fn text<'a>(object: &'a Value, field: &str) -> &'a str {
    object
        .get(field)
        .and_then(Value::as_str)
        .unwrap_or_default()
}

/// The elements of a field's list.
pub fn list<'a>(object: &'a Value, field: &str) -> &'a [Value] {
    let list = object.get(field).and_then(Value::as_array);
    list.map_or(&[], Vec::as_slice)
}

/// The number in a field, 0 if it is missing.
pub fn number(object: &Value, field: &str) -> i64 {
    object.get(field).and_then(Value::as_i64).unwrap_or(0)
}

/// The object in a field, if there is one.
pub fn given<'a>(object: &'a Value, field: &str) -> Option<&'a Value> {
    object.get(field).filter(|one| one.is_object())
}

/// The problems of the text in a field according to a rule for names. An empty text has none.
pub(crate) fn named(
    path: &str,
    object: &Value,
    field: &str,
    rule: fn(&str) -> Vec<String>,
) -> Vec<FieldError> {
    let text = text(object, field);
    if text.is_empty() {
        return Vec::new();
    }
    ruled(&format!("{path}.{field}"), text, rule)
}

/// The problems of the text at `path` according to a rule.
pub(crate) fn ruled(path: &str, text: &str, rule: fn(&str) -> Vec<String>) -> Vec<FieldError> {
    let problems = rule(text).into_iter();
    problems
        .map(|why| field::invalid(path, text, why))
        .collect()
}
