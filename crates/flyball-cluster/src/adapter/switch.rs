//! Points the APIServices of an adapter at Flyball, or back. They keep their names and versions, so autoscalers notice nothing.

use flyball_api::keda;
use flyball_client::path::{collection, segment};
use flyball_text::command_line::CommandLine;
use serde_json::{Value, json};
use thiserror::Error;

use super::api_services::{
    ApiService, ApiServices, CUSTOM, DEFAULT_PORT, EXTERNAL, PATH, SWITCH_BACK,
};
use super::comparison::{self, Outcome};
use crate::client::{Cluster, ClusterError};
use crate::collect;

/// With these annotations, a controller overwrites `spec.caBundle`. So they move with it.
const CA_INJECTIONS: [&str; 3] = [
    "cert-manager.io/inject-ca-from",
    "cert-manager.io/inject-ca-from-secret",
    "service.beta.openshift.io/inject-cabundle",
];

/// Why a switch was not made, or not completed.
#[derive(Debug, Error)]
pub enum SwitchError {
    /// A request has failed. The switch can be repeated.
    #[error(transparent)]
    Cluster(#[from] ClusterError),
    /// The API server can't reach Flyball's preview APIs.
    #[error(
        "Flyball's preview APIs are not available; set podMetrics.serve.preview in the chart, and check `kubectl get apiservices`"
    )]
    NoPreview,
    /// No metrics API belongs to this Service.
    #[error(
        "no custom or external metrics API belongs to the Service {0}; `kubectl get apiservices` lists them"
    )]
    NoAdapter(String),
    /// This Service is KEDA's.
    #[error("KEDA's HPAs read {EXTERNAL} from {0}, and Flyball can't serve their metrics")]
    Keda(String),
    /// The comparison of the values has these problems.
    #[error("nothing was switched, because not all values agree:\n  {}\n`flyball doctor -A` says what to do; `flyball switch --force` switches anyway", .0.join("\n  "))]
    Different(Vec<String>),
    /// The comparison has no other problem than these metrics, which are 0.
    #[error("nothing was switched, because a wrong rule can give 0, too:\n  {}\nrun this again under load; `flyball switch --force` switches anyway", .0.join("\n  "))]
    Zero(Vec<String>),
    /// This Service, to which an API would go back, has no ready pod.
    #[error(
        "nothing was switched, because the Service {0} has no ready pod; start the adapter first, or give --force"
    )]
    Down(String),
}

/// Lets Flyball serve the custom and external metrics APIs of the Service `adapter`, which is `NAMESPACE/NAME`. Unless `is_forced`, Flyball
/// must have each value that the adapter has for an autoscaler. APIServices that were switched before get Flyball's present certificate
/// authority and port. Returns the names of the changed APIServices.
pub async fn switch_to_flyball(
    cluster: &Cluster,
    adapter: &str,
    is_forced: bool,
) -> Result<Vec<String>, SwitchError> {
    let all = ApiServices::read(cluster).await?;
    let flyball = all.of_flyball().ok_or(SwitchError::NoPreview)?;
    let (switched, mut apis): (Vec<_>, Vec<_>) = apis_of(&all, adapter)?
        .into_iter()
        .partition(|api| api.service() == flyball.service());
    apis.retain(|api| api.service() == adapter);

    if !apis.is_empty() {
        check(cluster, &all, &apis, is_forced).await?;
    }

    let ports = ports(cluster, &flyball.service()).await;
    let mut changed = Vec::new();
    for api in switched
        .into_iter()
        .filter(|api| is_outdated(api, flyball))
        .chain(apis)
    {
        let has_adapter = api.service() == adapter;
        let previous = api.previous().filter(|_| !has_adapter);
        let previous = previous.as_ref().unwrap_or(api);

        let mut patch = destination(flyball);
        patch["metadata"]["annotations"][SWITCH_BACK] = destination(previous).to_string().into();
        // Manifests without a port don't restore it, so it should stay the adapter's.
        if ports.contains(&previous.port()) {
            patch["spec"]["service"]["port"] = previous.port().into();
        }

        apply(cluster, api, &patch).await?;
        changed.push(api.name().to_owned());
    }
    Ok(changed)
}

/// Makes the comparison of a switch for a Helm release with the Service `own`, which is `NAMESPACE/NAME`. It covers the APIs that another
/// server still answers, and that the release is about to take: those that it `registers`, and the custom metrics if it `is_preferred`.
pub async fn compare_before_takeover(
    cluster: &Cluster,
    own: &str,
    registers: &[String],
    is_preferred: bool,
) -> Result<(), SwitchError> {
    let all = ApiServices::read(cluster).await?;
    let custom = all.preferred(CUSTOM).filter(|_| is_preferred);
    let is_taken = |api: &&ApiService| {
        registers.iter().any(|name| name == api.name())
            || custom.is_some_and(|custom| custom.name() == api.name())
    };

    let of_others = all
        .iter()
        .filter(|api| api.is_replaceable() && api.is_available() && api.service() != own);
    let taken: Vec<_> = of_others.filter(is_taken).collect();
    if taken.is_empty() {
        return Ok(());
    }
    check(cluster, &all, &taken, false).await
}

