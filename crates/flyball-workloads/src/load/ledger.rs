//! The history of each workload's load and of the pods that shared it. Samples need it because they
//! are taken in the past (lag, window), and the objects only have the current state. The history is
//! kept in memory: after a restart, the past is assumed to be like the present.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::sync::Arc;

use flyball_api::object::{is_being_deleted, uid};
use flyball_api::time::UnixMs;
use serde_json::Value;

use super::super::object::{annotation, condition, created_ms, ready_since, time_at};
use super::super::odd::{ODD_PODS, OddPods};
use super::super::pod_life::number::number_of;
use super::super::view::{Change, Kind, ObjectKey, View};
use super::feedback::Feedback;
use super::{LOAD, Load, loaded_by, pods_of, shares_load};

/// The maximum age of a sample.
const RETENTION_MS: i64 = 15 * 60 * 1000;
/// The maximum number of periods kept for one workload.
const STEPS: usize = 4096;
/// The maximum number of earlier times kept for one pod.
const EARLIER: usize = 64;
/// A load with queues or retries gets a new period at least this often, so that a value never has
/// to be computed over more seconds.
const COUNTED_MS: i64 = 15_000;

/// A time from which on the load and its pods are the same.
#[derive(Clone, Debug)]
pub struct Period {
    /// Since when.
    pub from_ms: UnixMs,
    /// Pods that shared the load.
    pub bearers: usize,
    /// The number of shares into which the load is divided: the number of pods, unless some have
    /// several shares.
    pub parts: u64,
    /// The load; `None` if its annotation is invalid.
    pub load: Option<Arc<Load>>,
    /// Pods with more or less than one share.
    odd: Arc<OddPods>,
    /// Queues and retries at the first second that begins in this period.
    feedback: Feedback,
}

impl Period {
    /// The number of shares that the pod gets if it is ready.
    pub(crate) fn parts_of(&self, pod: &Value) -> u32 {
        number_of(pod).map_or(1, |number| self.odd.load_of(number))
    }

    /// Queues and retries at the second of `at_ms`.
    pub fn feedback(&self, at_ms: UnixMs) -> Feedback {
        let Some(load) = &self.load else {
            return Feedback::default();
        };
        self.counted(load, (at_ms - load.epoch_ms()).div_euclid(1000))
    }

    /// The same for the first second that begins at or after `next_ms`, when the load changes to
    /// `next`.
    fn passed_on(&self, next: &Load, next_ms: UnixMs) -> Feedback {
        let same_time = |load: &&Arc<Load>| load.epoch_ms() == next.epoch_ms();
        let Some(load) = self.load.as_ref().filter(same_time) else {
            // Another epoch is another story.
            return Feedback::default();
        };
        self.counted(load, first_second(load, next_ms))
    }

    fn counted(&self, load: &Load, end: i64) -> Feedback {
        let mut feedback = self.feedback.clone();
        if !load.rules().is_empty() {
            for second in first_second(load, self.from_ms).max(0)..end {
                feedback.pass(load.rules(), second, self.bearers);
            }
        }
        feedback
    }
}

/// The first whole second since the load's epoch that begins at or after `at_ms`.
fn first_second(load: &Load, at_ms: UnixMs) -> i64 {
    -(load.epoch_ms() - at_ms).div_euclid(1000)
}

/// The recent periods of every workload with a load.
#[derive(Debug, Default)]
pub struct Ledger {
    /// By the workload's UID.
    periods: BTreeMap<String, VecDeque<Period>>,
    /// The times in which a pod shared the load before it became unready, by its UID.
    earlier: BTreeMap<String, VecDeque<Range<UnixMs>>>,
}

