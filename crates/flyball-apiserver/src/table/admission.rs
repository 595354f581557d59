//! Admission policies and their bindings.

use flyball_api::time::UnixMs;
use serde_json::Value;

use super::builtin::name;
use super::column::Column;
use super::{age, list, text};

pub(super) static POLICY_COLUMNS: [Column; 4] = [
    Column::NAME,
    Column::integer("Validations").meaning(
        "Validations indicates the number of validation rules defined in this configuration",
    ),
    Column::text("ParamKind")
        .meaning("ParamKind specifies the kind of resources used to parameterize this policy"),
    Column::AGE,
];
pub(super) static BINDING_COLUMNS: [Column; 4] = [
    Column::NAME,
    Column::text("PolicyName")
        .meaning("PolicyName indicates the policy definition which the policy binding binded to"),
    Column::text("ParamRef")
        .meaning("ParamRef indicates the param resource which sets the configuration param"),
    Column::AGE,
];

pub(super) fn policy(object: &Value, now_ms: UnixMs) -> Vec<Value> {
    let param = match &object["spec"]["paramKind"] {
        Value::Null => "<unset>".to_owned(),
        kind => format!("{}/{}", text(kind, &["apiVersion"]), text(kind, &["kind"])),
    };
    vec![
        name(object),
        list(object, &["spec", "validations"]).len().into(),
        param.into(),
        age::of(object, now_ms),
    ]
}

pub(super) fn binding(object: &Value, now_ms: UnixMs) -> Vec<Value> {
    let param = &object["spec"]["paramRef"];
    let shown = match (text(param, &["namespace"]), text(param, &["name"])) {
        _ if param.is_null() => "<unset>".to_owned(),
        // Upstream prints the Go struct of a selector, with the addresses of its parts.
        (_, "") => "<unset>".to_owned(),
        ("", param) => format!("*/{param}"),
        (namespace, param) => format!("{namespace}/{param}"),
    };
    vec![
        name(object),
        text(object, &["spec", "policyName"]).into(),
        shown.into(),
        age::of(object, now_ms),
    ]
}
