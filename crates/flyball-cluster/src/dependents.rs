//! Finds the autoscalers that would stop working without a Helm release of Flyball, for the chart's hooks. Each is named as
//! `NAMESPACE/NAME`. `home` is the namespace of the release.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda;
use flyball_api::kinds::{METRIC_SOURCES, Resource, SCALED_OBJECTS};
use flyball_api::options::names::SCALE_DOWN_METRIC;
use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;
use flyball_hpa::kind::Kind;
use flyball_series::source::request::Request;
use flyball_series::source::{KIND, MetricSource, serving};
use serde::Deserialize as _;
use serde_json::Value;

use crate::adapter::api_services::{ApiService, ApiServices, group_of};
use crate::client::{Cluster, ClusterError};
use crate::helm_release::Arguments;
use crate::list;

const SERVES: &str = "--serve-custom-metrics";
const HAS_RULES: &str = "--adapter-config";

/// What a release still does with metrics after a rollback. After an uninstall, that is nothing.
#[derive(Clone, Copy, Debug)]
pub struct KeptMetrics<'a> {
    /// The names of the APIServices that it registers.
    pub apis: &'a [String],
    /// The namespaces whose MetricSources it reads. An empty name stands for all.
    pub namespaces: &'a [String],
    /// Whether it scales twins, which need no API for a MetricSource.
    pub scales_twins: bool,
    /// Whether it has rules of prometheus-adapter.
    pub has_rules: bool,
}

impl KeptMetrics<'_> {
    /// An APIService that was switched to the release works as long as that serves anything.
    fn serves(self, api: &ApiService) -> bool {
        self.apis
            .iter()
            .any(|name| name == api.name() || api.previous_service().is_some())
    }
}

/// Whether the release has the mode `replace`, so that all HPAs depend on it. For upgrades, `deploy/chart/templates/upgrade-check.yaml`
/// has the same rule.
pub async fn replaces_built_in(
    cluster: &Cluster,
    home: &str,
    release: &str,
) -> Result<bool, ClusterError> {
    let controllers = Arguments::of_release(cluster, home, release).await?;
    Ok(controllers.iter().any(|one| one.has("--take-over")))
}

/// The Service of an adapter whose APIServices point at the release's `service`, and would be left without a server.
pub async fn switched_adapter(
    cluster: &Cluster,
    home: &str,
    release: &str,
    service: &str,
    kept: KeptMetrics<'_>,
) -> Result<Option<String>, ClusterError> {
    let controllers = Arguments::of_release(cluster, home, release).await?;
    let apis = match ApiServices::read(cluster).await {
        // The hook of a release that serves nothing may lack this permission.
        Err(_) if !controllers.iter().any(|one| one.has(SERVES)) => return Ok(None),
        apis => apis?,
    };

    let own = format!("{home}/{service}");
    Ok(apis
        .iter()
        .filter(|api| api.service() == own && !kept.serves(api))
        .find_map(ApiService::previous_service))
}

/// Those that would lose a metric of a MetricSource or a rule, because no other Service than the release's `service` would serve it. For upgrades,
/// `deploy/chart/templates/serving-check.yaml` has the same rule for HPAs.
pub async fn on_served_metrics(
    cluster: &Cluster,
    home: &str,
    release: &str,
    service: &str,
    kept: KeptMetrics<'_>,
) -> Result<Vec<String>, ClusterError> {
    let objects = watched(cluster, home, release, SERVES, METRIC_SOURCES).await?;
    let (sources, autoscalers) = sources_and_autoscalers(&objects);
    let controllers = Arguments::of_release(cluster, home, release).await?;
    let has_rules = controllers.iter().any(|one| one.has(HAS_RULES));
    if sources.is_empty() && !has_rules {
        return Ok(Vec::new());
    }

    let apis = ApiServices::read(cluster).await?;
    let own = format!("{home}/{service}");
    let has_served = |api: &ApiService, object: &Value, request: &Request<'_>| {
        api.service() == own && (!api.has_never_served() || may_work_without_api(object, request))
    };

    let is_lost = |object: &Value, request: &Request<'_>| {
        let servers = || {
            apis.iter()
                .filter(|api| api.group() == group_of(&request.subject))
        };
        let is_twin = object["apiVersion"] != "autoscaling/v2";

        let has_it_now = is_twin || servers().any(|api| has_served(api, object, request));
        let has_other_server = servers().any(|api| api.service() != own);
        let stays = is_twin && kept.scales_twins || servers().any(|api| kept.serves(api));
        has_it_now && !has_other_server && !(stays && is_in(object, kept.namespaces))
    };

    // While the API stays with the release, another server of that group does not help.
    let loses_rule = |object: &Value, request: &Request<'_>| {
        let api = apis.preferred(group_of(&request.subject));
        let stays = kept.has_rules && is_in(object, kept.namespaces);
        !stays && api.is_some_and(|api| has_served(api, object, request) && kept.serves(api))
    };

    let depends = |object: &&Value| {
        let hpa = HorizontalPodAutoscaler::deserialize(*object).unwrap_or_default();
        let namespace = &hpa.metadata.namespace;

        hpa.spec.metrics.iter().any(|spec| {
            let Some(request) = Request::of(spec, namespace) else {
                return false;
            };
            if serving(&sources, namespace, spec, None).is_some() {
                return is_lost(object, &request);
            }
            has_rules && (is_lost(object, &request) || loses_rule(object, &request))
        })
    };
    Ok(autoscalers.into_iter().filter(depends).map(title).collect())
}

