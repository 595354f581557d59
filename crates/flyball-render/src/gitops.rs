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
    is_of_flux(text) && text.contains(HELM_RELEASE) || mentions_other_owner_than_helm_release(text)
}

pub(crate) fn mentions_other_owner_than_helm_release(text: &str) -> bool {
    text.contains("kustomize.toolkit.fluxcd.io/v")
        || text.contains("argoproj.io/") && text.contains(APPLICATION)
}

/// Whether a text names an API group of Flux. Early versions of Flux 1 had `weave.works`.
fn is_of_flux(text: &str) -> bool {
    text.contains(".fluxcd.io/") || text.contains(".weave.works/")
}

pub(crate) fn is_helmfile(text: &str) -> bool {
    text.contains("chart:") && text.lines().any(|line| line.trim_end() == "releases:")
}
