//! An annotation pauses a ScaledObject.

use flyball_manifest::keda::ANNOTATION_PREFIX;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "keda-paused",
    severity: Severity::Info,
    summary: "An annotation pauses a ScaledObject",
    reason: "Pauses are easily forgotten. Any value that is not a spelling of `false` takes effect, even `no` and `off`.",
    also: &[],
    bad: "\
kind: ScaledObject
metadata: {annotations: {autoscaling.keda.sh/paused: 'no'}}
",
    good: "\
kind: ScaledObject
metadata: {annotations: {autoscaling.keda.sh/paused: 'false'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let Some(operator) = subject.scaled.as_ref().map(|scaled| &scaled.operator) else {
        return Vec::new();
    };
    let size = operator.pause.map(|pause| pause.replicas);
    let pauses = [
        (size == Some(None), "paused", "add or remove"),
        (size.flatten().is_some(), "paused-replicas", "add or remove"),
        (operator.is_scale_out_paused, "paused-scale-out", "add"),
        (operator.is_scale_in_paused, "paused-scale-in", "remove"),
    ];
    let set = pauses.into_iter().filter(|(is_set, ..)| *is_set);
    let found = set.map(|(_, name, what)| {
        let field = format!("metadata.annotations.{ANNOTATION_PREFIX}{name}");
        Violation::new(
            field,
            format!("KEDA is paused, and does not {what} pods for the load"),
        )
        .help("remove the annotation if that isn't meant")
    });
    found.collect()
}
