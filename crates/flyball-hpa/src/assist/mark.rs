//! The mark: a change of an autoscaler's spec that changes no decision, but makes the built-in controller sync.
//!
//! It is a number in a field of a target that the controller ignores for that type of metric: `averageUtilization` for External and
//! Object, `value` for the others. The admission policy in `deploy/chart` allows this change and that of [`tolerance`],
//! and no other.

pub mod tolerance;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec};
use flyball_api::quantity::Quantity;

/// The number. People do set these fields by mistake, so it is one that nobody would write.
pub(crate) const NUMBER: i32 = 6003;

/// The field manager of the metrics while a wake is in progress.
pub const MANAGER: &str = "flyball-assist";

/// Marks the first metric whose field is free. Returns false if there is none.
pub fn set(metrics: &mut [MetricSpec]) -> bool {
    let mut fields = metrics.iter_mut().filter_map(field);
    fields.any(|field| match field {
        Field::Utilization(free @ None) => free.replace(NUMBER).is_none(),
        Field::Value(free @ None) => {
            *free = quantity();
            true
        }
        _ => false,
    })
}

/// Removes every mark. Returns false if there was none.
pub fn remove(metrics: &mut [MetricSpec]) -> bool {
    let mut was_marked = false;
    for field in metrics.iter_mut().filter_map(field) {
        was_marked |= match field {
            Field::Utilization(field) => field.take_if(|number| *number == NUMBER).is_some(),
            Field::Value(field) => {
                (field.take_if(|value| Some(&*value) == quantity().as_ref())).is_some()
            }
        };
    }
    was_marked
}

/// Whether a wake has begun and is not undone yet.
pub fn is_waking(hpa: &HorizontalPodAutoscaler) -> bool {
    is_lent(hpa) || tolerance::is_set(&hpa.spec) || remove(&mut hpa.spec.metrics.clone())
}

/// Makes an autoscaler that was read during a wake what it is before and after.
pub fn forget(hpa: &mut HorizontalPodAutoscaler) {
    remove(&mut hpa.spec.metrics);
    tolerance::remove(&mut hpa.spec);
    // The last change was one of the mark, so a status from just before it is about the same spec.
    let before = hpa.metadata.generation.saturating_sub(1);
    if is_lent(hpa) && hpa.status.observed_generation == Some(before) {
        hpa.metadata.generation = before;
    }
    (hpa.metadata.managed_fields).retain(|entry| entry.manager != MANAGER);
}

fn is_lent(hpa: &HorizontalPodAutoscaler) -> bool {
    let mut entries = hpa.metadata.managed_fields.iter();
    entries.any(|entry| entry.manager == MANAGER)
}

/// The field of a target that the controller ignores.
enum Field<'m> {
    Utilization(&'m mut Option<i32>),
    Value(&'m mut Option<Quantity>),
}

fn field(metric: &mut MetricSpec) -> Option<Field<'_>> {
    Some(match metric.r#type.as_str() {
        "External" => Field::Utilization(&mut metric.external.as_mut()?.target.average_utilization),
        "Object" => Field::Utilization(&mut metric.object.as_mut()?.target.average_utilization),
        "Pods" => Field::Value(&mut metric.pods.as_mut()?.target.value),
        "Resource" => Field::Value(&mut metric.resource.as_mut()?.target.value),
        "ContainerResource" => Field::Value(&mut metric.container_resource.as_mut()?.target.value),
        _ => return None,
    })
}

fn quantity() -> Option<Quantity> {
    Quantity::parse(&NUMBER.to_string()).ok()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::lower;

    fn metric(kind: &str, target: &Value) -> MetricSpec {
        let source = kind[..1].to_lowercase() + &kind[1..];
        serde_json::from_value(json!({"type": kind, source: {"target": target}})).unwrap()
    }

    #[test]
    fn a_mark_changes_no_target_and_can_be_removed() {
        let average = json!({"type": "AverageValue", "averageValue": "10"});
        let total = json!({"type": "Value", "value": "10"});
        let percent = json!({"type": "Utilization", "averageUtilization": 50});
        for (kind, target) in [
            ("External", &average),
            ("External", &total),
            ("Object", &average),
            ("Object", &total),
            ("Pods", &average),
            ("Resource", &average),
            ("Resource", &percent),
            ("ContainerResource", &percent),
        ] {
            let before = [metric(kind, target)];
            let mut metrics = before.clone();
            assert!(!remove(&mut metrics), "{kind}");
            assert!(set(&mut metrics) && metrics != before, "{kind}");
            let aim = |metrics: &[MetricSpec]| lower::metric(&metrics[0]).aim();
            assert_eq!(aim(&metrics), aim(&before), "{kind}");
            assert!(remove(&mut metrics), "{kind}");
            assert_eq!(metrics, before);
        }
    }

    #[test]
    fn an_autoscaler_in_the_middle_of_a_wake_can_be_read_as_it_was() {
        let hpa = |generation: i64, managers: Value, target: Value| -> HorizontalPodAutoscaler {
            let metadata = json!({"generation": generation, "managedFields": managers});
            let spec = json!({"metrics": [metric("Pods", &target)]});
            let hpa =
                json!({"metadata": metadata, "spec": spec, "status": {"observedGeneration": 4}});
            serde_json::from_value(hpa).unwrap()
        };
        let mut marked = hpa(5, json!([{"manager": MANAGER}]), json!({"value": "6003"}));
        assert!(is_waking(&marked));
        forget(&mut marked);
        assert_eq!(marked, hpa(4, json!([]), json!({})));
        let mut edited = hpa(5, json!([]), json!({}));
        forget(&mut edited);
        assert!(!is_waking(&edited) && edited.metadata.generation == 5);
    }

    #[test]
    fn a_field_that_the_user_has_set_is_left_alone() {
        let taken = metric("External", &json!({"averageUtilization": 80}));
        let free = metric("Pods", &json!({}));
        let mut metrics = [taken.clone(), free.clone(), free.clone()];
        assert!(set(&mut metrics));
        assert_eq!(metrics[1], metric("Pods", &json!({"value": "6003"})));
        assert_eq!((&metrics[0], &metrics[2]), (&taken, &free));
        assert!(remove(&mut metrics));
        assert_eq!(metrics, [taken, free.clone(), free]);
    }
}
