//! Finds single changes of the replica count that the autoscaler has not made. `writers` judges them.

use std::collections::BTreeSet;

use flyball_core::time::Span;

use super::events;
use super::subject::Subject;
use crate::evidence::events::Event;
use crate::evidence::keda;

use crate::input::paste::beside::Beside;
use crate::input::rescales::{LATELY, Why, Write};

/// Kubernetes drops further events about an object after this many.
const EVENT_BURST: i64 = 25;
/// The events of two controllers about the same change are at most this far apart.
const SAME_CHANGE: Span = Span::seconds(10);
/// The controller has applied a new minimum after this time.
const EDIT_APPLIED: Span = Span::seconds(60);

/// Two events in a row about different ReplicaSets.
struct RolloutStep<'a> {
    earlier: Event<'a>,
    later: Event<'a>,
}

/// The events in which a Deployment has scaled a ReplicaSet, the newest first.
fn of_replica_sets<'a>(subject: &Subject<'a>) -> Vec<Event<'a>> {
    let target = &subject.hpa.spec.scale_target_ref;
    let mut events = subject.events_of(&target.kind, &target.name);
    events.retain(|event| event.reason == "ScalingReplicaSet" && event.age.is_some());
    events
}

/// The ReplicaSets that those events name, each once.
pub(crate) fn replica_sets<'a>(subject: &Subject<'a>) -> BTreeSet<&'a str> {
    let events = of_replica_sets(subject).into_iter();
    events.filter_map(|event| event.word_after("set")).collect()
}

/// When each rollout began, with the name of its ReplicaSet, the oldest first. A start from zero replicas is none.
pub(crate) fn starts_of_rollouts<'a>(subject: &Subject<'a>) -> Vec<(Span, &'a str)> {
    let mut events = of_replica_sets(subject);
    events.reverse();
    let is_up = |event: &Event<'_>| event.word_after("Scaled") == Some("up");

    let starts = events.iter().enumerate().filter_map(|(index, event)| {
        let name = event.word_after("set").filter(|_| is_up(event))?;
        let (other, is_first) = match index {
            // Earlier events may have expired.
            0 => (events.get(1).filter(|next| !is_up(next))?, true),
            _ => (&events[index - 1], has_first_pods(event)),
        };
        (is_first && other.word_after("set") != Some(name)).then_some((event.age?, name))
    });
    let mut starts: Vec<_> = starts.collect();
    starts.dedup_by_key(|(_, name)| *name);
    starts
}

/// The newest sign of a rollout in those events.
fn last_rollout<'a>(subject: &Subject<'a>) -> Option<RolloutStep<'a>> {
    let events = of_replica_sets(subject);
    let mut steps = events.windows(2).map(|pair| RolloutStep {
        later: pair[0],
        earlier: pair[1],
    });
    steps.find(|step| step.later.word_after("set") != step.earlier.word_after("set"))
}

/// The events in which a Deployment has changed its replica count, the newest first. A rollout moves pods between two
/// ReplicaSets, so only the events outside of rollouts count.
pub(crate) fn of_deployment<'a>(subject: &Subject<'a>) -> Vec<Event<'a>> {
    let mut events = of_replica_sets(subject);
    let older = before_rollouts(&events);

    if let Some(RolloutStep { earlier, later }) = last_rollout(subject) {
        let newest = later.word_after("set");
        let pods = subject.case.situation.pods.iter();
        let mut owners = pods.filter_map(|pod| pod.metadata.controller()).peekable();
        let has_ended =
            owners.peek().is_some() && owners.all(|owner| Some(owner.name.as_str()) == newest);
        events.retain(|event| {
            has_ended && event.age < earlier.age && !is_same_change(event.age, earlier.age)
        });
    }

    events.extend(older);

    // The first pods of a ReplicaSet say nothing about the replicas before.
    let existing = subject.age(&subject.raw["metadata"]["creationTimestamp"]);
    events.retain(|event| event.replicas_after("from") > Some(0) && event.age < existing);
    events
}

/// The events of each ReplicaSet from the end of its own rollout to the start of the next one.
fn before_rollouts<'a>(newest_first: &[Event<'a>]) -> Vec<Event<'a>> {
    let runs: Vec<_> = newest_first
        .chunk_by(|one, next| one.word_after("set") == next.word_after("set"))
        .collect();
    let mut found = Vec::new();

    for (index, run) in runs.iter().enumerate().skip(1) {
        let Some(start) = runs[index - 1].last().filter(|event| has_first_pods(event)) else {
            continue;
        };
        let previous = runs.get(index + 1).map(|run| run[0]);
        if previous.is_some_and(|event| event.replicas_after("to") != Some(0)) {
            continue;
        }

        let end = previous.and_then(|event| event.age);
        let own = run.iter().skip(usize::from(makes_room(&run[0], start)));
        found.extend(own.filter(|event| !is_same_change(event.age, end)));
    }
    found
}

