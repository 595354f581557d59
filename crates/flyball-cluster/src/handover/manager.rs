//! Finds the tool that applies an autoscaler from a manifest, by the marks that it leaves. It can't see the manifest itself.
//!
//! The new autoscaler keeps these marks, because Helm takes an existing object into a release only if it has them.

use serde_json::Value;

/// A label or annotation, and what its value names. Flux comes before Helm, which it runs.
const MARKS: [(&str, &str); 5] = [
    ("argocd.argoproj.io/tracking-id", "the Argo CD application"),
    ("argocd.argoproj.io/instance", "the Argo CD application"),
    ("kustomize.toolkit.fluxcd.io/name", "the Flux Kustomization"),
    ("helm.toolkit.fluxcd.io/name", "the Flux HelmRelease"),
    ("meta.helm.sh/release-name", "the Helm release"),
];
/// The mark of Argo CD before 3.0. Many manifests have this label without Argo CD.
const INSTANCE: &str = "app.kubernetes.io/instance";

/// Such as `the Helm release shop`.
pub(super) fn manager(object: &Value) -> Option<String> {
    let metadata = &object["metadata"];
    let mut writers = metadata["managedFields"].as_array().into_iter().flatten();
    let is_of_argo = writers.any(|one| {
        one["manager"]
            .as_str()
            .is_some_and(|name| name.starts_with("argocd"))
    });
    let old_mark = is_of_argo.then_some((INSTANCE, MARKS[0].1));
    MARKS.into_iter().chain(old_mark).find_map(|(key, what)| {
        let value = metadata["annotations"][key].as_str();
        let value = value.or_else(|| metadata["labels"][key].as_str())?;
        // A tracking id goes on with kind and name of the object.
        Some(format!("{what} {}", value.split(':').next()?))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_tool_is_found_by_its_marks() {
        let id = json!({"argocd.argoproj.io/tracking-id": "shop:autoscaling/HorizontalPodAutoscaler:shop/web"});
        let (instance, helm) = (
            json!({INSTANCE: "shop"}),
            json!({"meta.helm.sh/release-name": "shop"}),
        );
        let by = |manager: &str| json!([{"manager": manager}]);
        for (metadata, expected) in [
            (
                json!({"annotations": id}),
                Some("the Argo CD application shop"),
            ),
            (
                json!({"labels": instance, "managedFields": by("argocd-controller")}),
                Some("the Argo CD application shop"),
            ),
            (
                json!({"labels": instance, "managedFields": by("kubectl")}),
                None,
            ),
            (
                json!({"labels": {"kustomize.toolkit.fluxcd.io/name": "apps"}}),
                Some("the Flux Kustomization apps"),
            ),
            (
                json!({"labels": {"helm.toolkit.fluxcd.io/name": "web"}, "annotations": helm}),
                Some("the Flux HelmRelease web"),
            ),
            (
                json!({"labels": instance, "annotations": helm}),
                Some("the Helm release shop"),
            ),
            (json!({}), None),
        ] {
            assert_eq!(
                manager(&json!({"metadata": metadata})).as_deref(),
                expected,
                "{metadata}"
            );
        }
    }
}
