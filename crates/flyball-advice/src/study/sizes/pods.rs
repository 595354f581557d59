//! Changes the pods of a world: their requests and their start.

use std::sync::Arc;

use flyball_sim::number::integer;
use flyball_sim::start::start_at_target;
use flyball_sim::world::World;
use flyball_workloads::pod_life::spread::{Readiness, Spread};

use super::Values;

/// Gives a container the `new` requests. The pods of a backtest have one container, which stands for all, so it adds the difference.
pub(super) fn resize(world: &mut World, at: usize, container: &str, today: Values, new: Values) {
    let workload = Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]);
    let containers = &mut Arc::make_mut(&mut workload.requests).containers;
    let index = containers.iter().position(|it| *it.name == *container);

    for (resource, request) in &mut containers[index.unwrap_or(0)].requests {
        match &**resource {
            "cpu" => *request += new.cpu - today.cpu,
            "memory" => *request += (new.memory - today.memory) * 1000,
            _ => {}
        }
    }
    start_at_target(world, at);
}

/// Lets new pods become ready so many seconds later.
pub(super) fn delay_start(world: &mut World, at: usize, seconds: f64) {
    let pace = &mut Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]).pace;
    let later = pace
        .waits(0)
        .ready_ms
        .map(|it| it + 1000 * integer(seconds));

    if let Some(spread) = later.and_then(|it| Spread::new(vec![it])) {
        pace.ready = Readiness::After(spread);
    }
}
