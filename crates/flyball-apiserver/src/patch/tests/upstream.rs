//! Compares patches with the results of the upstream libraries, see `fixtures/apimachinery`.

use serde_json::Value;

use super::strategic::deployment;
use crate::patch::{json, strategic};

const PATCHES: &str = include_str!("../../../../../fixtures/apimachinery/patches.jsonl");

/// Whether a patch follows RFC 6902. Go's library also accepts indices with a sign or a leading zero, and takes a value
/// that is missing for null.
fn is_standard(patch: &Value) -> bool {
    let text = patch.to_string();
    let mut operations = patch.as_array().into_iter().flatten();
    !["/-1", "/+1", "/01"]
        .iter()
        .any(|index| text.contains(index))
        && operations.all(|one| one["op"] != "replace" || one.get("value").is_some())
}

/// Go removes nulls from objects in a list of a merge patch. A null field means the same as a missing one.
fn without_nulls(mut value: Value) -> Value {
    match &mut value {
        Value::Object(fields) => {
            fields.retain(|_, inner| !inner.is_null());
            fields
                .values_mut()
                .for_each(|inner| *inner = without_nulls(inner.take()));
        }
        Value::Array(items) => items
            .iter_mut()
            .for_each(|item| *item = without_nulls(item.take())),
        _ => {}
    }
    value
}

#[test]
fn patches_end_as_they_do_upstream() {
    for line in PATCHES.lines() {
        let call: Value = serde_json::from_str(line).expect("a line is JSON");
        let mut document = call["document"].clone();
        let patch = &call["patch"];
        let error = call["error"].as_str();
        let result = call["result"].clone();
        match call["type"].as_str() {
            Some("strategic") => match strategic::apply(&document, patch, deployment()) {
                Ok(got) => assert_eq!((got, None), (result, error), "{line}"),
                Err(got) => assert_eq!(Some(got.to_string().as_str()), error, "{line}"),
            },
            Some("merge") => {
                assert_eq!(json::merge(&mut document, patch), Ok(()), "{line}");
                assert_eq!(without_nulls(document), without_nulls(result), "{line}");
            }
            Some("json") if is_standard(patch) => {
                let got = json::apply(&mut document, patch);
                assert_eq!(got.is_err(), error.is_some(), "{line}");
                if got.is_ok() {
                    assert_eq!(document, result, "{line}");
                }
            }
            _ => {}
        }
    }
}
