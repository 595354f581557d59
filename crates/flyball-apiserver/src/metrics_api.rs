//! The three metrics APIs, computed from the objects and the load model: `metrics.k8s.io/v1beta1`
//! like metrics-server, `custom.metrics.k8s.io` and `external.metrics.k8s.io` like an adapter for
//! Prometheus. These are pure functions; `workload::load` has the load model.

pub(crate) mod custom;
pub(crate) mod external;
pub(crate) mod quantity;
mod resource;
mod uneven;

use flyball_api::time::UnixMs;
use flyball_workloads::load::LoadError;
use flyball_workloads::load::ledger::Ledger;
use flyball_workloads::view::View;
use http::{HeaderMap, Response, StatusCode};
use serde_json::Value;

use crate::negotiation::Form;
use crate::refusal::Refusal;
use crate::request::{GroupVersion, Query, ResourcePath};
use crate::respond::{self, Body};

/// The groups with their versions, the preferred one first.
pub(crate) const GROUPS: [(&str, &[&str]); 3] = [
    ("metrics.k8s.io", &["v1beta1"]),
    ("custom.metrics.k8s.io", &["v1beta2", "v1beta1"]),
    ("external.metrics.k8s.io", &["v1beta1"]),
];

/// What answers are made from.
#[derive(Clone, Copy)]
pub(crate) struct World<'a> {
    /// The objects.
    pub view: &'a dyn View,
    /// Their past.
    pub ledger: &'a Ledger,
    /// When it is asked.
    pub now_ms: UnixMs,
}

/// The response to a GET on one of [`GROUPS`].
///
/// | path below the version | kind |
/// |---|---|
/// | `namespaces/{ns}/pods`, `pods` (`labelSelector`) | PodMetricsList |
/// | `namespaces/{ns}/pods/{name}` | PodMetrics |
/// | `nodes`, `nodes/{name}` | NodeMetricsList, NodeMetrics |
/// | custom: `namespaces/{ns}/pods/{name or *}/{metric}`, `namespaces/{ns}/{resource}/{name}/{metric}`, `namespaces/{ns}/metrics/{metric}` | MetricValueList |
/// | external: `namespaces/{ns}/{metric}` (`labelSelector`) | ExternalMetricValueList |
pub(crate) fn answer(
    world: World<'_>,
    path: &ResourcePath,
    query: &Query,
) -> Result<Value, Refusal> {
    match path.served.group.as_str() {
        "metrics.k8s.io" => resource::answer(world, path, query),
        "custom.metrics.k8s.io" => custom::answer(world, path, query),
        "external.metrics.k8s.io" => external::answer(world, path, query),
        _ => Err(Refusal::no_such_path()),
    }
}

/// Whether `answer` has this group and version.
pub(crate) fn is_served(asked: &GroupVersion) -> bool {
    GROUPS.iter().any(|(group, versions)| {
        asked.group == *group && versions.contains(&asked.version.as_str())
    })
}

/// The response in a format that the client accepts.
pub(crate) fn respond(answer: Result<Value, Refusal>, headers: &HeaderMap) -> Response<Body> {
    let form = match Form::of_metrics(headers) {
        Ok(form) => form,
        Err(refusal) => return respond::refused(&refusal),
    };
    match answer {
        Ok(value) => respond::object(StatusCode::OK, &value, form.encoding),
        Err(refusal) => respond::refused_as(&refusal, form.encoding),
    }
}

/// The selector in a query parameter; absent means everything.
pub(crate) fn selector(
    query: &Query,
    parameter: &str,
) -> Result<flyball_api::selector::Selector, Refusal> {
    let text = query.get(parameter).unwrap_or_default();
    flyball_api::selector::Selector::parse(text)
        .map_err(|error| Refusal::bad_request(error.to_string()))
}

/// If a load is invalid, requests for its metrics return the error, because it would not be noticed otherwise.
fn unreadable(error: &LoadError) -> Refusal {
    Refusal::internal(error)
}

#[cfg(test)]
mod tests;
