//! Finds the lowest `maxReplicas` that removes the overload which today's maximum causes. That is often far below what the target
//! recommends at the peak, because pods can serve more than their target.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_sim::number::integer32;

use crate::study::trials::Trials;
use crate::study::{Study, Tested};

/// The maximum must also be enough for a load that is this many percent higher.
const RESERVE_PERCENT: i32 = 20;

/// A higher maximum is only tried if it removes this part of the overload.
const RELIEF: f64 = 0.01;

/// A maximum is enough if it leaves no more than this part of the overload that a higher one would remove.
const REMAINDER: f64 = 0.001;

/// What a queue or retries need is only known after a run, so up to this multiple of today's maximum is tried.
const FEEDBACK_FACTOR: i32 = 4;

impl Study {
    /// `None` if the maximum of these settings causes no overload with the given load.
    pub(in crate::study) fn lowest_sufficient_maximum(&self, current: &Tested) -> Option<i32> {
        let hpa = self.with(&current.set);
        let maximum = hpa.spec.max_replicas;
        let overload = current.results.given.missing_pod_seconds;
        if current.results.replicas_max < maximum || overload <= 0.0 || self.is_single_pod() {
            return None;
        }

        let reserve = 1.0 + f64::from(RESERVE_PERCENT) / 100.0;
        let recommended = self.ceiling(current).map(|ceiling| ceiling.wanted);
        let highest = if self.trials.has_feedback() {
            maximum.saturating_mul(FEEDBACK_FACTOR)
        } else {
            integer32((f64::from(recommended?) * reserve).ceil())
        };
        if overload_with(&self.trials, &hpa, highest) > (1.0 - RELIEF) * overload {
            return None;
        }

        // Throttled pods don't show how high the peak was, so they get at least what the target recommends.
        let lowest = recommended
            .filter(|_| !self.goal.may_save)
            .unwrap_or(maximum + 1);

        let higher = self.trials.with_loads(|table| table.times(reserve));
        let for_higher = lowest_between(&higher, &hpa, lowest, highest);
        Some(lowest_between(&self.trials, &hpa, for_higher, highest))
    }
}

/// The lowest maximum from `low` to `high` that does as well as `high`. A higher maximum hardly ever adds overload, so it is a
/// binary search.
fn lowest_between(
    trials: &Trials,
    hpa: &HorizontalPodAutoscaler,
    mut low: i32,
    mut high: i32,
) -> i32 {
    let most = overload_with(trials, hpa, hpa.spec.max_replicas);
    let least = overload_with(trials, hpa, high);
    let allowed = least + REMAINDER * (most - least).max(0.0);

    // The lowest one is often enough.
    let mut next = low;
    while low < high {
        if overload_with(trials, hpa, next) <= allowed {
            high = next;
        } else {
            low = next + 1;
        }
        next = low.midpoint(high);
    }
    high
}

/// The missing pod-seconds of an autoscaler with another maximum.
fn overload_with(trials: &Trials, hpa: &HorizontalPodAutoscaler, maximum: i32) -> f64 {
    let mut hpa = hpa.clone();
    hpa.spec.max_replicas = maximum;
    trials.given(&hpa, |_, _| {}).missing_pod_seconds
}
