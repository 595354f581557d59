//! The queue of a workload whose arrivals the user gives. It takes the place of the loads of its metrics.

use flyball_api::metric_kind::kind::MetricKind;
use flyball_sim::Second;
use flyball_sim::number::{float, units};
use flyball_text::screen::duration::duration_in_words;
use flyball_workloads::load::Load;
use flyball_workloads::load::jobs::JobQueue;
use serde_json::{Value, json};

use super::Missing;
use crate::scenario::load_argument::Wish;
use crate::scenario::metric::Metric;
use crate::scenario::queues::{CustomMetric, shutdown_seconds};

const NO_DELAY: &str =
    "assuming that the metric has no delay; --set metric-delay=lag=1m changes it";

pub(super) struct Queue {
    name: String,
    /// The metric that counts its running jobs, if that is another one.
    running: Option<String>,
    /// As in a scenario.
    fields: Value,
    job_ms: i64,
}

impl Queue {
    /// The queue with these arrivals. `manifest` is what the user has written: the `hpa`, or its ScaledObject.
    pub(super) fn of(
        wish: &Wish,
        hpa: &Value,
        manifest: &Value,
        notes: &mut Vec<String>,
    ) -> Result<Self, Missing> {
        let metrics = CustomMetric::all(hpa);
        let meant = metrics
            .iter()
            .find(|it| Some(&it.name) == wish.metric.as_ref());
        let Some((metric, jobs)) = meant.zip(wish.jobs) else {
            let names: Vec<_> = metrics.iter().map(|it| it.name.as_str()).collect();
            return Err(Missing::Asked(format!(
                "--arrivals: name the metric of the queue, as in NAME=5; the autoscaler has {}",
                names.join(", ")
            )));
        };

        let name = &metric.name;
        let spec = json!({"external": {"metric": {"name": name}}});
        if let Some(why) = MetricKind::unlike_a_queue(&spec, manifest) {
            notes.push(format!(
                "warning: {name} {why}, so these results can mislead"
            ));
        }

        let workers = jobs.workers.or_annotated(&[manifest]);
        let workers = workers.map_err(|why| Missing::Asked(why.0))?;

        let mut fields = json!({
            "arrivals": wish.curve(0.0),
            "jobTime": format!("{}ms", jobs.job_ms),
        });
        workers.add_to(&mut fields);
        if jobs.per_ms != 1000 {
            fields["per"] = format!("{}ms", jobs.per_ms).into();
        }
        if !metric.labels.is_null() {
            fields["labels"] = metric.labels.clone();
        }

        notes.extend(read(&fields).map(|queue| in_words(&queue, wish.watched())));
        notes.extend(workers.assumptions(MetricKind::has_usual_prefetch(&spec, manifest)));
        notes.extend(MetricKind::guessed_age(&spec, manifest).map(|_| NO_DELAY.to_owned()));

        let running = metrics.iter().find(|it| it.is_running());
        Ok(Self {
            name: name.clone(),
            running: running.map(|it| it.name.clone()),
            fields,
            job_ms: jobs.job_ms,
        })
    }

    /// Removes its metrics from those that need a load. It fails if one of the other `loads` is for them.
    pub(super) fn take_metrics(
        &self,
        metrics: &mut Vec<Value>,
        loads: &[Wish],
    ) -> Result<(), Missing> {
        let is_own = |name: &str| name == self.name || self.running.as_deref() == Some(name);
        metrics.retain(|metric| !is_own(Metric::of(metric).name));

        let is_for_queue =
            |it: &Wish| metrics.is_empty() || it.metric.as_deref().is_some_and(is_own);
        if loads.iter().any(is_for_queue) {
            return Err(Missing::Asked(format!(
                "--load: {} is the queue, which --arrivals fills: leave out --load, or name another metric, as in --load cpu=900m",
                self.name
            )));
        }
        Ok(())
    }

    /// The pods that keep up with its first arrivals.
    pub(super) fn first_pods(&self) -> i64 {
        read(&self.fields).map_or(0, |queue| queue.first_pods())
    }

    pub(super) fn add_to(self, workload: &mut Value) {
        workload["shutdown"] = shutdown_seconds(self.job_ms).into();
        workload["load"]["queues"][self.name] = self.fields;
    }
}

/// `None` if the fields are invalid, which the scenario says later.
fn read(fields: &Value) -> Option<JobQueue> {
    let load = Load::from_json(&json!({"queues": {"": fields}}), &Value::Null).ok()?;
    load.queues.values().next().cloned()
}

/// What was understood, such as `6 jobs a minute of 4 min each keep 24 pods busy`.
fn in_words(queue: &JobQueue, end: Second) -> String {
    const TIMES: [(&str, f64); 3] = [("a second", 1.0), ("a minute", 60.0), ("an hour", 3600.0)];

    let rates = (0..=i64::from(end)).map(|second| units(queue.rate(second, 0)));
    let (lowest, highest) = rates.fold((f64::INFINITY, 0.0), |(lowest, highest), rate| {
        (rate.min(lowest), rate.max(highest))
    });
    let range = |factor: f64| match [lowest, highest].map(|rate| number(rate * factor)) {
        [lowest, highest] if lowest == highest => lowest,
        [lowest, highest] => format!("{lowest} to {highest}"),
    };

    let has_a_job = |(_, seconds): &(&str, f64)| highest * seconds > 0.999;
    let (time, seconds) = TIMES.into_iter().find(has_a_job).unwrap_or(TIMES[2]);
    let length = match queue.job_ms {
        millis if millis % 1000 == 0 => duration_in_words(millis / 1000),
        millis => format!("{} s", float(millis) / 1000.0),
    };

    let jobs = range(seconds);
    let pods = range(float(queue.job_ms) / 1000.0 / float(queue.jobs_per_pod));
    let pod_noun = if pods == "1" { "pod" } else { "pods" };
    if jobs == "1" {
        format!("1 job {time} of {length} keeps {pods} {pod_noun} busy")
    } else {
        format!("{jobs} jobs {time} of {length} each keep {pods} {pod_noun} busy")
    }
}

/// A rounded number without zeros at the end of its fraction.
fn number(value: f64) -> String {
    let scale = if value < 1.0 { 1000.0 } else { 10.0 };
    ((value * scale).round() / scale).to_string()
}
