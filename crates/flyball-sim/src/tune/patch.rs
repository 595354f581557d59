//! Writes new settings into the user's own manifest, which is an HPA or a ScaledObject.
//!
//! Nothing else in it may change, and no field may be left out silently.

use flyball_api::options::{SYNC_PERIOD, sync_period_path};
use flyball_api::{InputError, Quantity, autoscaling};
use flyball_manifest::field::pointer;
use flyball_manifest::keda::{self, ScaledObject};
use serde::Deserialize as _;
use serde_json::{Map, Value, json};

use super::Fields;
use crate::number::float;

const PERIOD: &str = "spec.syncPeriodSeconds";

/// The manifest with these fields of its autoscaler.
///
/// # Errors
/// It is of an older version than autoscaling/v2, or has no place for a field.
pub fn patched(manifest: &Value, set: &Fields) -> Result<Value, InputError> {
    let mut new = manifest.clone();
    if manifest["kind"] == keda::SCALED_OBJECT {
        for (field, value) in set {
            if field == PERIOD {
                new["metadata"]["annotations"][SYNC_PERIOD] = value.to_string().into();
            } else {
                let (path, value) = place_in_scaled_object(&new, field, value)?;
                *below(&mut new, &path) = value;
            }
        }
        return Ok(new);
    }

    let version = manifest["apiVersion"].as_str().unwrap_or_default();
    if !["autoscaling/v2", autoscaling::TWIN].contains(&version) {
        return Err(
            "only autoscaling/v2 has all the fields: convert the autoscaler with `flyball \
             convert --to v2`"
                .into(),
        );
    }

    let hpa = autoscaling::stored(manifest).map_err(InputError::new)?;
    let metrics = manifest["spec"]["metrics"].as_array();
    if metrics.is_none_or(Vec::is_empty) && set.keys().any(|it| it.starts_with("spec.metrics")) {
        new["spec"]["metrics"] = json!(hpa.spec.metrics);
    }

    for (field, value) in set {
        // Where the period is an annotation, the API server doesn't know the field.
        if field == PERIOD && sync_period_path(&hpa) != PERIOD {
            new["metadata"]["annotations"][SYNC_PERIOD] = value.to_string().into();
        } else {
            *below(&mut new, field) = value.clone();
        }
    }
    Ok(new)
}

/// The patch that makes `new` of `old` with `kubectl patch --type merge`. Fields can only be added
/// or changed.
pub fn merge_patch(old: &Value, new: &Value) -> Value {
    let (Value::Object(old), Value::Object(new)) = (old, new) else {
        return new.clone();
    };
    let changed = new
        .iter()
        .filter(|(name, value)| old.get(*name) != Some(value));
    let changed = changed.map(|(name, value)| {
        let old = old.get(name).unwrap_or(&Value::Null);
        (name.clone(), merge_patch(old, value))
    });
    changed.collect::<Map<_, _>>().into()
}

/// The path and the value in a ScaledObject from which KEDA makes this field of the HPA.
///
/// # Errors
/// No such field of the ScaledObject is known.
pub fn place_in_scaled_object(
    object: &Value,
    field: &str,
    value: &Value,
) -> Result<(String, Value), InputError> {
    if let Some(path) = keda::field_of_scaled_object(field) {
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

/// The path and the value that give the autoscaler this target. Each possible field is tried, those that are set first.
fn place_of_target(object: &Value, field: &str, value: &Value) -> Option<(String, Value)> {
    let milli = |value: &Value| Some(Quantity::deserialize(value).ok()?.milli_value());
    let wanted = milli(value)?;
    let metric: usize = field.split(['[', ']']).nth(1)?.parse().ok()?;

    // The targets of the HTTP add-on are in other objects. Without those, the metrics would have
    // other numbers.
    let mut triggers = object["spec"]["triggers"].as_array()?.iter();
    if triggers.any(keda::http::is_trigger) {
        return None;
    }

    let origin = ScaledObject::read(object).origins.get(metric)?.clone();
    let mut scratch = object.clone();
    let kind = below(&mut scratch, &origin)["type"].as_str();
    let names = keda::target_fields(kind.unwrap_or_default()).into_iter();
    let names = names
        .chain(["value"])
        .map(|name| format!("{origin}.metadata.{name}"));
    let mut paths: Vec<_> = names.chain([format!("{origin}.target")]).collect();
    paths.sort_by_cached_key(|path| below(&mut scratch, path).is_null());

    let text = Value::from((float(wanted) / 1000.0).to_string());
    let path = paths.into_iter().find(|path| {
        let mut new = object.clone();
        *below(&mut new, path) = text.clone();
        let hpa = ScaledObject::read(&new).unpaused;
        hpa.pointer(&pointer(field)).and_then(milli) == Some(wanted)
    })?;
    Some((path, text))
}

/// The value at a path such as `spec.metrics[0].resource`. Missing fields are created; elements
/// must exist.
fn below<'v>(value: &'v mut Value, path: &str) -> &'v mut Value {
    path.split(['.', '[']).fold(value, |place, part| {
        let index = part.strip_suffix(']');
        match index.and_then(|index| index.parse::<usize>().ok()) {
            Some(index) => &mut place[index],
            None => &mut place[part],
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fields(set: &Value) -> Fields {
        Fields::deserialize(set).unwrap()
    }

    #[test]
    fn the_target_of_the_http_add_on_is_not_written_into_another_trigger() {
        let triggers = json!([{"type": "external-push", "metadata": {"interceptorRoute": "shop"}},
            {"type": "prometheus", "metadata": {"threshold": "5"}}]);
        let object = json!({"kind": "ScaledObject", "metadata": {"name": "shop"},
            "spec": {"scaleTargetRef": {"name": "shop"}, "triggers": triggers}});
        let set = fields(&json!({"spec.metrics[0].external.target.averageValue": "30"}));
        let why = patched(&object, &set).unwrap_err().to_string();
        assert!(why.contains("by hand"), "{why}");
    }

    #[test]
    fn a_scaled_object_gets_each_field_in_its_own_place() {
        let kafka = json!({"type": "kafka", "metadata": {"topic": "orders", "consumerGroup": "shop", "bootstrapServers": "kafka:9092"}});
        let cpu = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "70"}});
        let old = json!({
            "apiVersion": "keda.sh/v1alpha1",
            "kind": "ScaledObject",
            "metadata": {"name": "orders"},
            "spec": {"scaleTargetRef": {"name": "orders"}, "minReplicaCount": 1, "triggers": [cpu, kafka]},
        });
        // KEDA sorts the metrics by their types.
        let set = fields(&json!({
            "spec.metrics[0].external.target.averageValue": "14",
            "spec.metrics[1].resource.target.averageUtilization": 75,
            "spec.maxReplicas": 200,
            "spec.behavior.scaleDown.stabilizationWindowSeconds": 900,
        }));
        let mut triggers = old["spec"]["triggers"].clone();
        triggers[0]["metadata"]["value"] = json!("75");
        triggers[1]["metadata"]["lagThreshold"] = json!("14");
        let behavior = json!({"scaleDown": {"stabilizationWindowSeconds": 900}});
        assert_eq!(
            merge_patch(&old, &patched(&old, &set).unwrap()),
            json!({"spec": {
                "triggers": triggers,
                "maxReplicaCount": 200,
                "advanced": {"horizontalPodAutoscalerConfig": {"behavior": behavior}},
            }})
        );
        let fraction = fields(&json!({"spec.metrics[0].external.target.averageValue": "1500m"}));
        assert!(patched(&old, &fraction).unwrap_err().0.contains("by hand"));
    }
}
