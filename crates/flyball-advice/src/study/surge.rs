//! What settings do if the highest load doubles within a minute. A recorded load rarely has such an
//! incident.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_sim::Second;
use flyball_sim::demand::Demand;
use flyball_sim::number::{integer, integer32};
use flyball_sim::run::Replay;
use flyball_sim::table::Table;
use flyball_sim::world::World;
use flyball_text::screen::duration::duration_in_words;
use flyball_workloads::load::curve::{MILLI, Nano};
use serde::Serialize;

use super::difference::overloaded;
use super::{Fields, Study, speed};

/// The second at which the load begins to rise, the seconds that this takes, and the seconds from
/// then to the end.
const START: Second = 60;
const RISE: Second = 60;
const LENGTH: Second = 900;

/// The seconds before the start for which there is a load, because samples look back.
pub(super) const BEFORE: Second = 600;

/// The reactions to a peak load that doubles within a minute.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Surge {
    /// With today's settings.
    pub today: Reaction,
    /// With the advice.
    pub advised: Reaction,
}

/// What one autoscaler does in the 15 minutes after the load has begun to rise.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Reaction {
    /// The replicas for the peak load.
    pub replicas_before: i32,
    /// The replicas at the end.
    pub replicas_after: i32,
    /// The seconds until the last change of the replica count.
    pub scaling_seconds: i64,
    /// The seconds in which the pods had more load than their capacity.
    pub overload_seconds: i64,
    /// Whether they still had at the end.
    pub is_lasting: bool,
    /// The highest load of a pod, in percent of its capacity.
    pub peak_percent: f64,
    /// All that as a clause.
    pub summary: String,
}

impl Surge {
    /// The beginning of a sentence about it.
    pub const HEADING: &str = "If the peak load doubles within a minute";
}

impl Study {
    /// `None` if the load has a queue or retries, which can't be doubled, or if the pods don't
    /// share it.
    pub(super) fn surge(&self, set: &Fields) -> Option<Surge> {
        Some(Surge {
            today: self.reaction((*self.autoscaler.hpa).clone())?,
            advised: self.reaction(self.with(set))?,
        })
    }

    /// The seconds by which these settings delay a scale-up; 0 if they only delay some. `None` if
    /// they are as fast as today's.
    pub(super) fn delay(&self, set: &Fields) -> Option<i64> {
        let certain = speed::delay(&self.autoscaler.with(self.with(set)), &self.autoscaler)?;
        // Another target would need another number of replicas.
        let mut alone = set.clone();
        alone.retain(|field, _| field.contains("scaleUp"));
        let surge = self.surge(&alone).filter(|_| certain == 0);
        let measured = surge.map(|it| it.advised.scaling_seconds - it.today.scaling_seconds);
        Some(measured.map_or(certain, |seconds| seconds.max(0)))
    }

    fn reaction(&self, hpa: HorizontalPodAutoscaler) -> Option<Reaction> {
        let (world, at, capacity) = self.trials.busiest();
        let world = doubling(world, at, hpa)?;
        let replay = Replay::of(&world, at, &[]);
        let usage = replay.usage(&world, capacity, START..world.end + 1);
        let last = replay.usage(&world, capacity, world.end..world.end + 1);
        let (&(_, before), &(settled, after)) =
            replay.sizes().first().zip(replay.sizes().last())?;

        let words = overloaded(&usage);
        let is_lasting = last.overload_seconds > 0;
        let overload = match usage.overload_seconds {
            0 => format!("never {words}"),
            _ if is_lasting => format!("still {words} after {}", duration_in_words(LENGTH)),
            seconds => format!("{words} for {}", duration_in_words(seconds)),
        };
        let is_stuck = after >= world.autoscalers[at].policy.replicas_max;
        let scaling = match (after == before, is_stuck) {
            (true, true) => format!("it stays at its maximum of {after} pods"),
            (true, false) => format!("it stays at {after} pods"),
            (false, true) => format!("it scales from {before} pods to its maximum of {after}"),
            (false, false) => format!("it scales from {before} to {after} pods"),
        };
        let peak = usage.peak();

        Some(Reaction {
            replicas_before: before,
            replicas_after: after,
            scaling_seconds: (settled - START).max(0).into(),
            overload_seconds: usage.overload_seconds,
            is_lasting,
            peak_percent: usage.peak_percent,
            summary: format!("{scaling}, and is {overload}, with a peak of {peak:.0}%"),
        })
    }
}

/// The world with this autoscaler, in which each load begins at its highest value and doubles. The
/// replicas suit the beginning.
fn doubling(world: &World, at: usize, hpa: HorizontalPodAutoscaler) -> Option<World> {
    let mut world = world.clone();
    world.end = START + LENGTH;
    world.autoscalers[at] = world.autoscalers[at].with(hpa);
    let autoscaler = &world.autoscalers[at];

    let demands = Demand::all(autoscaler, &world.workloads[autoscaler.target]).into_iter();
    let shared = demands.filter(|(_, demand)| demand.sharers(2) == 2);
    let needed = shared.map(|(_, demand)| demand.most(0) / demand.limit(1).max(1.0));
    let needed = needed.reduce(f64::max).filter(|pods| *pods > 0.0)?;
    let policy = &autoscaler.policy;
    let replicas = integer32(needed.ceil()).max(policy.min());

    for (index, workload) in world.workloads.iter_mut().enumerate() {
        if workload.carries.is_some() {
            return None;
        }
        let workload = Arc::make_mut(workload);
        if index == autoscaler.target {
            workload.replicas = replicas.min(policy.replicas_max);
        }

        workload.rollouts.clear();
        workload.scrape.gaps_ms.clear();
        workload.loads.change(|table| {
            let peak = Nano::from(integer(table.most())) * MILLI;
            let risen = |second: Second| Nano::from((second - START).clamp(0, RISE));
            let load = |second| peak + peak * risen(second) / Nano::from(RISE);
            Table::of(load, -BEFORE, START + LENGTH)
        });
    }
    Some(world)
}
