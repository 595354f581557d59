//! JSON patch and merge patch: what the server adds to the library.

use serde_json::{Value, json};

use crate::patch::{PatchError, json};

fn apply(mut document: Value, patch: &Value) -> Result<Value, PatchError> {
    json::apply(&mut document, patch)?;
    Ok(document)
}

#[test]
fn operations_apply_in_order_and_an_absent_field_counts_as_null() {
    let document = json!({"spec": {"replicas": 1, "args": ["a", "b"]}, "labels": {"a/b": "x"}});
    let patch = json!([
        {"op": "test", "path": "/spec/replicas", "value": 1},
        {"op": "test", "path": "/spec/absent", "value": null},
        {"op": "replace", "path": "/spec/replicas", "value": 5},
        {"op": "add", "path": "/spec/args/-", "value": "c"},
        {"op": "remove", "path": "/labels/a~1b"},
        {"op": "copy", "from": "/spec/replicas", "path": "/spec/copied"},
        {"op": "move", "from": "/spec/copied", "path": "/spec/moved"},
        {"op": "replace", "path": "/spec/fresh", "value": 2},
        {"op": "copy", "from": "/spec/absent", "path": "/spec/empty"},
    ]);
    let spec =
        json!({"replicas": 5, "args": ["a", "b", "c"], "moved": 5, "fresh": 2, "empty": null});
    assert_eq!(
        apply(document, &patch),
        Ok(json!({"spec": spec, "labels": {}}))
    );
}

#[test]
fn a_patch_that_is_no_patch_is_a_bad_request_and_one_that_does_not_fit_is_not_processed() {
    for patch in [json!({"spec": 1}), json!(["x"]), json!(5)] {
        let got = apply(json!({}), &patch);
        assert!(matches!(got, Err(PatchError::BadRequest(_))), "{patch}");
    }
    for patch in [
        json!([null]),
        json!([{"op": "jump", "path": "/a"}]),
        json!([{"op": "remove", "path": "/a"}]),
        json!([{"op": "add", "path": "/a/b", "value": 1}]),
        json!([{"op": "test", "path": "/c", "value": 1}]),
    ] {
        let got = apply(json!({"c": 2}), &patch);
        assert!(matches!(got, Err(PatchError::Unprocessable(_))), "{patch}");
    }
    let got = json::merge(&mut json!({}), &json!([1]));
    assert!(matches!(got, Err(PatchError::BadRequest(_))));
}

#[test]
fn members_that_no_operation_has_are_named() {
    let patch = json!([{"op": "add", "path": "/a", "value": 1}, {"ops": 1}]);
    assert_eq!(
        json::unknown_members(&patch),
        [r#"unknown field "[1].ops""#]
    );
}

#[test]
fn what_one_patch_may_copy_is_bounded() {
    let patch = vec![json!({"op": "copy", "from": "/a", "path": "/a/-"}); 64];
    let got = apply(json!({"a": ["x"]}), &patch.into());
    assert!(matches!(got, Err(PatchError::Unprocessable(_))));
}

#[test]
fn ten_thousand_operations_are_the_most() {
    let one = json!({"op": "add", "path": "/a", "value": 1});
    let patch = |count: usize| Value::Array(vec![one.clone(); count]);
    assert_eq!(apply(json!({}), &patch(10_000)), Ok(json!({"a": 1})));
    let got = apply(json!({}), &patch(10_001));
    assert!(matches!(got, Err(PatchError::TooLarge { .. })));
}
