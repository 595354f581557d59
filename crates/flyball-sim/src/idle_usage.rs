//! Moves the lowest CPU usage of the pods out of the load that they share, so that each further pod adds it.

use std::sync::Arc;

use flyball_workloads::load::curve::{MILLI, Nano};

use crate::Second;
use crate::demand::Demand;
use crate::number::integer;
use crate::run::Replay;
use crate::table::Table;
use crate::world::World;

/// The lowest usage leaves out this percentage of the time. A record has dips, such as when pods are replaced.
const DIPS_PERCENT: usize = 2;

/// Lets each pod use by itself what the pods of the `replay` use at their lowest. Only the rest of the load is shared. The new tables begin
/// `before` seconds before the start.
pub fn make_lowest_usage_idle(world: &mut World, at: usize, replay: &Replay, before: Second) {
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
        -before,
        end,
    );
    let each = Table::of(|_| Nano::from(idle) * MILLI, -before, end);

    workload
        .loads
        .resources
        .insert("cpu".to_owned(), Arc::new(shared));
    workload.loads.each.insert("cpu".to_owned(), Arc::new(each));
}