impl Ledger {
    /// Records a change at `now_ms`. Needs the same changes as the agenda.
    pub fn observe(&mut self, view: &dyn View, change: &Change, now_ms: UnixMs) {
        let Some(object) = change.new.as_ref().or(change.old.as_ref()) else {
            return;
        };

        if ObjectKey::of(object).kind == Kind::POD {
            // The pod's number decides how much of the load it gets.
            let share = |side: &Option<Arc<Value>>| {
                let sharing = side.as_ref().filter(|pod| shares_load(pod));
                sharing.map(|pod| number_of(pod))
            };
            let before = share(&change.old);
            let after = share(&change.new);
            let noted_ms = if before.is_some() && after.is_some() {
                now_ms
            } else {
                noted_ms(change.new.as_ref(), now_ms)
            };

            match (&change.old, &change.new) {
                (_, None) => {
                    self.earlier.remove(uid(object));
                }
                (Some(old), Some(_)) if before.is_some() && after.is_none() => {
                    self.keep(old, noted_ms);
                }
                _ => {}
            }

            if before != after
                && let Some(workload) = loaded_by(view, object)
            {
                self.note(view, &workload, noted_ms);
            }
            return;
        }

        match &change.new {
            None => {
                self.periods.remove(uid(object));
            }
            Some(workload) if annotation(workload, LOAD).is_some() => {
                let annotations = |side: &Arc<Value>| {
                    [LOAD, ODD_PODS].map(|key| annotation(side, key).map(str::to_owned))
                };
                if change.old.as_ref().map(annotations) != Some(annotations(workload)) {
                    self.note(view, workload, now_ms);
                }
            }
            Some(_) => {}
        }
    }

    /// Records that a pod shared the load until `until_ms`.
    fn keep(&mut self, pod: &Value, until_ms: UnixMs) {
        let Some(since_ms) = ready_since(pod) else {
            return;
        };
        let earlier = self.earlier.entry(uid(pod).to_owned()).or_default();
        earlier.push_back(since_ms..until_ms);
        while earlier.len() > EARLIER
            || earlier
                .front()
                .is_some_and(|time| time.end <= until_ms - RETENTION_MS)
        {
            earlier.pop_front();
        }
    }

    /// Since when a pod that does not share the load any more did so at `at_ms`; `None` if it did
    /// not.
    pub(crate) fn shared_since(&self, pod: &Value, at_ms: UnixMs) -> Option<UnixMs> {
        let mut earlier = self.earlier.get(uid(pod))?.iter();
        let time = earlier.find(|time| time.contains(&at_ms))?;
        Some(time.start)
    }

    /// Records the current state as that from `now_ms` on. `now_ms` can be before other changes in
    /// the same second.
    fn note(&mut self, view: &dyn View, workload: &Arc<Value>, now_ms: UnixMs) {
        let mut period = present(view, workload, now_ms);
        let periods = self.periods.entry(uid(workload).to_owned()).or_default();
        while periods.back().is_some_and(|last| last.from_ms > now_ms) {
            periods.pop_back();
        }
        if let (Some(last), Some(load)) = (periods.back(), &period.load) {
            period.feedback = last.passed_on(load, now_ms);
        }
        if periods.back().is_some_and(|last| last.from_ms == now_ms) {
            periods.pop_back();
        }
        periods.push_back(period);
        forget(periods, now_ms);
    }

    /// Computes queues and retries up to `now_ms`, so that later calls do not have to start at the
    /// last change.
    pub fn count(&mut self, now_ms: UnixMs) {
        for periods in self.periods.values_mut() {
            while let Some(next) = periods.back().and_then(|last| counted(last, now_ms)) {
                periods.push_back(next);
                forget(periods, now_ms);
            }
        }
    }

    /// The period at a time. Without recorded periods, the current state; before the first one, the
    /// first one.
    pub fn at(&self, view: &dyn View, workload: &Arc<Value>, at_ms: UnixMs) -> Period {
        let Some(periods) = self.periods.get(uid(workload)) else {
            return present(view, workload, at_ms);
        };
        let next = periods.partition_point(|period| period.from_ms <= at_ms);
        let found = periods.get(next.saturating_sub(1)).cloned();
        found.unwrap_or_else(|| present(view, workload, at_ms))
    }
}

/// The time from which on a change of a pod counts. Pod statuses and samples have whole seconds, so
/// a pod that became ready or unready within a second gets or loses its share of the load from the
/// beginning of that second. A pod created in that same second counts from now on.
fn noted_ms(pod: Option<&Arc<Value>>, now_ms: UnixMs) -> UnixMs {
    let present = pod.filter(|pod| !is_being_deleted(pod));
    let since_ms = present.and_then(|pod| {
        let since_ms = time_at(condition(pod, "Ready")?, "/lastTransitionTime")?;
        (created_ms(pod) < since_ms).then_some(since_ms)
    });
    since_ms.map_or(now_ms, |ms| ms.min(now_ms))
}

/// Removes old periods, but keeps the last one that began before the retention time, because it
/// still applies then.
fn forget(periods: &mut VecDeque<Period>, now_ms: UnixMs) {
    while periods.len() > STEPS
        || periods
            .get(1)
            .is_some_and(|next| next.from_ms <= now_ms - RETENTION_MS)
    {
        periods.pop_front();
    }
}

