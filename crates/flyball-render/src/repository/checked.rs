//! Turns the releases of a named folder into what `lint` checks and a simulation reads, with one reason for each that can't be rendered.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::slice;
use std::sync::Arc;

use rayon::prelude::*;

use super::Repository;
use super::links::Via;
use super::release::{Release, Source};
use super::roots::{marks, of_files};
use crate::Reading;
use crate::cluster::{Cluster, listed};
use crate::gitops::{APPLICATION, APPLICATION_SET};
use crate::installation::Installation;
use crate::overlay::Kustomizations;
use crate::survey::Survey;
use crate::tree::{self, CHART};
use crate::unchecked::{Cause, Warning};

const IN_CLUSTER: &str = "`flyball lint -A` checks what is in the cluster";

impl Repository {
    /// Adds what the files of the named folder deploy. A `[namespace, name]` leaves out the releases that can't spell it.
    pub(crate) fn add_to(
        &self,
        reading: &mut Reading,
        files: Vec<PathBuf>,
        name: Option<[&str; 2]>,
    ) {
        let survey = Survey::new(&self.tree, files, &self.options);
        let releases = self.list(&survey, name.as_ref().map(slice::from_ref));
        let (deployed, roots): (Vec<_>, Vec<_>) =
            releases.into_iter().partition(|it| it.link.is_some());

        let mut rendered = Vec::new();
        let mut replaced = BTreeSet::new();
        for release in &deployed {
            // The user's values take the place of an owner's.
            let is_chart_with_flags = self.options.has_values()
                && self
                    .charts_of(release)
                    .any(|it| survey.charts.contains(&it));
            if is_chart_with_flags {
                continue;
            }

            let why = self.why_not_checked(release);
            let is_rendered = why.is_none()
                || matches!(release.source, Source::Files(_) | Source::Overlay { .. });
            if is_rendered {
                rendered.push(release.clone());
                replaced.extend(release.files.iter().cloned());
            }
            if let Some(why) = why {
                replaced.extend(self.add_unchecked(reading, release, &why));
            }
            if let Some(owner) = release
                .owner()
                .filter(|it| [APPLICATION, APPLICATION_SET].contains(&it.kind))
            {
                reading.applications.add(&owner.spec, &self.tree);
            }
        }

        let is_own = |root: &Arc<Release>| match root.source {
            Source::Chart(..) => false,
            _ => !marks(root).iter().all(|it| replaced.contains(it)),
        };
        rendered.extend(roots.into_iter().filter(is_own));
        let charts = survey
            .charts
            .iter()
            .filter(|it| !replaced.contains(&it.join(CHART)) && !self.chart(it).is_library());
        rendered.extend(charts.map(|it| {
            Arc::new(
                self.of_chart(it, self.flags.clone())
                    .with_texts(&self.options.texts),
            )
        }));

        let mut inputs = BTreeSet::new();
        rendered.retain(|it| inputs.insert(it.input()));
        rendered.sort_by_cached_key(|it| (it.installation().is_some(), it.folder.clone()));

        let is_likely = |it: &&Arc<Release>| {
            name.is_none_or(|[namespace, name]| self.can_spell(it, namespace, name))
        };
        let clusters: Vec<_> = rendered
            .par_iter()
            .filter(is_likely)
            .filter_map(|it| self.cluster(it))
            .collect();
        reading
            .clusters
            .extend(clusters.into_iter().map(|mut cluster| {
                // Several releases then share a cluster.
                cluster.is_whole &= deployed.is_empty();
                cluster
            }));

        reading.has_chart |= !survey.charts.is_empty();
        reading.has_release |= rendered
            .iter()
            .any(|it| !matches!(it.source, Source::Files(_)));
        self.add_files(reading, &survey, &rendered, &deployed);
    }

