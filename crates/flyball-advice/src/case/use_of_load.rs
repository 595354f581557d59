//! Derives the CPU use of the main container from the load, for an input without single pods, such as a CSV file.

use flyball_manifest::scaled_workload::Input;
use flyball_sim::demand::Demand;
use flyball_sim::number::{float, index, second, signed};

use super::Case;
use super::record::cpu_use::{CpuUse, STEP_SECONDS, UseStep};

impl Case {
    /// The case with that use, unless it has a recorded one. Today's minimum of pods shares the load evenly.
    pub(super) fn with_use_of_load(mut self) -> Self {
        let demand = Demand::of_resource("cpu", self.simulated_target(&self.unchanged));
        let Some(demand) =
            demand.filter(|_| self.main_record().cpu == Input::Absent && self.has_cpu_usage())
        else {
            return self;
        };

        let pods = self.unchanged.minimum().max(1);
        let end = self.loads().first().0.end + 1;
        let steps = (0..end).step_by(index(STEP_SECONDS)).map(|from| {
            let loads = demand.between(None, pods, from, end.min(from + second(STEP_SECONDS)));
            let milli = loads.iter().sum::<f64>() / float(signed(loads.len().max(1)));
            let cores = milli / 1000.0 * self.record.main_share.unwrap_or(1.0) / f64::from(pods);
            UseStep {
                end: i64::from(from) + STEP_SECONDS,
                busiest: cores,
                mean: cores,
                replicas: pods.into(),
            }
        });

        let cpu = Input::Read(CpuUse {
            steps: steps.collect(),
        });
        self.record
            .containers
            .entry(self.unchanged.main().name.clone())
            .or_default()
            .cpu = cpu;
        self
    }
}
