//! How long the jobs of a queue wait until a pod starts them. The broker hands out the oldest job first.

use std::collections::VecDeque;
use std::ops::Range;

use flyball_text::screen::duration::duration_in_words;
use flyball_workloads::load::curve::{Nano, UNIT};
use flyball_workloads::load::jobs::JobState;
use serde::{Deserialize, Serialize};

use crate::Second;
use crate::number::{count, float, index, units};
use crate::queue::ReadQueue;
use crate::queue::single_jobs::{Job, SingleJobs};
use crate::run::Pods;

/// The seconds that a job may wait, unless the user says.
pub const USUAL_WAIT: Second = 60;

/// A wait is met if at most this percentage of the jobs wait longer.
pub const LATE_PERCENT_MAX: f64 = 5.0;

/// The waits of the jobs that have arrived in some time. A job that still waits at the end counts with its time so far.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Waits {
    /// The time that a job may wait.
    pub acceptable_seconds: Second,
    /// The number of jobs.
    pub jobs: f64,
    /// The part of the jobs that have waited longer than that.
    pub late_percent: f64,
    /// 95% of the jobs have waited at most this long.
    pub p95_seconds: Second,
    /// The mean of all waits.
    pub mean_seconds: f64,
    /// The part of the jobs that a scale-down has killed. Only the model of single jobs has any. Their wait lasts until their last start.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub killed_percent: f64,
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
fn is_zero(value: &f64) -> bool {
    *value == 0.0
}

impl Waits {
    /// The waits of the jobs that arrive in `time`, if the queue has these pods from second 0 on. `None` if no job arrives.
    pub fn of(
        queue: &ReadQueue<'_>,
        pods: &[(Range<Second>, Pods)],
        time: &Range<Second>,
        acceptable_seconds: Second,
    ) -> Option<Self> {
        match queue.single_jobs() {
            Some(model) => Self::of_single_jobs(model, queue, pods, time, acceptable_seconds),
            None => Self::of_total(queue, pods, time, acceptable_seconds),
        }
    }

    fn of_single_jobs(
        mut model: SingleJobs,
        queue: &ReadQueue<'_>,
        pods: &[(Range<Second>, Pods)],
        time: &Range<Second>,
        acceptable_seconds: Second,
    ) -> Option<Self> {
        let end = pods.last()?.0.end;
        let mut by_wait = vec![0];
        let mut killed = 0.0;

        let mut add = |job: Job| {
            if time.contains(&job.arrived) {
                let wait = index(job.started.unwrap_or(end) - job.arrived);
                by_wait.resize(by_wait.len().max(wait + 1), 0);
                by_wait[wait] += UNIT;
                killed += f64::from(job.was_killed);
            }
        };
        for (span, pods) in pods {
            for now in span.clone() {
                model.pass(now, queue.arrivals(now), index(pods.ready), &mut add);
            }
        }
        model.unfinished().for_each(add);

        let waits = Self::of_counts(&by_wait, acceptable_seconds)?;
        Some(Self {
            killed_percent: killed * 100.0 / waits.jobs,
            ..waits
        })
    }

    fn of_total(
        queue: &ReadQueue<'_>,
        pods: &[(Range<Second>, Pods)],
        time: &Range<Second>,
        acceptable_seconds: Second,
    ) -> Option<Self> {
        let mut by_wait = vec![0];
        let mut add = |arrived: Second, now: Second, jobs: Nano| {
            if time.contains(&arrived) {
                let wait = index(now - arrived);
                by_wait.resize(by_wait.len().max(wait + 1), 0);
                by_wait[wait] += jobs;
            }
        };

        let mut state = JobState::default();
        let mut waiting: VecDeque<(Second, Nano)> = VecDeque::new();
        for (span, pods) in pods {
            if span.start >= time.end && waiting.front().is_none_or(|(at, _)| *at >= time.end) {
                break;
            }

            for now in span.clone() {
                let arrivals = queue.arrivals(now);
                let mut started = state.pass(queue.jobs, now.into(), arrivals, index(pods.ready));
                if arrivals > 0 {
                    waiting.push_back((now, arrivals));
                }

                while started > 0
                    && let Some((arrived, jobs)) = waiting.front_mut()
                {
                    let taken = started.min(*jobs);
                    add(*arrived, now, taken);

                    started -= taken;
                    *jobs -= taken;
                    if *jobs == 0 {
                        waiting.pop_front();
                    }
                }
            }
        }

        let end = pods.last()?.0.end;
        for (arrived, jobs) in waiting {
            add(arrived, end, jobs);
        }
        Self::of_counts(&by_wait, acceptable_seconds)
    }

