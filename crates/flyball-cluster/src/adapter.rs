//! The move from another metrics adapter to Flyball.
//!
//! Meanwhile Flyball serves its values in preview APIs, which no autoscaler reads. `comparison` asks both servers for each metric,
//! `switch` points the adapter's APIServices at Flyball or back, and `removal` says what would go with the adapter. `health` and
//! `readers` help `doctor` on the days after.

pub(crate) mod api_services;
mod comparison;
pub(crate) mod health;
pub mod readers;
mod removal;
pub mod switch;

use flyball_api::keda;
use flyball_explain::doctor::Finding;
use serde_json::Value;

use crate::client::Cluster;
use api_services::{ApiServices, CUSTOM, EXTERNAL};

/// For `doctor`: the state of Flyball's server. Alongside an adapter, also both values of each metric, and what would go with that.
/// The `silent` API groups have not responded, and are not asked again.
pub(crate) async fn findings(
    cluster: &Cluster,
    all: &ApiServices,
    autoscalers: &[Value],
    silent: &[&str],
) -> Vec<Finding> {
    let Some(flyball) = all.of_flyball() else {
        return Vec::new();
    };

    let preferred = [CUSTOM, EXTERNAL]
        .into_iter()
        .filter(|group| !silent.contains(group))
        .filter_map(|group| all.preferred(group));
    let apis: Vec<_> = preferred
        .filter(|api| api.service() != flyball.service())
        .collect();
    let compared = comparison::compare(cluster, all, &apis, autoscalers).await;

    let mut findings = Vec::from_iter(health::of_preview(all));
    findings.extend(health::of_rollout(cluster, flyball).await);
    if compared
        .iter()
        .any(|one| one.outcome == comparison::Outcome::Zero)
    {
        findings.push(Finding::not_checked(
            "Some metrics are 0 in both the adapter and Flyball, which a wrong rule can give, too. Compare them again under load.",
        ));
    }
    findings.extend(compared.into_iter().map(|one| one.finding));
    findings.extend(removal::findings(all, flyball, &groups_read(autoscalers)));
    findings
}

/// The custom and external metrics APIs that any of these autoscalers reads. KEDA's HPAs are left out.
fn groups_read(autoscalers: &[Value]) -> Vec<&'static str> {
    let own = autoscalers
        .iter()
        .filter(|hpa| keda::owner_of_object(hpa).is_none());
    let metrics = own
        .filter_map(|hpa| hpa["spec"]["metrics"].as_array())
        .flatten();

    let group = |metric: &Value| match metric["type"].as_str()? {
        "External" => Some(EXTERNAL),
        "Pods" | "Object" => Some(CUSTOM),
        _ => None,
    };
    metrics.filter_map(group).collect()
}

#[cfg(test)]
mod tests;
