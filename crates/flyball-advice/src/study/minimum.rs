//! What speaks against a lower `minReplicas` besides the load. `sizes` searches for one.

use flyball_api::pod::availability::Availability;
use flyball_core::metric::Metric;
use flyball_core::request::PodLevel;
use flyball_sim::demand::Demand;
use flyball_sim::number::float;
use flyball_sim::world::World;

use super::{Fields, Study};

/// No minimum is below this, or below half of today's. That limits what no load shows: the memory and the connections of each pod.
pub(super) const LOWEST: i32 = Availability::LOWEST_SUGGESTED;

pub(super) const SHARDS: &str =
    "the pods of a StatefulSet may hold shards or a quorum, which only you can judge";

pub(super) fn reads(metric: &Metric, resource: &str) -> bool {
    metric.resource().is_some_and(|name| &**name == resource)
}

/// Whether these fields lower a minimum that `sizes` could lower.
pub(super) fn could_suggest(study: &Study, set: &Fields) -> bool {
    let today = study.autoscaler.policy.min();
    today > LOWEST && study.with(set).spec.min_replicas < Some(today)
}

/// Half of a minimum, or the lowest higher value that the budgets and the zones allow.
pub(super) fn half_of_minimum(world: &World, at: usize) -> Option<i32> {
    let today = world.autoscalers[at].policy.min();
    let (availability, needed_pods) = availability(world, at);

    availability.lowest(half(today)..today, needed_pods.unwrap_or_default())
}

/// A sentence if anything besides the load of the autoscaler with this index speaks against this `minimum`.
pub fn warning_on_minimum(world: &World, at: usize, minimum: i32) -> Option<String> {
    let (availability, needed_pods) = availability(world, at);

    let why = availability.objection(minimum, needed_pods.unwrap_or_default());
    let unread = "the PodDisruptionBudgets can't be read, so it may block the drain of a node";
    let why = why.or_else(|| availability.has_unread_budgets.then(|| unread.to_owned()));
    let why = why.or_else(|| unseen_need(world, at).map(str::to_owned))?;
    Some(format!("Warning: with a minimum of {minimum}, {why}."))
}

/// What the pods may be needed for, although no load shows it.
fn unseen_need(world: &World, at: usize) -> Option<&'static str> {
    let autoscaler = &world.autoscalers[at];

    if &*world.workloads[autoscaler.target].kind == "StatefulSet" {
        Some(SHARDS)
    } else if autoscaler
        .policy
        .metrics
        .iter()
        .any(|it| reads(it, "memory"))
    {
        Some(
            "it also scales on memory, and the load doesn't show how much of that fewer pods would use",
        )
    } else {
        None
    }
}

const fn half(minimum: i32) -> i32 {
    minimum - minimum / 2
}

/// What the target needs its pods for, and the pods whose CPU requests its highest load fills.
pub(super) fn availability(world: &World, at: usize) -> (Availability, Option<f64>) {
    let autoscaler = &world.autoscalers[at];
    let target = &world.workloads[autoscaler.target];

    let request = target.requests.of(&"cpu".into(), None, PodLevel::Honoured);
    let request = request.ok().filter(|milli| *milli > 0);
    let peak = Demand::of_resource("cpu", target).map(|it| it.most(autoscaler.policy.min().into()));
    let needed_pods = peak
        .zip(request)
        .map(|(peak, request)| peak / float(request));

    (
        target.availability.clone(),
        needed_pods.filter(|pods| pods.is_finite()),
    )
}
