//! The samples that the metrics APIs would return, for pods and for other metrics, as of the last
//! scrape. The arithmetic equals that of the embedded API server's load model, including the
//! rounding.

use std::sync::Arc;

use flyball_core::groups::{Class, Groups, Member};
use flyball_core::pod::{Phase, PodFacts, Readiness, ReadyState, Sample};
use flyball_core::release::Release;
use flyball_core::time::Span;
use flyball_workloads::load::curve::{MILLI, Nano, UNIT};
use flyball_workloads::load::sample::Scrape;

use crate::Second;
use crate::fleet::{Fleet, Pod};
use crate::number::{second, signed};
use crate::table::{Table, milli};
use crate::world::{START, instant, second_of};

/// Nanocores in a thousandth of a core.
const MILLICORE: i64 = 1_000_000;

/// The source of one per-pod metric in one workload.
#[derive(Clone, Debug)]
pub(crate) struct Source<'w> {
    pub measured: Measured<'w>,
    /// The index of the container to read; `None` for the sum of all.
    pub container: Option<usize>,
    pub pod: Prototype,
}

/// A pod of a workload as an input of the core. All pods share most of its fields, which are
/// therefore set only once.
#[derive(Clone, Debug)]
pub(crate) struct Prototype {
    /// The pod for [`Groups`].
    pub member: Member,
    /// The pod for [`GroupRule::classify`](flyball_core::groups::GroupRule::classify).
    pub facts: PodFacts,
}

/// What is measured.
#[derive(Clone, Debug)]
pub(crate) enum Measured<'w> {
    /// Cpu or memory.
    Resource {
        /// The total that the ready pods share.
        total: Option<&'w Arc<Table>>,
        /// What each running pod uses in addition.
        each: Option<&'w Arc<Table>>,
        /// The usage of a pod without a share of the total, in thousandths.
        idle: i64,
        /// The unit of the API, which determines how values are rounded.
        unit: Unit,
    },
    /// A custom metric of pods. Its value is the sum of these series, which the ready pods share.
    Custom(Vec<&'w Table>),
    /// The metric of a queue with this name. The ready pods share its jobs.
    Queue(&'w str),
}

/// How a metrics API rounds a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    /// To nanocores; the client then rounds up to thousandths.
    Cores,
    /// Down to whole bytes.
    Bytes,
}

/// Sorts the pods of a workload into `groups`, with their latest available samples. Returns the
/// number of samples.
pub(crate) fn count(
    groups: &mut Groups,
    fleet: &Fleet<'_>,
    source: &mut Source<'_>,
    now: Second,
) -> usize {
    let Source {
        measured,
        container,
        pod: prototype,
    } = source;
    let scraped = Scraped::new(fleet, measured, *container, now);
    let at = scraped.at;
    let window = scraped.window();

    // Ordinary pods that were ready during the whole window have the same sample, so they are added
    // together. Most pods are.
    let window_start = at - second(window.whole_seconds());
    let is_alike = |pod: &&Pod| pod.ready <= window_start && pod.load == 1 && !scraped.has_failed;
    let oldest = fleet.pods().iter().take_while(is_alike).count();
    let newer = &fleet.pods()[oldest..];

    let mut samples = oldest + newer.iter().filter(is_alike).count();
    if let Some(pod) = fleet.pods().iter().find(is_alike) {
        prototype.member.usage = Some(scraped.usage(pod, pod.ready));
        prototype.member.class = Class::Counted;
        prototype.member.running_and_ready = true;
        groups.add_alike(&prototype.member, signed(samples));
    }

    for together in newer.chunk_by(have_same_past) {
        let Some(first) = together.first().filter(|pod| !is_alike(pod)) else {
            continue;
        };

        let sample = scraped.sample(first);
        for pod in together {
            samples += usize::from(sample.is_some());
            prototype.sort(groups, pod, false, sample, now);
        }
    }

    for pod in fleet.leaving() {
        samples += usize::from(scraped.sampled_since(pod).is_some());
        prototype.sort(groups, pod, true, None, now);
    }

    samples
}

/// Such pods have the same sample. A readiness probe that has failed gives a pod a past of its own.
fn have_same_past(one: &Pod, other: &Pod) -> bool {
    one.running == other.running
        && one.started == other.started
        && one.load == other.load
        && one.ready == one.started
        && other.ready == other.started
}

/// Every pod of a workload as the API server would return it, with its latest available sample.
pub(crate) fn each(
    fleet: &Fleet<'_>,
    source: &Source<'_>,
    now: Second,
) -> Vec<(PodFacts, Option<Sample>)> {
    let scraped = Scraped::new(fleet, &source.measured, source.container, now);
    let staying = fleet.pods().iter().map(|pod| (pod, false));
    let all = staying.chain(fleet.leaving().map(|pod| (pod, true)));
    let read = |(pod, terminating)| {
        let mut prototype = source.pod.clone();
        prototype.fill(pod, terminating, now);
        (prototype.facts, scraped.sample(pod))
    };
    all.map(read).collect()
}

