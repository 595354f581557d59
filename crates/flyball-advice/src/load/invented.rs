//! Loads that no record has: a surge of the highest load, a long time at the lowest one, and an autoscaler without its memory metric.

use std::sync::Arc;

use flyball_api::defaults;
use flyball_sim::Second;
use flyball_sim::demand::Demand;
use flyball_sim::number::{integer, integer32};
use flyball_sim::table::Table;
use flyball_workloads::load::curve::{MILLI, Nano};

use super::BEFORE;
use super::trial::Trial;
use crate::candidate::reads;

/// The second at which the load of a surge begins to rise.
pub(crate) const SURGE_START: Second = 60;
/// The seconds in which it doubles.
const SURGE_RISE: Second = 60;
/// The seconds from the start of a surge to the end of its run.
pub(crate) const SURGE_LENGTH: Second = 900;

/// The seconds for which the lowest load is simulated, so that KEDA has time to scale to zero.
const LOWEST_LENGTH: Second = 900;

/// Each load begins at its highest value and doubles, and the replicas suit the beginning. `None` if a load has a queue or retries, or if
/// the pods share no load.
pub(super) fn surge(trial: &Trial) -> Option<Trial> {
    let mut world = trial.world.clone();
    world.end = SURGE_START + SURGE_LENGTH;
    let autoscaler = &world.autoscalers[trial.at];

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
            let risen = |second: Second| Nano::from((second - SURGE_START).clamp(0, SURGE_RISE));
            let load = |second| peak + peak * risen(second) / Nano::from(SURGE_RISE);
            Table::of(load, -BEFORE, SURGE_START + SURGE_LENGTH)
        });
    }
    Some(trial.with_world(world))
}

/// Each load stays at its lowest value. A queue and retries would keep their original load.
pub(super) fn lowest(trial: &Trial) -> Trial {
    let mut world = trial.world.clone();
    world.end = LOWEST_LENGTH;

    for workload in &mut world.workloads {
        let workload = Arc::make_mut(workload);

        workload.rollouts.clear();
        workload.loads.change(|table| {
            let lowest = Nano::from(integer(table.least())) * MILLI;
            Table::of(|_| lowest, -BEFORE, LOWEST_LENGTH)
        });
    }

    let mut trial = trial.with_world(world);
    trial.start_at_target();
    trial
}

/// An autoscaler that has no other metric gets the default CPU target.
pub(super) fn remove_memory_metrics(trial: &mut Trial) {
    let autoscaler = &mut trial.world.autoscalers[trial.at];
    let mut hpa = (*autoscaler.hpa).clone();

    let mut metrics = autoscaler.policy.metrics.iter();
    hpa.spec.metrics.retain(|_| {
        metrics
            .next()
            .is_some_and(|metric| !reads(metric, "memory"))
    });
    defaults::apply(&mut hpa);
    *autoscaler = autoscaler.with(hpa);
}
