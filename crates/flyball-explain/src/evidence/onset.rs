//! Since when the conditions of an autoscaler have shown a symptom. `explain` and `timeline` both take its age from here.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition};
use flyball_core::time::Instant;

/// Since the autoscaler can't read its metrics, or can't read or write the scale.
pub(crate) fn of_failure(hpa: &HorizontalPodAutoscaler) -> Option<Instant> {
    newest(hpa, |one| {
        matches!(&*one.r#type, "AbleToScale" | "ScalingActive")
            && one.status == "False"
            && one.reason != "ScalingDisabled"
    })
}

/// Since none of its pods has had a value.
pub(crate) fn of_silent_pods(hpa: &HorizontalPodAutoscaler) -> Option<Instant> {
    let messages = ["no metrics returned from", "did not receive metrics"];
    newest(hpa, |one| {
        messages.iter().any(|part| one.message.contains(part))
    })
}

pub(crate) fn at_maximum(hpa: &HorizontalPodAutoscaler) -> Option<Instant> {
    // With equal bounds, the condition can stay true while an idle workload becomes overloaded.
    let has_room = hpa.spec.min_replicas.unwrap_or(1) < hpa.spec.max_replicas;
    of_reason(hpa, "TooManyReplicas").filter(|_| has_room)
}

pub(crate) fn at_zero(hpa: &HorizontalPodAutoscaler) -> Option<Instant> {
    of_reason(hpa, "ScalingDisabled")
}

/// The time of a condition, or of a later scaling action: a condition keeps its time when only its reason changes.
fn of_reason(hpa: &HorizontalPodAutoscaler, reason: &str) -> Option<Instant> {
    let changed = newest(hpa, |one| one.reason == reason)?;
    let scaled = hpa.status.last_scale_time.map(|at| Instant(at.millis()));
    scaled.max(Some(changed))
}

fn newest(
    hpa: &HorizontalPodAutoscaler,
    is_meant: impl Fn(&HorizontalPodAutoscalerCondition) -> bool,
) -> Option<Instant> {
    let meant = hpa.status.conditions.iter().filter(|one| is_meant(one));
    meant
        .filter_map(|one| Some(Instant(one.last_transition_time?.millis())))
        .max()
}
