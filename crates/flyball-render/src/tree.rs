//! A path that the user has named, and the repository around it: its files, its border, and how its paths are printed.
//!
//! A *real* path is absolute and has no links.

use std::fs;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::OnceLock;

use walkdir::{DirEntry, WalkDir};

use crate::{NotRendered, Options};

/// The extensions of files that are read from a folder.
const ENDINGS: [&str; 3] = ["yaml", "yml", "json"];
/// The extensions of files that other tools make manifests of.
const TEMPLATES: [&str; 12] = [
    "tpl",
    "tmpl",
    "template",
    "gotmpl",
    "tftpl",
    "j2",
    "jinja",
    "jinja2",
    "erb",
    "jsonnet",
    "libsonnet",
    "cue",
];
/// Folders with many files of which none is deployed.
const PASSED_OVER: [&str; 2] = [".git", "node_modules"];
/// The names that kustomize looks for.
pub(crate) const KUSTOMIZATIONS: [&str; 3] =
    ["kustomization.yaml", "kustomization.yml", "Kustomization"];
/// The file that makes a folder a chart.
pub(crate) const CHART: &str = "Chart.yaml";

/// A named folder in its repository.
#[derive(Debug)]
pub(crate) struct Tree {
    /// The folder as the user has written it.
    pub named: PathBuf,
    /// Its real path.
    pub folder: PathBuf,
    /// The real path of the repository.
    pub root: PathBuf,
    /// The last steps of the addresses by which Git knows it.
    remotes: OnceLock<Vec<String>>,
}

impl Tree {
    /// The repository is the one that the user has named, or that of Git. Without these it is the current folder if that
    /// contains this one and is not the user's home or above it, and otherwise this folder itself.
    pub(crate) fn new(named: &Path, options: &Options) -> io::Result<Self> {
        let current = Path::new(".");
        let folder = current.join(named).canonicalize()?;
        let home = options
            .variable("HOME")
            .and_then(|home| fs::canonicalize(home).ok());
        let is_narrow = |root: &PathBuf| {
            root.parent().is_some() && !home.as_ref().is_some_and(|home| home.starts_with(root))
        };
        let chosen = options
            .repository
            .iter()
            .filter_map(|root| root.canonicalize().ok());
        let of_git = folder.ancestors().filter(|root| root.join(".git").exists());
        let usual = of_git
            .map(Path::to_owned)
            .chain(current.canonicalize().ok());
        let mut roots = chosen.chain(usual.filter(is_narrow));
        let root = roots.find(|root| folder.starts_with(root));
        Ok(Self {
            named: named.to_owned(),
            root: root.unwrap_or_else(|| folder.clone()),
            folder,
            remotes: OnceLock::new(),
        })
    }

    /// A real path as the user would write it.
    pub(crate) fn path(&self, real: &Path) -> PathBuf {
        let mut path = self.named.clone();
        let mut at = self.folder.as_path();
        while !real.starts_with(at) {
            let is_plain = path.file_name().is_some() && path.file_name() == at.file_name();
            if is_plain && !path.is_symlink() {
                path.pop();
            } else {
                path.push("..");
            }
            at = at.parent().unwrap_or(real);
        }
        path.extend(real.strip_prefix(at).unwrap_or(real));
        if path.as_os_str().is_empty() {
            ".".into()
        } else {
            path
        }
    }

    /// The same as a text.
    pub(crate) fn name(&self, real: &Path) -> String {
        self.path(real).display().to_string()
    }

    /// False if an address is clearly that of another repository. Only the last step is compared, so that a fork counts.
    pub(crate) fn may_be_clone_of(&self, address: &str) -> bool {
        !address.starts_with("oci://") && self.has_remote(address) != Some(false)
    }

    /// Whether Git knows it by this address.
    pub(crate) fn is_clone_of(&self, address: &str) -> bool {
        self.has_remote(address) == Some(true)
    }

    /// `None` if it has no remotes.
    fn has_remote(&self, address: &str) -> Option<bool> {
        let name = |address: &str| {
            let last = address
                .trim()
                .trim_end_matches('/')
                .rsplit(['/', ':'])
                .next();
            last.unwrap_or_default()
                .trim_end_matches(".git")
                .to_lowercase()
        };

        let remotes = self.remotes.get_or_init(|| {
            let config = self.inside(&self.root.join(".git/config")).ok();
            let config = config.and_then(|file| fs::read_to_string(file).ok());
            let lines = config.iter().flat_map(|text| text.lines());
            let addresses = lines.filter_map(|line| line.trim().strip_prefix("url = "));
            addresses.map(name).collect()
        });

        (!remotes.is_empty()).then(|| remotes.contains(&name(address)))
    }

    /// The real path of a folder that Argo CD or Flux name. Their paths begin at the root.
    pub(crate) fn folder_at(&self, path: &str) -> Option<PathBuf> {
        let path = self.root.join(path.trim_start_matches('/'));
        self.inside(&path).ok().filter(|real| real.is_dir())
    }

