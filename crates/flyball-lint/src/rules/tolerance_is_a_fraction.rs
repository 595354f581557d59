//! A tolerance looks like a percentage.

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "tolerance-is-a-fraction",
    severity: Severity::Warning,
    summary: "A tolerance looks like a percentage",
    reason: "It is a fraction: `0.05` is 5%, and `5` is 500%.",
    also: &[],
    bad: "\
spec: {behavior: {scaleUp: {tolerance: '5'}}}
",
    good: "\
spec: {behavior: {scaleUp: {tolerance: '0.05'}}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let found = subject.directions().filter_map(|(side, rules)| {
        let tolerance = rules
            .tolerance
            .as_ref()
            .filter(|one| one.approximate_f64() >= 1.0)?;
        let fraction = tolerance.approximate_f64();
        let text = format!(
            "a tolerance is a fraction: {tolerance} means {}%",
            fraction * 100.0
        );
        let help = format!("write {} for {tolerance}%", fraction / 100.0);
        Some(Violation::new(format!("spec.behavior.{side}.tolerance"), text).help(help))
    });
    found.collect()
}
