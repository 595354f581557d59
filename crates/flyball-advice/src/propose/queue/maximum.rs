//! The maximum for a queue. It is only raised if twice the load would miss the wait, only to what that load needs, and within the quota.

use flyball_sim::figures::waits::Waits;
use flyball_sim::number::integer32;
use flyball_sim::queue::ReadQueue;
use flyball_sim::run::Pods;

use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::queue::SimulatedQueue;
use crate::cost::SAME_LATE_PERCENT;
use crate::load::Load;
use crate::load::jobs::JobLoad;

/// A fixed number of pods is enough if it leaves at most this percentage of the jobs late.
const FIXED_LATE_PERCENT: f64 = 0.5;

/// An autoscaler adds its pods late, so it needs this many times as many to catch up.
const CATCHING_UP: f64 = 1.15;

/// A lower maximum is as good if about as many jobs are late, and their mean wait is at most this many times as long.
const SAME_WAIT_TIMES: f64 = 1.2;

/// The parts of an ample maximum that are tried in its place.
const PARTS: [f64; 3] = [0.55, 0.7, 0.85];

/// **Bound:** an advised maximum.
const PODS_MAX: i32 = 100_000;

impl Case {
    /// Today's settings with a maximum that is ample for twice the load, as far as the rules allow that.
    pub(super) fn with_ample_maximum(&self, queue: &SimulatedQueue) -> Candidate {
        let today = &self.unchanged;
        if self.is_single_pod() {
            return today.clone();
        }
        self.with_maximum(
            today,
            self.highest_allowed_maximum(self.pods_for_twice_the_jobs(queue)),
        )
    }

    /// The same settings with the lowest maximum that is enough for twice the load, and that `is_acceptable` with the given one.
    pub(super) fn with_lowest_maximum(
        &self,
        queue: &SimulatedQueue,
        ample: &Candidate,
        is_acceptable: impl Fn(&Candidate) -> bool,
    ) -> Candidate {
        let today = self.unchanged.maximum();
        let Some(best) = (ample.maximum() > today)
            .then(|| self.waits_with_twice_the_jobs(ample))
            .flatten()
        else {
            return ample.clone();
        };

        let is_enough = |pods: i32, waits: Waits| {
            // If the target keeps the queue long, all maximums look alike. The pods must still keep up.
            let keeps_up = f64::from(pods) >= 2.0 * queue.mean_pods;
            let is_as_good = waits.late_percent <= best.late_percent + SAME_LATE_PERCENT
                && waits.mean_seconds <= SAME_WAIT_TIMES * best.mean_seconds + 1.0;

            keeps_up && is_as_good || waits.is_met() && pods == today
        };

        let lower = PARTS.map(|part| integer32((part * f64::from(ample.maximum())).ceil()));
        let maximums = [today]
            .into_iter()
            .chain(lower.into_iter().filter(|pods| *pods > today));
        let mut candidates = maximums
            .filter(|pods| ample.minimum() <= *pods)
            .map(|pods| self.with_maximum(ample, pods));

        let found = candidates.find(|lower| {
            self.waits_with_twice_the_jobs(lower)
                .is_some_and(|waits| is_enough(lower.maximum(), waits))
                && is_acceptable(lower)
        });
        found.unwrap_or_else(|| ample.clone())
    }

    pub(crate) fn waits_with_twice_the_jobs(&self, candidate: &Candidate) -> Option<Waits> {
        self.evaluator
            .run(candidate, Load::Jobs(JobLoad::Doubled))
            .usage
            .waits
    }

    /// The maximum with which an autoscaler can meet the wait with twice the load, whatever its other settings are.
    pub(crate) fn pods_for_twice_the_jobs(&self, queue: &SimulatedQueue) -> i32 {
        let trials = self
            .evaluator
            .trials(&self.unchanged, Load::Jobs(JobLoad::Doubled));
        let is_enough = |ready: i32| {
            let each = trials.iter().map(|trial| {
                let time = 0..trial.world.end + 1;
                let jobs = *ReadQueue::all(&trial.world, trial.at).first()?;
                Waits::of(
                    &jobs,
                    &[(
                        time.clone(),
                        Pods {
                            ready,
                            ..Pods::default()
                        },
                    )],
                    &time,
                    queue.reserved_wait(),
                )
            });
            each.fold(None, Waits::joined)
                .is_none_or(|waits| waits.late_percent <= FIXED_LATE_PERCENT)
        };

        // A short run can end before a queue that grows makes a job late.
        let mut low = integer32(2.0 * queue.mean_pods).min(PODS_MAX);
        let mut high = low + 1;

        while high < PODS_MAX && !is_enough(high) {
            low = high;
            high *= 2;
        }
        while high - low > 1 + high / 50 {
            let middle = low.midpoint(high);
            if is_enough(middle) {
                high = middle;
            } else {
                low = middle;
            }
        }
        integer32((CATCHING_UP * f64::from(high)).ceil()).min(PODS_MAX)
    }
}
