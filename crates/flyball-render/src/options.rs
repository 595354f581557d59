//! What the user can choose about rendering. The environment is an input, too.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use flyball_manifest::BYTES_MAX;

/// The name that `helm template` gives a release by default.
pub(crate) const RELEASE: &str = "release-name";
/// The namespace of a release by default.
pub(crate) const NAMESPACE: &str = "default";

/// The version of Kubernetes for which charts are rendered by default.
const KUBE_VERSION: &str = "1.37.2";

/// Texts by the real paths of the files that they replace.
pub(crate) type Texts = BTreeMap<PathBuf, String>;

/// How repositories are read. By default, no tool is found.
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

    /// The same without the flags that are meant for a chart that the user has named.
    pub(crate) fn without_values(&self) -> Self {
        Self {
            values: Vec::new(),
            set: Vec::new(),
            release: RELEASE.to_owned(),
            namespace: NAMESPACE.to_owned(),
            ..self.clone()
        }
    }

    pub(crate) fn variable(&self, name: &str) -> Option<&OsStr> {
        self.environment
            .get(OsStr::new(name))
            .map(OsString::as_os_str)
    }

    /// The text that replaces a file.
    pub(crate) fn replaced(&self, real: &Path) -> Option<&String> {
        self.texts.get(real)
    }

    pub(crate) fn replaces_below(&self, folder: &Path) -> bool {
        self.texts.keys().any(|file| file.starts_with(folder))
    }

    /// The text of a file, up to one byte more than a manifest may have; empty if it can't be read.
    pub(crate) fn text(&self, real: &Path) -> String {
        if let Some(text) = self.replaced(real) {
            return text.clone();
        }
        let mut bytes = Vec::new();
        let limit = BYTES_MAX as u64 + 1;
        // Opening a pipe would wait, and reading it would take its text from the command.
        if real.is_file() {
            let _ = File::open(real).and_then(|file| file.take(limit).read_to_end(&mut bytes));
        }
        String::from_utf8_lossy(&(self.decode)(bytes)).into_owned()
    }
}

/// Texts by the names of their files, with real paths in place of these.
pub(crate) fn by_real_paths(texts: &BTreeMap<String, String>) -> Texts {
    let real = |(name, text): (&String, &String)| {
        Some((Path::new(name).canonicalize().ok()?, text.clone()))
    };
    texts.iter().filter_map(real).collect()
}
