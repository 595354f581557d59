//! Where chains of releases begin: the overlays, charts and folders of manifests that nothing else in the repository deploys.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::slice;
use std::sync::Arc;

use rayon::prelude::*;
use serde_json::{Value, json};

use super::outside::Address;
use super::possible::Possible;
use super::release::{Release, Source};
use super::{Files, Names, Repository};
use crate::chart::Chart;
use crate::gitops::{is_helmfile, owner_kind};
use crate::installation::Installation;
use crate::kustomization::file_in;
use crate::overlay::Kustomizations;
use crate::survey::Survey;
use crate::tree::{self, CHART};

/// The fields of a kustomization that Flux and Argo CD can add to, under the same names.
const ADDED: [&str; 7] = [
    "components",
    "namePrefix",
    "nameSuffix",
    "patches",
    "patchesJson6902",
    "patchesStrategicMerge",
    "replicas",
];

/// What an overlay reads. No change that is made here adds a reference, so it is the same for all texts.
#[derive(Clone, Debug)]
pub(super) struct Inputs {
    files: Files,
    /// The real paths of its kustomizations with a reference that was not followed, and whether each can't be parsed.
    refused: Vec<(PathBuf, bool)>,
    pub has_unseen: bool,
}

impl Repository {
    /// All releases that begin in these files, also those without an autoscaler: they can share a file with one that has.
    pub(super) fn list(&self, survey: &Survey<'_>, names: Names<'_>) -> Vec<Arc<Release>> {
        let releases = self.list_for(survey, names);
        let is_found = |[namespace, name]: &[&str; 2]| {
            let mut likely = releases
                .iter()
                .filter(|it| self.can_spell(it, namespace, name));
            likely.any(|it| {
                self.objects(it).is_ok_and(|all| {
                    all.iter()
                        .any(|it| it.name() == *name && owner_kind(it).is_none())
                })
            })
        };

        // A template can compute a name.
        if releases.iter().any(|it| it.reach.is_some())
            && !names.unwrap_or_default().par_iter().all(is_found)
        {
            return self.list_for(survey, None);
        }
        releases
    }

    fn list_for(&self, survey: &Survey<'_>, names: Names<'_>) -> Vec<Arc<Release>> {
        let roots = self.roots(survey).into_par_iter();
        let families = roots.map(|root| {
            self.with_descendants(Arc::new(root.with_texts(&self.options.texts)), names)
        });
        let mut families: Vec<_> = families.collect();

        // Two roots can deploy each other. The one that reaches more stays.
        families.sort_by_key(|family| Reverse(family.len()));
        let mut deployed = BTreeSet::new();
        let mut kept = Vec::new();
        for family in families {
            let is_deployed = marks(&family[0]).iter().all(|it| deployed.contains(it));
            if !is_deployed {
                let known = family[1..].iter();
                let known = known.filter(|it| !matches!(it.source, Source::Unknown(..)));
                deployed.extend(known.flat_map(|it| it.files.iter().cloned()));
                kept.extend(family);
            }
        }

        kept.sort_by(|a, b| a.id.cmp(&b.id));
        kept
    }

