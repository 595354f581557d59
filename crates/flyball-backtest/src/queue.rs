//! The queue of an autoscaler: which metric it is, and what the user says about its jobs. `jobs` derives the rest from the record, and
//! `judge` has the parts of a row that differ for a queue.

pub(crate) mod jobs;
pub mod judge;

use flyball_api::metric_kind::jobs::{CountedJobs, QueueObstacle};
use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::simulation::annotations::ACCEPTABLE_WAIT;
pub(crate) use flyball_api::simulation::annotations::FINISHED_JOBS;
use flyball_manifest::keda::{COMPOSITE_METRIC, SCALED_OBJECT, ScaledObject};
use flyball_scenario::scenario::queues::queue_metric;
use flyball_scenario::scenario::workers::GivenWorkers;
use flyball_sim::Second;
use flyball_sim::keda::plan::is_sum;
use flyball_text::words::harmless;
use flyball_workloads::object::items;
use serde_json::Value;

use crate::Options;
use crate::metric::Metric;
use crate::read::jobs::{Counter, Scope};
use crate::subject::Subject;

/// What the flags say about the jobs of all queues. It replaces their annotations.
#[derive(Clone, Debug, Default)]
pub struct GivenJobs {
    /// The counter of the finished jobs.
    pub counter: Option<Counter>,
    /// The time of a job in milliseconds.
    pub job_ms: Option<i64>,
    /// How the pods work on the jobs.
    pub workers: GivenWorkers,
}

impl GivenJobs {
    /// Lets a backtest use them.
    pub fn apply_to(self, options: &mut Options) {
        options.jobs = self;
    }
}

/// The metrics of an autoscaler that show its queue.
#[derive(Clone, Debug)]
pub(crate) struct QueueMetrics {
    pub name: String,
    /// `None` if that is not known. It is then assumed to count the waiting jobs.
    pub counted: Option<CountedJobs>,
    /// A second metric, which counts the running jobs.
    pub running: Option<String>,
}

/// A queue with a counter of its finished jobs.
#[derive(Clone, Debug)]
pub(crate) struct Queue {
    pub metrics: QueueMetrics,
    pub counter: Counter,
    /// Where to look for the counter, in this order.
    pub scopes: &'static [Scope],
    pub job_ms: Option<i64>,
    pub workers: GivenWorkers,
    /// The seconds that a job may wait.
    pub wait: Option<Second>,
}

impl QueueMetrics {
    /// The error says why the model can't judge the autoscaler as one with a queue.
    pub(crate) fn of(subject: &Subject) -> Result<Self, String> {
        let hpa = subject.hpa_with_kinds();
        let name = queue_metric(&hpa).map_err(String::from)?;
        let shown = harmless(&name);

        let metrics = Metric::all(&hpa)?;
        let specs = metrics.iter().zip(items(&hpa, "/spec/metrics"));
        let spec = specs
            .clone()
            .find(|(it, _)| it.name == name)
            .map_or(&Value::Null, |(_, it)| it);

        if let Some(why) = MetricKind::unlike_a_queue(spec, &subject.manifest) {
            return Err(format!("{shown} {why}"));
        }
        let is_formula = name == COMPOSITE_METRIC && subject.manifest["kind"] == SCALED_OBJECT;
        if is_formula && !is_sum(&ScaledObject::read(&subject.manifest).operator) {
            return Err(
                "its formula is no plain sum, so the record does not show the number of jobs"
                    .to_owned(),
            );
        }

        let counted = |spec| MetricKind::counted_jobs(spec, &hpa);
        if counted(spec) == Some(CountedJobs::Running) {
            return Err(format!(
                "{shown} counts only running jobs, so the record does not show the waiting ones"
            ));
        }

        let mut running = specs.filter(|(_, spec)| counted(spec) == Some(CountedJobs::Running));
        Ok(Self {
            counted: counted(spec),
            running: running.next().map(|(metric, _)| metric.name.clone()),
            name,
        })
    }

    /// What the user can do if [`Self::of`] fails because of the kind of the metric.
    pub(crate) fn remedy(subject: &Subject) -> Option<String> {
        let metrics = items(&subject.hpa, "/spec/metrics").iter();
        let backlogs =
            metrics.filter(|it| MetricKind::of(it, &subject.manifest) == MetricKind::Backlog);
        let mut obstacles =
            backlogs.filter_map(|it| MetricKind::unlike_a_queue(it, &subject.manifest));

        obstacles.next().map(QueueObstacle::remedy)
    }

    pub(crate) fn has(&self, metric: &Metric) -> bool {
        !metric.is_resource()
            && (metric.name == self.name || self.running.as_ref() == Some(&metric.name))
    }
}

impl Queue {
    /// `None` without a counter, or if the flag's counter is for other autoscalers. The error says why there can be no advice.
    pub(crate) fn of(subject: &Subject, options: &Options) -> Result<Option<Self>, String> {
        // A proposal can add the annotations.
        let manifests = [Some(subject), subject.proposal.as_deref()]
            .into_iter()
            .flatten();
        let manifests = manifests.map(|it| &it.manifest);
        let annotation = |name: &str| {
            let mut values = manifests
                .clone()
                .map(|it| &it["metadata"]["annotations"][name]);
            values.find_map(Value::as_str)
        };

        let flagged = options
            .jobs
            .counter
            .as_ref()
            .filter(|_| may_have_queue(subject));
        let counter = match (flagged, annotation(FINISHED_JOBS)) {
            (Some(counter), _) => counter.clone(),
            (None, Some(text)) => text
                .parse()
                .map_err(|why| format!("its annotation {FINISHED_JOBS} is invalid: {why}"))?,
            (None, None) => return Ok(None),
        };

        let invalid = |why| format!("an annotation is invalid: {why}");
        let workers = options.jobs.workers;
        let workers = workers.or_annotated(&manifests.clone().collect::<Vec<_>>());

        Ok(Some(Self {
            metrics: QueueMetrics::of(subject)?,
            counter,
            scopes: if flagged.is_some() && options.has_several_queues {
                &[Scope::Pods]
            } else {
                &[Scope::Pods, Scope::Namespace, Scope::Cluster]
            },
            job_ms: options.jobs.job_ms,
            workers: workers.map_err(String::from)?,
            wait: options
                .yardstick
                .given_wait(annotation(ACCEPTABLE_WAIT))
                .map_err(invalid)?,
        }))
    }
}

/// Whether it has a metric that is neither a resource nor a load.
pub(crate) fn may_have_queue(subject: &Subject) -> bool {
    items(&subject.hpa, "/spec/metrics").iter().any(|metric| {
        let is_resource = metric["resource"].is_object() || metric["containerResource"].is_object();
        !is_resource && MetricKind::of(metric, &subject.manifest) != MetricKind::Load
    })
}
