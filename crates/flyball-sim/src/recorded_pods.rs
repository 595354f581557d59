//! The pods of a recording, with which a run can be compared.

use flyball_workloads::load::curve::{MILLI, Nano};

use crate::Second;
use crate::number::float;

/// A value at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// Milliseconds.
    pub at_ms: i64,
    /// The load.
    pub value: Nano,
}

/// What a file with replica counts shows about the pods. The times are those of its load.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedPods {
    /// What an average pod has used.
    pub usage: Vec<Sample>,
    /// `None` if a simulation can't be compared with them.
    pub replicas: Option<Vec<Sample>>,
}

impl RecordedPods {
    /// All samples, so that their times can be changed together.
    pub fn samples(&mut self) -> impl Iterator<Item = &mut Sample> {
        self.usage
            .iter_mut()
            .chain(self.replicas.iter_mut().flatten())
    }
}

/// Returns the last value until this time, or else the first.
pub fn value_at(samples: &[Sample], at_ms: i64) -> Nano {
    let after = samples.partition_point(|sample| sample.at_ms <= at_ms);
    samples
        .get(after.saturating_sub(1))
        .map_or(0, |sample| sample.value)
}

/// Whether a replica count is within one pod or 10% of the recorded one.
pub fn is_near(replicas: f64, recorded: f64) -> bool {
    (replicas - recorded).abs() <= (recorded / 10.0).max(1.0)
}

/// Simulated replicas next to recorded ones, over all seconds that both have.
#[derive(Clone, Copy, Debug, Default)]
pub struct Agreement {
    /// The number of those seconds.
    pub seconds: i64,
    /// The seconds in which both are [near](is_near).
    pub near: i64,
    /// The pod-seconds of the simulation.
    pub simulated_sum: f64,
    /// The pod-seconds of the recording.
    pub recorded_sum: f64,
    /// The highest recorded replica count.
    pub recorded_peak: f64,
}

impl Agreement {
    /// `sizes` are those of a replay that lasts up to second `end`.
    pub fn of(sizes: &[(Second, i32)], recorded: &[Sample], end: Second) -> Self {
        let last_ms = recorded.last().map_or(-1, |last| last.at_ms);

        let mut all = Self::default();
        for second in (0..=end).take_while(|at| i64::from(*at) * 1000 <= last_ms) {
            let simulated = f64::from(sizes[sizes.partition_point(|(at, _)| *at <= second) - 1].1);
            let milli = value_at(recorded, i64::from(second) * 1000) / MILLI;
            let real = i64::try_from(milli).map_or(f64::MAX, float) / 1000.0;

            all.seconds += 1;
            all.near += i64::from(is_near(simulated, real));
            all.simulated_sum += simulated;
            all.recorded_sum += real;
            all.recorded_peak = real.max(all.recorded_peak);
        }
        all
    }
}
