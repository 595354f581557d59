//! What is known about the past of a service besides its load, and whether that can show that a lower minimum is safe.

use flyball_api::json::items;
use flyball_sim::recorded_pods::{RecordedPods, value_at};
use flyball_workloads::load::curve::{Nano, UNIT};
use serde_json::Value;

use super::memory::MemoryRecord;
use super::spread::SpreadRecord;
use super::start::StartRecord;

/// Samples are at most a minute apart, give or take the jitter of a scrape. With means of five minutes, a quarter of the lower minimums
/// did harm in a later week.
const STEP_SECONDS_MAX: f64 = 66.0;
/// The part of the time that may have longer gaps.
const GAPS_MAX: f64 = 0.05;

const DAY_MINUTES: i64 = 1440;

/// By default, it has nothing but fine samples of CPU usage.
#[derive(Clone, Debug, Default)]
pub struct Record {
    /// How well it shows peaks of the CPU usage.
    pub cpu: CpuRecord,
    /// Whether a request or a bound has changed in its last week.
    pub was_changed: bool,
    /// The working sets.
    pub memory: Reading<MemoryRecord>,
    /// How pods have started.
    pub start: Reading<StartRecord>,
    /// What the load of a replay leaves out.
    pub spread: Reading<SpreadRecord>,
    /// The main container's part of the recorded CPU usage, from 0 to 1.
    pub main_share: Option<f64>,
}

/// One part of a record.
#[derive(Clone, Debug, Default)]
pub enum Reading<T> {
    /// The input has no such thing. The answer names what was not checked.
    #[default]
    Absent,
    /// It may exist, but can't be read. What needs it stays.
    Failed,
    /// It was read.
    Read(T),
}

/// The samples of CPU usage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CpuRecord {
    /// Nothing speaks against them.
    #[default]
    Fine,
    /// They are too far apart.
    Coarse,
    /// Each is a mean over several scrapes.
    Smoothed,
}

impl<T> Reading<T> {
    pub(super) const fn read(&self) -> Option<&T> {
        match self {
            Self::Read(it) => Some(it),
            Self::Absent | Self::Failed => None,
        }
    }
}

impl Record {
    pub(super) fn of_scenario(workload: &Value, pods: Option<&RecordedPods>) -> Self {
        let points = items(&workload["load"]["cpu"]["points"]);
        let times: Vec<_> = points.filter_map(|point| point[0].as_f64()).collect();
        let steps = times.windows(2).map(|pair| pair[1] - pair[0]);

        let gaps: f64 = steps.clone().filter(|it| *it > STEP_SECONDS_MAX).sum();
        let minimum = workload["hpa"]["spec"]["minReplicas"].as_i64();
        Self {
            cpu: if gaps >= GAPS_MAX * steps.sum::<f64>() {
                CpuRecord::Coarse
            } else {
                CpuRecord::Fine
            },
            was_changed: pods.zip(minimum).is_some_and(had_higher_minimum),
            ..Self::default()
        }
    }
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

    /// Why it allows no lower minimum, and what would.
    pub(super) const fn obstacle(self) -> Option<&'static str> {
        match self {
            Self::Fine => None,
            Self::Coarse => {
                Some("a lower one needs a sample of the CPU usage at least every minute")
            }
            Self::Smoothed => Some(
                "the replay only fits with averaged CPU usage, which hides peaks; it needs the timestamps of cAdvisor's own samples",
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
