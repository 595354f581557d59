//! Writes changes into the texts of a GitOps repository. A wrong write is far worse than a refusal, so each one is proven.
//!
//! ```text
//! roots ──► Release ──► owners ──► Release ...     what is deployed
//! matching ──► key ──► place, overrides ──► proof   where a change goes
//! ```
//!
//! This file lists the releases, and renders each at most once for the same input. No file is written.

mod fields;
mod key;
pub mod matching;
mod named;
mod outside;
mod overrides;
mod owners;
pub mod place;
pub mod proof;
mod release;
mod roots;
mod variables;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::{fs, slice};

use flyball_manifest::objects::Object;
use rayon::prelude::*;

use crate::installation::Installation;
use crate::options::{Texts, by_real_paths};
use crate::tree::{self, KUSTOMIZATIONS, Tree};
use crate::{NotRendered, Options, tree_of};
pub use release::Release;

/// **Bound:** the owners above a release.
const DEPTH_MAX: usize = 8;
/// **Bound:** the releases below one other. Each owner can have many.
const RELEASES_MAX: usize = 5000;

type Rendered = Result<Arc<Vec<Object>>, NotRendered>;

/// What a repository deploys, with the changes that have been placed so far.
#[derive(Debug)]
pub struct Repository {
    tree: Tree,
    options: Options,
    /// How the user's flags install a chart that the user has named.
    flags: Installation,
    /// The real paths that the user has named.
    named: Vec<PathBuf>,
    /// The real paths of all its manifests.
    manifests: Vec<PathBuf>,
    /// Each one comes after its parent.
    releases: Vec<Arc<Release>>,
    /// The owners that the cluster has.
    live: Vec<Object>,
    /// Whether a bound has ended the list.
    is_cut_off: OnceLock<()>,
    texts: Texts,
    renders: Memo<String, Rendered>,
    inputs: Memo<String, Arc<BTreeSet<PathBuf>>>,
    definitions: Memo<[String; 2], Vec<PathBuf>>,
    charts: Memo<String, Result<Arc<outside::ChartCopy>, NotRendered>>,
}

/// A file with changes.
#[derive(Clone, Debug)]
pub struct ChangedFile {
    /// As the user would write it.
    pub path: PathBuf,
    /// Its text on the disk.
    pub old: String,
    /// Its text with the changes.
    pub new: String,
}

impl Repository {
    /// The repository around the first of the `paths` that the user has named. `None` if that is no file or folder.
    pub fn new(paths: &[PathBuf], options: &Options) -> Option<Self> {
        let mut repository = Self::unlisted(paths, options)?;
        repository.releases = repository.list(&repository.tree.root);
        Some(repository)
    }

    /// One for each repository that these paths are in.
    pub fn all(paths: &[PathBuf], options: &Options) -> Vec<Self> {
        let mut by_root = BTreeMap::<_, Vec<_>>::new();
        for path in paths {
            if let Some(tree) = tree_of(path, options) {
                by_root.entry(tree.root).or_default().push(path.clone());
            }
        }
        let all = by_root.values().map(|paths| Self::new(paths, options));
        all.flatten().collect()
    }

    fn unlisted(paths: &[PathBuf], options: &Options) -> Option<Self> {
        let tree = tree_of(paths.first()?, options)?;
        Some(Self {
            manifests: tree::files(slice::from_ref(&tree.root)),
            tree,
            options: options.without_values(),
            flags: Installation::of_flags(options),
            named: paths.iter().filter_map(|path| meant_by(path)).collect(),
            releases: Vec::new(),
            live: Vec::new(),
            is_cut_off: OnceLock::new(),
            texts: Texts::new(),
            renders: Memo::default(),
            inputs: Memo::default(),
            definitions: Memo::default(),
            charts: Memo::default(),
        })
    }

    /// The files that differ from those on the disk.
    pub fn changed_files(&self) -> Vec<ChangedFile> {
        let all = self.texts.iter().map(|(file, new)| ChangedFile {
            path: self.name(file).into(),
            old: self.options.text(file),
            new: new.clone(),
        });
        all.filter(|file| file.old != file.new).collect()
    }