/// Whether the scrape at this second failed.
fn has_failed(fleet: &Fleet<'_>, at: Second) -> bool {
    fleet.workload.scrape.misses(instant(at).0, START.0)
}

impl Prototype {
    /// Sorts one pod by the core's rule and adds it.
    fn sort(
        &mut self,
        groups: &mut Groups,
        pod: &Pod,
        terminating: bool,
        sample: Option<Sample>,
        now: Second,
    ) {
        self.fill(pod, terminating, now);
        let Self { member, facts } = self;
        // Releases differ only for pods that have succeeded, and no simulated pod does.
        let rule = groups.rule();
        member.class = rule.classify(Release::DEFAULT, facts, sample.as_ref(), instant(now));
        member.usage = sample.map(|sample| sample.value);
        member.running_and_ready = facts.is_running_and_ready();
        groups.add(member);
    }

    /// Sets the fields that differ between pods.
    fn fill(&mut self, pod: &Pod, terminating: bool, now: Second) {
        let facts = &mut self.facts;
        let has_node = pod.node <= now;
        facts.phase = if pod.running <= now {
            Phase::Running
        } else {
            Phase::Pending
        };
        facts.terminating = terminating;
        facts.start = has_node.then(|| instant(pod.node));
        let (state, since) = if pod.ready <= now {
            (ReadyState::True, pod.ready)
        } else {
            (ReadyState::False, pod.unready)
        };
        facts.ready = has_node.then(|| Readiness {
            state,
            since: instant(since),
        });
    }
}

/// The results of one scrape of one workload.
struct Scraped<'a> {
    fleet: &'a Fleet<'a>,
    measured: &'a Measured<'a>,
    container: Option<usize>,
    at: Second,
    has_failed: bool,
}

impl<'a> Scraped<'a> {
    fn new(
        fleet: &'a Fleet<'a>,
        measured: &'a Measured<'a>,
        container: Option<usize>,
        now: Second,
    ) -> Self {
        let at = second_of(fleet.workload.scrape.instant(instant(now).0));
        Self {
            fleet,
            measured,
            container,
            at,
            has_failed: has_failed(fleet, at),
        }
    }

    fn window(&self) -> Span {
        Span::seconds(self.fleet.workload.scrape.window_seconds())
    }

    /// The pod's latest available sample, if there is one.
    fn sample(&self, pod: &Pod) -> Option<Sample> {
        let since = self.sampled_since(pod)?;
        Some(Sample {
            timestamp: instant(self.at),
            window: self.window(),
            value: self.usage(pod, since),
        })
    }

    /// The second from which the pod has samples; `None` if it has none yet.
    fn sampled_since(&self, pod: &Pod) -> Option<Second> {
        let since = if self.fleet.workload.scrape.needs_ready() {
            self.fleet.ready_since(pod, self.at)
        } else {
            Some(pod.running).filter(|since| *since <= self.at)
        };
        since.filter(|_| !self.has_failed)
    }

    /// The pod's usage in thousandths, as the client reads it.
    fn usage(&self, pod: &Pod, since: Second) -> i64 {
        if let Some(usage) = self.plain_usage(pod, since) {
            return usage;
        }
        match self.measured {
            Measured::Custom(series) => {
                let total = |at| {
                    series
                        .iter()
                        .map(|one| Nano::from(one.at(at)) * MILLI)
                        .sum()
                };
                let mean = self.mean(since, |at| self.part(pod, total(at), at).unwrap_or(0));
                milli(mean)
            }
            Measured::Queue(metric) => {
                let jobs = |at| {
                    self.fleet
                        .carried()
                        .map_or(0, |it| it.backlog_at(metric, at))
                };
                let share = |at| self.part(pod, Nano::from(jobs(at)) * MILLI, at);
                milli(self.mean(since, |at| share(at).unwrap_or(0)))
            }
            Measured::Resource { .. } => {
                let all = 0..self.fleet.workload.containers.len();
                let read = self.container.map_or(all, |index| index..index + 1);
                read.map(|index| self.container_usage(pod, index, since))
                    .sum()
            }
        }
    }

