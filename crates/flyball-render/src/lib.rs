//! Reads what a repository would deploy. Kustomizations are rendered by the user's `kustomize` or `kubectl`, and charts by
//! `helm template`; this crate imitates neither.
//!
//! The repository may be a stranger's. Unless the user asks for it, nothing is downloaded and nothing outside the repository
//! is read. `repository` lists the releases, as Argo CD and Flux deploy them, and finds and proves the place for a change. `survey` sorts the
//! files, `kustomization` and `chart` check what the tools would read, `tool` runs them with limits, `cluster` says what is known in the end,
//! and `unchecked` what is not. Nothing is printed, and no file of the user is written.

mod application;
mod application_set;
mod argo;
mod chart;
pub mod cluster;
mod dependencies;
mod error;
mod gitops;
mod installation;
mod kustomization;
mod memo;
mod options;
mod overlay;
mod patched;
mod patterns;
pub mod private_folder;
mod programs;
pub mod repository;
mod survey;
mod tool;
mod tree;
pub mod unchecked;
mod values;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::slice;

use flyball_manifest::objects::Contents;

use cluster::Cluster;
use error::NotRendered;
pub use options::Options;
use repository::Repository;
pub use tree::files;
use tree::{CHART, KUSTOMIZATIONS, Tree};
use unchecked::{Cause, Unchecked, Warning};

/// What some paths would deploy.
#[derive(Debug, Default)]
pub struct Reading {
    /// Files that belong to no overlay or chart, and paths that are no folders. They have not been checked in any way.
    pub files: Vec<PathBuf>,
    /// The overlays and charts that can have autoscalers, and those that the user has named.
    pub clusters: Vec<Cluster>,
    /// What was not checked and why, one sentence each. The clusters have further notes.
    pub notes: Vec<String>,
    /// What belongs to no cluster, and was not checked.
    unchecked: Vec<Unchecked>,
    /// The files that define an autoscaler, or turn one on, which was not rendered.
    skipped: Vec<Warning>,
    /// The first folder that the user has named.
    first_folder: Option<String>,
    has_chart: bool,
    /// Whether it has an overlay or a chart, or the user has excluded files.
    has_release: bool,
    applications: argo::Applications,
}

impl Reading {
    /// Reads files and folders. A `kustomization.yaml` or `Chart.yaml` stands for its folder. Files in folders are left out if
    /// `is_excluded` is true for their names, unless a kustomization uses them.
    pub fn new(paths: &[PathBuf], options: &Options, is_excluded: &dyn Fn(&str) -> bool) -> Self {
        Self::about(None, paths, options, is_excluded)
    }

    /// The same, but with a `[namespace, name]`, only those overlays and charts are rendered that are likely to have such an object.
    pub fn about(
        name: Option<[&str; 2]>,
        paths: &[PathBuf],
        options: &Options,
        is_excluded: &dyn Fn(&str) -> bool,
    ) -> Self {
        let mut reading = Self::default();
        for path in paths {
            let repository = Repository::unlisted(slice::from_ref(path), options);
            let Some((tree, repository)) = tree_of(path, options).zip(repository) else {
                reading.files.push(path.clone());
                continue;
            };

            let is_mark = tree::is_called(path, &KUSTOMIZATIONS) || path.ends_with(CHART);
            if path.is_dir() || is_mark {
                let mut files = match path.file_name().filter(|_| !path.is_dir()) {
                    Some(name) => vec![tree.folder.join(name)],
                    None => tree::files_and_templates(slice::from_ref(&tree.folder)),
                };
                let excluded = files.extract_if(.., |file| is_excluded(&tree.name(file)));
                reading.has_release |= excluded.count() > 0;
                repository.add_to(&mut reading, files, name);
                if path.is_dir() {
                    programs::add(&mut reading, &tree, options, is_excluded);
                }
                reading
                    .first_folder
                    .get_or_insert_with(|| tree.name(&tree.folder));
            } else if let Some(user) = survey::patch_user(path, &tree, options) {
                let name = path.display().to_string();
                let note = format!(
                    "{name} was not checked, because it is a patch; name the folder {user}"
                );
                let cause = Cause::NotRead(note);
                reading.unchecked.push(Unchecked { name, cause });
            } else {
                reading.skipped.extend(repository.warnings_for(path));
                reading.files.push(path.clone());
            }
        }

        reading.notes.extend(unchecked::notes(&reading.unchecked));
        reading.notes.extend(reading.applications.note());
        if options.has_values() && !reading.has_chart {
            reading
                .notes
                .push("the values were not used, because there is no chart".to_owned());
        }

        // Paths can overlap.
        if paths.len() > 1 {
            let mut seen = BTreeSet::new();
            let clusters = &mut reading.clusters;
            clusters
                .retain(|one| seen.insert((cluster::title(one), one.groups.len(), one.is_whole)));
        }
        reading
    }

    /// The first file that defines an autoscaler, or turns one on, which was not rendered.
    pub fn first_skipped(&self) -> Option<&Warning> {
        self.skipped.first()
    }

    /// Whether Argo CD deploys this folder or file, and leaves `spec.replicas` of the workload `Kind/name` alone. `namespace` is empty
    /// if the workload names none.
    pub fn ignores_replicas(
        &self,
        path: &Path,
        namespace: &str,
        object: &str,
        options: &Options,
    ) -> bool {
        if self.applications.is_empty() {
            return false;
        }
        let of_file = Contents::read("", options.text(path).as_bytes()).objects;
        let clusters = self
            .clusters
            .iter()
            .filter(|it| Path::new(&it.name) == path);
        let mut all = clusters
            .flat_map(|it| it.groups.iter().flatten())
            .chain(&of_file);

        let is_it = |kind: &str, name: &str| object.split_once('/') == Some((kind, name));
        let found = all.find(|it| {
            is_it(&it.kind, it.name()) && (namespace.is_empty() || it.namespace() == namespace)
        });
        found.is_some_and(|it| self.applications.ignore_replicas(path, &it.whole()))
    }

    /// The files of the clusters that are no valid YAML, each once.
    pub fn unreadable(&self) -> BTreeSet<&PathBuf> {
        self.clusters
            .iter()
            .flat_map(|one| &one.unreadable)
            .collect()
    }

    /// All notes, each once.
    pub fn all_notes(&self) -> impl Iterator<Item = &String> {
        let mut seen = BTreeSet::new();
        let of_clusters = self.clusters.iter().flat_map(|one| &one.notes);
        of_clusters
            .chain(&self.notes)
            .filter(move |note| seen.insert(*note))
    }
}

/// The tree of a folder, or of the folder of a file. `None` for the standard input and what does not exist.
fn tree_of(path: &Path, options: &Options) -> Option<Tree> {
    let folder = match path {
        _ if path.as_os_str() == "-" => return None,
        _ if path.is_dir() => path,
        _ if path.is_file() => tree::parent(path),
        _ => return None,
    };
    Tree::new(folder, options).ok()
}

/// The folder of the kustomization that uses a file as a patch. The file is one of the named `paths`, or is below one.
pub fn patched_folder(file: &Path, paths: &[PathBuf], options: &Options) -> Option<String> {
    let named = paths.iter().find(|path| file.starts_with(path))?;
    survey::patch_user(file, &tree_of(named, options)?, options)
}
