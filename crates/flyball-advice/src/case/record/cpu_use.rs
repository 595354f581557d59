//! The CPU usage of one container in steps of five minutes, without each pod's start and its first two ready minutes.

use flyball_sim::number::{float, index, integer, signed};

use crate::load::ALMOST_A_DAY;

/// The seconds of a step. Steps end at multiples of it, so that a run a minute later gives the same sizes.
pub const STEP_SECONDS: i64 = 300;

const WEEK_MINUTES: f64 = 7.0 * 1440.0;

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

impl CpuUse {
    /// The seconds from the beginning of its first step to the end of its last.
    pub(crate) fn seconds(&self) -> i64 {
        let ends = self.steps.first().zip(self.steps.last());
        ends.map_or(0, |(first, last)| last.end - first.end + STEP_SECONDS)
    }

    /// Whether its steps add up to a day.
    pub(crate) const fn has_a_day(&self) -> bool {
        signed(self.steps.len()) * STEP_SECONDS >= ALMOST_A_DAY
    }

    /// The highest use of a pod, if no more than so many `pods` had carried the load.
    pub(crate) fn highest(&self, pods: f64) -> f64 {
        self.steps
            .iter()
            .map(|step| step.busiest_of(pods))
            .fold(0.0, f64::max)
    }

    /// The same for the use that is exceeded for an hour a week.
    pub(crate) fn hourly_level(&self, pods: f64) -> f64 {
        self.quantile(1.0 - 60.0 / WEEK_MINUTES, |step| step.busiest_of(pods))
    }

    /// The minutes a week in which a pod uses more than so many cores.
    pub(crate) fn weekly_minutes_above(&self, cores: f64) -> f64 {
        let above = self
            .steps
            .iter()
            .filter(|step| step.busiest > cores)
            .count();
        WEEK_MINUTES * float(signed(above) * STEP_SECONDS) / float(self.seconds().max(1))
    }

    /// The busiest pod as a multiple of the mean one, at a high load.
    pub(crate) fn imbalance(&self) -> f64 {
        (self.quantile(0.99, |step| step.busiest) / self.quantile(0.99, |step| step.mean).max(1e-6))
            .max(1.0)
    }

    /// The highest use of all pods together in its last so many seconds.
    pub(crate) fn highest_total(&self, seconds: i64) -> f64 {
        let end = self.steps.last().map_or(0, |last| last.end);
        let steps = self.steps.iter().filter(|step| end - step.end < seconds);
        steps
            .map(|step| step.mean * step.replicas)
            .fold(0.0, f64::max)
    }

    /// Whether the workload always had the same number of replicas.
    pub(crate) fn has_constant_replicas(&self) -> bool {
        self.steps
            .windows(2)
            .all(|pair| (pair[0].replicas - pair[1].replicas).abs() < 0.5)
    }

    fn quantile(&self, part: f64, value: impl Fn(&UseStep) -> f64) -> f64 {
        let mut values: Vec<_> = self.steps.iter().map(value).collect();
        let Some(last) = values.len().checked_sub(1) else {
            return 0.0;
        };
        let rank = index(integer((part * float(signed(last))).ceil()));
        *values
            .select_nth_unstable_by(rank.min(last), f64::total_cmp)
            .1
    }
}

impl UseStep {
    fn busiest_of(&self, pods: f64) -> f64 {
        self.busiest * (self.replicas / pods).max(1.0)
    }
}