fn has_first_pods(event: &Event<'_>) -> bool {
    event.replicas_after("from").unwrap_or(0) == 0
}

/// Whether a rollout without surge has begun with this event. The new ReplicaSet then gets what the old one has lost.
fn makes_room(event: &Event<'_>, start: &Event<'_>) -> bool {
    let counts = event.replicas_after("from").zip(event.replicas_after("to"));
    let gained = start.replicas_after("to").unwrap_or(0);
    counts.is_some_and(|(from, to)| to == 0 || (1..=gained).contains(&from.saturating_sub(to)))
}

/// Whether a rollout began at the time of this change.
pub(super) fn came_with_rollout(subject: &Subject<'_>, change: &Event<'_>) -> bool {
    of_replica_sets(subject).iter().any(|event| {
        has_first_pods(event)
            && event.word_after("set") != change.word_after("set")
            && is_same_change(event.age, change.age)
    })
}

/// Those changes for which the autoscaler has no event, the newest first.
pub(crate) fn unexplained<'a>(subject: &Subject<'a>) -> Vec<Event<'a>> {
    let own = subject.own_events();
    let writes = events::writes(subject);
    let normal = own.iter().filter(|event| !event.is_warning);
    let are_complete = subject.case.bundle.has_all_events()
        && writes.iter().map(|write| write.count as i64).sum::<i64>() < EVENT_BURST;
    let of_others = normal.filter(|event| {
        event.reason.starts_with("KEDAScaleTarget") || event.reason == flyball_hpa::assist::ASSISTED
    });

    let scaled = subject.scaled_object();
    let may_reach_zero = scaled.is_null() || super::keda::may_reach_zero(scaled);

    let mut changes = of_deployment(subject);
    changes.retain(|change| {
        let to = change.replicas_after("to");
        // KEDA has no event for a pause, or for a return to the minimum.
        let may_be_keda = to == Some(0) && may_reach_zero
            || to == subject.status.min && to > change.replicas_after("from");
        let is_own = writes.iter().any(|write| Some(write.size) == to)
            || of_others
                .clone()
                .any(|event| is_same_change(event.age, change.age))
            || may_be_keda && keda::owner(subject.hpa).is_some();
        let may_have_expired = is_same_change(change.age, Some(LATELY));
        to.is_some() && are_complete && !is_own && !may_have_expired
    });
    changes
}

pub(crate) fn is_same_change(one: Option<Span>, other: Option<Span>) -> bool {
    one.zip(other)
        .is_some_and(|(one, other)| (one.0 - other.0).abs() <= SAME_CHANGE.0)
}

/// The last return to the minimum, unless a new autoscaler or a higher minimum can explain it.
pub(super) fn return_to_minimum<'a>(subject: &Subject<'a>) -> Option<Write<'a>> {
    let writes = events::writes(subject);
    let write = *writes
        .iter()
        .rfind(|write| write.why == Why::BelowMinimum && write.error.is_none())?;

    let is_foreign = match follows_edit(subject, &write) {
        Some(follows) => !follows,
        None => write.count > 1 && writes.iter().all(|other| other.size >= write.size),
    };
    is_foreign.then_some(write)
}

/// Whether the creation or an edit of the autoscaler can have caused the write; `None` if their time is not known.
fn follows_edit(subject: &Subject<'_>, write: &Write<'_>) -> Option<bool> {
    Some(subject.age_of_edit()?.0 - write.age?.0 <= EDIT_APPLIED.0)
}

/// The replica counts before and now, if the target has just been set below the minimum.
pub(super) fn drop_below_minimum(subject: &Subject<'_>) -> Option<(i32, i32)> {
    let status = &subject.status;
    let (before, now) = if subject.case.situation.around.lacks_targets {
        (
            Beside::of(subject.hpa).earlier.first()?.replicas?,
            status.current?,
        )
    } else {
        (status.desired?, subject.present.verdict.from?)
    };

    let min = status
        .min
        .filter(|_| !subject.has_reason("FailedUpdateScale"))?;
    (before >= min && (1..min).contains(&now)).then_some((before, now))
}
