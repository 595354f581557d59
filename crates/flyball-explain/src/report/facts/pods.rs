//! How many pods are ready, and what they request and use, also if the autoscaler doesn't scale on it.

use std::collections::BTreeSet;

use flyball_api::pod::{Pod, PodContainer};

use super::Fact;
use crate::evidence::usage;
use crate::report::symptoms::restart::Restart;
use crate::report::trouble::subject::Subject;
use crate::words::{Unit, ago, count, range, resource_amount, rounded};

/// Pods with more containers get only their sums.
const CONTAINERS_MAX: usize = 3;

pub(super) fn facts(subject: &Subject<'_>) -> Vec<Fact> {
    let all = &subject.case.situation.pods;
    if all.is_empty() {
        return Vec::new();
    }

    let (terminating, rest): (Vec<_>, Vec<_>) = all
        .iter()
        .partition(|pod| pod.metadata.deletion_timestamp.is_some());
    let (ended, pods): (Vec<_>, Vec<_>) = rest
        .into_iter()
        .partition(|pod| matches!(pod.status.phase.as_str(), "Succeeded" | "Failed"));
    let ready = pods.iter().filter(|pod| usage::is_ready(pod)).count();
    let pending = pods
        .iter()
        .filter(|pod| pod.status.phase == "Pending")
        .count();

    let mut parts = vec![format!("{ready} of {} ready", pods.len())];
    for (number, state) in [
        (pending, "Pending"),
        (terminating.len(), "more terminating"),
        (ended.len(), "more ended"),
    ] {
        if number > 0 {
            parts.push(format!("{number} {state}"));
        }
    }

    let ages: Vec<_> = pods
        .iter()
        .filter_map(|pod| usage::age(subject.present, pod))
        .collect();
    parts.extend(range(&ages, rounded).map(|ages| format!("running for {ages}")));
    parts.extend(revisions(&pods));
    parts.extend(restarts(subject, &pods));

    let facts = [
        Fact::of_parts("Pods", parts),
        Fact::of_parts("CPU", resource(subject, &pods, "cpu", Unit::Cpu)),
        Fact::of_parts("Memory", resource(subject, &pods, "memory", Unit::Memory)),
    ];
    facts.into_iter().flatten().collect()
}

fn revisions(pods: &[&Pod]) -> Option<String> {
    let owners = pods.iter().filter_map(|pod| pod.metadata.controller());
    let sets: BTreeSet<_> = owners
        .filter(|owner| owner.kind == "ReplicaSet")
        .map(|owner| &owner.name)
        .collect();
    (sets.len() > 1).then(|| format!("from {} ReplicaSets", sets.len()))
}

fn restarts(subject: &Subject<'_>, pods: &[&Pod]) -> Option<String> {
    let statuses = pods.iter().flat_map(|pod| &pod.status.container_statuses);
    let restarts: i64 = statuses.map(|one| i64::from(one.restart_count)).sum();
    if restarts == 0 {
        return None;
    }

    let last = Restart::all(subject, pods)
        .first()
        .map(|last| format!(", last {} ({})", ago(Some(last.age)), last.reason));
    Some(count(restarts, "restart") + &last.unwrap_or_default())
}

/// The usage, request and limit of a pod, or of each container if there are a few.
fn resource(subject: &Subject<'_>, pods: &[&Pod], resource: &str, unit: Unit) -> Vec<String> {
    let served = subject.case.situation.served.resource.as_ref();
    let show = |milli| resource_amount(milli, unit);

    let describe = |container: Option<&str>| {
        let is_meant = |one: &&PodContainer| container.is_none_or(|name| one.name == name);
        let mut pods = pods.to_vec();
        pods.retain(|pod| usage::containers(pod).any(|one| is_meant(&one)));
        let containers = || {
            pods.iter()
                .flat_map(|pod| usage::containers(pod))
                .filter(is_meant)
        };

        let samples = served.map_or_default(|list| list.samples(resource, container));
        let used: Vec<_> = pods
            .iter()
            .filter_map(|pod| Some(samples.get(pod.metadata.name.as_str())?.value))
            .collect();
        let used = range(&used, show);

        let request = setting(
            pods.iter()
                .map(|pod| usage::request(pod, resource, container)),
            containers().any(|one| one.resources.requests.contains_key(resource)),
            show,
        );
        let limit = setting(
            pods.iter()
                .map(|pod| usage::limit(pod, resource, container)),
            containers().any(|one| {
                one.resources
                    .limits
                    .get(resource)
                    .is_some_and(|limit| limit.sign() > 0)
            }),
            show,
        );
        used.as_ref().or(request.as_ref()).or(limit.as_ref())?;

        Some(format!(
            "{} {} (request {}, limit {})",
            used.as_deref().unwrap_or("unknown"),
            container.map_or_else(|| "per pod".to_owned(), |name| format!("in {name}")),
            request.as_deref().unwrap_or("not set"),
            limit.as_deref().unwrap_or("not set")
        ))
    };

    let names: BTreeSet<_> = pods
        .iter()
        .flat_map(|pod| usage::containers(pod))
        .map(|one| one.name.as_str())
        .collect();
    let has_pod_level = pods.iter().any(|pod| pod.spec.resources.is_some());
    if (2..=CONTAINERS_MAX).contains(&names.len()) && !has_pod_level {
        names.into_iter().map(Some).filter_map(describe).collect()
    } else {
        Vec::from_iter(describe(None))
    }
}

/// The requests or the limits of the pods; `None` if no container has one. A pod has no value if one of its containers has none.
fn setting(
    of_pods: impl Iterator<Item = Option<i64>> + Clone,
    is_in_a_container: bool,
    show: impl Fn(i64) -> String,
) -> Option<String> {
    let values: Vec<_> = of_pods.clone().flatten().collect();
    let lacking = of_pods.filter(Option::is_none).count() as i64;

    match range(&values, show) {
        Some(range) if lacking > 0 => {
            Some(format!("{range} but missing in {}", count(lacking, "pod")))
        }
        Some(range) => Some(range),
        None => is_in_a_container.then(|| "only in some containers".to_owned()),
    }
}
