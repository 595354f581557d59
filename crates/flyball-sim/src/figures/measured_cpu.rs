//! Whether the limit of pods has cut off their measured CPU usage.

use std::ops::RangeInclusive;

use flyball_workloads::load::curve::MILLI;

use super::capacity::limit;
use crate::demand::Demand;
use crate::figures::yardstick::Yardstick;
use crate::number::float;
use crate::recorded_pods::{RecordedPods, value_at};
use crate::run::Replay;
use crate::world::World;

/// Usage in this range of the limit is at the limit. A higher load was not measured on these pods.
pub const AT_LIMIT: RangeInclusive<f64> = 0.95..=1.05;
/// The limit matters from this percentage of the time on. Many pods touch it for a moment.
const OFTEN_PERCENT: i64 = 5;

/// What an answer says about such a load.
pub const TRUE_LOAD_UNKNOWN: &str = "The pods were measured at their CPU limit, so the true load is unknown, and may be much higher. \
    More pods cost at least what is shown. Measure again with them.";

/// Whether the pods of the autoscaler with this index were measured at their limit.
pub fn is_at_limit(world: &World, at: usize, yardstick: &Yardstick) -> bool {
    if !yardstick.is_recorded {
        return false;
    }
    if !yardstick.is_from_status {
        return yardstick
            .was_at_limit
            .unwrap_or_else(|| was_at_limit(world, at, None));
    }

    let pods = world.workloads[world.autoscalers[at].target].replicas;
    demand_and_limit(world, at).is_some_and(|(demand, limit)| {
        let total: f64 = demand.between(None, pods, 0, 1).iter().sum();
        AT_LIMIT.contains(&(total / f64::from(pods) / limit))
    })
}

/// The same for a recording, in a world that has the settings of its time. Without recorded pods, it uses those of a replay.
pub fn was_at_limit(world: &World, at: usize, recorded: Option<&RecordedPods>) -> bool {
    let Some((demand, limit)) = demand_and_limit(world, at) else {
        return false;
    };

    if let Some(pods) = recorded {
        let usage = (0..=world.end).map(|second| value_at(&pods.usage, i64::from(second) * 1000));
        let milli = usage.map(|nano| i64::try_from(nano / MILLI).map_or(f64::MAX, float));
        return is_often_at_limit(milli.map(|milli| milli / limit));
    }

    let replay = Replay::of(world, at, &[]);
    let usage = replay.pods().iter().flat_map(|(time, pods)| {
        let totals = demand.between(replay.carried(), pods.ready, time.start, time.end);
        let all_limits = limit * f64::from(pods.ready.max(1));
        (0..totals.len()).map(move |second| totals[second] / all_limits)
    });
    is_often_at_limit(usage)
}

/// `usage` has the part of its limit that a pod uses in each second. A load that is often beyond the limit was not cut off by it.
fn is_often_at_limit(usage: impl Iterator<Item = f64>) -> bool {
    let mut seconds = 0;
    let mut at_limit = 0;
    let mut beyond = 0;
    for part in usage {
        seconds += 1;
        at_limit += i64::from(AT_LIMIT.contains(&part));
        beyond += i64::from(part > *AT_LIMIT.end());
    }

    at_limit > 2 * beyond && at_limit * 100 >= seconds * OFTEN_PERCENT
}

/// The limit is that of one pod, in thousandths.
fn demand_and_limit(world: &World, at: usize) -> Option<(Demand<'_>, f64)> {
    let workload = &world.workloads[world.autoscalers[at].target];
    Demand::of_resource("cpu", workload).zip(limit(workload, "cpu").map(float))
}
