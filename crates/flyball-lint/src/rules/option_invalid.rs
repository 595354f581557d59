//! An annotation of Flyball has a value that the controller ignores.

use flyball_api::options::sync_period_path;

use super::{Check, Found, Rule, Severity, Subject};

pub(super) const RULE: Rule = Rule {
    id: "option-invalid",
    severity: Severity::Warning,
    summary: "An annotation of Flyball has a value that the controller ignores",
    reason: "An API server accepts any text in an annotation. The controller then goes on without the option, and reports \
        that only in an event.",
    also: &[],
    bad: "\
metadata: {annotations: {autoscaling.flyball.dev/sync-period-seconds: 1m}}
",
    good: "\
metadata: {annotations: {autoscaling.flyball.dev/sync-period-seconds: '60'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Found<'r>> {
    let problem = subject.options().problem();
    let found =
        problem.map(|(text, help)| Found::new(sync_period_path(&subject.written), text).help(help));
    found.into_iter().collect()
}
