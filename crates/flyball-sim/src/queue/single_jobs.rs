//! A queue in which each job has its own time and its own pod. So a job can wait behind a long one in the pod that has prefetched it,
//! and a scale-down can kill it. Only integers are used, so the results are the same on every machine.
//!
//! The pods with room take turns. The newest pod is removed first. A job that outlasts its grace period starts again in another pod.
//! As in Celery, a removed pod keeps the jobs that it has not started until its running ones have ended.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use flyball_workloads::draw::{Purpose, draw};
use flyball_workloads::load::curve::{Nano, UNIT};
use flyball_workloads::load::jobs::{JobQueue, JobVariation, Metered};

use crate::Second;
use crate::number::{index, integer, signed, units};

/// **Bound:** the jobs of a run, and those that run at its start. With more, they are simulated as a total.
const JOBS_MAX: i64 = 1_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Job {
    /// Negative for a job that already runs at the start.
    pub arrived: Second,
    /// The second of its last start; `None` while it waits.
    pub started: Option<Second>,
    pub was_killed: bool,
    length_ms: i64,
}

#[derive(Clone, Debug, Default)]
struct Pod {
    running: i64,
    prefetched: VecDeque<Job>,
}

/// What becomes of a job when its pod lets go of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum End {
    Finished,
    Killed,
    /// A removed pod has not started it.
    Returned,
}

/// A job that runs, or waits in a removed pod. Their order is that of their ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Attempt {
    end_ms: i64,
    /// The index of its pod; `None` if that was removed.
    pod: Option<usize>,
    end: End,
    job: Job,
}

#[derive(Clone, Debug)]
pub(crate) struct SingleJobs {
    mean_ms: i64,
    variation: JobVariation,
    runs_max: i64,
    holds_max: i64,
    grace_ms: i64,
    /// The jobs that run at second 0, if the pods have room for them.
    first_running: i64,
    seed: u64,
    /// The jobs whose length has been drawn.
    drawn: u64,

    broker: VecDeque<Job>,
    pods: Vec<Pod>,
    /// The indexes of the pods with room, in the order of their turns.
    turns: VecDeque<usize>,
    attempts: BinaryHeap<Reverse<Attempt>>,
    /// The jobs in all pods, including removed ones.
    held: i64,
}

impl SingleJobs {
    /// `None` unless the queue states something that needs this model, and has few enough jobs for it.
    pub(crate) fn of(queue: &JobQueue, grace_seconds: i64, seed: u64) -> Option<Self> {
        let holds_max = queue.prefetch.unwrap_or(queue.jobs_per_pod);
        let is_needed = queue.variation.is_some() || holds_max > queue.jobs_per_pod;
        let table = queue.table.as_ref();
        let table = table.filter(|_| is_needed && queue.has_whole_jobs)?;

        let arrivals: Nano = table.iter().copied().map(Nano::from).sum();
        let first_running = queue.rate(0, 0) * Nano::from(queue.job_ms) / 1000 / UNIT;
        if (arrivals / UNIT).max(first_running) > JOBS_MAX.into() {
            return None;
        }

        Some(Self {
            mean_ms: queue.job_ms,
            variation: queue.variation.unwrap_or(JobVariation::None),
            runs_max: queue.jobs_per_pod,
            holds_max,
            grace_ms: grace_seconds.clamp(0, i32::MAX.into()) * 1000,
            first_running: i64::try_from(first_running).ok()?,
            // The arrivals have the seed itself.
            seed: !seed,
            drawn: 0,
            broker: VecDeque::new(),
            pods: Vec::new(),
            turns: VecDeque::new(),
            attempts: BinaryHeap::new(),
            held: 0,
        })
    }

    /// Simulates one second in which `pods` pods take jobs. The `arrivals` are in billionths. `finished` gets each job that is done.
    pub(crate) fn pass(
        &mut self,
        second: Second,
        arrivals: Nano,
        pods: usize,
        finished: &mut impl FnMut(Job),
    ) {
        let start_ms = i64::from(second) * 1000;
        if pods != self.pods.len() {
            self.resize(pods, start_ms);
        }
        if second == 0 {
            self.begin_busy();
        }

        let arrivals = integer(units(arrivals).round());
        for number in 0..arrivals {
            let now_ms = start_ms + (2 * number + 1) * 500 / arrivals;
            self.work_until(now_ms, finished);

            let job = self.new_job(second);
            self.broker.push_back(job);
            self.hand_out(now_ms);
        }
        self.work_until(start_ms + 999, finished);
    }

