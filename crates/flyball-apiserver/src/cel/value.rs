//! Converts JSON into values of expressions. Source: apiserver cel/common/values.go,
//! cel/escaping.go.

use std::sync::Arc;

use base64::Engine as _;
use kube_cel::cel::Value;
use kube_cel::cel::objects::{Key, Map};
use serde_json::Value as Json;

use super::library;

/// Reserved words, which cannot be names in an expression. Upstream: `celReservedSymbols`.
pub(super) const RESERVED: [&str; 21] = [
    "true",
    "false",
    "null",
    "in",
    "as",
    "break",
    "const",
    "continue",
    "else",
    "for",
    "function",
    "if",
    "import",
    "let",
    "loop",
    "package",
    "namespace",
    "return",
    "var",
    "void",
    "while",
];

/// A value without a schema: fields have the same names as in JSON.
pub(crate) fn plain(json: &Json) -> Value {
    match json {
        Json::Null => Value::Null,
        Json::Bool(truth) => (*truth).into(),
        Json::Number(number) => match (number.as_i64(), number.as_u64()) {
            (Some(number), _) => number.into(),
            (None, Some(number)) => number.into(),
            (None, None) => number.as_f64().unwrap_or(f64::NAN).into(),
        },
        Json::String(text) => text.as_str().into(),
        Json::Array(items) => list(items.iter().map(plain)),
        Json::Object(fields) => map(fields
            .iter()
            .map(|(name, value)| (name.clone(), plain(value)))),
    }
}

/// A value with a `schema`, which determines the types of texts and the fields whose names must be escaped.
pub(super) fn typed(json: &Json, schema: &Json) -> Value {
    match json {
        Json::String(text) => formatted(text, schema),
        Json::Array(items) => list(items.iter().map(|item| typed(item, &schema["items"]))),
        Json::Object(fields) => {
            let additional = &schema["additionalProperties"];
            let is_map = !matches!(additional, Json::Null | Json::Bool(false));
            let field = |(name, value): (&String, &Json)| {
                if is_map {
                    (name.clone(), typed(value, additional))
                } else {
                    (escaped(name), typed(value, &schema["properties"][name]))
                }
            };
            map(fields.iter().map(field))
        }
        plainly => plain(plainly),
    }
}

fn list(items: impl Iterator<Item = Value>) -> Value {
    Value::List(Arc::new(items.collect()))
}

fn map(fields: impl Iterator<Item = (String, Value)>) -> Value {
    let map = fields.map(|(name, value)| (Key::from(name), value));
    Value::Map(Map {
        map: Arc::new(map.collect()),
    })
}

fn formatted(text: &str, schema: &Json) -> Value {
    let format = if schema["x-kubernetes-int-or-string"] == true {
        None
    } else {
        schema["format"].as_str()
    };
    let read = match format {
        Some("date-time") => library::read("timestamp", text).ok(),
        Some("duration") => library::read("duration", text).ok(),
        Some("byte") => {
            let bytes = base64::engine::general_purpose::STANDARD.decode(text);
            bytes.ok().map(|bytes| Value::Bytes(Arc::new(bytes)))
        }
        _ => None,
    };
    read.unwrap_or_else(|| text.into())
}

/// The name of a field in an expression.
fn escaped(name: &str) -> String {
    if RESERVED.contains(&name) {
        return format!("__{name}__");
    }
    name.replace("__", "__underscores__")
        .replace('.', "__dot__")
        .replace('-', "__dash__")
        .replace('/', "__slash__")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn fields_of_a_schema_are_escaped_and_keys_of_maps_are_not() {
        let schema = json!({"properties": {"m": {"additionalProperties": {"type": "string"}}}});
        let value = typed(
            &json!({"m": {"a-b": "x"}, "a-b": 1, "in": 2, "a_b": 3}),
            &schema,
        );
        let expected = json!({"m": {"a-b": "x"}, "a__dash__b": 1, "__in__": 2, "a_b": 3});
        assert_eq!(value, plain(&expected));
    }
}