    /// The real path of something that must exist inside the repository.
    pub(crate) fn inside(&self, path: &Path) -> Result<PathBuf, NotRendered> {
        let clean = cleaned(path);
        match clean.canonicalize() {
            Ok(real) if real.starts_with(&self.root) => Ok(real),
            Err(_) if clean.starts_with(&self.root) => Err(NotRendered::Missing(self.name(&clean))),
            _ => Err(NotRendered::Outside {
                path: self.name(&clean),
                repository: self.name(&self.root),
            }),
        }
    }
}

/// The path without `..`, which kustomize removes before it follows links.
pub(crate) fn cleaned(path: &Path) -> PathBuf {
    let mut clean = PathBuf::new();
    for step in path.components() {
        if step == Component::ParentDir {
            clean.pop();
        } else {
            clean.push(step);
        }
    }
    clean
}

/// The way from one real path to another. It begins with a dot, so that no tool takes it for a URL.
pub(crate) fn relative(from: &Path, to: &Path) -> String {
    let shared = from.components().zip(to.components());
    let shared = shared.take_while(|(from, to)| from == to).count();
    let mut path = PathBuf::from(".");
    path.extend(from.components().skip(shared).map(|_| Component::ParentDir));
    path.extend(to.components().skip(shared));
    path.display().to_string()
}

/// The files of all paths that can have manifests. Folders are searched at any depth, in the order of names.
pub fn files(paths: &[PathBuf]) -> Vec<PathBuf> {
    let mut files = files_and_templates(paths);
    files.retain(|file| !is_template(file) || paths.contains(file));
    files
}

/// The same, with the files that other tools make manifests of.
pub(crate) fn files_and_templates(paths: &[PathBuf]) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for path in paths {
        if path.is_dir() {
            let is_wanted = |file: &Path| {
                is_manifest(file) || is_template(file) || is_called(file, &KUSTOMIZATIONS)
            };
            walk(path, &is_wanted, &mut files);
        } else {
            files.push(path.clone());
        }
    }
    files
}

/// Links to folders are not followed, because they could form a loop. A folder that cannot be
/// listed is returned as a file, so that reading it reports the error.
pub(crate) fn walk(folder: &Path, is_wanted: &dyn Fn(&Path) -> bool, files: &mut Vec<PathBuf>) {
    let entries = WalkDir::new(folder).min_depth(1).sort_by_file_name();

    for entry in entries
        .into_iter()
        .filter_entry(|entry| !is_passed_over(entry))
    {
        match entry.map(DirEntry::into_path) {
            Ok(path) if is_wanted(&path) && path.is_file() => files.push(path),
            Ok(_) => {}
            Err(error) => files.push(error.path().unwrap_or(folder).to_owned()),
        }
    }
}

pub(crate) fn is_passed_over(entry: &DirEntry) -> bool {
    entry.file_type().is_dir() && is_called(entry.path(), &PASSED_OVER)
}

pub(crate) fn is_manifest(path: &Path) -> bool {
    has_ending(path, &ENDINGS)
}

pub(crate) fn is_template(path: &Path) -> bool {
    has_ending(path, &TEMPLATES)
}

pub(crate) fn has_ending(path: &Path, endings: &[&str]) -> bool {
    let ending = path.extension().and_then(|ending| ending.to_str());
    ending.is_some_and(|ending| endings.contains(&ending))
}

pub(crate) fn is_called(path: &Path, names: &[&str]) -> bool {
    names.iter().any(|name| path.ends_with(name))
}

/// The folder of a file.
pub(crate) fn parent(file: &Path) -> &Path {
    file.parent().unwrap_or(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_are_walked_by_name_and_only_manifests_are_taken() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        fs::create_dir_all(at("b/c")).unwrap();
        for name in ["z.yaml", "b/c/x.json", "b/a.yml", "a.txt", "a.yaml"] {
            fs::write(at(name), "").unwrap();
        }
        let found = files(&[at("a.txt"), folder.path().to_owned()]);
        let expected = ["a.txt", "a.yaml", "b/a.yml", "b/c/x.json", "z.yaml"].map(at);
        assert_eq!(found, expected);
    }

    #[test]
    fn paths_are_printed_as_the_user_would_write_them() {
        for (named, expected) in [
            ("overlays/prod", "base/a.yaml"),
            ("prod", "../base/a.yaml"),
            (".", "./../../base/a.yaml"),
            ("/repo/overlays/prod/", "/repo/base/a.yaml"),
        ] {
            let tree = Tree {
                named: named.into(),
                folder: "/repo/overlays/prod".into(),
                root: "/repo".into(),
                remotes: OnceLock::new(),
            };
            assert_eq!(tree.name(Path::new("/repo/base/a.yaml")), expected);
        }
    }
}
