//! What one second of a load leaves for the next: waiting work in queues, and retried requests.
//! `flyball_workloads` has the rules. The results of all seconds are kept here, because samples look
//! back in time.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_workloads::load::Load;
use flyball_workloads::load::curve::Nano;
use flyball_workloads::load::feedback::Feedback;
use flyball_workloads::load::jobs::{JobQueue, JobState, Metered};

use crate::Second;
use crate::number::{float, index, integer};
use crate::queue::single_jobs::SingleJobs;
use crate::table::milli;

/// Values for each second from 0 on, in thousandths. The last one is for the second after the last
/// that was simulated.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Carried {
    /// Cpu for retried requests, in addition to the load itself.
    pub retried: Vec<f64>,
    /// The jobs that the metrics of the queues count, by the name of the metric. That is the name of the queue, or its
    /// `runningMetric`.
    pub backlogs: BTreeMap<String, Vec<f64>>,
}

/// Simulates the queues and retries of one load, second by second.
#[derive(Clone, Debug)]
pub(crate) struct Carry {
    load: Arc<Load>,
    /// In the order of the load's queues.
    jobs: Vec<Jobs>,
    retries: Feedback,
    pub carried: Carried,
}

/// The jobs of one queue.
#[derive(Clone, Debug)]
enum Jobs {
    Total(JobState),
    Single(SingleJobs),
}

impl Jobs {
    #[inline]
    fn pass(&mut self, queue: &JobQueue, second: Second, arrivals: Nano, pods: usize) {
        match self {
            Self::Total(jobs) => {
                jobs.pass(queue, second.into(), arrivals, pods);
            }
            Self::Single(jobs) => jobs.pass(second, arrivals, pods, &mut |_| {}),
        }
    }

    #[inline]
    fn value(&self, queue: &JobQueue, metered: Metered) -> Nano {
        match self {
            Self::Total(jobs) => jobs.value(queue, metered),
            Self::Single(jobs) => jobs.value(metered),
        }
    }
}

impl Carry {
    /// `pods` pods are ready at the start.
    pub(crate) fn new(load: Arc<Load>, pods: i32, grace_seconds: i64) -> Self {
        let mut backlogs = BTreeMap::new();
        for (name, queue) in &load.queues {
            // Jobs from before the start may already run.
            let mut jobs = JobState::default();
            jobs.pass(queue, 0, 0, index(pods));

            for (metric, metered) in queue.metrics(name) {
                let first = float(milli(jobs.value(queue, metered)));
                backlogs.insert(metric.to_owned(), vec![first]);
            }
        }

        let model = |queue| {
            let single = SingleJobs::of(queue, grace_seconds, load.rules().seed);
            single.map_or_else(|| Jobs::Total(JobState::default()), Jobs::Single)
        };

        Self {
            jobs: load.queues.values().map(model).collect(),
            load,
            retries: Feedback::default(),
            carried: Carried {
                retried: vec![0.0],
                backlogs,
            },
        }
    }

    /// Simulates the seconds from `from` up to `to`; `pods` pods take load.
    pub(crate) fn pass(&mut self, from: Second, to: Second, pods: i32) {
        self.pass_queues(from, to, index(pods));

        let retried = &mut self.carried.retried;
        if self.load.retries.is_none() {
            retried.resize(retried.len() + index(to - from), 0.0);
            return;
        }

        let rules = self.load.rules();
        for second in from..to {
            self.retries.retry(rules, second.into(), index(pods));
            retried.push(float(milli(self.retries.retried())));
        }
    }

    fn pass_queues(&mut self, from: Second, to: Second, pods: usize) {
        let seed = self.load.rules().seed;

        for ((name, queue), jobs) in self.load.queues.iter().zip(&mut self.jobs) {
            // A queue has at most two metrics.
            let mut own = self
                .carried
                .backlogs
                .iter_mut()
                .filter_map(|(metric, values)| {
                    let (_, metered) = queue.metrics(name).find(|(own, _)| own == metric)?;
                    Some((metered, values))
                });
            let mut metrics = [own.next(), own.next()];

            for second in from..to {
                jobs.pass(queue, second, queue.arrivals(second.into(), seed), pods);
                for (metered, values) in metrics.iter_mut().flatten() {
                    values.push(float(milli(jobs.value(queue, *metered))));
                }
            }
        }
    }
}

impl Carried {
    /// Cpu for retried requests at a second.
    pub(crate) fn retried_at(&self, second: Second) -> i64 {
        at(&self.retried, second)
    }

    /// The value of a queue's metric at a second; 0 if the metric is not known.
    pub(crate) fn backlog_at(&self, queue: &str, second: Second) -> i64 {
        self.backlogs
            .get(queue)
            .map_or(0, |waiting| at(waiting, second))
    }
}

fn at(values: &[f64], second: Second) -> i64 {
    let known = usize::try_from(second).ok();
    let value = known.and_then(|second| values.get(second));
    value.map_or(0, |value| integer(*value))
}
