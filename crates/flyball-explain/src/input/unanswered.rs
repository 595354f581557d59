//! Flyball's own failed requests for metrics. It has another way to the cluster than the controller, and less patience. So a metric
//! is only "not read", unless the HPA's status or the APIService shows the failure, too.
//!
//! Such a request leaves a `Status` in a bundle. Without a response, it has the code [`OWN_TIMEOUT`] or none.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec};
use flyball_api::object;
use serde_json::Value;

use crate::input::bundle::Bundle;
use crate::input::metric_error::{Cause, Unread};
use crate::input::question::{api, group};
use crate::input::served::{Absent, current, entry, identifier};
use crate::input::situation::Situation;
use crate::input::unread::{NotRead, WhyNotRead};

/// The status code of a request that the reader has ended itself, after `--request-timeout`.
pub const OWN_TIMEOUT: u16 = 408;
/// The message for a request that the reader has not sent.
pub const SKIPPED: &str = "not read, because other requests to this API took too long";

/// Whether a status code means that a server did not respond.
pub fn is_timeout(code: u64) -> bool {
    code == 504 || code == u64::from(OWN_TIMEOUT)
}

/// Whether the last sync has read all metrics.
pub fn has_working_metrics(hpa: &HorizontalPodAutoscaler) -> bool {
    (0..hpa.spec.metrics.len()).all(|index| works_for_controller(hpa, index))
}

/// Lets the values of the last sync count if a metric is unknown, unless that would hide the error of another one.
pub(crate) fn trust_status(bundle: &Bundle, situation: &mut Situation) {
    let hpa = &situation.hpa;
    let has_failed = |index: &usize| {
        request_of(bundle, &hpa.spec.metrics[*index]).is_some_and(|status| status["code"] != 403)
    };
    let failed: Vec<_> = (0..hpa.spec.metrics.len()).filter(has_failed).collect();

    if !failed.is_empty() && failed.iter().all(|index| is_unknown(bundle, hpa, *index)) {
        situation.served.absent = Absent::NotAsked;
    }
}

/// Whether the request for a metric has failed, and that says nothing about the controller's.
pub(crate) fn is_unknown(bundle: &Bundle, hpa: &HorizontalPodAutoscaler, index: usize) -> bool {
    let spec = hpa.spec.metrics.get(index);
    let status = spec.and_then(|spec| request_of(bundle, spec));

    status
        .is_some_and(|status| is_own_failure(bundle, hpa, status, works_for_controller(hpa, index)))
}

fn is_own_failure(
    bundle: &Bundle,
    hpa: &HorizontalPodAutoscaler,
    status: &Value,
    works_for_controller: bool,
) -> bool {
    let group = api_of_answer(status);

    match status["code"].as_u64() {
        // `Served` knows about missing permissions.
        Some(403) => false,
        // The request has not got as far as the metrics API.
        None | Some(401 | 429) => true,
        _ if is_down(bundle, group) => false,
        _ if works_for_controller => true,
        // No sync reads the metrics of a workload at zero. Only the API's own words show that they fail, or its silence:
        // without KEDA's operator, requests hang, and every status stays as it was.
        Some(code) => !is_timeout(code) && !is_about_metric(status) && !reports_outage(hpa, group),
    }
}

/// Whether the `Status` of a request says that a metric is missing or broken. Other errors can come from any gateway.
pub fn is_about_metric(status: &Value) -> bool {
    // The client has these words for a response that is not a `Status`.
    let message = status["message"].as_str().unwrap_or_default();
    let is_foreign = message.starts_with("an error on the server (");

    matches!(status["code"].as_u64(), Some(400 | 404 | 422 | 500)) && !is_foreign
}

