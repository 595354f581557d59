//! Reads a nested field of a JSON object.

use serde_json::Value;

/// The field at a path such as `/spec/replicas`, which has no escapes. `Value::pointer` allocates twice for each
/// name, which is too slow for fields that are read in every object.
pub fn nested<'v>(object: &'v Value, path: &str) -> Option<&'v Value> {
    let mut names = path.split(['/']).skip(1);
    names.try_fold(object, |value, name| match value {
        Value::Array(items) => items.get(name.parse::<usize>().ok()?),
        _ => value.get(name),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_finds_the_same_as_a_json_pointer() {
        let object = serde_json::json!({"items": [{"name": "web"}], "0": null});

        for path in [
            "",
            "/0",
            "/0/name",
            "/items/0/name",
            "/items/1",
            "/items/name",
            "/kind",
        ] {
            assert_eq!(nested(&object, path), object.pointer(path), "{path}");
        }
    }
}
