//! Which releases can have an object of some name, without rendering them: a name is made of the words in a release's files and values.
//!
//! A template can also compute a name. So the other releases are still rendered if none of these has the object.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use flyball_manifest::resolve::read::mentions_autoscaler;
use rayon::prelude::*;

use super::Repository;
use super::release::{Release, Source};
use super::unopened::Reach;
use crate::kustomization::file_in;

/// Charts cut names at 63 characters, and the names of releases end at 53.
const CUT_NAME: usize = 50;

pub(super) type Words = BTreeSet<String>;

#[derive(Debug)]
pub(super) struct Vocabulary {
    words: Vec<Arc<Words>>,
    /// Whether objects come from elsewhere than its files.
    pub has_unseen: bool,
    pub mentions_autoscaler: bool,
    /// Whether it gives each object a namespace.
    has_namespace: bool,
}

impl Repository {
    /// Those of the releases for which `has_it` is true. It is first asked about those that can spell the namespace and the name.
    pub(super) fn search_by_name(
        &self,
        releases: Vec<Arc<Release>>,
        [namespace, name]: [&str; 2],
        has_it: &(dyn Fn(&Release) -> bool + Sync),
    ) -> Vec<Arc<Release>> {
        let (likely, others): (Vec<_>, Vec<_>) = releases
            .into_iter()
            .partition(|it| self.can_spell(it, namespace, name));
        let with_it = |all: Vec<Arc<Release>>| -> Vec<_> {
            all.into_par_iter().filter(|it| has_it(it)).collect()
        };

        let found = with_it(likely);
        if found.iter().any(|it| self.objects(it).is_ok()) {
            return found;
        }
        [found, with_it(others)].concat()
    }

    /// An empty `namespace` stands for any.
    pub(super) fn can_spell(&self, release: &Release, namespace: &str, name: &str) -> bool {
        let vocabulary = self.vocabulary(release);
        let is_spelled = |name| {
            is_made_of(name, &|word| {
                vocabulary.words.iter().any(|it| it.contains(word))
            })
        };

        (vocabulary.has_unseen || name.len() >= CUT_NAME || is_spelled(name))
            && (!vocabulary.has_namespace || is_spelled(namespace))
    }

    pub(super) fn vocabulary(&self, release: &Release) -> Arc<Vocabulary> {
        self.vocabularies.get(release.id.clone(), || {
            Arc::new(self.read_vocabulary(release))
        })
    }

    fn read_vocabulary(&self, release: &Release) -> Vocabulary {
        let of_file = |file: &PathBuf| {
            let of_text = || Arc::new(words(&self.options.text(file)));
            self.results().words.get(file.clone(), of_text)
        };
        let own = format!("{:?}", (&release.source, &release.namespace)).replace("\\n", " ");
        let own = Arc::new(words(&own));

        let (has_unseen, has_namespace) = match &release.source {
            Source::Files(_) => (false, false),
            Source::Overlay { folder, added, .. } => {
                let text = file_in(folder).map_or_default(|it| self.options.text(&it));
                let has_namespace = text.lines().any(|it| it.starts_with("namespace:"));
                (
                    self.inputs_of_overlay(folder, added).has_unseen,
                    has_namespace,
                )
            }
            Source::Chart(folder, _) => (
                self.results()
                    .charts_with_unseen
                    .get(folder.clone(), || self.chart(folder).has_unseen()),
                false,
            ),
            Source::OutsideChart(..) | Source::Unknown(..) => (true, false),
        };
        Vocabulary {
            words: release
                .files
                .iter()
                .chain(release.reach.iter().flat_map(Reach::files))
                .map(of_file)
                .chain([own])
                .collect(),
            has_unseen,
            mentions_autoscaler: release
                .files
                .iter()
                .any(|it| mentions_autoscaler(&self.options.text(it))),
            has_namespace: has_namespace || release.namespace.is_some(),
        }
    }
}

/// What can be a part of a name.
fn words(text: &str) -> Words {
    let all = text.split(|it: char| !it.is_ascii_alphanumeric() && it != '-');
    let all = all
        .map(|word| word.trim_matches('-'))
        .filter(|word| !word.is_empty());
    all.map(str::to_lowercase).collect()
}

/// Whether a name is a row of words, with or without dashes and dots between them.
fn is_made_of(name: &str, is_word: &dyn Fn(&str) -> bool) -> bool {
    let mut is_reached = vec![false; name.len() + 1];
    is_reached[0] = true;

    for start in 0..name.len() {
        if is_reached[start] {
            for (end, is_reached) in is_reached.iter_mut().enumerate().skip(start + 1) {
                *is_reached |= name
                    .get(start..end)
                    .is_some_and(|it| it == "-" || it == "." || is_word(it));
            }
        }
    }
    is_reached[name.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_made_of_whole_words() {
        let known =
            words("name: {{ .Release.Name }}-worker\nrelease: shop-12\nnamePrefix: eu\nport: 1");

        for (name, expected) in [
            ("shop-12-worker", true),
            ("eushop-12", true),
            ("shop-1", false),
            ("shop-12-mail", false),
        ] {
            assert_eq!(
                is_made_of(name, &|it| known.contains(it)),
                expected,
                "{name}"
            );
        }
    }
}
