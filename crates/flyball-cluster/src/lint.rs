//! Reads the autoscalers of a cluster and what the rules of `flyball lint` compare them with. A viewer's rights are enough.
//! It does not know the rules.

use std::fmt::Write as _;

use flyball_api::kinds::{self, Resource};
use flyball_client::path::{collection, with_query};
use flyball_explain::evidence::period::unused::has_period_annotation;
use flyball_explain::input::unread::unread_resource;
use serde_json::Value;

use crate::client::{Cluster, ClusterError};
use crate::controller_flags::controller_flags;
use crate::list;
use crate::quota_pods::QuotaPods;

/// What is read besides the autoscalers.
const RESOURCES: [Resource; 12] = [
    kinds::DEPLOYMENTS,
    kinds::STATEFUL_SETS,
    kinds::BUDGETS,
    kinds::LIMIT_RANGES,
    kinds::RESOURCE_QUOTAS,
    kinds::VOLUME_CLAIMS,
    kinds::VERTICAL_AUTOSCALERS,
    kinds::SCALED_OBJECTS,
    kinds::INTERCEPTOR_ROUTES,
    kinds::HTTP_SCALED_OBJECTS,
    kinds::METRIC_SOURCES,
    kinds::ROLLOUTS,
];

/// All objects of a namespace, or of the cluster, as JSON, one in each line.
///
/// # Errors
/// The autoscalers can't be listed. If another resource can't, a mark stands in for its objects, and `skipped` gets
/// its name and the reason.
pub async fn objects(
    cluster: &Cluster,
    namespace: Option<&str>,
    mut skipped: impl FnMut(&str, ClusterError),
) -> Result<Vec<u8>, ClusterError> {
    let mut items = String::new();
    let mut has_periods = false;
    let mut pods = QuotaPods::default();
    let add = |item| {
        pods.notice(&item);
        has_periods |= has_period_annotation(&item);
        let _ = writeln!(items, "{item}");
    };
    let mut failures = Vec::new();
    let skip = |resource, error| failures.push((resource, error));
    list::autoscalers(cluster, namespace, &RESOURCES, add, skip).await?;

    for (resource, error) in failures {
        if cluster.may_have(resource).await {
            let _ = writeln!(items, "{}", unread_resource(resource.short_name()));
            skipped(resource.short_name(), error);
        }
    }

    match pods.read(cluster).await {
        Ok(pods) => items.extend(pods.iter().map(|pod| pod.to_string() + "\n")),
        Err(error) => skipped("pods", error),
    }
    items.extend(
        controller_flags(cluster)
            .await
            .map(|it| it.to_string() + "\n"),
    );
    if has_periods && let Err(error) = add_events(cluster, namespace, &mut items).await {
        skipped("events", error);
    }
    Ok(items.into_bytes())
}

/// The events of autoscalers show whether an annotated sync period is in force.
async fn add_events(
    cluster: &Cluster,
    namespace: Option<&str>,
    items: &mut String,
) -> Result<(), ClusterError> {
    let all = collection("", "v1", namespace.unwrap_or_default(), "events");
    let path = with_query(
        all,
        &[(
            "fieldSelector",
            "involvedObject.kind=HorizontalPodAutoscaler",
        )],
    );

    let add = |page: &Value| {
        for event in flyball_api::list::objects(page.clone()) {
            let _ = writeln!(items, "{event}");
        }
    };
    cluster.pages(&path, add).await
}
