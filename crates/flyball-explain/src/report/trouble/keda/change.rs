//! Steps that change a ScaledObject. Each is made in a copy first, and checked by the rules with which KEDA refuses one.

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_manifest::change::{Change, entry};
use flyball_manifest::field::pointer;
use serde_json::{Value, json};

use super::Scaled;
use crate::change::Next;
use crate::evidence::keda::{resource, trigger_of};
use crate::report::trouble::subject::{Subject, merge, patch};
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

    let mut changed = scaled.object.clone();
    entry(&mut changed, "spec.triggers")?
        .as_array_mut()?
        .remove(index);

    let removal = json!({"op": "remove", "path": format!("/spec/triggers/{index}")});
    let next = patch(
        next.clone(),
        scaled.namespace,
        &scaled.title(),
        vec![removal],
    );
    Some(scaled.validated(next, "triggers", changed))
}

impl Scaled<'_> {
    /// The step with a command that sets a field of the spec. Null removes it.
    pub(super) fn set(&self, next: Next, field: &str, value: &Value) -> Next {
        let mut changed = self.object.clone();
        if let Some(old) = entry(&mut changed, &format!("spec.{field}")) {
            old.clone_from(value);
        }

        let next = merge(
            next,
            self.namespace,
            &self.title(),
            &json!({"spec": {field: value}}),
        );
        self.validated(next, field, changed)
    }

    /// The step with a command that sets fields of a trigger, such as `metadata.value`.
    pub(super) fn set_in_trigger(&self, next: Next, index: usize, fields: &[(&str, &str)]) -> Next {
        let trigger = format!("triggers[{index}]");
        let mut changed = self.object.clone();
        let mut operations = Vec::new();

        for (field, value) in fields {
            let field = format!("spec.{trigger}.{field}");
            if let Some(old) = entry(&mut changed, &field).filter(|old| old.as_str() != Some(value))
            {
                *old = Value::from(*value);
                operations.push(json!({"op": "add", "path": pointer(&field), "value": value}));
            }
        }

        let next = patch(next, self.namespace, &self.title(), operations);
        self.validated(next, &trigger, changed)
    }

    fn validated(&self, next: Next, field: &str, new: Value) -> Next {
        let old = self.object.clone();
        match (Change { old, new }).refusal() {
            Some(_) => refused(&next, &self.field(field)),
            None => next,
        }
    }
}
