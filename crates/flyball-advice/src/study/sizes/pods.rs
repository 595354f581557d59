//! Changes the pods of a world: their requests, their start, and how much of their usage is idle.

use std::sync::Arc;

use flyball_sim::Second;
use flyball_sim::demand::Demand;
use flyball_sim::number::integer;
use flyball_sim::run::Replay;
use flyball_sim::start::start_at_target;
use flyball_sim::table::Table;
use flyball_sim::world::World;
use flyball_workloads::load::curve::{MILLI, Nano};
use flyball_workloads::pod_life::spread::{Readiness, Spread};

use super::Values;
use crate::study::surge::BEFORE;

/// The lowest usage leaves out this percentage of the time. A record has dips, such as when pods are replaced.
const DIPS_PERCENT: usize = 2;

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

/// Lets each pod use by itself what today's pods use at their lowest. Only the rest of the load is shared.
pub(super) fn make_lowest_usage_idle(world: &mut World, at: usize) {
    let replay = Replay::of(world, at, &[]);
    let spans = replay.pods();
    let ready = |second: Second| {
        let index = spans.partition_point(|(span, _)| span.end <= second);
        spans.get(index).map_or(0, |(_, pods)| pods.ready)
    };

    let end = world.end;
    let workload = Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]);
    let Some(demand) = Demand::of_resource("cpu", workload) else {
        return;
    };
    let total = |second| {
        integer(
            demand
                .between(None, ready(second), second, second + 1)
                .iter()
                .sum(),
        )
    };

    let minutes = (0..=end).step_by(60).filter(|second| ready(*second) > 0);
    let mut usages: Vec<_> = minutes
        .map(|second| total(second) / i64::from(ready(second)))
        .collect();
    usages.sort_unstable();
    let idle = usages
        .get(usages.len() * DIPS_PERCENT / 100)
        .copied()
        .unwrap_or(0);

    let rest = |second| (total(second) - idle * i64::from(ready(second))).max(0);
    let shared = Table::of(
        |second| Nano::from(rest(second.max(0))) * MILLI,
        -BEFORE,
        end,
    );
    let each = Table::of(|_| Nano::from(idle) * MILLI, -BEFORE, end);

    workload
        .loads
        .resources
        .insert("cpu".to_owned(), Arc::new(shared));
    workload.loads.each.insert("cpu".to_owned(), Arc::new(each));
}
