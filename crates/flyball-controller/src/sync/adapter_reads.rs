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

/// Whether the status of `hpa` shows that its last sync could not read a metric from an adapter.
pub(crate) fn reports_failed_read(hpa: &HorizontalPodAutoscaler) -> bool {
    let is_reason = |metric: &MetricSpec| {
        let reason = format!("FailedGet{}Metric", metric.r#type);
        hpa.status.conditions.iter().any(|one| one.reason == reason)
    };
    // If another metric recommends a scale-up, the failed one only leaves an empty entry.
    let is_empty = |index: usize| {
        let entry = hpa.status.current_metrics.get(index);
        entry.is_some_and(|entry| entry.r#type.is_empty())
    };

    let metrics = hpa.spec.metrics.iter().enumerate();
    metrics
        .filter(|(_, metric)| MetricsApi::ADAPTERS.contains(&MetricsApi::of_type(&metric.r#type)))
        .any(|(index, metric)| is_empty(index) || is_reason(metric))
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
