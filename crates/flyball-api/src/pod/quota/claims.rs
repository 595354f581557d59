//! What the volume claims of one pod add to a quota: those of a StatefulSet, and generic ephemeral volumes.
//!
//! Source: Kubernetes `pkg/quota/v1/evaluator/core/persistent_volume_claims.go`.

use serde_json::Value;

use super::milli;
use crate::json::items;

/// Comes between the name of a storage class and the resource.
const OF_CLASS: &str = ".storageclass.storage.k8s.io/";

/// Whether an entry of `spec.hard` limits claims.
pub(super) fn is_limited_by(entry: &str) -> bool {
    entry.ends_with("persistentvolumeclaims") || entry.ends_with("requests.storage")
}

/// The amount for such an entry. A claim of the default class adds nothing to the entry of any class, because that is not known.
pub(super) fn charge(workload: &Value, entry: &str) -> i64 {
    let class = entry.split_once(OF_CLASS).map(|(class, _)| class);
    let volumes = items(&workload["spec"]["template"]["spec"]["volumes"]);
    let ephemeral = volumes.map(|one| &one["ephemeral"]["volumeClaimTemplate"]);
    let templates = items(&workload["spec"]["volumeClaimTemplates"]).chain(ephemeral);
    let specs = templates.filter_map(|one| one.get("spec"));

    let counted = specs.filter(|spec| class.is_none_or(|class| spec["storageClassName"] == class));
    let amounts = counted.map(|spec| {
        if entry.ends_with("requests.storage") {
            milli(&spec["resources"]["requests"]["storage"]).unwrap_or(0)
        } else {
            1000
        }
    });
    amounts.fold(0, i64::saturating_add)
}

/// Whether the claims of removed pods stay, so that later pods need no new ones.
pub(super) fn are_retained(workload: &Value) -> bool {
    let spec = &workload["spec"];
    !spec["volumeClaimTemplates"][0].is_null()
        && spec["persistentVolumeClaimRetentionPolicy"]["whenScaled"] != "Delete"
}