    /// The usage in the most frequent case, which needs only 64 bits: cpu of a pod with one
    /// container that was ready during the whole window.
    fn plain_usage(&self, pod: &Pod, since: Second) -> Option<i64> {
        let Measured::Resource {
            total: Some(total),
            each: None,
            unit: Unit::Cores,
            ..
        } = self.measured
        else {
            return None;
        };

        let workload = self.fleet.workload;
        let seconds = workload
            .scrape
            .seconds(instant(self.at).0, instant(since).0)?;
        let from = second_of(seconds.start);
        let to = second_of(seconds.end);
        let ([container], true) = (&workload.containers[..], pod.ready <= from) else {
            return None;
        };

        let limit = container
            .cpu_limit
            .map_or(i64::MAX, |limit| limit.saturating_mul(MILLICORE));
        let mut sum = 0_i64;
        // A recorded load stays the same for many seconds, and a division is slow.
        let mut last = ((-1, 0), 0);
        for at in from..to {
            let shared @ (load, shares) = (
                total.at(at) + self.retried(at),
                self.fleet.shares_at(at).max(1),
            );
            if shared != last.0 {
                last = (
                    shared,
                    (load.checked_mul(pod.load * MILLICORE)? / shares).min(limit),
                );
            }
            sum = sum.checked_add(last.1)?;
        }

        let mean = sum / i64::from(to - from);
        Some(mean / MILLICORE + i64::from(mean % MILLICORE > 0))
    }

    fn container_usage(&self, pod: &Pod, index: usize, since: Second) -> i64 {
        let &Measured::Resource {
            total,
            each,
            idle,
            unit,
        } = self.measured
        else {
            return 0;
        };

        let containers = &self.fleet.workload.containers;
        let parts: i64 = containers.iter().map(|container| container.part).sum();
        let container = &containers[index];
        let limit = container.cpu_limit.filter(|_| unit == Unit::Cores);
        let limit = limit.map_or(Nano::MAX, |limit| Nano::from(limit) * MILLI);

        let used = self.mean(since, |at| {
            let again = if unit == Unit::Cores {
                self.retried(at)
            } else {
                0
            };
            let total = total.map(|total| Nano::from(total.at(at) + again) * MILLI);
            let total = total.and_then(|total| self.part(pod, total, at));
            let idle = Nano::from(idle) * MILLI;
            let each = each.map_or(0, |each| Nano::from(each.at(at)) * MILLI);
            let whole = total.unwrap_or(idle) + each;
            divided(whole * Nano::from(container.part), parts.max(1)).min(limit)
        });

        match unit {
            Unit::Cores => milli(used + MILLI - 1),
            Unit::Bytes => milli(used / UNIT * UNIT),
        }
    }

    /// Cpu for retried requests at a second.
    fn retried(&self, at: Second) -> i64 {
        self.fleet
            .carried()
            .map_or(0, |carried| carried.retried_at(at))
    }

    /// The mean over the sample's window, but not from before `since`.
    fn mean(&self, since: Second, of: impl Fn(Second) -> Nano) -> Nano {
        let scrape = &self.fleet.workload.scrape;
        mean(scrape, instant(self.at).0, instant(since).0, of)
    }

    /// A pod's share of a total at a second; `None` if it was not ready then.
    fn part(&self, pod: &Pod, total: Nano, at: Second) -> Option<Nano> {
        self.fleet.ready_since(pod, at)?;
        let shares = self.fleet.shares_at(at).max(1);
        Some(divided(total * Nano::from(pod.load), shares))
    }
}

/// A division of 64 bits is many times faster.
fn divided(amount: Nano, by: i64) -> Nano {
    match i64::try_from(amount) {
        _ if by == 1 => amount,
        Ok(small) => (small / by).into(),
        Err(_) => amount / Nano::from(by),
    }
}

/// A value that does not belong to single pods.
#[derive(Clone, Copy)]
pub(crate) enum TotalSource<'w> {
    /// A series of a load.
    Table(&'w Table),
    /// The metric of a queue with this name.
    Queue(&'w str),
}

/// The value of the latest available scrape: the mean over its window. `None` if the scrape failed.
pub(crate) fn value(source: TotalSource<'_>, fleet: &Fleet<'_>, now: Second) -> Option<Nano> {
    let scrape = &fleet.workload.scrape;
    let at = scrape.instant(instant(now).0);
    if has_failed(fleet, second_of(at)) {
        return None;
    }
    let value = |second| match source {
        TotalSource::Table(table) => table.at(second),
        TotalSource::Queue(queue) => {
            let carried = fleet.carried();
            carried.map_or(0, |carried| carried.backlog_at(queue, second))
        }
    };
    let value = |second| Nano::from(value(second)) * MILLI;
    Some(mean(scrape, at, i64::MIN, value))
}

/// The mean over the window of the scrape at `at_ms`, but not from before `since_ms`.
fn mean(scrape: &Scrape, at_ms: i64, since_ms: i64, of: impl Fn(Second) -> Nano) -> Nano {
    if let Some(seconds) = scrape.seconds(at_ms, since_ms) {
        let from = second_of(seconds.start);
        let to = second_of(seconds.end);
        return divided((from..to).map(of).sum(), (to - from).into());
    }
    let instants = scrape.instants(at_ms, since_ms);
    let sum: Nano = instants.iter().map(|at| of(second_of(*at))).sum();
    sum / instants.len() as Nano
}
