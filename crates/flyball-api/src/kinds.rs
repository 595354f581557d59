//! The kinds of objects that the commands list, as one table.

/// A collection of the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Resource {
    /// Its group and version.
    pub api_version: &'static str,
    /// Its name in paths, such as `resourcequotas`.
    pub plural: &'static str,
    /// Its name in manifests.
    pub kind: &'static str,
}

/// HorizontalPodAutoscalers.
pub const HPAS: Resource = row(
    "autoscaling/v2",
    "horizontalpodautoscalers",
    "HorizontalPodAutoscaler",
);
/// Their twins.
pub const TWINS: Resource = row(
    crate::autoscaling::TWIN,
    "horizontalpodautoscalers",
    "HorizontalPodAutoscaler",
);
/// KEDA's ScaledObjects.
pub const SCALED_OBJECTS: Resource = row("keda.sh/v1alpha1", "scaledobjects", "ScaledObject");
/// The routes of KEDA's HTTP add-on.
pub const INTERCEPTOR_ROUTES: Resource = row(
    "http.keda.sh/v1beta1",
    "interceptorroutes",
    "InterceptorRoute",
);
/// Their older form.
pub const HTTP_SCALED_OBJECTS: Resource = row(
    "http.keda.sh/v1alpha1",
    "httpscaledobjects",
    "HTTPScaledObject",
);
/// VerticalPodAutoscalers.
pub const VERTICAL_AUTOSCALERS: Resource = row(
    "autoscaling.k8s.io/v1",
    "verticalpodautoscalers",
    "VerticalPodAutoscaler",
);
/// Deployments.
pub const DEPLOYMENTS: Resource = row("apps/v1", "deployments", "Deployment");
/// StatefulSets.
pub const STATEFUL_SETS: Resource = row("apps/v1", "statefulsets", "StatefulSet");
/// ReplicaSets.
pub const REPLICA_SETS: Resource = row("apps/v1", "replicasets", "ReplicaSet");
/// Argo's Rollouts.
pub const ROLLOUTS: Resource = row("argoproj.io/v1alpha1", "rollouts", "Rollout");
/// Pods.
pub const PODS: Resource = row("v1", "pods", "Pod");
/// Events.
pub const EVENTS: Resource = row("v1", "events", "Event");
/// LimitRanges.
pub const LIMIT_RANGES: Resource = row("v1", "limitranges", "LimitRange");
/// ResourceQuotas.
pub const RESOURCE_QUOTAS: Resource = row("v1", "resourcequotas", "ResourceQuota");
/// PersistentVolumeClaims.
pub const VOLUME_CLAIMS: Resource = row("v1", "persistentvolumeclaims", "PersistentVolumeClaim");
/// PodDisruptionBudgets.
pub const BUDGETS: Resource = row("policy/v1", "poddisruptionbudgets", "PodDisruptionBudget");
/// MetricSources.
pub const METRIC_SOURCES: Resource = row("metrics.flyball.dev/v1", "metricsources", "MetricSource");
/// The usage of pods.
pub(crate) const POD_METRICS: Resource = row("metrics.k8s.io/v1beta1", "pods", "PodMetrics");
/// APIServices.
pub const API_SERVICES: Resource = row("apiregistration.k8s.io/v1", "apiservices", "APIService");

const fn row(api_version: &'static str, plural: &'static str, kind: &'static str) -> Resource {
    Resource {
        api_version,
        plural,
        kind,
    }
}

impl Resource {
    /// Its API group, which is empty for the core group, and its version.
    pub const fn group_and_version(self) -> (&'static str, &'static str) {
        // `split_once` can't be used in a constant.
        let mut at = 0;
        while at < self.api_version.len() {
            if self.api_version.as_bytes()[at] == b'/' {
                return (
                    self.api_version.split_at(at).0,
                    self.api_version.split_at(at + 1).1,
                );
            }
            at += 1;
        }
        ("", self.api_version)
    }

    /// Its name in the plural, such as `deployments`. Twins have the same one as the built-in kind, and are called `twins`.
    pub fn short_name(self) -> &'static str {
        if self == TWINS { "twins" } else { self.plural }
    }

    /// Its name as kubectl takes it, such as `deployments.apps`.
    pub fn qualified_name(self) -> String {
        match self.group_and_version() {
            ("", _) => self.plural.to_owned(),
            (group, _) => format!("{}.{group}", self.plural),
        }
    }
}
