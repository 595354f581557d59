//! A run as data: the output of `flyball simulate -o json`, from which the text and the panel are
//! made. They only display these values and compute none.

pub mod rated;
mod summary;
mod sync;

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_core::final_reason::FinalReason;
use flyball_core::metric::{Metric, Source};
use flyball_core::step::Hold;
use flyball_sim::Second;
use flyball_sim::figures;
use flyball_sim::figures::Figures;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::usage::mean::mean_usage;
use flyball_sim::figures::utilization::Utilization;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::number::float;
use flyball_sim::recording::Recording;
use flyball_sim::run::{Pods, Replay};
use flyball_sim::timing::has_means;
use flyball_sim::world::{Workload, World};
use serde::Serialize;

use crate::output::budget::Budget;

pub use sync::SyncReport;
use sync::Syncs;

/// The version of this format. Later releases may add fields to a version, but don't change or
/// remove any.
pub(crate) const SCHEMA: u32 = 1;

/// The highest number of values in one series: more than a screen has columns.
const SERIES_MAX: Second = 2000;

/// One run.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    /// The version of the format: [`SCHEMA`].
    pub schema: u32,
    /// The last second of the run.
    pub seconds: Second,
    /// Seconds between two values of a series.
    pub step_seconds: Second,
    /// The Kubernetes version whose arithmetic was used.
    pub profile: &'static str,
    /// The workloads.
    pub workloads: Vec<WorkloadReport>,
    /// The autoscalers.
    pub autoscalers: Vec<AutoscalerReport>,
}

/// One workload.
#[derive(Clone, Debug, Serialize)]
pub struct WorkloadReport {
    /// Its name.
    pub name: String,
    /// The demand in thousandths, by resource or metric. Each value is the highest in
    /// `step_seconds`.
    pub demand_milli: BTreeMap<String, Vec<i64>>,
    /// What a pod requests of these resources, in thousandths.
    pub request_milli: BTreeMap<String, i64>,
    /// Its pods. Each entry is valid until the next one.
    pub pods: Vec<PodsReport>,
}

/// The pods from one second on.
#[derive(Clone, Debug, Serialize)]
pub struct PodsReport {
    /// The second.
    pub at: Second,
    /// The number of pods in each state.
    #[serde(flatten)]
    pub pods: Pods,
    /// Pods whose containers don't run yet.
    pub pending: i32,
    /// The sum of the ready pods' requests, by resource, in thousandths.
    pub capacity_milli: BTreeMap<String, i64>,
}

/// One autoscaler.
#[derive(Clone, Debug, Serialize)]
pub struct AutoscalerReport {
    /// Its name.
    pub name: String,
    /// The index of the workload that it scales.
    pub workload: usize,
    /// Seconds between two syncs.
    pub period_seconds: Second,
    /// `minReplicas`.
    pub replicas_min: i32,
    /// `maxReplicas`.
    pub replicas_max: i32,
    /// What happened, in one sentence.
    pub summary: String,
    /// The name, in the workload's load, of the metric with the highest load relative to its
    /// target; absent for metrics of objects.
    pub load: Option<String>,
    /// The results for each metric.
    pub metrics: Vec<MetricReport>,
    /// Whether the autoscaler has `spec.behavior`. Otherwise only the controller's flags apply.
    pub has_behavior: bool,
    /// The results.
    pub figures: FiguresReport,
    /// The load per ready pod, in percent of its request. Each value is the highest in
    /// `step_seconds`; null if no pod was ready.
    pub utilization_percent: Vec<Option<f64>>,
    /// The target in the same unit.
    pub target_percent: Option<f64>,
    /// The time from a rise in load until new pods take it.
    pub budget: Budget,
    /// The range around the target, in percent, in which the autoscaler does not scale, as of the
    /// first sync.
    pub band_percent: Option<[f64; 2]>,
    /// The syncs.
    pub syncs: Vec<SyncReport>,
}

/// The results for one metric.
#[derive(Clone, Debug, Serialize)]
pub struct MetricReport {
    /// Its name.
    pub name: String,
    /// Seconds in which the load per ready pod was above its target.
    pub seconds_above_target: i64,
    /// The highest load per ready pod, in percent of its request or target.
    pub peak_percent: f64,
    /// The target in the same unit.
    pub target_percent: f64,
}

