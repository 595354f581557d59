//! The kinds of change to which a rule can apply. Those whose names begin with `advises` leave out the changes of a user.

use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::number::float;

use super::change::{Change, Origin};
use super::start::deadline;
use crate::candidate::MAXIMUM;
use crate::cost::Sample;
use crate::sized_value::{Resource, SizedValue};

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

/// Whether the main container gets a lower CPU request.
pub(super) fn lowers_cpu_request(change: Change<'_>) -> bool {
    change.new.main().cpu_request < change.reference.main().cpu_request
}

pub(super) fn lowers_any_cpu(change: Change<'_>) -> bool {
    with_less_cpu(change).next().is_some()
}

/// The new resources of each container that gets a lower CPU request.
pub(super) fn with_less_cpu(change: Change<'_>) -> impl Iterator<Item = &ContainerResources> {
    change
        .container_pairs()
        .filter(|(new, old)| new.cpu_request < old.cpu_request)
        .map(|(new, _)| new)
}

pub(super) fn lowers_cpu_or_minimum(change: Change<'_>) -> bool {
    lowers_any_cpu(change) || lowers_minimum(change)
}

/// Whether advice gives a workload its first autoscaler.
pub(super) fn is_offer(change: Change<'_>) -> bool {
    is_advice(change) && change.new.has_autoscaler && !change.today.has_autoscaler
}

pub(super) fn advises_less_cpu_for_fixed_pods(change: Change<'_>) -> bool {
    is_advice(change) && lowers_any_cpu(change) && !change.new.has_autoscaler
}

/// Whether the CPU target of a pod is a smaller amount than before, or a new one.
pub(super) fn lowers_cpu_target(change: Change<'_>) -> bool {
    lowers_cpu_request(change) || is_offer(change)
}

pub(super) fn has_smaller_target(change: Change<'_>) -> bool {
    lowers_cpu_request(change) && relies_on_new_pods(change)
}

/// Whether advice with smaller pods counts on having more of them.
pub(super) fn may_need_more_pods(change: Change<'_>) -> bool {
    let needs_more =
        change.new.maximum() > change.reference.maximum() || !change.holds_at_minimum();
    is_advice(change) && lowers_any_cpu(change) && change.new.has_cpu_target() && needs_more
}

/// Whether a search wants fewer, larger pods. What is too small has risen in the reference already.
pub(super) fn advises_more_cpu(change: Change<'_>) -> bool {
    is_advice(change) && change.new.main().cpu_request > change.reference.main().cpu_request
}

/// Whether a search wants a memory target to let pods go.
pub(super) fn advises_more_memory(change: Change<'_>) -> bool {
    is_advice(change) && change.new.main().memory_request > change.reference.main().memory_request
}

/// Whether advice has a request above any that the workload is known to have run with.
pub(super) fn advises_untried_size(change: Change<'_>) -> bool {
    let is_untried = |container: &ContainerResources, resource: Resource| {
        let value = SizedValue::Container(container.name.clone(), resource);
        let cuts = change
            .case
            .record
            .cuts
            .iter()
            .filter(|cut| cut.value == value);
        resource.of(container)
            > cuts
                .map(|cut| cut.before)
                .fold(change.today.value(&value), i64::max)
    };
    let mut containers = change.new.containers.iter();

    is_advice(change)
        && containers.any(|container| {
            is_untried(container, Resource::CpuRequest)
                || is_untried(container, Resource::MemoryRequest)
        })
}

/// Whether advice changes the CPU that the pods have for their load, which only measured CPU usage can judge.
pub(super) fn advises_other_pods(change: Change<'_>) -> bool {
    is_advice(change) && lowers_cpu_or_minimum(change)
        || advises_more_cpu(change)
        || advises_more_memory(change)
}

/// Whether such advice changes the number of pods, too, which only a replay can judge.
pub(super) fn advises_other_replicas(change: Change<'_>) -> bool {
    let is_at_minimum = || !change.new.has_cpu_target() || change.holds_at_minimum();
    is_advice(change) && (lowers_minimum(change) || lowers_any_cpu(change) && !is_at_minimum())
        || advises_more_cpu(change)
        || advises_more_memory(change)
}

pub(super) fn lowers_memory_request(change: Change<'_>) -> bool {
    with_lower_memory_request(change).next().is_some()
}

