//! How many pods the load of each second calls for, apart from when an autoscaler gets to see it.

use std::collections::BTreeMap;

use flyball_core::metric::{Aim, Metric};
use flyball_core::ratio::Band;

use crate::demand::Demand;
use crate::number::{self, float, integer32, signed};
use crate::run::Replay;
use crate::world::World;

/// What one metric recommends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Recommended {
    /// The replica count.
    pub replicas: i32,
    /// The index of the metric.
    pub metric: usize,
}

/// The ratio to the target if so many `pods` share a `load`, and the replicas for it. Both are rounded as in a sync.
pub fn recommendation(metric: &Metric, demand: &Demand<'_>, load: f64, pods: i32) -> (f64, i32) {
    let pods = f64::from(pods);

    let (ratio, replicas) = if let Aim::Utilization(target) = metric.aim() {
        let percent = (load * 100.0 / (float(demand.whole) * pods)).floor();
        let ratio = percent / f64::from(target);
        (ratio, ratio * pods)
    } else {
        let replicas = load / demand.limit(1);
        (replicas / pods, replicas)
    };
    (
        ratio,
        integer32(replicas.ceil().min(f64::from(i32::MAX / 8))),
    )
}

/// Counts each second for the replicas that the autoscaler with this index would scale up to, if it were at its maximum. Only the `metrics`
/// with these indexes can recommend more than that.
pub fn count_at_maximum(
    world: &World,
    at: usize,
    metrics: &[usize],
    seconds: &mut BTreeMap<Recommended, usize>,
) {
    let autoscaler = &world.autoscalers[at];
    let maximum = autoscaler.policy.replicas_max;
    let band = Band::of(&autoscaler.policy);
    let stays = Recommended {
        replicas: maximum,
        metric: 0,
    };

    let mut demands = Demand::all(autoscaler, &world.workloads[autoscaler.target]);
    demands.retain(|(index, demand)| {
        metrics.contains(index) && demand.most(maximum.into()) > demand.limit(maximum.into())
    });
    if demands.is_empty() {
        *seconds.entry(stays).or_default() += number::index(world.end + 1);
        return;
    }

    let mut all = vec![stays; number::index(world.end + 1)];
    for (index, demand) in demands {
        let metric = &autoscaler.policy.metrics[index];
        let loads = demand.between(None, maximum, 0, world.end + 1);
        for (highest, load) in all.iter_mut().zip(&*loads) {
            let (ratio, replicas) = recommendation(metric, &demand, *load, maximum);
            if !band.contains(ratio) {
                *highest = Recommended {
                    replicas,
                    metric: index,
                }
                .max(*highest);
            }
        }
    }

    for same in all.chunk_by(|one, next| one == next) {
        *seconds.entry(same[0]).or_default() += same.len();
    }
}

/// Counts, for each metric of the autoscaler with this index, the seconds of a run in which the load of the ready pods calls for a scale-up.
pub fn count_beyond_tolerance(world: &World, at: usize, replay: &Replay, seconds: &mut [i64]) {
    let autoscaler = &world.autoscalers[at];
    let edge = 1.0 + Band::of(&autoscaler.policy).up;

    for (index, demand) in Demand::all(autoscaler, &world.workloads[autoscaler.target]) {
        let metric = &autoscaler.policy.metrics[index];
        for (time, pods) in replay.pods() {
            let sharers = i32::try_from(demand.sharers(pods.ready.into())).unwrap_or(1);
            let loads = demand.between(replay.carried(), pods.ready, time.start, time.end);
            let ratios = loads
                .iter()
                .map(|load| recommendation(metric, &demand, *load, sharers).0);

            seconds[index] += signed(ratios.filter(|ratio| *ratio > edge).count());
        }
    }
}
