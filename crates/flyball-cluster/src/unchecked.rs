//! What a command can't check in a cluster: KEDA's ScaledJobs, and the kinds that it could not list.

use flyball_api::kinds::TWINS;
use flyball_client::path::collection;
use flyball_explain::input::unread::{NotRead, SCALED_JOB, WhyNotRead};
use serde_json::Value;

use crate::client::{Cluster, ClusterError};

const KEDA: &str = "keda.sh";
const SCALED_JOBS: &str = "scaledjobs";

/// The ScaledJobs of a namespace or of the cluster; `None` if there are none.
pub async fn scaled_jobs(cluster: &Cluster, namespace: Option<&str>) -> Option<NotRead> {
    let path = collection(KEDA, "v1alpha1", namespace.unwrap_or_default(), SCALED_JOBS);

    let mut number = 0;
    let count = |page: &Value| number += page["items"].as_array().map_or(0, Vec::len);
    let listed = cluster
        .waits
        .during(SCALED_JOBS, cluster.pages(&path, count));

    match listed.await {
        Ok(()) | Err(ClusterError::Missing(_)) => NotRead::scaled_jobs(number),
        // The server also refuses to list a kind that is not installed.
        Err(_) if matches!(cluster.mapping(KEDA, SCALED_JOB).await, Ok(None)) => None,
        Err(error) => Some(not_listed(SCALED_JOBS, &error)),
    }
}

pub(crate) async fn has_scaled_jobs(cluster: &Cluster, namespace: Option<&str>) -> bool {
    let found = scaled_jobs(cluster, namespace).await;
    found.is_some_and(|jobs| jobs.why == WhyNotRead::Unsupported)
}

/// The twins, if they are installed and can't be listed. The list of the autoscalers then leaves them out.
pub(crate) async fn unread_twins(cluster: &Cluster, namespace: Option<&str>) -> Option<NotRead> {
    match cluster.try_list(TWINS, namespace).await {
        Ok(()) | Err(ClusterError::Missing(_)) => None,
        Err(_) if !cluster.may_have(TWINS).await => None,
        Err(error) => Some(not_listed(TWINS.short_name(), &error)),
    }
}

/// A resource whose list has failed with this error.
pub fn not_listed(resource: &str, error: &ClusterError) -> NotRead {
    match error {
        ClusterError::Refused(_) => NotRead::forbidden(resource),
        _ => NotRead::failed(resource),
    }
}
