//! What `doctor` knows of each metrics API: from a probe, and from the requests for the metrics of the autoscalers.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_explain::doctor::apis::{Api, Asked};
use flyball_explain::doctor::{Finding, Trouble};
use flyball_explain::input::unanswered::{
    api_of_answer, is_about_metric, is_timeout, lacks_value, reports_outage,
};
use serde::Deserialize as _;
use serde_json::Value;

use super::requests::may_be_own;
use crate::adapter::api_services::ApiServices;
use crate::client::Cluster;
use crate::collect::collected::Collected;
use crate::collect::failure::{Failure, in_time};
use crate::collect::metrics::usage::Usage;

/// The list of the metrics of the custom or external API. `version` is its preferred one, with the group.
pub(super) async fn probe(
    cluster: &Cluster,
    api: Api,
    version: Option<&String>,
) -> Result<Value, Trouble> {
    let path = format!(
        "/apis/{}",
        version.map_or_else(|| api.group(), String::as_str)
    );
    let request = in_time(cluster, cluster.get(&path));

    cluster
        .waits
        .during(api.group(), request)
        .await
        .map_err(|failure| trouble(&failure))
}

/// When the usage of each pod was measured.
pub(super) async fn usage(
    cluster: &Cluster,
    namespace: &str,
    collected: Option<&Collected>,
) -> Result<Value, Trouble> {
    let usage = match collected.and_then(Collected::usage) {
        Some(usage) => usage,
        None => &Usage::list(cluster, namespace, None).await,
    };
    usage.as_ref().map(Usage::times).map_err(trouble)
}

/// The answers of one API to the autoscalers.
pub(super) fn answers(api: Api, collected: &Collected) -> Vec<&Value> {
    collected
        .answers()
        .filter(|answer| api_of_answer(answer) == api.group())
        .collect()
}

/// What a probe doesn't show: an API can list its metrics, but refuse their values or never send any.
pub(super) fn trouble_with_values(answers: &[&Value]) -> Option<Trouble> {
    let failures = failures(answers);

    if failures.iter().any(|failure| failure.code == Some(403)) {
        return Some(Trouble::Forbidden);
    }
    if failures.len() < answers.len() {
        return None;
    }

    // A skipped request has no code.
    let unserved = answers.iter().filter(|answer| !is_about_metric(answer));
    let unserved = unserved.map(|status| Failure::of_status(status));
    unserved
        .max_by_key(|failure| failure.code)
        .as_ref()
        .map(trouble)
}

/// The finding for an API that only Flyball could not read: neither its APIService nor an autoscaler shows a failure.
pub(super) fn only_unread(
    asked: &Asked<'_>,
    servers: &ApiServices,
    autoscalers: &[Value],
) -> Option<Finding> {
    let trouble = asked
        .reply
        .as_ref()
        .err()
        .filter(|trouble| may_be_own(trouble))?;
    let group = asked.api.group();

    let is_down = servers
        .iter()
        .any(|api| api.group() == group && api.is_down());
    let mut answers = asked.lists.iter().flatten();
    let hangs = answers.any(|answer| answer["code"].as_u64().is_some_and(is_timeout));

    let mut hpas = autoscalers
        .iter()
        .flat_map(HorizontalPodAutoscaler::deserialize);
    if is_down || hpas.any(|hpa| reports_outage(&hpa, group) || hangs && lacks_value(&hpa, group)) {
        return None;
    }

    let what = match trouble {
        Trouble::Silent(_) => "did not respond",
        _ => "could not be read",
    };
    Some(Finding {
        id: group,
        text: format!(
            "{group} {what} ({trouble}). No autoscaler reports that, so it is not known whether the API works."
        ),
        next: None,
    })
}

/// The sentence about an API that has only responded to some requests.
pub(super) fn unanswered(answers: &[&Value]) -> Option<String> {
    let count = failures(answers)
        .iter()
        .filter(|failure| failure.is_silence())
        .count();

    (count > 0).then(|| {
        format!(
            "Of {} metrics, {count} got no response within --request-timeout.",
            answers.len()
        )
    })
}

fn failures(answers: &[&Value]) -> Vec<Failure> {
    let statuses = answers.iter().filter(|answer| answer["kind"] == "Status");
    statuses.map(|status| Failure::of_status(status)).collect()
}

fn trouble(failure: &Failure) -> Trouble {
    match failure.code {
        Some(code) if !failure.is_silence() => Trouble::of_status(code, failure.message.clone()),
        _ => Trouble::Silent(failure.message.clone()),
    }
}
