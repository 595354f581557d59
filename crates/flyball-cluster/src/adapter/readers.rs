//! Reads what decides about the requests of autoscalers for custom metrics.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::object;
use flyball_api::target::{group, serving_group};
use flyball_client::object_kinds::read_kinds;
use flyball_client::path::{collection, segment, with_query};
use flyball_manifest::adapter::kinds::Kinds;
use serde_json::Value;

use crate::client::{Cluster, ClusterError};
use crate::collect::{self, sources};

/// The autoscalers and the MetricSources of one namespace, or of all.
pub async fn autoscalers_and_sources(
    cluster: &Cluster,
    namespace: Option<&str>,
) -> Result<Vec<Value>, ClusterError> {
    let mut objects = collect::all_autoscalers::autoscalers(cluster, namespace).await?;
    let are_wanted = objects.iter().any(sources::can_serve);

    objects.extend(sources::of_namespace(cluster, namespace.unwrap_or_default(), are_wanted).await);
    Ok(objects)
}

/// The kinds of objects that a metric can describe.
pub async fn object_kinds(cluster: &Cluster) -> Result<Kinds, ClusterError> {
    Ok(read_kinds(&cluster.client).await?)
}

/// The names of the pods of an autoscaler's target.
pub async fn target_pods(
    cluster: &Cluster,
    hpa: &HorizontalPodAutoscaler,
) -> Result<Vec<String>, ClusterError> {
    let selector = pod_selector(cluster, hpa).await?;
    if selector.is_empty() {
        return Err(ClusterError::Missing(
            "the target has no selector".to_owned(),
        ));
    }

    let pods = collection("", "v1", &hpa.metadata.namespace, "pods");
    let list = cluster
        .read(&with_query(pods, &[("labelSelector", &selector)]))
        .await?;
    let pods = list["items"].as_array().into_iter().flatten();
    Ok(pods.map(|pod| object::name(pod).to_owned()).collect())
}

pub(super) async fn pod_selector(
    cluster: &Cluster,
    hpa: &HorizontalPodAutoscaler,
) -> Result<String, ClusterError> {
    let target = &hpa.spec.scale_target_ref;
    let group = serving_group(group(&target.api_version), &target.kind);
    let kind = cluster.mapping(group, &target.kind).await?;
    let kind =
        kind.ok_or_else(|| ClusterError::Missing(format!("there is no kind {}", target.kind)))?;

    let all = collection(
        &kind.group,
        &kind.version,
        &hpa.metadata.namespace,
        &kind.resource,
    );
    let scale = cluster
        .read(&format!("{all}/{}/scale", segment(&target.name)))
        .await?;
    Ok(scale["status"]["selector"]
        .as_str()
        .unwrap_or_default()
        .to_owned())
}
