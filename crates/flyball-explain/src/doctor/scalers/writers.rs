//! Finds other writers of `spec.replicas` of a target: the manifest that was applied last, or another field manager.

use serde_json::Value;

use super::{Finding, Target, title};
use crate::evidence::writer::{STOP_APPLYING, STOP_WRITING, Writers};

/// The problem, if a user or another tool writes the replicas of `target`. `object` is that workload.
pub(super) fn finding(hpa: &Value, target: &Target, object: &Value) -> Option<Finding> {
    let writers = Writers {
        hpa,
        target: object,
    };
    let target = target.title();
    let hpa_title = title(hpa);

    if let Some(who) = writers.applying() {
        let text = format!("{who} writes spec.replicas of {target}, which {hpa_title} decides.");
        return Some(Finding::problem("replicas", text, STOP_APPLYING));
    }

    let manager = writers.later()?;
    let text = format!("{manager} has changed spec.replicas of {target} since {hpa_title} did.");
    Some(Finding::problem("replicas", text, STOP_WRITING))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::evidence::writer::APPLIED;
    use serde_json::json;

    /// A Deployment of 11:00 whose replicas `manager/operation` has written at `time`.
    fn deployment(owner: &str, time: &str, applied: &str) -> Value {
        let (manager, operation) = owner.split_once('/').unwrap();
        json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {
            "name": "web", "namespace": "shop", "creationTimestamp": "2026-01-01T11:00:00Z",
            "annotations": {APPLIED: applied},
            "managedFields": [{
                "manager": manager, "operation": operation, "time": format!("2026-01-01T{time}Z"),
                "fieldsV1": {"f:spec": {"f:replicas": {}}},
            }],
        }})
    }

    #[test]
    fn only_a_manager_that_writes_again_is_a_problem() {
        let noon = json!({"metadata": {"name": "web"}, "status": {"lastScaleTime": "2026-01-01T12:00:00Z"}});
        let never = json!({"metadata": {"name": "web"}});
        let three = r#"{"spec": {"replicas": 3}}"#;
        let later = deployment("kubectl/Update", "12:30:00", "{}");
        let controller = deployment("kube-controller-manager/Update", "12:30:00", "{}");
        for (why, hpa, object, problem) in [
            (
                "it created the object",
                &never,
                deployment("helm/Update", "11:00:00", "{}"),
                "",
            ),
            (
                "the autoscaler, whatever its name",
                &noon,
                deployment("cloud/Update", "11:59:59", "{}"),
                "",
            ),
            ("the built-in controller", &noon, controller, ""),
            ("somebody scaled later", &noon, later, "kubectl has changed"),
            (
                "server-side apply",
                &never,
                deployment("argocd/Apply", "11:00:00", "{}"),
                "argocd writes",
            ),
            (
                "apply",
                &noon,
                deployment("flyball/Update", "12:00:00", three),
                "kubectl apply writes",
            ),
        ] {
            let found = finding(hpa, &Target::itself(&object), &object);
            assert_eq!(found.is_some(), !problem.is_empty(), "{why}");
            let text = found.map(|one| one.text).unwrap_or_default();
            assert!(text.starts_with(problem), "{why}: {text}");
        }
    }
}
