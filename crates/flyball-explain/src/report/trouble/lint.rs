//! Chooses among the findings of `flyball-lint`. That crate depends on this one, so they arrive after those of the other rules.

use super::{Finding, Place};
use crate::change::Next;
use crate::report::Report;
use crate::state::State;
use crate::statement::Statement;

/// **Bound:** the findings that a report lists.
const FINDINGS_MAX: usize = 5;
/// Rules, and the statements of an explanation that say the same.
const SAME: [(&str, &str); 7] = [
    ("request-missing", "missing-request"),
    ("value-target-for-total", "prefer-average-value"),
    ("two-hpas-one-target", "ambiguous-selector"),
    ("target-api-group", "target-unreadable"),
    ("target-not-found", "target-unreadable"),
    ("target-kind-case", "target-unreadable"),
    ("vpa-on-same-resource", "vpa-changes-requests"),
];

/// Rules whose finding is the cause of a failure, and the id of that failure.
const CAUSES: [(&str, &str); 3] = [
    ("target-not-scalable", "target-unreadable"),
    ("target-api-group", "target-unreadable"),
    ("utilization-needs-resource", "metric-failed"),
];

/// What a lint rule has found in an autoscaler or around it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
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

/// The findings that the report doesn't state yet. They are warnings, unless one is the answer.
pub(super) fn findings(report: &Report, mut all: Vec<LintFinding>) -> Vec<(Place, Finding)> {
    let explanation = &report.explanation;
    let name = explanation
        .autoscaler
        .rsplit('/')
        .next()
        .unwrap_or_default();
    let cause = cause(name, &explanation.answer, &all);

    let statements = explanation
        .statements()
        .chain(cause.as_ref().and_then(|cause| cause.said.as_ref()));
    let said: Vec<_> = statements
        .flat_map(|said| &said.ids)
        .chain(report.next.iter().map(|next| &next.id))
        .collect();

    // A status that shows a working autoscaler outweighs a rule, which can't see everything in the cluster.
    let is_failing = cause.is_some() || explanation.state == State::Failing;
    let may_fail = is_failing || report.is_manifest || explanation.state == State::Unknown;
    all.retain(|one| {
        let is_said = |id: &&&str| **id == one.rule || SAME.contains(&(one.rule, id));
        (may_fail || !one.is_error) && !said.iter().any(is_said)
    });
    all.sort_by_key(|one| !one.is_error);

    // With pods and metrics, the next sync is the answer.
    let lacks_values = report.last_sync.is_some() || !explanation.missing.is_empty();
    let needs_answer = report.is_manifest && lacks_values && !is_failing;

    let mut findings = Vec::from_iter(cause.map(|cause| (Place::First, cause)));
    for one in all.iter().take(FINDINGS_MAX) {
        let separator = if one.help.is_empty() { "" } else { "; " };
        let what = format!("({}): {}{separator}{}", one.rule, one.message, one.help);
        let finding = |text| Finding::note(Statement::new(one.rule, text).field(&one.field));

        findings.push(if needs_answer && findings.is_empty() {
            let text = format!("{name} has no status, but lint finds a problem {what}.");
            (Place::First, finding(text))
        } else {
            (Place::Warning, finding(format!("lint {what}")))
        });
    }
    findings
}

/// The finding that explains the failure in the answer.
fn cause(name: &str, answer: &Statement, all: &[LintFinding]) -> Option<Finding> {
    let (cause, failure) = all.iter().find_map(|one| {
        let (_, failure) = CAUSES
            .iter()
            .find(|(rule, failure)| *rule == one.rule && answer.ids.contains(failure))?;
        Some((one, *failure))
    })?;

    // An answer that points to the same field has found the cause itself.
    if answer.field.as_ref() == Some(&cause.field) {
        return None;
    }

    let text = format!("{name} can't scale: {}.", cause.message);
    let said = Statement::of(&[failure, cause.rule], text).field(&cause.field);
    let next = Next::new(failure, format!("In {}, {}.", cause.field, cause.help));
    Some(Finding::of(State::Failing, said, Some(next)))
}
