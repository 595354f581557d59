//! Tries a next step before it is printed: makes the change in a copy, validates it, and lets the core decide.

use flyball_api::autoscaling::{
    self,
    v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerSpec},
};
use flyball_api::validation::{Options, validate_create};
use serde_json::Value;

use super::subject::Subject;
use crate::change::Next;
use crate::input::gaps::Gap;
use crate::input::inputs::Inputs;
use crate::input::situation::Situation;
use crate::words::count;

impl Subject<'_> {
    /// The replica count that the present values lead to after a change, once windows and policies allow it. `None` if a server
    /// would refuse the change, if a metric fails after it, or if the input shows too little.
    pub(super) fn replicas_after(&self, change: impl FnOnce(&mut Situation)) -> Option<i32> {
        let mut changed = self.case.situation.clone();
        change(&mut changed);

        let needed = [
            Gap::Metrics,
            Gap::MinReplicas,
            Gap::MaxReplicas,
            Gap::CurrentReplicas,
        ];
        if !self.accepts(&changed.hpa.spec) || needed.iter().any(|gap| self.lacks(*gap)) {
            return None;
        }

        let inputs = Inputs::new(&changed);
        let recommended = inputs.decide().outcome.recommendation?.replicas;
        Some(
            recommended
                .min(inputs.policy.replicas_max)
                .max(inputs.policy.min()),
        )
    }

    /// The same without a change.
    pub(crate) fn replicas_needed(&self) -> Option<i32> {
        self.replicas_after(|_| ())
    }

    /// The same for a new value of a field such as `spec.metrics[0].resource.target`.
    pub(crate) fn replicas_with(&self, field: &str, value: &Value) -> Option<i32> {
        let spec = self.spec_with(field, value)?;
        self.replicas_after(|changed| changed.hpa.spec = spec)
    }

    /// The same after the target was scaled to this count.
    pub(super) fn replicas_from(&self, replicas: i32) -> Option<i32> {
        self.replicas_after(|changed| {
            if let Ok(scale) = &mut changed.scale {
                scale.spec.replicas = replicas;
                scale.status.replicas = replicas;
            }
        })
    }

    /// The spec with a new value, as a server would store it; `None` if it would refuse the value.
    pub(super) fn spec_with(
        &self,
        field: &str,
        value: &Value,
    ) -> Option<HorizontalPodAutoscalerSpec> {
        let mut object = serde_json::to_value(self.hpa).ok()?;
        *entry(&mut object, field)? = value.clone();

        Some(autoscaling::stored(&object).ok()?.spec).filter(|spec| self.accepts(spec))
    }

    /// A pasted autoscaler can be incomplete, so only new errors count.
    fn accepts(&self, spec: &HorizontalPodAutoscalerSpec) -> bool {
        let errors =
            |hpa: &HorizontalPodAutoscaler| validate_create(hpa, &Options::default()).len();
        let mut changed = self.hpa.clone();
        changed.spec.clone_from(spec);
        errors(&changed) <= errors(self.hpa)
    }
}

/// The step with the result of its trial.
pub(super) fn giving(mut next: Next, replicas: Option<i32>) -> Next {
    let result = match replicas {
        Some(replicas) => format!("At this load, that gives {}", count(replicas, "replica")),
        None => "How many replicas that gives is not known".to_owned(),
    };
    next.text = format!("{}. {result}.", next.text.trim_end_matches([':', '.']));
    next
}

/// What is printed in place of a step whose value would be refused.
pub(super) fn refused(next: &Next, field: &str) -> Next {
    next.instead(format!(
        "Check {field}. No valid value was found that helps."
    ))
}

/// A field of an object. It is added if it is missing, unless it is an item of a list.
pub(super) fn entry<'v>(mut object: &'v mut Value, field: &str) -> Option<&'v mut Value> {
    for key in pointer(field).split('/').skip(1) {
        object = match key.parse::<usize>() {
            Ok(index) => object.get_mut(index)?,
            Err(_) if object.is_object() || object.is_null() => &mut object[key],
            Err(_) => return None,
        };
    }
    Some(object)
}

/// The JSON pointer of a field.
pub(super) fn pointer(field: &str) -> String {
    format!("/{}", field.replace(['.', '['], "/").replace(']', ""))
}
