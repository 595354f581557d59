//! Validates a LabelSelector in an object. Source: apimachinery meta/v1 validation
//! `ValidateLabelSelector`.

use flyball_api::field::{BadValue, FieldError, FieldPath};
use flyball_api::name;
use serde_json::Value;

use crate::schema::{Gvk, Schema, order, zero};
use crate::{field, metadata};

/// An error for the whole selector at `path`, with its value as Go prints it.
pub(crate) fn invalid(path: &str, selector: &Value, detail: &str) -> FieldError {
    const HOLDER: Gvk<'static> = Gvk::new("apps", "v1", "Deployment");
    let holder = Schema::builtin().kind(HOLDER);
    let node = holder.and_then(|node| node.field("spec")?.field("selector"));
    let mut shown = selector.clone();
    if let Some(node) = node {
        zero::omit(node, &mut shown, zero::Zeros::All);
        zero::write(node, &mut shown);
    }
    let text = BadValue::JsonText(order::text(node, &shown));
    FieldError::invalid(&FieldPath::new(path), text, detail)
}

/// The problems of the selector at `path`.
pub(crate) fn validate(path: &str, selector: &Value) -> Vec<FieldError> {
    let labels = format!("{path}.matchLabels");
    let mut errors = metadata::labels(&labels, selector.get("matchLabels"));
    let list = selector.get("matchExpressions").and_then(Value::as_array);
    for (index, one) in list.into_iter().flatten().enumerate() {
        errors.extend(requirement(
            &format!("{path}.matchExpressions[{index}]"),
            one,
        ));
    }
    errors
}

fn requirement(path: &str, one: &Value) -> Vec<FieldError> {
    let text = |field: &str| one.get(field).and_then(Value::as_str).unwrap_or_default();
    let values = one.get("values").and_then(Value::as_array);
    let values = values.map_or(&[][..], Vec::as_slice);

    let mut errors = Vec::new();
    match text("operator") {
        "In" | "NotIn" if values.is_empty() => errors.push(field::required(
            format!("{path}.values"),
            "must be specified when `operator` is 'In' or 'NotIn'",
        )),
        "Exists" | "DoesNotExist" if !values.is_empty() => errors.push(field::forbidden(
            format!("{path}.values"),
            "may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
        )),
        "In" | "NotIn" | "Exists" | "DoesNotExist" => {}
        other => errors.push(field::invalid(
            format!("{path}.operator"),
            other,
            "not a valid selector operator",
        )),
    }

    let key = text("key");
    let problems = name::label_key(key).into_iter();
    errors.extend(problems.map(|why| field::invalid(format!("{path}.key"), key, why)));

    for (index, value) in values.iter().filter_map(Value::as_str).enumerate() {
        let problems = name::label_value(value).into_iter();
        let at = format!("{path}.values[{index}]");
        errors.extend(problems.map(|why| field::invalid(&at, value, why)));
    }
    errors
}
