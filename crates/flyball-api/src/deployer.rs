//! Finds the tool that applies an object from a manifest, by the labels, annotations and field managers that the tool leaves.

use std::fmt;

use crate::meta::ObjectMeta;

/// A label or annotation, and what its value names. Flux comes before Helm, which it runs.
const TRACES: [(&str, Tool); 5] = [
    ("argocd.argoproj.io/tracking-id", Tool::ArgoCd),
    ("argocd.argoproj.io/instance", Tool::ArgoCd),
    ("kustomize.toolkit.fluxcd.io/name", Tool::FluxKustomization),
    ("helm.toolkit.fluxcd.io/name", Tool::FluxHelmRelease),
    ("meta.helm.sh/release-name", Tool::Helm),
];
/// The label of Argo CD before 3.0. Many manifests have it without Argo CD.
const INSTANCE: &str = "app.kubernetes.io/instance";

/// A tool that applies manifests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    /// An application of Argo CD.
    ArgoCd,
    /// A Kustomization of Flux.
    FluxKustomization,
    /// A HelmRelease of Flux.
    FluxHelmRelease,
    /// A release of Helm.
    Helm,
}

/// What applies an object. It prints as `the Helm release shop`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Deployer<'m> {
    /// The tool.
    pub tool: Tool,
    /// The name of its application or release, if the object shows that.
    pub name: Option<&'m str>,
}

impl<'m> Deployer<'m> {
    /// `None` if the metadata shows none. A controller that copies labels or annotations, such as KEDA, also copies this answer.
    pub fn of(metadata: &'m ObjectMeta) -> Option<Self> {
        let named = |(key, tool): (&str, Tool)| {
            let value = metadata.annotations.get(key);
            let value = value.or_else(|| metadata.labels.get(key))?;
            // A tracking id goes on with kind and name of the object.
            let name = value.split(':').next();
            Some(Self { tool, name })
        };
        let mut managers = metadata.managed_fields.iter();
        let by_argo_cd = managers.any(|one| one.manager.starts_with("argocd"));
        let tool = Tool::ArgoCd;
        let name = None;
        let found = TRACES.into_iter().find_map(named);
        if by_argo_cd && found.is_none_or(|found| found.tool != tool) {
            return named((INSTANCE, tool)).or(Some(Self { tool, name }));
        }
        found
    }
}

impl fmt::Display for Deployer<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = match self.tool {
            Tool::ArgoCd => "Argo CD application",
            Tool::FluxKustomization => "Flux Kustomization",
            Tool::FluxHelmRelease => "Flux HelmRelease",
            Tool::Helm => "Helm release",
        };
        match self.name {
            Some(name) => write!(f, "the {what} {name}"),
            // Only Argo CD is found without a name.
            None => write!(f, "an {what}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_tool_is_found_by_what_it_leaves() {
        let id = json!({"argocd.argoproj.io/tracking-id": "shop:autoscaling/HorizontalPodAutoscaler:shop/web"});
        let instance = json!({INSTANCE: "shop"});
        let helm = json!({"meta.helm.sh/release-name": "shop"});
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
            (
                json!({"annotations": helm, "managedFields": by("argocd-controller")}),
                Some("an Argo CD application"),
            ),
            (json!({}), None),
        ] {
            let read = serde_json::from_value(metadata.clone()).unwrap();
            let found = Deployer::of(&read).map(|found| found.to_string());
            assert_eq!(found.as_deref(), expected, "{metadata}");
        }
    }
}