/// A new period with the same load and pods but updated queues and retries, if one is due.
fn counted(last: &Period, now_ms: UnixMs) -> Option<Period> {
    let load = last.load.as_ref()?;
    let from_ms = last.from_ms + COUNTED_MS;
    (from_ms <= now_ms && !load.rules().is_empty()).then(|| Period {
        from_ms,
        feedback: last.passed_on(load, from_ms),
        ..last.clone()
    })
}

fn present(view: &dyn View, workload: &Arc<Value>, now_ms: UnixMs) -> Period {
    let pods = pods_of(view, workload);
    let odd = annotation(workload, ODD_PODS).and_then(|text| OddPods::read(text).ok());
    let mut period = Period {
        from_ms: now_ms,
        bearers: 0,
        parts: 0,
        load: Load::of(workload).ok().flatten().map(Arc::new),
        odd: Arc::new(odd.unwrap_or_default()),
        feedback: Feedback::default(),
    };
    for pod in pods.iter().filter(|pod| shares_load(pod)) {
        period.bearers += 1;
        period.parts += u64::from(period.parts_of(pod));
    }
    period
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::super::testing::{START, World, workload};
    use super::*;

    #[test]
    fn pods_share_the_load_from_the_second_on_in_which_they_became_ready() {
        let mut set = workload("ReplicaSet", "web", 2);
        set["metadata"]["annotations"] = json!({
            LOAD: json!({"cpu": 1}).to_string(),
            "flyball.dev/ready-seconds": "3",
        });
        let mut world = World::new();
        world.create(set);
        world.run_for(1);
        // Simulates a busy machine, where tasks are processed late.
        world.now_ms += 5_400;
        world.run_for(1);
        let set = world.all(&Kind::REPLICA_SET).remove(0);
        let second_ms = world.now_ms.div_euclid(1000) * 1000;
        assert_eq!(world.ledger.at(&world, &set, second_ms).parts, 2);
    }

    #[test]
    fn a_pod_that_became_unready_had_its_share_of_the_load_before() {
        let times = [60, 90].map(|second| flyball_api::time::print(START + second * 1000));
        let mut set = workload("ReplicaSet", "web", 2);
        set["metadata"]["annotations"] = json!({
            LOAD: json!({"cpu": 1}).to_string(),
            ODD_PODS: json!([{"only": [0], "unready": [times]}]).to_string(),
        });
        let mut world = World::new();
        world.create(set);
        world.run_for(70_000);
        let set = world.all(&Kind::REPLICA_SET).remove(0);
        let pod = world.all(&Kind::POD).remove(0);
        let at = |second: i64| START + second * 1000;
        let parts = [59, 60].map(|second| world.ledger.at(&world, &set, at(second)).parts);
        assert_eq!(parts, [2, 1]);
        let since = [1, 2, 59, 60].map(|second| world.ledger.shared_since(&pod, at(second)));
        assert_eq!(since, [None, Some(at(2)), Some(at(2)), None]);
    }

    #[test]
    fn regular_intermediate_results_do_not_change_the_length_of_a_queue_and_need_little_memory() {
        let mut set = workload("ReplicaSet", "web", 1);
        let load = json!({"queues": {"orders": {"arrivals": 3, "serves": 2}}});
        set["metadata"]["annotations"] = json!({ LOAD: load.to_string() });
        let mut world = World::new();
        world.create(set);
        world.run_for(3_600_500);
        let set = world.all(&Kind::REPLICA_SET).remove(0);
        let mut counted = std::mem::take(&mut world.ledger);
        let backlogs = |ledger: &Ledger| {
            [0, 7_000, 800_000].map(|ago| {
                let at_ms = world.now_ms - ago;
                ledger
                    .at(&world, &set, at_ms)
                    .feedback(at_ms)
                    .backlog("orders")
            })
        };
        let expected = backlogs(&counted);
        counted.count(world.now_ms);
        assert_eq!(backlogs(&counted), expected);
        // Three items arrive each second. The only pod processes two per second, from the second on
        // in which it is ready.
        assert_eq!(expected[0], (3_600 + 2 * 2) * super::super::curve::UNIT);
        let steps = counted.periods[uid(&set)].len() as i64;
        assert!(steps <= RETENTION_MS / COUNTED_MS + 2, "{steps}");
    }
}
