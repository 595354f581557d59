//! Connects the queues of a scenario with the metrics of their autoscaler: which metric a queue is, and which jobs that counts.

use flyball_api::InputError;
use flyball_api::metric_kind::jobs::CountedJobs;
use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_sim::setup::Setup;
use flyball_text::words::harmless;
use serde_json::{Value, json};

use super::Scenario;
use super::keda::loaded;
use super::metric::Metric;

/// A metric or a trigger that has a load of its own, and is no resource.
pub(super) struct CustomMetric {
    pub name: String,
    pub kind: MetricKind,
    pub counted: Option<CountedJobs>,
    /// The labels that its selector wants; null without any.
    pub labels: Value,
}

impl CustomMetric {
    /// Those of an HPA in a scenario.
    pub(super) fn all(hpa: &Value) -> Vec<Self> {
        let operator = Setup::of_manifest(hpa).keda.map(|plan| plan.operator);
        let formula = operator.filter(|it| it.composite.is_some());

        let read = |spec: &Value| {
            let metric = Some(Metric::of(spec)).filter(|it| !it.is_of_resource())?;

            // The annotation has the triggers of a formula under their own names.
            let mut triggers = formula.iter().flat_map(|it| &it.triggers);
            let trigger = triggers.find(|it| it.metric == metric.name);
            let name = trigger.map_or(metric.name, |it| &it.name);
            let named = json!({"external": {"metric": {"name": name}}});

            Some(Self {
                name: metric.name.to_owned(),
                kind: MetricKind::of(&named, hpa),
                counted: MetricKind::counted_jobs(&named, hpa),
                labels: metric.source["metric"]["selector"]["matchLabels"].clone(),
            })
        };
        loaded(hpa).iter().filter_map(read).collect()
    }

    pub(super) fn is_running(&self) -> bool {
        self.counted == Some(CountedJobs::Running)
    }
}

/// The name of the only metric of an HPA that can be its queue. A backlog comes before a metric of an unknown kind, and before one of
/// running jobs.
pub fn queue_metric(hpa: &Value) -> Result<String, InputError> {
    let metrics = CustomMetric::all(hpa);
    let rank = |metric: &CustomMetric| match metric.kind {
        MetricKind::Backlog if !metric.is_running() => Some(0),
        MetricKind::Backlog => Some(1),
        MetricKind::Unknown => Some(2),
        MetricKind::Load => None,
    };

    let best = metrics.iter().filter_map(rank).min();
    let found = metrics
        .iter()
        .filter(|it| best.is_some() && rank(it) == best);
    let names: Vec<_> = found.map(|metric| metric.name.as_str()).collect();

    match names[..] {
        [only] => Ok(only.to_owned()),
        [] => Err(format!(
            "no metric is a queue; if one is, add the annotation {METRIC_KIND}: NAME=waiting"
        )
        .into()),
        _ => Err(format!(
            "the metrics {} are several queues, and only one can be simulated; if one counts the running jobs of \
             the other, add the annotation {METRIC_KIND}: NAME=running",
            harmless(&names.join(", "))
        )
        .into()),
    }
}

/// The seconds for which a removed pod is assumed to go on, because it finishes its jobs. Its grace period limits that.
pub const fn shutdown_seconds(job_ms: i64) -> i64 {
    job_ms / 2000 + 1
}

impl Scenario {
    /// Adds `countsRunning` and `runningMetric` to the queues that lack them, as far as the autoscaler shows them.
    pub(super) fn complete_queues(&mut self) {
        for workload in &mut self.workloads {
            if workload.load["queues"].is_object() {
                complete(&mut workload.load, &CustomMetric::all(&workload.hpa));
            }
        }
    }
}

fn complete(load: &mut Value, metrics: &[CustomMetric]) {
    let has_curve = |name: &str| {
        ["external", "pods"]
            .iter()
            .any(|it| !load[it][name].is_null())
    };
    let running = metrics
        .iter()
        .find(|it| it.is_running() && !has_curve(&it.name));

    let Some(queues) = load["queues"].as_object_mut() else {
        return;
    };
    let is_alone = queues.len() == 1;

    for (name, queue) in queues {
        let Some(queue) = queue.as_object_mut() else {
            continue;
        };

        let metric = metrics.iter().find(|metric| metric.name == *name);
        if let Some(counted) = metric.and_then(|metric| metric.counted) {
            let counts_running = counted != CountedJobs::Waiting;
            queue
                .entry("countsRunning")
                .or_insert(counts_running.into());
        }
        if let Some(running) = running.filter(|it| is_alone || it.name == *name) {
            let name = Value::from(running.name.as_str());
            queue.entry("runningMetric").or_insert(name);
        }
    }
}
