//! The request of `flyball timeline` in a cluster without Prometheus.

use flyball_api::object;
use flyball_controller::path::{collection, with_query};
use serde_json::Value;

use crate::{Cluster, ClusterError};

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
