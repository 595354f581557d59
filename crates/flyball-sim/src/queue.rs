//! Finds the simulated queues that an autoscaler reads, and prepares their arrivals. `flyball_workloads` has the rules of a queue.

pub(crate) mod single_jobs;

use std::sync::Arc;

use flyball_api::metric_kind::jobs::CountedJobs;
use flyball_api::metric_kind::kind::METRIC_KIND;
use flyball_core::metric::{Metric, Source};
use flyball_manifest::keda::COMPOSITE_METRIC;
use flyball_text::words::harmless;
use flyball_workloads::load::Load;
use flyball_workloads::load::curve::Nano;
use flyball_workloads::load::jobs::{JobQueue, queue_of_metric};
use serde_json::{Value, json};

use self::single_jobs::SingleJobs;
use crate::Second;
use crate::number::{self, units};
use crate::world::{Autoscaler, Workload, World};

/// The grace period of a pod that sets none, in seconds.
const USUAL_GRACE: i64 = 30;

/// The seed of the jobs that are added for twice the load.
const ADDED_SEED: u64 = 0x2000_0000;

/// A queue of an autoscaler's target that one of its metrics reads.
#[derive(Clone, Copy, Debug)]
pub struct ReadQueue<'w> {
    /// The name of the queue, which is that of its first metric.
    pub name: &'w str,
    /// How its jobs arrive, and how pods work on them.
    pub jobs: &'w JobQueue,
    /// The index of the autoscaler's metric.
    pub metric: usize,
    /// The time that a removed pod has to finish its jobs.
    pub grace_seconds: i64,
    seed: u64,
}

impl<'w> ReadQueue<'w> {
    /// Those of the autoscaler with this index.
    pub fn all(world: &'w World, at: usize) -> Vec<Self> {
        let autoscaler = &world.autoscalers[at];
        Self::of(autoscaler, &world.workloads[autoscaler.target])
    }

    pub(crate) fn of(autoscaler: &Autoscaler, workload: &'w Workload) -> Vec<Self> {
        let Some(load) = &workload.carries else {
            return Vec::new();
        };
        let metrics = autoscaler.policy.metrics.iter();
        let names: Vec<_> = metrics.map(|it| names_read(autoscaler, it)).collect();

        let read = |(name, jobs): (&'w String, &'w JobQueue)| {
            let reader = |(own, _)| names.iter().position(|it| it.iter().any(|it| it == own));
            Some(Self {
                metric: jobs.metrics(name).find_map(reader)?,
                name,
                jobs,
                grace_seconds: workload.grace_seconds(),
                seed: load.rules().seed,
            })
        };
        load.queues.iter().filter_map(read).collect()
    }

    /// An entry of `spec.metrics` with its name.
    pub fn metric_spec(&self) -> Value {
        json!({"external": {"metric": {"name": self.name}}})
    }

    /// Its model of single jobs, if it needs one.
    pub(crate) fn single_jobs(&self) -> Option<SingleJobs> {
        SingleJobs::of(self.jobs, self.grace_seconds, self.seed)
    }

    /// The jobs that arrive in a second, in billionths.
    pub fn arrivals(&self, second: Second) -> Nano {
        self.jobs.arrivals(second.into(), self.seed)
    }
}

/// What is assumed if it is not known which jobs a metric of the autoscaler with this index counts, in two sentences.
pub fn assumed_count(world: &World, at: usize) -> Option<String> {
    let mut queues = ReadQueue::all(world, at).into_iter();
    let unknown = queues.find(|it| it.jobs.counts_running.is_none() && !it.jobs.shows_running())?;

    Some(format!(
        "This assumes that {} leaves out the running jobs. If it counts them, add the annotation {METRIC_KIND}: {}.",
        harmless(unknown.name),
        CountedJobs::All.word()
    ))
}

/// The names of the loads behind a metric: those of the triggers for a formula, and none for a resource.
fn names_read(autoscaler: &Autoscaler, metric: &Metric) -> Vec<String> {
    match &metric.source {
        Source::External { name, .. } if **name == *COMPOSITE_METRIC => {
            let triggers = autoscaler.keda.as_deref().map(|it| &it.operator.triggers);
            let names = triggers.into_iter().flatten().map(|it| it.metric.clone());
            names.chain([name.to_string()]).collect()
        }
        Source::External { name, .. } | Source::Pods { name } | Source::Object { name, .. } => {
            vec![name.to_string()]
        }
        _ => Vec::new(),
    }
}

impl Workload {
    /// The time that a removed pod has to finish its jobs.
    pub(crate) fn grace_seconds(&self) -> i64 {
        let pod = &self.manifest["spec"]["template"]["spec"];
        let given = pod["terminationGracePeriodSeconds"].as_i64();
        given.unwrap_or(USUAL_GRACE)
    }

    /// Its queue that has a metric of this name, and that name.
    pub fn queue_of(&self, metric: &str) -> Option<(&str, &JobQueue)> {
        queue_of_metric(self.carries.as_ref()?, metric)
    }
}

/// Computes the arrivals of each queue once, up to second `end`. Random ones depend on the `seed`.
pub fn tabulate(load: &mut Load, end: Second, seed: u64) {
    for queue in load.queues.values_mut() {
        let drawn = |second| i64::try_from(queue.drawn(second, seed)).ok();
        queue.table = (0..=i64::from(end)).map(drawn).collect();
    }
}

/// The pods that keep up with the arrivals of each minute, or of the time of a job if that is longer.
pub fn needed_pods(world: &World, at: usize) -> Vec<f64> {
    let Some(queue) = ReadQueue::all(world, at).into_iter().next() else {
        return Vec::new();
    };
    let length = number::second(queue.jobs.job_ms / 1000).max(60);

    let needed = |from: Second| {
        let time = from..(from + length).min(world.end + 1);
        let jobs = units(time.map(|second| queue.arrivals(second)).sum());
        jobs / f64::from(length) / units(queue.jobs.serves.max(1))
    };
    (0..world.end)
        .step_by(number::index(length))
        .map(needed)
        .collect()
}

/// Adds as many jobs again up to second `end`, which arrive independently of the queue's own.
pub fn double_arrivals(queue: &mut JobQueue, end: Second) {
    let both = |second| {
        let jobs = queue.arrivals(second, 0) + queue.drawn(second, ADDED_SEED);
        i64::try_from(jobs).unwrap_or(i64::MAX)
    };
    queue.table = Some((0..=i64::from(end)).map(both).collect());
}

impl World {
    /// Replaces the arrivals of the first workload's queues with these, in billionths of a job for each second.
    pub fn set_arrivals(&mut self, arrivals: &Arc<[i64]>) {
        let loads = &mut Arc::make_mut(&mut self.workloads[0]).carries;

        for (_, queue) in loads
            .iter_mut()
            .flat_map(|it| Arc::make_mut(it).queues.iter_mut())
        {
            queue.table = Some(arrivals.clone());
        }
    }
}
