//! Steps that change a ScaledObject. Each is made in a copy first, and checked by the rules with which KEDA refuses one.
//!
//! The patches are written out. A diff of both objects would print the triggers after a removed one, with their credentials.

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_manifest::change::Change;
use flyball_manifest::change::patch::Patch;
use flyball_manifest::field::pointer;
use serde_json::{Value, json};

use super::Scaled;
use crate::change::Next;
use crate::evidence::keda::{resource, trigger_of};
use crate::report::trouble::subject::{Subject, patch};
use crate::report::trouble::trial::refused;

/// The step with a command after which the HPA has these metrics, of which one is new. `None` if its trigger is not known.
pub(in crate::report::trouble) fn set_metrics(
    subject: &Subject<'_>,
    next: &Next,
    metrics: &[MetricSpec],
) -> Option<Next> {
    let scaled = Scaled::of(subject)?;
    let (old, new) = subject
        .hpa
        .spec
        .metrics
        .iter()
        .zip(metrics)
        .find(|(old, new)| old != new)?;
    let index = trigger_of(scaled.object, old)?;

    if let Some((old, new)) = old.external.as_ref().zip(new.external.as_ref()) {
        let kind = Some(&new.target.r#type).filter(|kind| **kind != old.target.r#type)?;
        return Some(scaled.set_in_trigger(next.clone(), index, &[("metricType", kind)]));
    }

    let (name, target) = resource(new)?;
    let value = match target.average_utilization {
        Some(percent) => percent.to_string(),
        None => target.average_value.as_ref()?.to_string(),
    };
    let mut fields = vec![
        ("type", name),
        ("metricType", &target.r#type),
        ("metadata.value", &value),
    ];
    if let Some(source) = &new.container_resource {
        fields.push(("metadata.containerName", &source.container));
    }
    Some(scaled.set_in_trigger(next.clone(), index, &fields))
}

/// The step with a command that removes the trigger of a metric. `None` if that trigger is not known.
pub(in crate::report::trouble) fn remove_trigger(
    subject: &Subject<'_>,
    next: &Next,
    metric: &MetricSpec,
) -> Option<Next> {
    let scaled = Scaled::of(subject)?;
    let index = trigger_of(scaled.object, metric)?;

    let removal = json!([{"op": "remove", "path": format!("/spec/triggers/{index}")}]);
    Some(scaled.patch(next.clone(), "triggers", &Patch::Json(removal)))
}

impl Scaled<'_> {
    /// The step with a command that sets a field of the spec. Null removes it.
    pub(super) fn set(&self, next: Next, field: &str, value: &Value) -> Next {
        self.patch(next, field, &Patch::Merge(json!({"spec": {field: value}})))
    }

    /// The step with a command that sets fields of a trigger, such as `metadata.value`.
    pub(super) fn set_in_trigger(&self, next: Next, index: usize, fields: &[(&str, &str)]) -> Next {
        let trigger = format!("triggers[{index}]");
        let operations = fields.iter().filter_map(|(field, value)| {
            let path = pointer(&format!("spec.{trigger}.{field}"));
            let is_set = self.object.pointer(&path).is_some_and(|old| old == value);
            (!is_set).then(|| json!({"op": "add", "path": path, "value": value}))
        });
        self.patch(next, &trigger, &Patch::Json(operations.collect()))
    }

    /// The step with a command for a patch of this field, unless KEDA would refuse the result.
    fn patch(&self, next: Next, field: &str, with: &Patch) -> Next {
        let next = patch(next, self.namespace, &self.title(), with);
        match Change::of_patch(self.object, with).and_then(|it| it.refusal()) {
            Some(_) => refused(&next, &self.field(field)),
            None => next,
        }
    }
}
