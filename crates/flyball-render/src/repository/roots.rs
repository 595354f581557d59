//! Where chains of releases begin: the overlays, charts and folders of manifests that nothing else in the repository deploys.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rayon::prelude::*;
use serde_json::Value;

use super::Repository;
use super::release::{Release, Source};
use crate::chart::Chart;
use crate::installation::Installation;
use crate::kustomization::file_in;
use crate::options::RELEASE;
use crate::overlay::Kustomizations;
use crate::survey::Survey;
use crate::tree::{self, CHART};

impl Repository {
    /// All releases that begin below a folder, also those without an autoscaler: they can share a file with one that has.
    pub(super) fn list(&self, folder: &Path) -> Vec<Arc<Release>> {
        let roots = self.roots(folder).into_par_iter();
        let families = roots.map(|root| self.with_descendants(Arc::new(root), &self.texts));
        let mut families: Vec<_> = families.collect();

        // Two roots can deploy each other. The one that reaches more stays.
        families.sort_by_key(|family| Reverse(family.len()));
        let mut deployed = BTreeSet::new();
        families.retain(|family| {
            let is_deployed = marks(&family[0]).iter().all(|it| deployed.contains(it));
            if !is_deployed {
                let known = family[1..].iter();
                let known = known.filter(|it| !matches!(it.source, Source::Unknown(_)));
                deployed.extend(known.flat_map(|it| it.files.iter().cloned()));
            }
            !is_deployed
        });

        let mut all = families.concat();
        all.sort_by(|a, b| a.id.cmp(&b.id));
        all
    }

    fn roots(&self, folder: &Path) -> Vec<Release> {
        let below = self.manifests.iter().filter(|it| it.starts_with(folder));
        let survey = Survey::new(&self.tree, below.cloned().collect(), &self.options);
        let kustomizations = survey.kustomizations();

        let overlays = kustomizations.overlays();
        let overlays = overlays.iter().filter(|overlay| {
            // The survey also counts the named folder, which may be a base.
            let file = file_in(overlay.folder).unwrap_or_default();
            let mut others = kustomizations.iter().flat_map(|(_, one)| &one.references);
            let is_base =
                overlay.folder == self.tree.folder && others.any(|(_, it)| it == overlay.folder);
            !overlay.is_component() && !is_base && file.exists()
        });
        let mut roots: Vec<_> = overlays.map(|it| self.of_overlay(it.folder)).collect();

        let default = Installation::named(RELEASE);
        let charts = survey.charts().iter();
        let charts = charts.filter(|folder| !self.chart(folder).is_library());
        roots.extend(charts.map(|folder| self.of_chart(folder, default.clone())));

        let mut used = BTreeSet::new();
        for (_, one) in kustomizations.iter() {
            used.insert(&one.file);
            used.extend(one.references.iter().map(|(_, path)| path));
        }
        let mut by_folder = BTreeMap::<_, Vec<_>>::new();
        for file in survey.files() {
            let real = file.canonicalize().unwrap_or_default();
            if !used.contains(&real) && self.has_objects(&real) {
                by_folder.entry(tree::parent(file)).or_default().push(real);
            }
        }
        roots.extend(by_folder.into_iter().map(|(it, all)| of_files(it, all)));
        roots
    }

    pub(super) fn has_objects(&self, file: &Path) -> bool {
        let text = self.options.text(file);
        text.contains("kind") && text.contains("apiVersion")
    }

    pub(super) fn of_overlay(&self, folder: &Path) -> Release {
        let source = Source::Overlay {
            folder: folder.to_owned(),
            added: Value::Null,
            variables: None,
        };
        Release::root(folder, source, self.files_of_overlay(folder, &Value::Null))
    }

    pub(super) fn of_chart(&self, folder: &Path, installation: Installation) -> Release {
        let files = self.files_of_chart(Some(folder), &installation);
        Release::root(folder, Source::Chart(folder.into(), installation), files)
    }

    pub(super) fn chart<'c>(&'c self, folder: &'c Path) -> Chart<'c> {
        Chart {
            folder,
            tree: &self.tree,
            options: &self.options,
        }
    }

    /// No change that is made here adds a reference, so the files are the same for all texts.
    pub(super) fn files_of_overlay(&self, folder: &Path, added: &Value) -> Arc<BTreeSet<PathBuf>> {
        let key = format!("overlay {} {added}", folder.display());
        self.inputs.get(key, || {
            let all = Kustomizations::deployed(folder, added, &self.tree, &self.options);
            let files = all.iter().flat_map(|(_, one)| {
                let references = one.references.iter().map(|(_, path)| path.clone());
                references.chain(one.file.canonicalize().ok())
            });
            Arc::new(files.filter(|file| file.is_file()).collect())
        })
    }

    pub(super) fn files_of_chart(
        &self,
        folder: Option<&Path>,
        installation: &Installation,
    ) -> Arc<BTreeSet<PathBuf>> {
        let own = folder.map(|folder| {
            let all = || Arc::new(self.chart(folder).all_files().into_iter().collect());
            self.inputs.get(format!("chart {}", folder.display()), all)
        });
        let own = own.iter().flat_map(|files| files.iter());
        Arc::new(own.chain(installation.files()).cloned().collect())
    }
}

pub(super) fn of_files(folder: &Path, files: Vec<PathBuf>) -> Release {
    let read = Arc::new(files.iter().cloned().collect());
    Release::root(folder, Source::Files(files), read)
}

/// The files that another release reads if it deploys this root.
pub(super) fn marks(root: &Release) -> Vec<PathBuf> {
    let marks = match &root.source {
        Source::Files(files) => return files.clone(),
        Source::Overlay { folder, .. } => file_in(folder),
        _ => root.folder.as_ref().map(|folder| folder.join(CHART)),
    };
    vec![
        marks
            .and_then(|it| it.canonicalize().ok())
            .unwrap_or_default(),
    ]
}
