//! The CPU usage of one container in steps of five minutes, without each pod's start and its first two ready minutes.

/// The seconds of a step. Steps end at multiples of it, so that a run a minute later gives the same sizes.
pub const STEP_SECONDS: i64 = 300;

/// The steps that have any usage, from the oldest.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CpuUse {
    /// There is at least one.
    pub steps: Vec<UseStep>,
}

/// Five minutes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct UseStep {
    /// Its end in Unix seconds.
    pub end: i64,
    /// The mean cores of the container in the pod where that mean is highest.
    pub busiest: f64,
    /// The same for the mean pod.
    pub mean: f64,
    /// The replicas that the workload should have had. Unlike its pods, they don't rise during a rollout.
    pub replicas: f64,
}
