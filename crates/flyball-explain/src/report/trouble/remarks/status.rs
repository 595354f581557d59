//! Traps around the target and the status: numbers left over from before, and scaling that is off.

use flyball_core::step::Hold;

use crate::statement::{Id, Statement};
use crate::view::View;

/// What has to be known before anything else.
pub(super) fn before(view: &View<'_>) -> Vec<Statement> {
    let status = &view.situation.hpa.status;
    let mut notes = Vec::new();
    match view.hold() {
        Some(Hold::ScaleUnreadable) if status.current_replicas > 0 => {
            let text = format!(
                "the status is left over from before: currentReplicas {} and the metrics in it aren't those of today",
                status.current_replicas
            );
            notes.push(Statement::new(Id::OldStatusShown, text));
        }
        Some(Hold::Paused) => {
            let text =
                "set the target to 1 replica or more once, and the autoscaler takes over again";
            notes.push(
                Statement::new(Id::SetReplicasOnce, text).field("the target's spec.replicas"),
            );
        }
        Some(Hold::Selector) => notes.extend(selector(view)),
        _ => {}
    }

    let scaled_to_zero = |one: &flyball_api::autoscaling::v2::HorizontalPodAutoscalerCondition| {
        one.r#type == "ScaledToZero" && one.status == "True"
    };
    if view.verdict.from == Some(0)
        && view.hold() != Some(Hold::Paused)
        && status.conditions.iter().any(scaled_to_zero)
    {
        let text = "the autoscaler itself set the target to 0 replicas (condition ScaledToZero), so it also wakes it up";
        notes.push(Statement::new(Id::AsleepAtZero, text));
    }
    notes
}

/// What is good to know.
pub(super) fn after(view: &View<'_>) -> Vec<Statement> {
    let status = &view.situation.hpa.status;
    let undecided = matches!(
        view.hold(),
        Some(Hold::MetricsFailed | Hold::PartialFailure)
    );
    let is_written = !status.conditions.is_empty() || status.current_replicas > 0;
    if undecided && is_written && status.desired_replicas == 0 && view.from() > 0 {
        let text = "desiredReplicas 0 in the status only means that no replica count could be computed yet";
        return vec![Statement::new(Id::ZeroDesiredNotDecided, text)];
    }
    Vec::new()
}

fn selector(view: &View<'_>) -> Option<Statement> {
    if view.situation.around.claimants.len() > 1 {
        let text = "put all metrics into one autoscaler: the highest recommendation is used, and spec.behavior limits each direction";
        return Some(Statement::new(Id::MergeHpas, text).field("spec.metrics"));
    }
    let needs_no_pods = view
        .metrics
        .iter()
        .all(|metric| metric.metric.is_external());
    let text = "the controller demands a selector for every type of metric, external ones included";
    needs_no_pods.then(|| Statement::new(Id::SelectorNeededForExternal, text))
}
