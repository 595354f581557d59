//! A tolerance of 1 or more prevents scaling down.

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "tolerance-blocks-scale-down",
    severity: Severity::Warning,
    summary: "A tolerance of 1 or more prevents scaling down",
    reason: "A tolerance of 1 means 100%. The load can't be more than 100% below the target, so no pod is ever removed.",
    also: &[],
    bad: "\
spec: {behavior: {scaleDown: {tolerance: '1'}}}
",
    good: "\
spec: {behavior: {scaleDown: {tolerance: '0.05'}}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let down = subject
        .directions()
        .filter(|(side, _)| *side == "scaleDown");
    let found = down.filter_map(|(side, rules)| {
        let tolerance = rules
            .tolerance
            .as_ref()
            .filter(|one| one.approximate_f64() >= 1.0)?;
        let text = format!(
            "a tolerance of {tolerance} means {}%, so no pod is ever removed",
            tolerance.approximate_f64() * 100.0
        );
        let help = "write a fraction such as 0.05, or selectPolicy: Disabled if that is meant";
        Some(Violation::new(format!("spec.behavior.{side}.tolerance"), text).help(help))
    });
    found.collect()
}
