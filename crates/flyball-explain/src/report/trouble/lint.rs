//! Chooses among the findings of `flyball-lint`. That crate depends on this one, so they arrive after those of the other rules.

use super::{Finding, Place};
use crate::change::Next;
use crate::report::Report;
use crate::report::routine::Routine;
use crate::state::State;
use crate::statement::{Id, Statement};

/// **Bound:** the findings that a report lists.
const FINDINGS_MAX: usize = 5;
const TARGET: &str = "spec.scaleTargetRef";

/// What a lint rule has found in an autoscaler or around it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LintFinding {
    /// The id of the rule.
    pub rule: &'static str,
    /// Whether the rule says that the autoscaler can't work.
    pub is_error: bool,
    /// The field, after `Kind/name` if it is one of another object.
    pub field: String,
    /// What is wrong, without a full stop.
    pub message: String,
    /// What to do, in the same form.
    pub help: String,
}

/// The findings that the report doesn't state yet. They are warnings, unless one is the cause of a failure.
pub(super) fn findings(report: &Report, mut all: Vec<LintFinding>) -> Vec<(Place, Finding)> {
    let explanation = &report.explanation;
    let name = explanation
        .autoscaler
        .rsplit('/')
        .next()
        .unwrap_or_default();
    let cause = cause(name, report, &all);

    let statements = explanation
        .statements()
        .chain(cause.as_ref().and_then(|cause| cause.said.as_ref()));
    let said: Vec<_> = statements
        .flat_map(|said| &said.ids)
        .chain(report.next.iter().map(|next| &next.id))
        .collect();

    // A status that shows a working autoscaler outweighs a rule, which can't see everything in the cluster.
    let is_failing = cause.is_some() || explanation.state == State::Failing;
    let is_open = explanation.state == State::Unknown && !report.grounds.is_calm();
    let may_fail = is_failing || report.is_manifest || is_open;
    all.retain(|one| (may_fail || !one.is_error) && !said.contains(&&one.rule));
    all.sort_by_key(|one| !one.is_error);

    let has_error = all.iter().any(|one| one.is_error);
    let first = match cause {
        None if has_error && !is_failing => faulty_manifest(name, report),
        cause => cause,
    };

    let mut findings = Vec::from_iter(first.map(|first| (Place::First, first)));
    for one in all.iter().take(FINDINGS_MAX) {
        let separator = if one.help.is_empty() { "" } else { "; " };
        let what = format!("({}): {}{separator}{}", one.rule, one.message, one.help);
        let routine = match one.rule {
            "no-room-to-scale" => Routine::FixedSize,
            _ => Routine::Lint,
        };
        let finding = |text| {
            let said = Statement::new(Id::Lint(one.rule), text).field(&one.field);
            Finding::of(State::Fine, format!("lint: {}", one.rule), said, None).routine(routine)
        };

        findings.push(
            if is_failing && (one.is_error || one.field.starts_with(TARGET)) {
                // The answer has the failure, which this most likely repeats.
                (Place::Remark, finding(format!("lint {what}")))
            } else {
                (Place::Lint, finding(format!("lint {what} [{}]", one.field)))
            },
        );
    }
    findings
}

/// Takes the place of what a sync would do, because a server may refuse the manifest. With pods and metrics, that stays the answer.
fn faulty_manifest(name: &str, report: &Report) -> Option<Finding> {
    let lacks_values = report.last_sync.is_some() || !report.explanation.missing.is_empty();
    let text = format!("{name} has no status, and lint finds an error in its manifests.");
    let said = Statement::new(Id::ManifestHasError, text);

    (report.is_manifest && lacks_values)
        .then(|| Finding::of(State::Unknown, "lint finds an error", said, None))
}

/// The error in the part of the spec that fails, if the answer has only the failure.
fn cause(name: &str, report: &Report, all: &[LintFinding]) -> Option<Finding> {
    let answer = &report.explanation.answer;
    let is_invalid = report
        .next
        .iter()
        .any(|next| next.is_for_any(&[Id::MetricInvalid, Id::MetricError]));
    let (failure, part) = if answer.has(Id::TargetUnreadable) {
        (Id::TargetUnreadable, TARGET)
    } else if answer.has(Id::MetricFailed) && is_invalid {
        (Id::MetricFailed, "spec.metrics")
    } else {
        return None;
    };

    // The diagnosis has looked for a misspelled name itself, and has tried the correction.
    let cause = all.iter().find(|one| {
        one.is_error && one.field.starts_with(part) && one.field.rsplit('.').next() != Some("name")
    })?;

    // An answer that points to the same field has found the cause itself.
    if answer.field.as_ref() == Some(&cause.field) {
        return None;
    }

    let text = format!("{name} can't scale: {}.", cause.message);
    let said = Statement::of(&[failure, Id::Lint(cause.rule)], text).field(&cause.field);
    let next = Next::new(failure, format!("In {}, {}.", cause.field, cause.help));
    Some(Finding::of(
        State::Failing,
        format!("invalid {}", cause.field),
        said,
        Some(next),
    ))
}