    /// The value of a metric in billionths.
    pub(crate) fn value(&self, metered: Metered) -> Nano {
        metered.count(self.broker.len() as Nano, self.held.into()) * UNIT
    }

    /// The jobs that wait or run.
    pub(crate) fn unfinished(&self) -> impl Iterator<Item = Job> {
        let prefetched = self.pods.iter().flat_map(|pod| &pod.prefetched);
        let running = self.attempts.iter().map(|Reverse(it)| &it.job);

        self.broker.iter().chain(prefetched).chain(running).copied()
    }

    /// The pods already work on the jobs from before second 0.
    fn begin_busy(&mut self) {
        let count = self.first_running;
        let count = count.min(self.runs_max * signed(self.pods.len()));

        for number in 1..=count {
            let mut job = self.new_job(-1);
            job.length_ms = job.length_ms * number / count;
            self.broker.push_back(job);
        }
        self.hand_out(0);
    }

    fn new_job(&mut self, arrived: Second) -> Job {
        let [first, second] = [0, 1].map(|it| draw(self.seed, 2 * self.drawn + it, Purpose::Noise));
        self.drawn += 1;

        // A geometric number plus a fraction is nearly exponential, with a mean of 1.5.
        let thousandths = i64::from(first.leading_zeros() * 1000 + second % 1000);
        let exponential = self.mean_ms * thousandths / 1500;

        let length_ms = match self.variation {
            JobVariation::None => self.mean_ms,
            JobVariation::Moderate => exponential,
            JobVariation::High if second < u32::MAX / 20 => exponential * 21 / 2,
            JobVariation::High => exponential / 2,
        };
        Job {
            arrived,
            started: None,
            was_killed: false,
            length_ms,
        }
    }

    fn work_until(&mut self, until_ms: i64, finished: &mut impl FnMut(Job)) {
        while let Some(&Reverse(attempt)) = self.attempts.peek()
            && attempt.end_ms <= until_ms
        {
            self.attempts.pop();
            self.held -= 1;

            match attempt.end {
                End::Finished => finished(attempt.job),
                End::Returned => self.broker.push_front(attempt.job),
                End::Killed => self.broker.push_front(Job {
                    started: None,
                    was_killed: true,
                    ..attempt.job
                }),
            }

            if let Some(pod) = attempt.pod {
                if self.is_full(pod) {
                    self.turns.push_back(pod);
                }
                self.pods[pod].running -= 1;
                self.start_next(pod, attempt.end_ms);
            }
            self.hand_out(attempt.end_ms);
        }
    }

    /// Moves jobs from the broker to the pods with room.
    fn hand_out(&mut self, now_ms: i64) {
        while let Some(&pod) = self.turns.front()
            && let Some(job) = self.broker.pop_front()
        {
            self.held += 1;
            self.pods[pod].prefetched.push_back(job);
            self.start_next(pod, now_ms);

            self.turns.pop_front();
            if !self.is_full(pod) {
                self.turns.push_back(pod);
            }
        }
    }

    fn is_full(&self, pod: usize) -> bool {
        let pod = &self.pods[pod];
        index(pod.running) + pod.prefetched.len() >= index(self.holds_max)
    }

    fn start_next(&mut self, at: usize, now_ms: i64) {
        let pod = &mut self.pods[at];

        if pod.running < self.runs_max
            && let Some(mut job) = pod.prefetched.pop_front()
        {
            pod.running += 1;
            job.started = Some(crate::number::second(now_ms / 1000));
            self.attempts.push(Reverse(Attempt {
                end_ms: now_ms + job.length_ms,
                pod: Some(at),
                end: End::Finished,
                job,
            }));
        }
    }

    fn resize(&mut self, pods: usize, now_ms: i64) {
        if pods < self.pods.len() {
            self.remove_pods(pods, now_ms);
        }

        self.turns.extend(self.pods.len()..pods);
        self.pods.resize_with(pods, Pod::default);
        self.hand_out(now_ms);
    }

