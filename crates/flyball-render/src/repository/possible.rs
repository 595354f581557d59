//! The files that a release may read, if one of its entries can't be resolved or its owner can't be parsed. It counts as a reader of them all.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::slice;

use serde_json::Value;

use super::Repository;
use super::links::{Link, Via};
use super::release::{Release, Source};
use crate::installation::Installation;
use crate::patterns::{meanings, with_wildcards};
use crate::tree::{self, CHART, KUSTOMIZATIONS};

/// The kind of an owner that can't be parsed.
pub(super) const UNPARSED: &str = "file";
/// The keys whose values are no paths, although a folder often has the same name.
const NAMES: [&str; 8] = [
    "name:",
    "namespace:",
    "project:",
    "releaseName:",
    "targetNamespace:",
    "targetRevision:",
    "<<<<<<<",
    ">>>>>>>",
];

#[derive(Clone, Debug, Default)]
pub(super) struct Possible {
    /// Real paths.
    pub files: BTreeSet<PathBuf>,
    /// The name of the file that can't be parsed, if that is the cause.
    pub unparsed: Option<String>,
}

impl Repository {
    /// The names of the files with an owner or a kustomization that can't be parsed.
    pub(super) fn unparsed(&self) -> BTreeSet<String> {
        let all = self.releases.iter().filter_map(|it| it.possible.as_ref());
        all.filter_map(|it| it.unparsed.clone()).collect()
    }

    pub(super) fn may_read(&self, release: &mut Release, files: impl IntoIterator<Item = PathBuf>) {
        let real: Vec<_> = files
            .into_iter()
            .flat_map(|it| self.tree.inside(&it))
            .collect();
        if !real.is_empty() {
            release.possible.get_or_insert_default().files.extend(real);
        }
    }

    /// `None` if the file can be parsed. A template only counts in a chart: elsewhere, it is a pattern from which people make files.
    pub(super) fn link_of_unparsed(&self, parent: &Release, file: &Path) -> Option<Link> {
        let contents = self.contents(file, &parent.texts);
        let is_template = !contents.notes.is_empty() && parent.installation().is_some();

        let via = Via::Unparsed(file.to_owned());
        (!contents.problems.is_empty() || is_template)
            .then(|| Link::new(UNPARSED, ["", &self.name(file)], &Value::Null, via))
    }

    pub(super) fn of_unparsed(&self, release: &mut Release, file: &Path) {
        let root = slice::from_ref(&self.tree.root);
        release.source = Source::Unknown("it can't be parsed".to_owned(), None);
        release.possible = Some(Possible {
            files: self.files_named_in(&self.options.text(file), root),
            unparsed: Some(self.name(file)),
        });
    }

    /// The real paths of all files that the words of a text can mean. A path begins at one of the `starts` or at a chart that the text names,
    /// and with a slash or a `$ref` at the root.
    pub(super) fn files_named_in(&self, text: &str, starts: &[PathBuf]) -> BTreeSet<PathBuf> {
        let tree = &self.tree;
        let (rooted, relative): (Vec<_>, Vec<_>) =
            words(text).into_iter().partition(|it| it.starts_with('/'));
        let found = |starts: &[PathBuf], words: &[String]| -> Vec<_> {
            let pairs = starts
                .iter()
                .flat_map(|start| words.iter().map(move |word| (start, word)));
            let all = pairs.flat_map(|(start, word)| meanings(tree, start, word));
            all.flat_map(|it| tree.inside(&it)).collect()
        };

        let mut paths = [
            found(slice::from_ref(&tree.root), &rooted),
            found(starts, &relative),
        ]
        .concat();
        let charts: Vec<_> = paths
            .iter()
            .filter(|it| it.join(CHART).exists())
            .cloned()
            .collect();
        paths.extend(found(&charts, &relative));

        let below: BTreeSet<_> = tree::files(&paths).into_iter().collect();
        below
            .iter()
            .flat_map(|file| self.with_references(file))
            .collect()
    }

    /// A file, and all that it reads if it is a kustomization or describes a chart.
    fn with_references(&self, file: &Path) -> Vec<PathBuf> {
        let folder = tree::parent(file);
        let mut all = Vec::from_iter(self.tree.inside(file));
        if tree::is_called(file, &KUSTOMIZATIONS) {
            all.extend(self.certain_files_of_overlay(folder));
        } else if file.ends_with(CHART) {
            all.extend(
                self.files_of_chart(Some(folder), &Installation::default())
                    .iter()
                    .cloned(),
            );
        }
        all
    }
}

/// The words that can be paths, with a wildcard for each placeholder.
pub(super) fn words(text: &str) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for line in text.lines().filter(|it| !it.trim_start().starts_with('#')) {
        let line = with_wildcards(line.split(" #").next().unwrap_or_default());
        let words: Vec<_> = line
            .split([' ', '\t', '"', '\'', '\\', ',', '=', '[', ']', '{', '}'])
            .filter(|it| !it.is_empty())
            .collect();

        for (index, word) in words.iter().enumerate() {
            let is_name = index > 0 && NAMES.contains(&words[index - 1]);
            let word = word
                .strip_prefix('$')
                .and_then(|it| Some(&it[it.find('/')?..]))
                .unwrap_or(word);
            if !is_name && !word.ends_with(':') && *word != *"*" {
                all.insert(word.to_owned());
            }
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_words_of_a_broken_application_are_its_paths_and_not_its_names() {
        let text = "metadata: {name: web, namespace: argocd}\n<<<<<<< staging\n\tpath: chart # apps\n\
                    valueFiles: ['../envs/{{ .name }}.yaml', $own/all.yaml]\ngroup: '*'";

        let found = Vec::from_iter(words(text)).join(" ");
        assert_eq!(found, "../envs/*.yaml /all.yaml <<<<<<< chart");
    }
}
