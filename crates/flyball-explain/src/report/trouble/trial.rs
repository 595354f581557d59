//! Tries a next step before it is printed: makes the change in a copy, validates it, and lets the core decide.

use std::cmp::Ordering;

use flyball_api::autoscaling;
use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerSpec};
use flyball_api::validation::{Options, validate_create};
use flyball_core::policy::SelectPolicy;
use flyball_manifest::change::entry;
use serde_json::Value;

use super::subject::Subject;
use crate::change::Next;
use crate::evidence::pace::Pace;
use crate::input::gaps::Gap;
use crate::input::inputs::Inputs;
use crate::input::situation::{Situation, leaves_scale_down};
use crate::view::View;
use crate::words::count;

/// A changed situation that a server would accept, and in which the metrics work.
pub(crate) struct Trial {
    changed: Situation,
    /// What the present values recommend, within the bounds.
    pub(crate) replicas: i32,
}

/// What the scaling policies make of a trial.
pub(super) enum Outcome {
    Prompt,
    Slow(Pace),
    /// They forbid this action, such as `scale-up`.
    Disabled(&'static str),
}

impl Outcome {
    pub(super) fn sentence(&self) -> Option<String> {
        match self {
            Self::Prompt => None,
            Self::Slow(pace) => {
                let time = pace.duration();
                Some(format!("With the scaling policies, that takes {time}."))
            }
            Self::Disabled(action) => {
                Some(format!("But selectPolicy Disabled prevents that {action}."))
            }
        }
    }
}

impl Trial {
    pub(super) fn with_policies(&self) -> Outcome {
        if self.changed.hpa.spec.behavior.is_none() {
            return Outcome::Prompt;
        }

        let inputs = Inputs::new(&self.changed);
        let verdict = inputs.decide();
        let view = View::new(&self.changed, &inputs, &verdict);

        match self.disabled_action(&view) {
            Some(action) => Outcome::Disabled(action),
            None => Pace::of(&view).map_or(Outcome::Prompt, Outcome::Slow),
        }
    }

    fn disabled_action(&self, view: &View<'_>) -> Option<&'static str> {
        let policy = &view.inputs.policy;
        let behavior = policy.behavior.as_ref()?;

        // The bounds apply whatever the policies say.
        let from = view.from().min(policy.replicas_max).max(policy.min());
        let (rules, action) = match self.replicas.cmp(&from) {
            Ordering::Greater => (&behavior.up, "scale-up"),
            Ordering::Less if !leaves_scale_down(&self.changed.hpa) => {
                (&behavior.down, "scale-down")
            }
            _ => return None,
        };
        (rules.select == SelectPolicy::Disabled).then_some(action)
    }
}

impl Subject<'_> {
    /// Tries a change. `None` if a server would refuse it, if a metric fails after it, or if the input shows too little.
    pub(super) fn trial(&self, change: impl FnOnce(&mut Situation)) -> Option<Trial> {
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
        let replicas = recommended
            .min(inputs.policy.replicas_max)
            .max(inputs.policy.min());
        Some(Trial { changed, replicas })
    }

    /// The replica count that the present values lead to after a change, once windows and policies allow it.
    pub(super) fn replicas_after(&self, change: impl FnOnce(&mut Situation)) -> Option<i32> {
        Some(self.trial(change)?.replicas)
    }

    /// The same without a change.
    pub(crate) fn replicas_needed(&self) -> Option<i32> {
        self.replicas_after(|_| ())
    }

    /// Tries a new value of a field such as `spec.metrics[0].resource.target`.
    pub(crate) fn trial_with(&self, field: &str, value: &Value) -> Option<Trial> {
        let spec = self.spec_with(field, value)?;
        self.trial(|changed| changed.hpa.spec = spec)
    }

    pub(crate) fn replicas_with(&self, field: &str, value: &Value) -> Option<i32> {
        Some(self.trial_with(field, value)?.replicas)
    }

    /// Tries what follows after the target was scaled to this count.
    pub(super) fn trial_from(&self, replicas: i32) -> Option<Trial> {
        self.trial(|changed| {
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
pub(super) fn giving(next: Next, trial: Option<Trial>) -> Next {
    let Some(trial) = trial else {
        return next.and("How many replicas that gives is not known.");
    };

    let outcome = trial.with_policies();
    let promise = |next: Next, replicas| {
        let result = format!("At this load, that gives {}.", count(replicas, "replica"));
        next.and(&result).leading_to(replicas)
    };
    let next = match outcome {
        Outcome::Prompt => promise(next, trial.replicas),
        Outcome::Slow(pace) => promise(next, pace.replicas),
        Outcome::Disabled(_) => {
            let replicas = count(trial.replicas, "replica");
            next.and(&format!("The metrics then recommend {replicas}."))
        }
    };

    match outcome.sentence() {
        Some(sentence) => next.and(&sentence),
        None => next,
    }
}

/// What is printed in place of a step whose value would be refused.
pub(super) fn refused(next: &Next, field: &str) -> Next {
    let mut next = next.instead(format!(
        "Check {field}. No valid value was found that helps."
    ));
    next.replicas = None;
    next
}
