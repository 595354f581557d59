//! A queue of jobs, second by second: jobs arrive, wait for a free place in a pod, and run.
//!
//! | field | meaning |
//! |---|---|
//! | `arrivals` | a curve with the jobs that arrive in a second, or in the time `per` |
//! | `serves` | the jobs that a busy pod finishes in a second. They then arrive evenly, like a liquid |
//! | `jobTime`, `jobsPerPod` | in place of `serves`: the time of a job, and the jobs that a pod runs at once. Whole jobs then arrive at random |
//! | `prefetch` | the jobs that a pod holds, including the running ones. Metrics count all of them as running |
//! | `variation` | how much the times of the jobs differ. Only the simulator's model of single jobs uses it |
//! | `countsRunning` | whether the metric with the queue's name also counts the running jobs |
//! | `runningMetric` | the name of a second metric, which counts only those |
//!
//! All jobs take the same time. A pod that is removed finishes its jobs, and no job fails. Only integers are used, so the results are
//! the same on every machine.

use std::collections::VecDeque;
use std::sync::Arc;

use flyball_api::InputError;
use serde_json::{Map, Value};

use super::Load;
use super::curve::{Curve, MILLI, Nano, UNIT, read_exact_amount, read_millis};
use crate::draw::{Purpose, draw};

const FIELDS: [&str; 10] = [
    "arrivals",
    "per",
    "serves",
    "jobTime",
    "jobsPerPod",
    "prefetch",
    "variation",
    "countsRunning",
    "runningMetric",
    "labels",
];

/// **Bound:** the time of a job in milliseconds. The running jobs have up to one entry for each of its seconds.
const JOB_MS_MAX: i64 = 86_400_000;

/// **Bound:** the jobs that a pod runs at once, so that no product overflows.
const JOBS_PER_POD_MAX: i64 = 1_000_000;

/// Below this many arrivals in a second, each job is drawn by itself.
const FEW: Nano = 4;

/// How much the times of jobs differ from their mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobVariation {
    /// All take the same time.
    None,
    /// The times are exponential: one job in twenty takes over three times the mean.
    Moderate,
    /// One job in twenty takes about ten times the mean.
    High,
}

impl JobVariation {
    /// Its word in a scenario and in a flag.
    pub const fn word(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Moderate => "moderate",
            Self::High => "high",
        }
    }

    /// Reads such a word.
    pub fn parse(word: &str) -> Result<Self, InputError> {
        let mut all = [Self::None, Self::Moderate, Self::High].into_iter();
        all.find(|it| it.word().eq_ignore_ascii_case(word))
            .ok_or_else(|| "write none, moderate or high".into())
    }
}

/// How the jobs of a queue arrive and run, and what its metrics count.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JobQueue {
    /// The jobs that arrive in `per_ms`, rounded to thousandths.
    arrivals: Curve,
    /// Those arrivals times [`MILLI`], if thousandths are too coarse for them.
    magnified: Option<Curve>,
    per_ms: i64,
    /// The jobs that a busy pod finishes in a second.
    pub serves: Nano,
    /// Labels of its metrics.
    pub labels: Map<String, Value>,
    /// The time of a job in milliseconds.
    pub job_ms: i64,
    /// The jobs that a pod runs at once.
    pub jobs_per_pod: i64,
    /// The jobs that a pod holds, including the running ones; `None` if that is not known, and it holds only those.
    pub prefetch: Option<i64>,
    /// `None` if that is not known, and all jobs take the same time.
    pub variation: Option<JobVariation>,
    /// Whether it has `jobTime`, and so whole jobs.
    pub has_whole_jobs: bool,
    /// Whether the metric with the queue's name also counts the running jobs; `None` if that is not known, and it does not.
    pub counts_running: Option<bool>,
    /// A second metric, which counts only the running jobs.
    pub running_metric: Option<String>,
    /// The arrivals of each second from 0 on, in billionths. They replace the curve, so that many runs need not compute it again.
    pub table: Option<Arc<[i64]>>,
    /// The seconds for which a job keeps its place. With 1, a pod takes `serves` jobs in each second.
    steps: i64,
    /// The places of a pod in billionths: the jobs that it starts in `steps` seconds.
    places: Nano,
}

