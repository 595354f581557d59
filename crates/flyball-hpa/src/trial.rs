//! The trial of an autoscaler that is to take over from another one: `flyball adopt` asks for it with an annotation, and the
//! controller reports the result in a condition. This file has only these two; the trial itself is a step of a sync.
//!
//! The usual conditions can't prove anything: an autoscaler that gives way to another one reads nothing, and a status stays as it
//! is when its controller is gone.

use flyball_api::autoscaling::is_scaling_disabled;
use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition};
use flyball_api::time::Time;

use crate::kind::Kind;

/// Each new value asks for one trial.
pub const ANNOTATION: &str = "autoscaling.flyball.dev/trial";
/// The type of the condition with the result. Its message begins with the value of the annotation.
const CONDITION: &str = "ReadyToTakeOver";
const NO_METRIC: &str = "FailedGetMetric";

/// Why an autoscaler could not do its work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// It can't read or change the replica count of its target.
    Scale(String),
    /// It can't read one of its metrics.
    Metric(String),
}

/// Whether the status shows that a controller can scale with this autoscaler; `None` if it does not show that yet. The result of the
/// last trial counts. The controller of Kubernetes makes no trials, but it acts at once, so for `autoscaling/v2` the usual conditions
/// count, too.
pub fn result(hpa: &HorizontalPodAutoscaler) -> Option<Result<(), Failure>> {
    let is_native = hpa.api_version != Kind::Twin.api_version();
    reported(hpa).or_else(|| shown_by_syncs(hpa).filter(|_| is_native))
}

/// The value of the annotation.
pub fn asked(hpa: &HorizontalPodAutoscaler) -> Option<&str> {
    hpa.metadata.annotations.get(ANNOTATION).map(String::as_str)
}

/// The value of the annotation, if that trial has no result yet.
pub fn due(hpa: &HorizontalPodAutoscaler) -> Option<&str> {
    asked(hpa).filter(|_| reported(hpa).is_none())
}

/// Whether it was made to take over, and no sync has shown that it works.
pub fn is_unproven(hpa: &HorizontalPodAutoscaler) -> bool {
    let is_idle = || condition(hpa, "ScalingActive").is_some_and(|one| one.status != "True");
    asked(hpa).is_some() && (shown_by_syncs(hpa) != Some(Ok(())) || is_idle())
}

/// Puts the result of the trial `id` into the status.
pub fn report(
    hpa: &mut HorizontalPodAutoscaler,
    id: &str,
    result: &Result<(), Failure>,
    now: Time,
) {
    let (status, reason, text) = match result {
        Ok(()) => (
            "True",
            "TrialPassed",
            "the controller can read the metrics and change the scale",
        ),
        Err(Failure::Scale(text)) => ("False", "FailedScale", text.as_str()),
        Err(Failure::Metric(text)) => ("False", NO_METRIC, text.as_str()),
    };

    let conditions = &mut hpa.status.conditions;
    conditions.retain(|one| one.r#type != CONDITION);
    conditions.push(HorizontalPodAutoscalerCondition {
        r#type: CONDITION.to_owned(),
        status: status.to_owned(),
        last_transition_time: Some(now),
        reason: reason.to_owned(),
        message: format!("trial {id}: {text}"),
        ..HorizontalPodAutoscalerCondition::default()
    });
}

fn reported(hpa: &HorizontalPodAutoscaler) -> Option<Result<(), Failure>> {
    let id = asked(hpa)?;
    let result = condition(hpa, CONDITION)?;
    let text = result.message.strip_prefix(&format!("trial {id}: "))?;
    Some(match (result.status.as_str(), result.reason.as_str()) {
        ("True", _) => Ok(()),
        (_, NO_METRIC) => Err(Failure::Metric(text.to_owned())),
        _ => Err(Failure::Scale(text.to_owned())),
    })
}

fn shown_by_syncs(hpa: &HorizontalPodAutoscaler) -> Option<Result<(), Failure>> {
    let able = condition(hpa, "AbleToScale").filter(|able| able.reason != "TargetTaken")?;
    let active = condition(hpa, "ScalingActive");
    // A target without replicas is paused, which is no failure.
    let failed = active.filter(|one| one.status != "True" && !is_scaling_disabled(&one.reason));
    Some(match failed {
        _ if able.status != "True" => Err(Failure::Scale(able.message.clone())),
        Some(failed) => Err(Failure::Metric(failed.message.clone())),
        None => Ok(()),
    })
}

fn condition<'h>(
    hpa: &'h HorizontalPodAutoscaler,
    name: &str,
) -> Option<&'h HorizontalPodAutoscalerCondition> {
    hpa.status.conditions.iter().find(|one| one.r#type == name)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// An autoscaler that asks for the trial 2, with conditions as `type status reason`.
    fn hpa(kind: Kind, conditions: &[&str]) -> HorizontalPodAutoscaler {
        let conditions = conditions.iter().map(|text| {
            let words: Vec<_> = text.split(' ').collect();
            json!({"type": words[0], "status": words[1], "reason": words[2], "message": words[2]})
        });
        let object = json!({
            "apiVersion": kind.api_version(),
            "metadata": {"annotations": {ANNOTATION: "2"}},
            "status": {"conditions": conditions.collect::<Value>()},
        });
        serde_json::from_value(object).unwrap()
    }

    #[test]
    fn a_twin_is_judged_only_by_the_result_of_its_last_trial() {
        let mut twin = hpa(Kind::Twin, &["AbleToScale True ReadyForNewScale"]);
        report(&mut twin, "1", &Ok(()), Time::from_millis(0));
        assert_eq!((due(&twin), result(&twin)), (Some("2"), None));
        for found in [
            Ok(()),
            Err(Failure::Scale("a".into())),
            Err(Failure::Metric("b".into())),
        ] {
            report(&mut twin, "2", &found, Time::from_millis(0));
            assert_eq!((due(&twin), result(&twin)), (None, Some(found)));
        }
    }

    /// The CLI that parses it can be of another release.
    #[test]
    fn the_message_keeps_its_released_words() {
        let mut twin = hpa(Kind::Twin, &[]);

        report(
            &mut twin,
            "2",
            &Err(Failure::Scale("no".into())),
            Time::from_millis(0),
        );

        assert_eq!(twin.status.conditions[0].message, "trial 2: no");
    }

    #[test]
    fn a_native_autoscaler_is_also_judged_by_its_syncs() {
        let able = "AbleToScale True ReadyForNewScale";
        let no_scale = Err(Failure::Scale("FailedGetScale".into()));
        let no_metric = Err(Failure::Metric("FailedGetPodsMetric".into()));
        for (conditions, expected, unproven) in [
            (&[][..], None, true),
            (&["AbleToScale False TargetTaken"], None, true),
            (&["AbleToScale False FailedGetScale"], Some(no_scale), true),
            (
                &[able, "ScalingActive False FailedGetPodsMetric"],
                Some(no_metric),
                true,
            ),
            (
                &[able, "ScalingActive False ScalingDisabled"],
                Some(Ok(())),
                true,
            ),
            (
                &[able, "ScalingActive True ValidMetricFound"],
                Some(Ok(())),
                false,
            ),
            (&[able], Some(Ok(())), false),
        ] {
            let native = hpa(Kind::Native, conditions);
            assert_eq!(
                (result(&native), is_unproven(&native)),
                (expected, unproven),
                "{conditions:?}"
            );
        }
    }
}