/// The results as in [`Figures`], with percentiles of the utilization.
#[derive(Clone, Debug, Serialize)]
pub struct FiguresReport {
    /// Seconds in which the load per ready pod was above the target of at least one metric.
    pub seconds_above_target: i64,
    /// The highest load per ready pod, in percent of its request.
    pub peak_percent: f64,
    /// The load per ready pod that was not exceeded in 50% of the seconds.
    pub median_percent: Option<f64>,
    /// The load per ready pod that was not exceeded in 95% of the seconds.
    pub p95_percent: Option<f64>,
    /// The number of pods, summed over all seconds.
    pub pod_seconds: i64,
    /// Demand for cpu that the ready pods could not serve, in core-seconds.
    pub unserved_core_seconds: f64,
    /// Syncs that changed the replica count.
    pub scaling_actions: i64,
    /// Changes that reversed the previous one within ten minutes.
    pub flaps: i64,
    /// The longest time from when the load went above a target until the autoscaler scaled up.
    pub reaction_seconds: Second,
    /// The highest replica count.
    pub max_replicas: i32,
    /// The replica count at the end.
    pub final_replicas: i32,
    /// The number of syncs that did not scale, by reason.
    pub holds: BTreeMap<&'static str, i64>,
}

impl Report {
    /// The report of a run.
    pub fn of(world: &World, recording: &Recording) -> Self {
        let syncs = recording
            .syncs
            .iter()
            .zip(&world.autoscalers)
            .map(|(all, autoscaler)| {
                let mut syncs = Syncs::default();
                for decided in all {
                    syncs.push(decided, autoscaler);
                }
                syncs
            });
        Self::with_syncs(world, recording, syncs.collect(), &assumed(world)).0
    }

    /// Runs a world. This needs much less memory than [`Report::of`] a recording, which has every
    /// step of every decision.
    pub fn run(world: &World) -> Self {
        Self::run_with(world, &assumed(world)).0
    }

    /// Runs a world, and also returns overload and cost for each autoscaler, measured against its
    /// capacity.
    fn run_with(world: &World, capacities: &[Capacity]) -> (Self, Vec<Usage>) {
        let mut syncs = vec![Syncs::default(); world.autoscalers.len()];
        let recording = Recording::without_syncs(world, &mut |autoscaler, decided| {
            syncs[autoscaler].push(&decided, &world.autoscalers[autoscaler]);
        });
        Self::with_syncs(world, &recording, syncs, capacities)
    }

    fn with_syncs(
        world: &World,
        recording: &Recording,
        syncs: Vec<Syncs>,
        capacities: &[Capacity],
    ) -> (Self, Vec<Usage>) {
        let usages = syncs.iter().zip(capacities).enumerate();
        let usages = usages.map(|(index, (syncs, capacity))| {
            if has_means(world) {
                return mean_usage(world, index, capacity);
            }

            let sizes = syncs
                .reports
                .iter()
                .map(|sync| (sync.at, sync.from, sync.to));
            let replay = Replay::of_syncs(world, recording, index, sizes);
            replay.usage(world, capacity, 0..world.end + 1)
        });
        let usages: Vec<_> = usages.collect();

        let step_seconds = (world.end / SERIES_MAX).max(1);
        let profile = world
            .autoscalers
            .first()
            .map_or("upstream", |first| first.policy.settings.profile_name());
        let workloads = world.workloads.iter().zip(&recording.pods);

        let report = Self {
            schema: SCHEMA,
            seconds: world.end,
            step_seconds,
            profile,
            workloads: workloads
                .map(|(workload, pods)| WorkloadReport::of(workload, pods, world.end, step_seconds))
                .collect(),
            autoscalers: syncs
                .into_iter()
                .enumerate()
                .map(|(index, syncs)| {
                    autoscaler(world, recording, index, &usages[index], syncs, step_seconds)
                })
                .collect(),
        };
        (report, usages)
    }
}

/// The capacities if the user says nothing about them.
fn assumed(world: &World) -> Vec<Capacity> {
    let capacity = |index| Capacity::assumed(world, index, &Yardstick::default());
    (0..world.autoscalers.len()).map(capacity).collect()
}

impl WorkloadReport {
    fn of(workload: &Workload, pods: &[(Range<Second>, Pods)], end: Second, step: Second) -> Self {
        let request_milli = requests(workload);
        let capacity = |pods: &Pods| {
            let each = request_milli.iter();
            let ready = i64::from(pods.ready);
            each.map(|(resource, request)| (resource.clone(), request * ready))
                .collect()
        };
        let spans = pods.iter().map(|(span, pods)| PodsReport {
            at: span.start,
            pods: *pods,
            pending: pods.existing - pods.ready - pods.starting,
            capacity_milli: capacity(pods),
        });

        Self {
            name: workload.name.to_string(),
            demand_milli: workload.loads.peaks(end, step),
            pods: spans.collect(),
            request_milli,
        }
    }
}

