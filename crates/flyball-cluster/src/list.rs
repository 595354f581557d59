//! Lists the autoscalers of a cluster, and the objects around them, in pages. Every command does that here.

use flyball_api::simulation::kinds::SimulatedKind;
use flyball_client::path::{collection, with_query};
use serde_json::Value;

use crate::client::{Cluster, ClusterError};
use crate::unchecked::has_scaled_jobs;

/// A collection of the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Resource {
    api_version: &'static str,
    name: &'static str,
    kind: &'static str,
}

const HPAS: Resource = Resource::new(
    "autoscaling/v2",
    "horizontalpodautoscalers",
    "HorizontalPodAutoscaler",
);
pub(crate) const TWINS: Resource =
    Resource::new(flyball_api::autoscaling::TWIN, HPAS.name, HPAS.kind);
/// KEDA's ScaledObjects.
pub const SCALED_OBJECTS: Resource =
    Resource::new("keda.sh/v1alpha1", "scaledobjects", "ScaledObject");
/// Deployments.
pub const DEPLOYMENTS: Resource = Resource::new("apps/v1", "deployments", "Deployment");
/// StatefulSets.
pub const STATEFUL_SETS: Resource = Resource::new("apps/v1", "statefulsets", "StatefulSet");
/// Argo's Rollouts.
pub const ROLLOUTS: Resource = Resource::new("argoproj.io/v1alpha1", "rollouts", "Rollout");
/// LimitRanges.
pub(crate) const LIMIT_RANGES: Resource = Resource::new("v1", "limitranges", "LimitRange");
/// ResourceQuotas.
pub(crate) const RESOURCE_QUOTAS: Resource = Resource::new("v1", "resourcequotas", "ResourceQuota");
/// VerticalPodAutoscalers.
pub(crate) const VERTICAL_AUTOSCALERS: Resource = Resource::new(
    "autoscaling.k8s.io/v1",
    "verticalpodautoscalers",
    "VerticalPodAutoscaler",
);

impl Resource {
    /// The collection of a kind that a simulation reads.
    pub const fn of(kind: &SimulatedKind) -> Self {
        Self::new(kind.api_version, kind.plural, kind.kind)
    }

    pub(crate) const fn new(
        api_version: &'static str,
        name: &'static str,
        kind: &'static str,
    ) -> Self {
        Self {
            api_version,
            name,
            kind,
        }
    }

    /// Its name in the plural, such as `deployments`. Twins have the same one as the built-in kind, and are called `twins`.
    pub(crate) fn short_name(self) -> &'static str {
        if self == TWINS { "twins" } else { self.name }
    }

    /// Its name as kubectl takes it, such as `deployments.apps`.
    pub fn qualified_name(self) -> String {
        match flyball_api::target::group(self.api_version) {
            "" => self.name.to_owned(),
            group => format!("{}.{group}", self.name),
        }
    }

    /// False for an extension that the cluster doesn't have. The server refuses to list that, too, if the user has no role for it.
    pub(crate) async fn may_exist(self, cluster: &Cluster) -> bool {
        let group = flyball_api::target::group(self.api_version);
        !group.contains('.') || !matches!(cluster.mapping(group, self.kind).await, Ok(None))
    }

    /// Asks for one object, to see whether the list can be read.
    pub(crate) async fn try_list(
        self,
        cluster: &Cluster,
        namespace: Option<&str>,
    ) -> Result<(), ClusterError> {
        let path = with_query(self.path(namespace), &[("limit", "1")]);
        cluster.read(&path).await.map(drop)
    }

    fn path(self, namespace: Option<&str>) -> String {
        let (group, version) = self
            .api_version
            .split_once('/')
            .unwrap_or(("", self.api_version));
        collection(group, version, namespace.unwrap_or_default(), self.name)
    }
}

/// Gives `take` each HPA of a namespace or of the cluster, then each twin, and then each object of the `others`, all with their
/// `apiVersion` and `kind`. `skipped` gets each resource that is installed, but can't be listed.
///
/// # Errors
/// The HPAs can't be listed, or there is no such namespace.
pub async fn autoscalers_with(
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

        match cluster.pages(&resource.path(namespace), each).await {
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
