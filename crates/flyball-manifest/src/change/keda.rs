//! Finds the field of a ScaledObject from which KEDA makes a field of its HPA. KEDA sorts the metrics, so they have other positions
//! than their triggers.

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_api::json::{items, text};
use flyball_api::quantity::Quantity;
use flyball_api::{InputError, autoscaling};
use serde::Deserialize as _;
use serde_json::Value;

use super::{entry, old_version};
use crate::field::pointer;
use crate::keda::scalers::targets_in_force;
use crate::keda::{COMPOSITE_METRIC, SCALED_OBJECT, ScaledObject, field_of_scaled_object, http};
use crate::objects::AUTOSCALER;

/// Stands for the field of a target if that is not known.
const UNKNOWN_TARGET: &str = "<threshold>";

/// The metrics of a KEDA HPA, with its ScaledObject.
#[derive(Clone, Copy, Debug)]
pub struct KedaMetrics<'a> {
    /// `spec.metrics`.
    pub metrics: &'a [MetricSpec],
    /// Null if it was not read. The names of the metrics then show as much as they can.
    pub scaled: &'a Value,
}

impl KedaMetrics<'_> {
    /// The path in the ScaledObject for that of a field in the HPA; `None` if KEDA doesn't make that field.
    pub fn path(self, field: &str) -> Option<String> {
        let of_metric = || Some(self.path_of_metric(field.strip_prefix("spec.metrics")?));
        field_of_scaled_object(field).or_else(of_metric)
    }

    /// The position of the trigger of the metric with this index, if that is certain.
    pub fn trigger(self, index: usize) -> Option<usize> {
        let metric = self.metrics.get(index)?;
        let triggers = &self.scaled["spec"]["triggers"];
        let Some((name, container)) = resource(metric) else {
            return trigger_index(metric).filter(|at| !triggers[at].is_null());
        };

        let mut fitting: Vec<_> = items(triggers)
            .enumerate()
            .filter(|(_, it)| it["type"] == name)
            .collect();
        // The triggers of an old bundle lack their containers.
        if fitting.len() > 1 {
            fitting.retain(|(_, it)| text(&it["metadata"]["containerName"]) == container);
        }

        let is_like = |other: &&MetricSpec| resource(other) == resource(metric);
        let earlier = self.metrics[..index].iter().filter(is_like).count();
        let is_certain = fitting.len() == self.metrics.iter().filter(is_like).count();
        is_certain.then(|| fitting[earlier].0)
    }

    /// The field in a trigger's metadata that has the target of the metric with this index, such as `listLength`.
    pub fn target_field(self, index: usize) -> Option<&'static str> {
        let metric = self.metrics.get(index)?;
        if resource(metric).is_some() {
            return Some("value");
        }

        let at = self.trigger(index)?;
        let earlier = self.metrics[..index]
            .iter()
            .filter(|it| trigger_index(it) == Some(at));
        *targets_in_force(&self.scaled["spec"]["triggers"][at]).get(earlier.count())?
    }

    /// The trigger, or its field, for a path such as `[1].external.target`.
    fn path_of_metric(self, path: &str) -> String {
        let index = path
            .split(['[', ']'])
            .nth(1)
            .and_then(|it| it.parse::<usize>().ok());
        let Some((index, metric)) = index.and_then(|at| Some((at, self.metrics.get(at)?))) else {
            return "spec.triggers".to_owned();
        };

        let trigger = match (
            self.trigger(index).or_else(|| trigger_index(metric)),
            resource(metric),
        ) {
            (Some(at), _) => at.to_string(),
            (None, Some((name, _))) => format!("type={name}"),
            (None, None) if external_name(metric) == Some(COMPOSITE_METRIC) => {
                return "spec.advanced.scalingModifiers.target".to_owned();
            }
            (None, None) => return "spec.triggers".to_owned(),
        };

        if path.contains(".target.") {
            let target = self.target_field(index).unwrap_or(UNKNOWN_TARGET);
            format!("spec.triggers[{trigger}].metadata.{target}")
        } else {
            format!("spec.triggers[{trigger}]")
        }
    }
}

