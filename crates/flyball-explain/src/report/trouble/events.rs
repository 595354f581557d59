//! What the events of an autoscaler show, and one sync doesn't: refused writes, and the time of the last change.

use flyball_core::behavior::bounds::Limit;
use flyball_core::policy::{PolicyKind, SelectPolicy};
use flyball_core::time::Span;

use super::Finding;
use super::subject::Subject;
use crate::evidence::last_sync::Cause;
use crate::evidence::status::Status;
use crate::input::gaps::Gap;
use crate::input::paste::beside::Beside;
use crate::input::paste::event::{AGE, REPORTED_WITHIN};
use crate::input::rescales::{Why, Write, is_about};
use crate::report::options::Chosen;
use crate::report::{Case, Report};
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::{are, count, span};

/// The scaling actions of the last hour, the oldest first.
pub(crate) fn writes<'a>(subject: &Subject<'a>) -> Vec<Write<'a>> {
    let namespace = &subject.hpa.metadata.namespace;
    let events = subject.case.bundle.events_about(namespace, subject.name);
    Write::all(events, namespace, subject.name, subject.case.situation.now)
}

pub(super) fn notes(subject: &Subject<'_>) -> Vec<Finding> {
    let mut notes = Vec::new();
    if !Chosen::of(subject.hpa).can_override(subject.hpa) {
        notes.extend(next_step(subject.case, &writes(subject), subject.sync));
    }

    notes.extend(Beside::notes(subject.hpa));
    notes.into_iter().map(Finding::note).collect()
}

/// Writes fail, and no condition is there to say so. A single conflict with another writer is normal.
pub(super) fn refused(subject: &Subject<'_>) -> Option<Finding> {
    let write = writes(subject)
        .pop()
        .filter(|write| write.is_repeated() && write.is_going_on())?;
    let error = match write.error? {
        "" => "it was refused",
        error => error.trim_end_matches('.'),
    };

    let text = format!(
        "{} has tried {} to set the replica count to {}: {error}.",
        subject.name,
        write.times(),
        write.size
    );
    let said = Statement::new(Id::WriteRefused, text);
    let is_new = subject.status.condition("AbleToScale").is_none();
    is_new.then(|| Finding::of(State::Failing, "can't write the replica count", said, None))
}

/// When a policy that delays scaling allows the next scaling action. The status has no history, but the last event has its age.
fn next_step(case: &Case<'_>, writes: &[Write<'_>], report: &Report) -> Option<Statement> {
    let last = report
        .last_sync
        .as_ref()
        .filter(|last| last.has(Cause::Rate))?;
    let write = writes.last().filter(|write| write.error.is_none())?;

    let status = Status::new(&case.situation.hpa, &case.situation.controller.settings);
    let behavior = status.policy.behavior.as_ref()?;
    let (rules, verb) = match (status.limit()?, write.why) {
        (Limit::UpRate, Why::Grow) => (&behavior.up, "scale up"),
        (Limit::DownRate, Why::Shrink) => (&behavior.down, "scale down"),
        _ => return None,
    };
    let ([policy], age) = (&rules.policies[..], write.age?) else {
        return None;
    };

    let period = Span::seconds(policy.period_seconds.into());
    let is_held = [last.from, last.to] == [Some(write.size); 2] && age < period;
    let step = match policy.kind {
        PolicyKind::Pods => count(policy.value, "pod"),
        _ => format!("{}%", policy.value),
    };

    let left = Span(period.0 - age.0);
    let asked = status.asked(status.band());
    let wanted = asked.and_then(|(_, sizes)| (sizes.start() == sizes.end()).then(|| *sizes.end()));
    let wanted = wanted.filter(|_| policy.kind == PolicyKind::Pods);
    let end = wanted.and_then(|wanted| {
        let wanted = wanted
            .min(status.policy.replicas_max)
            .max(status.policy.min());
        let pods = i64::from(wanted.abs_diff(write.size));
        let more = (pods - 1).checked_div(policy.value.into())?;
        let time = Span(left.0.saturating_add(period.0.saturating_mul(more)));
        (more > 0).then(|| {
            format!(
                "; at this rate, {} reached in about {}",
                are(wanted),
                span(time)
            )
        })
    });

    let text = format!(
        "it may {verb} by {step} in {}, and did so {} ago: the next scaling action is allowed in about {} at the latest{}",
        span(period),
        span(age),
        span(left),
        end.unwrap_or_default()
    );
    (is_held && rules.select != SelectPolicy::Disabled).then(|| Statement::new(Id::NextStep, text))
}

/// The answer for a text that has nothing but events: what the last one says.
pub(super) fn only_evidence(subject: &Subject<'_>) -> Option<Statement> {
    let hpa = subject.hpa;
    let has_only_events = subject.lacks(Gap::CurrentReplicas)
        && hpa.status.current_metrics.is_empty()
        && hpa.status.conditions.is_empty();
    if !has_only_events || subject.sync.explanation.state != State::Unknown {
        return None;
    }

    let said = last_change(&writes(subject))
        .or_else(|| last_failure(subject.case, &hpa.metadata.namespace, subject.name))?;
    Some(said.reworded(|text| format!("{} {text}.", subject.name)))
}

fn last_change(writes: &[Write<'_>]) -> Option<Statement> {
    let write = writes.iter().rfind(|write| write.error.is_none())?;
    let when = write.age.map(|age| format!(" ({} ago)", span(age)));
    let metric = write.metric.unwrap_or("a metric");
    let why = match write.why {
        Why::Grow => &format!(", because {metric} was above its target"),
        Why::Shrink => ", because all metrics were below their targets",
        Why::BelowMinimum => ", because it was below minReplicas",
        Why::AboveMaximum => ", because it was above maxReplicas",
        Why::Unknown => "",
    };
    let size = write.size;
    let when = when.unwrap_or_default();
    let text =
        format!("set the replica count to {size} in the last event that is shown{when}{why}");
    Some(Statement::new(Id::LastChange, text))
}

/// A pasted warning that is too old to be about the last sync.
fn last_failure(case: &Case<'_>, namespace: &str, name: &str) -> Option<Statement> {
    let events = case.bundle.events_about(namespace, name);
    let warnings =
        events.filter(|event| is_about(event, namespace, name) && event["type"] == "Warning");
    let aged = warnings.filter_map(|event| Some((event[AGE].as_i64()?, event["reason"].as_str()?)));
    let (age, reason) = aged.min()?;
    (REPORTED_WITHIN + 1..=i32::MAX.into())
        .contains(&age)
        .then(|| {
            let text = format!(
                "last reported {reason} {} ago; a failure that goes on is reported again within {}",
                span(Span::seconds(age)),
                span(Span::seconds(REPORTED_WITHIN))
            );
            Statement::new(Id::EarlierFailure, text)
        })
}
