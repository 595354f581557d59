//! Proposes a larger CPU request, which is judged like one more step of the search for settings. Fewer, larger pods reserve less memory.

use flyball_sim::figures::capacity::NEAR_PERCENT;

use super::{Base, Choice};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::cost::{Sample, WORTH};
use crate::rules::change::Change;

/// The requests that are tried, in thousandths of a core.
const ROUND: [i64; 21] = [
    25, 50, 75, 100, 150, 200, 250, 300, 400, 500, 750, 1000, 1500, 2000, 3000, 4000, 6000, 8000,
    12_000, 16_000, 32_000,
];

/// A load shows little about pods of a very different size.
const FACTOR_MAX: i64 = 4;

/// The part by which they must lower the cost. Their saving assumes that a pod's memory hardly grows with its traffic.
const WORTH_LARGER_PODS: f64 = 0.2;

/// The base with the smallest larger request that no other beats by enough for a change. It must also beat the `best` candidate.
pub(super) fn propose(case: &Case, base: &Base, best: &Candidate) -> Option<Choice> {
    let settings = &base.settings;
    // With more traffic, a pod may use more memory, and the autoscaler would then keep all pods.
    if settings.scales_on("memory") || !settings.has_cpu_target() || base.fixed != *settings {
        return None;
    }

    // A request that stays clear of the limit is not throttled, and doesn't make the pods Guaranteed.
    let today = settings.main();
    let of_limit = today
        .cpu_limit
        .map_or(i64::MAX, |limit| limit.saturating_mul(NEAR_PERCENT) / 100);
    let range = today.cpu_request + 1..=today.cpu_request.saturating_mul(FACTOR_MAX).min(of_limit);
    let goal = ((1.0 - WORTH_LARGER_PODS) * case.cost(settings).total).min(case.cost(best).total);

    let requests = ROUND.into_iter().filter(|milli| range.contains(milli));
    let mut accepted: Vec<_> = requests
        .map(|milli| settings.resized(|main| main.cpu_request = milli))
        .collect();
    accepted.retain(|new| {
        let change = Change::step(case, settings, new);
        change.bar().is_none()
            && case.estimate_pods(new) <= goal
            && case.cost(new).total <= goal
            && change.is_accepted()
    });

    let cost = |candidate: &Candidate| case.cost_on(candidate, Sample::Chosen);
    let is_unbeaten = |one: &&Candidate| {
        accepted
            .iter()
            .all(|other| cost(other).gain_over(cost(one)) < WORTH)
    };
    accepted
        .iter()
        .find(is_unbeaten)
        .map(|whole| base.choice(whole.clone()))
}
