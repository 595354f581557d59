//! The replicas that just meet the targets when a run starts.

use std::sync::Arc;

use super::demand::Demand;
use super::queue::ReadQueue;
use super::world::{Autoscaler, Workload, World};
use crate::number::{float, integer32};

/// Lets the target of the autoscaler with this index start with the replicas that just meet the targets.
pub fn start_at_target(world: &mut World, at: usize) {
    let autoscaler = &world.autoscalers[at];
    let target = Arc::make_mut(&mut world.workloads[autoscaler.target]);

    target.replicas = at_target(target, autoscaler);
}

/// The replicas that just meet the targets with the first value of the load, and keep up with its jobs.
pub fn at_target(workload: &Workload, autoscaler: &Autoscaler) -> i32 {
    let needed = Demand::all(autoscaler, workload)
        .into_iter()
        .map(|(_, demand)| {
            let first: f64 = demand.between(None, 0, 0, 1).iter().sum();
            integer32((first * 100.0 / float(demand.allowed.max(1))).ceil())
        });

    let queues = ReadQueue::of(autoscaler, workload).into_iter();
    let busy = queues.map(|it| integer32(float(it.jobs.first_pods())));

    let policy = &autoscaler.policy;
    needed
        .chain(busy)
        .fold(policy.min().max(1), i32::max)
        .min(policy.replicas_max)
}
