//! An autoscaler that KEDA has made. KEDA undoes changes of it, so advice must name the fields of the ScaledObject.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec, MetricTarget};
use flyball_manifest::change::keda::KedaMetrics;
pub(crate) use flyball_manifest::change::keda::trigger_index;
use serde_json::Value;

use crate::input::served::identifier;

/// The name of the ScaledObject that the autoscaler was made for.
pub(crate) fn owner(hpa: &HorizontalPodAutoscaler) -> Option<&str> {
    flyball_api::keda::owner(&hpa.metadata)
}

/// The metrics of the autoscaler with their triggers. `scaled` is null if it was not read.
pub(crate) fn metrics<'a>(hpa: &'a HorizontalPodAutoscaler, scaled: &'a Value) -> KedaMetrics<'a> {
    let metrics = &hpa.spec.metrics;
    KedaMetrics { metrics, scaled }
}

/// The position of a metric's trigger, if only one fits.
pub(crate) fn trigger_of(scaled: &Value, metric: &MetricSpec) -> Option<usize> {
    let metrics = std::slice::from_ref(metric);
    KedaMetrics { metrics, scaled }.trigger(0)
}

/// The name and the target of a metric of CPU or memory.
pub(crate) fn resource(metric: &MetricSpec) -> Option<(&str, &MetricTarget)> {
    match (&metric.resource, &metric.container_resource) {
        (Some(source), _) => Some((&source.name, &source.target)),
        (_, Some(source)) => Some((&source.name, &source.target)),
        _ => None,
    }
}

/// Whether KEDA has named the metric after a cron trigger: `s0-cron-UTC-07xxx-019xxx`.
pub(crate) fn is_cron(metric: &MetricSpec) -> bool {
    trigger_index(metric).is_some()
        && identifier(metric).is_some_and(|one| one.name.split('-').nth(1) == Some("cron"))
}

/// Whether it is the metric of `scalingModifiers`.
pub(crate) fn is_formula(metric: &MetricSpec) -> bool {
    identifier(metric).is_some_and(|one| one.name == "composite-metric")
}

/// The metric for a path such as `[1].external.target`.
fn metric_at<'h>(hpa: &'h HorizontalPodAutoscaler, path: &str) -> Option<&'h MetricSpec> {
    let (index, _) = path.strip_prefix('[')?.split_once(']')?;
    hpa.spec.metrics.get(index.parse::<usize>().ok()?)
}

/// The place of a metric's target, if KEDA's HTTP add-on takes it from another object than the ScaledObject.
fn target_of_http_add_on(hpa: &HorizontalPodAutoscaler, path: &str) -> Option<String> {
    let metric = metric_at(hpa, path.strip_prefix("spec.metrics")?)?;
    let place = flyball_manifest::keda::http::place_of_target(&identifier(metric)?.name);
    place.filter(|_| owner(hpa).is_some() && path.contains(".target."))
}

/// How advice names a field of the autoscaler: as that of the ScaledObject, if there is one.
pub(crate) fn name(hpa: &HorizontalPodAutoscaler, scaled: &Value, path: &str) -> String {
    if let Some(place) = target_of_http_add_on(hpa, path) {
        return place;
    }
    let found = owner(hpa).zip(metrics(hpa, scaled).path(path));
    found.map_or_else(
        || path.to_owned(),
        |(owner, path)| format!("ScaledObject/{owner} {path}"),
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn fields_are_those_of_the_scaled_object() {
        let metrics = json!([{"type": "External", "external": {"metric": {"name": "s1-kafka"}}}, {"type": "Resource", "resource": {"name": "cpu"}}]);
        let scaled = json!({"spec": {"triggers": [{"type": "cpu"}, {"type": "kafka"}]}});
        let hpa = serde_json::from_value(json!({"spec": {"metrics": metrics}})).unwrap();
        #[rustfmt::skip]
        let rows = [
            ("spec.maxReplicas", Some("spec.maxReplicaCount")),
            ("spec.behavior.scaleUp", Some("spec.advanced.horizontalPodAutoscalerConfig.behavior.scaleUp")),
            ("spec.metrics[0].external.target.averageValue", Some("spec.triggers[1].metadata.lagThreshold")),
            ("spec.metrics[1]", Some("spec.triggers[0]")),
            ("spec.template.spec.resources", None),
        ];
        for (old, new) in rows {
            assert_eq!(super::metrics(&hpa, &scaled).path(old).as_deref(), new);
        }
    }
}