/// KEDA begins the name of an external metric with the index of its trigger: `s1-kafka-mail`.
pub fn trigger_index(metric: &MetricSpec) -> Option<usize> {
    external_name(metric)?
        .strip_prefix('s')?
        .split_once('-')?
        .0
        .parse()
        .ok()
}

fn external_name(metric: &MetricSpec) -> Option<&str> {
    Some(&metric.external.as_ref()?.metric.name)
}

/// The name of the resource that a metric measures, and that of its container, which may be empty.
fn resource(metric: &MetricSpec) -> Option<(&str, &str)> {
    match (&metric.resource, &metric.container_resource) {
        (Some(source), _) => Some((&source.name, "")),
        (_, Some(source)) => Some((&source.name, &source.container)),
        _ => None,
    }
}

/// The name of the ScaledObject, if the manifest is a KEDA HPA.
pub(super) fn owner_of_hpa(manifest: &Value) -> Option<&str> {
    flyball_api::keda::owner_of_object(manifest).filter(|_| manifest["kind"] == AUTOSCALER)
}

/// The metrics of an HPA of any version with their defaults, or those that KEDA makes of a ScaledObject.
pub(super) fn metrics_of(manifest: &Value) -> Vec<MetricSpec> {
    if manifest["kind"] == SCALED_OBJECT {
        let hpa = ScaledObject::read(manifest).unpaused;
        return Vec::deserialize(&hpa["spec"]["metrics"]).unwrap_or_default();
    }

    let hpa = autoscaling::stored(&old_version::as_current(manifest));
    hpa.map_or_default(|it| it.spec.metrics)
}

/// [`KedaMetrics::path`] for a ScaledObject or a KEDA HPA; `None` for any other manifest.
pub fn path_in_scaled_object(manifest: &Value, field: &str) -> Option<String> {
    let scaled = if manifest["kind"] == SCALED_OBJECT {
        manifest
    } else {
        owner_of_hpa(manifest).map(|_| &Value::Null)?
    };

    // The targets of the HTTP add-on are in other objects. Without those, the metrics would have other numbers.
    if items(&scaled["spec"]["triggers"]).any(http::is_trigger) {
        return field_of_scaled_object(field);
    }
    let metrics = &metrics_of(manifest);
    KedaMetrics { metrics, scaled }.path(field)
}

/// The path and the value in a ScaledObject from which KEDA makes this field of the HPA.
///
/// # Errors
/// No such field of the ScaledObject is known, or it can't have this value.
pub fn place_in_scaled_object(
    object: &Value,
    field: &str,
    value: &Value,
) -> Result<(String, Value), InputError> {
    if let Some(path) = field_of_scaled_object(field) {
        return Ok((path, value.clone()));
    }

    place_of_target(object, field, value).ok_or_else(|| {
        format!(
            "the ScaledObject has no known field for the target {field} of its autoscaler: \
             set it to {value} by hand"
        )
        .into()
    })
}

/// The path and the text that give the autoscaler this target. The result is read back, because most scalers only take whole numbers.
fn place_of_target(object: &Value, field: &str, value: &Value) -> Option<(String, Value)> {
    let milli = |value: &Value| Some(Quantity::deserialize(value).ok()?.milli_value());
    let wanted = milli(value)?;
    let path = path_in_scaled_object(object, field).filter(|it| !it.ends_with(UNKNOWN_TARGET))?;

    let text = Value::from((wanted as f64 / 1000.0).to_string());
    let mut new = object.clone();
    *entry(&mut new, &path)? = text.clone();

    let hpa = ScaledObject::read(&new).unpaused;
    (hpa.pointer(&pointer(field)).and_then(milli) == Some(wanted)).then_some((path, text))
}
