//! The results that compare two sync periods. One run can't do that, because a change of the load may fall on a sync by luck.

use flyball_sim::engine::figures::capacity::Capacity;
use flyball_sim::engine::figures::usage::mean::mean_usage;
use flyball_sim::engine::timing::{TIMINGS, have_different_periods, needs_timings};
use flyball_sim::engine::world::World;
use serde::Serialize;

use crate::answer::Figures;

/// Means over several timings of the syncs.
#[derive(Debug, Serialize)]
pub(crate) struct Means {
    timings: flyball_sim::Second,
    figures: Figures,
    /// Those of the second run.
    other: Option<Figures>,
}

impl Means {
    /// `None` unless the autoscaler has another period than in the pinned run, or than the only other autoscaler.
    pub(crate) fn of(
        world: &World,
        pinned: Option<&World>,
        index: usize,
        capacity: &Capacity,
    ) -> Option<Self> {
        let (one, other) = match (pinned, &world.autoscalers[..]) {
            (Some(pinned), all) => (&all[index], pinned.autoscalers.get(index)?),
            (None, [one, other]) => (one, other),
            (None, _) => return None,
        };

        let mean = |world| Figures::of(mean_usage(world, index, capacity));
        (needs_timings(world) && have_different_periods(one, other)).then(|| Self {
            timings: TIMINGS,
            figures: mean(world),
            other: pinned.map(mean),
        })
    }
}
