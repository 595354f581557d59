//! Sorts the files of a named folder: which belong to an overlay or a chart, and which are manifests of their own.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::slice;

use flyball_manifest::resolve::read::mentions_autoscaler;
use rayon::prelude::*;

use crate::chart::{self, Chart};
use crate::cluster::{Cluster, listed};
use crate::gitops::{self, GitOps};
use crate::kustomization::{Kustomization, Role};
use crate::overlay::{Kustomizations, Overlay};
use crate::patched::Patched;
use crate::tree::{self, CHART, KUSTOMIZATIONS, Tree};
use crate::unchecked::{Cause, Warning};
use crate::values::Values;
use crate::{Options, Reading};

/// The files of a folder, by their real paths.
pub(crate) struct Survey<'s> {
    tree: &'s Tree,
    options: &'s Options,
    /// All that belong to no chart.
    files: Vec<PathBuf>,
    charts: Vec<PathBuf>,
    /// Files outside of charts that other tools make manifests of.
    templates: Vec<PathBuf>,
    kustomizations: Kustomizations<'s>,
    notes: Vec<String>,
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
            tree,
            options,
            files,
            templates,
            notes,
        }
    }

    pub(crate) const fn kustomizations(&self) -> &Kustomizations<'s> {
        &self.kustomizations
    }

    pub(crate) fn charts(&self) -> &[PathBuf] {
        &self.charts
    }

    /// The files that belong to no chart.
    pub(crate) fn files(&self) -> &[PathBuf] {
        &self.files
    }

    /// Renders what can have an autoscaler, and adds it to `reading` with the other files.
    pub(crate) fn read(self, reading: &mut Reading) {
        let tree = self.tree;
        let options = self.options;

        let mut used = BTreeSet::new();
        let mut governed = BTreeSet::new();
        for (folder, one) in self.kustomizations.iter() {
            governed.insert(folder.as_path());
            used.extend(Some(&one.file).filter(|file| !file.is_symlink()));
            used.extend(one.references.iter().map(|(_, path)| path));
        }

        let all = self.files.iter().chain(&self.templates);
        let all: BTreeSet<_> = all.chain(used.iter().copied()).collect();
        let mentions = all.into_par_iter().map(|file| {
            let text = options.text(file);
            (
                file,
                mentions_autoscaler(&text),
                gitops::is_mentioned(&text),
            )
        });

        let mut scaling = BTreeSet::new();
        let mut deploying = Vec::new();
        for (file, has_autoscaler, has_gitops) in mentions.collect::<Vec<_>>() {
            scaling.extend(has_autoscaler.then_some(file));
            deploying.extend(has_gitops.then_some(file));
        }
        let gitops = GitOps::of(&deploying, self.patched(), tree, options);

        let mut unrendered = BTreeSet::new();
        for (folder, mut cluster) in self.clusters(&scaling, &gitops) {
            cluster.is_named = folder == tree.folder;
            cluster.respect(&folder, &gitops);
            if matches!(
                cluster.unchecked,
                Some(Cause::NotRead(_) | Cause::TurnedOff(_))
            ) {
                unrendered.insert(folder.clone());
            }
            if cluster.is_named && self.charts.contains(&folder) {
                cluster.notes.extend(self.other_values_note(&cluster));
            }
            reading.clusters.push(cluster);
        }

        let mut unlisted = Vec::new();
        for file in &self.files {
            if used.contains(&file.canonicalize().unwrap_or_default()) {
                continue;
            }
            if !governed.contains(tree::parent(file)) {
                reading.files.push(tree.path(file));
            } else if scaling.contains(file) {
                unlisted.push(tree.name(file));
            }
        }

        let autoscaled = gitops.autoscaled.iter();
        let hidden =
            autoscaled.filter(|one| one.chart.as_ref().is_none_or(|it| unrendered.contains(it)));
        reading
            .skipped
            .extend(hidden.map(|one| one.warning.clone()));

        // With downloads, kustomize gives its charts their values.
        let is_applied = |file: &PathBuf| {
            gitops.values_files.contains(file) || options.allows_downloads && used.contains(file)
        };
        let others = self.files.iter().filter(|file| !is_applied(file));
        reading
            .skipped
            .extend(others.filter_map(|file| self.unused_values(file)));

        reading.applications.append(gitops.applications);
        reading.has_chart |= !self.charts.is_empty();
        reading.notes.extend(self.notes.iter().cloned());

        let templates = self.templates.iter().filter(|file| scaling.contains(file));
        let sources = templates.clone();
        reading.skipped.extend(
            sources.filter_map(|file| Warning::of_source(&tree.name(file), &options.text(file))),
        );

        let templates = templates.map(|file| tree.name(file)).collect();
        for (why, names, advice) in [
            (
                "not checked, because they are templates of other tools",
                templates,
                "render them, and pipe the result to `flyball lint -`",
            ),
            (
                "not checked, because no kustomization lists them",
                unlisted,
                "name these files to check them",
            ),
            (
                "what Flux, Argo CD or Helmfile install or add was not checked",
                gitops.unchecked,
                "`flyball lint -A` checks what is in the cluster",
            ),
        ] {
            let why = why.to_owned();
            reading
                .unchecked
                .extend(Cause::Shared { why, advice }.of(names));
        }
    }

    /// The warning for a file of values that turns autoscaling on, as one for Terraform or a pipeline does. A chart looks after those
    /// in its own folder, and the user's values take the place of all.
    fn unused_values(&self, file: &Path) -> Option<Warning> {
        let path = file.strip_prefix(&self.tree.folder).ok()?;
        if !path.to_string_lossy().contains("values")
            || self.options.has_values()
            || self.charts.iter().any(|chart| file.starts_with(chart))
        {
            return None;
        }

        let mut values = Values::default();
        values.add_file(file, self.options);

        let message = "these values turn autoscaling on, but no chart was rendered with them; \
                       name their chart, and give them with --values";
        values
            .turn_on_autoscaling()
            .then(|| Warning::new(&self.tree.name(file), message))
    }

    /// The objects that any kustomization may change.
    fn patched(&self) -> Vec<Patched> {
        let overlays = self.kustomizations.overlays();
        overlays
            .iter()
            .flat_map(Overlay::patched)
            .cloned()
            .collect()
    }

    /// A chart that the user names gets its default values, although the repository around it may install it with others.
    fn other_values_note(&self, chart: &Cluster) -> Option<String> {
        let tree = self.tree;
        if self.options.has_values() || tree.folder == tree.root {
            return None;
        }

        let whole = Tree::new(&tree.path(&tree.root), self.options).ok()?;
        let files = tree::files(slice::from_ref(&whole.root));
        let deploys =
            |file: &&PathBuf| !file.is_symlink() && gitops::is_mentioned(&self.options.text(file));
        let deploying: Vec<_> = files.iter().filter(deploys).collect();
        if deploying.is_empty() {
            return None;
        }

        let patched = Survey::new(&whole, files.clone(), self.options).patched();
        let gitops = GitOps::of(&deploying, patched, &whole, self.options);

        let knows_values = gitops.releases_of(&tree.folder).iter().any(Option::is_some);
        let other_way = if knows_values {
            format!(", or check the folder {}", tree.name(&tree.root))
        } else {
            String::new()
        };

        let installers = gitops.installers_of(&tree.folder);
        (!installers.is_empty()).then(|| {
            format!(
                "{} has its default values here, but is installed with others by {}; give them \
                 with --values{other_way}",
                chart.name,
                listed(&installers)
            )
        })
    }

    /// `scaling` are the files that can have an autoscaler. Starting a tool takes long, so it is only done for these.
    fn clusters(&self, scaling: &BTreeSet<&PathBuf>, gitops: &GitOps) -> Vec<(PathBuf, Cluster)> {
        let tree = self.tree;
        let options = self.options;

        let overlays = self.kustomizations.overlays();
        let overlays = overlays.par_iter().filter_map(|overlay| {
            let folder = overlay.folder;
            let mut files = overlay
                .files(Role::Resource)
                .chain(overlay.files(Role::Patch));
            let mentions_autoscaler = files.any(|file| scaling.contains(file));

            let is_needed = folder == tree.folder || overlay.has_unseen() || mentions_autoscaler;
            is_needed.then(|| {
                (
                    folder.to_owned(),
                    Cluster::of_overlay(tree.name(folder), overlay, options),
                )
            })
        });

        let charts = self.charts.par_iter().flat_map(|folder| {
            let chart = Chart {
                folder,
                tree,
                options,
            };
            let template = chart.autoscaler_template();
            let is_needed =
                *folder == tree.folder || template.is_some() || chart.has_dependencies();
            if !is_needed || chart.is_library() {
                return Vec::new();
            }

            let cluster =
                |release| Cluster::of_chart(tree.name(folder), &chart, template.as_ref(), release);
            let releases = gitops.releases_of(folder).into_par_iter();
            releases
                .map(|release| (folder.clone(), cluster(release)))
                .collect()
        });

        overlays.chain(charts).collect()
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