fn autoscaler(
    world: &World,
    recording: &Recording,
    index: usize,
    usage: &Usage,
    syncs: Syncs,
    step_seconds: Second,
) -> AutoscalerReport {
    let autoscaler = &world.autoscalers[index];
    let policy = &autoscaler.policy;
    let figures = &recording.figures[index];

    let worst = figures.worst().map_or(0, |worst| worst.index);
    let utilization = Utilization::of(world, recording, index, worst);
    let band = syncs.reports.iter().find_map(|sync| sync.band);
    let edges = |target| band.map(|band| band.map(|edge| tenths(edge.0 * target)));
    let name = |index: usize| {
        let metric = policy.metrics.get(index);
        metric.map_or_else(String::new, |metric| figures::name(metric))
    };

    AutoscalerReport {
        summary: summary::sentence(world, index, figures, usage, &syncs),
        metrics: figures
            .metrics
            .iter()
            .map(|metric| MetricReport {
                name: name(metric.index),
                seconds_above_target: metric.seconds_above_target,
                peak_percent: tenths(metric.peak_percent),
                target_percent: tenths(metric.target_percent),
            })
            .collect(),
        name: policy.target.autoscaler.to_string(),
        workload: autoscaler.target,
        period_seconds: autoscaler.period,
        replicas_min: policy.min(),
        replicas_max: policy.replicas_max,
        load: policy.metrics.get(worst).and_then(|metric| load(metric)),
        has_behavior: policy.behavior.is_some(),
        figures: FiguresReport::of(figures, &utilization, &syncs.reports),
        target_percent: utilization.target_percent,
        utilization_percent: utilization.series(step_seconds),
        budget: Budget::of(world, index),
        band_percent: utilization.target_percent.and_then(edges),
        syncs: syncs.reports,
    }
}

fn load(metric: &Metric) -> Option<String> {
    let (Source::Resource { resource: name }
    | Source::ContainerResource { resource: name, .. }
    | Source::Pods { name }
    | Source::External { name, .. }) = &metric.source
    else {
        return None;
    };
    Some(name.to_string())
}

fn requests(workload: &Workload) -> BTreeMap<String, i64> {
    let of = |resource: &str| {
        let request = workload.requests.of(
            &resource.into(),
            None,
            flyball_core::request::PodLevel::Honoured,
        );
        Some((resource.to_owned(), request.ok()?))
    };
    ["cpu", "memory"].into_iter().filter_map(of).collect()
}

impl FiguresReport {
    fn of(figures: &Figures, utilization: &Utilization, syncs: &[SyncReport]) -> Self {
        Self {
            seconds_above_target: figures.seconds_above_target,
            peak_percent: tenths(figures.peak_percent),
            median_percent: utilization.percentile(50).map(tenths),
            p95_percent: utilization.percentile(95).map(tenths),
            pod_seconds: figures.pod_seconds,
            unserved_core_seconds: float(figures.unserved_milli) / 1000.0,
            scaling_actions: figures.actions,
            flaps: figures.flaps,
            reaction_seconds: figures.reaction_seconds,
            max_replicas: figures.replicas_max,
            final_replicas: figures.replicas_final,
            holds: holds(figures, syncs),
        }
    }
}

/// The number of syncs that did not scale, by the id of their reason.
fn holds(figures: &Figures, syncs: &[SyncReport]) -> BTreeMap<&'static str, i64> {
    let mut holds = BTreeMap::from(Hold::ALL.map(|hold| (hold.id(), figures.held(hold))));
    holds.retain(|_, count| *count > 0);

    for reason in syncs.iter().filter_map(SyncReport::reason_for_staying) {
        match reason {
            // The run has counted these.
            FinalReason::Hold(_) => {}
            FinalReason::Schedule
            | FinalReason::Fallback
            | FinalReason::BusyPods
            | FinalReason::Pause => *holds.entry(reason.id()).or_default() += 1,
        }
    }
    holds
}

/// Rounds to a tenth of a percent.
fn tenths(percent: f64) -> f64 {
    (percent * 10.0).round() / 10.0
}
