//! Checks that the published schema allows: required fields, and allowed values of texts. Most
//! parts of a pod's spec, services, ingresses, jobs and similar kinds have no other checks.

use flyball_api::field::FieldError;
use serde_json::{Map, Value};

use crate::field;
use crate::schema::node::{Node, Shape};

/// The problems of `value`, which is at `path` and has the type of `node`.
pub(crate) fn problems(node: Node<'_>, path: &str, value: &Value) -> Vec<FieldError> {
    let mut errors = Vec::new();
    let mut inside = |node: Option<Node<'_>>, path: String, value: &Value| {
        errors.extend(node.map_or_else(Vec::new, |node| problems(node, &path, value)));
    };

    match (node.shape(), value) {
        (Shape::Struct, Value::Object(fields)) => {
            for (name, value) in fields {
                inside(node.field(name), [path, name].join("."), value);
            }
            errors.extend(missing(node, path, fields));
        }
        (Shape::Map, Value::Object(fields)) => {
            for (key, value) in fields {
                inside(node.value(), format!("{path}[{key}]"), value);
            }
        }
        (Shape::List, Value::Array(items)) => {
            for (index, item) in items.iter().enumerate() {
                inside(node.element(), format!("{path}[{index}]"), item);
            }
        }
        (Shape::String, Value::String(text)) if !text.is_empty() => {
            let allowed = node.allowed_values();
            if !allowed.is_empty() && !allowed.contains(&text.as_str()) {
                errors.push(field::not_supported(path, text.as_str(), &allowed));
            }
        }
        _ => {}
    }
    errors
}

fn missing(node: Node<'_>, path: &str, fields: &Map<String, Value>) -> Vec<FieldError> {
    let is_missing = |name: &&str| fields.get(*name).is_none_or(Value::is_null);
    let names = node.required_fields().filter(is_missing);
    names
        .map(|name| field::required(format!("{path}.{name}"), ""))
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::schema::{Gvk, Schema};

    fn of(group: &str, kind: &str, spec: &Value) -> Vec<String> {
        let kind = Schema::builtin().kind(Gvk::new(group, "v1", kind));
        let node = kind.and_then(|node| node.field("spec")).unwrap();
        let errors = problems(node, "spec", spec).into_iter();
        errors.map(|error| error.to_string()).collect()
    }

    #[test]
    fn an_unknown_value_is_an_error_with_the_allowed_ones() {
        let with = |protocol: &str| json!({"ports": [{"port": 80, "protocol": protocol}]});
        assert_eq!(of("", "Service", &with("TCP")), [""; 0]);
        assert_eq!(
            of("", "Service", &with("HTTP")),
            [
                "spec.ports[0].protocol: Unsupported value: \"HTTP\": supported values: \"SCTP\", \"TCP\", \"UDP\""
            ]
        );
    }

    #[test]
    fn a_missing_required_field_is_an_error() {
        let spec = json!({"rules": [{"http": {"paths": [{"path": "/", "backend": {}}]}}]});
        assert_eq!(
            of("networking.k8s.io", "Ingress", &spec),
            ["spec.rules[0].http.paths[0].pathType: Required value"]
        );
    }
}
