//! Reads a nested field of a JSON object.

use serde_json::Value;

/// The field at a path such as `/spec/replicas`, which has neither indexes nor escapes. `Value::pointer` allocates twice for each
/// name, which is too slow for fields that are read in every object.
pub fn nested<'v>(object: &'v Value, path: &str) -> Option<&'v Value> {
    let mut names = path.split('/').skip(1);
    names.try_fold(object, |value, name| value.get(name))
}
