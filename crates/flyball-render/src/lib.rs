//! Reads what a repository would deploy. Kustomizations are rendered by the user's `kustomize` or `kubectl`, and charts by
//! `helm template`; this crate imitates neither.
//!
//! The repository may be a stranger's. Unless the user asks for it, nothing is downloaded and nothing outside the repository
//! is read. `survey` sorts the files, `kustomization` and `chart` check what the tools would read, `tool` runs them with
//! limits, `cluster` says what is known in the end, and `unchecked` what is not. `repository` follows Argo CD and Flux, finds the place
//! for a change, and proves it. Nothing is printed, and no file of the user is written.

mod application;
mod argo;
mod chart;
pub mod cluster;
mod dependencies;
mod error;
mod gitops;
mod installation;
mod kustomization;
mod options;
mod overlay;
mod patched;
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

use cluster::Cluster;
use error::NotRendered;
pub use options::Options;
use survey::Survey;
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
    applications: argo::Applications,
}

impl Reading {
    /// Reads files and folders. A `kustomization.yaml` or `Chart.yaml` stands for its folder. Files in folders are left out if
    /// `is_excluded` is true for their names, unless a kustomization uses them.
    pub fn new(paths: &[PathBuf], options: &Options, is_excluded: &dyn Fn(&str) -> bool) -> Self {
        let mut reading = Self::default();
        for path in paths {
            let Some(tree) = tree_of(path, options) else {
                reading.files.push(path.clone());
                continue;
            };

            let is_mark = tree::is_called(path, &KUSTOMIZATIONS) || path.ends_with(CHART);
            if path.is_dir() || is_mark {
                let mut files = match path.file_name().filter(|_| !path.is_dir()) {
                    Some(name) => vec![tree.folder.join(name)],
                    None => tree::files_and_templates(slice::from_ref(&tree.folder)),
                };
                files.retain(|file| !is_excluded(&tree.name(file)));
                Survey::new(&tree, files, options).read(&mut reading);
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
                let skipped = gitops::unrendered_in(path, &tree, options);
                reading.skipped.extend(skipped);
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

        let mut seen = BTreeSet::new();
        reading
            .clusters
            .retain(|one| seen.insert((cluster::title(one), one.groups.len(), one.is_whole)));
        reading
    }

    /// Whether Argo CD deploys this folder or file, and leaves `spec.replicas` of the workload `Kind/name` alone. `namespace` is empty
    /// if the workload names none.
    pub fn ignores_replicas(&self, path: &Path, namespace: &str, object: &str) -> bool {
        self.applications.ignore_replicas(path, namespace, object)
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
