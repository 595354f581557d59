//! Prints objects as Go does: the fields of a struct in the order of their declaration, the keys of
//! a map by name. This is visible where upstream quotes an object, and where the first of several
//! errors is reported.

use serde_json::Value;

use super::go_type::GoType;
use crate::schema::node::Node;

/// `value`, whose type is at `node`, as JSON in Go's order.
pub fn text(node: Option<Node<'_>>, value: &Value) -> String {
    let mut out = String::new();
    write(node, value, &mut out);
    escaped(&out)
}

/// Escapes the characters that Go escapes for HTML. They occur only in strings.
fn escaped(json: &str) -> String {
    json.replace('<', "\\u003c")
        .replace('>', "\\u003e")
        .replace('&', "\\u0026")
}

fn write(node: Option<Node<'_>>, value: &Value, out: &mut String) {
    match value {
        Value::Object(object) => {
            out.push('{');
            let declared = node.and_then(Node::go).map(GoType::fields);
            let is_declared = |name: &str| {
                declared.is_some_and(|fields| fields.iter().any(|field| field.name == name))
            };
            let first = declared
                .into_iter()
                .flatten()
                .filter_map(|field| object.get_key_value(field.name));
            let others = object.iter().filter(|(name, _)| !is_declared(name));

            for (index, (name, value)) in first.chain(others).enumerate() {
                if index > 0 {
                    out.push(',');
                }
                out.push_str(&Value::from(name.as_str()).to_string());
                out.push(':');
                let inner = node.and_then(|node| node.field(name).or_else(|| node.value()));
                write(inner, value, out);
            }
            out.push('}');
        }
        Value::Array(items) => {
            out.push('[');
            for (index, item) in items.iter().enumerate() {
                if index > 0 {
                    out.push(',');
                }
                write(node.and_then(Node::element), item, out);
            }
            out.push(']');
        }
        scalar => out.push_str(&scalar.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::schema::{Gvk, Schema};

    #[test]
    fn fields_are_in_the_order_of_their_declaration_and_keys_sorted() {
        let object = json!({
            "apiVersion": "apps/v1", "kind": "DaemonSet",
            "metadata": {"annotations": {"b": "1", "a": "2"}, "name": "x"},
            "spec": {
                "minReadySeconds": 1, "unknown": 1,
                "template": {"spec": {"containers": [{"image": "i", "name": "c"}]}},
            },
        });
        let node = Schema::builtin().kind(Gvk::new("apps", "v1", "DaemonSet"));
        assert_eq!(
            text(node, &object),
            r#"{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"x","annotations":{"a":"2","b":"1"}},"spec":{"template":{"spec":{"containers":[{"name":"c","image":"i"}]}},"minReadySeconds":1,"unknown":1}}"#
        );
        assert_eq!(text(None, &object), object.to_string());
        assert_eq!(text(None, &json!("<&>")), r#""\u003c\u0026\u003e""#);
    }
}
