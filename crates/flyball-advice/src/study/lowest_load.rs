//! What settings cost while the load is at its lowest. A short or busy load hides that, and it is where a higher minimum is paid for.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_sim::Second;
use flyball_sim::number::{integer, integer32, units};
use flyball_sim::queue::ReadQueue;
use flyball_sim::run::Replay;
use flyball_sim::start::start_at_target;
use flyball_sim::table::Table;
use flyball_sim::world::World;
use flyball_workloads::load::curve::{MILLI, Nano};
use serde::Serialize;

use super::difference::percent_more;
use super::{Fields, Study};

/// The seconds for which the lowest load is simulated, so that KEDA has time to scale to zero.
const LENGTH: Second = 900;

/// The seconds before the start for which there is a load, because samples look back.
const BEFORE: Second = 600;

/// The replicas while the load stays at its lowest value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub(super) struct PodsAtLowestLoad {
    /// With today's settings.
    today: f64,
    /// With the new settings.
    changed: f64,
}

impl Study {
    pub(super) fn pods_at_lowest_load(&self, set: &Fields) -> PodsAtLowestLoad {
        PodsAtLowestLoad {
            today: self.lowest_replicas,
            changed: self.replicas_at_lowest_load(&self.with(set)),
        }
    }

    pub(super) fn replicas_at_lowest_load(&self, hpa: &HorizontalPodAutoscaler) -> f64 {
        let worlds = self.trials.given_worlds(hpa);
        let replicas = worlds.map(|(world, at)| settled_replicas(world, at));

        f64::from(replicas.min().unwrap_or(0))
    }
}

/// The replicas at which the autoscaler with this index settles if each load stays at its lowest value.
fn settled_replicas(mut world: World, at: usize) -> i32 {
    // A queue and retries are computed from the original load. At their lowest, nothing waits.
    if world.workloads.iter().any(|it| it.carries.is_some()) {
        return replicas_for_fewest_jobs(&world, at);
    }

    world.end = LENGTH;
    for workload in &mut world.workloads {
        let workload = Arc::make_mut(workload);

        workload.rollouts.clear();
        workload.loads.change(|table| {
            let lowest = Nano::from(integer(table.least())) * MILLI;
            Table::of(|_| lowest, -BEFORE, LENGTH)
        });
    }

    start_at_target(&mut world, at);

    let replay = Replay::of(&world, at, &[]);
    replay.sizes().last().map_or(0, |(_, replicas)| *replicas)
}

/// The minimum, or the pods that the lowest rate of a queue keeps busy if those are more.
fn replicas_for_fewest_jobs(world: &World, at: usize) -> i32 {
    let autoscaler = &world.autoscalers[at];
    let keda = autoscaler.keda.as_deref();
    let minimum = keda.map_or_else(|| autoscaler.policy.min(), |plan| plan.operator.min);

    let busy = ReadQueue::all(world, at).into_iter().map(|queue| {
        let minutes = (0..=i64::from(world.end)).step_by(60);
        let lowest = minutes.map(|second| queue.jobs.rate(second, 0)).min();
        integer32((units(lowest.unwrap_or(0)) / units(queue.jobs.serves.max(1))).ceil())
    });
    busy.fold(minimum, i32::max)
        .min(autoscaler.policy.replicas_max)
}

impl PodsAtLowestLoad {
    /// The difference in a few words, such as `50% more cost at the lowest load`; `None` if there is none.
    pub(super) fn difference(self) -> Option<String> {
        let Self { today, changed } = self;

        let words = match percent_more(changed, today) {
            0 => return None,
            _ if today <= 0.0 => format!("a replica count of {changed} instead of 0"),
            percent @ ..0 => format!("{}% less cost", -percent),
            percent => format!("{percent}% more cost"),
        };
        Some(format!("{words} at the lowest load"))
    }

    /// The same in a sentence.
    pub(super) fn sentence(self) -> String {
        let difference = self.difference();
        let difference = difference.as_deref();

        format!(
            "These settings have {}.",
            difference.unwrap_or("no extra cost at the lowest load")
        )
    }
}
