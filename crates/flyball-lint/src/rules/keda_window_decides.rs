//! A ScaledObject has both a cooldown and a scale-down window, and only the window takes effect.

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "keda-window-decides",
    severity: Severity::Info,
    summary: "The scale-down window, and not `cooldownPeriod`, decides when pods go",
    reason: "`cooldownPeriod` only delays the step to zero replicas.",
    also: &[],
    bad: "\
kind: ScaledObject
spec:
  minReplicaCount: 2
  cooldownPeriod: 900
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleDown: {stabilizationWindowSeconds: 600}}}}
",
    good: "\
kind: ScaledObject
spec:
  minReplicaCount: 2
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleDown: {stabilizationWindowSeconds: 600}}}}
",
    check: Check::Autoscaler(|subject| Vec::from_iter(check(subject))),
};

fn check<'r>(subject: &Subject<'r>) -> Option<Violation<'r>> {
    let operator = &subject.scaled.as_ref()?.operator;
    let has_cooldown = subject.item.value["spec"]["cooldownPeriod"].is_number();
    if !has_cooldown || operator.min == 0 || operator.idle.is_some() {
        return None;
    }

    let (_, rules) = subject
        .directions()
        .find(|(side, _)| *side == "scaleDown")?;
    let text = format!(
        "the scale-down window keeps pods for {} s, and cooldownPeriod has no effect, because \
         minReplicaCount is {}",
        rules.stabilization_window_seconds?, operator.min
    );
    Some(Violation::new("spec.cooldownPeriod", text).help("remove cooldownPeriod"))
}
