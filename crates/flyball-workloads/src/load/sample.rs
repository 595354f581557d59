//! The metrics that a simulated scrape returns for a pod, given when it was taken and over which
//! window.
//!
//! The annotation `flyball.dev/scrape` on the workload with the load has JSON; all fields are
//! optional:
//!
//! ```json
//! {"intervalSeconds": 15, "lagSeconds": 5, "windowSeconds": 30, "from": "Running", "gaps": [[600, 900]]}
//! ```
//!
//! Scrapes are taken at multiples of `intervalSeconds` since the Unix epoch, and are visible
//! `lagSeconds` later. With interval 0 (the default) the value is the current one. A value is the
//! average over the window before the scrape. A pod has a sample if it was already running (`from:
//! Running`, the default) or ready (`from: Ready`) at the scrape. `gaps` are times, in seconds
//! since the load's epoch, in which scrapes fail: they return no pods, objects or series. The end
//! of a gap is not part of it.

use std::ops::Range;
use std::sync::Arc;

use flyball_api::pod::admitted::{AdmittedPod, ContainerShare};
use flyball_api::time::UnixMs;
use serde_json::Value;

use super::super::object::{annotation, items, ready_since, text, time_at};
use super::super::view::View;
use super::curve::{Curve, MILLI, Nano};
use super::ledger::{Ledger, Period};
use super::{Load, shares_load};

/// The annotation with the scrape settings.
pub const SCRAPE: &str = "flyball.dev/scrape";

/// The maximum number of values from which the average over a window is computed; they are evenly
/// spaced.
const PARTS: i64 = 60;

/// How and when the metrics of a workload are collected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scrape {
    /// The time between two scrapes; zero for a scrape in each second.
    pub interval_ms: i64,
    /// The time until a scrape is visible.
    pub lag_ms: i64,
    /// The time over which a value is averaged.
    pub window_ms: i64,
    /// Whether only ready pods have samples.
    pub needs_ready: bool,
    /// Start and end of each gap, since the load's epoch.
    pub gaps_ms: Vec<(i64, i64)>,
}

impl Scrape {
    /// The settings in the annotation of `workload`; defaults for invalid ones.
    pub fn of(workload: &Value) -> Self {
        let settings: Value = annotation(workload, SCRAPE)
            .and_then(|text| serde_json::from_str(text).ok())
            .unwrap_or(Value::Null);
        let read = |value: &Value| {
            let seconds = value
                .as_f64()
                .filter(|seconds| (0.0..1e9).contains(seconds));
            seconds.map(|seconds| (seconds * 1000.0).round() as i64)
        };
        let milliseconds = |field: &str| settings.get(field).and_then(read).unwrap_or(0);
        let gap = |entry: &Value| Some((read(entry.get(0)?)?, read(entry.get(1)?)?));
        Self {
            interval_ms: milliseconds("intervalSeconds"),
            lag_ms: milliseconds("lagSeconds"),
            window_ms: milliseconds("windowSeconds"),
            needs_ready: text(&settings, "/from") == "Ready",
            gaps_ms: items(&settings, "/gaps").iter().filter_map(gap).collect(),
        }
    }

    /// The time of the newest visible scrape. Without an interval there is one each second, because
    /// loads and pods change at whole seconds.
    pub fn instant(&self, now_ms: UnixMs) -> UnixMs {
        let visible_ms = now_ms.saturating_sub(self.lag_ms);
        let interval_ms = match self.interval_ms {
            0 => 1000,
            interval_ms => interval_ms,
        };
        visible_ms.div_euclid(interval_ms) * interval_ms
    }

    /// The window in whole seconds.
    pub fn window_seconds(&self) -> i64 {
        self.window_ms / 1000
    }

    /// The time between two scrapes in whole seconds.
    pub fn interval_seconds(&self) -> i64 {
        self.interval_ms / 1000
    }

    /// The time until a scrape is visible, in whole seconds.
    pub fn lag_seconds(&self) -> i64 {
        self.lag_ms / 1000
    }

    /// The maximum age of the values in a sample.
    pub fn past_seconds(&self) -> i64 {
        (self.interval_ms + self.lag_ms + self.window_ms) / 1000 + 1
    }

    /// True if pods only have samples once they are ready.
    pub fn needs_ready(&self) -> bool {
        self.needs_ready
    }