/// The jobs that a metric counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metered {
    waiting: bool,
    running: bool,
}

impl Metered {
    /// The value of the metric, if the broker has so many jobs, and the pods hold so many.
    pub const fn count(self, in_broker: Nano, held: Nano) -> Nano {
        in_broker * self.waiting as Nano + held * self.running as Nano
    }
}

/// The jobs of a queue at the start of a second. All amounts are in billionths.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct JobState {
    /// The jobs that no pod has started.
    pub waiting: Nano,
    /// The running jobs, the oldest first.
    batches: VecDeque<Batch>,
    /// The sums of the batches.
    running: Nano,
    placed: Nano,
    /// The pods of the last second.
    pods: usize,
}

/// Jobs that have started in the same second.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Batch {
    /// The second from which their places are free again.
    end: i64,
    jobs: Nano,
    /// Those of them whose pods are not being removed.
    placed: Nano,
}

/// The queue that has a metric of this name, and that name.
pub fn queue_of_metric<'l>(load: &'l Load, metric: &str) -> Option<(&'l str, &'l JobQueue)> {
    load.queues.iter().find_map(|(name, queue)| {
        let (name, _) = queue.metrics(name).find(|(name, _)| *name == metric)?;
        Some((name, queue))
    })
}

impl JobQueue {
    pub(super) fn read(value: &Value) -> Result<Self, InputError> {
        let object = value.as_object().ok_or("must be an object")?;
        if let Some(stray) = object.keys().find(|key| !FIELDS.contains(&key.as_str())) {
            let known = FIELDS.join(", ");
            return Err(format!("unknown field \"{stray}\"; a queue has {known}").into());
        }

        let labels = optional(value, "labels", "an object", |it| it.as_object().cloned())?;
        let arrivals = Curve::read(&value["arrivals"]).map_err(|why| why.at("arrivals"))?;
        let counts_running = optional(value, "countsRunning", "true or false", Value::as_bool)?;
        let running_metric = optional(value, "runningMetric", "a name", Value::as_str)?;

        let time = |it: &Value| {
            read_millis(it)
                .ok()
                .filter(|ms| (1..=JOB_MS_MAX).contains(ms))
        };
        let per_ms = optional(value, "per", "a time from 1ms to 24h", time)?;
        let given_ms = optional(value, "jobTime", "a time from 1ms to 24h", time)?;

        let count = |it: &Value| it.as_i64().filter(|it| (1..=JOBS_PER_POD_MAX).contains(it));
        let jobs_per_pod = optional(
            value,
            "jobsPerPod",
            "a whole number from 1 to 1000000",
            count,
        )?;
        let jobs_per_pod = jobs_per_pod.unwrap_or(1);
        let prefetch = optional(
            value,
            "prefetch",
            "a whole number from jobsPerPod to 1000000",
            |it| count(it).filter(|held| *held >= jobs_per_pod),
        )?;
        let variation = optional(value, "variation", "none, moderate or high", |it| {
            JobVariation::parse(it.as_str()?).ok()
        })?;

        let milli_slots = Nano::from(jobs_per_pod) * UNIT * 1000;

        let (serves, job_ms) = match given_ms {
            Some(_) if object.contains_key("serves") => {
                return Err("has both serves and jobTime: remove one".into());
            }
            Some(job_ms) => (milli_slots / Nano::from(job_ms), job_ms),
            None => {
                let serves = read_exact_amount(&value["serves"]).map_err(|why| why.at("serves"))?;
                let job_ms = (milli_slots / serves.max(1)).clamp(1, JOB_MS_MAX.into());
                (serves, job_ms as i64)
            }
        };

        let tracks_jobs =
            given_ms.is_some() || counts_running == Some(true) || running_metric.is_some();
        let steps = if tracks_jobs {
            (job_ms + 999) / 1000
        } else {
            1
        };
        let places = match given_ms {
            Some(job_ms) => milli_slots * Nano::from(steps) / Nano::from(job_ms),
            None => serves * Nano::from(steps),
        };

        Ok(Self {
            arrivals,
            serves,
            labels: labels.unwrap_or_default(),
            magnified: Curve::read_magnified(&value["arrivals"])?,
            per_ms: per_ms.unwrap_or(1000),
            job_ms,
            jobs_per_pod,
            prefetch,
            variation,
            has_whole_jobs: given_ms.is_some(),
            counts_running,
            running_metric: running_metric.map(str::to_owned),
            table: None,
            steps,
            places,
        })
    }

