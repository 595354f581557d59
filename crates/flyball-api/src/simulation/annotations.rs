//! The list of all annotations that begin with `flyball.dev/`. The options of an autoscaler are in [`crate::options::names`].

use jiff::tz::TimeZone;
use serde_json::{Map, Value};

use self::Purpose::{Advice, Experiment, Fact, Pods, Query, Written};
use super::values::{
    parse_counter, parse_failed_value, parse_fraction, parse_jobs_per_pod, parse_quantiles,
    parse_resized_cpu, parse_seconds, parse_stale_for, parse_start_time, parse_wait,
};
use crate::InputError;
use crate::autoscaling::annotations::decides;
use crate::metric_kind::age::{METRIC_DELAY, MetricAge};
use crate::metric_kind::kind::{METRIC_KIND, MetricKind};
use crate::options::names::{nearest, short};

/// How all their names begin.
pub const SIMULATION_PREFIX: &str = "flyball.dev/";

/// The date and time of second 0.
pub const START_TIME: &str = "flyball.dev/start-time";
/// A Prometheus counter of the finished jobs of a queue.
pub const FINISHED_JOBS: &str = "flyball.dev/finished-jobs";
/// The jobs that a pod runs at once.
pub const JOBS_PER_POD: &str = "flyball.dev/jobs-per-pod";
/// The jobs that a pod holds, including the running ones.
pub const PREFETCH: &str = "flyball.dev/prefetch";
/// The time that a job may wait.
pub const ACCEPTABLE_WAIT: &str = "flyball.dev/acceptable-wait";
/// The CPU request to which each pod is being resized. No node grants it.
pub const RESIZED_CPU: &str = "flyball.dev/resized-cpu";
/// How long a metric of the type Pods still has the last value of a deleted pod.
pub const STALE_FOR: &str = "flyball.dev/stale-for";
/// What a metric of the type External or Object reports while it can't be measured.
pub const FAILED_VALUE: &str = "flyball.dev/failed-value";
/// The share of a workload's pods in its largest zone.
pub const LARGEST_ZONE: &str = "flyball.dev/largest-zone";
/// On a workload or a namespace: the fields that advice leaves as they are.
pub const KEEP: &str = "flyball.dev/keep";
/// On the workload of a scenario: its disruption budgets and its zones, as JSON.
pub(crate) const AVAILABILITY: &str = "flyball.dev/availability";
/// On the workload of a scenario with a load in short form: overload and cost are means over the timings of the syncs.
pub const MEAN_OF_TIMINGS: &str = "flyball.dev/mean-of-timings";
/// On the ScaledObject of a bundle: the names of its HPA's external metrics, separated by spaces. They are made of fields that a bundle lacks.
pub const METRIC_NAMES: &str = "flyball.dev/metric-names";
/// In a scenario of the web UI: the kind and the name of the object that controls this one.
pub const CONTROLLED_BY: &str = "flyball.dev/controlled-by";

/// What an annotation is for. That decides on which object it is valid, and who reads it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// On an autoscaler: a fact about the real workload. Each simulation reads it.
    Fact,
    /// On an autoscaler: a query. Only `backtest` reads it, and it is never shared.
    Query,
    /// On an autoscaler: a situation to try. `backtest` ignores it, because it replays what has happened.
    Experiment,
    /// On a workload or its pod template: how its simulated pods behave.
    Pods,
    /// On a workload or a namespace: what its owners want of advice.
    Advice,
    /// Flyball writes it itself, on any object.
    Written,
}

