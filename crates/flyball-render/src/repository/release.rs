//! A release: a folder or a chart, and the chain of Applications, Kustomizations and HelmReleases that deploys it.

use std::collections::BTreeSet;
use std::iter;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use flyball_api::json::text;
use flyball_manifest::objects::{Contents, Object};
use serde_json::Value;

use super::links::{Link, Owner};
use super::outside::Address;
use super::possible::Possible;
use super::unopened::Reach;
use super::variables::Variables;
use super::{Files, Rendered, Repository};
use crate::NotRendered;
use crate::chart::Chart;
use crate::gitops::APPLICATION;
use crate::installation::Installation;
use crate::options::Texts;
use crate::overlay::Kustomizations;

/// Objects that are rendered together, from one version of the files.
#[derive(Clone, Debug, Default)]
pub struct Release {
    /// It stays the same when values change, and begins with that of the parent.
    pub(super) id: String,
    /// The release that has its owner.
    pub(super) parent: Option<Arc<Self>>,
    /// `None` if nothing deploys it.
    pub(super) link: Option<Arc<Link>>,
    pub(super) source: Source,
    /// The real path of its folder, if that is in the repository.
    pub(super) folder: Option<PathBuf>,
    /// The files that it reads itself, also if it can't be rendered.
    pub(super) files: Files,
    /// Further ones that it may read.
    pub(super) possible: Option<Possible>,
    /// Set if its HelmReleases are not in the list.
    pub(super) reach: Option<Reach>,
    /// Those of its `files` that Flux only reads again for a new version of the chart.
    pub(super) packaged: Files,
    /// Those of its `files` that are replaced.
    pub(super) texts: Texts,
    /// That of objects which name none.
    pub(super) namespace: Option<String>,
    /// Whether the other objects get that namespace, too.
    pub(super) replaces_namespaces: bool,
    /// Why a change of it can't be proven, although it may be rendered.
    pub(super) doubt: Option<String>,
    /// Whether it is the very file, overlay or chart that the user has named.
    pub(super) is_named: bool,
    /// Whether it is only meant as a part of other kustomizations.
    pub(super) is_component: bool,
    pub(super) objects: OnceLock<Rendered>,
}

#[derive(Clone, Debug)]
pub(super) enum Source {
    /// Manifests that are deployed as they are.
    Files(Vec<PathBuf>),
    /// `added` are the fields that Flux or Argo CD give the kustomization.
    Overlay {
        folder: PathBuf,
        added: Value,
        variables: Option<Variables>,
    },
    Chart(PathBuf, Installation),
    OutsideChart(Address, Installation),
    /// Why it can't be rendered, and what is known of its values.
    Unknown(String, Option<Installation>),
}

impl Default for Source {
    fn default() -> Self {
        Self::Unknown("its source is another repository".to_owned(), None)
    }
}

impl Release {
    /// One without an owner.
    pub(super) fn root(folder: &Path, source: Source, files: Files) -> Self {
        let sort = match source {
            Source::Files(_) => "files",
            Source::Overlay { .. } => "overlay",
            _ => "chart",
        };
        Self {
            id: format!("{sort} {}\n", folder.display()),
            source,
            folder: Some(folder.to_owned()),
            files,
            ..Self::default()
        }
    }

    /// The same with those of these texts that it reads.
    pub(super) fn with_texts(self, texts: &Texts) -> Self {
        let own = |file: &PathBuf| Some((file.clone(), texts.get(file)?.clone()));
        Self {
            texts: self.files.iter().filter_map(own).collect(),
            objects: OnceLock::new(),
            ..self
        }
    }

    pub(super) fn owner(&self) -> Option<&Owner> {
        self.link.as_ref().map(|link| &link.owner)
    }

    pub(super) fn is_owned_by(&self, kind: &str) -> bool {
        self.owner().is_some_and(|owner| owner.kind == kind)
    }

    /// Itself, and then the releases above it.
    pub(super) fn chain(&self) -> impl Iterator<Item = &Self> {
        iter::successors(Some(self), |release| release.parent.as_deref())
    }

    /// The nearest one first.
    pub(super) fn owners(&self) -> impl Iterator<Item = &Owner> {
        self.chain().filter_map(Self::owner)
    }

    /// The first release of its chain.
    pub(super) fn top(&self) -> &Self {
        self.chain().last().unwrap_or(self)
    }

    /// The files that it may read, although that is not certain.
    pub(super) fn possible_files(&self) -> &BTreeSet<PathBuf> {
        static NONE: BTreeSet<PathBuf> = BTreeSet::new();
        self.possible.as_ref().map_or(&NONE, |it| &it.files)
    }

