//! Where the syncs and KEDA's polls fall. A jump of the load waits for half a period on average, but in one run it can fall exactly on a sync.
//!
//! The released type [`World`] has no field for this, so it is stored in annotations of the scaled workload.

use std::sync::Arc;

use flyball_api::simulation::annotations::MEAN_OF_TIMINGS;
use serde_json::Value;

use crate::Second;
use crate::engine::setup::Setup;
use crate::engine::world::{Autoscaler, Workload, World};
use crate::number::second;

/// The annotation with the second in which a load in short form begins to change.
pub(crate) const LOAD_CHANGE: &str = "flyball.dev/load-change-second";
/// The annotation with [`Timing::wait`]. Only [`timings`] sets it.
const WAIT: &str = "flyball.dev/sync-wait";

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
#[derive(Clone, Copy)]
pub(crate) struct Timing {
    /// The second in which the load changes.
    change: Second,
    /// The time from then until the next sync, in [`PARTS`] of a period.
    wait: Second,
}

impl Timing {
    pub(crate) fn of(workload: &Workload) -> Self {
        let annotations = &workload.manifest["metadata"]["annotations"];
        let number = |name: &str| annotations[name].as_str()?.parse::<Second>().ok();

        let change = number(LOAD_CHANGE);
        let usual_wait = if change.is_some() { PARTS / 2 } else { 0 };
        Self {
            change: change.unwrap_or(0),
            wait: number(WAIT).unwrap_or(usual_wait).rem_euclid(PARTS),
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

/// The manifest of a workload without a wait that a user has written into it.
pub(crate) fn without_wait(mut manifest: Value) -> Value {
    if let Some(Value::Object(annotations)) = manifest.pointer_mut("/metadata/annotations") {
        annotations.remove(WAIT);
    }
    manifest
}

/// Whether a comparison of periods needs several timings of this world.
pub const fn needs_timings(world: &World) -> bool {
    world.end < LONG
}

/// Whether overload and cost are means of all timings, even if no periods are compared. So all commands print the same result.
pub fn has_means(world: &World) -> bool {
    let asks_for_means = |workload: &Arc<Workload>| {
        let annotations = &workload.manifest["metadata"]["annotations"];
        annotations[MEAN_OF_TIMINGS].is_string() && annotations[WAIT].is_null()
    };
    needs_timings(world) && world.workloads.iter().any(asks_for_means)
}

/// The world with results from one run, for a page that explains them sync by sync.
pub fn without_means(mut world: World) -> World {
    if !has_means(&world) {
        return world;
    }

    for workload in &mut world.workloads {
        let manifest = Arc::make_mut(&mut Arc::make_mut(workload).manifest);
        if let Some(Value::Object(annotations)) = manifest.pointer_mut("/metadata/annotations") {
            annotations.remove(MEAN_OF_TIMINGS);
        }
    }
    world
}

/// The world with each of the [`TIMINGS`], or only itself if it is long.
pub(crate) fn timings(world: &World) -> Vec<World> {
    if !needs_timings(world) {
        return vec![world.clone()];
    }

    let with_wait = |wait: Second| {
        let mut timed = world.clone();
        for workload in &mut timed.workloads {
            let manifest = Arc::make_mut(&mut Arc::make_mut(workload).manifest);
            manifest["metadata"]["annotations"][WAIT] = wait.to_string().into();
        }
        timed
    };
    (1..PARTS).step_by(2).map(with_wait).collect()
}

/// Whether the field with this path sets a sync period or a polling interval.
pub(crate) fn is_period(path: &str) -> bool {
    PERIOD_FIELDS.iter().any(|field| path.ends_with(field))
}

/// Whether two autoscalers have different sync periods or polling intervals.
pub fn have_different_periods(one: &Autoscaler, other: &Autoscaler) -> bool {
    let periods = |autoscaler: &Autoscaler| {
        let keda = Setup::of(&autoscaler.hpa).keda;
        (autoscaler.period, keda.map(|plan| plan.operator.polling))
    };
    periods(one) != periods(other)
}

/// What an output with such means says about them, without a capital letter or a full stop.
pub fn timings_note() -> String {
    format!("each result is the mean of {TIMINGS} runs whose syncs fall at different times")
}