/// One annotation of the list.
#[derive(Clone, Copy, Debug)]
pub struct SimulationAnnotation {
    /// Its whole name.
    pub name: &'static str,
    /// What it is for.
    pub purpose: Purpose,
    /// Says what to write if a value is invalid.
    pub check: fn(&str) -> Result<(), InputError>,
    /// Its link and its meaning in `docs/reference/annotations.md`, if it is there.
    pub reference: Option<[&'static str; 2]>,
}

const LOADS: &str = "../test-cluster.md#load-a-custom-or-external-metric";
const ODD_PODS: &str = "../test-cluster.md#slow-and-failing-pods";
const QUEUES: &str = "../queue-advice.md#check-all-queues";

/// All of them, in the order of the reference.
#[rustfmt::skip]
pub const SIMULATION_ANNOTATIONS: &[SimulationAnnotation] = &[
    entry("flyball.dev/load", Pods, check_json)
        .documented(LOADS, "its load, as JSON"),
    entry("flyball.dev/scrape", Pods, check_json)
        .documented(LOADS, "the delay and averaging of its metrics, as JSON"),
    entry("flyball.dev/ready-seconds", Pods, check_readiness)
        .documented(ODD_PODS, "the time until a pod is ready"),
    entry("flyball.dev/odd-pods", Pods, check_json)
        .documented(ODD_PODS, "its hot, slow or failing pods, as JSON"),
    entry("flyball.dev/load-change-second", Pods, check_number)
        .documented("simulation-inputs.md#when-the-syncs-fall", "the second that should fall halfway between two syncs"),
    entry(LARGEST_ZONE, Pods, |text| parse_fraction(text).map(drop))
        .documented("advice.md#a-lower-minimum", "the share of its pods in the largest zone, such as 1/2"),
    entry(KEEP, Advice, |text| require(!text.trim().is_empty(), "write all, or paths such as requests.cpu,spec.minReplicas"))
        .documented("../backtest.md#leave-a-workload-alone", "the fields that advice leaves as they are, or all; also on a namespace"),
    entry(START_TIME, Experiment, |text| parse_start_time(text, TimeZone::UTC).map(drop))
        .documented("../options.md#schedule", "the date and time at which the simulation starts"),
    entry(METRIC_KIND, Fact, check_metric_kinds)
        .documented("advice.md#loads-and-backlogs", "whether its metrics are loads or backlogs, and which jobs a backlog counts"),
    entry(METRIC_DELAY, Fact, |text| MetricAge::parse(text).map(drop))
        .documented("simulation-inputs.md#what-is-assumed", "how old the values of its custom and external metrics are, such as interval=1m,lag=2m"),
    entry(FINISHED_JOBS, Query, |text| parse_counter(text).map(drop))
        .documented(QUEUES, "a Prometheus counter of its queue's finished jobs"),
    entry(JOBS_PER_POD, Fact, |text| parse_jobs_per_pod(text).map(drop))
        .documented(QUEUES, "the jobs that a pod runs at once"),
    entry(PREFETCH, Fact, |text| parse_jobs_per_pod(text).map(drop))
        .documented(QUEUES, "the jobs that a pod holds, including the running ones"),
    entry(ACCEPTABLE_WAIT, Fact, |text| parse_wait(text).map(drop))
        .documented(QUEUES, "how long a job may wait"),
    entry(RESIZED_CPU, Experiment, |text| parse_resized_cpu(text).map(drop))
        .documented("safer-rules.md#divide-by-granted-request", "a CPU request that the pods wait for"),
    entry(STALE_FOR, Experiment, |text| parse_stale_for(text).map(drop))
        .documented("safer-rules.md#drop-extraneous-samples", "how long the value of a deleted pod stays"),
    entry(FAILED_VALUE, Experiment, |text| parse_failed_value(text).map(drop))
        .documented("safer-rules.md#reject-negative-values", "what a metric reports while it can't be measured"),

    // `flyball-workloads` explains these in `pod_life.rs`.
    entry("flyball.dev/pending-seconds", Pods, |text| parse_quantiles(text).map(drop)),
    entry("flyball.dev/start-seconds", Pods, |text| parse_quantiles(text).map(drop)),
    entry("flyball.dev/termination-seconds", Pods, |text| parse_seconds(text).map(drop)),
    entry("flyball.dev/place-seconds", Pods, |text| parse_seconds(text).map(drop)),
    entry("flyball.dev/places", Pods, check_number),
    entry("flyball.dev/seed", Pods, check_number),
    entry("flyball.dev/phase", Pods, check_phase),

    written("flyball.dev/release"),
    written("flyball.dev/keda"),
    written("flyball.dev/assist"),
    written("flyball.dev/number"),
    written("flyball.dev/placed"),
    written("flyball.dev/unknown"),
    written(AVAILABILITY),
    written(MEAN_OF_TIMINGS),
    written(METRIC_NAMES),
    written(CONTROLLED_BY),
];

const fn entry(
    name: &'static str,
    purpose: Purpose,
    check: fn(&str) -> Result<(), InputError>,
) -> SimulationAnnotation {
    SimulationAnnotation {
        name,
        purpose,
        check,
        reference: None,
    }
}

const fn written(name: &'static str) -> SimulationAnnotation {
    entry(name, Written, |_| Ok(()))
}

impl Purpose {
    /// Whether users set such an annotation on an HPA or a ScaledObject.
    pub const fn is_for_autoscaler(self) -> bool {
        matches!(self, Fact | Query | Experiment)
    }

