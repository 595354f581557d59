//! The cluster's release of Kubernetes drops a field.

use flyball_hpa::release::unsupported;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "field-needs-newer-release",
    severity: Severity::Warning,
    summary: "A field needs a newer release of Kubernetes",
    reason: "Kubernetes 1.33 and 1.34 drop `tolerance` without a warning, unless a feature gate is on. The rule needs the release: \
        give it with `--kube-version`, such as 1.34.",
    also: &[],
    bad: "\
spec: {behavior: {scaleUp: {tolerance: '0.05'}}}
",
    good: "\
spec: {behavior: {scaleUp: {stabilizationWindowSeconds: 0}}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    // What the API server refuses is an error of another rule.
    let is_refused = |field: &str| subject.item.problems.iter().any(|one| one.field == field);
    let all = unsupported(&subject.complete, subject.release).into_iter();
    all.filter(|one| !is_refused(&one.field))
        .map(|one| Violation::new(one.field, one.message).help(one.advice))
        .collect()
}
