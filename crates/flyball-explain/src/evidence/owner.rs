//! Who owns a pod, in the eyes of the target.

use flyball_api::pod::Pod;
use flyball_core::safer::owned_pods::made_by;
use flyball_hpa::pod::{PodDetail, requests};

use crate::input::situation::Situation;
use crate::view::View;

/// The labels that show which kind has made the ReplicaSet of a pod.
const HASH_LABELS: [(&str, &str); 2] = [
    ("pod-template-hash", "Deployment"),
    ("rollouts-pod-template-hash", "Rollout"),
];

/// Whether the target owns the pod.
pub(crate) fn is_own(view: &View<'_>, pod: &Pod) -> bool {
    PodDetail::new(pod, &requests(pod)).is_owned_by(&view.inputs.policy.target)
}

/// The owner that people know: `Deployment/importer`, `Job/sync`, `no controller`.
pub(crate) fn name(situation: &Situation, pod: &Pod) -> String {
    let Some(owner) = pod.metadata.controller() else {
        return "no controller".to_owned();
    };
    if owner.kind == "ReplicaSet" {
        if let Some(known) = situation.around.replica_sets.get(&owner.name) {
            return known.clone();
        }

        for (label, kind) in HASH_LABELS {
            if let Some(hash) = pod.metadata.labels.get(label)
                && let Some(name) = made_by(&owner.name, Some(hash))
            {
                return format!("{kind}/{name}");
            }
        }
    }
    format!("{}/{}", owner.kind, owner.name)
}

/// The pods that count for the autoscaler: first the target's own ones, and then the others.
pub(crate) fn own_and_foreign<'a>(view: &View<'a>) -> (Vec<&'a Pod>, Vec<&'a Pod>) {
    let pods = view.situation.pods.iter();
    pods.filter(|pod| pod.status.phase != "Failed" && pod.metadata.deletion_timestamp.is_none())
        .partition(|pod| is_own(view, pod))
}
