//! Says which series a backtest lacks, what follows from that, and how to get them.

use serde::Serialize;

use super::inventory::Inventory;
use super::query::{
    CONTAINER_READY, CPU, CREATED, MAX, MEMORY, MIN, POD_READY, READY, READY_TIME, REQUESTS,
    STATUS, TARGET,
};
use crate::metric::{Metric, MetricType};
use crate::subject::Subject;

const NO_STARTUP: &str = "start-up times are those of the present pods, or follow from the probes";
const ROUGH_STARTUP: &str = "start-up times are only known to within a scrape";

/// The series that a backtest can do without, and what it does then.
const OPTIONAL: [(&str, &str); 11] = [
    (MIN, "minReplicas is assumed unchanged"),
    (MAX, "maxReplicas is assumed unchanged"),
    (TARGET, "targets are assumed unchanged"),
    (STATUS, "only cpu and memory can be replayed"),
    (CPU, "cpu is taken from the status of autoscalers"),
    (MEMORY, "memory is taken from the status of autoscalers"),
    (POD_READY, "the CPU usage of starting pods counts as load"),
    (REQUESTS, "requests are those of the manifests"),
    (READY, "available pods count as ready"),
    (CREATED, NO_STARTUP),
    (READY_TIME, NO_STARTUP),
];

/// A series that Prometheus does not have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Missing {
    /// Its name.
    pub series: &'static str,
    /// What follows for the backtest.
    pub effect: &'static str,
    /// How to get it.
    pub remedy: &'static str,
}

/// Returns the series that these workloads need, and that Prometheus lacks.
pub(crate) fn missing(inventory: &Inventory, subjects: &[Subject]) -> Vec<Missing> {
    let proposals = subjects.iter().filter_map(|one| one.proposal.as_deref());
    let all = subjects.iter().chain(proposals);
    let metrics: Vec<_> = all
        .flat_map(|one| Metric::all(&one.hpa))
        .flatten()
        .collect();

    let uses = |source| metrics.iter().any(|metric| metric.source == source);
    let cpu = uses(MetricType::Cpu);
    let memory = uses(MetricType::Memory);
    let lacks_cpu = cpu && !inventory.has(CPU);
    let needs_status = lacks_cpu
        || memory && !inventory.has(MEMORY)
        || metrics.iter().any(|metric| !metric.is_resource());

    let has_autoscalers = subjects.iter().any(Subject::has_autoscaler);
    let has_readiness = inventory.has(POD_READY) || inventory.has(CONTAINER_READY);

    let is_needed = |series: &str| match series {
        CPU => cpu,
        MIN | MAX | TARGET => has_autoscalers,
        POD_READY => cpu && !lacks_cpu && !has_readiness && !inventory.has(READY_TIME),
        MEMORY => memory,
        REQUESTS => cpu || memory,
        STATUS => has_autoscalers && needs_status,
        READY => lacks_cpu || uses(MetricType::Pods),
        _ => true,
    };

    OPTIONAL
        .into_iter()
        .filter(|(series, _)| is_needed(series) && !inventory.has(series))
        .map(|(series, effect)| Missing {
            series,
            effect: match series {
                READY_TIME if has_readiness => ROUGH_STARTUP,
                CREATED if has_readiness && !inventory.has(READY_TIME) => ROUGH_STARTUP,
                _ => effect,
            },
            remedy: remedy(series),
        })
        .collect()
}

/// How to get a series.
pub(crate) fn remedy(series: &str) -> &'static str {
    match series {
        READY_TIME => "run kube-state-metrics 2.8 or later, and keep the series in its scrape",
        STATUS => "run kube-state-metrics 2.6 or later, and keep the series in its scrape",
        _ if series.starts_with("kube_") => {
            "scrape kube-state-metrics, and keep the series in that scrape"
        }
        _ => "scrape /metrics/cadvisor of the kubelets, and keep the series in that scrape",
    }
}
