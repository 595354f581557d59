//! What the user can choose about rendering. The environment is an input, too.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use flyball_manifest::BYTES_MAX;

use crate::memo::Memo;
use crate::repository::Results;

/// The name that `helm template` gives a release by default.
pub(crate) const RELEASE: &str = "release-name";
/// The namespace of a release by default.
pub(crate) const NAMESPACE: &str = "default";

/// The version of Kubernetes for which charts are rendered by default.
const KUBE_VERSION: &str = "1.37.2";

/// Texts by the real paths of the files that they replace.
pub(crate) type Texts = BTreeMap<PathBuf, Arc<str>>;

/// How repositories are read. By default, no tool is found.
///
/// Its clones share what has been read and rendered, so a command sees each file as it was at the first look.
#[derive(Clone, Debug)]
pub struct Options {
    /// Files for Helm's `--values`.
    pub values: Vec<PathBuf>,
    /// Arguments of Helm's `--set`.
    pub set: Vec<String>,
    /// The name of a chart's release.
    pub release: String,
    /// The namespace of that release.
    pub namespace: String,
    /// The version of Kubernetes that charts see.
    pub kube_version: String,
    /// The folder that references must not leave. By default that of the Git repository.
    pub repository: Option<PathBuf>,
    /// Copies of charts that the repository installs from elsewhere.
    pub charts: Vec<PathBuf>,
    /// Whether kustomize and Helm may download bases and charts.
    pub allows_downloads: bool,
    /// Whether tools are started at all.
    pub renders: bool,
    /// How long a tool may run.
    pub timeout: Duration,
    /// The user's environment. Tools are looked up in its `PATH`, and get it only for downloads.
    pub environment: BTreeMap<OsString, OsString>,
    /// Converts the bytes of a file to UTF-8.
    pub decode: fn(Vec<u8>) -> Vec<u8>,
    /// Texts that are read in place of files, by their real paths.
    pub(crate) texts: Texts,
    on_disk: Arc<Memo<PathBuf, Arc<str>>>,
    pub(crate) results: Arc<Results>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            values: Vec::new(),
            set: Vec::new(),
            release: RELEASE.to_owned(),
            namespace: NAMESPACE.to_owned(),
            kube_version: KUBE_VERSION.to_owned(),
            repository: None,
            charts: Vec::new(),
            allows_downloads: false,
            renders: true,
            timeout: Duration::from_mins(1),
            environment: BTreeMap::new(),
            decode: |bytes| bytes,
            texts: BTreeMap::new(),
            on_disk: Arc::default(),
            results: Arc::default(),
        }
    }
}

impl Options {
    /// Whether the user has given values for charts.
    pub fn has_values(&self) -> bool {
        !self.values.is_empty() || !self.set.is_empty()
    }

    /// The same, as if the files with these names had these texts.
    #[must_use]
    pub fn with_texts(&self, texts: &BTreeMap<String, String>) -> Self {
        self.with(&by_real_paths(texts))
    }

    pub(crate) fn with(&self, texts: &Texts) -> Self {
        Self {
            texts: texts.clone(),
            ..self.clone()
        }
    }

    /// The same with `--no-render`.
    pub(crate) fn without_tools(&self) -> Self {
        Self {
            renders: false,
            results: Arc::default(),
            ..self.clone()
        }
    }

    pub(crate) fn variable(&self, name: &str) -> Option<&OsStr> {
        self.environment
            .get(OsStr::new(name))
            .map(OsString::as_os_str)
    }

    /// The text that replaces a file.
    pub(crate) fn replaced(&self, real: &Path) -> Option<&str> {
        self.texts.get(real).map(AsRef::as_ref)
    }

    pub(crate) fn replaces_below(&self, folder: &Path) -> bool {
        self.texts.keys().any(|file| file.starts_with(folder))
    }

    /// The text of a file, up to one byte more than a manifest may have; empty if it can't be read.
    pub(crate) fn text(&self, real: &Path) -> Arc<str> {
        let replaced = self.texts.get(real).cloned();
        replaced.unwrap_or_else(|| self.on_disk.get(real.to_owned(), || self.read(real)))
    }

    /// A file that no longer has the text with which it was read.
    pub fn file_changed_meanwhile(&self) -> Option<PathBuf> {
        let mut all = self.on_disk.entries().into_iter();
        let (file, _) = all.find(|(file, text)| self.read(file) != *text)?;
        Some(file)
    }

    fn read(&self, real: &Path) -> Arc<str> {
        let mut bytes = Vec::new();
        let limit = BYTES_MAX as u64 + 1;
        // Opening a pipe would wait, and reading it would take its text from the command.
        if real.is_file() {
            let _ = File::open(real).and_then(|file| file.take(limit).read_to_end(&mut bytes));
        }
        String::from_utf8_lossy(&(self.decode)(bytes)).into()
    }
}

/// Texts by the names of their files, with real paths in place of these.
pub(crate) fn by_real_paths(texts: &BTreeMap<String, String>) -> Texts {
    let real = |(name, text): (&String, &String)| {
        Some((Path::new(name).canonicalize().ok()?, text.as_str().into()))
    };
    texts.iter().filter_map(real).collect()
}
