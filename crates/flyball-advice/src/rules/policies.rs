//! Whether the API server, the LimitRanges and the quotas of a namespace admit the pods of a change.

use flyball_api::pod::limit_range::{BrokenConstraint, broken_constraints};
use flyball_api::pod::quota::QuotaRoom;
use flyball_manifest::scaled_workload::Input;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::number::{count, float, integer32};

use super::change::{Change, Origin};
use super::finding::{Check, Finding, fail_for, fail_if, named_if_absent};
use super::when;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::sized_value::Resource;

const QUOTAS: &str = "ResourceQuotas";

/// The part of a node that one pod can get. DaemonSets take the rest.
const OF_NODE: f64 = 0.9;

/// An API server refuses such a workload.
pub(super) fn check_own_limits(change: Change<'_>) -> Check {
    let pod = change.workload().pod_with(&change.new.containers);

    pod.spec()
        .containers
        .iter()
        .chain(&pod.spec().init_containers)
        .try_for_each(|container| {
            let resources = &container.resources;
            let above = ["cpu", "memory"].into_iter().find(|resource| {
                let both = resources
                    .requests
                    .get(*resource)
                    .zip(resources.limits.get(*resource));
                both.is_some_and(|(request, limit)| request.milli_value() > limit.milli_value())
            });
            fail_for(above.map(|resource| {
                format!(
                    "the {resource} request of the container {} would be above its limit",
                    container.name
                )
            }))
        })
}

pub(super) fn check_limit_ranges(change: Change<'_>) -> Check {
    named_if_absent(&change.workload().limit_ranges, "LimitRanges")?;

    // Advice replaces the pods, so it must not even meet a constraint that today's break.
    let broken_today = if change.origin == Origin::User {
        broken_by(change.case, change.today)
    } else {
        Vec::new()
    };
    let broken = broken_by(change.case, change.new)
        .into_iter()
        .find(|constraint| !broken_today.contains(constraint));

    fail_for(broken.map(|BrokenConstraint { range, container, resource, field, allowed, .. }| {
        let whose = container.map_or_else(|| "the sum of the containers".to_owned(), |name| format!("the container {name}"));
        format!("the LimitRange {range} would reject the pods: {whose} breaks its {field} of {allowed} for {resource}")
    }))
}

/// The record may lack a limit of an injected sidecar, which the API server has admitted.
fn broken_by(case: &Case, candidate: &Candidate) -> Vec<BrokenConstraint> {
    let workload = case.workload_of(candidate);
    let pod = workload.pod_with(&candidate.containers);
    let is_injected = |name: &str| {
        workload
            .container(name)
            .is_some_and(|container| container.is_injected)
    };

    let ranges = workload.limit_ranges.read().into_iter().flatten();
    let broken = ranges.flat_map(|range| broken_constraints(range, &pod));
    broken
        .filter(|constraint| {
            !(constraint.lacks_value && constraint.container.as_deref().is_some_and(is_injected))
        })
        .collect()
}

/// The pods that a maximum needs, and those that a quota allows.
struct QuotaFit {
    needed: i32,
    allowed: i32,
    /// The quota in a sentence.
    quota: String,
}

/// Fails if a quota refuses the pods, or has less of the room that the maximum needs than today.
pub(super) fn check_quota(change: Change<'_>) -> Check {
    let case = change.case;
    change.fail_if_caused(|candidate| {
        let room = room_for(case, candidate)?;
        let (quota, entry) = room.required()?;
        Some(format!(
            "the ResourceQuota {quota} refuses pods with a container that lacks {entry}"
        ))
    })?;

    let share = |fit: &QuotaFit| f64::from(fit.allowed) / f64::from(fit.needed.max(1));
    let todays_share = quota_fit(case, change.today).map_or(1.0, |fit| share(&fit).min(1.0));
    let too_small = quota_fit(case, change.new).filter(|fit| share(fit) < todays_share);

    let maximum = change.new.maximum();
    fail_for(too_small.map(|QuotaFit { needed, allowed, quota }| {
        if needed > maximum {
            format!("a maximum of {maximum} and a rollout need {needed} pods, but {quota} allows only {allowed}")
        } else {
            format!("{quota} allows only {allowed} pods, which is too few for a maximum of {maximum}")
        }
    }))?;
    named_if_absent(&change.workload().quotas, QUOTAS)?;
    let unjudged = room_for(case, change.new).and_then(|room| room.unjudged().first().cloned());
    unjudged.map_or(Ok(()), |name| {
        Err(Finding::beyond_input(format!(
            "the scope or the amount of the ResourceQuota {name}"
        )))
    })
}

