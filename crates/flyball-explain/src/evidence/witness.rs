//! Histories that stand for those that nobody has seen, and a decision that gives exactly the status of an autoscaler.
//!
//! The sizes and times in such a history are placeholders. No sentence may show them.

use flyball_core::history::{History, Recommendation, ScaleEvent};
use flyball_core::outcome::{Metrics, Slot};
use flyball_core::time::Instant;
use flyball_hpa::rescale::Rescale;

use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::status::{Reading, Status};
use crate::input::inputs::{Inputs, Verdict};
use crate::input::served::{Absent, Served};
use crate::input::situation::{Memory, Situation};

/// More replicas than a policy allows in one period.
const MANY: i32 = 1_000_000;

/// The changes of size within the periods of the policies. `true` means scaling up.
#[derive(Clone, Copy)]
pub(crate) enum Steps {
    None,
    /// So many in this direction that no policy allows another one.
    Spent(bool),
    /// So many in the other direction that each policy allows any step in this one.
    Undone(bool),
}

/// A history with at most one recommendation, made at `now`.
pub(crate) fn history(recommended: Option<i32>, steps: Steps, now: Instant) -> History {
    let made = recommended.map(|replicas| Recommendation { replicas, at: now });
    let mut history = History {
        recommendations: Some(made.into_iter().collect()),
        ..History::default()
    };
    let event = ScaleEvent {
        change: MANY,
        at: now,
        outdated: false,
    };
    match steps {
        Steps::None => {}
        Steps::Spent(true) | Steps::Undone(false) => history.ups.push(event),
        Steps::Spent(false) | Steps::Undone(true) => history.downs.push(event),
    }
    history
}

/// What the last sync saw, if the pods and metrics of the situation were the same then.
pub(crate) fn at_last_sync(situation: &Situation, size: Option<i32>) -> Situation {
    let mut then = situation.clone();
    if let (Ok(scale), Some(size)) = (&mut then.scale, size) {
        scale.spec.replicas = size;
    }
    then
}

/// The same with nothing but the figures of the status, for which each replica counts.
pub(crate) fn of_figures(situation: &Situation, size: Option<i32>) -> Situation {
    let mut then = at_last_sync(situation, size);
    if let Ok(scale) = &mut then.scale {
        scale.status.replicas = scale.spec.replicas;
    }
    then.pods.clear();
    then.memory = Memory::Unknown;
    then.served = Served {
        absent: Absent::NotAsked,
        ..Served::default()
    };
    then
}

/// A decision on `situation` that ends as the last sync did, with the simplest history that does.
pub(crate) fn find(
    situation: &Situation,
    status: &Status<'_>,
    last: &LastSync,
) -> Option<(Inputs, Verdict)> {
    let mut inputs = Inputs::new(situation);
    let mut histories = vec![inputs.history.clone()];
    if matches!(situation.memory, Memory::Unknown) {
        // A window that the status doesn't prove must not be part of the steps.
        let held = [last.to, Some(i32::MAX)].into_iter();
        let held = held.filter(|_| last.has(Cause::Window));
        let steps = [Steps::None, Steps::Spent(true), Steps::Spent(false)];
        let all = [None].into_iter().chain(held);
        let all = all.flat_map(|made| steps.map(|steps| history(made, steps, situation.now)));
        histories = all.collect();
    }

    for history in histories {
        inputs.history = history;
        let verdict = inputs.decide();
        if is_same(&verdict, status, last) {
            return Some((inputs, verdict));
        }
    }
    None
}

/// Whether a decision has the sizes and the conditions of the last sync.
fn is_same(verdict: &Verdict, status: &Status<'_>, last: &LastSync) -> bool {
    let outcome = &verdict.outcome;
    let mut conditions = outcome.status.conditions.iter();
    (verdict.from, verdict.to) == (last.from, last.to)
        && outcome.error.is_some() == last.has(Cause::Failure)
        && conditions.all(|one| {
            let stated = status.condition(one.kind.name());
            stated.is_none_or(|stated| stated.reason == one.reason.to_string())
        })
}

/// Whether a decision has read other values than the last sync.
pub(crate) fn has_newer_values(verdict: &Verdict, status: &Status<'_>) -> bool {
    let Metrics::Slots(slots) = &verdict.outcome.status.metrics else {
        return false;
    };
    slots.iter().zip(&status.readings).any(|(slot, reading)| {
        let value = match *slot {
            Slot::Empty => None,
            Slot::Utilization { percent, .. } => Some(percent.into()),
            Slot::Average(value) | Slot::Value(value) => Some(value),
        };
        match reading {
            Reading::Known(figure) => value != Some(figure.value),
            Reading::Empty(_) => value.is_some(),
            Reading::Unknown => value != Some(i64::MIN),
        }
    })
}

/// Whether the last sync has scaled up, and its pods exist by now. It has decided without them.
pub(crate) fn has_newer_pods(situation: &Situation, last: &LastSync) -> bool {
    let (Some(scaled), Some(from), Some(to)) =
        (situation.hpa.status.last_scale_time, last.from, last.to)
    else {
        return false;
    };

    // A pod that no node has accepted has no time.
    let starts = situation.pods.iter().map(|pod| pod.status.start_time);
    let new_pods = starts.filter(|start| start.is_none_or(|start| start >= scaled));
    Rescale { from, to }.added(new_pods.count() as i64) > 0
}
