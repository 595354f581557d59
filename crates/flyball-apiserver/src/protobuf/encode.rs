//! Objects in protobuf, for Go clients of the metrics APIs. The bytes equal those of upstream's
//! serializer: a field that is not a pointer in Go is written even if it is empty. Source:
//! apimachinery runtime/serializer/protobuf and the generated marshallers.

use flyball_api::duration::parse_millis;
use serde_json::{Map, Value};

use super::{MAGIC, message_name, messages};

/// Encodes `object`; `None` if its type has no message, or if it does not have the form of its type.
pub(crate) fn encode(object: &Value) -> Option<Vec<u8>> {
    let api_version = object["apiVersion"].as_str()?;
    let kind = object["kind"].as_str()?;
    let raw = message(&message_name(api_version, kind), object)?;
    let mut type_meta = Vec::new();
    bytes(&mut type_meta, 1, api_version.as_bytes());
    bytes(&mut type_meta, 2, kind.as_bytes());
    let mut body = MAGIC.to_vec();
    bytes(&mut body, 1, &type_meta);
    bytes(&mut body, 2, &raw);
    // Upstream writes neither the encoding nor the type of the content.
    bytes(&mut body, 3, b"");
    bytes(&mut body, 4, b"");
    Some(body)
}

fn message(name: &str, value: &Value) -> Option<Vec<u8>> {
    match name {
        "Quantity" => {
            let mut body = Vec::new();
            bytes(&mut body, 1, value.as_str()?.as_bytes());
            Some(body)
        }
        "Time" => time(value),
        "Duration" => duration(value),
        // No protobuf response contains one.
        "MicroTime" | "IntOrString" | "RawExtension" | "FieldsV1" => None,
        _ => fields(name, value),
    }
}

/// The body of a message whose JSON is an object of its fields.
fn fields(name: &str, object: &Value) -> Option<Vec<u8>> {
    let empty = Map::new();
    let source = if object.is_null() {
        &empty
    } else {
        object.as_object()?
    };
    let mut body = Vec::new();
    for (number, field) in messages().get(name)? {
        let mut words = field.split(' ');
        let name = words.next()?;
        let kind = words.next()?;
        let is_pointer = words.next().is_none();
        match source.get(name).filter(|value| !value.is_null()) {
            None if is_pointer || kind.starts_with(['[', '{']) => {}
            None => put(&mut body, *number, kind, &Value::Null)?,
            Some(value) => put(&mut body, *number, kind, value)?,
        }
    }
    Some(body)
}

/// Writes one field; null is the empty value of its kind.
fn put(body: &mut Vec<u8>, number: u32, kind: &str, value: &Value) -> Option<()> {
    if let Some(item) = kind.strip_prefix("[]") {
        for value in value.as_array()? {
            put(body, number, item, value)?;
        }
    } else if let Some(item) = kind.strip_prefix("{}") {
        // In the order of the keys, as upstream writes maps.
        for (key, value) in value.as_object()? {
            let mut entry = Vec::new();
            bytes(&mut entry, 1, key.as_bytes());
            put(&mut entry, 2, item, value)?;
            bytes(body, number, &entry);
        }
    } else if let Some(name) = kind.strip_prefix("m:") {
        bytes(body, number, &message(name, value)?);
    } else {
        match (kind, value) {
            ("s", Value::Null) => bytes(body, number, b""),
            ("s", Value::String(text)) => bytes(body, number, text.as_bytes()),
            ("i" | "b", Value::Null) => varint_field(body, number, 0),
            ("i", Value::Number(_)) => varint_field(body, number, value.as_i64()?.cast_unsigned()),
            ("b", Value::Bool(flag)) => varint_field(body, number, u64::from(*flag)),
            _ => return None,
        }
    }

    Some(())
}

/// Encodes a time, which is missing or an RFC 3339 text.
fn time(value: &Value) -> Option<Vec<u8>> {
    let mut body = Vec::new();
    if !value.is_null() {
        let stamp: jiff::Timestamp = value.as_str()?.parse().ok()?;
        let nanoseconds = i64::from(stamp.subsec_nanosecond());
        varint_field(&mut body, 1, stamp.as_second().cast_unsigned());
        varint_field(&mut body, 2, nanoseconds.cast_unsigned());
    }
    Some(body)
}

/// Encodes a duration, which is text in Go's format.
fn duration(value: &Value) -> Option<Vec<u8>> {
    let nanoseconds = parse_millis(value.as_str()?).ok()?.checked_mul(1_000_000)?;
    let mut body = Vec::new();
    varint_field(&mut body, 1, nanoseconds.cast_unsigned());
    Some(body)
}

fn varint_field(body: &mut Vec<u8>, number: u32, value: u64) {
    varint(body, u64::from(number) << 3);
    varint(body, value);
}

fn bytes(body: &mut Vec<u8>, number: u32, value: &[u8]) {
    varint(body, (u64::from(number) << 3) | 2);
    varint(body, value.len() as u64);
    body.extend_from_slice(value);
}

fn varint(body: &mut Vec<u8>, mut value: u64) {
    while value >= 0x80 {
        body.push((value & 0x7f) as u8 | 0x80);
        value >>= 7;
    }
    body.push(value as u8);
}