    /// The warnings for a file that the user has named. Nothing is rendered for it.
    pub(crate) fn warnings_for(&self, file: &Path) -> Vec<Warning> {
        let real = self.tree.folder.join(file.file_name().unwrap_or_default());
        self.manifests.get_or_init(|| vec![real.clone()]);

        let parent = Arc::new(of_files(&self.tree.folder, vec![real]));
        let links = self.links(&parent);
        let releases = links
            .iter()
            .map(|link| self.deployed(Some(&parent), link, &self.options.texts));
        let warnings = releases.filter_map(|it| {
            self.warning_for_values(
                &it,
                "only its file was named; name the folder of the repository",
            )
        });
        warnings.collect()
    }

    /// `None` if starting a tool, which takes long, can't show an autoscaler.
    fn cluster(&self, release: &Release) -> Option<Cluster> {
        let folder = release.folder.as_deref();
        let is_named = folder == Some(&self.tree.folder);
        let name = folder.map_or_default(|it| self.tree.name(it));
        let rendered = || self.rendered(release).map(|it| it.to_vec());

        let mut cluster = match &release.source {
            Source::Files(_) | Source::Unknown(..) => return None,
            _ if !is_named && !self.may_scale(release) => return None,
            Source::Overlay {
                folder,
                added,
                variables,
            } => {
                let all = Kustomizations::deployed(folder, added, &self.tree, &self.options);
                let is_changed = variables.is_some()
                    || added
                        .as_object()
                        .is_some_and(|it| it.keys().any(|it| it != "resources"));
                let owner = self.owner_with_place(release).filter(|_| is_changed);
                Cluster::of_overlay(name, owner, &all.overlay(folder), &rendered, &self.options)
            }
            Source::Chart(folder, _) => {
                let mut cluster = Cluster::of_chart(
                    name,
                    self.owner_with_place(release),
                    &self.chart(folder),
                    rendered(),
                );
                if is_named && release.link.is_none() {
                    cluster.notes.extend(self.other_values_note(&cluster.name));
                }
                cluster
            }
            Source::OutsideChart(address, _) => {
                let copy = self.outside_chart(address).ok()?;
                let chart = copy.chart(&self.options);
                Cluster::of_chart(
                    address.name().to_owned(),
                    self.owner_with_place(release),
                    &chart,
                    rendered(),
                )
            }
        };
        cluster.is_named = is_named;
        Some(cluster)
    }

    /// What keeps a release with an owner from being rendered as it is deployed, before any tool has run for it.
    fn why_not_checked(&self, release: &Release) -> Option<String> {
        // The Applications of a set that only differ in their cluster render the same.
        let doubt = || {
            release
                .doubt
                .clone()
                .filter(|_| !release.is_owned_by(APPLICATION_SET))
        };

        match &release.source {
            Source::Unknown(why, _) => Some(why.clone()),
            Source::OutsideChart(address, installation) => {
                let is_wanted =
                    self.turns_on_autoscaling(release) || !self.options.charts.is_empty();
                match is_wanted.then(|| self.outside_chart(address)) {
                    None => Some("the chart is in another repository".to_owned()),
                    Some(Err(why)) => Some(why.without_values()),
                    Some(Ok(_)) => installation.why_unknown(&self.options).or_else(doubt),
                }
            }
            Source::Chart(_, installation) => {
                installation.why_unknown(&self.options).or_else(doubt)
            }
            Source::Files(_) | Source::Overlay { .. } => release.doubt.clone(),
        }
    }

    /// Returns the descriptions of the charts that it installs with other values than their defaults.
    fn add_unchecked(&self, reading: &mut Reading, release: &Release, why: &str) -> Vec<PathBuf> {
        let who = format!("the {}", self.owner_with_place(release).unwrap_or_default());
        let has_values = release
            .known_values()
            .is_some_and(|it| it.has_values() || release.installation().is_some());
        let charts: Vec<_> = self.charts_of(release).filter(|_| has_values).collect();

        let scaling = charts
            .iter()
            .filter(|it| self.chart(it).autoscaler_template().is_some());
        let clusters: Vec<_> = scaling
            .map(|it| Cluster::not_checked(self.tree.name(it), &who, why))
            .collect();
        if clusters.is_empty() {
            reading
                .skipped
                .extend(self.warning_for_values(release, why));
            let why = format!("not checked, because {why}");
            reading.unchecked.extend(
                Cause::Shared {
                    why,
                    advice: IN_CLUSTER,
                }
                .of(vec![who]),
            );
        }
        reading.clusters.extend(clusters);
        charts.iter().map(|it| it.join(CHART)).collect()
    }

