//! Finds the workloads that a pod belongs to.

use flyball_api::json::{items, text};
use flyball_api::object;
use flyball_client::path::{collection, segment, with_query};
use serde_json::Value;

use crate::client::{Cluster, ClusterError};

/// An object that owns a pod, directly or through a ReplicaSet.
#[derive(Debug)]
pub struct PodOwner {
    /// The namespace of both.
    pub namespace: String,
    /// Its kind, such as `Deployment`.
    pub kind: String,
    /// Its name.
    pub name: String,
}

/// The owners of the pods with this name, in one namespace or in all.
///
/// # Errors
/// The pod or its ReplicaSet can't be read.
pub async fn owners_of_pod(
    cluster: &Cluster,
    namespace: Option<&str>,
    name: &str,
) -> Result<Vec<PodOwner>, ClusterError> {
    let pods = collection("", "v1", namespace.unwrap_or_default(), "pods");
    let selector = format!("metadata.name={name}");
    let list = cluster
        .read(&with_query(pods, &[("fieldSelector", &selector)]))
        .await?;

    let mut all = Vec::new();
    for owner in items(&list["items"]).flat_map(owners).collect::<Vec<_>>() {
        if owner.kind == "ReplicaSet" {
            let sets = collection("apps", "v1", &owner.namespace, "replicasets");
            let set = cluster
                .read(&format!("{sets}/{}", segment(&owner.name)))
                .await?;
            all.extend(owners(&set));
        }
        all.push(owner);
    }
    Ok(all)
}

fn owners(owned: &Value) -> impl Iterator<Item = PodOwner> {
    items(&owned["metadata"]["ownerReferences"]).map(|owner| PodOwner {
        namespace: object::namespace(owned).to_owned(),
        kind: text(&owner["kind"]).to_owned(),
        name: text(&owner["name"]).to_owned(),
    })
}
