//! The tolerance can keep a cron trigger from its number of pods.

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "keda-timetable-within-tolerance",
    severity: Severity::Info,
    summary: "The tolerance can keep a cron trigger from its number of pods",
    reason: "A cron trigger is a metric like any other. If the target has almost as many pods as the trigger recommends, the controller \
        sees no reason to scale.",
    also: &[],
    bad: "\
kind: ScaledObject
spec:
  triggers:
  - type: cron
    metadata: {timezone: Etc/UTC, start: 0 7 * * *, end: 0 19 * * *, desiredReplicas: '30'}
",
    good: "\
kind: ScaledObject
spec:
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleUp: {tolerance: '0'}}}}
  triggers:
  - type: cron
    metadata: {timezone: Etc/UTC, start: 0 7 * * *, end: 0 19 * * *, desiredReplicas: '30'}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let scaled = subject.scaled.iter();
    let operators = scaled.map(|scaled| &scaled.operator);
    let triggers = operators
        .filter(|it| it.composite.is_none())
        .flat_map(|it| &it.triggers);
    let found = triggers.filter_map(|trigger| {
        let wanted = trigger.timetable.as_ref()?.replicas;
        let least = (f64::from(wanted) / (1.0 + subject.tolerance_up())).ceil() as i32;
        let least = least.max(subject.min());
        let field = format!("spec.triggers[{}].metadata.desiredReplicas", trigger.index);
        let text =
            format!("from {least} pods on, {wanted} is within the tolerance, so no pod is added");
        let help = if subject.takes_tolerance() {
            "write tolerance: 0 in behavior.scaleUp"
        } else {
            "if every pod is needed, raise desiredReplicas by 10%"
        };
        let found = Violation::new(field, text).help(help);
        (least < wanted.min(subject.max())).then_some(found)
    });
    found.collect()
}
