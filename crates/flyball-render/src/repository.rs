//! The one list of what a repository deploys, and the changes of its files. A wrong write is far worse than a refusal, so each one is proven.
//!
//! ```text
//! roots ──► Release ──► links ──► argo_cd, flux, helmfile ──► Release ...      what is deployed
//! named, matching ──► key, overrides ──► search ──► proof, applied ──► place   where a change goes
//! matching ──► origin, proposal                                                what a live service has here
//! ```
//!
//! This file lists the releases, and renders each at most once for the same input. No file is written.

mod applied;
mod argo_cd;
mod artifacts;
mod checked;
mod comparison;
mod edits;
mod fields;
mod flux;
mod helmfile;
mod ignored_paths;
mod key;
mod links;
mod loose_files;
pub mod matching;
mod named;
pub mod origin;
mod outside;
mod overrides;
pub mod place;
mod possible;
pub mod proof;
pub mod proposal;
mod refusal;
mod release;
mod roots;
mod search;
mod spelling;
mod unopened;
mod variables;
mod version;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::{fs, slice};

use flyball_manifest::objects::Object;
use rayon::prelude::*;

use crate::installation::Installation;
use crate::memo::Memo;
use crate::options::Texts;
use crate::survey::Survey;
use crate::tree::{self, KUSTOMIZATIONS, Tree};
use crate::{NotRendered, Options, tree_of};
pub use release::Release;
pub use unopened::Names;

/// **Bound:** the owners above a release.
const DEPTH_MAX: usize = 8;
/// **Bound:** the releases below one other. Each owner can have many.
const RELEASES_MAX: usize = 5000;

type Rendered = Result<Arc<Vec<Object>>, NotRendered>;
/// Real paths.
type Files = Arc<BTreeSet<PathBuf>>;

/// What a repository deploys.
#[derive(Debug)]
pub struct Repository {
    tree: Tree,
    options: Options,
    /// How the user's flags install a chart that the user has named.
    flags: Installation,
    /// The real paths that the user has named.
    named: Vec<PathBuf>,
    /// The paths of all its manifests, and of the templates of other tools.
    manifests: OnceLock<Vec<PathBuf>>,
    releases: Vec<Arc<Release>>,
    /// The owners that the cluster has.
    live: Vec<Object>,
    /// Whether a bound has ended the list.
    is_cut_off: OnceLock<()>,
    /// For a kind, the files that have objects of it, and the names of these.
    definitions: Memo<String, Arc<Vec<(PathBuf, String)>>>,
    /// By the id of a release.
    vocabularies: Memo<String, Arc<spelling::Vocabulary>>,
    /// By the id of a release.
    documents: Memo<String, Arc<Vec<overrides::Document>>>,
}

/// What has been found out about a repository. A command may open it twice: to read an autoscaler, and to change it.
#[derive(Debug, Default)]
pub(crate) struct Results {
    renders: Memo<String, Rendered>,
    overlays: Memo<String, roots::Inputs>,
    files_of_charts: Memo<PathBuf, Files>,
    charts_with_unseen: Memo<PathBuf, bool>,
    /// By a word, the files that it can mean from the root.
    named_files: Memo<String, Files>,
    words: Memo<PathBuf, Arc<spelling::Words>>,
    charts: Memo<String, Result<Arc<outside::ChartCopy>, NotRendered>>,
}

impl Repository {
    /// The repository around the first of the `paths` that the user has named. `None` if that is no file or folder.
    pub fn new(paths: &[PathBuf], options: &Options, names: Names<'_>) -> Option<Self> {
        let mut repository = Self::unlisted(paths, options)?;
        let survey = Survey::new(&repository.tree, repository.manifests().to_vec(), options);

        let mut releases = repository.list(&survey, names);
        releases.retain(|it| !it.top().is_component);
        repository.releases = releases;
        Some(repository)
    }

    /// One for each repository that these paths are in.
    pub fn all(paths: &[PathBuf], options: &Options, names: Names<'_>) -> Vec<Self> {
        let mut by_root = BTreeMap::<_, Vec<_>>::new();
        for path in paths {
            if let Some(tree) = tree_of(path, options) {
                by_root.entry(tree.root).or_default().push(path.clone());
            }
        }
        let all = by_root
            .values()
            .map(|paths| Self::new(paths, options, names));
        all.flatten().collect()
    }

    pub(crate) fn unlisted(paths: &[PathBuf], options: &Options) -> Option<Self> {
        Some(Self {
            tree: tree_of(paths.first()?, options)?,
            options: options.clone(),
            flags: Installation::of_flags(options),
            named: paths.iter().filter_map(|path| meant_by(path)).collect(),
            manifests: OnceLock::new(),
            releases: Vec::new(),
            live: Vec::new(),
            is_cut_off: OnceLock::new(),
            definitions: Memo::default(),
            vocabularies: Memo::default(),
            documents: Memo::default(),
        })
    }

    fn manifests(&self) -> &[PathBuf] {
        self.manifests
            .get_or_init(|| tree::files_and_templates(slice::from_ref(&self.tree.root)))
    }

    fn results(&self) -> &Results {
        &self.options.results
    }

    fn text(&self, file: &Path, texts: &Texts) -> Arc<str> {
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

    /// The releases that the objects of a release deploy.
    fn children(&self, parent: &Arc<Release>) -> Vec<Arc<Release>> {
        let links = self.links(parent).into_iter();
        links
            .map(|link| self.deployed(Some(parent), &link, &self.options.texts))
            .collect()
    }

    /// A release, and all below it.
    fn with_descendants(&self, release: Arc<Release>, names: Names<'_>) -> Vec<Arc<Release>> {
        let mut all = Vec::new();
        let mut level = vec![self.unopened_unless_needed(release, names)];
        for _ in 0..DEPTH_MAX {
            let parents = level.par_iter().filter(|it| it.reach.is_none());
            let children = parents.flat_map_iter(|parent| self.children(parent));
            let children = children.map(|it| self.unopened_unless_needed(it, names));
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
}

/// The root of the repository around a folder, as the user would write it. `None` if there is no such folder.
pub fn root_of(folder: &Path, options: &Options) -> Option<PathBuf> {
    tree_of(folder, options).map(|tree| tree.path(&tree.root))
}

/// The real path of what the user has named. A kustomization or a `Chart.yaml` stands for its folder.
fn meant_by(path: &Path) -> Option<PathBuf> {
    let mut real = fs::canonicalize(path).ok()?;
    if tree::is_called(&real, &KUSTOMIZATIONS) || real.ends_with(tree::CHART) {
        real.pop();
    }
    Some(real)
}
