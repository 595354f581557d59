//! Reads the Applications of Argo CD, and the Kustomizations and HelmReleases of Flux. They say from where an object is deployed.

use flyball_client::path::collection;
use serde_json::{Value, json};

use crate::client::Cluster;

const KINDS: [(&str, &str); 3] = [
    ("argoproj.io", "Application"),
    ("kustomize.toolkit.fluxcd.io", "Kustomization"),
    ("helm.toolkit.fluxcd.io", "HelmRelease"),
];

/// Those of all namespaces, without their status. A kind that can't be listed is left out: Argo CD often runs in another cluster.
pub async fn deployers(cluster: &Cluster) -> Vec<Value> {
    let mut all = Vec::new();
    for (group, kind) in KINDS {
        let Ok(Some(mapping)) = cluster.mapping(group, kind).await else {
            continue;
        };

        let each = |list: &Value| {
            all.extend(list["items"].as_array().into_iter().flatten().map(|item| {
                json!({
                    "apiVersion": format!("{group}/{}", mapping.version),
                    "kind": kind,
                    "metadata": item["metadata"],
                    "spec": item["spec"],
                })
            }));
        };
        let path = collection(group, &mapping.version, "", &mapping.resource);
        let _ = cluster.pages(&path, each).await;
    }
    all
}
