//! The state of a rollout. The workload's conditions come first, and the pods of each revision are the evidence.

use std::collections::BTreeMap;

use flyball_api::pod::Pod;
use flyball_core::time::Span;
use serde_json::Value;

use super::unready::{UnreadyPod, Why, has_restarted};
use crate::evidence::usage;
use crate::input::REVISION;
use crate::input::rescales::LATELY;
use crate::report::trouble::resets;
use crate::report::trouble::subject::{Subject, condition, text};

const EXPIRED: &str = "ProgressDeadlineExceeded";
/// The reasons of the condition Progressing during a rollout.
const UNFINISHED: [&str; 4] = [
    "NewReplicaSetCreated",
    "FoundNewReplicaSet",
    "ReplicaSetUpdated",
    EXPIRED,
];
/// The default of `progressDeadlineSeconds`.
const DEADLINE: i64 = 600;

/// A rollout that began in the last hour.
pub(crate) struct Rollout<'a> {
    pub(crate) age: Span,
    /// The name of its [`Revision`].
    pub(crate) name: &'a str,
    pub(crate) revision: Option<u64>,
}

/// A rollout whose new pods fail.
pub(crate) struct StalledRollout<'a> {
    /// The failing pods of the new revision; at least one.
    pub(crate) pods: Vec<&'a str>,
    /// Whether the revision itself is at fault, so that pods of an older one would start.
    pub(crate) is_revision_broken: bool,
    /// Whether its pods have failed, or have had all the time that the workload allows.
    pub(crate) is_hopeless: bool,
    /// The older revision that serves best. Most of its pods are ready.
    pub(crate) serving: Option<Revision<'a>>,
}

/// The pods of one ReplicaSet, or of one revision of a StatefulSet.
pub(crate) struct Revision<'a> {
    pub(crate) name: &'a str,
    pods: Vec<&'a Pod>,
    /// That of its first pod. A scale-up can add younger ones.
    age: Span,
}

impl<'a> Rollout<'a> {
    /// The oldest first. Events show those of a Deployment, and pods one that is under way.
    pub(crate) fn all(subject: &Subject<'a>) -> Vec<Self> {
        let mut starts = resets::starts_of_rollouts(subject);
        let revisions = Revision::all(subject).unwrap_or_default();
        if let [_, .., newest] = &revisions[..]
            && newest.age <= LATELY
            && starts.iter().all(|(_, name)| *name != newest.name)
        {
            starts.push((newest.age, newest.name));
        }

        let rollout = |(age, name): (Span, &'a str)| {
            // Only the condition names a ReplicaSet that has no pod yet.
            let current = subject.workload().filter(|workload| {
                revisions.last().is_some_and(|newest| newest.name == name)
                    || text(&condition(workload, "Progressing")["message"]).contains(name)
            });
            let object = subject.object("ReplicaSet", name).or(current);
            Self {
                age,
                name,
                revision: object.and_then(revision_number),
            }
        };
        starts.into_iter().map(rollout).collect()
    }
}

impl<'a> StalledRollout<'a> {
    pub(crate) fn of(subject: &'a Subject<'_>) -> Option<Self> {
        let symptoms = &subject.symptoms;
        symptoms.failing_pods().next()?;

        let workload = subject.workload()?;
        let mut old = Revision::all(subject)?;
        let new = old.pop().filter(|new| !new.name.is_empty())?;

        // With the strategy Recreate, no old pod is left.
        let has_replaced_pods = UNFINISHED.contains(&progress(workload))
            && revision_number(workload) != Some(1)
            && new.ready() == 0;
        let updated = workload["status"]["updatedReplicas"].as_u64();
        if updated.is_some_and(|pods| pods != new.pods.len() as u64)
            || !has_replaced_pods && old.iter().all(|one| one.ready() == 0)
        {
            return None;
        }

        let is_new = |name: &str| new.pods.iter().any(|pod| pod.metadata.name == name);
        let failing = symptoms.failing_pods();
        let failing: Vec<_> = failing
            .filter(|pod| !pod.has_served && is_new(pod.name))
            .collect();
        let have_nodes = failing
            .iter()
            .all(|pod| matches!(pod.why, Why::Container { .. } | Why::Unready));

        let deadline = workload["spec"]["progressDeadlineSeconds"].as_i64();
        let is_overdue = |pod: &UnreadyPod<'_>| {
            has_expired(workload) || pod.age.whole_seconds() >= deadline.unwrap_or(DEADLINE)
        };
        let has_failed =
            |pod: &&UnreadyPod<'_>| pod.why != Why::Unready || !pod.is_expected && is_overdue(pod);

        // A later revision has never completed its rollout, or else the earlier one would have no pods.
        old.retain(|one| 2 * one.ready() > one.pods.len());
        let serving = old
            .into_iter()
            .min_by_key(|one| one.ready() < one.pods.len());

        (!failing.is_empty()).then(|| Self {
            pods: failing.iter().map(|pod| pod.name).collect(),
            is_revision_broken: have_nodes && new.ready() == 0,
            is_hopeless: failing.iter().any(has_failed)
                || new.pods.iter().any(|pod| has_restarted(pod)),
            serving,
        })
    }
}

impl<'a> Revision<'a> {
    /// The oldest first; `None` if the age of a pod is not known.
    fn all(subject: &Subject<'a>) -> Option<Vec<Self>> {
        let mut by_name = BTreeMap::new();
        for pod in &subject.symptoms.pods {
            let name = revision_name(pod);
            let age = subject.age_of_pod(&pod.metadata.name)?;
            let pods = Vec::new();

            let revision = by_name.entry(name).or_insert(Self { name, pods, age });
            revision.pods.push(pod);
            revision.age = revision.age.max(age);
        }

        let mut all: Vec<_> = by_name.into_values().collect();
        all.sort_by_key(|revision| std::cmp::Reverse(revision.age));
        Some(all)
    }

    pub(crate) fn ready(&self) -> usize {
        self.pods.iter().filter(|pod| usage::is_ready(pod)).count()
    }
}

/// Whether the workload reports that its rollout has made no progress within its deadline.
pub(crate) fn has_expired(workload: &Value) -> bool {
    progress(workload) == EXPIRED
}

pub(crate) fn is_paused(workload: &Value) -> bool {
    workload["spec"]["paused"] == true || progress(workload) == "DeploymentPaused"
}

/// The number that `kubectl rollout` has for a ReplicaSet, or for the newest one of a Deployment.
pub(crate) fn revision_number(object: &Value) -> Option<u64> {
    let annotations = &object["metadata"]["annotations"];
    text(&annotations[REVISION]).parse().ok()
}

fn progress(workload: &Value) -> &str {
    text(&condition(workload, "Progressing")["reason"])
}

/// Empty for a pod without an owner.
pub(crate) fn revision_name(pod: &Pod) -> &str {
    let metadata = &pod.metadata;
    let of_stateful_set = metadata.labels.get("controller-revision-hash");
    let revision = of_stateful_set.or_else(|| Some(&metadata.controller()?.name));
    revision.map_or("", String::as_str)
}
