//! The requests of `flyball timeline` for events.

use flyball_api::object;
use flyball_client::path::{collection, with_query};
use serde_json::Value;

use crate::client::{Cluster, ClusterError};

/// Returns all events about objects with the namespace and name of this autoscaler.
pub async fn events_of_autoscaler(
    cluster: &Cluster,
    hpa: &Value,
) -> Result<Vec<Value>, ClusterError> {
    let namespace = hpa["metadata"]["namespace"].as_str().unwrap_or_default();
    let fields = format!("involvedObject.name={}", object::name(hpa));
    let path = collection("", "v1", namespace, "events");

    let list = cluster
        .read(&with_query(path, &[("fieldSelector", &fields)]))
        .await?;
    Ok(list["items"].as_array().cloned().unwrap_or_default())
}

/// Returns the events of the type Warning for which `is_wanted` is true.
pub async fn warnings_of_namespace(
    cluster: &Cluster,
    namespace: &str,
    is_wanted: impl Fn(&Value) -> bool,
) -> Result<Vec<Value>, ClusterError> {
    let path = collection("", "v1", namespace, "events");
    let path = with_query(path, &[("fieldSelector", "type=Warning")]);

    let mut wanted = Vec::new();
    let take = |list: &Value| {
        let events = list["items"].as_array().into_iter().flatten();
        wanted.extend(events.filter(|event| is_wanted(event)).cloned());
    };
    cluster.pages(&path, take).await?;
    Ok(wanted)
}
