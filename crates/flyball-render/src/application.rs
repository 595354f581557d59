//! An Application of Argo CD, and its sources.
//!
//! Source: argoproj/argo-cd `mergeSourceParameters` in `reposerver/repository/repository.go`, and `docs/user-guide/source-hydrator.md`.

use std::path::{Path, PathBuf};

use flyball_api::json::items;
use flyball_manifest::objects::{Contents, Object};
use serde_json::Value;

use crate::application_set;
use crate::gitops::APPLICATION_SET;
use crate::tree::Tree;

/// The places of a single source in the `spec`. Of the hydrator's two, only this one is written by people.
pub(crate) const SINGLE_SOURCES: [&str; 2] = ["/sourceHydrator/drySource", "/source"];
/// How the names of the files begin that override a source. Programs such as the Image Updater write them.
const OVERRIDES: &str = ".argocd-source";

/// One that is written down, or that an ApplicationSet makes.
#[derive(Debug)]
pub(crate) struct Application {
    pub name: String,
    pub spec: Value,
    /// Why it is only the template of its set, perhaps with some parameters filled in.
    pub why_template: Option<String>,
    /// The `templatePatch` of its set, if that matters and could not be applied.
    pub patch: String,
}

impl Application {
    /// Those of an Application or an ApplicationSet. `read` returns the text of a file.
    pub(crate) fn all(object: &Object, tree: &Tree, read: application_set::Read<'_>) -> Vec<Self> {
        if object.kind == APPLICATION_SET {
            return application_set::applications(object, tree, read);
        }
        vec![Self {
            name: object.name().to_owned(),
            spec: object.value["spec"].clone(),
            why_template: None,
            patch: String::new(),
        }]
    }

    /// The files in the folder of a source that override it, the one that wins last. `namespace` is that of the Application.
    pub(crate) fn overriding_files(&self, namespace: &str, folder: &Path) -> Vec<PathBuf> {
        let name = &self.name;
        let endings = [
            String::new(),
            format!("-{name}"),
            format!("-{namespace}_{name}"),
        ];
        let files = endings.map(|ending| folder.join(format!("{OVERRIDES}{ending}.yaml")));
        files.into_iter().filter(|file| file.is_file()).collect()
    }
}

/// The sources in a `spec` that install something. One with only a `ref` lends its files to the others.
pub(crate) fn sources(spec: &Value) -> impl Iterator<Item = &Value> {
    let single = SINGLE_SOURCES.iter().find_map(|it| spec.pointer(it));
    let all = items(&spec["sources"]).chain(single);
    all.filter(|one| one.is_object() && (one["ref"].is_null() || !one["path"].is_null()))
}

pub(crate) fn is_overriding_file(file: &Path) -> bool {
    file.file_name()
        .is_some_and(|name| name.to_string_lossy().starts_with(OVERRIDES))
}

/// Merges the text of an overriding file into a source. `None` if it can't be parsed.
pub(crate) fn override_source(source: &mut Value, text: &str) -> Option<()> {
    let (mut documents, contents) = Contents::documents("", text.as_bytes());
    if !contents.problems.is_empty() || !contents.notes.is_empty() {
        return None;
    }

    if let Some(Value::Object(mut patch)) = documents.pop() {
        patch.retain(|name, _| {
            ["helm", "kustomize", "directory", "plugin"].contains(&name.as_str())
        });
        json_patch::merge(source, &patch.into());
    }
    Some(())
}
