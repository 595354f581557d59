//! Derives the jobs of a queue from its record. It simulates nothing.
//!
//! - The time of a job is the time for which the pods' places were busy, divided by the jobs that they have finished.
//! - The arrivals are the finished jobs, plus the growth of the unfinished ones.

use std::sync::Arc;

use flyball_api::metric_kind::jobs::CountedJobs;
use flyball_scenario::scenario::queues::shutdown_seconds;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::{grouped, harmless};
use flyball_workloads::draw::{Purpose, draw};
use flyball_workloads::load::curve::UNIT;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Queue;
use crate::past::Past;
use crate::read::jobs::Scope;
use crate::read::range::Column;

/// The time of a job is only derived from at least this many jobs.
const JOBS_MIN: f64 = 30.0;

/// The seconds over which a scenario's curve averages the arrivals.
const CURVE_SECONDS: i64 = 120;

/// Up to this many jobs in a second, each gets a random second of its step.
const FEW_PER_SECOND: f64 = 20.0;

/// The part of the jobs that may leave the queue without being counted as finished.
const UNCOUNTED_MAX: f64 = 0.1;

/// The jobs behind the record of a queue.
#[derive(Clone, Debug)]
pub(crate) struct Jobs {
    pub queue: Queue,
    pub summary: JobsSummary,
    /// The jobs that have arrived in each step.
    arrivals: Column,
    /// Those that already waited at the start.
    first_waiting: f64,
    step: i64,
    scope: Scope,
}

/// What was derived, for the JSON.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct JobsSummary {
    pub metric: String,
    pub counter: String,
    pub finished_jobs: f64,
    pub job_seconds: f64,
    pub jobs_per_pod: i64,
    pub counts_running: bool,
}

/// The columns from which the jobs are derived. Each has a value for the end of each step.
struct Record<'r> {
    past: &'r Past,
    /// The jobs that were finished in each step.
    finished: &'r [f64],
    /// The value of the queue's metric.
    metric: &'r [f64],
    /// The jobs that the ready pods can run at once.
    places: Column,
    /// The running jobs, if the metrics show them.
    running: Option<Column>,
    counts_running: bool,
}

impl Jobs {
    /// The error says why the record does not show the jobs.
    pub(crate) fn of(
        queue: &Queue,
        past: &Past,
        finished: &[f64],
        scope: Scope,
    ) -> Result<Self, String> {
        let jobs_per_pod = queue.workers.jobs_per_pod.unwrap_or(1);
        let record = Record::of(queue, past, finished, jobs_per_pod as f64)?;
        let counter = harmless(&queue.counter.to_string());

        let finished_jobs = finished.iter().sum::<f64>().round();
        if finished_jobs < JOBS_MIN {
            return Err(format!(
                "{counter} has counted only {finished_jobs} jobs: choose a longer time with --since, or another counter"
            ));
        }
        if record.has_more_places() {
            return Err(format!(
                "its pods seem to run more jobs at once than {jobs_per_pod}: give that number with --jobs-per-pod"
            ));
        }

        let job_seconds = match queue.job_ms {
            Some(millis) => millis as f64 / 1000.0,
            None => record.job_seconds().ok_or(
                "its pods were hardly ever all busy, so the record does not show the time of a job: give it with --job-time",
            )?,
        };

        let (arrivals, uncounted) = record.arrivals(job_seconds);
        if uncounted > UNCOUNTED_MAX * finished_jobs {
            return Err(format!(
                "about {} jobs have left the queue, but {counter} has not counted them; jobs that fail or expire can't be simulated",
                grouped(uncounted.round())
            ));
        }

        Ok(Self {
            summary: JobsSummary {
                metric: queue.metrics.name.clone(),
                counter: queue.counter.to_string(),
                finished_jobs,
                job_seconds: (job_seconds * 1000.0).round().clamp(1.0, 86_400_000.0) / 1000.0,
                jobs_per_pod,
                counts_running: record.running.is_some(),
            },
            queue: queue.clone(),
            arrivals,
            first_waiting: record.waiting(0),
            step: past.grid.step,
            scope,
        })
    }

    /// The seconds for which a removed pod goes on.
    pub(crate) fn shutdown_seconds(&self) -> i64 {
        shutdown_seconds((self.summary.job_seconds * 1000.0) as i64)
    }

    /// The queue as in a scenario, whose jobs arrive at random.
    pub(crate) fn in_scenario(&self) -> Value {
        let steps = (CURVE_SECONDS / self.step).max(1);
        let point = |(jobs, number): (&[f64], i64)| {
            let rate = jobs.iter().sum::<f64>() / (jobs.len() as i64 * self.step) as f64;
            json!([number * steps * self.step, format!("{rate:.6}")])
        };
        let points: Vec<_> = self
            .arrivals
            .chunks(steps as usize)
            .zip(0..)
            .map(point)
            .collect();

        let mut queue = json!({"arrivals": {"steps": points}, "jobTime": self.summary.job_seconds});
        self.queue.workers.add_to(&mut queue);
        queue
    }

