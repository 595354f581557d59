//! Reads the flags of kube-controller-manager, where it runs as pods.

use flyball_api::json::items;
use flyball_client::path::{collection, with_query};
use flyball_hpa::shown::{CONTROLLER_LABEL, CONTROLLER_NAMESPACE, ControllerFlags};
use serde_json::Value;

use crate::client::Cluster;
use crate::collect::failure::in_time;

/// The flags as an object. Most providers hide these pods, and many users may not list them, so a failure only leaves the flags unknown.
pub async fn controller_flags(cluster: &Cluster) -> Option<Value> {
    let (label, value) = CONTROLLER_LABEL;
    let pods = collection("", "v1", CONTROLLER_NAMESPACE, "pods");
    let path = with_query(pods, &[("labelSelector", &format!("{label}={value}"))]);

    let list = in_time(cluster, cluster.get(&path)).await.ok()?;
    ControllerFlags::of(items(&list["items"])).object()
}
