//! How long pods took to start, from the times in their status.

use serde_json::Value;

use crate::duration::format_millis;
use crate::json::items;
use crate::{object, time};

/// Starts that are measured, the newest ones.
const STARTS_MAX: usize = 20;
/// `Ready` also changes when a probe fails later. A pod whose probes seem to have taken more than this many times the median
/// was therefore ready before, and is left out.
const LATER_READY: i64 = 10;
/// The same if all pods failed together: no probes take so many milliseconds.
const PROBES_MAX: i64 = 3_600_000;

/// When a pod got how far, in milliseconds since 1970.
#[derive(Clone, Copy, Debug)]
pub struct Start<'p> {
    /// The name of the pod.
    pub name: &'p str,
    /// When it was created.
    pub created: i64,
    /// When it got a node.
    pub scheduled: i64,
    /// When all its containers ran.
    pub running: i64,
    /// When it became ready.
    pub ready: i64,
}

impl<'p> Start<'p> {
    /// The newest starts of these pods that say something about the next one.
    pub fn of_pods(pods: impl IntoIterator<Item = &'p Value>) -> Vec<Self> {
        let probes = |start: &Self| start.ready - start.running;
        let mut starts: Vec<_> = pods.into_iter().filter_map(Self::of).collect();

        starts.retain(|start| probes(start) < PROBES_MAX);
        starts.sort_by_key(probes);
        let median = starts.get(starts.len().saturating_sub(1) / 2);
        let usual = median.map_or(0, probes).max(1000) * LATER_READY;
        starts.retain(|start| probes(start) <= usual);

        starts.sort_by_key(|start| (-start.created, start.name));
        starts.truncate(STARTS_MAX);
        starts
    }

    /// The seconds from the creation of the pod until it was ready.
    pub const fn seconds(&self) -> i64 {
        (self.ready - self.created) / 1000
    }

    /// The fastest, the median and the slowest as the `startup` of a scenario, such as `20s..40s..2m0s`; one time if all are equal.
    pub fn quantiles(starts: &[Self]) -> Option<String> {
        let mut all: Vec<_> = starts.iter().map(Self::seconds).collect();
        all.sort_unstable();

        let mut seconds = vec![*all.first()?, all[(all.len() - 1) / 2], *all.last()?];
        if all.first() == all.last() {
            seconds.truncate(1);
        }
        let texts = seconds.iter().map(|seconds| format_millis(seconds * 1000));
        Some(texts.collect::<Vec<_>>().join(".."))
    }

    /// `None` if the pod isn't ready, or if its times say nothing about a start because a container has failed in between.
    fn of(pod: &'p Value) -> Option<Self> {
        let moment = |value: &Value| time::parse(value.as_str()?);
        let list = |name: &str| items(&pod["status"][name]);
        let mut all = list("containerStatuses").chain(list("initContainerStatuses"));
        if all.any(|one| one["restartCount"].as_i64().unwrap_or_default() > 0) {
            return None;
        }

        let since = |kind: &str| {
            let condition = list("conditions").find(|one| one["type"] == kind)?;
            moment(&condition["lastTransitionTime"]).filter(|_| condition["status"] == "True")
        };
        let running = list("containerStatuses")
            .map(|one| moment(&one["state"]["running"]["startedAt"]))
            .collect::<Option<Vec<_>>>()?;

        let created = moment(&pod["metadata"]["creationTimestamp"])?;
        // Nodes have clocks of their own.
        let scheduled = since("PodScheduled")?.max(created);
        let running = running.into_iter().max()?.max(scheduled);
        Some(Self {
            name: object::name(pod),
            created,
            scheduled,
            running,
            ready: since("Ready")?.max(running),
        })
    }
}
