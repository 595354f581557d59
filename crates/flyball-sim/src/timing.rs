//! Where the syncs and KEDA's polls fall. A jump of the load waits for half a period on average, but in one run it can fall exactly on a sync.

use std::sync::Arc;

use flyball_api::simulation::annotations::MEAN_OF_TIMINGS;

use crate::Second;
use crate::number::second;
use crate::world::{Autoscaler, World};

/// The annotation with the second in which a load in short form begins to change.
pub const LOAD_CHANGE: &str = "flyball.dev/load-change-second";

/// The number of timings whose mean compares two periods.
pub const TIMINGS: Second = 8;
/// A wait is counted in so many parts of a period, so that each timing is in the middle of its share.
const PARTS: Second = 2 * TIMINGS;

/// From this length on, a run has so many changes of the load that one timing is enough.
const LONG: Second = 3600;

/// Ends of the paths of the fields that set a sync period or a polling interval.
const PERIOD_FIELDS: [&str; 4] = [
    "syncPeriod",
    "syncPeriodSeconds",
    flyball_api::options::SYNC_PERIOD,
    "pollingInterval",
];

/// The timing of the autoscalers of one workload. Without annotations, they sync and poll at second 0.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    /// The second in which the load changes.
    change: Second,
    /// The time from then until the next sync, in [`PARTS`] of a period.
    wait: Second,
    /// Whether overload and cost are means of all timings, even if no periods are compared.
    has_means: bool,
}

impl Timing {
    /// That of a workload in a scenario, by its annotations.
    pub fn of<'a>(annotation: impl Fn(&str) -> Option<&'a str>) -> Self {
        let change = annotation(LOAD_CHANGE).and_then(|text| text.parse().ok());
        Self {
            change: change.unwrap_or(0),
            wait: if change.is_some() { PARTS / 2 } else { 0 },
            has_means: annotation(MEAN_OF_TIMINGS).is_some(),
        }
    }

    /// The second of the first sync.
    pub(crate) fn first_sync(self, period: Second) -> Second {
        self.first(period, self.wait)
    }

    /// The second of the first poll of KEDA, or of the first read of assist mode. It is late if the sync is early, so that the two are not
    /// in step in all timings.
    pub(crate) fn first_poll(self, period: Second) -> Second {
        self.first(period, (PARTS - self.wait) % PARTS)
    }

    fn first(self, period: Second, wait: Second) -> Second {
        let period = i64::from(period.max(1));
        let next = i64::from(self.change) + period * i64::from(wait) / i64::from(PARTS);
        second(next.rem_euclid(period))
    }
}

/// Whether a comparison of periods needs several timings of this world.
pub const fn needs_timings(world: &World) -> bool {
    world.end < LONG
}

/// Whether overload and cost are means of all timings, even if no periods are compared. So all commands print the same result.
pub fn has_means(world: &World) -> bool {
    needs_timings(world) && world.workloads.iter().any(|it| it.timing.has_means)
}

/// The world with results from one run, for a page that explains them sync by sync.
pub fn without_means(mut world: World) -> World {
    for workload in world.workloads.iter_mut().filter(|it| it.timing.has_means) {
        Arc::make_mut(workload).timing.has_means = false;
    }
    world
}

/// The world with each of the [`TIMINGS`], or only itself if it is long.
pub fn timings(world: &World) -> Vec<World> {
    if !needs_timings(world) {
        return vec![world.clone()];
    }

    let with_wait = |wait: Second| {
        let mut timed = world.clone();
        for workload in &mut timed.workloads {
            let timing = &mut Arc::make_mut(workload).timing;
            timing.wait = wait;
            timing.has_means = false;
        }
        timed
    };
    (1..PARTS).step_by(2).map(with_wait).collect()
}

/// Whether the field with this path sets a sync period or a polling interval.
pub fn is_period(path: &str) -> bool {
    PERIOD_FIELDS.iter().any(|field| path.ends_with(field))
}

/// Whether two autoscalers have different sync periods or polling intervals.
pub fn have_different_periods(one: &Autoscaler, other: &Autoscaler) -> bool {
    let periods = |autoscaler: &Autoscaler| {
        let keda = autoscaler.keda.as_deref();
        (autoscaler.period, keda.map(|plan| plan.operator.polling))
    };
    periods(one) != periods(other)
}

/// What an output with such means says about them, without a capital letter or a full stop.
pub fn timings_note() -> String {
    format!("each result is the mean of {TIMINGS} runs whose syncs fall at different times")
}
