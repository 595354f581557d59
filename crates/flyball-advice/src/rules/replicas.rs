//! What speaks against fewer or more pods besides the load: drains, rollouts, zones and nodes.

use flyball_api::pod::availability::Availability;
use flyball_core::request::PodLevel;
use flyball_manifest::scaled_workload::ObjectSource;
use flyball_sim::demand::Demand;
use flyball_sim::number::float;

use super::change::Change;
use super::finding::{Check, Finding, fail_for, fail_if};
use super::when;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::load::Load;

/// No advised minimum is below this. That limits what no load shows: the memory and the connections of each pod.
pub(crate) const LOWEST_MINIMUM: i32 = Availability::LOWEST_SUGGESTED;

impl Case {
    /// What a candidate's workload needs its pods for besides the load.
    pub(crate) fn availability<'c>(&'c self, candidate: &'c Candidate) -> &'c Availability {
        &self.simulated_target(candidate).availability
    }

    /// The lowest minimum from this one on that the budgets, the rollouts and the zones allow; `None` if that is the candidate's own.
    pub(crate) fn lowest_available_minimum(
        &self,
        candidate: &Candidate,
        lowest: i32,
    ) -> Option<i32> {
        self.availability(candidate)
            .lowest(lowest..candidate.minimum(), self.pods_for_peak(candidate))
    }

    /// Whether its owners have chosen one number of pods.
    pub(crate) fn has_fixed_bounds(&self) -> bool {
        self.unchanged.maximum() <= self.unchanged.minimum().max(1)
    }

    /// The pods of a candidate whose CPU requests the highest load fills; 0 if that is not known.
    fn pods_for_peak(&self, candidate: &Candidate) -> f64 {
        let target = self.simulated_target(&self.unchanged);
        let request = target
            .requests
            .of(&"cpu".into(), None, PodLevel::Honoured)
            .ok()
            .filter(|milli| *milli > 0);
        let peak = Demand::of_resource("cpu", target)
            .map(|demand| demand.most(self.unchanged.minimum().into()));
        let todays_pods = peak
            .zip(request)
            .map(|(peak, request)| peak / float(request));

        let todays_pods = todays_pods.filter(|pods| pods.is_finite()).unwrap_or(0.0);
        match self.pod_size(candidate).cores {
            0.0 => todays_pods,
            cores => todays_pods * self.pod_size(&self.unchanged).cores / cores,
        }
    }
}

pub(super) fn check_lowest_minimum(change: Change<'_>) -> Check {
    fail_if(change.new.minimum() < LOWEST_MINIMUM, || {
        format!("no minimum below {LOWEST_MINIMUM} is advised")
    })
}

pub(super) fn check_stateful_set(change: Change<'_>) -> Check {
    fail_if(
        change.workload().is_stateful_set,
        || "the pods of a StatefulSet may hold shards or a quorum, which only you can judge",
    )
}

pub(super) fn check_drain(change: Change<'_>) -> Check {
    let case = change.case;
    let blocked = |candidate: &Candidate| {
        case.availability(candidate)
            .blocked_drain(candidate.minimum())
    };
    change.fail_if_caused(|candidate| {
        Some(with_minimum(
            change,
            &blocked(candidate)?,
            blocked(change.today),
        ))
    })?;

    let availability = case.availability(change.new);
    if !when::lowers_minimum(change) {
        Ok(())
    } else if availability.has_unread_budgets {
        Err(Finding::unreadable(
            "the PodDisruptionBudgets can't be read; you need the permission to list them",
        ))
    } else if !availability.has_budget() && case.workload.source != ObjectSource::Cluster {
        Err(Finding::beyond_input("PodDisruptionBudgets"))
    } else {
        Ok(())
    }
}

pub(super) fn check_rollouts_and_zones(change: Change<'_>) -> Check {
    let case = change.case;
    let shortage = |candidate| {
        case.availability(candidate)
            .too_few_for_peak(candidate.minimum(), case.pods_for_peak(candidate))
    };

    // What is wrong with today's pods doesn't hold their request.
    fail_for(match (shortage(change.new), shortage(change.today)) {
        (Some(why), today) if when::lowers_minimum(change) => {
            Some(with_minimum(change, &why, today))
        }
        (Some(why), None) => Some(format!("with a smaller CPU request, {why}")),
        _ => None,
    })
}

/// A problem of the new minimum, unless there is one `today` already.
fn with_minimum(change: Change<'_>, why: &str, today: Option<String>) -> String {
    today.map_or_else(
        || format!("with {} pods, {why}", change.new.minimum()),
        |why| format!("already today {why}"),
    )
}

/// A smaller CPU request needs a higher maximum, which must bring more pods.
pub(super) fn check_room_for_more_pods(change: Change<'_>) -> Check {
    fail_if(
        change.workload().needs_own_nodes,
        || "a smaller one needs more pods, and an anti-affinity or a host port may leave no node for them",
    )?;
    fail_if(
        change.case.has_fixed_bounds(),
        || "a smaller one needs a higher maximum, and a fixed number of pods usually has a reason",
    )
}

pub(super) fn check_untried_pods(change: Change<'_>) -> Check {
    let most = |candidate| {
        change
            .case
            .evaluator
            .run(candidate, Load::Crowded)
            .most_replicas
    };
    let needed = most(change.new);
    let tried = change.today.maximum().max(most(change.reference));

    fail_if(needed > tried, || {
        format!(
            "the recorded load would need {needed} pods, and nobody has tried more than {tried}"
        )
    })
}
