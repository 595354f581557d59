//! The maximum for a queue. It is only raised if twice the load would miss the wait, only to what that load needs, and within the quota.

use flyball_sim::figures::waits::Waits;
use flyball_sim::number::integer32;
use flyball_sim::queue::ReadQueue;
use flyball_sim::run::Pods;
use serde_json::Value;

use super::runs::Runs;
use crate::study::{Fields, MAXIMUM};

/// A fixed number of pods is enough if it leaves at most this percentage of the jobs late.
const FIXED_LATE_PERCENT: f64 = 0.5;

/// An autoscaler adds its pods late, so it needs this many times as many to catch up.
const CATCHING_UP: f64 = 1.15;

/// A lower maximum is as good if it makes at most so many more percent of the jobs late, and their mean wait this many times as long.
const SAME_LATE_PERCENT: f64 = 0.5;
const SAME_WAIT_TIMES: f64 = 1.2;

/// The parts of an ample maximum that are tried in its place.
const PARTS: [f64; 3] = [0.55, 0.7, 0.85];

/// **Bound:** an advised maximum.
const PODS_MAX: i32 = 100_000;

impl Runs<'_> {
    /// Settings with only a maximum that is ample for twice the load; empty if today's can't or needn't be raised.
    pub(super) fn ample_maximum(self) -> Fields {
        // A maximum of 1 usually has a reason, such as a volume that pods can't share.
        let today = self.todays_maximum();
        if today <= 1 || self.study.goal.keeps(MAXIMUM) {
            return Fields::new();
        }

        let needed = self.pods_for_twice_the_load();
        let allowed = needed.min(self.quota().unwrap_or(PODS_MAX));
        self.with_maximum(&Fields::new(), allowed)
    }

    /// The same settings with the lowest maximum that is enough for twice the load, and that `is_acceptable` with the given one.
    pub(super) fn lower_maximum(
        self,
        set: Fields,
        mut is_acceptable: impl FnMut(&Fields) -> bool,
    ) -> Fields {
        let Some(ample) = set.get(MAXIMUM).and_then(Value::as_f64) else {
            return set;
        };
        let Some(best) = self.doubled(&set) else {
            return set;
        };

        let is_enough = |lower: &Fields, pods: i32, waits: Waits| {
            // If the target keeps the queue long, all maximums look alike. The pods must still keep up.
            let keeps_up = f64::from(pods) >= 2.0 * self.queue.mean_pods;
            let is_as_good = waits.late_percent <= best.late_percent + SAME_LATE_PERCENT
                && waits.mean_seconds <= SAME_WAIT_TIMES * best.mean_seconds + 1.0;

            keeps_up && is_as_good || waits.is_met() && !lower.contains_key(MAXIMUM)
        };

        let today = self.todays_maximum();
        let lower = PARTS.map(|part| integer32((part * ample).ceil()));
        let lower = lower.into_iter().filter(|pods| *pods > today);

        let found = [today].into_iter().chain(lower).find_map(|pods| {
            let lower = self.with_maximum(&set, pods);
            let has_room = self.study.with(&lower).spec.min_replicas <= Some(pods);
            let waits = has_room.then(|| self.doubled(&lower))??;

            (is_enough(&lower, pods, waits) && is_acceptable(&lower)).then_some(lower)
        });
        found.unwrap_or(set)
    }

    /// The pods that a ResourceQuota allows.
    pub(super) fn quota(self) -> Option<i32> {
        let (world, at) = self.study.trials.first();
        world.workloads[world.autoscalers[at].target].quota
    }

    /// The maximum with which an autoscaler can meet the wait with twice the load, whatever its other settings are.
    pub(super) fn pods_for_twice_the_load(self) -> i32 {
        // A short run can end before a queue that grows makes a job late.
        let mut low = integer32(2.0 * self.queue.mean_pods).min(PODS_MAX);
        let mut high = low + 1;

        while high < PODS_MAX && !self.is_enough_for_twice_the_load(high) {
            low = high;
            high *= 2;
        }
        while high - low > 1 + high / 50 {
            let middle = low.midpoint(high);
            if self.is_enough_for_twice_the_load(middle) {
                high = middle;
            } else {
                low = middle;
            }
        }
        integer32((CATCHING_UP * f64::from(high)).ceil()).min(PODS_MAX)
    }

    fn is_enough_for_twice_the_load(self, ready: i32) -> bool {
        let pods = Pods {
            ready,
            ..Pods::default()
        };

        let each = self.queue.doubled.iter().map(|(world, at)| {
            let time = 0..world.end + 1;
            let queue = *ReadQueue::all(world, *at).first()?;
            Waits::of(
                &queue,
                &[(time.clone(), pods)],
                &time,
                self.queue.reserved_wait(),
            )
        });
        let waits = each.fold(None, Waits::joined);
        waits.is_none_or(|it| it.late_percent <= FIXED_LATE_PERCENT)
    }

    fn todays_maximum(self) -> i32 {
        self.study.autoscaler.policy.replicas_max
    }

    /// The settings with this maximum, or with today's if that is as high.
    fn with_maximum(self, set: &Fields, pods: i32) -> Fields {
        let mut set = set.clone();
        if pods > self.todays_maximum() {
            set.insert(MAXIMUM.to_owned(), pods.into());
        } else {
            set.remove(MAXIMUM);
        }
        set
    }
}
