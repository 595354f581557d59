//! CustomResourceDefinitions. Source: apiextensions registry/customresourcedefinition/tableconvertor.

use flyball_api::time::UnixMs;
use serde_json::Value;

use super::builtin::name;
use super::column::{Column, POD};
use super::text;
use crate::custom::compile::is_true;

pub(super) static COLUMNS: [Column; 8] = [
    Column::NAME,
    Column::text("Scope").meaning("Cluster/Namespaced"),
    Column::text("Versions").meaning("Served versions"),
    Column::date("Created At").field(POD, &["metadata", "creationTimestamp"]),
    Column::text("Group").meaning("API group").wide(),
    Column::text("Kind").meaning("CustomResource kind").wide(),
    Column::text("ShortNames").meaning("Short names").wide(),
    Column::boolean("Established")
        .meaning("Established status")
        .wide(),
];

pub(super) fn cells(object: &Value, _now_ms: UnixMs) -> Vec<Value> {
    let spec = &object["spec"];
    let all = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let mut versions: Vec<String> = all(&spec["versions"])
        .iter()
        .filter(|version| version["served"] == true)
        .map(|version| {
            let mark = if version["storage"] == true {
                "(storage)"
            } else {
                ""
            };
            format!("{}{mark}", version["name"].as_str().unwrap_or_default())
        })
        .collect();
    versions.sort();

    let short: Vec<String> = all(&spec["names"]["shortNames"])
        .iter()
        .filter_map(|name| name.as_str().map(str::to_owned))
        .collect();

    vec![
        name(object),
        text(object, &["spec", "scope"]).into(),
        versions.join(",").into(),
        text(object, &["metadata", "creationTimestamp"]).into(),
        text(object, &["spec", "group"]).into(),
        text(object, &["spec", "names", "kind"]).into(),
        short.join(",").into(),
        is_true(object, "Established").into(),
    ]
}
