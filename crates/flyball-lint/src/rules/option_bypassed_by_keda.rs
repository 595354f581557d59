//! KEDA scales a workload to zero, whatever its options say.

use flyball_hpa::keda::Owner;
use serde::Deserialize as _;

use super::option_invalid::annotated;
use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "option-bypassed-by-keda",
    severity: Severity::Warning,
    summary: "KEDA scales a workload to zero, whatever its options say",
    reason: "KEDA scales to and from zero itself, without the autoscaler, and `minReplicaCount` is 0 by default. So it removes busy \
        pods, and ignores a schedule, a fallback and a pause.",
    also: &[],
    bad: "\
kind: ScaledObject
metadata: {annotations: {autoscaling.flyball.dev/schedule: 9 from 0 8 * * * to 0 18 * * * in UTC}}
spec:
  minReplicaCount: 0
  triggers:
  - {type: redis, metadata: {address: 'redis:6379', listName: mail, listLength: '10'}}
",
    good: "\
kind: ScaledObject
metadata: {annotations: {autoscaling.flyball.dev/schedule: 9 from 0 8 * * * to 0 18 * * * in UTC}}
spec:
  minReplicaCount: 1
  triggers:
  - {type: redis, metadata: {address: 'redis:6379', listName: mail, listLength: '10'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let owner =
        (subject.scaled.as_ref()).and_then(|_| Owner::deserialize(&subject.item.value).ok());
    let problems = owner.map(|owner| owner.bypassed_options(&annotated(subject)));
    problems
        .into_iter()
        .flatten()
        .map(Violation::of_option)
        .collect()
}
