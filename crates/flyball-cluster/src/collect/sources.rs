//! Reads the MetricSources of a namespace, if one of its autoscalers can use them.

use flyball_client::path::collection;
use flyball_explain::doctor::apis::Api;
use flyball_explain::input::bundle::Bundle;
use flyball_series::source::{GROUP, PLURAL, VERSION};
use serde_json::Value;

use crate::client::Cluster;

/// Without their definition, or without the permission, there are none.
pub(crate) async fn of_namespace(
    cluster: &Cluster,
    namespace: &str,
    are_wanted: bool,
) -> Vec<Value> {
    if !are_wanted {
        return Vec::new();
    }
    let list = cluster
        .read(&collection(GROUP, VERSION, namespace, PLURAL))
        .await;
    Bundle::new(list.ok()).objects().cloned().collect()
}

/// Whether an autoscaler has other metrics than cpu and memory.
pub(crate) fn can_serve(autoscaler: &Value) -> bool {
    Api::Custom.is_read_by(autoscaler) || Api::External.is_read_by(autoscaler)
}

/// Whether an autoscaler can need a source, for a metric or for an option.
pub(super) fn may_use(autoscaler: &Value) -> bool {
    can_serve(autoscaler) || uses_flyball(autoscaler)
}

/// Whether it is a twin, has an option, or was written by Flyball.
pub(crate) fn uses_flyball(autoscaler: &Value) -> bool {
    let metadata = &autoscaler["metadata"];
    let parts = [
        &autoscaler["apiVersion"],
        &metadata["annotations"],
        &metadata["managedFields"],
    ];
    parts
        .iter()
        .any(|part| part.to_string().contains("flyball"))
}

/// The sources that have a metric with the name of one of the autoscaler's.
pub(super) fn named_by<'s>(sources: &'s [Value], autoscaler: &Value) -> Vec<&'s Value> {
    let names = metrics(autoscaler).flat_map(|metric| {
        ["pods", "object", "external"].map(|kind| &metric[kind]["metric"]["name"])
    });
    let names: Vec<_> = names.collect();
    let is_named = |source: &&Value| metrics(source).any(|metric| names.contains(&&metric["name"]));
    sources.iter().filter(is_named).collect()
}

fn metrics(object: &Value) -> impl Iterator<Item = &Value> {
    object["spec"]["metrics"].as_array().into_iter().flatten()
}