    /// The names of its metrics, with what each counts. `name` is that of the queue.
    pub fn metrics<'q>(&'q self, name: &'q str) -> impl Iterator<Item = (&'q str, Metered)> {
        let own = Metered {
            waiting: true,
            running: self.counts_running == Some(true),
        };
        let second = Metered {
            waiting: false,
            running: true,
        };

        let running = self.running_metric.as_deref();
        let own = (running != Some(name)).then_some((name, own));
        own.into_iter().chain(running.map(|name| (name, second)))
    }

    /// Whether one of its metrics counts the running jobs.
    pub fn shows_running(&self) -> bool {
        self.counts_running == Some(true) || self.running_metric.is_some()
    }

    /// The pods that keep up with the mean arrivals of second 0. Only whole jobs already run then, so it is 0 for others.
    pub fn first_pods(&self) -> i64 {
        let serves = self.serves.max(1);
        let pods = (self.rate(0, 0) + serves - 1) / serves;
        i64::from(self.has_whole_jobs) * i64::try_from(pods).unwrap_or(i64::MAX)
    }

    /// The mean arrivals in this second according to the curve, in billionths.
    pub fn rate(&self, second: i64, seed: u64) -> Nano {
        let per_time = match &self.magnified {
            Some(curve) => curve.at(second * 1000, seed) / MILLI,
            None => self.arrivals.at(second * 1000, seed),
        };
        per_time * 1000 / Nano::from(self.per_ms)
    }

    /// The jobs that arrive in this second, in billionths.
    #[inline]
    pub fn arrivals(&self, second: i64, seed: u64) -> Nano {
        let known = self.table.as_ref().and_then(|it| it.get(second as usize));
        known.map_or_else(|| self.drawn(second, seed), |jobs| Nano::from(*jobs))
    }

    /// The same without the table.
    pub fn drawn(&self, second: i64, seed: u64) -> Nano {
        let rate = self.rate(second, seed);
        if self.has_whole_jobs {
            whole_jobs(rate, second, seed) * UNIT
        } else {
            rate
        }
    }
}

/// A field that may be missing. `what` is what it must be.
fn optional<'v, T>(
    object: &'v Value,
    field: &str,
    what: &str,
    read: impl Fn(&'v Value) -> Option<T>,
) -> Result<Option<T>, InputError> {
    let read = |value| read(value).ok_or_else(|| format!("{field} must be {what}").into());
    object.get(field).map(read).transpose()
}

/// A random number of jobs with the mean `rate`, spread about as if each came independently of the others.
fn whole_jobs(rate: Nano, second: i64, seed: u64) -> Nano {
    const CHANCES: u64 = 256;

    // The streams of the noise have small numbers, so these differ from them.
    let fraction = |chance: u64| {
        let number = !(second.unsigned_abs() * CHANCES + chance);
        (Nano::from(draw(seed, number, Purpose::Noise)) * UNIT) >> 32
    };

    if rate < FEW * UNIT {
        let chances = rate * 16 / UNIT + 1;
        let arrives = |chance: &u64| fraction(*chance) * chances < rate;
        return (0..chances as u64).filter(arrives).count() as Nano;
    }

    // The sum of twelve fractions is nearly normal, with a variance of 1.
    let normal = (0..12).map(fraction).sum::<Nano>() - 6 * UNIT;
    let deviation = (rate * UNIT).isqrt();
    ((rate + normal * deviation / UNIT + fraction(12)) / UNIT).max(0)
}

