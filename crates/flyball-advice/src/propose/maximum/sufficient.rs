//! Finds the lowest `maxReplicas` that removes the overload which today's maximum causes. That is often far below what the target
//! recommends at the peak, because pods can serve more than their target.

use flyball_sim::number::integer32;

use crate::candidate::Candidate;
use crate::case::Case;
use crate::load::{Load, RESERVE_FACTOR};

/// A higher maximum is only tried if it removes this part of the overload.
const RELIEF: f64 = 0.01;

/// A maximum is enough if it leaves no more than this part of the overload that a higher one would remove.
const REMAINDER: f64 = 0.001;

/// What a queue or retries need is only known after a run, so up to this multiple of today's maximum is tried.
const FEEDBACK_FACTOR: i32 = 4;

impl Case {
    /// `None` if the maximum of this candidate causes no overload with the given load.
    pub(crate) fn lowest_sufficient_maximum(&self, current: &Candidate) -> Option<i32> {
        let measured = self.recorded(current);
        let maximum = current.maximum();
        let overload = measured.usage.missing_pod_seconds;
        if measured.most_replicas < maximum || overload <= 0.0 || self.is_single_pod() {
            return None;
        }

        let recommended = self.ceiling(current).map(|ceiling| ceiling.wanted);
        let highest = if self.loads().has_feedback() {
            maximum.saturating_mul(FEEDBACK_FACTOR)
        } else {
            integer32((f64::from(recommended?) * RESERVE_FACTOR).ceil())
        };
        if self.overload_with_maximum(current, Load::Recorded, highest) > (1.0 - RELIEF) * overload
        {
            return None;
        }

        // Throttled pods don't show how high the peak was, so they get at least what the target recommends.
        let lowest = recommended
            .filter(|_| self.may_be_throttled())
            .unwrap_or(maximum + 1);
        let with_reserve = self.lowest_maximum_between(current, Load::WithReserve, lowest, highest);
        Some(self.lowest_maximum_between(current, Load::Recorded, with_reserve, highest))
    }

    /// The lowest maximum from `low` to `high` that does as well as `high`. A higher maximum hardly ever adds overload, so it is a
    /// binary search.
    fn lowest_maximum_between(
        &self,
        current: &Candidate,
        load: Load,
        mut low: i32,
        mut high: i32,
    ) -> i32 {
        let overload = |maximum| self.overload_with_maximum(current, load, maximum);
        let least = overload(high);
        let allowed = least + REMAINDER * (overload(current.maximum()) - least).max(0.0);

        // The lowest one is often enough.
        let mut next = low;
        while low < high {
            if overload(next) <= allowed {
                high = next;
            } else {
                low = next + 1;
            }
            next = low.midpoint(high);
        }
        high
    }

    /// The missing pod-seconds of a candidate with another maximum.
    fn overload_with_maximum(&self, candidate: &Candidate, load: Load, maximum: i32) -> f64 {
        self.evaluator
            .run(&self.with_maximum(candidate, maximum), load)
            .usage
            .missing_pod_seconds
    }
}
