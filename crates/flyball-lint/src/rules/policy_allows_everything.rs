//! A policy for scaling down allows removing all pods at once.

use flyball_api::options::scale_down::ManagedScaleDown;

use super::option_invalid::annotated;
use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "policy-allows-everything",
    severity: Severity::Warning,
    summary: "A policy for scaling down allows removing all pods at once",
    reason: "A policy limits how many pods go in a period, not how fast they go within it. If the value is as large as the \
        workload, all pods above the minimum can go in one sync.",
    also: &[],
    bad: "\
spec: {maxReplicas: 10, behavior: {scaleDown: {policies: [{type: Pods, value: 10, periodSeconds: 600}]}}}
",
    good: "\
spec: {maxReplicas: 10, behavior: {scaleDown: {policies: [{type: Pods, value: 1, periodSeconds: 60}]}}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let mut all = Vec::new();
    for (side, rules) in subject
        .directions()
        .filter(|(side, _)| *side == "scaleDown")
    {
        let policies = rules.policies.as_deref().unwrap_or_default();
        // With Min another policy can still limit the step.
        let is_min = rules.select_policy.as_deref() == Some("Min")
            || ManagedScaleDown::of(&annotated(subject)) == Some(ManagedScaleDown::Min);
        let is_alone = !is_min || policies.len() == 1;

        for (index, policy) in policies.iter().enumerate().filter(|_| is_alone) {
            let text = match policy.r#type.as_str() {
                "Pods" if policy.value >= subject.max() => format!(
                    "{} pods per {} s limit nothing, because there are {} at most",
                    policy.value,
                    policy.period_seconds,
                    subject.max()
                ),
                // 100% in a short period is the default and says that there is no limit.
                "Percent" if policy.value >= 100 && policy.period_seconds > 60 => format!(
                    "{}% per {} s limit nothing: all pods can go in the first sync",
                    policy.value, policy.period_seconds
                ),
                _ => continue,
            };

            let field = format!("spec.behavior.{side}.policies[{index}].value");
            all.push(
                Violation::new(field, text)
                    .help("write fewer pods and a shorter period, such as 1 per 60 s"),
            );
        }
    }
    all
}