/// Fails if autoscalers would lose values when Flyball serves `apis`.
async fn check(
    cluster: &Cluster,
    all: &ApiServices,
    apis: &[&ApiService],
    is_forced: bool,
) -> Result<(), SwitchError> {
    if !all.preview(CUSTOM).is_some_and(ApiService::is_available) {
        return Err(SwitchError::NoPreview);
    }

    let autoscalers = collect::all_autoscalers::autoscalers(cluster, None).await?;
    let reads_keda = |hpa: &Value| {
        let mut metrics = hpa["spec"]["metrics"].as_array().into_iter().flatten();
        keda::owner_of_object(hpa).is_some() && metrics.any(|metric| metric["type"] == "External")
    };
    if let Some(api) = apis.iter().find(|api| api.group() == EXTERNAL)
        && autoscalers.iter().any(reads_keda)
    {
        return Err(SwitchError::Keda(api.service()));
    }

    if is_forced {
        return Ok(());
    }

    let compared = comparison::compare(cluster, all, apis, &autoscalers).await;
    let agrees = |group| {
        compared
            .iter()
            .any(|one| one.group == group && one.outcome == Outcome::Same)
    };
    let problems = compared.iter().filter(|one| match one.outcome {
        Outcome::Same | Outcome::Zero | Outcome::NoValue => false,
        Outcome::AdapterFails => !agrees(one.group),
        Outcome::Different => true,
    });

    let problems: Vec<_> = problems.map(|one| one.finding.text.clone()).collect();
    if !problems.is_empty() {
        return Err(SwitchError::Different(problems));
    }

    let zeros = compared
        .into_iter()
        .filter(|one| one.outcome == Outcome::Zero);
    let zeros: Vec<_> = zeros.map(|one| one.finding.text).collect();
    if !zeros.is_empty() {
        return Err(SwitchError::Zero(zeros));
    }
    Ok(())
}

/// Whether an APIService that was switched has another authority or port than Flyball's own. Helm only updates the latter.
pub(super) fn is_outdated(api: &ApiService, flyball: &ApiService) -> bool {
    let mut present = destination(api);
    // The chart's Service has this port, too.
    if api.port() == DEFAULT_PORT {
        present["spec"]["service"] = flyball.0["spec"]["service"].clone();
    }
    api.previous().is_some() && present != destination(flyball)
}

/// The command line that switches an adapter.
pub(super) fn command(adapter: &str) -> CommandLine {
    CommandLine::new("flyball switch").arg(adapter)
}

/// The ports of a Service; none if it can't be read.
async fn ports(cluster: &Cluster, service: &str) -> Vec<u64> {
    let service = cluster
        .read(&path_of(service, "services"))
        .await
        .unwrap_or_default();
    let ports = service["spec"]["ports"].as_array().into_iter().flatten();
    ports.filter_map(|port| port["port"].as_u64()).collect()
}

/// The path of a Service that is given as `NAMESPACE/NAME`, or of its endpoints.
fn path_of(service: &str, resource: &str) -> String {
    let (namespace, name) = service.split_once('/').unwrap_or_default();
    format!(
        "{}/{}",
        collection("", "v1", namespace, resource),
        segment(name)
    )
}

/// Undoes [`switch_to_flyball`], also while Flyball is down. Unless `is_forced`, the adapter must be running.
/// Returns the names of the changed APIServices.
pub async fn switch_back(
    cluster: &Cluster,
    adapter: &str,
    is_forced: bool,
) -> Result<Vec<String>, SwitchError> {
    let all = ApiServices::read(cluster).await?;
    let apis = apis_of(&all, adapter)?;

    if !is_forced && is_down(cluster, adapter).await {
        return Err(SwitchError::Down(adapter.to_owned()));
    }

    let mut changed = Vec::new();
    for api in apis {
        if let Some(previous) = api.previous() {
            apply(cluster, api, &destination(&previous)).await?;
            changed.push(api.name().to_owned());
        }
    }
    Ok(changed)
}

/// Whether autoscalers read their custom metrics from the chart's own APIService, which [`switch_back`] does not change.
pub async fn prefers_flyball(cluster: &Cluster) -> bool {
    let all = ApiServices::read(cluster).await.unwrap_or_default();
    let preferred = all.preferred(CUSTOM).map(ApiService::service);
    preferred.is_some() && preferred == all.of_flyball().map(ApiService::service)
}

/// Whether a Service is known to be gone, or to have no ready pod.
async fn is_down(cluster: &Cluster, service: &str) -> bool {
    if let Ok(endpoints) = cluster.read(&path_of(service, "endpoints")).await {
        let mut subsets = endpoints["subsets"].as_array().into_iter().flatten();
        return subsets.all(|subset| subset["addresses"][0].is_null());
    }
    matches!(
        cluster.read(&path_of(service, "services")).await,
        Err(ClusterError::Missing(_))
    )
}

/// The custom and external metrics APIs that an adapter has, or had before a switch.
fn apis_of<'a>(all: &'a ApiServices, adapter: &str) -> Result<Vec<&'a ApiService>, SwitchError> {
    let is_own = |api: &&ApiService| {
        api.service() == adapter || api.previous_service().as_deref() == Some(adapter)
    };
    let apis: Vec<_> = all
        .iter()
        .filter(|api| api.is_replaceable())
        .filter(is_own)
        .collect();
    if apis.is_empty() {
        return Err(SwitchError::NoAdapter(adapter.to_owned()));
    }
    Ok(apis)
}

/// The merge patch that sends the requests of an APIService to the same server as those of `api`.
fn destination(api: &ApiService) -> Value {
    let mut patch = json!({"metadata": {"annotations": {SWITCH_BACK: null}}});
    for field in ["service", "caBundle", "insecureSkipTLSVerify"] {
        patch["spec"][field] = api.0["spec"][field].clone();
    }
    for key in CA_INJECTIONS {
        patch["metadata"]["annotations"][key] = api.0["metadata"]["annotations"][key].clone();
    }
    patch
}

async fn apply(cluster: &Cluster, api: &ApiService, patch: &Value) -> Result<Value, ClusterError> {
    cluster
        .merge(&format!("{PATH}/{}", segment(api.name())), patch)
        .await
}
