//! Overlays whose HelmReleases are left out of the list until a change can reach them. To list them, kustomize would have to run for each service.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::slice;
use std::sync::Arc;

use super::artifacts::EXTERNAL_ARTIFACT;
use super::possible::words;
use super::release::{Release, Source};
use super::{Files, Repository};
use crate::gitops::{HELM_RELEASE, mentions_other_owner_than_helm_release, mentions_owner};

/// The `[namespace, name]` of each object that a command is about; `None` if it is about all.
pub type Names<'n> = Option<&'n [[&'n str; 2]]>;

/// All files that the HelmReleases of an overlay can read.
#[derive(Clone, Debug)]
pub(super) struct Reach(Vec<Files>);

impl Reach {
    pub(super) fn files(&self) -> impl Iterator<Item = &PathBuf> {
        self.0.iter().flat_map(|it| it.iter())
    }

    pub(super) fn has_any(&self, files: &BTreeSet<PathBuf>) -> bool {
        self.0.iter().any(|it| !it.is_disjoint(files))
    }
}

impl Repository {
    /// The release with its reach, if its only owners are HelmReleases that are unlikely to have one of the `names`. Any other stays as it is.
    pub(super) fn unopened_unless_needed(
        &self,
        release: Arc<Release>,
        names: Names<'_>,
    ) -> Arc<Release> {
        let texts = || release.files.iter().map(|it| self.options.text(it));
        let Some(names) = names.filter(|_| matches!(release.source, Source::Overlay { .. })) else {
            return release;
        };
        if !texts().any(|it| mentions_owner(&it))
            || texts().any(|it| {
                mentions_other_owner_than_helm_release(&it) || it.contains(EXTERNAL_ARTIFACT)
            })
        {
            return release;
        }

        let all = texts().collect::<Vec<_>>().join("\n")
            + &release
                .owner()
                .map_or_default(|it| format!("\n{}", it.spec));
        let unopened = Release {
            reach: Some(self.reach(&all)),
            ..Release::clone(&release)
        };

        // A chart from elsewhere usually puts the name of its release into those of its objects.
        let releases = self.written(
            release
                .files
                .iter()
                .filter(|it| self.options.text(it).contains(HELM_RELEASE)),
            &release.texts,
        );
        let is_needed = |[namespace, name]: &[&str; 2]| {
            releases
                .iter()
                .any(|it| it.kind == HELM_RELEASE && name.contains(it.name()))
                || self.can_spell(&unopened, namespace, name)
        };
        if names.iter().any(is_needed) {
            release
        } else {
            Arc::new(unopened)
        }
    }

    /// The files that the words of a text can mean: as paths, or as the names of ConfigMaps and Secrets.
    fn reach(&self, text: &str) -> Reach {
        let of_word = |word: String| {
            let named = || Arc::new(self.files_named_in(&word, slice::from_ref(&self.tree.root)));
            self.results().named_files.get(word.clone(), named)
        };
        let mut all: Vec<_> = words(text)
            .into_iter()
            .map(of_word)
            .filter(|it| !it.is_empty())
            .collect();

        for kind in ["ConfigMap", "Secret"]
            .into_iter()
            .filter(|_| text.contains("valuesFrom"))
        {
            let definitions = self.definitions_of(kind);
            let named = definitions.iter().filter(|(_, name)| text.contains(name));
            all.push(Arc::new(named.map(|(file, _)| file.clone()).collect()));
        }
        Reach(all)
    }
}