    /// The arrivals of each second in billionths of a job. The record only has their sum for each step.
    pub(crate) fn each_second(&self) -> Arc<[i64]> {
        let step = self.step as usize;
        let mut seconds = vec![0_i64; self.arrivals.len() * step];
        let mut left = 0.0;
        let mut draws = 0..;

        for (seconds, jobs) in seconds.chunks_mut(step).zip(&self.arrivals) {
            left += jobs;
            let evenly = (left / step as f64 - FEW_PER_SECOND).max(0.0).floor();
            let singly = (left - evenly * step as f64).round().max(0.0);
            left -= evenly * step as f64 + singly;

            seconds.fill(evenly as i64);
            for number in draws.by_ref().take(singly as usize) {
                seconds[draw(0, number, Purpose::Noise) as usize % step] += 1;
            }
        }

        seconds[0] += self.first_waiting.round() as i64;
        seconds
            .into_iter()
            .map(|jobs| jobs.saturating_mul(UNIT as i64))
            .collect()
    }

    /// What was read, derived and assumed.
    pub(crate) fn notes(&self) -> Vec<String> {
        let summary = &self.summary;
        let time = match summary.job_seconds {
            seconds @ ..60.0 => format!("{} s", flyball_scenario::output::text::amount(seconds)),
            seconds => duration_in_words(seconds.round() as i64),
        };
        let basis = if self.queue.job_ms.is_some() {
            ""
        } else {
            " on average"
        };

        let found = format!(
            "{} {} counted {} jobs, which took {time}{basis}.",
            harmless(&summary.counter),
            self.scope.words(),
            grouped(summary.finished_jobs),
        );
        let per_pod = self.queue.workers.jobs_per_pod.is_none().then(|| {
            "This assumes that a pod runs one job at a time; --jobs-per-pod changes that."
                .to_owned()
        });
        let model = match self.queue.workers.variation {
            None => {
                "The simulated jobs all take the same time, none fails, and any pod can take any job."
            }
            Some(_) => "No simulated job fails, and any pod can take any job.",
        };

        [found]
            .into_iter()
            .chain(per_pod)
            .chain([model.to_owned()])
            .collect()
    }
}

impl<'r> Record<'r> {
    fn of(
        queue: &Queue,
        past: &'r Past,
        finished: &'r [f64],
        per_pod: f64,
    ) -> Result<Self, String> {
        let column = |name: &str| {
            let found = past
                .loads
                .iter()
                .find(|(it, _)| !it.is_resource() && it.name == name);
            found.map(|(_, values)| values)
        };
        let metric = column(&queue.metrics.name).ok_or("its queue is not recorded")?;

        // Loads are one step ahead of the pods.
        let ready = past.ready.iter().skip(1).chain(past.ready.last());
        let places: Column = ready.map(|pods| pods.max(0.0) * per_pod).collect();

        let counts_running = queue.metrics.counted == Some(CountedJobs::All);
        let running = match queue.metrics.running.as_deref().and_then(column) {
            Some(running) => Some(running.clone()),
            None if counts_running => Some(
                metric
                    .iter()
                    .zip(&places)
                    .map(|(all, places)| all.min(*places))
                    .collect(),
            ),
            None => None,
        };

        Ok(Self {
            past,
            finished,
            metric,
            places,
            running,
            counts_running,
        })
    }

    fn waiting(&self, step: usize) -> f64 {
        match &self.running {
            Some(running) if self.counts_running => (self.metric[step] - running[step]).max(0.0),
            _ => self.metric[step],
        }
    }

    /// The steps in which the pods stayed the same, and so many jobs waited that no place can have been free.
    fn busy_steps(&self) -> Vec<usize> {
        let busy = (2..self.metric.len()).filter(|step| {
            let places = self.places[*step];
            let is_steady = self.places[step - 2..*step]
                .iter()
                .all(|it| (it - places).abs() < 0.5);

            // The number of jobs swings by about the square root of those that pass.
            let waiting = self.waiting(step - 1).min(self.waiting(*step));
            let is_long = waiting > (places + self.finished[*step]).sqrt();
            is_steady && is_long && places > 0.0 && !self.past.is_seam(*step)
        });
        busy.collect()
    }

    fn job_seconds(&self) -> Option<f64> {
        let (busy, finished) = match &self.running {
            Some(running) => (running.iter().sum(), self.finished.iter().sum()),
            None => self.totals(&self.busy_steps()),
        };
        (finished >= JOBS_MIN && busy > 0.0).then(|| busy * self.past.grid.step as f64 / finished)
    }

    /// The sums of the places and of the finished jobs in some steps.
    fn totals(&self, steps: &[usize]) -> (f64, f64) {
        let sum = |column: &[f64]| steps.iter().map(|step| column[*step]).sum();
        (sum(&self.places), sum(self.finished))
    }

