//! Proposes another memory request: a smaller one that is at least half of today's, or a larger one with which a memory target lets idle pods go.

use flyball_sim::number::{float, integer};

use super::{Base, Choice, WORTH_A_CHANGE, smallest_accepted};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::record::memory::{MIB, MemoryRecord};
use crate::cost::mean_pods;
use crate::load::Load;
use crate::rules::change::Change;
use crate::sized_value::Resource;

/// A request is a multiple of so many bytes.
const ROUNDED_TO: f64 = 16.0 * MIB;

/// The smallest request that holds so many bytes.
pub(super) fn rounded_up(bytes: f64) -> i64 {
    integer((bytes / ROUNDED_TO).ceil() * ROUNDED_TO)
}

/// The smaller requests in bytes, from half of this one to the largest that is worth new pods.
pub(crate) fn smaller_requests(request: i64) -> Vec<i64> {
    let multiples = integer((float(request) / 2.0 / ROUNDED_TO).ceil()).max(1)
        ..=integer((WORTH_A_CHANGE * float(request) / ROUNDED_TO).floor());

    // The bound is only reached by a request of 40 TiB.
    multiples
        .take(1 << 20)
        .map(|multiple| multiple * integer(ROUNDED_TO))
        .collect()
}

/// The candidate in which each container has the smallest of those requests that is accepted, or else its own.
pub(super) fn with_smallest_requests(
    case: &Case,
    reference: &Candidate,
    candidate: &Candidate,
) -> Candidate {
    case.declared_containers()
        .fold(candidate.clone(), |candidate, container| {
            let amounts = smaller_requests(container.resources.memory_request);
            let with =
                |bytes| candidate.with_resource(container.name(), Resource::MemoryRequest, bytes);
            let has_risen = reference
                .container(container.name())
                .is_some_and(|own| own.memory_request > container.resources.memory_request);

            smallest_accepted(
                case,
                reference,
                if has_risen { &[] } else { &amounts },
                with,
                |_| true,
            )
            .unwrap_or(candidate)
        })
}

/// The base with the request that lets idle pods go, if that is accepted.
pub(super) fn letting_idle_pods_go(case: &Case, base: &Base) -> Option<Choice> {
    case.pods_without_memory_metric()?;
    let bytes = case.memory_request_for_idle_pods()?;
    let whole = base.fixed.resized(|main| main.memory_request = bytes);

    Change::advised(case, &base.fixed, &whole)
        .is_accepted()
        .then(|| base.choice(whole))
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
            .main_record()
            .memory
            .read()
            .map(MemoryRecord::peak)
            .or_else(of_load)?;

        let lack = self.lack_for_memory_target(today, peak);
        (lack.is_finite() && lack > 0.0)
            .then(|| rounded_up(float(today.main().memory_request) + lack))
    }
}
