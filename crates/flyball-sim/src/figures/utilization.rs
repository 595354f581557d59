//! The load of the ready pods relative to the target for each second, for charts and percentiles.
//! Sums over a run are computed during the run (`figures`).

use crate::Second;
use crate::demand::Demand;
use crate::number::{float, index};
use crate::recording::Recording;
use crate::world::World;

/// The utilization for each second, in percent of the pods' requests, or of the target if that is
/// not a utilization.
pub struct Utilization {
    percent: Vec<Option<f64>>,
    sorted: Vec<f64>,
    /// The target, in the same unit.
    pub target_percent: Option<f64>,
}

impl Utilization {
    /// The utilization for one metric of an autoscaler in a run.
    pub fn of(world: &World, recording: &Recording, autoscaler: usize, metric: usize) -> Self {
        let autoscaler = &world.autoscalers[autoscaler];
        let target = autoscaler.target;
        let demands = Demand::all(autoscaler, &world.workloads[target]);
        let demand = demands.into_iter().find(|(index, _)| *index == metric);
        let demand = demand.map(|(_, demand)| demand);

        let mut percent = Vec::new();
        for (span, pods) in &recording.pods[target] {
            let whole = demand
                .as_ref()
                .filter(|_| pods.ready > 0)
                .map_or(0, |demand| demand.whole * demand.sharers(pods.ready.into()));
            let Some(demand) = demand.as_ref().filter(|_| whole > 0) else {
                percent.extend(span.clone().map(|_| None));
                continue;
            };
            let carried = recording.carried[target].as_ref();
            let loads = demand.between(carried, pods.ready, span.start, span.end);
            percent.extend(loads.iter().map(|load| Some(load * 100.0 / float(whole))));
        }

        let mut sorted: Vec<f64> = percent.iter().flatten().copied().collect();
        sorted.sort_by(f64::total_cmp);
        Self {
            percent,
            sorted,
            target_percent: demand.map(|demand| float(demand.allowed) / float(demand.whole)),
        }
    }

    /// The value that was not exceeded in `hundredths` percent of the seconds.
    pub fn percentile(&self, hundredths: usize) -> Option<f64> {
        let rank = (self.sorted.len() * hundredths).div_ceil(100).max(1);
        self.sorted.get(rank - 1).copied()
    }

    /// The highest value in each `step` seconds.
    pub fn series(&self, step: Second) -> Vec<Option<f64>> {
        let steps = self.percent.chunks(index(step));
        let most = |seconds: &[Option<f64>]| seconds.iter().flatten().copied().reduce(f64::max);
        steps
            .map(|seconds| most(seconds).map(|most| (most * 100.0).round() / 100.0))
            .collect()
    }
}
