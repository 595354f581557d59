//! The workload can go to zero, and only percentages let it grow.

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "percent-from-zero",
    severity: Severity::Warning,
    summary: "The workload can go to zero, and only percentages let it scale up",
    reason: "A percentage of 0 pods is 0 pods, so the workload never starts again.",
    also: &[],
    bad: "\
spec:
  minReplicas: 0
  behavior: {scaleUp: {policies: [{type: Percent, value: 100, periodSeconds: 60}]}}
  metrics:
  - type: External
    external: {metric: {name: orders_waiting}, target: {type: AverageValue, averageValue: '30'}}
",
    good: "\
spec:
  minReplicas: 0
  behavior: {scaleUp: {policies: [{type: Pods, value: 4, periodSeconds: 60}]}}
  metrics:
  - type: External
    external: {metric: {name: orders_waiting}, target: {type: AverageValue, averageValue: '30'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let up = subject.directions().find(|(side, _)| *side == "scaleUp");
    let Some((policies, select)) =
        up.and_then(|(_, rules)| Some((rules.policies.as_deref()?, &rules.select_policy)))
    else {
        return Vec::new();
    };
    let mut percents = policies.iter().map(|policy| policy.r#type == "Percent");
    // With Min the smallest step counts, and that of a percentage is 0.
    let is_stuck = if select.as_deref() == Some("Min") {
        percents.any(|is_percent| is_percent)
    } else {
        percents.all(|is_percent| is_percent)
    };
    let text =
        "minReplicas is 0, and a percentage of 0 pods is 0, so the workload can't start again";
    let found =
        Violation::new("spec.behavior.scaleUp.policies", text).help("add a policy of type Pods");
    (subject.min() == 0 && is_stuck)
        .then_some(found)
        .into_iter()
        .collect()
}
