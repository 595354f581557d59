//! Reads the ReplicaSets to which a failing rollout could go back. They are never listed, because most have no pods.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::join_all;
use serde_json::Value;

use super::kind::REPLICA_SETS;
use super::pods::{Pods, TargetPods};
use super::related::Related;
use super::requests::Requests;
use super::targets::Reference;

/// The ReplicaSets of each target. One that can't be read is left out, and `explain` then offers no rollback to it.
pub(super) async fn read(requests: &Requests<'_>, pods: &Pods) -> BTreeMap<Reference, Vec<Value>> {
    let wanted = pods.by_target.iter().flat_map(|(target, pods)| {
        serving_sets(pods)
            .into_iter()
            .map(move |name| (target, name))
    });
    let reads = wanted.map(async |(target, name)| {
        let set = requests.get(&REPLICA_SETS, &target.namespace, &name).await;
        Some((target, set.ok()??.value()))
    });

    let mut sets = BTreeMap::<_, Vec<_>>::new();
    for (target, set) in join_all(reads).await.into_iter().flatten() {
        sets.entry(target.clone()).or_default().push(set);
    }
    sets
}

/// The ReplicaSets that the events of a Deployment name, if those are the two of one rollout, and a container has ended.
pub(super) async fn of_rollout(
    requests: &Requests<'_>,
    target: &Reference,
    pods: &TargetPods,
    events: &[Related],
) -> Vec<Value> {
    if !pods.have_restarted() {
        return Vec::new();
    }

    let events = events
        .iter()
        .flat_map(|it| it.about(&target.namespace, &target.name));
    let names = events.filter_map(|event| {
        let (_, rest) = event["message"].as_str()?.split_once(" replica set ")?;
        Some(rest.split(' ').next()?.to_owned())
    });
    let mut names: BTreeSet<_> = names.collect();
    if names.len() != 2 {
        return Vec::new();
    }
    names.retain(|name| !serving_sets(pods).contains(name));

    let reads = names
        .iter()
        .map(|name| requests.get(&REPLICA_SETS, &target.namespace, name));
    let sets = join_all(reads).await.into_iter();
    sets.filter_map(|set| Some(set.ok()??.value())).collect()
}

/// The names of the ReplicaSets with a ready pod, if another one has only unready pods.
fn serving_sets(pods: &TargetPods) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    let mut serving = BTreeSet::new();

    for pod in pods.if_in_rollout() {
        let owner = &pod["metadata"]["ownerReferences"][0];
        let mut conditions = pod["status"]["conditions"].as_array().into_iter().flatten();
        let is_ready = conditions.any(|one| one["type"] == "Ready" && one["status"] == "True");

        if let Some(name) = owner["name"]
            .as_str()
            .filter(|_| owner["kind"] == "ReplicaSet")
        {
            all.insert(name.to_owned());
            serving.extend(is_ready.then(|| name.to_owned()));
        }
    }

    if serving == all {
        serving.clear();
    }
    serving
}