/// The new and the present resources of each container that gets a lower memory request.
pub(super) fn with_lower_memory_request(
    change: Change<'_>,
) -> impl Iterator<Item = (&ContainerResources, &ContainerResources)> {
    change
        .container_pairs()
        .filter(|(new, old)| new.memory_request < old.memory_request)
}

/// Whether any container gets a lower request or limit of memory.
pub(super) fn lowers_any_memory(change: Change<'_>) -> bool {
    with_less_memory(change).next().is_some()
}

/// The new and the present resources of each container that gets a lower request or limit of memory.
pub(super) fn with_less_memory(
    change: Change<'_>,
) -> impl Iterator<Item = (&ContainerResources, &ContainerResources)> {
    change.container_pairs().filter(|(new, old)| {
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

pub(super) fn may_fail_start(change: Change<'_>) -> bool {
    with_harder_start(change).next().is_some()
}

/// The new and the present resources of each container that has less CPU or less time for its start.
pub(super) fn with_harder_start(
    change: Change<'_>,
) -> impl Iterator<Item = (&ContainerResources, &ContainerResources)> {
    change.container_pairs().filter(move |(new, old)| {
        new.cpu_request < old.cpu_request
            || is_lower_limit(new.cpu_limit, old.cpu_limit)
            || deadline(change.workload(), &new.name).latest
                < deadline(&change.case.workload, &old.name).latest
    })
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
pub(super) fn advises_cheaper_settings(change: Change<'_>) -> bool {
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

/// Whether advice has a lower minimum or CPU request than today. A cut that is partly taken back only has less than its reference.
pub(super) fn advises_less_cpu_than_today(change: Change<'_>) -> bool {
    let Change { today, new, .. } = change;
    let mut pairs = new.containers.iter().zip(&today.containers);
    let is_lower = new.minimum() < today.minimum()
        || pairs.any(|(new, old)| new.cpu_request < old.cpu_request);

    advises_a_cut(change) && !is_offer(change) && (is_lower || advises_cheaper_settings(change))
}

pub(super) fn advises_less_than_today(change: Change<'_>) -> bool {
    advises_less_cpu_than_today(change)
        || advises_more_cpu(change)
        || is_advice(change) && lowers_memory_request(change)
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
            lowers_any_cpu(change)
                || !has_more_cpu && pod_seconds(new) < PROPOSED_SAVING * pod_seconds(today)
        }
    }
}

/// Whether a change saves anything.
pub(super) fn saves(change: Change<'_>) -> bool {
    lowers_any_memory(change) || saves_by_load(change) || is_saving_step(change)
}

/// Whether a change may leave the pods less CPU for their load.
pub(super) fn takes_reserve(change: Change<'_>) -> bool {
    let Change { new, today, .. } = change;
    let has_other_scaling = match change.origin {
        Origin::User => {
            new.autoscaler.hpa.spec != today.autoscaler.hpa.spec
                || new.main().cpu_request != today.main().cpu_request
        }
        _ => {
            lowers_minimum(change)
                || advises_more_memory(change)
                || advises_cheaper_settings(change)
        }
    };
    let has_requests = new.main().cpu_request > 0 && today.main().cpu_request > 0;

    lowers_any_cpu(change) || has_other_scaling && has_requests && change.case.has_cpu_usage()
}

/// Whether the pods of such a change only hold twice their load if the autoscaler adds more in time. Means of five minutes hide the short
/// bursts for which a minimum is often there, so they can't show that for a lower one.
pub(super) fn relies_on_new_pods(change: Change<'_>) -> bool {
    takes_reserve(change)
        && change.new.has_cpu_target()
        && change.new.main().cpu_request > 0
        && change.case.has_cpu_usage()
        && (lowers_minimum(change) || !change.holds_at_minimum())
}

pub(super) fn may_have_busier_pods(change: Change<'_>) -> bool {
    advises_a_cut(change) || !is_advice(change) && change.case.has_cpu_usage()
}

/// A memory target can only hold the pods that something else has added.
pub(super) fn may_wake_memory_target(change: Change<'_>) -> bool {
    change.new.scales_on("memory")
        && (lowers_minimum(change)
            || lowers_memory_request(change)
            || lowers_any_cpu(change) && relies_on_new_pods(change))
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
