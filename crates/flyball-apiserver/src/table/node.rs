//! Nodes.

use std::collections::BTreeSet;

use flyball_api::time::UnixMs;
use flyball_manifest::schema::Gvk;
use serde_json::Value;

use super::builtin::name;
use super::column::Column;
use super::{age, at, list, text};

const NODE: Gvk<'static> = Gvk::new("", "v1", "Node");

pub(super) static COLUMNS: [Column; 10] = [
    Column::NAME,
    Column::text("Status").meaning("The status of the node"),
    Column::text("Roles").meaning("The roles of the node"),
    Column::AGE,
    Column::text("Version").field(NODE, &["status", "nodeInfo", "kubeletVersion"]),
    Column::text("Internal-IP")
        .field(NODE, &["status", "addresses"])
        .wide(),
    Column::text("External-IP")
        .field(NODE, &["status", "addresses"])
        .wide(),
    Column::text("OS-Image")
        .field(NODE, &["status", "nodeInfo", "osImage"])
        .wide(),
    Column::text("Kernel-Version")
        .field(NODE, &["status", "nodeInfo", "kernelVersion"])
        .wide(),
    Column::text("Container-Runtime")
        .field(NODE, &["status", "nodeInfo", "containerRuntimeVersion"])
        .wide(),
];

/// Upstream: printers/internalversion `printNode`.
pub(super) fn cells(node: &Value, now_ms: UnixMs) -> Vec<Value> {
    let info = |field| text(node, &["status", "nodeInfo", field]);
    let or_unknown = |text: &str| if text.is_empty() { "<unknown>" } else { text }.to_owned();
    let mut kernel = or_unknown(info("kernelVersion"));
    let architecture = info("architecture");
    if !architecture.is_empty() {
        kernel = format!("{kernel} ({architecture})");
    }
    vec![
        name(node),
        status(node).into(),
        roles(node).into(),
        age::of(node, now_ms),
        info("kubeletVersion").into(),
        address(node, "InternalIP").into(),
        address(node, "ExternalIP").into(),
        or_unknown(info("osImage")).into(),
        kernel.into(),
        or_unknown(info("containerRuntimeVersion")).into(),
    ]
}

fn status(node: &Value) -> String {
    let mut conditions = list(node, &["status", "conditions"]).iter();
    let ready = conditions.rfind(|condition| condition["type"] == "Ready");
    let status = match ready {
        Some(ready) if ready["status"] == "True" => "Ready",
        Some(_) => "NotReady",
        None => "Unknown",
    };
    let is_closed = *at(node, &["spec", "unschedulable"]) == true;
    let closed = if is_closed { ",SchedulingDisabled" } else { "" };
    format!("{status}{closed}")
}

/// Upstream: `findNodeRoles`.
fn roles(node: &Value) -> String {
    let labels = at(node, &["metadata", "labels"]).as_object();
    let role = |(label, value): (&String, &Value)| match label.as_str() {
        "kubernetes.io/role" => value.as_str().map(str::to_owned),
        label => label
            .strip_prefix("node-role.kubernetes.io/")
            .map(str::to_owned),
    };
    let roles = labels.into_iter().flatten().filter_map(role);
    let roles: BTreeSet<String> = roles.filter(|role| !role.is_empty()).collect();
    if roles.is_empty() {
        return "<none>".to_owned();
    }
    roles.into_iter().collect::<Vec<_>>().join(",")
}

fn address<'n>(node: &'n Value, kind: &str) -> &'n str {
    let mut addresses = list(node, &["status", "addresses"]).iter();
    let found = addresses.find(|address| address["type"] == kind);
    found.map_or("<none>", |found| text(found, &["address"]))
}
