//! When the load was above the capacity that a result uses, and how far. Charts and causes show this, so that they explain that result.

use crate::demand::Demand;
use crate::figures::Figures;
use crate::figures::capacity::{Capacity, Line};
use crate::number::float;
use crate::run::Replay;
use crate::world::World;

/// For each second, the load as a multiple of what the ready pods can serve by this line of the capacity. A load without a ready pod is infinite.
pub fn load_by_line(world: &World, replay: &Replay, capacity: &Capacity, line: &Line) -> Vec<f64> {
    let mut demands = capacity.demands(world).into_iter();
    let Some((_, demand)) = demands.find(|(known, _)| *known == line) else {
        return Vec::new();
    };

    let mut multiples = Vec::new();
    for (time, pods) in replay.pods() {
        let limit = demand.limit(pods.ready.into());
        let multiple = |load: &f64| if *load > 0.0 { load / limit } else { 0.0 };

        let loads = demand.between(replay.carried(), pods.ready, time.start, time.end);
        multiples.extend(loads.iter().map(multiple));
    }
    multiples
}

/// The line in the unit of a report's `utilization_percent`; `None` if that shows another metric. `figures` are those of the autoscaler.
pub fn line_percent(
    world: &World,
    autoscaler: usize,
    figures: &Figures,
    line: &Line,
) -> Option<f64> {
    let autoscaler = &world.autoscalers[autoscaler];
    let shown = figures.worst()?.index;

    let metric = &autoscaler.policy.metrics[shown];
    let is_same = super::name(metric) == line.metric
        || metric
            .resource()
            .is_some_and(|resource| **resource == *line.metric);

    let mut demands = Demand::all(autoscaler, &world.workloads[autoscaler.target]).into_iter();
    let (_, demand) = demands.find(|(index, _)| *index == shown)?;
    (is_same && demand.whole > 0).then(|| float(line.per_pod_milli) * 100.0 / float(demand.whole))
}
