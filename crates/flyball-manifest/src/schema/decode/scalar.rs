//! Single values: text, numbers, booleans, and the types with their own parser in Go (time, quantity, int-or-string).

use ::base64::Engine as _;
use ::base64::engine::general_purpose::STANDARD;
use flyball_api::go_text::quote;
use flyball_api::quantity::Quantity;
use flyball_api::time::Time;
use jiff::Timestamp;
use serde_json::{Number, Value};

use super::state::State;
use super::{Origin, base64};
use crate::schema::node::{Node, Shape};

/// The pattern in Go's error for an invalid time.
const RFC3339: &str = "2006-01-02T15:04:05Z07:00";
const RFC3339_MICRO: &str = "2006-01-02T15:04:05.000000Z07:00";

/// Converts `value`, a scalar, to the type at `node`. A value of a wrong type is recorded and
/// becomes null; a value that its type's own parser refuses is an error.
pub(super) fn read<'s, E: serde::de::Error>(
    node: Node<'s>,
    value: Value,
    state: &mut State<'s>,
) -> Result<Value, E> {
    match (node.shape(), value) {
        (Shape::Opaque, value) => Ok(value),
        (Shape::Quantity, value) => quantity(&value, state),
        (shape @ (Shape::Time | Shape::MicroTime), value) => time(shape, value, state),
        (Shape::String | Shape::IntOrString, Value::String(text)) => Ok(text.into()),
        // After a merge the value is parsed again from text, in which Go writes a whole number without a fraction.
        (Shape::IntOrString, Value::Number(number))
            if state.origin == Origin::Merged && number.is_f64() && is_whole(&number) =>
        {
            read(node, converted(Shape::Int64, &number), state)
        }
        (Shape::IntOrString, value) => match value.as_i64().map(i32::try_from) {
            Some(Ok(number)) => Ok(number.into()),
            _ => wrong_inside(&value, "int32", state),
        },
        (Shape::Boolean, Value::Bool(flag)) => Ok(flag.into()),
        (Shape::Bytes, Value::String(text)) => Ok(bytes(&text, state)),
        (Shape::Double, Value::Number(number)) => Ok(number.into()),
        (Shape::Int32, Value::Number(number)) if is_i32(&number) => Ok(number.into()),
        (Shape::Int64, Value::Number(number)) if number.is_i64() => Ok(number.into()),
        (shape @ (Shape::Int32 | Shape::Int64), Value::Number(number))
            if state.origin == Origin::Merged && is_whole(&number) =>
        {
            Ok(converted(shape, &number))
        }
        (shape, value) => {
            mismatch(node, shape, &value, state);
            Ok(Value::Null)
        }
    }
}

/// Records a value of the wrong type.
pub(super) fn mismatch<'s>(node: Node<'s>, shape: Shape, value: &Value, state: &mut State<'s>) {
    if state.origin == Origin::Merged {
        let kind = go_kind(value);
        state.inconvertible(match shape {
            Shape::Struct => format!("cannot restore struct from: {kind}"),
            Shape::Map => format!("cannot restore map from {kind}"),
            Shape::List | Shape::Bytes => format!("cannot restore slice from {kind}"),
            // Whole numbers were already converted to each other. Go does not convert them to text here.
            Shape::String | Shape::Int32 | Shape::Int64
                if kind == "int64" || kind == "float64" && shape != Shape::String =>
            {
                format!("cannot convert {kind} to {}", node.go_type())
            }
            _ => format!("unrecognized type: {}", node.go_kind()),
        });
        return;
    }
    let literal = match (shape, value) {
        (Shape::Int32 | Shape::Int64, Value::Number(number)) => format!("number {number}"),
        _ => json_kind(value).to_owned(),
    };
    state.mismatch(&literal, &node.go_type());
}

fn is_i32(number: &Number) -> bool {
    number
        .as_i64()
        .is_some_and(|value| i32::try_from(value).is_ok())
}

fn is_whole(number: &Number) -> bool {
    number.is_i64() || number.as_f64().is_some_and(|value| value.fract() == 0.0)
}

/// A whole number as Go converts it to an integer: if it is too large, its upper bits are lost.
fn converted(shape: Shape, number: &Number) -> Value {
    let wide = number
        .as_i64()
        .unwrap_or_else(|| number.as_f64().unwrap_or_default() as i64);
    match shape {
        Shape::Int32 => (wide as i32).into(),
        _ => wide.into(),
    }
}

fn quantity<E: serde::de::Error>(value: &Value, state: &mut State<'_>) -> Result<Value, E> {
    let text = match value {
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    match Quantity::parse(text.trim()) {
        Ok(quantity) => Ok(quantity.to_string().into()),
        Err(error) => state.fail(error.to_string()),
    }
}

fn time<E: serde::de::Error>(
    shape: Shape,
    value: Value,
    state: &mut State<'_>,
) -> Result<Value, E> {
    let Value::String(text) = value else {
        return wrong_inside(&value, "string", state);
    };
    let pattern = match shape {
        Shape::MicroTime => RFC3339_MICRO,
        _ => RFC3339,
    };
    // The API crate checks which notations Go accepts, but it keeps only milliseconds, and a MicroTime has more digits.
    match (Time::parse(&text), text.parse::<Timestamp>(), shape) {
        (Ok(_), Ok(instant), Shape::MicroTime) => Ok(format!("{instant:.6}").into()),
        (Ok(time), Ok(_), _) => Ok(time.to_string().into()),
        _ => {
            let quoted = quote(&text);
            state.fail(format!(
                "parsing time {quoted} as \"{pattern}\": cannot parse {quoted} as \"2006\""
            ))
        }
    }
}

fn bytes(text: &str, state: &mut State<'_>) -> Value {
    match base64::decode(text) {
        Ok(bytes) => STANDARD.encode(bytes).into(),
        Err(at) => {
            let why = format!("illegal base64 data at input byte {at}");
            state.inconvertible(match state.origin {
                Origin::Document => why,
                Origin::Merged => format!("error decoding from json: {why}"),
            });
            Value::Null
        }
    }
}

/// A type error inside a type with its own parser, which stops the decoding.
fn wrong_inside<E: serde::de::Error>(
    value: &Value,
    wanted: &str,
    state: &mut State<'_>,
) -> Result<Value, E> {
    let literal = match value {
        Value::Number(number) if wanted == "int32" => format!("number {number}"),
        other => json_kind(other).to_owned(),
    };
    let error = state.unmarshal_error(&literal, wanted);
    state.fail(error)
}

/// The name of a value's type in the errors of `encoding/json`.
pub fn json_kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "bool",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// The Go kind of a decoded value.
fn go_kind(value: &Value) -> &'static str {
    match value {
        Value::Number(number) if number.is_f64() => "float64",
        Value::Number(_) => "int64",
        Value::Array(_) => "slice",
        Value::Object(_) => "map",
        other => json_kind(other),
    }
}
