//! Finds pods that work hard while no metric shows it. A pod can be at the end of its capacity without having a limit.

use std::collections::BTreeSet;

use flyball_api::pod::Pod;

use super::mismatch::Mismatch;
use crate::evidence::symptom::{AT_LIMIT, IDLE_CPU_MAX};
use crate::evidence::usage::{self, AtLimit};
use crate::report::trouble::subject::Subject;
use crate::words::Unit;

/// Usage is far above a request, or above that of the other pods, from this multiple.
const FAR: f64 = 1.5;
/// A pod is idle below this fraction of its request, or without one below so many millicores.
pub(crate) const IDLE_SHARE: f64 = 0.1;
const IDLE_MILLICORES: i64 = 10;
/// A leader uses at least this many times as much as each follower.
const LEADER: i64 = 5;

/// Amounts are in millicores.
#[derive(Clone, Copy)]
pub(crate) struct PodUsage<'a> {
    pub(crate) pod: &'a str,
    pub(crate) used: i64,
    pub(crate) request: Option<i64>,
    /// Whether it or one of its containers is at its limit.
    pub(crate) is_throttled: bool,
}

/// Why the metrics don't show the work.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Unseen {
    ReadsTooLow,
    OnlyMemory,
    InAverage,
}

pub(crate) struct BusyPods<'a> {
    /// At least one.
    pub(crate) pods: Vec<PodUsage<'a>>,
    pub(crate) why: Unseen,
}

impl<'a> BusyPods<'a> {
    /// `existing` also counts the pods that have not `started`.
    pub(super) fn find(
        subject: &Subject<'a>,
        started: &[PodUsage<'a>],
        existing: usize,
        mismatch: Option<Mismatch<'_>>,
    ) -> Option<Self> {
        let mut metrics = subject.present.metrics.iter();
        let why = if matches!(mismatch, Some(Mismatch::Busy(_))) {
            Unseen::ReadsTooLow
        } else if metrics.all(|metric| metric.unit() == Unit::Memory) {
            Unseen::OnlyMemory
        } else {
            Unseen::InAverage
        };

        if why != Unseen::ReadsTooLow && PodUsage::has_leader(started) {
            return None;
        }
        let mut pods = started.to_vec();

        // Pods that have not started take no work, but can keep an average below its target.
        let shows_load = subject
            .present
            .metrics
            .iter()
            .any(|metric| metric.ratio_above_target().is_some());
        let others = if shows_load { pods.len() } else { existing } as f64 - 1.0;
        let total: f64 = pods.iter().map(|pod| pod.used as f64).sum();
        let stands_out = |used: f64| used * others > FAR * (total - used);

        // Only a low value contradicts the usage. Other metrics leave more room for doubt.
        pods.retain(|pod| match why {
            Unseen::ReadsTooLow => pod.is_throttled || pod.is_busy(),
            Unseen::OnlyMemory => pod.is_far_above_request(),
            Unseen::InAverage => pod.is_far_above_request() && stands_out(pod.used as f64),
        });
        (!pods.is_empty()).then_some(Self { pods, why })
    }
}

impl<'a> PodUsage<'a> {
    /// That of each pod that has started, and has a sample.
    pub(super) fn all(
        subject: &Subject<'_>,
        pods: &[&'a Pod],
        at_limit: &[AtLimit<'_>],
    ) -> Vec<Self> {
        let Some(served) = &subject.case.situation.served.resource else {
            return Vec::new();
        };
        let samples = served.samples("cpu", None);
        let throttled: BTreeSet<_> = at_limit.iter().map(|one| one.pod).collect();

        let of_pod = |pod: &'a Pod| {
            Some(Self {
                pod: &pod.metadata.name,
                used: samples.get(pod.metadata.name.as_str())?.value,
                request: usage::request(pod, "cpu", None),
                is_throttled: throttled.contains(pod.metadata.name.as_str()),
            })
        };
        let started = usage::started(subject.present, pods, &samples);
        started.into_iter().filter_map(of_pod).collect()
    }

    pub(crate) fn are_most_idle(pods: &[Self]) -> bool {
        2 * pods.iter().filter(|pod| pod.is_idle()).count() > pods.len()
    }

    /// Whether one pod does the work within its limit, and the others stand by.
    pub(crate) fn has_leader(pods: &[Self]) -> bool {
        let Some(leader) = pods.iter().max_by_key(|pod| pod.used) else {
            return false;
        };
        let follows = |pod: &&Self| pod.used <= leader.used / LEADER && !pod.has_work();
        !leader.is_throttled && pods.iter().filter(follows).count() == pods.len().max(2) - 1
    }

    /// What the pods use together, as a fraction; `None` unless all have a request.
    pub(super) fn share_of_request(pods: &[Self]) -> Option<f64> {
        let requests = pods.iter().map(|pod| Some(pod.request? as f64));
        let request = requests.sum::<Option<f64>>().filter(|sum| *sum > 0.0)?;
        Some(pods.iter().map(|pod| pod.used as f64).sum::<f64>() / request)
    }

    pub(crate) fn is_idle(&self) -> bool {
        match self.request {
            Some(request @ 1..) => (self.used as f64) < IDLE_SHARE * request as f64,
            _ => self.used < IDLE_MILLICORES,
        }
    }

    /// Whether it uses half of its request or more.
    pub(crate) fn has_work(&self) -> bool {
        self.used > IDLE_CPU_MAX && Some(self.used.saturating_mul(2)) >= self.request
    }

    pub(crate) fn is_busy(&self) -> bool {
        let request = self.request.unwrap_or(0);
        self.used > IDLE_CPU_MAX && self.used as f64 >= AT_LIMIT * request as f64
    }

    fn is_far_above_request(&self) -> bool {
        self.request
            .is_some_and(|request| self.used as f64 >= FAR * request.max(IDLE_CPU_MAX) as f64)
    }
}