    /// The folders of the charts of this repository that a release installs, or may install.
    fn charts_of(&self, release: &Release) -> impl Iterator<Item = PathBuf> {
        let possible = release
            .possible_files()
            .iter()
            .filter(|it| it.ends_with(CHART) && release.folder.is_none());
        let all = possible
            .map(|it| tree::parent(it).to_owned())
            .chain(release.folder.clone());
        all.filter(|it| {
            release.known_values().is_some()
                && it.join(CHART).exists()
                && !self.chart(it).is_library()
        })
    }

    fn turns_on_autoscaling(&self, release: &Release) -> bool {
        let defaults = release
            .folder
            .as_ref()
            .map_or_default(|it| self.chart(it).defaults());
        let values = release
            .known_values()
            .map(|it| it.values(defaults, &self.options));
        values.is_some_and(|it| it.turn_on_autoscaling())
    }

    fn warning_for_values(&self, release: &Release, why: &str) -> Option<Warning> {
        let who = self
            .owner_with_place(release)
            .filter(|_| self.turns_on_autoscaling(release))?;
        let file = match &release.link.as_ref()?.via {
            Via::Helmfile(file) | Via::Unparsed(file) => self.tree.name(file),
            Via::Flux(object) => self.as_named(&object.file),
            Via::ArgoCd(object, ..) => self.as_named(&object.file),
        };
        Some(Warning::new(
            &file,
            &format!(
                "the {who} has values that turn autoscaling on, but was not checked, because {why}"
            ),
        ))
    }

    /// The name of a file as all messages about the named folder have it.
    fn as_named(&self, file: &str) -> String {
        Path::new(file)
            .canonicalize()
            .map_or_else(|_| file.to_owned(), |it| self.tree.name(&it))
    }

    /// Such as `Application web in argo/web.yaml:1`.
    fn owner_with_place(&self, release: &Release) -> Option<String> {
        let link = release.link.as_ref()?;
        let (kind, name) = (link.owner.kind, &link.owner.name);
        let Some(object) = link.object() else {
            return Some(format!("{kind} {name}"));
        };

        // Several overlays or charts can make different owners of one file.
        let parent = release.parent.as_ref().filter(|_| object.is_rendered());
        let place = match parent.and_then(|it| it.folder.as_ref()) {
            Some(folder) => self.tree.name(folder),
            None => format!("{}:{}", self.as_named(&object.file), object.line),
        };
        Some(format!("{kind} {name} in {place}"))
    }

    /// A chart that the user names gets its default values, although the repository around it may install it with others.
    fn other_values_note(&self, chart: &str) -> Option<String> {
        let tree = &self.tree;
        if self.options.has_values() || tree.folder == tree.root {
            return None;
        }

        let options = self.options.without_tools();
        let whole = Self::new(slice::from_ref(&tree.named), &options, None)?;
        let own = whole
            .releases
            .iter()
            .filter(|it| it.folder.as_ref() == Some(&tree.folder));
        let own = own.filter(|it| it.known_values().is_some_and(Installation::has_values));
        let can_render = own.clone().any(|it| whole.why_not_checked(it).is_none());
        let other_way = if can_render {
            format!(", or check the folder {}", tree.name(&tree.root))
        } else {
            String::new()
        };
        let installers: Vec<_> = own
            .filter_map(|it| Some(format!("the {}", whole.owner_with_place(it)?)))
            .collect();

        (!installers.is_empty()).then(|| {
            format!(
                "{chart} has its default values here, but is installed with others by {}; give them with --values{other_way}", listed(&installers)
            )
        })
    }
}
