//! The kinds of change to which a rule can apply. Those whose names begin with `advises` leave out the changes of a user.

use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::number::float;

use super::change::{Change, Origin};
use super::start::deadline;
use crate::candidate::MAXIMUM;
use crate::cost::Sample;

/// A proposal with fewer pods counts as a saving if it leaves less than this part of their cost.
const PROPOSED_SAVING: f64 = 0.99;

pub(super) fn is_advice(change: Change<'_>) -> bool {
    change.origin != Origin::User
}

pub(super) const fn is_proposal(change: Change<'_>) -> bool {
    change.new.proposal.is_some()
}

pub(super) fn is_step(change: Change<'_>) -> bool {
    change.origin == Origin::Step && change.case.queue.is_none()
}

pub(super) fn is_queue_step(change: Change<'_>) -> bool {
    change.origin == Origin::Step && change.case.queue.is_some()
}

pub(super) fn is_step_with_maximum(change: Change<'_>) -> bool {
    is_step(change) && change.new.set.contains_key(MAXIMUM)
}

/// Whether a step has cheaper pods than the candidate before it.
pub(super) fn is_saving_step(change: Change<'_>) -> bool {
    let pods = |candidate| match change.case.queue {
        Some(_) => change.case.cost_on(candidate, Sample::Chosen).pods,
        None => change.case.cost(candidate).pods,
    };
    change.origin == Origin::Step && pods(change.new) < pods(change.before)
}

pub(super) fn changes_resources(change: Change<'_>) -> bool {
    change.new.containers != change.today.containers
}

/// A proposal can also have new init containers.
pub(super) fn changes_pods(change: Change<'_>) -> bool {
    changes_resources(change) || proposes_other_pods(change)
}

/// A proposal can also have a new LimitRange.
pub(super) fn may_break_limit_range(change: Change<'_>) -> bool {
    changes_pods(change) || is_proposal(change) && change.workload().limit_ranges.read().is_some()
}

pub(super) fn proposes_other_pods(change: Change<'_>) -> bool {
    change.workload().pod != change.case.workload.pod
}

pub(super) fn advises_resources(change: Change<'_>) -> bool {
    is_advice(change) && changes_resources(change)
}

pub(super) fn lowers_minimum(change: Change<'_>) -> bool {
    change.new.minimum() < change.reference.minimum()
}

pub(super) const fn raises_maximum(change: Change<'_>) -> bool {
    change.new.maximum() > change.today.maximum()
}

pub(super) fn lowers_cpu_request(change: Change<'_>) -> bool {
    change.new.main().cpu_request < change.today.main().cpu_request
}

pub(super) fn lowers_cpu_or_minimum(change: Change<'_>) -> bool {
    lowers_cpu_request(change) || lowers_minimum(change)
}

pub(super) fn advises_less_cpu(change: Change<'_>) -> bool {
    is_advice(change) && lowers_cpu_request(change)
}

pub(super) fn advises_more_cpu(change: Change<'_>) -> bool {
    is_advice(change) && change.new.main().cpu_request > change.today.main().cpu_request
}

pub(super) fn advises_more_memory(change: Change<'_>) -> bool {
    is_advice(change) && change.new.main().memory_request > change.today.main().memory_request
}

/// Whether advice changes the number of pods by another size or minimum, which only measured CPU usage can judge.
pub(super) fn advises_other_pods(change: Change<'_>) -> bool {
    is_advice(change) && lowers_cpu_or_minimum(change)
        || advises_more_cpu(change)
        || advises_more_memory(change)
}

pub(super) fn lowers_memory_request(change: Change<'_>) -> bool {
    change.new.main().memory_request < change.today.main().memory_request
}

/// Whether any container gets a lower request or limit of memory.
pub(super) fn lowers_any_memory(change: Change<'_>) -> bool {
    with_less_memory(change).next().is_some()
}

/// The new and the present resources of each container that gets a lower request or limit of memory.
pub(super) fn with_less_memory(
    change: Change<'_>,
) -> impl Iterator<Item = (&ContainerResources, &ContainerResources)> {
    let pairs = change
        .new
        .containers
        .iter()
        .filter_map(move |new| Some((new, change.todays_container(new)?)));
    pairs.filter(|(new, old)| {
        new.memory_request < old.memory_request
            || is_lower_limit(new.memory_limit, old.memory_limit)
    })
}

/// A proposal can also have new flags.
pub(super) fn may_outgrow_heap(change: Change<'_>) -> bool {
    lowers_any_memory(change) || is_proposal(change)
}

/// A proposal can also have a new budget.
pub(super) fn may_block_drain(change: Change<'_>) -> bool {
    lowers_minimum(change) || is_proposal(change)
}

