//! Lists the autoscalers of a cluster, and the objects around them, in pages. Every command does that here.

use flyball_api::kinds::{HPAS, Resource, TWINS};
use flyball_client::path::{collection, with_query};
use serde_json::Value;

use crate::client::{Cluster, ClusterError};
use crate::unchecked::has_scaled_jobs;

impl Cluster {
    /// False for an extension that the cluster doesn't have. The server refuses to list that, too, if the user has no role for it.
    pub(crate) async fn may_have(&self, resource: Resource) -> bool {
        let (group, _) = resource.group_and_version();
        !group.contains('.') || !matches!(self.mapping(group, resource.kind).await, Ok(None))
    }

    /// Asks for one object, to see whether the list can be read.
    pub(crate) async fn try_list(
        &self,
        resource: Resource,
        namespace: Option<&str>,
    ) -> Result<(), ClusterError> {
        let path = with_query(path(resource, namespace), &[("limit", "1")]);
        self.read(&path).await.map(drop)
    }
}

fn path(resource: Resource, namespace: Option<&str>) -> String {
    let (group, version) = resource.group_and_version();
    collection(
        group,
        version,
        namespace.unwrap_or_default(),
        resource.plural,
    )
}

/// Gives `take` each HPA of a namespace or of the cluster, then each twin, and then each object of the `others`, all with their
/// `apiVersion` and `kind`. `skipped` gets each resource that is installed, but can't be listed.
///
/// # Errors
/// The HPAs can't be listed, or there is no such namespace.
pub async fn autoscalers(
    cluster: &Cluster,
    namespace: Option<&str>,
    others: &[Resource],
    mut take: impl FnMut(Value),
    mut skipped: impl FnMut(Resource, ClusterError),
) -> Result<(), ClusterError> {
    let mut is_empty = true;
    for resource in [HPAS, TWINS].iter().chain(others) {
        let each = |list: &Value| {
            let items = list["items"].as_array().into_iter().flatten();
            for item in items.filter(|item| item.is_object()) {
                let mut item = item.clone();
                item["apiVersion"] = resource.api_version.into();
                item["kind"] = resource.kind.into();
                is_empty = false;
                take(item);
            }
        };

        match cluster.pages(&path(*resource, namespace), each).await {
            Err(error) if *resource == HPAS => return Err(error),
            // Its definition isn't installed.
            Ok(()) | Err(ClusterError::Missing(_)) => {}
            Err(error) => skipped(*resource, error),
        }
    }

    // A namespace with ScaledJobs is not misspelled, and the command has to name them.
    if is_empty
        && let Err(error) = cluster.check_namespace(namespace).await
        && !Box::pin(has_scaled_jobs(cluster, namespace)).await
    {
        return Err(error);
    }
    Ok(())
}
