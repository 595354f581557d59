//! Whether a record of CPU usage can show that a lower minimum is safe.

use flyball_api::json::items;
use flyball_workloads::load::curve::{Nano, UNIT};
use serde_json::Value;

use crate::loads::replicas::{RecordedPods, value_at};

/// Samples are at most a minute apart, give or take the jitter of a scrape. With means of five minutes, a quarter of the lower minimums
/// did harm in a later week.
const STEP_SECONDS_MAX: f64 = 66.0;
/// The part of the time that may have longer gaps.
const GAPS_MAX: f64 = 0.05;

const DAY_MINUTES: i64 = 1440;

/// What is known about a record besides its length.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CpuRecord {
    /// Nothing speaks against it.
    Fine,
    /// Its samples are too far apart.
    Coarse,
    /// Each sample is a mean over several scrapes.
    Smoothed,
    /// A part of it has a higher minimum than today's.
    MinimumLowered,
}

impl CpuRecord {
    /// That of samples which are so many seconds apart.
    pub fn of_step(seconds: f64) -> Self {
        if seconds <= STEP_SECONDS_MAX {
            Self::Fine
        } else {
            Self::Coarse
        }
    }

    /// That of a workload in a scenario. Its file may also show the `pods`.
    pub fn of_workload(workload: &Value, pods: Option<&RecordedPods>) -> Self {
        let points = items(&workload["load"]["cpu"]["points"]);
        let times: Vec<_> = points.filter_map(|point| point[0].as_f64()).collect();
        let steps = times.windows(2).map(|pair| pair[1] - pair[0]);

        let gaps: f64 = steps.clone().filter(|it| *it > STEP_SECONDS_MAX).sum();
        let minimum = workload["hpa"]["spec"]["minReplicas"].as_i64();
        if gaps >= GAPS_MAX * steps.sum::<f64>() {
            Self::Coarse
        } else if pods.zip(minimum).is_some_and(had_higher_minimum) {
            Self::MinimumLowered
        } else {
            Self::Fine
        }
    }

    /// Why it allows no lower minimum, and what would.
    pub(super) const fn obstacle(self) -> Option<&'static str> {
        match self {
            Self::Fine => None,
            Self::Coarse => Some("that needs a sample of the CPU usage at least every minute"),
            Self::Smoothed => Some(
                "the replay only fits with averaged CPU usage, which hides peaks; it needs the timestamps of cAdvisor's own samples",
            ),
            Self::MinimumLowered => Some(
                "the minimum was higher during the recorded time; wait until you have a whole week with today's",
            ),
        }
    }
}

/// Whether the replicas of the first day have mostly rested on a floor above the minimum.
fn had_higher_minimum((pods, minimum): (&RecordedPods, i64)) -> bool {
    let Some(replicas) = &pods.replicas else {
        return false;
    };

    let day = (0..DAY_MINUTES).map(|minute| value_at(replicas, minute * 60_000));
    let floor = day.clone().min().unwrap_or_default();
    let resting = day.filter(|pods| *pods == floor).map(|_| 1).sum::<i64>();

    floor > Nano::from(minimum) * UNIT && 2 * resting > DAY_MINUTES
}
