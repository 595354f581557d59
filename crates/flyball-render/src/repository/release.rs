//! A release: a folder or a chart, and the chain of Applications, Kustomizations and HelmReleases that deploys it.

use std::collections::BTreeSet;
use std::iter;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_manifest::objects::{Contents, Object};
use serde_json::Value;

use super::outside::Address;
use super::owners::{APPLICATION, Owner};
use super::variables::Variables;
use super::{Rendered, Repository};
use crate::NotRendered;
use crate::chart::Chart;
use crate::installation::Installation;
use crate::options::Texts;
use crate::overlay::Kustomizations;

/// Objects that are rendered together.
#[derive(Debug)]
pub struct Release {
    /// It stays the same when values change, and begins with that of the parent.
    pub(super) id: String,
    /// The release that has its owner.
    pub(super) parent: Option<Arc<Self>>,
    /// `None` if nothing in the repository deploys it.
    pub(super) owner: Option<Owner>,
    pub(super) source: Source,
    /// The real path of its folder, if that is in the repository.
    pub(super) folder: Option<PathBuf>,
    /// The real paths of the files that it reads itself, also if it can't be rendered.
    pub(super) files: Arc<BTreeSet<PathBuf>>,
    /// That of objects which name none.
    pub(super) namespace: Option<String>,
    /// Why a change of it can't be proven, although it may be rendered.
    pub(super) doubt: Option<String>,
    /// Whether it is the very file, overlay or chart that the user has named.
    pub(super) is_named: bool,
}

#[derive(Debug)]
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
    /// Why it can't be rendered.
    Unknown(String),
}

impl Release {
    /// One without an owner.
    pub(super) fn root(folder: &Path, source: Source, files: Arc<BTreeSet<PathBuf>>) -> Self {
        let sort = match source {
            Source::Files(_) => "files",
            Source::Overlay { .. } => "overlay",
            _ => "chart",
        };
        Self {
            id: format!("{sort} {}\n", folder.display()),
            parent: None,
            owner: None,
            source,
            folder: Some(folder.to_owned()),
            files,
            namespace: None,
            doubt: None,
            is_named: false,
        }
    }

    /// Itself, and then the releases above it.
    pub(super) fn chain(&self) -> impl Iterator<Item = &Self> {
        iter::successors(Some(self), |release| release.parent.as_deref())
    }

    /// The nearest one first.
    pub(super) fn owners(&self) -> impl Iterator<Item = &Owner> {
        self.chain().filter_map(|link| link.owner.as_ref())
    }

    /// The first release of its chain.
    pub(super) fn top(&self) -> &Self {
        self.chain().last().unwrap_or(self)
    }

    pub(super) fn reads_any(&self, files: &[PathBuf]) -> bool {
        files.iter().any(|file| self.files.contains(file))
    }

    pub(super) const fn installation(&self) -> Option<&Installation> {
        match &self.source {
            Source::Chart(_, it) | Source::OutsideChart(_, it) => Some(it),
            _ => None,
        }
    }

    /// A text that is the same if the tools get the same input.
    pub(super) fn input(&self, texts: &Texts) -> String {
        let own = texts.iter().filter(|(file, _)| self.files.contains(*file));
        let spec = self.owner.as_ref().map(|owner| owner.spec.to_string());
        let own: Vec<_> = own.collect();
        format!("{:?}", (&self.source, &self.namespace, spec, own))
    }

    /// Whether both are one installation in one cluster, which the repository reaches by two routes.
    pub(super) fn is_same_as(&self, other: &Self) -> bool {
        let (Some(own), Some(others)) = (&self.owner, &other.owner) else {
            return self.id == other.id;
        };
        let is_one_route = self.top().id == other.top().id
            && self.owners().zip(other.owners()).all(|(a, b)| a == b);
        is_one_route || own == others && own.kind == APPLICATION && own.names_its_cluster()
    }
}

impl Repository {
    /// How messages name a release.
    pub(super) fn title(&self, release: &Release) -> String {
        let folder = release.top().folder.as_ref().map(|it| self.name(it));
        match (&release.owner, &release.parent) {
            (None, _) => folder.unwrap_or_default(),
            (Some(owner), None) => format!("the {} {} of the cluster", owner.kind, owner.name),
            (Some(owner), Some(_)) => {
                let folder = folder.unwrap_or_default();
                format!("the {} {} of {folder}", owner.kind, owner.name)
            }
        }
    }

    pub(super) fn render(&self, release: &Release, texts: &Texts) -> Rendered {
        let tree = &self.tree;
        let options = &self.options.with(texts);

        let mut objects = match &release.source {
            Source::Files(files) => self.written(files, texts),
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
                .objects(Some(installation))?,
            Source::Unknown(why) => return Err(NotRendered::Unknown(why.clone())),
        };

        if let Some(namespace) = &release.namespace {
            let all = objects.iter_mut();
            for metadata in all.filter_map(|it| it.value.get_mut("metadata")?.as_object_mut()) {
                let own = metadata.entry("namespace").or_insert(Value::Null);
                if own.as_str().is_none_or(str::is_empty) {
                    *own = namespace.as_str().into();
                }
            }
        }
        Ok(Arc::new(objects))
    }

    /// The objects in these files, as they are written.
    pub(super) fn written<'f>(
        &self,
        files: impl IntoIterator<Item = &'f PathBuf>,
        texts: &Texts,
    ) -> Vec<Object> {
        let read = |file: &PathBuf| {
            Contents::read(&self.name(file), self.text(file, texts).as_bytes()).objects
        };
        let objects = files.into_iter().flat_map(read);
        objects.filter(|object| !object.kind.is_empty()).collect()
    }
}