    fn roots(&self, survey: &Survey<'_>) -> Vec<Release> {
        let overlays = survey.kustomizations.overlays();
        let overlays = overlays.par_iter().map(|overlay| Release {
            is_component: overlay.is_component(),
            ..self.of_overlay(overlay.folder)
        });
        let mut roots: Vec<_> = overlays.collect();

        let charts = survey.charts.iter();
        let charts = charts.filter(|folder| !self.chart(folder).is_library());
        roots.extend(charts.map(|folder| self.of_chart(folder, Installation::default())));

        let used = survey.used();
        let mut by_folder = BTreeMap::<_, Vec<_>>::new();
        for file in survey.files.iter().chain(&survey.templates) {
            let real = file.canonicalize().unwrap_or_default();
            let has_objects = tree::is_manifest(file) && self.has_objects(&real);
            if !used.contains(&real) && (has_objects || is_helmfile(&self.options.text(&real))) {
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
        let mut release = Release::default();
        self.set_overlay(&mut release, folder, Value::Null);
        Release {
            possible: release.possible,
            ..Release::root(folder, release.source, release.files)
        }
    }

    pub(super) fn of_chart(&self, folder: &Path, installation: Installation) -> Release {
        let files = self.files_of_chart(Some(folder), &installation);
        Release::root(folder, Source::Chart(folder.into(), installation), files)
    }

    pub(super) fn set_overlay(&self, release: &mut Release, folder: &Path, added: Value) {
        let inputs = self.inputs_of_overlay(folder, &added);
        for (file, is_unparsed) in &inputs.refused {
            let text = self.options.text(file);
            let home = if text.contains("helmCharts") {
                "charts"
            } else {
                ""
            };
            let words = format!("{home}\n{}", self.with_own_paths(&text));
            let named =
                self.files_named_in(&words, slice::from_ref(&tree::parent(file).to_owned()));

            self.may_read(
                release,
                named.into_iter().filter(|it| !inputs.files.contains(it)),
            );
            if *is_unparsed {
                release
                    .possible
                    .get_or_insert_with(Possible::default)
                    .unparsed = Some(self.name(file));
            }
        }

        release.files = inputs.files;
        release.source = Source::Overlay {
            folder: folder.to_owned(),
            added,
            variables: None,
        };
    }

    /// The text with a path from the root in place of each address of this repository, such as `https://HOST/shop.git//base?ref=main`.
    fn with_own_paths(&self, text: &str) -> String {
        let lines = text.lines().map(|line| {
            let mut ends = line.match_indices('/').map(|(at, _)| at);
            let is_own = |end: &usize| {
                line[..*end].contains(['@', ':']) && self.tree.is_clone_of(&line[..*end])
            };
            let path = ends.find(is_own).map(|end| &line[end..]);
            path.and_then(|it| it.split('?').next()).unwrap_or(line)
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    pub(super) fn set_chart(
        &self,
        release: &mut Release,
        address: Address,
        installation: Installation,
    ) {
        if let Some(what) = &installation.hidden {
            release.doubt = Some(format!("{what} can override it"));
        }

        release.files = self.files_of_chart(release.folder.as_deref(), &installation);
        release.source = match &release.folder {
            Some(folder) => Source::Chart(folder.clone(), installation),
            None => Source::OutsideChart(address, installation),
        };
    }

    pub(super) fn chart<'c>(&'c self, folder: &'c Path) -> Chart<'c> {
        Chart {
            folder,
            tree: &self.tree,
            options: &self.options,
        }
    }

    pub(super) fn certain_files_of_overlay(&self, folder: &Path) -> Vec<PathBuf> {
        self.inputs_of_overlay(folder, &Value::Null)
            .files
            .iter()
            .cloned()
            .collect()
    }

    pub(super) fn inputs_of_overlay(&self, folder: &Path, added: &Value) -> Inputs {
        self.results()
            .overlays
            .get(format!("{} {added}", folder.display()), || {
                let all = Kustomizations::deployed(folder, added, &self.tree, &self.options);
                let all = || all.iter().map(|(_, one)| one);

                let files = all().flat_map(|one| {
                    let references = one.references.iter().map(|(_, path)| path.clone());
                    references.chain(one.file.canonicalize().ok())
                });
                let refused = all().filter(|one| one.refusal.is_some());
                Inputs {
                    files: Arc::new(files.filter(|file| file.is_file()).collect()),
                    refused: refused
                        .filter_map(|one| {
                            Some((self.tree.inside(&one.file).ok()?, one.is_unparsed))
                        })
                        .collect(),
                    has_unseen: all().any(|one| one.has_unseen),
                }
            })
    }

    pub(super) fn files_of_chart(
        &self,
        folder: Option<&Path>,
        installation: &Installation,
    ) -> Files {
        let own = folder.map(|folder| {
            let all = || Arc::new(self.chart(folder).all_files().into_iter().collect());
            self.results().files_of_charts.get(folder.to_owned(), all)
        });
        let own = own.iter().flat_map(|files| files.iter());
        Arc::new(own.chain(installation.files()).cloned().collect())
    }
}

pub(super) fn of_files(folder: &Path, files: Vec<PathBuf>) -> Release {
    let read = Arc::new(files.iter().cloned().collect());
    Release::root(folder, Source::Files(files), read)
}

/// The fields that the settings of Flux or Argo CD add to a kustomization; null if there are none.
pub(super) fn added_fields(settings: &Value) -> Value {
    let mut added = Value::Null;
    for field in ADDED.iter().filter(|it| !settings[it].is_null()) {
        added[field] = settings[field].clone();
    }
    // Flux has these as objects, and kustomize as texts.
    if let Some(Value::Array(patches)) = added.get_mut("patchesStrategicMerge") {
        for patch in patches {
            *patch = json!(patch.to_string());
        }
    }
    added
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
