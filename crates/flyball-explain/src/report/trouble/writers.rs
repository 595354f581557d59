//! A replica count that doesn't follow the decisions, because a user or another controller writes it, too.

use flyball_core::behavior::stabilize::Held;

use super::subject::Subject;
use super::{Finding, events};
use crate::change::Next;
use crate::evidence::status::End;
use crate::evidence::writer::{STOP_APPLYING, STOP_WRITING, Writers};
use crate::input::gaps::Gap;
use crate::input::rescales::{Why, Write};
use crate::notes::keda;
use crate::sentences::window;
use crate::state::State;
use crate::statement::Statement;

const ID: &str = "other-writer";
const FIELD: &str = "the target's spec.replicas";

/// The events or the field managers show that decisions are undone.
pub(super) fn overriding(subject: &Subject<'_>) -> Option<Finding> {
    let mut writes = events::writes(subject);
    writes.retain(|write| write.error.is_none() && write.is_repeated());

    let manager = writers(subject).and_then(|writers| writers.other());
    let who = manager.unwrap_or("something else");
    let repeated = outside_bounds(subject, &writes).or_else(|| undone(subject, &writes));
    let what = repeated.or_else(|| replaced(subject))?;

    let said = Statement::new(
        ID,
        format!("{} has another writer: {who} {what}.", subject.name),
    );
    Some(Finding::of(
        State::Overridden,
        said.field(FIELD),
        Some(step(subject, manager)),
    ))
}

/// Another writer that has not undone the last decision.
pub(super) fn possible(subject: &Subject<'_>) -> Option<Finding> {
    let writers = writers(subject)?;
    let finding =
        |text, advice| Finding::new(State::Overridden, text, Next::new("replicas", advice));

    if let Some(who) = writers.applying() {
        let text =
            format!("The target's manifest has spec.replicas, so {who} resets the replica count.");
        return Some(finding(text, STOP_APPLYING));
    }

    let text = format!(
        "Since the autoscaler last scaled, {} has changed spec.replicas.",
        writers.later()?
    );
    Some(finding(text, STOP_WRITING))
}

fn writers<'a>(subject: &Subject<'a>) -> Option<Writers<'a>> {
    Some(Writers {
        hpa: subject.raw,
        target: subject.workload()?,
    })
}

/// The controller never leaves its bounds, but it has to return to one again and again.
fn outside_bounds(subject: &Subject<'_>, repeated: &[Write<'_>]) -> Option<String> {
    let returns = repeated.iter().filter_map(|write| match write.why {
        Why::BelowMinimum => Some((write, "below minReplicas", "raised")),
        Why::AboveMaximum => Some((write, "above maxReplicas", "lowered")),
        _ => None,
    });
    let (write, side, verb) = returns.max_by_key(|(write, ..)| write.count)?;

    // Kubernetes 1.7 could leave them, and so does an autoscaler whose bounds change.
    let is_own = repeated.iter().any(|other| match (write.why, other.why) {
        (Why::BelowMinimum, Why::Shrink) => other.size < write.size,
        (Why::AboveMaximum, Why::Grow) => other.size > write.size,
        _ => false,
    });

    (!is_own && !has_ended(subject, write)).then(|| {
        format!(
            "keeps setting the replica count {side}, and the autoscaler has {verb} it to {} \
             again {}",
            write.size,
            write.times()
        )
    })
}

/// The same scaling action repeats sooner than the autoscaler could have reversed it.
fn undone(subject: &Subject<'_>, repeated: &[Write<'_>]) -> Option<String> {
    let ongoing = repeated
        .iter()
        .filter(|write| write.is_going_on() && !has_ended(subject, write));
    let write = ongoing.max_by_key(|write| write.count)?;
    let (direction, reverse, held) = match write.why {
        Why::Grow => ("up", Why::Shrink, Held::Down),
        Why::Shrink => ("down", Why::Grow, Held::Up),
        _ => return None,
    };

    // KEDA scales to zero whatever the window is.
    let mut round_trip = 2 * subject.case.situation.sync_period().0;
    if !subject.lacks(Gap::Behavior) && keda::owner(subject.hpa).is_none() {
        round_trip = round_trip.max(window::of_policy(&subject.status.policy, held).0);
    }

    // One scaling action in the other direction doesn't explain many repetitions.
    let mut reversals = events::writes(subject);
    reversals.retain(|other| other.why == reverse && other.is_going_on());
    let is_own = 2 * reversals.iter().map(|other| other.count).sum::<u64>() >= write.count;

    (write.interval()?.0 < round_trip && !is_own).then(|| {
        format!(
            "keeps setting the replica count back, and the autoscaler has scaled {direction} \
             to {} again {}",
            write.size,
            write.times()
        )
    })
}

/// Whether three repetitions are overdue. Only `lastScaleTime` shows that, because frequent events are dropped.
fn has_ended(subject: &Subject<'_>, write: &Write<'_>) -> bool {
    if subject.status.end() == End::Scaled && subject.status.desired == Some(write.size) {
        return false;
    }

    let quiet = subject.age(&subject.raw["status"]["lastScaleTime"]);
    quiet
        .zip(write.interval())
        .is_some_and(|(quiet, interval)| quiet.0 > 3 * interval.0)
}

fn replaced(subject: &Subject<'_>) -> Option<String> {
    writers(subject)?.overriding()?;
    Some(format!(
        "has set the replica count to {}, and the autoscaler had decided on {}",
        subject.present.from(),
        subject.status.desired?
    ))
}

fn step(subject: &Subject<'_>, manager: Option<&str>) -> Next {
    let advice = match manager {
        Some(manager) => format!(
            "Stop {manager} from writing spec.replicas: leave the field out of its manifest \
             or custom resource. This shows what it writes:"
        ),
        None => "Look for spec.replicas in a manifest that is applied again and again, or for an \
            operator or a second autoscaler of the same target."
            .to_owned(),
    };

    let next = Next::new(ID, advice);
    if subject.lacks(Gap::Target) {
        return next;
    }

    let name = &subject.hpa.spec.scale_target_ref.name;
    subject.kubectl(
        next,
        &[
            "get",
            &subject.target_kind(),
            name,
            "-o",
            "yaml",
            "--show-managed-fields",
        ],
    )
}