    /// Goes on as if the files with these names had these texts.
    pub fn assume(&mut self, texts: &BTreeMap<String, String>) {
        self.accept(by_real_paths(texts));
    }

    fn accept(&mut self, texts: Texts) {
        let edited = self.edited(&texts);
        let current = |release: &Arc<Release>| {
            let is_touched = release.chain().any(|link| link.reads_any(&edited));
            let new = is_touched.then(|| self.follow(release, &texts)).flatten();
            new.unwrap_or_else(|| release.clone())
        };
        self.releases = self.releases.iter().map(current).collect();
        self.texts = texts;
    }

    /// The files for which `texts` has another text than the present one.
    fn edited(&self, texts: &Texts) -> Vec<PathBuf> {
        let other = texts
            .iter()
            .filter(|(file, text)| **text != self.text(file, &self.texts));
        other.map(|(file, _)| file.clone()).collect()
    }

    fn text(&self, file: &Path, texts: &Texts) -> String {
        let replaced = texts.get(file).cloned();
        replaced.unwrap_or_else(|| self.options.text(file))
    }

    /// A real path as the user would write it.
    fn name(&self, real: &Path) -> String {
        let name = self.tree.name(real);
        name.strip_prefix("./").unwrap_or(&name).to_owned()
    }

    fn is_named(&self, real: &Path) -> bool {
        self.named.iter().any(|named| real.starts_with(named))
    }

    /// A release, and all that its objects deploy.
    fn with_descendants(&self, release: Arc<Release>, texts: &Texts) -> Vec<Arc<Release>> {
        let mut all = Vec::new();
        let mut level = vec![release];
        for _ in 0..DEPTH_MAX {
            let children = level.par_iter().flat_map_iter(|parent| {
                let links = self.links(parent, texts).into_iter();
                links.map(|link| self.deployed(Some(parent), link, texts))
            });
            let children = children.collect();
            all.append(&mut level);
            level = children;
            if all.len() + level.len() > RELEASES_MAX {
                break;
            }
        }
        if !level.is_empty() {
            self.is_cut_off.get_or_init(|| ());
        }
        all
    }

    /// The same release with other texts; `None` if it no longer exists.
    fn follow(&self, release: &Arc<Release>, texts: &Texts) -> Option<Arc<Release>> {
        let Some(parent) = &release.parent else {
            let live = self
                .live
                .iter()
                .filter(|it| release.owners().any(|own| own.name == it.name()));
            let link = live
                .flat_map(|it| self.live_links(it))
                .find(|it| it.id == release.id);
            return Some(link.map_or_else(|| release.clone(), |it| self.deployed(None, it, texts)));
        };
        let parent = self.follow(parent, texts)?;
        let mut links = self.links(&parent, texts).into_iter();
        let link = links.find(|link| link.id == release.id)?;
        Some(self.deployed(Some(&parent), link, texts))
    }

    /// The objects of a release.
    fn objects(&self, release: &Release, texts: &Texts) -> Rendered {
        self.renders
            .get(release.input(texts), || self.render(release, texts))
    }
}

/// The real path of what the user has named. A kustomization or a `Chart.yaml` stands for its folder.
fn meant_by(path: &Path) -> Option<PathBuf> {
    let mut real = fs::canonicalize(path).ok()?;
    if tree::is_called(&real, &KUSTOMIZATIONS) || real.ends_with(tree::CHART) {
        real.pop();
    }
    Some(real)
}

/// Results that are kept for the length of one command.
#[derive(Debug)]
struct Memo<K, V>(Mutex<BTreeMap<K, V>>);

impl<K, V> Default for Memo<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord, V: Clone> Memo<K, V> {
    /// Two threads may both `make` a value. The first one is kept.
    fn get(&self, key: K, make: impl FnOnce() -> V) -> V {
        let all = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = all().get(&key).cloned();
        known.unwrap_or_else(|| {
            let value = make();
            all().entry(key).or_insert(value).clone()
        })
    }
}
