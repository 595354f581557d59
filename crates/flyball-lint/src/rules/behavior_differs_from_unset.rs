//! `behavior` is there, but empty.

use flyball_api::autoscaling::v2::HpaScalingRules;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "behavior-differs-from-unset",
    severity: Severity::Info,
    summary: "`behavior` is there, but empty",
    reason: "The default values of `behavior` are not the same as no `behavior`: a workload then scales up by 4 pods or 100% \
        every 15 seconds, instead of to at least 4 pods or to twice its replicas in every sync.",
    also: &[],
    bad: "\
spec: {behavior: {}}
",
    good: "\
spec: {minReplicas: 2}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let behavior = subject.written.spec.behavior.as_ref();
    let is_empty = behavior.is_some()
        && subject
            .directions()
            .all(|(_, rules)| *rules == HpaScalingRules::default());
    let text = "an empty behavior sets other scale-up limits than none: 4 pods or 100% per 15 s";
    let found =
        Violation::new("spec.behavior", text).help("remove it, or write the limits that you want");
    is_empty.then_some(found).into_iter().collect()
}
