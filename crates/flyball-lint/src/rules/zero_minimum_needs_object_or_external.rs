//! `minReplicas` is 0, and all metrics need running pods.

use flyball_api::field::FieldErrorKind;

use super::{Check, Fault, Problem, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "zero-minimum-needs-object-or-external",
    severity: Severity::Error,
    summary: "`minReplicas` is 0, and all metrics need running pods",
    reason: "Without pods there is no CPU or memory usage, so the workload would never start again. An API server refuses \
        the object.",
    also: &[],
    bad: "\
spec: {minReplicas: 0}
",
    good: "\
spec:
  minReplicas: 0
  metrics:
  - type: External
    external: {metric: {name: orders_waiting}, target: {type: AverageValue, averageValue: '30'}}
",
    check: Check::Refused(check),
};

fn check(problem: &Problem, _: &Subject<'_>) -> Option<Violation<'static>> {
    let is_meant =
        problem.field == "spec.metrics" && problem.fault == Fault::Rule(FieldErrorKind::Forbidden);
    let text = "minReplicas is 0, but none of the metrics has a value without pods";
    let found = Violation::new("spec.minReplicas", text)
        .help("set minReplicas to 1, or add a metric of type External or Object");
    is_meant.then_some(found)
}