/// Whether the main container has less CPU or less time for its start.
pub(super) fn may_fail_start(change: Change<'_>) -> bool {
    let seconds = |candidate| deadline(change.case.workload_of(candidate)).latest;

    lowers_cpu_request(change)
        || is_lower_limit(change.new.main().cpu_limit, change.today.main().cpu_limit)
        || seconds(change.new) < seconds(change.today)
}

/// Whether the pods may need more of a quota, or a proposal may have changed one.
pub(super) fn may_exceed_quota(change: Change<'_>) -> bool {
    let is_at_most =
        |new: Option<i64>, old: Option<i64>| new <= old && new.is_some() == old.is_some();
    let only_shrinks = |new: &ContainerResources| {
        change.today.container(&new.name).is_some_and(|old| {
            (old.cpu_request.min(1)..=old.cpu_request).contains(&new.cpu_request)
                && (old.memory_request.min(1)..=old.memory_request).contains(&new.memory_request)
                && is_at_most(new.cpu_limit, old.cpu_limit)
                && is_at_most(new.memory_limit, old.memory_limit)
        })
    };

    raises_maximum(change)
        || !change.new.containers.iter().all(only_shrinks)
        || is_proposal(change) && change.workload().quotas.read().is_some()
}

/// Whether advice has a higher target or a shorter scale-down window than its reference.
fn advises_cheaper_settings(change: Change<'_>) -> bool {
    is_advice(change)
        && change
            .case
            .cheaper_fields(change.new, change.reference)
            .next()
            .is_some()
}

/// Whether advice lowers a request or the minimum, or leaves the pods less reserve in another way.
pub(super) fn advises_a_cut(change: Change<'_>) -> bool {
    let lowers_size = lowers_cpu_or_minimum(change) || lowers_memory_request(change);
    is_advice(change) && lowers_size || advises_more_cpu(change) || advises_cheaper_settings(change)
}

/// Whether new sizes or a proposal save on the assumption that the recorded load was all there is. Steps have their own row.
pub(super) fn saves_by_load(change: Change<'_>) -> bool {
    let Change {
        case, new, today, ..
    } = change;
    let [new_main, old_main] = [new.main(), today.main()];

    match change.origin {
        Origin::Step => false,
        Origin::Search => advises_other_pods(change) || lowers_memory_request(change),
        Origin::User => {
            let has_more_cpu = new_main.cpu_request > old_main.cpu_request
                || is_lower_limit(old_main.cpu_limit, new_main.cpu_limit);
            let pod_seconds = |candidate| float(case.usage(candidate).pod_seconds);
            lowers_cpu_request(change)
                || !has_more_cpu && pod_seconds(new) < PROPOSED_SAVING * pod_seconds(today)
        }
    }
}

/// Whether a change saves anything.
pub(super) fn saves(change: Change<'_>) -> bool {
    lowers_any_memory(change) || saves_by_load(change) || is_saving_step(change)
}

/// Whether a change may leave the pods less CPU for a load that a replay can judge.
pub(super) fn takes_reserve(change: Change<'_>) -> bool {
    let Change { new, today, .. } = change;
    let is_affected = match change.origin {
        Origin::User => {
            new.autoscaler.hpa.spec != today.autoscaler.hpa.spec
                || new.main().cpu_request != today.main().cpu_request
        }
        _ => {
            lowers_cpu_or_minimum(change)
                || advises_more_memory(change)
                || advises_cheaper_settings(change)
        }
    };
    is_affected
        && new.main().cpu_request > 0
        && today.main().cpu_request > 0
        && change.case.has_cpu_usage()
}

pub(super) fn may_have_busier_pods(change: Change<'_>) -> bool {
    advises_a_cut(change) || !is_advice(change) && change.case.has_cpu_usage()
}

pub(super) fn may_wake_memory_target(change: Change<'_>) -> bool {
    change.new.scales_on("memory")
        && (lowers_cpu_or_minimum(change) || lowers_memory_request(change))
}

/// `--allow-overload` limits a proposal. It also limits advice for a recorded load, so that `--with` accepts that advice. A user who names
/// a peak has set another limit.
pub(super) fn has_overload_limit(change: Change<'_>) -> bool {
    let goal = &change.case.goal;
    is_proposal(change)
        || is_advice(change) && goal.yardstick.is_recorded && goal.peak_percent.is_none()
}

/// No limit is higher than any limit.
fn is_lower_limit(new: Option<i64>, old: Option<i64>) -> bool {
    new.unwrap_or(i64::MAX) < old.unwrap_or(i64::MAX)
}
