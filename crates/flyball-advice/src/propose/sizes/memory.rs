//! Proposes another memory request: a smaller one, or a larger one with which a memory target lets idle pods go.

use flyball_sim::number::{float, integer};

use super::{Choice, WORTH_A_CHANGE};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::record::memory::{MIB, MemoryRecord};
use crate::cost::mean_pods;
use crate::load::Load;
use crate::rules::change::Change;

/// A request is a multiple of so many bytes.
const ROUNDED_TO: f64 = 16.0 * MIB;

/// The smaller requests in bytes, from half of today's to the largest that is worth new pods.
pub(crate) fn smaller_requests(case: &Case) -> Vec<i64> {
    let today = float(case.unchanged.main().memory_request);
    let multiples = integer((today / 2.0 / ROUNDED_TO).ceil()).max(1)
        ..=integer((WORTH_A_CHANGE * today / ROUNDED_TO).floor());

    // The bound is only reached by a request of 40 TiB.
    multiples
        .take(1 << 20)
        .map(|multiple| multiple * integer(ROUNDED_TO))
        .collect()
}

/// The candidate with the smallest of those requests that `is_accepted`, or else with its own. No rule is against more memory.
pub(super) fn with_smallest_request(
    case: &Case,
    candidate: &Candidate,
    is_accepted: impl Fn(&Candidate) -> bool,
) -> Candidate {
    let with = |bytes: &i64| candidate.resized(|main| main.memory_request = *bytes);
    let requests = smaller_requests(case);
    if !requests
        .last()
        .is_some_and(|largest| is_accepted(&with(largest)))
    {
        return candidate.clone();
    }

    with(&requests[requests.partition_point(|bytes| !is_accepted(&with(bytes)))])
}

/// The `settings` with the request that lets idle pods go, if that is accepted.
pub(super) fn letting_idle_pods_go(case: &Case, settings: &Candidate) -> Option<Choice> {
    case.pods_without_memory_metric()?;
    let bytes = case.memory_request_for_idle_pods()?;
    let whole = settings.resized(|main| main.memory_request = bytes);

    Change::advised(case, settings, &whole)
        .is_accepted()
        .then(|| Choice::new(settings, whole, settings))
}

impl Case {
    /// The mean pods without the memory metric, if that holds idle pods: each has its own memory, and far fewer would serve the load.
    pub(crate) fn pods_without_memory_metric(&self) -> Option<f64> {
        let today = &self.unchanged;
        let loads = &self.simulated_target(today).loads;
        let has_own_memory =
            loads.each.contains_key("memory") && !loads.resources.contains_key("memory");
        if !(has_own_memory && today.scales_on("memory") && self.has_plain_load()) {
            return None;
        }

        // An autoscaler without metrics gets a CPU target. If there is no CPU load either, nothing shows a need for more pods.
        let has_cpu = loads.resources.contains_key("cpu") && today.main().cpu_request > 0;
        let pods = if self.scales_only_on_memory() && !has_cpu {
            f64::from(today.minimum())
        } else {
            mean_pods(&self.evaluator.run(today, Load::WithoutMemoryMetric).usage)
        };
        (pods < WORTH_A_CHANGE * mean_pods(self.today())).then_some(pods)
    }

    pub(crate) fn scales_only_on_memory(&self) -> bool {
        self.unchanged.metrics_of("memory").count() == self.policy().metrics.len()
    }

    /// The memory request with which the memory target lets go of idle pods; `None` if no request does that.
    pub(crate) fn memory_request_for_idle_pods(&self) -> Option<i64> {
        let today = &self.unchanged;
        let of_load = || {
            Some(
                self.simulated_target(today)
                    .loads
                    .each
                    .get("memory")?
                    .most()
                    / 1000.0,
            )
        };
        let peak = self
            .record
            .memory
            .read()
            .map(MemoryRecord::peak)
            .or_else(of_load)?;

        let bytes = self.silent_memory_request(today, peak);
        (bytes.is_finite() && bytes > float(today.main().memory_request))
            .then(|| integer((bytes / ROUNDED_TO).ceil() * ROUNDED_TO))
    }
}
