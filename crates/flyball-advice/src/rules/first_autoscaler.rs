//! What speaks against giving a workload its first autoscaler, and against taking it for one that has none.

use flyball_manifest::scaled_workload::ObjectSource;

use super::change::Change;
use super::finding::{Check, Finding, fail_if, named_if_absent, required};

/// With fewer replicas, there is too little to save above the lowest minimum.
const REPLICAS_MIN: i32 = 4;
/// If the busiest pod uses more than this many times the mean, as a leader does, more pods don't relieve it.
const IMBALANCE_MAX: f64 = 1.5;

pub(super) fn check_suitable(change: Change<'_>) -> Check {
    let Change {
        case, today, new, ..
    } = change;
    fail_if(today.minimum() < REPLICAS_MIN, || {
        format!("it has fewer than {REPLICAS_MIN} replicas")
    })?;
    fail_if(!case.workload.is_deployment, || "it is no Deployment")?;
    fail_if(
        new.containers
            .iter()
            .any(|container| container.cpu_request == 0),
        || "a container has no CPU request, so an autoscaler could not compute the utilization",
    )?;

    let cpu = required(
        &case.main_record().cpu,
        "the input has no CPU usage of single pods",
    )?;
    fail_if(
        !cpu.has_constant_replicas(),
        || "its replicas have changed, so something else may scale it",
    )?;
    fail_if(
        cpu.imbalance() > IMBALANCE_MAX,
        || "one pod has much more load than the others",
    )?;

    let verticals = named_if_absent(
        &case.workload.vertical_autoscalers,
        "VerticalPodAutoscalers",
    )?;
    fail_if(
        !verticals.is_empty(),
        || "a VerticalPodAutoscaler sets its requests",
    )
}

/// A smaller request would make an autoscaler run more pods.
pub(super) fn check_none_exists(change: Change<'_>) -> Check {
    match change.case.workload.source {
        ObjectSource::Cluster => Ok(()),
        ObjectSource::Files | ObjectSource::Scenario => {
            Err(Finding::beyond_input("autoscalers that the files lack"))
        }
    }
}