    fn remove_pods(&mut self, left: usize, now_ms: i64) {
        let removed = self.pods.split_off(left);
        self.turns.retain(|pod| *pod < left);

        let kill_ms = now_ms + self.grace_ms;
        let mut exits_ms = vec![now_ms; removed.len()];
        let mut attempts = std::mem::take(&mut self.attempts).into_vec();
        for Reverse(attempt) in &mut attempts {
            if let Some(pod) = attempt.pod.take_if(|pod| *pod >= left) {
                if attempt.end_ms > kill_ms {
                    attempt.end = End::Killed;
                    attempt.end_ms = kill_ms;
                }
                exits_ms[pod - left] = exits_ms[pod - left].max(attempt.end_ms);
            }
        }

        for (pod, end_ms) in removed.into_iter().zip(exits_ms) {
            attempts.extend(pod.prefetched.into_iter().map(|job| {
                Reverse(Attempt {
                    end_ms,
                    pod: None,
                    end: End::Returned,
                    job,
                })
            }));
        }
        self.attempts = attempts.into();
    }
}

#[cfg(test)]
mod tests {
    use flyball_workloads::load::Load;
    use serde_json::{Value, json};

    use super::*;

    fn model(mut queue: Value) -> SingleJobs {
        queue["arrivals"] = 0.into();
        let mut load = Load::from_json(&json!({"queues": {"a": queue}}), &Value::Null).unwrap();
        crate::queue::tabulate(&mut load, 0, 0);

        SingleJobs::of(&load.queues["a"], 30, 0).unwrap()
    }

    /// The finished jobs, if so many arrive in second 0.
    fn run(queue: Value, jobs: Nano, pods: impl Fn(Second) -> usize) -> Vec<Job> {
        let mut model = model(queue);
        let mut finished = Vec::new();

        for second in 0..300 {
            let arrivals = Nano::from(second == 0) * jobs * UNIT;
            model.pass(second, arrivals, pods(second), &mut |job| {
                finished.push(job);
            });
        }
        finished
    }

    #[test]
    fn a_new_pod_does_not_get_the_jobs_that_another_has_prefetched() {
        for (prefetch, expected) in [(1, [0, 5, 5]), (3, [0, 20, 40])] {
            let queue = json!({"jobTime": 20, "prefetch": prefetch, "variation": "none"});
            let jobs = run(queue, 3, |second| if second < 5 { 1 } else { 3 });

            let starts: Vec<_> = jobs.iter().filter_map(|job| job.started).collect();
            assert_eq!(starts, expected);
        }
    }

    #[test]
    fn a_removed_pod_keeps_its_prefetched_jobs_until_its_running_one_has_ended() {
        let queue = json!({"jobTime": 20, "prefetch": 2, "variation": "none"});
        let jobs = run(queue, 2, |second| usize::from(second != 5));

        let starts: Vec<_> = jobs.iter().filter_map(|job| job.started).collect();
        assert_eq!(starts, [0, 20]);
    }

    #[test]
    fn a_job_that_outlasts_the_grace_period_is_killed_and_starts_again() {
        for (seconds, expected) in [(39, (Some(0), false)), (41, (Some(100), true))] {
            let queue = json!({"jobTime": seconds, "variation": "none"});
            let jobs = run(queue, 1, |second| usize::from(!(10..100).contains(&second)));

            let ends: Vec<_> = jobs.iter().map(|it| (it.started, it.was_killed)).collect();
            assert_eq!(ends, [expected]);
        }
    }

    #[test]
    fn each_variation_keeps_the_mean_time_of_a_job() {
        for (variation, deviations) in [
            ("none", 0.0..0.01),
            ("moderate", 0.9..1.1),
            ("high", 2.7..3.3),
        ] {
            let mut model = model(json!({"jobTime": 1, "variation": variation}));
            let lengths = (0..100_000)
                .map(|_| model.new_job(0).length_ms)
                .map(|it| crate::number::float(it) / 1000.0);
            let lengths: Vec<_> = lengths.collect();

            let mean = lengths.iter().sum::<f64>() / 100_000.0;
            let variance = lengths.iter().map(|it| (it - mean).powi(2)).sum::<f64>() / 100_000.0;
            assert!((mean - 1.0).abs() < 0.03, "{variation}: {mean}");
            assert!(
                deviations.contains(&variance.sqrt()),
                "{variation}: {variance}"
            );
        }
    }
}
