//! The settings of what KEDA does beside the autoscaler: when it scales to zero and back, and what it reports while a trigger
//! fails. They are only read and checked here; the simulator acts on them.

use flyball_api::keda::pauses::{KedaPauses, is_true_for_keda};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{ANNOTATION_PREFIX, Concern, Formula, Remarks, Timetable, has_formula, text, trigger};

/// The settings of KEDA's operator for one ScaledObject.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Operator {
    /// `minReplicaCount`.
    pub min: i32,
    /// `idleReplicaCount`.
    pub idle: Option<i32>,
    /// Seconds between two polls of the triggers.
    pub polling: i32,
    /// Seconds from the last poll with an active trigger until the target is scaled to zero.
    pub cooldown: i32,
    /// The same from the creation of the ScaledObject, if no trigger has been active.
    pub initial_cooldown: i32,
    /// Set if an annotation stops all scaling.
    pub pause: Option<Pause>,
    /// Whether an annotation forbids adding pods.
    pub is_scale_out_paused: bool,
    /// Whether an annotation forbids removing pods.
    pub is_scale_in_paused: bool,
    /// Whether an annotation makes it active whatever the triggers report.
    pub is_forced: bool,
    /// `fallback`, if KEDA uses it.
    pub fallback: Option<Fallback>,
    /// `scalingModifiers`.
    pub composite: Option<Composite>,
    /// The external metrics of the triggers. Cpu and memory are not among them.
    pub triggers: Vec<Trigger>,
}

/// A pause of all scaling.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    /// The replica count that KEDA sets once, if any.
    pub replicas: Option<i32>,
}

/// What KEDA reports for a trigger that fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Fallback {
    /// It applies after more than this number of failures in a row.
    pub failure_threshold: u32,
    /// The replica count.
    pub replicas: i32,
    /// How the replica count is used.
    #[serde(default)]
    pub behavior: FallbackBehavior,
}

/// `fallback.behavior`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FallbackBehavior {
    /// The count of the fallback.
    #[default]
    Static,
    /// The present count.
    CurrentReplicas,
    /// The higher of the two.
    CurrentReplicasIfHigher,
    /// The lower of the two.
    CurrentReplicasIfLower,
    /// The trigger is nil in the formula.
    ScalingModifiers,
}

/// A formula over the triggers. The target for its result is in the autoscaler.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Composite {
    /// Its text.
    pub formula: String,
    /// The ScaledObject is active while the result is above this, in thousandths.
    pub activation_milli: i64,
}

/// One external metric of a trigger.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Trigger {
    /// The index of the trigger in the ScaledObject.
    pub index: usize,
    /// The name of the trigger; may be empty.
    pub name: String,
    /// The name of the metric.
    pub metric: String,
    /// The trigger is active while the value is above this, in thousandths.
    pub activation_milli: i64,
    /// Whether the autoscaler gets the value of the last poll.
    pub is_cached: bool,
    /// Whether its scaler tells KEDA at once that it is active, so that a workload at zero doesn't wait for a poll.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_pushed: bool,
    /// The source of the values of a cron trigger.
    pub timetable: Option<Timetable>,
}

impl Fallback {
    /// The replica count that KEDA asks for if there are `current` replicas.
    pub fn size(&self, current: i32) -> i32 {
        match self.behavior {
            FallbackBehavior::Static | FallbackBehavior::ScalingModifiers => self.replicas,
            FallbackBehavior::CurrentReplicas => current,
            FallbackBehavior::CurrentReplicasIfHigher => current.max(self.replicas),
            FallbackBehavior::CurrentReplicasIfLower => current.min(self.replicas),
        }
    }
}

impl Operator {
    /// The replica count while no trigger is active, if that is below the minimum of the autoscaler.
    pub fn rest(&self) -> Option<i32> {
        let rest = self.idle.or_else(|| (self.min == 0).then_some(0));
        rest.filter(|_| !self.triggers.is_empty())
    }

    /// The formula, for the values of [`Operator::triggers`] in their order.
    pub fn formula(&self) -> Option<Formula> {
        let names: Vec<_> = self.triggers.iter().map(|one| one.name.clone()).collect();
        Formula::parse(&self.composite.as_ref()?.formula, &names).ok()
    }