    /// `None` unless it is a chart that can be rendered.
    pub(super) const fn installation(&self) -> Option<&Installation> {
        match &self.source {
            Source::Chart(_, it) | Source::OutsideChart(_, it) => Some(it),
            _ => None,
        }
    }

    /// The same for any chart.
    pub(super) const fn known_values(&self) -> Option<&Installation> {
        match &self.source {
            Source::Unknown(_, it) => it.as_ref(),
            _ => self.installation(),
        }
    }

    /// A text that is the same if the tools get the same input.
    pub(super) fn input(&self) -> String {
        format!("{:?}", (&self.source, &self.texts))
    }

    /// Whether both are one installation in one cluster, which the repository reaches by two routes.
    pub(super) fn is_same_as(&self, other: &Self) -> bool {
        let (Some(own), Some(others)) = (self.owner(), other.owner()) else {
            return self.id == other.id;
        };

        // A root Application that deploys itself is in one route twice, and what has bootstrapped it can have other fields.
        let is_one_route = self.top().id == other.top().id
            && self
                .owners()
                .zip(other.owners())
                .all(|(a, b)| (a.kind, &a.namespace, &a.name) == (b.kind, &b.namespace, &b.name));
        own == others && (is_one_route || own.kind == APPLICATION && own.names_its_cluster())
    }
}

impl Repository {
    /// How messages name a release.
    pub(super) fn title(&self, release: &Release) -> String {
        let folder = release.top().folder.as_ref().map(|it| self.name(it));
        let folder = folder.unwrap_or_default();
        match (release.owner(), &release.parent) {
            (None, _) => folder,
            (Some(owner), None) => format!("the {} {} of the cluster", owner.kind, owner.name),
            (Some(owner), Some(_)) if owner.is_file() => {
                format!("the {} {}", owner.kind, owner.name)
            }
            (Some(owner), Some(_)) => format!("the {} {} of {folder}", owner.kind, owner.name),
        }
    }

    /// The objects of a release, in their namespaces.
    pub(super) fn objects(&self, release: &Release) -> Rendered {
        let with_namespace = || {
            let rendered = self.rendered(release)?;
            Ok(in_namespace(release, rendered))
        };
        release.objects.get_or_init(with_namespace).clone()
    }

    /// The objects as the tool prints them.
    pub(super) fn rendered(&self, release: &Release) -> Rendered {
        // Objects name their files as the user would.
        let key = format!("{} {}", self.tree.named.display(), release.input());
        self.results().renders.get(key, || self.render(release))
    }

    /// The objects of a second run of the tool, which may make other random values.
    pub(super) fn objects_again(&self, release: &Release) -> Rendered {
        Ok(in_namespace(release, self.render(release)?))
    }

    fn render(&self, release: &Release) -> Rendered {
        let tree = &self.tree;
        let options = &self.options.with(&release.texts);
        // The tools read the disk. A file that changes from now on must stop a write.
        for file in &*release.files {
            options.text(file);
        }

        Ok(Arc::new(match &release.source {
            Source::Files(files) => self.written(files, &release.texts),
            Source::Overlay {
                folder,
                added,
                variables,
            } => {
                let all = Kustomizations::deployed(folder, added, tree, options);
                let mut objects = all.overlay(folder).objects(options)?;
                if let Some(variables) = variables {
                    for object in &mut objects {
                        variables.put_into(object);
                    }
                }
                objects
            }
            Source::Chart(folder, installation) => {
                let chart = Chart {
                    folder,
                    tree,
                    options,
                };
                self.install(&chart, installation)?
            }
            Source::OutsideChart(address, installation) => self
                .outside_chart(address)?
                .chart(options)
                .objects(installation)?,
            Source::Unknown(why, _) => return Err(NotRendered::Unknown(why.clone())),
        }))
    }

    /// The objects in these files, as they are written.
    pub(super) fn written<'f>(
        &self,
        files: impl IntoIterator<Item = &'f PathBuf>,
        texts: &Texts,
    ) -> Vec<Object> {
        let objects = files
            .into_iter()
            .flat_map(|file| self.contents(file, texts).objects);
        objects.filter(|object| !object.kind.is_empty()).collect()
    }

    pub(super) fn contents(&self, file: &Path, texts: &Texts) -> Contents {
        Contents::read(&self.name(file), self.text(file, texts).as_bytes())
    }
}

fn in_namespace(release: &Release, mut objects: Arc<Vec<Object>>) -> Arc<Vec<Object>> {
    if let Some(namespace) = &release.namespace {
        let all = Arc::make_mut(&mut objects).iter_mut();
        for metadata in all.filter_map(|it| it.value.get_mut("metadata")?.as_object_mut()) {
            let own = metadata.entry("namespace").or_insert(Value::Null);
            if release.replaces_namespaces || text(own).is_empty() {
                *own = namespace.as_str().into();
            }
        }
    }
    objects
}