/// Whether an HPA's status fits an outage of the metrics API with this group.
pub fn reports_outage(hpa: &HorizontalPodAutoscaler, api_group: &str) -> bool {
    // While another metric works, the status only lacks the value.
    if is_active(hpa) {
        return lacks_value(hpa, api_group);
    }

    let conditions = hpa.status.conditions.iter();
    conditions
        .filter_map(|condition| Unread::reported(&condition.message))
        .filter(|unread| group(unread.api) == api_group)
        .any(|unread| {
            matches!(
                unread.cause,
                Cause::NoApi | Cause::Down | Cause::NoResponse | Cause::Other
            )
        })
}

/// Whether an HPA has a metric of this API that its last sync did not read.
pub fn lacks_value(hpa: &HorizontalPodAutoscaler, api_group: &str) -> bool {
    let mut metrics = hpa.spec.metrics.iter().enumerate();
    metrics.any(|(index, spec)| {
        group(api(&spec.r#type)) == api_group && !works_for_controller(hpa, index)
    })
}

/// Whether an APIService says that its server can't be reached.
pub fn is_unavailable(api_service: &Value) -> bool {
    let mut conditions = api_service["status"]["conditions"]
        .as_array()
        .into_iter()
        .flatten();
    conditions.any(|one| one["type"] == "Available" && one["status"] != "True")
}

fn is_down(bundle: &Bundle, group: &str) -> bool {
    let is_of_group = |one: &&Value| {
        object::name(one)
            .split_once('.')
            .is_some_and(|(_, own)| own == group)
    };
    bundle
        .of("APIService")
        .iter()
        .filter(is_of_group)
        .any(is_unavailable)
}

fn request_of<'a>(bundle: &'a Bundle, spec: &MetricSpec) -> Option<&'a Value> {
    let name = identifier(spec).map_or("", |metric| &metric.name);
    failed_request(bundle, api(&spec.r#type), name)
}

/// The `Status` of the request for a metric. `api` is `resource`, `custom` or `external`.
pub(crate) fn failed_request<'a>(bundle: &'a Bundle, api: &str, name: &str) -> Option<&'a Value> {
    bundle.of("Status").iter().find(|status| {
        let is_of_metric = api == "resource" || path(status).ends_with(&format!("/{name}"));
        is_of_metric && api_of_answer(status) == group(api)
    })
}

/// The metrics APIs that were not read for this autoscaler.
pub(crate) fn apis(
    bundle: &Bundle,
    hpa: &HorizontalPodAutoscaler,
) -> impl Iterator<Item = NotRead> {
    bundle.of("Status").iter().filter_map(|status| {
        Some(NotRead {
            why: why_not_read(bundle, hpa, status)?,
            name: api_of_answer(status).to_owned(),
        })
    })
}

/// The group of the metrics API that a list or a `Status` is from; empty for other objects.
pub fn api_of_answer(answer: &Value) -> &str {
    path(answer).split('/').nth(2).unwrap_or_default()
}

fn path(answer: &Value) -> &str {
    answer["metadata"]["selfLink"].as_str().unwrap_or_default()
}

fn why_not_read(
    bundle: &Bundle,
    hpa: &HorizontalPodAutoscaler,
    status: &Value,
) -> Option<WhyNotRead> {
    let mut metrics = hpa.spec.metrics.iter();
    let index = metrics.position(|spec| request_of(bundle, spec) == Some(status));
    let works = index.is_some_and(|index| works_for_controller(hpa, index));

    if path(status).is_empty() {
        None
    } else if status["message"] == SKIPPED {
        Some(WhyNotRead::Skipped)
    } else if status["code"] == OWN_TIMEOUT {
        Some(WhyNotRead::TimedOut)
    } else {
        is_own_failure(bundle, hpa, status, works).then_some(WhyNotRead::Failed)
    }
}

/// A failed sync can leave the values of an earlier one in the status.
fn works_for_controller(hpa: &HorizontalPodAutoscaler, index: usize) -> bool {
    is_active(hpa) && entry(hpa, index).and_then(current).is_some()
}

fn is_active(hpa: &HorizontalPodAutoscaler) -> bool {
    let mut conditions = hpa.status.conditions.iter();
    conditions.any(|one| one.r#type == "ScalingActive" && one.status == "True")
}
