//! The mean overload and cost of runs that only differ in the timing of their syncs.

use super::{Sums, Usage};
use crate::figures::capacity::Capacity;
use crate::figures::mean::{mean, mean_count, mean_size};
use crate::run::Replay;
use crate::timing::timings;
use crate::world::World;

/// The mean results of the autoscaler with this index over all timings.
pub fn mean_usage(world: &World, autoscaler: usize, capacity: &Capacity) -> Usage {
    let usage =
        |timed: &World| Replay::of(timed, autoscaler, &[]).usage(timed, capacity, 0..timed.end + 1);
    let all: Vec<_> = timings(world).iter().map(usage).collect();
    Usage::mean(&all)
}

impl Usage {
    /// All must be for the same time and capacity.
    pub fn mean(all: &[Self]) -> Self {
        let mut usage = all.first().cloned().unwrap_or_default();
        usage.pod_seconds = mean_count(all, |it| it.pod_seconds);
        usage.changes = mean_count(all, |it| it.changes);
        usage.flaps = mean_count(all, |it| it.flaps);

        let waits: Vec<_> = all.iter().filter_map(|it| it.waits).collect();
        if let Some(own) = &mut usage.waits {
            own.late_percent = mean(&waits, |it| it.late_percent);
            own.p95_seconds = mean_size(&waits, |it| it.p95_seconds);
            own.mean_seconds = mean(&waits, |it| it.mean_seconds);
        }

        for (at, (_, sums)) in usage.sums.iter_mut().enumerate() {
            let of_line: Vec<_> = all.iter().map(|it| it.sums[at].1).collect();
            *sums = Sums::mean(&of_line);
        }
        usage.conclude();
        usage
    }
}

impl Sums {
    fn mean(all: &[Self]) -> Self {
        Self {
            load: mean(all, |it| it.load),
            excess: mean(all, |it| it.excess),
            seconds: mean_count(all, |it| it.seconds),
            last_seconds: mean_count(all, |it| it.last_seconds),
            tolerated_seconds: mean_count(all, |it| it.tolerated_seconds),
            peak: mean(all, |it| it.peak),
        }
    }
}