    /// Reads everything but the triggers and the formula.
    pub(super) fn read(object: &Value, remarks: &mut Remarks) -> Self {
        let spec = &object["spec"];
        let annotation = |name: &str| {
            let value = &object["metadata"]["annotations"][name];
            (!value.is_null()).then(|| text(value).unwrap_or_default())
        };
        let forced = annotation(&format!("{ANNOTATION_PREFIX}force-activation"));

        let pauses = KedaPauses::read(annotation);
        if let Some(Err(written)) = &pauses.replicas
            && !written.is_empty()
        {
            let field = format!("metadata.annotations.{ANNOTATION_PREFIX}paused-replicas");
            remarks.unusable(&field, written, "write a number of pods");
        }
        let replicas = pauses.replicas.and_then(Result::ok);
        let is_paused = replicas.is_some() || pauses.all;

        let mut count = |name: &str| count(spec, name, remarks);
        Self {
            min: count("minReplicaCount").unwrap_or(0),
            idle: count("idleReplicaCount"),
            polling: count("pollingInterval").unwrap_or(30),
            cooldown: count("cooldownPeriod").unwrap_or(300),
            initial_cooldown: count("initialCooldownPeriod").unwrap_or(0),
            pause: is_paused.then_some(Pause { replicas }),
            is_scale_out_paused: pauses.scale_out,
            is_scale_in_paused: pauses.scale_in,
            is_forced: forced.as_deref().is_some_and(is_true_for_keda),
            fallback: Fallback::deserialize(&spec["fallback"])
                .ok()
                .filter(|_| !has_fractional_target(spec)),
            composite: None,
            triggers: Vec::new(),
        }
    }

    /// Checks that the settings fit together. Upstream: `CheckReplicaCountBoundsAreValid`, `HasValidFallback` and the webhook.
    pub(super) fn check(&self, spec: &Value, max: i32, remarks: &mut Remarks) {
        let min = self.min;
        if min > max {
            let message = format!("minReplicaCount is {min}, but maxReplicaCount is {max}");
            let advice = "write a larger maxReplicaCount";
            remarks.add(Concern::Refused, "spec.maxReplicaCount", message, advice);
        }

        // KEDA compares with 1 if the minimum is written as 0.
        let least = min.max((!spec["minReplicaCount"].is_null()).into());
        let field = "spec.idleReplicaCount";
        match self.idle {
            Some(idle) if idle >= least => {
                let message = format!("idleReplicaCount is {idle}, but minReplicaCount is {min}");
                let advice = "remove idleReplicaCount, or write a larger minReplicaCount";
                remarks.add(Concern::Refused, field, message, advice);
            }
            Some(idle @ 1..) => {
                let message = format!(
                    "each time KEDA scales to {idle}, the HPA scales back to the minimum of {min}"
                );
                let advice = "write 0, or remove idleReplicaCount";
                remarks.add(Concern::Ineffective, field, message, advice);
            }
            _ => {}
        }

        let triggers = trigger::written(spec);
        let has_only_resources = triggers.iter().all(trigger::is_resource);
        if triggers.is_empty() {
            let message = "there is no trigger";
            remarks.add(Concern::Refused, "spec.triggers", message, "add one");
        } else if has_only_resources && min == 0 {
            let message = "cpu and memory alone can't scale to zero, and KEDA's admission webhook refuses a minimum of 0 for them";
            let advice = "write minReplicaCount: 1";
            remarks.add(
                Concern::Ineffective,
                "spec.minReplicaCount",
                message,
                advice,
            );
        }

        if spec["fallback"].is_null() {
            return;
        }
        if has_only_resources {
            let message = "cpu and memory have no fallback, and KEDA's admission webhook refuses one for them";
            remarks.add(Concern::Ineffective, "spec.fallback", message, "remove it");
        } else if has_fractional_target(spec) {
            let message = "KEDA ignores the fallback, because the target of the formula is not a whole number";
            let advice = "multiply the formula and its target by the same number";
            remarks.add(Concern::Ineffective, "spec.fallback", message, advice);
        }
    }
}

fn has_fractional_target(spec: &Value) -> bool {
    let target = text(&spec["advanced"]["scalingModifiers"]["target"]).unwrap_or_default();
    has_formula(spec) && target.parse::<i64>().is_err() && target.parse::<f64>().is_ok()
}

/// A number of pods or seconds in the spec. [`super::problems`] reports what an API server says to a wrong one.
pub(super) fn count(spec: &Value, name: &str, remarks: &mut Remarks) -> Option<i32> {
    let written = text(&spec[name])?;
    let count = written.parse().ok().filter(|count: &i32| *count >= 0);
    if count.is_none() {
        let field = format!("spec.{name}");
        let message = format!("{name} is {written}");
        remarks.add(Concern::Unknown, &field, message, "write a whole number");
    }
    count
}