    /// True if the scrape at `at_ms` falls into a gap, for a load with that epoch.
    pub fn misses(&self, at_ms: UnixMs, epoch_ms: UnixMs) -> bool {
        let since_ms = at_ms.saturating_sub(epoch_ms);
        self.gaps_ms
            .iter()
            .any(|(from, until)| (*from..*until).contains(&since_ms))
    }

    /// The times whose values are averaged for a sample, not before `since_ms`. They are whole
    /// seconds, at which loads and pods change.
    pub fn instants(&self, at_ms: UnixMs, since_ms: UnixMs) -> Vec<UnixMs> {
        let from_ms = at_ms.saturating_sub(self.window_ms).max(since_ms);
        let span = at_ms - from_ms;
        if span <= 0 {
            return vec![at_ms];
        }
        let parts = (span / 1000).clamp(1, PARTS);
        (0..parts)
            .map(|part| from_ms + span * (2 * part + 1) / (2 * parts))
            .map(|at_ms| (at_ms.div_euclid(1000) * 1000).max(from_ms))
            .collect()
    }

    /// The start and the end of the same times, if they are all seconds in between. That is so for windows of up to a minute.
    pub fn seconds(&self, at_ms: UnixMs, since_ms: UnixMs) -> Option<Range<UnixMs>> {
        let from_ms = at_ms.saturating_sub(self.window_ms).max(since_ms);
        if from_ms >= at_ms {
            return Some(at_ms..at_ms + 1000);
        }
        let span = at_ms - from_ms;
        (from_ms % 1000 == 0 && span % 1000 == 0 && span <= PARTS * 1000).then_some(from_ms..at_ms)
    }
}

/// Where samples come from.
#[derive(Clone)]
pub struct Sampler<'a> {
    /// The objects.
    pub view: &'a dyn View,
    /// The past.
    pub ledger: &'a Ledger,
    /// The workload with the load.
    pub workload: &'a Arc<Value>,
    /// Its settings.
    pub scrape: Scrape,
    /// The instant of the sample.
    pub at_ms: UnixMs,
}

impl<'a> Sampler<'a> {
    /// The samples of the newest visible scrape of a workload.
    pub fn new(
        view: &'a dyn View,
        ledger: &'a Ledger,
        workload: &'a Arc<Value>,
        now_ms: UnixMs,
    ) -> Self {
        let scrape = Scrape::of(workload);
        Self {
            view,
            ledger,
            workload,
            at_ms: scrape.instant(now_ms),
            scrape,
        }
    }

    /// True if the scrape falls into a gap.
    pub fn is_blind(&self) -> bool {
        // Avoids reading the load, as most workloads have no gaps.
        !self.scrape.gaps_ms.is_empty()
            && Load::of(self.workload)
                .ok()
                .flatten()
                .is_some_and(|load| self.scrape.misses(self.at_ms, load.epoch_ms()))
    }

    /// The time since which the pod has been sampled; `None` if it has no sample yet, or if the
    /// scrape falls into a gap.
    pub fn sampled_since(&self, pod: &Value) -> Option<UnixMs> {
        if self.is_blind() {
            return None;
        }
        let is_past = |since: &UnixMs| *since <= self.at_ms;
        if self.scrape.needs_ready {
            let earlier = || self.ledger.shared_since(pod, self.at_ms);
            return ready_since(pod).filter(is_past).or_else(earlier);
        }
        let started = items(pod, "/status/containerStatuses").iter();
        let started = started.filter_map(|status| time_at(status, "/state/running/startedAt"));
        started.max().filter(is_past)
    }

    /// The usage of `resource` (`cpu`, `memory`) by each container of a pod with a sample, in the
    /// order of the containers. Native sidecars come last.
    pub fn usage(&self, pod: &Value, resource: &str, since_ms: UnixMs) -> Vec<Nano> {
        let admitted = AdmittedPod::of_spec(&pod["spec"]);
        let loaded_since = loaded_since(pod);
        self.mean(
            since_ms,
            admitted.containers().count(),
            |period, load, at_ms| {
                let idle = load.idle.get(resource).copied().unwrap_or(0);
                let value = |curve| load.value(curve, at_ms);
                let retried = match load.retries {
                    Some(_) if resource == "cpu" => period.feedback(at_ms).retried(),
                    _ => 0,
                };
                let total = load.resources.get(resource).map(value);
                let own = total
                    .filter(|_| self.is_loaded(pod, loaded_since, at_ms))
                    .map(|total| share(total + retried, period.parts_of(pod), period.parts));
                let besides = load.each.get(resource).map_or(0, value);
                spread(
                    &admitted.shares(&load.shares),
                    resource,
                    own.unwrap_or(idle) + besides,
                )
            },
        )
    }

