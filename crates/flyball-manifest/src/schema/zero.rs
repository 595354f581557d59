//! Go's zero values. A field that is not a pointer cannot be missing: if a client sets it to zero,
//! it counts as not set, and if nobody sets it, it is zero. Upstream stores Go values, so a
//! returned object lacks some of the fields that were sent, and has others that were not. Source:
//! encoding/json's `omitempty`, and the generated protobuf marshallers, for which an empty list
//! equals a missing one. Defaults are filled in between the two steps.

use serde_json::{Map, Value};

use super::go_type::GoField;
use crate::schema::node::{Node, Shape};

/// Which zero values are left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Zeros {
    /// Only scalars: they are lost when an object is decoded.
    Scalars,
    /// Also empty lists and maps: they are lost when an object is stored.
    All,
}

/// Removes the fields of `value` that its type at `node` cannot distinguish from missing ones.
pub fn omit(node: Node<'_>, value: &mut Value, zeros: Zeros) {
    let each = |node, value: &mut Value| omit(node, value, zeros);
    if inside(node, value, each) {
        return;
    }
    let (Some(go), Some(object)) = (node.go(), value.as_object_mut()) else {
        return;
    };
    for field in go.fields() {
        let Some(value) = object.get_mut(field.name) else {
            continue;
        };
        let Some(node) = node.field(field.name) else {
            continue;
        };

        omit(node, value, zeros);
        let is_kept = field.is_pointer || field.is_always_written;
        if !is_kept && is_zero(node.shape(), value, zeros) {
            object.remove(field.name);
        }
    }
}

/// Adds the fields to `value` that its type at `node` always writes.
pub fn write(node: Node<'_>, value: &mut Value) {
    if inside(node, value, write) {
        return;
    }
    let (Some(go), Some(object)) = (node.go(), value.as_object_mut()) else {
        return;
    };
    for field in go.fields() {
        let Some(node) = node.field(field.name) else {
            continue;
        };
        match object.get_mut(field.name) {
            Some(value) => write(node, value),
            None => {
                if let Some(mut zero) = written_zero(field, node.shape()) {
                    write(node, &mut zero);
                    object.insert(field.name.to_owned(), zero);
                }
            }
        }
    }
}

/// Calls `each` for the elements of a list or a map; returns false if `value` is neither.
fn inside<'n>(node: Node<'n>, value: &mut Value, each: impl Fn(Node<'n>, &mut Value)) -> bool {
    match (node.shape(), value) {
        (Shape::List, Value::Array(items)) => {
            if let Some(node) = node.element() {
                for item in items {
                    each(node, item);
                }
            }
            true
        }
        (Shape::Map, Value::Object(object)) => {
            if let Some(node) = node.value() {
                for item in object.values_mut() {
                    each(node, item);
                }
            }
            true
        }
        _ => false,
    }
}

fn is_zero(shape: Shape, value: &Value, zeros: Zeros) -> bool {
    match (shape, value) {
        (Shape::String | Shape::Bytes, Value::String(text)) => text.is_empty(),
        (Shape::Int32 | Shape::Int64 | Shape::IntOrString, Value::Number(number)) => {
            number.as_i64() == Some(0)
        }
        (Shape::Double, Value::Number(number)) => number.as_f64() == Some(0.0),
        (Shape::Boolean, Value::Bool(flag)) => !flag,
        (Shape::List, Value::Array(items)) => zeros == Zeros::All && items.is_empty(),
        (Shape::Map, Value::Object(object)) => zeros == Zeros::All && object.is_empty(),
        _ => false,
    }
}

/// The written value of a field that is not set; `None` if it is left out.
fn written_zero(field: &GoField, shape: Shape) -> Option<Value> {
    if field.is_pointer {
        return field.is_always_written.then_some(Value::Null);
    }
    match shape {
        // `omitempty` does not leave out structs, and these are structs.
        Shape::Struct => return Some(Value::Object(Map::new())),
        Shape::Time | Shape::MicroTime => return Some(Value::Null),
        Shape::Quantity => return Some("0".into()),
        Shape::IntOrString => return Some(0.into()),
        _ if !field.is_always_written => return None,
        _ => {}
    }
    Some(match shape {
        Shape::String => "".into(),
        Shape::Int32 | Shape::Int64 | Shape::Double => 0.into(),
        Shape::Boolean => false.into(),
        _ => Value::Null,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::schema::{Gvk, Schema};

    fn node(group: &str, kind: &str) -> Node<'static> {
        Schema::builtin()
            .kind(Gvk::new(group, "v1", kind))
            .expect("a built-in kind")
    }

    #[test]
    fn zero_values_are_left_out_unless_the_field_is_a_pointer() {
        let mut object = json!({"spec": {
            "replicas": 0, "paused": false, "minReadySeconds": 0,
            "template": {"metadata": {"labels": {}}, "spec": {"containers": [{"name": "", "image": ""}]}},
        }});
        omit(node("apps", "Deployment"), &mut object, Zeros::Scalars);
        let scalars = json!({"spec": {
            "replicas": 0,
            "template": {"metadata": {"labels": {}}, "spec": {"containers": [{"name": ""}]}},
        }});
        assert_eq!(object, scalars);
        omit(node("apps", "Deployment"), &mut object, Zeros::All);
        assert_eq!(object["spec"]["template"]["metadata"], json!({}));
    }

    #[test]
    fn empty_values_in_a_map_are_kept() {
        let mut object = json!({"data": {"a": ""}, "binaryData": {}});
        omit(node("", "ConfigMap"), &mut object, Zeros::All);
        assert_eq!(object, json!({"data": {"a": ""}}));
    }

    #[test]
    fn structs_and_times_and_fields_without_omitempty_are_always_written() {
        let mut object = json!({"metadata": {"name": "a"}});
        write(node("", "Event"), &mut object);
        assert_eq!(
            object,
            json!({
                "metadata": {"name": "a"}, "involvedObject": {}, "source": {}, "reportingComponent": "",
                "reportingInstance": "", "eventTime": null, "firstTimestamp": null, "lastTimestamp": null,
            })
        );
    }

    #[test]
    fn a_missing_list_without_omitempty_is_null() {
        let mut object = json!({"spec": {"template": {}}});
        write(node("", "ReplicationController"), &mut object);
        assert_eq!(
            object["spec"]["template"],
            json!({"metadata": {}, "spec": {"containers": null}})
        );
    }
}
