//! A replica count that doesn't follow the decisions, because a user or another controller writes it, too.

use flyball_core::behavior::stabilize::Held;
use flyball_core::time::Span;

use super::choice::Obstacle;
use super::subject::Subject;
use super::{Finding, events, resets};
use crate::change::Next;
use crate::evidence::keda;
use crate::evidence::status::End;
use crate::evidence::writer::{Writers, is_of_argo_cd};
use crate::input::gaps::Gap;
use crate::input::paste::event::REPORTED_WITHIN;
use crate::input::rescales::{Why, Write};
use crate::report::routine::Routine;
use crate::sentences::window;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::ago;

const ID: Id = Id::OtherWriter;
const FIELD: &str = "the target's spec.replicas";
const STOP_APPLYING: &str = "Remove spec.replicas from the manifest. So that this doesn't set 1 \
                             replica, first pause any sync and delete it with `kubectl apply \
                             edit-last-applied`. With Helm or server-side apply, first apply it \
                             server-side under another --field-manager.";
const LAST_FALL: &str =
    "The deploy that removes the field can set 1 replica once, so do it at a quiet time.";

/// A change of the replica count in the last hour that was not the autoscaler's.
struct Reset {
    /// What the other writer did, as the rest of a sentence.
    what: String,
    is_recent: bool,
}

/// The events or the field managers show that decisions are undone.
pub(super) fn overriding(subject: &Subject<'_>) -> Option<Finding> {
    if let Some(finding) = super::keda::idle_above_zero(subject) {
        return Some(finding);
    }

    let mut writes = events::writes(subject);
    writes.retain(|write| write.error.is_none() && write.is_repeated());

    let manager = writers(subject).and_then(|writers| writers.other());

    let repeated = outside_bounds(subject, &writes).or_else(|| undone(subject, &writes));
    // The field manager of today need not be the one of an earlier reset.
    let current = repeated.or_else(|| replaced(subject));
    let manager = manager.filter(|_| current.is_some());
    let who = manager.unwrap_or("something else");

    let dropped = resets::drop_below_minimum(subject);
    let is_applied = writers(subject).is_some_and(|writers| writers.applying().is_some());
    let what = current
        .or_else(|| {
            let (before, now) = dropped?;
            Some(format!(
                "has set the replica count from {before} to {now}, below minReplicas"
            ))
        })
        .or_else(|| {
            let reset = reset(subject).filter(|reset| reset.is_recent || is_applied)?;
            Some(reset.what)
        })?;

    let said = Statement::new(
        ID,
        format!("{} has another writer: {who} {what}.", subject.name),
    );
    Some(
        Finding::of(
            State::Overridden,
            format!("{who} sets the replicas"),
            said.also(dropped.is_some(), Id::FightsWithManifest)
                .field(FIELD),
            Some(step(subject, manager)),
        )
        .with_obstacle(Obstacle::Overruled),
    )
}

/// The risk of another writer that does no harm now.
pub(super) fn possible(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::PossibleOtherWriter;

    if overriding(subject).is_some() && !subject.is_at_zero() {
        return None;
    }
    let risk = |short: &str, text, advice: &str| {
        Finding::risk(short, Statement::new(ID, text), Some(Next::new(ID, advice)))
    };

    if let Some(writers) = writers(subject)
        && let Some(who) = writers.applying()
    {
        let unless = if is_of_argo_cd(writers.target) {
            ", unless it ignores that field"
        } else {
            ""
        };
        let text = format!(
            "The target's manifest has spec.replicas, so {who} can reset the replica \
             count{unless}."
        );
        let risk = risk("its manifest has spec.replicas", text, STOP_APPLYING);
        return Some(Finding {
            state: State::Fine,
            ..risk.routine(Routine::ReplicasInManifest)
        });
    }

    let text = match reset(subject) {
        Some(reset) => format!("Something else {}.", reset.what),
        None => format!(
            "Since the autoscaler last scaled, {} has changed spec.replicas.",
            writers(subject)?.later()?
        ),
    };
    let advice = format!(
        "Let only the autoscaler write it: set minReplicas in place of `kubectl scale`, and leave \
         replicas out of templates. {LAST_FALL}"
    );
    Some(risk("something else set the replicas", text, &advice))
}

/// The best evidence for a reset that the autoscaler may have corrected already.
fn reset(subject: &Subject<'_>) -> Option<Reset> {
    let is_recent = |age| age <= Some(Span::seconds(REPORTED_WITHIN));

    if let Some(write) = resets::return_to_minimum(subject) {
        let what = format!(
            "has set the replica count below minReplicas, and the autoscaler raised it to {} \
             again {}",
            write.size,
            ago(write.age)
        );
        return Some(Reset {
            what,
            is_recent: is_recent(write.age) && !has_ended(subject, &write),
        });
    }

    if let Some(event) = subject
        .own_events()
        .iter()
        .find(|event| event.reason == "ScaleUndone")
    {
        let what = format!("undid a change by Flyball {}", ago(event.age));
        return Some(Reset {
            what,
            is_recent: is_recent(event.age),
        });
    }

    let change = *resets::unexplained(subject).first()?;
    let from = change.replicas_after("from")?;
    let to = change.replicas_after("to")?;
    let how = if writers(subject)?.applied_replicas() == Some(to.into()) {
        "as in the applied manifest"
    } else if (1..subject.status.min?).contains(&to) && change.age < subject.age_of_edit() {
        "below minReplicas"
    } else if to < from && resets::came_with_rollout(subject, &change) {
        "when a rollout began"
    } else {
        return None;
    };

    Some(Reset {
        what: format!(
            "set the replica count from {from} to {to} {}, {how}",
            ago(change.age)
        ),
        is_recent: is_recent(change.age),
    })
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
    if let Some(owner) = subject.owner_of(&subject.target()) {
        let advice = format!(
            "{owner} controls the target. Set up autoscaling there, or make it leave \
             spec.replicas alone."
        );
        return Next::new(ID, advice);
    }

    let advice = match manager {
        Some(manager) => format!(
            "Stop {manager} from writing spec.replicas: leave the field out of its manifest \
             or custom resource, and don't deploy with --force. {LAST_FALL} This shows what it writes:"
        ),
        None if writers(subject).is_some_and(|writers| writers.applying().is_some()) => {
            return Next::new(ID, STOP_APPLYING);
        }
        None => "If a deploy has just removed spec.replicas from the manifest, that has set 1 replica \
                 once, and nothing is left to do. Otherwise look for spec.replicas in a manifest, for \
                 a deploy that replaces the target (such as `helm upgrade --force`), and for an \
                 operator or a second autoscaler."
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
