//! What is known about the past of a service besides its load. It judges nothing.

pub mod container;
pub mod cpu_use;
pub mod cuts;
pub mod memory;

use std::collections::BTreeMap;

use flyball_api::json::items;
use flyball_manifest::scaled_workload::Input;
use flyball_manifest::scaled_workload::platform::Platform;
use flyball_sim::number::float;
use flyball_sim::recorded_pods::{RecordedPods, value_at};
use flyball_workloads::load::curve::{Nano, UNIT};
use serde_json::Value;

use self::container::ContainerRecord;
use self::cuts::Cut;
use crate::load_facts::LoadFacts;

/// Samples are at most a minute apart, give or take the jitter of a scrape. With means of five minutes, a quarter of the lower minimums
/// did harm in a later week.
const STEP_SECONDS_MAX: f64 = 66.0;
/// The part of the time that may have longer gaps.
const GAPS_MAX: f64 = 0.05;

const DAY_MINUTES: i64 = 1440;

static UNRECORDED_CONTAINER: ContainerRecord = ContainerRecord {
    cpu: Input::Absent,
    memory: Input::Absent,
    peak_without_cache: Input::Absent,
    oom_kills: Input::Absent,
    start: Input::Absent,
};

/// By default, it has nothing but fine samples of CPU usage.
#[derive(Clone, Debug, Default)]
pub struct Record {
    /// How well it shows peaks of the CPU usage.
    pub cpu: CpuRecord,
    /// Whether a request or a bound has changed in its last week.
    pub was_changed: bool,
    /// Whether the pods were often throttled, or have CPU limits whose effect is not recorded.
    pub may_be_throttled: bool,
    /// The times for which it has no usage.
    pub gaps: Vec<RecordGap>,
    /// Why the recorded replicas speak against the simulation.
    pub contradiction: Option<String>,
    /// Each container of the pods, by its name.
    pub containers: BTreeMap<String, ContainerRecord>,
    /// Whether a replay of today's autoscaler has other replicas than the record. Only rules without a replay can then allow a change.
    pub is_misfit: bool,
    /// The mean number of pods, if no replay explains it: something else scales the workload, or the replay is a misfit.
    pub unexplained_pods: Option<f64>,
    /// The values that were lowered before.
    pub cuts: Vec<Cut>,
    /// The platform of the nodes that the series name.
    pub platform: Input<Option<Platform>>,
    /// The main container's part of the recorded CPU usage, from 0 to 1.
    pub main_share: Option<f64>,
}

/// A time without recorded usage. Monitoring tends to fail under load, so it is no random sample.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordGap {
    /// Its start in Unix seconds.
    pub start: i64,
    /// Its length.
    pub seconds: i64,
    /// Whether it or its edges had more replicas than any time with recorded usage.
    pub is_busiest: bool,
}

/// How a container has started.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StartRecord {
    /// The time until its pod was ready.
    pub seconds: f64,
    /// The CPU time that it used until then.
    pub cpu_seconds: f64,
    /// The cores that it used in the next two minutes, beyond those for its load.
    pub warm_up_cores: f64,
}

impl StartRecord {
    /// The seconds of a start that gets so many thousandths of a core.
    pub(crate) fn seconds_with(self, milli: i64) -> f64 {
        self.seconds
            .max(self.cpu_seconds * 1000.0 / float(milli.max(1)))
    }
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

impl Record {
    /// The past of the container with this name.
    pub(crate) fn container(&self, name: &str) -> &ContainerRecord {
        self.containers.get(name).unwrap_or(&UNRECORDED_CONTAINER)
    }

    pub(super) fn of_scenario(workload: &Value, facts: &LoadFacts) -> Self {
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
            contradiction: facts.contradiction.clone(),
            was_changed: facts
                .pods
                .as_deref()
                .zip(minimum)
                .is_some_and(had_higher_minimum),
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
