//! Scaling in one direction is forbidden.

use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;

use super::scale_down_not_managed::has_both_lines;
use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "direction-disabled",
    severity: Severity::Info,
    summary: "Scaling in one direction is forbidden",
    reason: "A user has to change the number of pods in that direction by hand.",
    also: &[],
    bad: "\
spec: {behavior: {scaleDown: {selectPolicy: Disabled}}}
",
    good: "\
spec: {behavior: {scaleDown: {selectPolicy: Min}}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let disabled = subject
        .directions()
        .filter(|(_, rules)| rules.select_policy.as_deref() == Some("Disabled"))
        .filter(|(side, _)| *side == "scaleUp" || !has_both_lines(subject));
    let found = disabled.map(|(side, _)| {
        let what = if side == "scaleUp" { "adds" } else { "removes" };
        let field = format!("spec.behavior.{side}.selectPolicy");
        let help = if side == "scaleUp" {
            "set selectPolicy: Max if that isn't meant".to_owned()
        } else {
            format!(
                "set selectPolicy: Max if that isn't meant; assist mode only scales down \
                 with the annotation {MANAGE_SCALE_DOWN}"
            )
        };
        Violation::new(field, format!("the HPA never {what} pods")).help(help)
    });
    found.collect()
}
