//! An autoscaler that KEDA has made. KEDA undoes changes of it, so advice must name the fields of the ScaledObject.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec};

use crate::input::served::identifier;

/// The name of the ScaledObject that the autoscaler was made for.
pub(crate) fn owner(hpa: &HorizontalPodAutoscaler) -> Option<&str> {
    flyball_api::keda::owner(&hpa.metadata)
}

/// The field of the ScaledObject from which KEDA makes this field of the autoscaler.
pub(crate) fn field(hpa: &HorizontalPodAutoscaler, field: &str) -> Option<String> {
    let of_trigger = || Some(trigger(hpa, field.strip_prefix("spec.metrics")?));
    flyball_manifest::keda::field_of_scaled_object(field).or_else(of_trigger)
}

/// KEDA begins the name of an external metric with the index of its trigger: `s1-kafka-mail`.
pub(crate) fn trigger_index(metric: &MetricSpec) -> Option<usize> {
    let name = &identifier(metric)?.name;
    name.strip_prefix('s')?.split_once('-')?.0.parse().ok()
}

/// Whether KEDA has named the metric after a cron trigger: `s0-cron-UTC-07xxx-019xxx`.
pub(crate) fn is_cron(metric: &MetricSpec) -> bool {
    trigger_index(metric).is_some()
        && identifier(metric).is_some_and(|one| one.name.split('-').nth(1) == Some("cron"))
}

/// KEDA sorts the metrics, so their positions are not those of the triggers.
fn trigger(hpa: &HorizontalPodAutoscaler, path: &str) -> String {
    let index = metric_at(hpa, path).and_then(trigger_index);
    let index = index.map_or_else(String::new, |index| index.to_string());
    let part = if path.contains(".target.") {
        ".metadata"
    } else {
        ""
    };
    format!("spec.triggers[{index}]{part}")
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
pub(crate) fn name(hpa: &HorizontalPodAutoscaler, path: &str) -> String {
    if let Some(place) = target_of_http_add_on(hpa, path) {
        return place;
    }
    let found = owner(hpa).zip(field(hpa, path));
    found.map_or_else(
        || path.to_owned(),
        |(owner, path)| format!("ScaledObject/{owner} {path}"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn fields_are_those_of_the_scaled_object() {
        let metrics = json!([{"type": "External", "external": {"metric": {"name": "s1-kafka"}}}, {"type": "Resource"}]);
        let hpa = serde_json::from_value(json!({"spec": {"metrics": metrics}})).unwrap();
        #[rustfmt::skip]
        let rows = [
            ("spec.maxReplicas", Some("spec.maxReplicaCount")),
            ("spec.behavior.scaleUp", Some("spec.advanced.horizontalPodAutoscalerConfig.behavior.scaleUp")),
            ("spec.metrics[0].external.target.averageValue", Some("spec.triggers[1].metadata")),
            ("spec.metrics[1]", Some("spec.triggers[]")),
            ("spec.template.spec.resources", None),
        ];
        for (old, new) in rows {
            assert_eq!(field(&hpa, old).as_deref(), new);
        }
    }
}
