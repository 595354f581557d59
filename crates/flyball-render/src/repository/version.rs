//! The releases of a repository if some of its files had other texts. Each is only made again if it is asked for.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

use super::Repository;
use super::links::Link;
use super::release::Release;
use crate::memo::Memo;
use crate::options::Texts;

/// By the ids of their releases.
type Links = BTreeMap<String, Arc<Link>>;

pub(super) struct Version<'v> {
    repository: &'v Repository,
    pub texts: Texts,
    /// The files whose texts differ from the present ones.
    pub edited: BTreeSet<PathBuf>,
    releases: Memo<String, Option<Arc<Release>>>,
    links: Memo<String, Arc<Links>>,
}

impl<'v> Version<'v> {
    pub(super) fn new(repository: &'v Repository, mut texts: Texts) -> Self {
        texts.retain(|file, text| *text != repository.options.text(file));
        Self {
            repository,
            edited: texts.keys().cloned().collect(),
            texts,
            releases: Memo::default(),
            links: Memo::default(),
        }
    }

    /// What becomes of a present release; `None` if it no longer exists.
    pub(super) fn of(&self, old: &Arc<Release>) -> Option<Arc<Release>> {
        self.releases.get(old.id.clone(), || {
            let deployed = |parent: Option<&Arc<Release>>, link: &Arc<Link>| {
                Some(self.repository.deployed(parent, link, &self.texts))
            };

            if let Some(old_parent) = &old.parent {
                let parent = self.of(old_parent)?;
                if !Arc::ptr_eq(&parent, old_parent) {
                    return deployed(Some(&parent), self.links(&parent).get(&old.id)?);
                }
            }
            match &old.link {
                _ if old.files.is_disjoint(&self.edited) => Some(old.clone()),
                Some(link) => deployed(old.parent.as_ref(), link),
                None => Some(Arc::new(Release::clone(old).with_texts(&self.texts))),
            }
        })
    }

    /// The owners among the objects of a release of this version.
    pub(super) fn links(&self, parent: &Release) -> Arc<Links> {
        self.links.get(parent.id.clone(), || {
            let all = self.repository.links(parent).into_iter();
            Arc::new(all.map(|link| (link.id.clone(), link)).collect())
        })
    }
}