    /// The pod's share of a total, averaged over the window; `None` if the metric is not defined.
    pub fn pod_metric(&self, pod: &Value, curves: &[&Curve], since_ms: UnixMs) -> Nano {
        self.share_of(pod, since_ms, |_, load, at_ms| {
            curves.iter().map(|curve| load.value(curve, at_ms)).sum()
        })
    }

    fn share_of(
        &self,
        pod: &Value,
        since_ms: UnixMs,
        total: impl Fn(&Period, &Load, UnixMs) -> Nano,
    ) -> Nano {
        let loaded_since = loaded_since(pod);
        let values = self.mean(since_ms, 1, |period, load, at_ms| {
            if !self.is_loaded(pod, loaded_since, at_ms) {
                return vec![0];
            }
            let total = total(period, load, at_ms);
            vec![share(total, period.parts_of(pod), period.parts)]
        });
        values.first().copied().unwrap_or(0)
    }

    /// True if the pod had a share of the load at `at_ms`. `loaded_since` is since when it has one
    /// now.
    fn is_loaded(&self, pod: &Value, loaded_since: Option<UnixMs>, at_ms: UnixMs) -> bool {
        loaded_since.is_some_and(|since| since <= at_ms)
            || self.ledger.shared_since(pod, at_ms).is_some()
    }

    /// A value that is not shared by pods, averaged over the window.
    pub fn value(&self, load: &Load, curve: &Curve) -> Nano {
        let instants = self.scrape.instants(self.at_ms, UnixMs::MIN);
        instants
            .iter()
            .map(|at_ms| load.value(curve, *at_ms))
            .sum::<Nano>()
            / instants.len() as Nano
    }

    /// The length of a queue, averaged over the window.
    pub fn backlog(&self, queue: &str) -> Nano {
        let values = self.mean(UnixMs::MIN, 1, |period, _, at_ms| {
            vec![period.feedback(at_ms).backlog(queue)]
        });
        values.first().copied().unwrap_or(0)
    }

    fn mean(
        &self,
        since_ms: UnixMs,
        width: usize,
        look: impl Fn(&Period, &Load, UnixMs) -> Vec<Nano>,
    ) -> Vec<Nano> {
        let instants = self.scrape.instants(self.at_ms, since_ms);
        let mut sums = vec![0; width];
        for at_ms in &instants {
            let period = self.ledger.at(self.view, self.workload, *at_ms);
            let Some(load) = period.load.clone() else {
                continue;
            };
            for (sum, value) in sums.iter_mut().zip(look(&period, &load, *at_ms)) {
                *sum += value;
            }
        }
        sums.into_iter()
            .map(|sum| sum / instants.len() as Nano)
            .collect()
    }
}

/// A pod's share of a queue's metric, averaged over the window.
pub fn backlog_of_pod(sampler: &Sampler<'_>, pod: &Value, metric: &str, since_ms: UnixMs) -> Nano {
    sampler.share_of(pod, since_ms, |period, _, at_ms| {
        period.feedback(at_ms).backlog(metric)
    })
}

/// The time since which a pod has had a share of the load; `None` if it has none.
fn loaded_since(pod: &Value) -> Option<UnixMs> {
    ready_since(pod).filter(|_| shares_load(pod))
}

/// The share of a pod with `own` of the `parts` into which the load is divided.
pub(crate) fn share(total: Nano, own: u32, parts: u64) -> Nano {
    total * Nano::from(own) / Nano::from(parts.max(1))
}

fn spread(shares: &[ContainerShare<'_>], resource: &str, whole: Nano) -> Vec<Nano> {
    let sum: Nano = shares.iter().map(|it| Nano::from(it.part)).sum();

    let capped = |share: &ContainerShare<'_>| {
        let used = whole * Nano::from(share.part) / sum;
        match (resource, share.cpu_limit) {
            ("cpu", Some(limit)) => used.min(Nano::from(limit) * MILLI),
            _ => used,
        }
    };
    shares.iter().map(capped).collect()
}