impl JobState {
    /// Simulates one second in which `pods` pods take jobs. Returns the jobs that have started.
    #[inline]
    pub fn pass(&mut self, queue: &JobQueue, second: i64, arrivals: Nano, pods: usize) -> Nano {
        if second == 0 && queue.has_whole_jobs {
            self.begin_busy(queue, pods);
        }
        if pods < self.pods {
            self.remove_pods(pods);
        }
        self.pods = pods;

        while let Some(batch) = self.batches.front().filter(|it| it.end <= second) {
            self.running -= batch.jobs;
            self.placed -= batch.placed;
            self.batches.pop_front();
        }

        let free = (queue.places * pods as Nano - self.placed).max(0);
        let started = free.min(self.waiting + arrivals);
        self.waiting += arrivals - started;
        self.start(started, second + queue.steps);
        started
    }

    /// The value of a metric in billionths.
    #[inline]
    pub fn value(&self, queue: &JobQueue, metered: Metered) -> Nano {
        let room = queue.prefetch.map_or(0, |held| held - queue.jobs_per_pod);
        let prefetched = self.waiting.min(Nano::from(room * self.pods as i64) * UNIT);
        let in_broker = self.waiting - prefetched;
        if !metered.running {
            return in_broker;
        }

        // A job keeps its place for whole seconds, but only runs for a part of the last one.
        let part = (queue.job_ms << 30) / (queue.steps * 1000);
        let running = (self.running * Nano::from(part)) >> 30;
        metered.count(in_broker, prefetched + running)
    }

    #[inline]
    fn start(&mut self, jobs: Nano, end: i64) {
        if jobs > 0 {
            self.running += jobs;
            self.placed += jobs;
            self.batches.push_back(Batch {
                end,
                jobs,
                placed: jobs,
            });
        }
    }

    /// The pods already work on the jobs from before second 0.
    fn begin_busy(&mut self, queue: &JobQueue, pods: usize) {
        let each = queue.rate(0, 0).min(queue.serves * pods as Nano);
        for end in 0..queue.steps {
            self.start(each, end);
        }
    }

