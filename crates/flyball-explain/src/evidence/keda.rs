//! An autoscaler that KEDA has made. KEDA undoes changes of it, so advice must name the fields of the ScaledObject.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec, MetricTarget};
use flyball_manifest::keda::{field_of_scaled_object, target_fields};
use serde_json::Value;

use crate::input::served::identifier;

/// The name of the ScaledObject that the autoscaler was made for.
pub(crate) fn owner(hpa: &HorizontalPodAutoscaler) -> Option<&str> {
    flyball_api::keda::owner(&hpa.metadata)
}

/// The field of the ScaledObject from which KEDA makes this field of the autoscaler. `scaled` is null if it was not read.
pub fn field(hpa: &HorizontalPodAutoscaler, scaled: &Value, field: &str) -> Option<String> {
    let of_trigger = || Some(trigger(hpa, scaled, field.strip_prefix("spec.metrics")?));
    field_of_scaled_object(field).or_else(of_trigger)
}

/// The position of a metric's trigger, if only one fits. KEDA sorts the metrics, so they have other positions.
pub(crate) fn trigger_of(scaled: &Value, metric: &MetricSpec) -> Option<usize> {
    let triggers = scaled["spec"]["triggers"].as_array()?.iter().enumerate();
    let mut fitting = triggers.filter(|(index, trigger)| match resource(metric) {
        Some((name, _)) => trigger["type"] == name,
        None => trigger_index(metric) == Some(*index),
    });

    let (index, _) = fitting.next()?;
    fitting.next().is_none().then_some(index)
}

/// The name and the target of a metric of CPU or memory.
pub(crate) fn resource(metric: &MetricSpec) -> Option<(&str, &MetricTarget)> {
    match (&metric.resource, &metric.container_resource) {
        (Some(source), _) => Some((&source.name, &source.target)),
        (_, Some(source)) => Some((&source.name, &source.target)),
        _ => None,
    }
}

/// The field in a trigger's metadata that has its target, such as `listLength`.
pub(crate) fn target_field(trigger: &Value) -> Option<&'static str> {
    let fields = match trigger["type"].as_str()? {
        "cpu" | "memory" => return Some("value"),
        kind => target_fields(kind),
    };
    let written = fields
        .iter()
        .find(|field| !trigger["metadata"][field].is_null());
    written.or_else(|| fields.first()).copied()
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

/// The trigger, or its field, for a path such as `[1].external.target`.
fn trigger(hpa: &HorizontalPodAutoscaler, scaled: &Value, path: &str) -> String {
    let Some(metric) = metric_at(hpa, path) else {
        return "spec.triggers".to_owned();
    };

    let index = trigger_of(scaled, metric).or_else(|| trigger_index(metric));
    let (trigger, target) = match (index, resource(metric)) {
        (Some(index), _) => (
            index.to_string(),
            target_field(&scaled["spec"]["triggers"][index]),
        ),
        (None, Some((name, _))) => (format!("type={name}"), Some("value")),
        (None, None) if is_formula(metric) => {
            return "spec.advanced.scalingModifiers.target".to_owned();
        }
        (None, None) => return "spec.triggers".to_owned(),
    };

    if path.contains(".target.") {
        format!(
            "spec.triggers[{trigger}].metadata.{}",
            target.unwrap_or("<threshold>")
        )
    } else {
        format!("spec.triggers[{trigger}]")
    }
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
    let found = owner(hpa).zip(field(hpa, scaled, path));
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
            assert_eq!(field(&hpa, &scaled, old).as_deref(), new);
        }
    }
}
