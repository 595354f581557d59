//! The releases that the Kustomizations and HelmReleases of Flux deploy.
//!
//! Source: fluxcd/pkg `kustomize/kustomize_generator.go`; fluxcd/source-controller `docs/spec/v1/helmcharts.md`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::slice;
use std::sync::Arc;

use flyball_api::json::text;
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use super::artifacts::EXTERNAL_ARTIFACT;
use super::outside::Address;
use super::release::{Release, Source};
use super::roots::added_fields;
use crate::installation::Installation;
use crate::kustomization::file_in;
use crate::options::Texts;
use crate::patterns::has_placeholder;
use crate::tree::{self, CHART};

impl Repository {
    pub(super) fn of_kustomization(&self, release: &mut Release, spec: &Value, texts: &Texts) {
        let reference = &spec["sourceRef"];
        let path = spec["path"].as_str().unwrap_or(".");
        let mut artifact = None;
        if reference["kind"] == EXTERNAL_ARTIFACT {
            artifact = self.artifact(reference, release, texts);
        }

        let folder = match &artifact {
            Some(artifact) => self.in_artifact(release, artifact, artifact.folder_at(path)),
            None if self.is_this_repository(reference, release, texts) => {
                self.at_path(release, path)
            }
            None => None,
        };
        let Some(folder) = folder else {
            return;
        };

        let mut added = added_fields(spec);
        if file_in(&folder).is_none() {
            let mut entries = self.entries(&folder);
            entries.retain(|entry| artifact.as_ref().is_none_or(|it| it.has(entry)));
            added["resources"] = entries
                .iter()
                .map(|it| tree::relative(&folder, it))
                .collect();
        }
        self.set_overlay(release, &folder, added);
        release.namespace = spec["targetNamespace"].as_str().map(str::to_owned);
        release.replaces_namespaces = true;
        release.folder = Some(folder);

        let mut read = BTreeSet::new();
        let found = self.variables(&spec["postBuild"], release, texts, &mut read);
        if let Source::Overlay { variables, .. } = &mut release.source {
            *variables = found;
        }
        Arc::make_mut(&mut release.files).extend(read);
    }

    pub(super) fn of_helm_release(&self, release: &mut Release, object: &Object, texts: &Texts) {
        let spec = &object.value["spec"];
        let chart = &spec["chart"]["spec"];
        let reference = spec.get("chartRef").unwrap_or_else(|| &chart["sourceRef"]);

        let is_in_git = reference["kind"] == "GitRepository"
            && self.is_this_repository(reference, release, texts);
        let artifact = (reference["kind"] == EXTERNAL_ARTIFACT)
            .then(|| self.artifact(reference, release, texts));
        let artifact = artifact.flatten();
        let folder = match &artifact {
            Some(artifact) => self.in_artifact(release, artifact, artifact.chart()),
            None if is_in_git => self.at_path(release, text(&chart["chart"])),
            None => None,
        };
        let folder = folder.filter(|it| it.join(CHART).exists());

        let mut read = BTreeSet::new();
        let mut values_from = |entry: &Value| {
            let found = self.referenced(entry, release, texts, &mut read)?;
            let key = entry["valuesKey"].as_str().unwrap_or("values.yaml");
            let text = found["data"][key].as_str();
            text.filter(|_| entry["kind"] == "ConfigMap")
                .map(Into::into)
        };
        let installation =
            Installation::of_flux(object, folder.as_deref(), &self.tree, &mut values_from);

        let unresolved = installation.unresolved.join("\n");
        self.may_read(release, self.files_named_in(&unresolved, &[]));
        release.namespace = spec["targetNamespace"]
            .as_str()
            .or_else(|| object.value["metadata"]["namespace"].as_str())
            .map(Into::into);
        release.folder = folder;

        if !object.api_version.contains("toolkit") {
            release.source = Source::Unknown(
                "Flyball does not follow version 1 of Flux".to_owned(),
                Some(installation),
            );
        } else if let Source::Unknown(why, _) = &release.source
            && release.possible.is_some()
            && release.folder.is_none()
        {
            release.files = self.files_of_chart(None, &installation);
            release.source = Source::Unknown(why.clone(), Some(installation));
        } else {
            let source = self.referenced(reference, release, texts, &mut BTreeSet::new());
            let address = Address::of_flux(chart, reference, &source.unwrap_or_default());
            self.set_chart(release, address, installation);
        }

        if is_in_git && chart["reconcileStrategy"] != "Revision" {
            release.packaged = release.files.clone();
        }
        Arc::make_mut(&mut release.files).extend(read);
    }

    /// The folder at a path of this repository. If there is none, the release gets the reason, and all that the path can mean.
    fn at_path(&self, release: &mut Release, path: &str) -> Option<PathBuf> {
        let folder = self.tree.folder_at(path);
        if folder.is_none() {
            let mut why = format!("its path {path} is no folder of this repository");
            if has_placeholder(path) {
                why = format!("its path {path} has a variable that the repository does not show");
                self.may_read(
                    release,
                    self.files_named_in(path, slice::from_ref(&self.tree.root)),
                );
            }
            release.source = Source::Unknown(why, None);
        }
        folder
    }

    /// False if a source of Flux is clearly something else.
    pub(super) fn is_this_repository(
        &self,
        reference: &Value,
        release: &Release,
        texts: &Texts,
    ) -> bool {
        let source = self.referenced(reference, release, texts, &mut BTreeSet::new());
        source.is_none_or(|source| {
            let url = text(&source["spec"]["url"]);
            // A pipeline can push this repository as an artifact.
            reference["name"] == "flux-system"
                || url.contains("${")
                || self.tree.may_be_clone_of(url)
        })
    }

    /// What Flux lists for a folder without a kustomization.
    fn entries(&self, folder: &Path) -> Vec<PathBuf> {
        let all = fs::read_dir(folder).into_iter().flatten().flatten();
        let all = all.filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'));

        let mut found = Vec::new();
        for path in all.map(|entry| entry.path()) {
            if !path.is_dir() {
                let is_yaml = tree::has_ending(&path, &["yaml", "yml"]);
                let is_inside = self.tree.inside(&path).is_ok();
                found.extend((is_yaml && is_inside && self.has_objects(&path)).then_some(path));
            } else if file_in(&path).is_some() {
                found.push(path);
            } else if !path.is_symlink() && !path.join(CHART).exists() {
                found.extend(self.entries(&path));
            }
        }
        found.sort();
        found
    }
}