/// Those that use a MetricSource which the release reads. For upgrades, `deploy/chart/templates/pod-metrics-check.yaml` has the same rule.
pub async fn on_sources(
    cluster: &Cluster,
    home: &str,
    release: &str,
    kind: Kind,
) -> Result<Vec<String>, ClusterError> {
    let objects = watched(cluster, home, release, "--pod-metrics", METRIC_SOURCES).await?;
    let (sources, autoscalers) = sources_and_autoscalers(&objects);

    let depends = |object: &&Value| {
        let hpa = HorizontalPodAutoscaler::deserialize(*object).unwrap_or_default();
        let namespace = &hpa.metadata.namespace;

        let specs = hpa.spec.metrics.iter();
        let requests = specs.filter_map(|spec| Request::of(spec, namespace));
        let of_load = hpa.metadata.annotations.get(SCALE_DOWN_METRIC);
        let mut used = requests
            .map(|request| request.metric)
            .chain(of_load.map(|name| name.trim()));

        let is_of_source = |name: &str| {
            let own = sources
                .iter()
                .filter(|one| one.metadata.namespace == *namespace);
            own.flat_map(|one| &one.spec.metrics)
                .any(|metric| metric.name == name)
        };
        hpa.api_version == kind.api_version() && used.any(is_of_source)
    };
    Ok(autoscalers.into_iter().filter(depends).map(title).collect())
}

fn sources_and_autoscalers(objects: &[Value]) -> (Vec<MetricSource>, Vec<&Value>) {
    let (sources, autoscalers): (Vec<_>, Vec<_>) =
        objects.iter().partition(|one| one["kind"] == KIND);
    let sources = sources.into_iter().flat_map(MetricSource::deserialize);
    (sources.collect(), autoscalers)
}

/// Flyball's own controller needs no API for a metric. In place of the built-in one, it writes the value into the status. A managed
/// scale-down leaves no such sign.
fn may_work_without_api(autoscaler: &Value, request: &Request<'_>) -> bool {
    let is_requested = |status: &Value| {
        ["pods", "object", "external"]
            .iter()
            .any(|part| status[part]["metric"]["name"] == request.metric)
    };
    let statuses = autoscaler["status"]["currentMetrics"].as_array();

    statuses.into_iter().flatten().any(is_requested) || asks_for_managed_scale_down(autoscaler)
}

fn asks_for_managed_scale_down(object: &Value) -> bool {
    let annotation = object["metadata"]["annotations"][MANAGE_SCALE_DOWN].as_str();
    annotation.is_some_and(|value| !value.trim().eq_ignore_ascii_case("false"))
}

/// Those whose scale-down the release manages, except in the namespaces `kept`. For upgrades,
/// `deploy/chart/templates/dependents-check.yaml` has the same rule.
pub async fn on_scale_down(
    cluster: &Cluster,
    home: &str,
    release: &str,
    kept: &[String],
) -> Result<Vec<String>, ClusterError> {
    let mut objects = watched(
        cluster,
        home,
        release,
        "--manage-scale-down",
        SCALED_OBJECTS,
    )
    .await?;
    objects.retain(|one| !is_in(one, kept));

    let depends = |object: &&Value| {
        let spec = match object["apiVersion"].as_str() {
            Some("keda.sh/v1alpha1") => {
                &object["spec"]["advanced"]["horizontalPodAutoscalerConfig"]
            }
            Some("autoscaling/v2") if keda::owner_of_object(object).is_none() => &object["spec"],
            _ => return false,
        };
        asks_for_managed_scale_down(object)
            && spec["behavior"]["scaleDown"]["selectPolicy"] == "Disabled"
    };
    Ok(objects.iter().filter(depends).map(title).collect())
}

/// The autoscalers and the objects of `other` in the namespaces of the release's controllers that have `flag`.
async fn watched(
    cluster: &Cluster,
    home: &str,
    release: &str,
    flag: &str,
    other: Resource,
) -> Result<Vec<Value>, ClusterError> {
    let mut objects = Vec::new();
    let mut failure = None;

    let controllers = Arguments::of_release(cluster, home, release).await?;
    for namespace in controllers
        .iter()
        .filter(|one| one.has(flag))
        .flat_map(Arguments::namespaces)
    {
        let skipped = |resource, error| {
            if resource == other {
                failure = Some(error);
            }
        };
        match list::autoscalers(
            cluster,
            namespace,
            &[other],
            |one| objects.push(one),
            skipped,
        )
        .await
        {
            Ok(()) | Err(ClusterError::NoNamespace(_)) => {}
            Err(error) => return Err(error),
        }
    }

    match failure {
        // Without KEDA, the hook has no permission for its kind.
        Some(error)
            if other != SCALED_OBJECTS
                || cluster.mapping("keda.sh", "ScaledObject").await?.is_some() =>
        {
            Err(error)
        }
        _ => Ok(objects),
    }
}

/// An empty name stands for all namespaces.
fn is_in(object: &Value, namespaces: &[String]) -> bool {
    namespaces
        .iter()
        .any(|name| name.is_empty() || object["metadata"]["namespace"] == **name)
}

fn title(object: &Value) -> String {
    let field = |name: &str| object["metadata"][name].as_str().unwrap_or_default();
    format!("{}/{}", field("namespace"), field("name"))
}