    /// `by_wait` has the jobs in billionths for each wait in seconds.
    fn of_counts(by_wait: &[Nano], acceptable_seconds: Second) -> Option<Self> {
        let all = Some(by_wait.iter().sum::<Nano>()).filter(|all| *all >= UNIT / 2)?;
        let late: Nano = by_wait.iter().skip(index(acceptable_seconds) + 1).sum();

        let mut so_far = 0;
        let p95 = by_wait.iter().position(|jobs| {
            so_far += jobs;
            so_far * 20 >= all * 19
        })?;
        let waits = by_wait.iter().zip(0..);
        let total: f64 = waits.map(|(jobs, wait)| units(*jobs) * float(wait)).sum();

        Some(Self {
            acceptable_seconds,
            jobs: units(all),
            late_percent: units(late) * 100.0 / units(all),
            p95_seconds: count(p95),
            mean_seconds: total / units(all),
            killed_percent: 0.0,
        })
    }

    /// The waits of the jobs of both. Its percentile is an upper limit.
    pub fn joined(one: Option<Self>, other: Option<Self>) -> Option<Self> {
        let (Some(one), Some(other)) = (one, other) else {
            return one.or(other);
        };
        let jobs = one.jobs + other.jobs;
        let mean = |first: f64, second: f64| (first * one.jobs + second * other.jobs) / jobs;

        Some(Self {
            acceptable_seconds: one.acceptable_seconds,
            jobs,
            late_percent: mean(one.late_percent, other.late_percent),
            p95_seconds: one.p95_seconds.max(other.p95_seconds),
            mean_seconds: mean(one.mean_seconds, other.mean_seconds),
            killed_percent: mean(one.killed_percent, other.killed_percent),
        })
    }

    /// Whether at most 5% of the jobs wait longer than is acceptable.
    pub fn is_met(&self) -> bool {
        self.late_percent <= LATE_PERCENT_MAX
    }

    /// The part of the late jobs, such as `0.3%` or `41%`. It is rounded up, so that a missed wait never reads as 5%.
    pub fn late(&self) -> String {
        match self.late_percent {
            percent @ 10.0.. => format!("{percent:.0}%"),
            percent => format!("{}%", (percent * 10.0 - 1e-9).ceil().abs() / 10.0),
        }
    }

    /// The late jobs as a clause, such as `41% of the jobs wait longer than 1 min`.
    pub fn late_in_words(&self) -> String {
        let time = duration_in_words(self.acceptable_seconds);
        format!("{} of the jobs wait longer than {time}", self.late())
    }

    /// The late jobs as the cell of a table, such as `41% wait over 1 min`.
    pub fn late_in_brief(&self) -> String {
        let time = duration_in_words(self.acceptable_seconds);
        format!("{} wait over {time}", self.late())
    }

    /// The late jobs if the wait is missed, and else how long most jobs wait.
    pub fn in_words(&self) -> String {
        match self.p95_seconds {
            _ if !self.is_met() => self.late_in_words(),
            0 => "95% of the jobs start at once".to_owned(),
            time => format!("95% of the jobs wait at most {}", duration_in_words(time)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_is_late_from_the_second_after_the_acceptable_wait() {
        let waits = Waits::of_counts(&[90 * UNIT, 0, 5 * UNIT, 5 * UNIT], 2).unwrap();
        assert_eq!(waits.in_words(), "95% of the jobs wait at most 2 s");

        let waits = Waits::of_counts(&[9499 * UNIT, 501 * UNIT], 0).unwrap();
        assert_eq!(waits.in_words(), "5.1% of the jobs wait longer than 0 s");
    }
}