    /// Whether such an annotation of an autoscaler goes into its scenario and its bundle.
    pub const fn is_simulated(self) -> bool {
        matches!(self, Fact | Experiment)
    }

    /// Whether a backtest reads it.
    pub const fn is_backtested(self) -> bool {
        matches!(self, Fact | Query)
    }
}

impl SimulationAnnotation {
    /// The entry with this whole name.
    pub fn named(name: &str) -> Option<&'static Self> {
        SIMULATION_ANNOTATIONS.iter().find(|one| one.name == name)
    }

    /// The name that was probably meant in place of an unknown one.
    pub fn meant(unknown: &str) -> Option<&'static str> {
        let of_users = SIMULATION_ANNOTATIONS
            .iter()
            .filter(|one| one.purpose != Written);
        nearest(short(unknown), of_users.map(|one| one.name))
    }

    const fn documented(mut self, link: &'static str, meaning: &'static str) -> Self {
        self.reference = Some([link, meaning]);
        self
    }
}

/// The annotations of an autoscaler that decide its replicas, and those of the list whose purpose `is_wanted`. An unquoted number in
/// one of the list becomes a text.
pub fn annotations_for(autoscaler: &Value, is_wanted: fn(Purpose) -> bool) -> Map<String, Value> {
    let read = |(name, value): (&String, &Value)| {
        let is_listed = SimulationAnnotation::named(name).is_some_and(|one| is_wanted(one.purpose));
        let value = match value {
            Value::Number(number) if is_listed => number.to_string().into(),
            _ if is_listed || decides(name) => value.clone(),
            _ => return None,
        };
        Some((name.clone(), value))
    };

    let all = autoscaler["metadata"]["annotations"].as_object();
    all.into_iter().flatten().filter_map(read).collect()
}

fn check_metric_kinds(text: &str) -> Result<(), InputError> {
    let mut entries = text.split(',');
    require(
        entries.all(|entry| MetricKind::parse_entry(entry).is_some()),
        "write load, backlog, waiting, running or waiting+running, or METRIC=load for one metric",
    )
}

/// The embedded API server checks the fields.
fn check_json(text: &str) -> Result<(), InputError> {
    let value = serde_json::from_str::<Value>(text);
    require(
        value.is_ok_and(|it| it.is_object() || it.is_array()),
        "write JSON, with double quotes around each name",
    )
}

fn check_readiness(text: &str) -> Result<(), InputError> {
    require(
        text == "never" || parse_quantiles(text).is_ok(),
        "write seconds, such as 30 or 20..35..180, or never",
    )
}

fn check_number(text: &str) -> Result<(), InputError> {
    require(text.trim().parse::<u64>().is_ok(), "write a whole number")
}

fn check_phase(text: &str) -> Result<(), InputError> {
    require(
        ["Pending", "Failed", "Succeeded"].contains(&text),
        "write Pending, Failed or Succeeded",
    )
}

fn require(is_valid: bool, advice: &str) -> Result<(), InputError> {
    if is_valid { Ok(()) } else { Err(advice.into()) }
}
