//! Sorts the files of a named folder: which belong to an overlay or a chart, and which are manifests of their own.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::Options;
use crate::chart::{self, Chart};
use crate::kustomization::{Kustomization, Role};
use crate::overlay::Kustomizations;
use crate::tree::{self, CHART, KUSTOMIZATIONS, Tree};

/// The files of a folder, by their real paths.
pub(crate) struct Survey<'s> {
    /// All that belong to no chart.
    pub files: Vec<PathBuf>,
    pub charts: Vec<PathBuf>,
    /// Files outside of charts that other tools make manifests of.
    pub templates: Vec<PathBuf>,
    pub kustomizations: Kustomizations<'s>,
    pub notes: Vec<String>,
}

impl<'s> Survey<'s> {
    pub(crate) fn new(tree: &'s Tree, mut files: Vec<PathBuf>, options: &'s Options) -> Self {
        let mut notes = Vec::new();
        files.retain(|file| {
            let outside = file.is_symlink().then(|| tree.inside(file).err()).flatten();
            notes.extend(
                outside
                    .iter()
                    .map(|why| format!("a link was not followed: {why}")),
            );
            outside.is_none()
        });

        let folders_with = |files: &[PathBuf], names: &[&str]| -> BTreeSet<PathBuf> {
            let marks = files.iter().filter(|file| tree::is_called(file, names));
            marks.map(|file| tree::parent(file).to_owned()).collect()
        };

        // A folder without templates or dependencies may only describe what is deployed in another way.
        let mut charts = folders_with(&files, &[CHART]);
        charts.retain(|folder| {
            folder.join("templates").exists()
                || Chart {
                    folder,
                    tree,
                    options,
                }
                .has_dependencies()
        });

        let is_of_chart = |file: &Path| {
            let mut folders = file.ancestors().skip(1);
            folders.any(|folder| charts.contains(folder) && chart::owns(folder, file))
        };
        files.retain(|file| !is_of_chart(file));
        let templates = files
            .extract_if(.., |file| tree::is_template(file))
            .collect();
        let folders = folders_with(&files, &KUSTOMIZATIONS).into_iter().collect();

        Self {
            charts: charts
                .iter()
                .filter(|folder| !is_of_chart(folder))
                .cloned()
                .collect(),
            kustomizations: Kustomizations::read(folders, tree, options),
            files,
            templates,
            notes,
        }
    }

    /// The real paths of the kustomizations, and of all that they refer to.
    pub(crate) fn used(&self) -> BTreeSet<&PathBuf> {
        let all = self.kustomizations.iter().flat_map(|(_, one)| {
            let references = one.references.iter().map(|(_, path)| path);
            references.chain(Some(&one.file).filter(|file| !file.is_symlink()))
        });
        all.collect()
    }
}

/// The kustomization that uses a file as a patch, if it is in the file's folder or above it.
pub(crate) fn patch_user(file: &Path, tree: &Tree, options: &Options) -> Option<String> {
    let real = file.canonicalize().ok()?;
    let patch = (Role::Patch, real.clone());
    let mut folders = tree::parent(&real)
        .ancestors()
        .take_while(|folder| folder.starts_with(&tree.root));
    let user = folders.find(|folder| {
        Kustomization::read(folder, tree, options)
            .is_some_and(|one| one.references.contains(&patch))
    });
    user.map(|folder| tree.name(folder))
}
