//! The conditions of a namespace that is being deleted: what prevents the deletion (upstream
//! deletion/status_condition_utils.go). Errors of discovery are left out; they cannot occur within
//! one process.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::object::name;
use flyball_api::time::{self, UnixMs};
use serde_json::{Value, json};

use super::super::object::{count, items, put, text, time_at};
use super::super::view::{ObjectKey, View};

const CONTENT_FAILURE: &str = "NamespaceDeletionContentFailure";
const CONTENT_REMAINING: &str = "NamespaceContentRemaining";
const FINALIZERS_REMAINING: &str = "NamespaceFinalizersRemaining";

/// The conditions in their order, with reason and message for the case that there is no problem.
const CONDITIONS: [(&str, &str, &str); 5] = [
    (
        "NamespaceDeletionDiscoveryFailure",
        "ResourcesDiscovered",
        "All resources successfully discovered",
    ),
    (
        "NamespaceDeletionGroupVersionParsingFailure",
        "ParsedGroupVersions",
        "All legacy kube types successfully parsed",
    ),
    (
        CONTENT_FAILURE,
        "ContentDeleted",
        "All content successfully deleted, may be waiting on finalization",
    ),
    (
        CONTENT_REMAINING,
        "ContentRemoved",
        "All content successfully removed",
    ),
    (
        FINALIZERS_REMAINING,
        "ContentHasNoFinalizers",
        "All content-preserving finalizers finished",
    ),
];

/// What prevents the deletion: type, reason and message of the conditions that are True.
pub(super) type Problems = Vec<(&'static str, &'static str, String)>;

/// The problem to report for pods that are being deleted, and the time at which there may be one:
/// pods that still exist after the longest grace period, unless a finalizer keeps one of them.
pub(super) fn late_pods(
    namespace: &Value,
    pods: &[Arc<Value>],
    now_ms: UnixMs,
) -> (Problems, Option<UnixMs>) {
    let has_ended =
        |pod: &&Arc<Value>| matches!(text(pod, "/status/phase"), "Succeeded" | "Failed");
    let living = pods.iter().filter(|pod| !has_ended(pod));
    let grace_s = living
        .map(|pod| count(pod, "/spec/terminationGracePeriodSeconds"))
        .max()
        .unwrap_or(0);

    let since_ms = time_at(namespace, "/metadata/deletionTimestamp").unwrap_or(now_ms);
    let over_ms = since_ms.saturating_add(grace_s.saturating_mul(1000));
    if now_ms < over_ms {
        return (Vec::new(), Some(over_ms));
    }

    let is_held = |pod: &Arc<Value>| !items(pod, "/metadata/finalizers").is_empty();
    if pods.iter().any(is_held) {
        return (Vec::new(), None);
    }

    let message = format!(
        "Failed to delete all resource types, 1 remaining: unexpected items still remain in namespace: {} for gvr: /v1, Resource=pods",
        name(namespace)
    );
    let problem = (CONTENT_FAILURE, "ContentDeletionFailed", message);
    (vec![problem], None)
}

/// The problems to report for objects that finalizers keep.
pub(super) fn remaining(view: &dyn View, objects: &[Arc<Value>]) -> Problems {
    if objects.is_empty() {
        return Vec::new();
    }

    let mut resources: BTreeMap<String, usize> = BTreeMap::new();
    let mut finalizers: BTreeMap<&str, usize> = BTreeMap::new();
    for object in objects {
        let kind = ObjectKey::of(object).kind;
        let plural = view.plural(&kind).unwrap_or_default();
        *resources
            .entry(format!("{plural}.{}", kind.group))
            .or_default() += 1;
        for finalizer in items(object, "/metadata/finalizers") {
            *finalizers
                .entry(finalizer.as_str().unwrap_or_default())
                .or_default() += 1;
        }
    }

    let resources: Vec<String> = resources
        .iter()
        .map(|(resource, number)| format!("{resource} has {number} resource instances"))
        .collect();
    let mut problems = vec![(
        CONTENT_REMAINING,
        "SomeResourcesRemain",
        format!("Some resources are remaining: {}", resources.join(", ")),
    )];

    let finalizers: Vec<String> = finalizers
        .iter()
        .map(|(finalizer, number)| format!("{finalizer} in {number} resource instances"))
        .collect();
    if !finalizers.is_empty() {
        problems.push((
            FINALIZERS_REMAINING,
            "SomeFinalizersRemain",
            format!(
                "Some content in the namespace has finalizers remaining: {}",
                finalizers.join(", ")
            ),
        ));
    }

    problems
}

/// Sets the conditions of the namespace. `lastTransitionTime` only changes with the status of a
/// condition.
pub(super) fn set_conditions(namespace: &mut Value, problems: &Problems, now_ms: UnixMs) {
    let mut conditions = items(namespace, "/status/conditions").to_vec();
    for (kind, reason, message) in CONDITIONS {
        let problem = problems.iter().find(|(known, ..)| *known == kind);
        let (status, reason, message) = problem
            .map_or(("False", reason, message), |(_, reason, message)| {
                ("True", *reason, message.as_str())
            });

        let known = conditions.iter_mut().find(|known| known["type"] == kind);
        let since = known
            .as_ref()
            .filter(|known| known["status"] == status)
            .map_or_else(
                || json!(time::print(now_ms)),
                |known| known["lastTransitionTime"].clone(),
            );

        let condition = json!({
            "type": kind,
            "status": status,
            "lastTransitionTime": since,
            "reason": reason,
            "message": message,
        });
        match known {
            Some(known) => *known = condition,
            None => conditions.push(condition),
        }
    }

    put(namespace, &["status", "conditions"], json!(conditions));
}

#[cfg(test)]
mod tests {
    use super::super::super::testing::World;
    use super::*;

    #[test]
    fn objects_that_finalizers_keep_are_counted_by_resource_and_by_finalizer() {
        let object = |kind: &str, finalizers: &[&str]| {
            Arc::new(
                json!({"apiVersion": "apps/v1", "kind": kind, "metadata": {"finalizers": finalizers}}),
            )
        };
        let objects = [
            object("Deployment", &["b"]),
            object("Deployment", &["a", "b"]),
        ];
        let messages: Vec<String> = remaining(&World::new(), &objects)
            .into_iter()
            .map(|(_, _, message)| message)
            .collect();
        assert_eq!(
            messages,
            [
                "Some resources are remaining: deployments.apps has 2 resource instances",
                "Some content in the namespace has finalizers remaining: a in 1 resource instances, b in 2 resource instances",
            ]
        );
    }

    #[test]
    fn pods_are_late_when_the_longest_grace_is_over() {
        let namespace =
            json!({"metadata": {"name": "n", "deletionTimestamp": "2026-01-01T00:00:00Z"}});
        let pod = |grace_s| Arc::new(json!({"spec": {"terminationGracePeriodSeconds": grace_s}}));
        let pods = [pod(5), pod(10)];
        let start = time::parse("2026-01-01T00:00:00Z").unwrap();
        assert_eq!(
            late_pods(&namespace, &pods, start),
            (Vec::new(), Some(start + 10_000))
        );
        let (problems, next_due) = late_pods(&namespace, &pods, start + 10_000);
        assert_eq!((problems.len(), next_due), (1, None));
    }
}
