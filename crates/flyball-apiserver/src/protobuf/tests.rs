//! Bodies made by upstream's own serializer (apimachinery v0.37.2) with the JSON of the same
//! object: `vectors.txt` has one object on each line, first hexadecimal, then JSON; `answers.txt`
//! has those of the metrics APIs (k8s.io/metrics v0.37.2).

use super::*;

const VECTORS: &str = include_str!("vectors.txt");
const ANSWERS: &str = include_str!("answers.txt");

fn bytes(hex: &str) -> Vec<u8> {
    (0..hex.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap())
        .collect()
}

/// Go writes a missing list as null if the field is required; protobuf leaves it out.
fn without_nulls(value: &mut Value) {
    if let Value::Object(fields) = value {
        fields.retain(|_, field| !field.is_null());
        fields.values_mut().for_each(without_nulls);
    }
}

fn vectors() -> impl Iterator<Item = (Vec<u8>, Value)> {
    VECTORS.lines().map(|line| {
        let (hex, json) = line.split_once(' ').unwrap();
        let mut object = serde_json::from_str(json).unwrap();
        without_nulls(&mut object);
        (bytes(hex), object)
    })
}

#[test]
fn a_body_is_the_json_of_its_object() {
    for (body, json) in vectors() {
        assert_eq!(decode(&body).unwrap(), json);
    }
}

#[test]
fn an_answer_has_the_bytes_of_upstreams() {
    for line in ANSWERS.lines() {
        let (hex, json) = line.split_once(' ').unwrap();
        let object: Value = serde_json::from_str(json).unwrap();
        assert_eq!(encode(&object).unwrap(), bytes(hex), "{json}");
    }
}

#[test]
fn what_has_no_message_or_not_its_form_is_not_encoded() {
    let metrics = |window: &str| json!({"apiVersion": "metrics.k8s.io/v1beta1", "kind": "NodeMetrics", "window": window, "usage": {}});
    assert!(encode(&metrics("1m0s")).is_some());
    assert_eq!(encode(&metrics("soon")), None);
    assert_eq!(encode(&json!({"apiVersion": "v1", "kind": "Ghost"})), None);
    assert_eq!(encode(&json!({})), None);
}

#[test]
fn a_body_that_breaks_off_is_refused_or_shorter_but_never_a_panic() {
    for (body, _) in vectors() {
        for end in 0..body.len() {
            let _ = decode(&body[..end]);
        }
        for at in 0..body.len() {
            let mut wrong = body.clone();
            wrong[at] ^= 0xff;
            let _ = decode(&wrong);
        }
    }
}

#[test]
fn other_bodies_and_types_are_named() {
    assert_eq!(decode(b"{}"), Err(ProtobufError::Prefix));
    let unknown = [
        b"k8s\0".as_slice(),
        &[10, 7, 10, 2, b'v', b'1', 18, 1, b'X'],
    ]
    .concat();
    let expected = ProtobufError::UnknownType {
        api_version: "v1".to_owned(),
        kind: "X".to_owned(),
    };
    assert_eq!(decode(&unknown), Err(expected));
}
