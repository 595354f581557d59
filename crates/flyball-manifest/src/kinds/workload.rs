//! Validates the fields that Deployment, ReplicaSet and StatefulSet have in common: the replica
//! count, the selector, and the template, whose labels must match the selector. Source: apps
//! validation `ValidateDeploymentSpec`, `ValidateReplicaSetSpec`, `ValidateStatefulSetSpec`.

use flyball_api::field::FieldError;
use flyball_api::selector::{LabelSelector, Selector};
use serde_json::{Map, Value};

use super::{label_selector, pod_spec};
use crate::field;
use crate::nested::nested;

/// The problem of a negative number at `spec.<field>`.
pub fn nonnegative(object: &Value, field: &str) -> Option<FieldError> {
    let value = object
        .get("spec")?
        .get(field)?
        .as_i64()
        .filter(|value| *value < 0)?;
    Some(field::invalid(
        format!("spec.{field}"),
        value,
        "must be greater than or equal to 0",
    ))
}

/// The problems of `spec.replicas`, `spec.minReadySeconds`, `spec.selector` and `spec.template`.
/// `owner` is the name of the kind in the message for an empty selector.
pub fn validate(object: &Value, owner: &str) -> Vec<FieldError> {
    let mut errors: Vec<FieldError> = ["replicas", "minReadySeconds"]
        .into_iter()
        .filter_map(|field| nonnegative(object, field))
        .collect();
    if given_selector(object).is_none() {
        errors.push(field::required("spec.selector", ""));
    }
    errors.extend(selector(object, owner));
    let unreadable = given_selector(object).filter(|selector| compiled(selector).is_none());
    if let Some(unreadable) = unreadable {
        let detail = match owner {
            "statefulset" => "",
            _ => "invalid label selector",
        };
        errors.push(label_selector::invalid("spec.selector", unreadable, detail));
        return errors;
    }
    errors.extend(template(object));
    errors.extend(deadline(object, owner));
    errors
}

/// The problem of a template with `activeDeadlineSeconds`. The message has the kind that creates
/// the pods.
fn deadline(object: &Value, owner: &str) -> Option<FieldError> {
    nested(object, "/spec/template/spec/activeDeadlineSeconds")?;
    let kind = if owner == "statefulset" {
        "StatefulSet"
    } else {
        "ReplicaSet"
    };
    Some(field::forbidden(
        "spec.template.spec.activeDeadlineSeconds",
        format!("activeDeadlineSeconds in {kind} is not Supported"),
    ))
}

/// The selector of a workload, `None` if it has none.
fn given_selector(object: &Value) -> Option<&Value> {
    nested(object, "/spec/selector").filter(|selector| selector.is_object())
}

/// The problems of `spec.selector`, if it is set.
pub fn selector(object: &Value, owner: &str) -> Vec<FieldError> {
    match given_selector(object) {
        None => Vec::new(),
        Some(selector) if is_empty(selector) => {
            let detail = format!("empty selector is invalid for {owner}");
            vec![label_selector::invalid("spec.selector", selector, &detail)]
        }
        Some(selector) => label_selector::validate("spec.selector", selector),
    }
}

fn is_empty(selector: &Value) -> bool {
    let labels = selector
        .get("matchLabels")
        .and_then(Value::as_object)
        .is_none_or(Map::is_empty);
    let list = selector
        .get("matchExpressions")
        .and_then(Value::as_array)
        .is_none_or(Vec::is_empty);
    labels && list
}

const LABELS: &str = "spec.template.metadata.labels";
const NO_MATCH: &str = "`selector` does not match template `labels`";

/// The problems of `spec.template`. Its labels must match the selector.
pub(crate) fn template(object: &Value) -> Vec<FieldError> {
    let selector = given_selector(object);
    let Some(template) = nested(object, "/spec/template") else {
        // Upstream's type then has an empty template.
        return vec![
            field::invalid(LABELS, Value::Null, NO_MATCH),
            field::required("spec.template.spec.containers", ""),
        ];
    };

    let labels = nested(template, "/metadata/labels")
        .cloned()
        .unwrap_or_default();
    let mut errors = Vec::new();
    // Without a selector, there is nothing to match.
    if selector.is_none_or(|selector| !is_empty(selector) && !matches(selector, &labels)) {
        errors.push(field::invalid(LABELS, labels.clone(), NO_MATCH));
    }
    errors.extend(pod_spec::of_template("spec.template", template));

    let policy = nested(template, "/spec/restartPolicy")
        .and_then(Value::as_str)
        .unwrap_or_default();
    if policy != "Always" {
        let path = "spec.template.spec.restartPolicy";
        errors.push(field::not_supported(path, policy, &["Always"]));
    }
    errors
}

/// Whether a set of labels matches a LabelSelector. True if the selector is invalid, because that
/// is reported separately.
fn matches(selector: &Value, labels: &Value) -> bool {
    compiled(selector).is_none_or(|selector| selector.matches_with(|key| labels.get(key)?.as_str()))
}

fn compiled(selector: &Value) -> Option<Selector> {
    let parsed: LabelSelector = serde_json::from_value(selector.clone()).ok()?;
    LabelSelector::compile(Some(&parsed)).ok()
}

/// The problem of a selector that was changed.
pub fn selector_is_immutable(object: &Value, old: &Value) -> Option<FieldError> {
    let new = nested(object, "/spec/selector");
    let old = nested(old, "/spec/selector");
    (new != old).then(|| {
        label_selector::invalid(
            "spec.selector",
            new.unwrap_or(&Value::Null),
            "field is immutable",
        )
    })
}