    /// Whether more jobs run than the pods are said to have places. If all places are busy, more waiting jobs can't make a pod faster.
    fn has_more_places(&self) -> bool {
        const CLEARLY: f64 = 1.15;

        if !self.counts_running {
            let running: f64 = self.running.iter().flatten().sum();
            return running > CLEARLY * self.places.iter().sum::<f64>();
        }

        // The value before a step does not depend on the luck of that step.
        let filling = |step: &usize| self.metric[step - 1] / self.places[*step];
        let mut steps = self.busy_steps();
        steps.sort_by(|one, other| filling(one).total_cmp(&filling(other)));

        let (emptier, fuller) = steps.split_at(steps.len() / 2);
        let [(few_places, few), (many_places, many)] =
            [emptier, fuller].map(|half| self.totals(half));
        few.min(many) >= 20.0 * JOBS_MIN && many / many_places > CLEARLY * few / few_places
    }

    /// The arrivals of each step, and the jobs that have left without being counted.
    fn arrivals(&self, job_seconds: f64) -> (Column, f64) {
        let running = self
            .running
            .clone()
            .unwrap_or_else(|| self.estimated_running(job_seconds));
        let unfinished = |step: usize| self.waiting(step) + running[step];

        let mut arrivals = Column::new();
        let mut owed = 0.0;
        let mut uncounted = 0.0;

        for (step, finished) in self.finished.iter().enumerate() {
            let growth = if self.past.is_seam(step) {
                0.0
            } else {
                unfinished(step) - unfinished(step - 1)
            };
            let jobs = finished + growth - owed;
            arrivals.push(jobs.max(0.0));

            // The metric and the counter are not read at the same time, so the next steps make up for a small deficit.
            let small = 2.0 * (finished + self.places[step]) + 1.0;
            owed = (-jobs).clamp(0.0, small);
            uncounted += (-jobs - owed).max(0.0);
        }
        (arrivals, uncounted)
    }

    /// While jobs wait, all places are busy. Otherwise the running jobs are those that finish within the time of a job.
    fn estimated_running(&self, job_seconds: f64) -> Column {
        let steps = job_seconds / self.past.grid.step as f64;
        let last = self.finished.len() - 1;

        let running = |step: usize| {
            let later = (1..=steps.ceil() as usize).map(|ahead| {
                let part = (steps - (ahead - 1) as f64).min(1.0);
                part * self.finished[(step + ahead).min(last)]
            });

            if self.metric[step] >= 0.5 {
                self.places[step]
            } else {
                later.sum::<f64>().min(self.places[step])
            }
        };
        (0..=last).map(running).collect()
    }
}

#[cfg(test)]
mod tests {
    use flyball_scenario::scenario::workers::GivenWorkers;

    use super::*;
    use crate::metric::Metric;
    use crate::queue::QueueMetrics;

    /// Four pods with a sample every 30 s.
    fn derived(counted: CountedJobs, metric: &[f64], finished: &[f64]) -> Result<Jobs, String> {
        let pods = vec![4.0; metric.len()];
        let mut past = Past::of_replicas(pods.clone(), pods);
        past.loads.push((Metric::external("mail"), metric.into()));

        let queue = Queue {
            metrics: QueueMetrics {
                name: "mail".to_owned(),
                counted: Some(counted),
                running: None,
            },
            counter: "jobs_total".parse().unwrap(),
            scopes: &[],
            job_ms: None,
            workers: GivenWorkers::default(),
            wait: None,
        };
        Jobs::of(&queue, &past, finished, Scope::Pods)
    }

    #[test]
    fn the_time_of_a_job_counts_only_busy_places() {
        // Two places are busy at first, and then all four.
        let finished = [6.0, 6.0, 6.0, 12.0, 12.0, 12.0, 12.0, 12.0];
        let all = [2.0, 2.0, 2.0, 14.0, 24.0, 34.0, 44.0, 54.0];
        let waiting = [0.0, 0.0, 0.0, 10.0, 20.0, 30.0, 40.0, 50.0];

        for (counted, metric) in [(CountedJobs::All, all), (CountedJobs::Waiting, waiting)] {
            let jobs = derived(counted, &metric, &finished).unwrap();
            assert_eq!(jobs.summary.job_seconds.to_string(), "10", "{counted:?}");
            assert_eq!(format!("{:.0?}", &jobs.arrivals[4..]), "[22, 22, 22, 22]");

            let in_seconds: i64 = jobs.each_second().iter().sum();
            assert_eq!(in_seconds / UNIT as i64, 78 + 52, "{counted:?}");
        }
    }

    #[test]
    fn a_record_that_does_not_show_the_jobs_says_what_is_missing() {
        for (metric, finished, expected) in [
            ([0.0; 6], [9.0; 6], "--job-time"),
            ([50.0; 6], [0.0; 6], "only 0 jobs"),
            (
                [900.0, 900.0, 900.0, 900.0, 900.0, 0.0],
                [12.0; 6],
                "has not counted them",
            ),
        ] {
            let why = derived(CountedJobs::Waiting, &metric, &finished).unwrap_err();
            assert!(why.contains(expected), "{why}");
        }
    }
}