    /// The removed pods take their share of the running jobs with them.
    fn remove_pods(&mut self, left: usize) {
        let share = ((left as Nano) << 30) / self.pods as Nano;
        for batch in &mut self.batches {
            batch.placed = (batch.placed * share) >> 30;
        }
        self.placed = self.batches.iter().map(|batch| batch.placed).sum();
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The waiting and the running jobs after each second, in whole jobs.
    fn run(queue: &Value, seconds: &[(Nano, usize)]) -> Vec<[Nano; 2]> {
        let queue = JobQueue::read(queue).unwrap();
        let mut jobs = JobState::default();

        let pass = |(second, (arrivals, pods)): (usize, &(Nano, usize))| {
            jobs.pass(&queue, second as i64, arrivals * UNIT, *pods);
            [jobs.waiting / UNIT, jobs.running / UNIT]
        };
        seconds.iter().enumerate().map(pass).collect()
    }

    #[test]
    fn a_job_starts_as_soon_as_a_place_is_free_and_keeps_it_for_its_time() {
        let queue = json!({"arrivals": 0, "jobTime": "3s", "jobsPerPod": 2});
        assert_eq!(
            run(&queue, &[(1, 1), (4, 1), (0, 1), (0, 1), (0, 2), (0, 2)]),
            [[0, 1], [3, 2], [3, 2], [2, 2], [0, 3], [0, 3]]
        );
    }

    #[test]
    fn a_removed_pod_finishes_its_jobs_and_does_not_block_the_others() {
        let queue = json!({"arrivals": 0, "jobTime": "1m", "jobsPerPod": 4});
        assert_eq!(run(&queue, &[(4, 2), (4, 1)]), [[0, 4], [2, 6]]);
    }

    #[test]
    fn busy_pods_finish_jobs_at_their_exact_speed_however_long_those_take() {
        for (queue, seconds_per_job) in [
            (json!({"arrivals": 0, "jobTime": "50ms"}), 0.05),
            (json!({"arrivals": 0, "jobTime": 1.4}), 1.4),
            (json!({"arrivals": 0, "jobTime": "1h"}), 3600.0),
            (json!({"arrivals": 0, "serves": 0.0002}), 5000.0),
            (
                json!({"arrivals": 0, "serves": 0.0014, "countsRunning": true}),
                714.3,
            ),
        ] {
            let queue = JobQueue::read(&queue).unwrap();
            let mut jobs = JobState::default();
            let seconds = 50 * queue.steps.max(100);

            let pass = |second| jobs.pass(&queue, second, 100 * UNIT, 1);
            let started = (0..seconds).map(pass).sum::<Nano>() as f64 / UNIT as f64;
            let error = seconds as f64 / started / seconds_per_job - 1.0;
            assert!(error.abs() < 0.001, "{queue:?}: {error}");
        }
    }

    #[test]
    fn the_running_jobs_are_the_arrivals_times_the_time_of_a_job() {
        for serves in [0.05, 0.4, 4.0] {
            let queue = json!({"arrivals": 2, "serves": serves, "countsRunning": true});
            let queue = JobQueue::read(&queue).unwrap();
            let mut jobs = JobState::default();
            for second in 0..60 {
                jobs.pass(&queue, second, queue.arrivals(second, 0), 100);
            }

            let (_, metered) = queue.metrics("jobs").next().unwrap();
            let value = jobs.value(&queue, metered) as f64 / UNIT as f64;
            assert!((value - 2.0 / serves).abs() < 0.001, "{serves}: {value}");
        }
    }

    #[test]
    fn a_metric_of_waiting_jobs_leaves_out_the_prefetched_ones() {
        let queue = json!({"arrivals": 0, "jobTime": "1 min", "jobsPerPod": 2, "prefetch": 8, "runningMetric": "held"});
        let queue = JobQueue::read(&queue).unwrap();
        let mut jobs = JobState::default();
        jobs.pass(&queue, 0, 20 * UNIT, 2);

        let metrics = queue.metrics("waiting");
        let values = metrics.map(|(_, metered)| jobs.value(&queue, metered) / UNIT);
        assert_eq!(values.collect::<Vec<_>>(), [4, 16]);
    }

    #[test]
    fn rare_arrivals_are_not_rounded() {
        for (queue, expected) in [
            (json!({"arrivals": 0.0014, "serves": 1}), 1_400_000),
            (
                json!({"arrivals": {"steps": [[0, "250u"]]}, "serves": 1}),
                250_000,
            ),
            (json!({"arrivals": 9, "per": "1h", "serves": 1}), 2_500_000),
        ] {
            assert_eq!(JobQueue::read(&queue).unwrap().arrivals(5, 0), expected);
        }
    }

    #[test]
    fn whole_jobs_have_the_mean_and_the_variance_of_independent_arrivals() {
        for rate in [0.05, 1.5, 4.0, 300.0] {
            let nano = (rate * UNIT as f64) as Nano;
            let counts = (0..40_000).map(|second| whole_jobs(nano, second, 1) as f64);

            let mean = counts.clone().sum::<f64>() / 40_000.0;
            let variance = counts.map(|it| (it - mean).powi(2)).sum::<f64>() / 40_000.0;
            assert!((mean / rate - 1.0).abs() < 0.06, "{rate}: {mean}");
            assert!((variance / rate - 1.0).abs() < 0.12, "{rate}: {variance}");
        }
    }

    #[test]
    fn a_contradiction_or_a_value_out_of_range_is_refused() {
        for (fields, expected) in [
            (json!({"serves": 1, "jobTime": 1}), "has both"),
            (json!({"jobTime": "25h"}), "jobTime must be"),
            (
                json!({"jobTime": 1, "jobsPerPod": 4, "prefetch": 2}),
                "prefetch must be",
            ),
            (json!({"jobTime": 0}), "jobTime must be"),
            (json!({"jobTime": 1, "jobsPerPod": 0}), "jobsPerPod must be"),
        ] {
            let mut queue = fields;
            queue["arrivals"] = 1.into();

            let error = JobQueue::read(&queue).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
