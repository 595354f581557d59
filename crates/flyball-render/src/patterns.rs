//! The files and folders that a pattern means: one with wildcards, as Argo CD and Flux have them, or a path with placeholders.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use glob::{MatchOptions, Pattern};
use regex::Regex;
use walkdir::{DirEntry, WalkDir};

use crate::tree::{self, Tree};

const WILDCARDS: [char; 3] = ['*', '?', '['];

/// One of a Go template, a variable, or alternatives in braces.
static PLACEHOLDER: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(?:\{\{.*?\}\}|\$\{[^}]*\}|\$[A-Z_][A-Z0-9_]*|\{[^{}: ]*\}|\*)+")
        .expect("a valid pattern")
});

pub(crate) fn has_wildcard(text: &str) -> bool {
    text.contains(WILDCARDS)
}

/// Whether only the tool that deploys a text knows what becomes of it.
pub(crate) fn has_placeholder(text: &str) -> bool {
    text.contains(['{', '$'])
}

/// Whether a pattern matches a text. As in Argo CD's settings, `*` also matches a slash.
pub(crate) fn is_match(pattern: &str, text: &str) -> bool {
    Pattern::new(pattern).map_or(pattern == text, |it| it.matches(text))
}

/// What a pattern matches from the folder `start` on. Only `**` matches a slash. The files of a folder come before its subfolders.
pub(crate) fn matches(tree: &Tree, start: &Path, pattern: &str) -> Vec<PathBuf> {
    find(tree, start, pattern, true)
}

/// The same if a wildcard or a placeholder can stand for any text.
pub(crate) fn meanings(tree: &Tree, start: &Path, path: &str) -> Vec<PathBuf> {
    find(tree, start, &with_wildcards(path), false)
}

/// The text with a `*` in place of each placeholder.
pub(crate) fn with_wildcards(text: &str) -> String {
    PLACEHOLDER.replace_all(text, "*").into_owned()
}

fn find(tree: &Tree, start: &Path, pattern: &str, stops_at_slash: bool) -> Vec<PathBuf> {
    let steps: Vec<_> = pattern.split('/').filter(|it| !it.is_empty()).collect();
    let plain = steps.iter().take_while(|it| !has_wildcard(it)).count();
    let start = tree::cleaned(&start.join(steps[..plain].join("/")));

    let rest = steps[plain..].join("/");
    let (Ok(_), Ok(pattern)) = (tree.inside(&start), Pattern::new(&rest)) else {
        return Vec::new();
    };
    if rest.is_empty() {
        return vec![start];
    }

    let mut walk = WalkDir::new(&start).min_depth(1).follow_links(true);
    if stops_at_slash && !rest.contains("**") {
        walk = walk.max_depth(steps.len() - plain);
    }
    let is_entered = |entry: &DirEntry| {
        !tree::is_passed_over(entry)
            && (!entry.path_is_symlink() || tree.inside(entry.path()).is_ok())
    };
    let options = MatchOptions {
        require_literal_separator: stops_at_slash,
        ..MatchOptions::new()
    };

    let walk = walk.sort_by_key(|it| (it.path().is_dir(), it.file_name().to_owned()));
    let all = walk.into_iter().filter_entry(is_entered).flatten();
    let is_meant = |path: &PathBuf| {
        let below = path.strip_prefix(&start);
        below.is_ok_and(|it| pattern.matches_path_with(it, options))
    };
    all.map(DirEntry::into_path).filter(is_meant).collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::Options;

    #[test]
    fn a_wildcard_stays_in_its_folder_and_a_placeholder_does_not() {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir_all(folder.path().join("envs/eu")).unwrap();
        for name in ["a.yaml", "z.yaml", "z.txt", "eu/b.yaml"] {
            fs::write(folder.path().join("envs").join(name), "").unwrap();
        }
        let tree = Tree::new(folder.path(), &Options::default()).unwrap();
        let start = tree.root.join("envs");
        let names = |paths: Vec<PathBuf>| {
            let names = paths
                .iter()
                .map(|it| it.strip_prefix(&start).unwrap().to_str().unwrap());
            names.collect::<Vec<_>>().join(" ")
        };

        for (pattern, expected) in [
            ("../envs/*.yaml", "a.yaml z.yaml"),
            ("**/*.yaml", "a.yaml z.yaml eu/b.yaml"),
            ("[a-c].yaml", "a.yaml"),
            ("../../*", ""),
        ] {
            assert_eq!(
                names(matches(&tree, &start, pattern)),
                expected,
                "{pattern}"
            );
        }
        for path in [
            "{{ .name | lower }}.yaml",
            "${STAGE}.yaml",
            "$ARGOCD_APP_NAME.yaml",
            "{a,z}*.yaml",
        ] {
            assert_eq!(
                names(meanings(&tree, &start, path)),
                "a.yaml z.yaml eu/b.yaml",
                "{path}"
            );
        }
    }
}
