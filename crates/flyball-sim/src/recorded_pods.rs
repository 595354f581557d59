//! The pods of a recording, with which a run can be compared.

use flyball_workloads::load::curve::Nano;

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
