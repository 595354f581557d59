//! The differences that Argo CD ignores, and the workloads whose `spec.replicas` it therefore leaves alone.
//!
//! Source: argoproj/argo-cd `util/argo/diff/ignore.go`, and `docs/user-guide/sync-options.md`. Without the sync option,
//! `ignoreDifferences` only hides the difference, and each sync writes the field.

use std::path::{Path, PathBuf};

use flyball_api::json::{items, text};
use flyball_manifest::objects::Contents;
use serde_json::{Value, json};

use crate::application::sources;
use crate::patterns::is_match;
use crate::tree::Tree;

pub(crate) const RESPECT: &str = "RespectIgnoreDifferences=true";
/// The field manager of the built-in controller.
pub(crate) const BUILT_IN: &str = "kube-controller-manager";
const ANNOTATION: &str = "argocd.argoproj.io/ignore-differences";

/// Whether the `spec` of an Application has this option for its syncs.
pub(crate) fn has_option(spec: &Value, option: &str) -> bool {
    items(&spec["syncPolicy"]["syncOptions"]).any(|it| it == option)
}

/// The entries of `ignoreDifferences` that are about an object, and the one of its annotation.
pub(crate) fn ignored_differences(spec: &Value, object: &Value) -> Vec<Value> {
    let metadata = &object["metadata"];
    let (group, _) = text(&object["apiVersion"])
        .split_once('/')
        .unwrap_or_default();
    let namespace = metadata
        .get("namespace")
        .unwrap_or_else(|| &spec["destination"]["namespace"]);

    let is_about_it = |entry: &&Value| {
        let is = |field: &str, own: &str| {
            is_match(text(&entry[field]), own) || text(&entry[field]).contains("{{")
        };
        let is_any_or =
            |field: &str, own: &Value| text(&entry[field]).is_empty() || is(field, text(own));
        is("group", group)
            && is("kind", text(&object["kind"]))
            && is_any_or("name", &metadata["name"])
            && is_any_or("namespace", namespace)
    };

    let (annotated, _) =
        Contents::documents("", text(&metadata["annotations"][ANNOTATION]).as_bytes());
    let annotated = annotated
        .iter()
        .map(|it| json!({"jsonPointers": it["jsonPointers"]}));
    let entries = items(&spec["ignoreDifferences"]).filter(is_about_it);
    entries.cloned().chain(annotated).collect()
}

/// The `spec` of each Application and each template of a set, with the real path of what it deploys. Of a path with a placeholder, that is the
/// folder before it.
#[derive(Debug, Default)]
pub(crate) struct Applications(Vec<(PathBuf, Value)>);

impl Applications {
    pub(crate) fn add(&mut self, spec: &Value, tree: &Tree) {
        for path in sources(spec).filter_map(|source| source["path"].as_str()) {
            let known: Vec<_> = path
                .split('/')
                .take_while(|step| !step.contains("{{"))
                .collect();
            let folder = tree.folder_at(&known.join("/"));
            self.0.extend(folder.map(|folder| (folder, spec.clone())));
        }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// A note if an Application would reset only the replicas that Flyball writes. It is no finding, because most repositories
    /// don't show whether Flyball's controller runs.
    pub(crate) fn note(&self) -> Option<String> {
        let specs = self.0.iter().map(|(_, spec)| spec);
        let specs = specs.filter(|spec| has_option(spec, RESPECT));
        let mut entries = specs.flat_map(|spec| items(&spec["ignoreDifferences"]));

        let note = "an Argo CD Application ignores the replicas that kube-controller-manager writes; add flyball to the same \
                    managedFieldsManagers before you use twins, mode=replace or assist.way=write";
        entries
            .any(|entry| ignores_replicas(entry, BUILT_IN) && !ignores_replicas(entry, "flyball"))
            .then(|| note.to_owned())
    }

    /// Whether every Application that deploys this path ignores the replicas of a workload. The nearest ones count.
    pub(crate) fn ignore_replicas(&self, path: &Path, workload: &Value) -> bool {
        let Ok(path) = path.canonicalize() else {
            return false;
        };
        let above = self.0.iter().filter(|(folder, _)| path.starts_with(folder));
        let nearest = above.clone().map(|(folder, _)| folder).max();

        let mut deployers = above.filter(|(folder, _)| Some(folder) == nearest);
        nearest.is_some()
            && deployers.all(|(_, spec)| {
                let entries = ignored_differences(spec, workload);
                has_option(spec, RESPECT) && entries.iter().any(|it| ignores_replicas(it, BUILT_IN))
            })
    }
}

/// Whether an entry of `ignoreDifferences` covers `spec.replicas` after this field manager has written it.
fn ignores_replicas(entry: &Value, manager: &str) -> bool {
    let has = |field: &str, wanted: &str| items(&entry[field]).any(|one| one == wanted);
    has("jsonPointers", "/spec/replicas")
        || has("jqPathExpressions", ".spec.replicas")
        || has("managedFieldsManagers", manager)
}
