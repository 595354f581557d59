//! For `doctor`: the state of the servers behind the metrics APIs, and what Flyball's server says about its rules.

use flyball_api::object;
use flyball_client::path::collection;
use flyball_explain::doctor::{Finding, Trouble};
use flyball_explain::input::api_service::{api_service_advice, serving_advice};
use flyball_explain::input::export::messages::without_secrets;
use flyball_manifest::adapter::AdapterConfig;
use serde_json::Value;

use super::api_services::{ApiService, ApiServices, CUSTOM, EXTERNAL};
use crate::client::Cluster;

const PREVIEW: &str = "/apis/custom.metrics.flyball.dev/v1beta2";
/// The annotation of a pod in which the chart keeps the rules.
const RULES: &str = "metrics.flyball.dev/adapter-rules";
const RULE: &str = "adapter-rule";
const CORRECT_RULES: &str =
    "Correct podMetrics.rules, and try them first with `flyball doctor --adapter-config FILE`.";

/// The step for an API that fails or is missing, if the APIServices say more than its response.
pub(crate) fn step(all: &ApiServices, group: &str, trouble: &Trouble) -> Option<String> {
    match (all.preferred(group), trouble) {
        (Some(api), _) => api_service_advice(&api.0),
        (None, Trouble::Missing) => serving_advice(group, all.iter().map(|api| &api.0)),
        (None, _) => None,
    }
}

/// No HPA reads a preview, so no other check finds that it is down.
pub(super) fn of_preview(all: &ApiServices) -> Option<Finding> {
    let mut previews = [CUSTOM, EXTERNAL]
        .into_iter()
        .filter_map(|group| all.preview(group));
    let down = previews.find(|api| !api.is_available())?;

    Some(Finding {
        id: "adapter-preview",
        text: "Flyball's preview does not work. Until it does, no namespace of the cluster can finish deleting.".to_owned(),
        next: Some(api_service_advice(&down.0)?),
    })
}

/// Rules that stop a rollout. The old pods keep serving, and don't know about them.
pub(super) async fn of_rollout(cluster: &Cluster, flyball: &ApiService) -> Option<Finding> {
    let namespace = flyball.0["spec"]["service"]["namespace"].as_str()?;
    let deployments = cluster
        .read(&collection("apps", "v1", namespace, "deployments"))
        .await
        .ok()?;

    // Pods of a newer release may start with a rule that this one can't read.
    let deployments = deployments["items"].as_array()?.iter();
    let mut stuck =
        deployments.filter(|one| one["status"]["unavailableReplicas"].as_i64() > Some(0));

    stuck.find_map(|deployment| {
        let rules = deployment["spec"]["template"]["metadata"]["annotations"][RULES].as_str()?;
        let why = AdapterConfig::read_leniently(rules.as_bytes())
            .and_then(|config| config.check())
            .err()?;
        let name = object::name(deployment);

        Some(Finding {
            id: RULE,
            text: format!(
                "Deployment {namespace}/{name} has rules with which no new pod can start: {why}."
            ),
            next: Some(CORRECT_RULES.to_owned()),
        })
    })
}

/// The problems that one of Flyball's replicas has put into a list of metrics: into one of these, or into that of the preview.
pub(crate) async fn of_rules(cluster: &Cluster, lists: &[&Value]) -> Vec<Finding> {
    let preview = cluster.read(PREVIEW).await.ok();
    let mut lists = lists.iter().copied().chain(&preview);
    let problems = lists.find_map(|list| list["ruleProblems"].as_array());

    let finding = |problem: &Value| {
        let (id, next) = match problem["cause"].as_str()? {
            "prometheus" => (
                "adapter-prometheus",
                "Check that Prometheus runs, and that Flyball can reach it: podMetrics.prometheus.main, credentials, and network policies.",
            ),
            _ => (RULE, CORRECT_RULES),
        };
        Some(Finding {
            id,
            text: format!(
                "Flyball's metrics server reports: {}.",
                without_secrets(problem["message"].as_str()?)
            ),
            next: Some(next.to_owned()),
        })
    };
    problems.into_iter().flatten().filter_map(finding).collect()
}
