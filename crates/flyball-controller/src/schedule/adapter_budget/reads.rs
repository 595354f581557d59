//! What the scheduler has to know about an autoscaler, so that its reads can yield to those of Kubernetes.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec};
use flyball_api::autoscaling::zero::reports_scaling_disabled;
use flyball_api::options::Annotated;
use flyball_core::time::{Instant, Span};

use crate::schedule::lanes::{MetricId, MetricsApi};

/// The number of reads that the built-in controller sends to `api` in one sync of `hpa`.
pub(crate) fn reads_of_sync(hpa: &HorizontalPodAutoscaler, api: MetricsApi) -> usize {
    if reports_scaling_disabled(&hpa.status) {
        return 0;
    }

    let metrics = hpa.spec.metrics.iter();
    metrics
        .filter(|metric| MetricsApi::of_type(&metric.r#type) == api)
        .count()
}

/// The adapter of each metric that has one, with the metric's index in the spec.
pub(crate) fn adapters(hpa: &HorizontalPodAutoscaler) -> impl Iterator<Item = (usize, MetricsApi)> {
    let apis = hpa
        .spec
        .metrics
        .iter()
        .map(|one| MetricsApi::of_type(&one.r#type));
    apis.enumerate()
        .filter(|(_, api)| MetricsApi::ADAPTERS.contains(api))
}

/// Whether the status of `hpa` shows that its last sync could not read a metric from an adapter.
pub(crate) fn reports_failed_read(hpa: &HorizontalPodAutoscaler) -> bool {
    adapters(hpa).any(|(index, _)| reported_error(hpa, index).is_some())
}

/// The error in the status, if the last sync could not read the metric with this `index`. It is empty if the status has no message.
pub(crate) fn reported_error(hpa: &HorizontalPodAutoscaler, index: usize) -> Option<&str> {
    let reason = format!("FailedGet{}Metric", hpa.spec.metrics[index].r#type);
    let condition = hpa
        .status
        .conditions
        .iter()
        .find(|one| one.reason == reason);

    // If another metric recommends a scale-up, the failed one only leaves an empty entry.
    let entry = hpa.status.current_metrics.get(index);
    let is_empty = entry.is_some_and(|entry| entry.r#type.is_empty());
    condition
        .map(|one| &*one.message)
        .or_else(|| is_empty.then_some(""))
}

/// `None` for CPU and memory, which need no adapter.
pub(crate) fn metric_id(hpa: &HorizontalPodAutoscaler, metric: &MetricSpec) -> Option<MetricId> {
    let name = match metric.r#type.as_str() {
        "Pods" => &metric.pods.as_ref()?.metric.name,
        "Object" => &metric.object.as_ref()?.metric.name,
        "External" => &metric.external.as_ref()?.metric.name,
        _ => return None,
    };

    let metadata = &hpa.metadata;
    Some(MetricId::new(&metadata.namespace, &metadata.name, name))
}

/// Whether the schedule in the options of `hpa` needs more than `replicas`, now or at the end of a `wait`. Then its sync must not yield.
pub(crate) fn schedule_adds_pods(
    hpa: &HorizontalPodAutoscaler,
    replicas: i32,
    now: Instant,
    wait: Span,
) -> bool {
    let Some(schedule) = Annotated::of(hpa).schedule else {
        return false;
    };

    let times = [now, now.plus(wait)].into_iter();
    let mut windows = times.filter_map(|time| schedule.at(time.0));
    windows.any(|open| open.replicas.min(hpa.spec.max_replicas) > replicas)
}
