//! Chooses among the findings of `flyball-lint`. That crate depends on this one, so they are an input.

use super::subject::Subject;
use super::{Finding, Place};
use crate::change::Next;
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

/// Adds those that the sync and the other `findings` don't state. They are warnings, unless one is the cause of a failure.
pub(super) fn add(subject: &Subject<'_>, findings: &mut Vec<(Place, Finding)>) {
    if subject.case.lint.is_empty() {
        return;
    }
    if let Some(cause) = cause(subject, findings) {
        // Its step replaces those for the failure itself.
        for (_, other) in findings.iter_mut() {
            let is_replaced =
                |next: &mut Next| Some(next.id) == cause.id() || next.id == Id::ScaleFailed;
            other.next.take_if(is_replaced);
        }
        findings.insert(0, (Place::First, cause));
    }

    let sync = &subject.sync.explanation;
    let of_rules = findings.iter().filter_map(|(_, one)| one.said.as_ref());
    let statements = sync.statements().chain(of_rules);
    let steps = findings.iter().filter_map(|(_, one)| one.next.as_ref());
    let said: Vec<_> = statements
        .flat_map(|said| &said.ids)
        .chain(steps.map(|next| &next.id))
        .collect();

    // A status that shows a working autoscaler outweighs a rule, which can't see everything in the cluster.
    let has_sync = findings.iter().all(|(place, _)| *place != Place::Alone);
    let states = findings.iter().map(|(_, one)| one.state);
    let state = states.chain(has_sync.then_some(sync.state)).min();
    let is_failing = state == Some(State::Failing);
    let may_fail = is_failing || subject.sync.is_manifest || state == Some(State::Unknown);

    let mut all: Vec<_> = subject.case.lint.iter().collect();
    all.retain(|one| (may_fail || !one.is_error) && !said.contains(&&one.rule));
    all.sort_by_key(|one| !one.is_error);

    if !is_failing
        && all.iter().any(|one| one.is_error)
        && let Some(first) = faulty_manifest(subject)
    {
        findings.insert(0, (Place::First, first));
    }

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
}

/// Takes the place of what a sync would do, because a server may refuse the manifest. With pods and metrics, that stays the answer.
fn faulty_manifest(subject: &Subject<'_>) -> Option<Finding> {
    let name = subject.name;
    let report = subject.sync;
    let lacks_values = report.last_sync.is_some() || !report.explanation.missing.is_empty();
    let text = format!("{name} has no status, and lint finds an error in its manifests.");
    let said = Statement::new(Id::ManifestHasError, text);

    (report.is_manifest && lacks_values)
        .then(|| Finding::of(State::Unknown, "lint finds an error", said, None))
}

/// The error in the part of the spec that fails, if the answer has only the failure.
fn cause(subject: &Subject<'_>, findings: &[(Place, Finding)]) -> Option<Finding> {
    let name = subject.name;
    let all = subject.case.lint;
    let leading = findings
        .iter()
        .filter(|(place, _)| matches!(place, Place::Alone | Place::First));
    let mut leading = leading.filter_map(|(_, one)| one.said.as_ref());
    let answer = leading.next().unwrap_or(&subject.sync.explanation.answer);
    let is_invalid =
        (findings.iter()).any(|(_, one)| one.is_for_any(&[Id::MetricInvalid, Id::MetricError]));
    let (failure, part) = if answer.has(Id::TargetUnreadable) {
        (Id::TargetUnreadable, TARGET)
    } else if is_invalid {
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