fn room_for(case: &Case, candidate: &Candidate) -> Option<QuotaRoom> {
    let quotas = case.workload_of(candidate).quotas.read()?.as_ref()?;
    Some(quotas.room_for(&candidate.containers))
}

/// `None` if no quota is known to limit the pods. A scenario has no objects, but can have their number.
fn quota_fit(case: &Case, candidate: &Candidate) -> Option<QuotaFit> {
    let maximum = candidate.maximum();
    let Some(room) = room_for(case, candidate) else {
        let allowed = case.simulated_target(candidate).quota?;
        return Some(QuotaFit {
            needed: maximum,
            allowed,
            quota: "the quota".to_owned(),
        });
    };

    room.allowed().map(|allowed| QuotaFit {
        needed: maximum.saturating_add(room.rollout(maximum).needed),
        allowed: allowed.pods,
        quota: format!("the ResourceQuota {}", allowed.quota),
    })
}

/// New sizes must leave the quotas room for all autoscalers of the namespace at their maximums, with the whole surge of a rollout.
///
/// Each workload may get a higher maximum or larger pods in the same run, so this one only takes an equal share of the free room.
pub(super) fn check_shared_quota(change: Change<'_>) -> Check {
    let Change {
        case, today, new, ..
    } = change;
    let changes_pods = when::may_need_more_pods(change) || when::advises_untried_size(change);
    let changed_limit = [Resource::CpuLimit, Resource::MemoryLimit]
        .into_iter()
        .find(|limit| growth(change, *limit) > 0.0);

    // A quota that is too small already is no reason to leave the pods throttled, unless the limit is what it counts.
    let quotas = match &case.workload.quotas {
        Input::Read(Some(quotas))
            if changes_pods || changed_limit.is_some_and(|limit| quotas.counts(limit.path())) =>
        {
            quotas
        }
        other if changes_pods || changed_limit.is_some() => {
            return named_if_absent(other, QUOTAS).map(drop);
        }
        _ => return Ok(()),
    };

    let maximum = new.maximum();
    let room = quotas.room_for(&new.containers);
    let pods = maximum.saturating_add(room.rollout(maximum).added);
    fail_for(room.allowed().filter(|allowed| allowed.pods < pods).map(|allowed| {
        format!("a maximum of {maximum} and a rollout need {pods} pods, which the ResourceQuota {} doesn't allow", allowed.quota)
    }))?;

    let own = quotas.neighbours.len();
    let more_pods = maximum
        .saturating_sub(today.maximum())
        .max(0)
        .saturating_mul(count(own));
    let counted = Resource::ALL
        .into_iter()
        .filter(|resource| quotas.counts(resource.path()));
    let larger = counted
        .map(|resource| growth(change, resource))
        .fold(0.0, f64::max);
    let larger_pods =
        integer32((larger * f64::from(pods) * f64::from(count(quotas.other_workloads()))).ceil());

    let with_shares = pods.saturating_add(more_pods).saturating_add(larger_pods);
    fail_for(room.allowed().filter(|allowed| allowed.pods < pods.saturating_add(larger_pods)).map(|allowed| {
        format!("the ResourceQuota {} has too little room if the other workloads of the namespace grow as much", allowed.quota)
    }))?;
    let mut rooms = quotas.neighbours.clone();
    rooms.push((room, with_shares));

    QuotaRoom::overbooked(&rooms).into_iter().try_for_each(|(name, users)| {
        fail_if(users.contains(&own), || format!("the ResourceQuota {name} has too little room for the maximums of the namespace and their rollouts"))
    })
}

/// The part of a pod's new amount that is more than today's.
fn growth(change: Change<'_>, resource: Resource) -> f64 {
    let total = |candidate: &Candidate| {
        float(
            candidate
                .containers
                .iter()
                .map(|container| resource.of(container))
                .sum(),
        )
    };
    (total(change.new) - total(change.today)).max(0.0) / total(change.new).max(1.0)
}

/// A pod that fits no node stays pending.
pub(super) fn check_nodes(change: Change<'_>) -> Check {
    let nodes = named_if_absent(&change.workload().nodes, "the size of nodes")?;
    let [new, old] = [change.new, change.today].map(|candidate| change.case.pod_size(candidate));

    let fits = nodes.iter().any(|node| {
        let room = PodSize {
            cores: OF_NODE * float(node.cpu) / 1000.0,
            bytes: OF_NODE * float(node.memory),
        };
        new.cores <= room.cores.max(old.cores) && new.bytes <= room.bytes.max(old.bytes)
    });
    fail_if(
        !fits,
        || "such a pod would not fit on the nodes on which it runs today",
    )
}
