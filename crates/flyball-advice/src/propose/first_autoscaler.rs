//! Proposes a first HPA for a workload with a fixed number of pods. It comes on top of the new sizes.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::defaults;
use flyball_sim::number::integer32;
use serde_json::json;

use crate::candidate::{Candidate, Fields, MAXIMUM, MINIMUM};
use crate::case::Case;
use crate::rules::change::Change;
use crate::rules::replicas::LOWEST_MINIMUM;

/// The minimums, as parts of today's replicas.
const MINIMUM_PARTS: [f64; 2] = [0.5, 0.75];
/// The CPU targets, in percent.
const TARGETS: [i32; 4] = [70, 60, 50, 40];
/// An autoscaler is one more thing to run, so it must leave at most this part of the cost.
const WORTH_AN_AUTOSCALER: f64 = 0.8;

/// The cheapest accepted autoscaler for the `sized` workload.
pub(crate) fn propose(case: &Case, sized: &Candidate) -> Option<Candidate> {
    if sized.has_autoscaler || !case.is_sized() {
        return None;
    }
    let replicas = sized.minimum();
    let goal = WORTH_AN_AUTOSCALER * case.cost(sized).pods;

    let with_target = |percent: i32| {
        let minimums = MINIMUM_PARTS
            .map(|part| integer32((f64::from(replicas) * part).ceil()).max(LOWEST_MINIMUM));
        let mut candidates = minimums
            .into_iter()
            .filter(|minimum| *minimum < replicas)
            .filter_map(|minimum| candidate(sized, minimum, percent));

        candidates.find(|new| {
            let change = Change::advised(case, sized, new);
            change.bar().is_none() && case.cost(new).pods <= goal && change.is_accepted()
        })
    };
    let accepted = TARGETS.into_iter().filter_map(with_target);
    accepted.min_by(|one, other| case.cost(one).pods.total_cmp(&case.cost(other).pods))
}

pub(crate) fn candidate(sized: &Candidate, minimum: i32, percent: i32) -> Option<Candidate> {
    let target = json!({"type": "Utilization", "averageUtilization": percent});
    let set = Fields::from([
        (MINIMUM.to_owned(), minimum.into()),
        (MAXIMUM.to_owned(), sized.minimum().saturating_mul(2).into()),
        (
            "spec.metrics".to_owned(),
            json!([{"type": "Resource", "resource": {"name": "cpu", "target": target}}]),
        ),
    ]);

    let mut hpa = json!(*sized.autoscaler.hpa);
    for (field, value) in &set {
        hpa["spec"][field.trim_start_matches("spec.")] = value.clone();
    }
    let mut hpa: HorizontalPodAutoscaler = serde_json::from_value(hpa).ok()?;
    defaults::apply(&mut hpa);

    Some(Candidate {
        set,
        autoscaler: sized.autoscaler.with(hpa),
        has_autoscaler: true,
        ..sized.clone()
    })
}
