//! Recognizes the files and objects with which Argo CD, Flux and Helmfile deploy others.

use flyball_manifest::objects::Object;

pub(crate) const APPLICATION: &str = "Application";
pub(crate) const APPLICATION_SET: &str = "ApplicationSet";
pub(crate) const KUSTOMIZATION: &str = "Kustomization";
pub(crate) const HELM_RELEASE: &str = "HelmRelease";

/// The kind of an object that deploys others.
pub(crate) fn owner_kind(object: &Object) -> Option<&'static str> {
    let kinds: &[&str] = if is_of_flux(&object.api_version) {
        &[KUSTOMIZATION, HELM_RELEASE]
    } else if object.api_version.starts_with("argoproj.io/") {
        &[APPLICATION, APPLICATION_SET]
    } else {
        &[]
    };
    kinds.iter().copied().find(|kind| *kind == object.kind)
}

/// Whether a text can have such an object.
pub(crate) fn mentions_owner(text: &str) -> bool {
    let groups = [
        "helm.toolkit.fluxcd.io/",
        "helm.fluxcd.io/",
        "flux.weave.works/",
    ];
    groups.iter().any(|it| has_object(text, it, HELM_RELEASE))
        || mentions_other_owner_than_helm_release(text)
}

pub(crate) fn mentions_other_owner_than_helm_release(text: &str) -> bool {
    has_object(text, "kustomize.toolkit.fluxcd.io/", KUSTOMIZATION)
        || has_object(text, "argoproj.io/", APPLICATION)
}

/// Definitions of resources and roles also name these groups and kinds, and are too large to be rendered for nothing.
fn has_object(text: &str, group: &str, kind: &str) -> bool {
    let is_api_version = |(at, _): (usize, &str)| {
        let line = text[..at].rsplit('\n').next().unwrap_or_default();
        let key = line.trim_end_matches([' ', ':', '"', '\'', '\\']);
        key.ends_with("apiVersion") || key.contains("apiVersion: {{")
    };
    text.contains(kind) && text.match_indices(group).any(is_api_version)
}

/// Whether an API version is one of Flux. Early versions of Flux 1 had `weave.works`.
fn is_of_flux(text: &str) -> bool {
    text.contains(".fluxcd.io/") || text.contains(".weave.works/")
}

pub(crate) fn is_helmfile(text: &str) -> bool {
    text.contains("chart:") && text.lines().any(|line| line.trim_end() == "releases:")
}
