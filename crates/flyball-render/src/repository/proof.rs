//! Proves a change of files: each release that reads one of them is rendered before and after, and only the intended fields may differ.
//!
//! No message has a value, because a release can have passwords.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_manifest::BYTES_MAX;
use flyball_manifest::change::Change;
use flyball_manifest::objects::Contents;
use rayon::prelude::*;
use serde_json::Value;

use super::Repository;
use super::comparison::{Comparison, Role};
use super::fields::{Field, Identity, Steps};
use super::release::{Release, Source};
use super::version::Version;
use crate::application::is_overriding_file;
use crate::gitops::APPLICATION_SET;
use crate::options::by_real_paths;
use crate::overlay::Kustomizations;
use crate::tree::CHART;

/// Why a rendered object must not change from the first value to the second.
pub type Check<'c> = &'c (dyn Fn(&Value, &Value) -> Option<String> + Sync);

/// Why a change must not be made.
#[derive(Clone, Debug, Default)]
pub struct Objection {
    /// A clause, such as "staging uses this file, too".
    pub why: String,
    /// The real paths of the changed files that cause it.
    pub files: Arc<BTreeSet<PathBuf>>,
    /// The kind and the rendered name of the object that it is about, if it is about one.
    pub object: Option<(String, String)>,
    /// The field of that object.
    pub(super) steps: Option<Steps>,
    /// The real path of that object's manifest.
    pub(super) origin: Option<PathBuf>,
}

/// A release that must get some fields.
pub(super) struct Target {
    pub release: Arc<Release>,
    pub fields: Vec<Field>,
}

/// What is meant to change.
pub(super) struct Intent<'i> {
    /// In the order of their ids.
    pub targets: &'i [Target],
    /// Without targets: the fields of written objects.
    pub written: &'i [Field],
    /// `None` while more fields are to come.
    pub check: Option<Check<'i>>,
}

impl Objection {
    pub(super) fn new(why: String) -> Self {
        Self {
            why,
            ..Self::default()
        }
    }

    pub(super) fn about(object: &Identity, steps: Option<&Steps>, why: String) -> Self {
        Self {
            object: Some((object.kind.clone(), object.name.clone())),
            steps: steps.cloned(),
            ..Self::new(why)
        }
    }
}

impl Intent<'_> {
    fn target(&self, release: &Release) -> Option<&Target> {
        let found = self
            .targets
            .binary_search_by(|it| it.release.id.cmp(&release.id));
        self.targets.get(found.ok()?)
    }

    /// The targets that the user has named. The list has the same files in other releases.
    fn named(&self) -> impl Iterator<Item = &Target> {
        self.targets.iter().filter(|it| it.release.is_named)
    }
}

impl Repository {
    /// Why the files with these names must not get these texts, in which written objects have the `changes`.
    pub fn objections(
        &self,
        texts: &BTreeMap<String, String>,
        changes: &[Change],
        check: Check<'_>,
    ) -> Vec<Objection> {
        let fields = changes
            .iter()
            .flat_map(|it| Field::between(&it.old, &it.new));
        let intent = Intent {
            targets: &[],
            written: &fields.collect::<Vec<_>>(),
            check: Some(check),
        };
        let version = Version::new(self, by_real_paths(texts));
        self.prove(&version, &intent).err().unwrap_or_default()
    }

    /// Returns the titles of the releases that were compared.
    pub(super) fn prove(
        &self,
        version: &Version<'_>,
        intent: &Intent<'_>,
    ) -> Result<Vec<String>, Vec<Objection>> {
        let of_file = |file: &PathBuf| {
            Some(Objection {
                files: Arc::new([file.clone()].into()),
                ..Objection::new(self.why_untouchable(file)?)
            })
        };
        let untouchable: Vec<_> = version.edited.par_iter().filter_map(of_file).collect();
        if !untouchable.is_empty() {
            return Err(untouchable);
        }

        let others = self
            .releases
            .iter()
            .filter(|it| intent.target(it).is_none());
        let all: Vec<_> = intent
            .targets
            .iter()
            .map(|it| &it.release)
            .chain(others)
            .collect();

        // Hundreds of releases can share a file. For a single target, the first objection is enough to try another place.
        let at_once = if intent.targets.len() == 1 {
            rayon::current_num_threads()
        } else {
            all.len().max(1)
        };
        let mut titles = Vec::new();
        let mut objections = Vec::new();
        for some in all.chunks(at_once) {
            let results = some
                .par_iter()
                .flat_map_iter(|it| self.with_affected_children(it, version));
            let results = results.filter_map(|it| {
                self.objections_of(&it, version, intent)
                    .map(|own| (self.title(&it), own))
            });
            for (title, own) in results.collect::<Vec<_>>() {
                titles.push(title);
                objections.extend(own);
            }
            if !objections.is_empty() {
                break;
            }
        }
        if objections.is_empty() {
            Ok(titles)
        } else {
            Err(objections)
        }
    }

    fn why_untouchable(&self, file: &Path) -> Option<String> {
        let text = self.options.text(file);
        if text.len() > BYTES_MAX {
            return Some(format!("the file has more than {} MiB", BYTES_MAX >> 20));
        }

        let (documents, contents) = Contents::documents("", text.as_bytes());
        let has_sops = documents.iter().any(|it| it["sops"].is_object())
            || text.lines().any(|line| line.starts_with("sops_mac="));

        let mut heading = text.lines().take_while(|it| it.starts_with(['#', '-']));
        let is_generated = heading.any(|it| {
            let comment = it.to_lowercase();
            comment.starts_with('#') && comment.contains("do not edit")
        });

        let why = if is_template(file) {
            Some("the file is the template of a chart")
        } else if is_overriding_file(file) {
            Some(
                "that file overrides the Application, and programs write it; remove the value there",
            )
        } else if !contents.notes.is_empty() {
            Some("the file is a template")
        } else if has_sops {
            Some("SOPS has a checksum of the file; change it with `sops edit`")
        } else if is_generated && !self.named.iter().any(|it| it == file) {
            Some("the file says that it must not be edited; change what it is generated from")
        } else if self.is_cut_off.get().is_some() {
            Some("the repository has too many releases to compare them all")
        } else {
            None
        };
        why.map(str::to_owned)
    }

    /// A release, and those of its children that are not in the list, if a change can reach them.
    fn with_affected_children(
        &self,
        release: &Arc<Release>,
        version: &Version<'_>,
    ) -> Vec<Arc<Release>> {
        let is_affected = release.reach.as_ref().is_some_and(|reach| {
            reach.has_any(&version.edited)
                || release
                    .chain()
                    .any(|it| !it.files.is_disjoint(&version.edited))
        });
        let children = if is_affected {
            self.children(release)
        } else {
            Vec::new()
        };
        [vec![release.clone()], children].concat()
    }

    /// `None` if the release gets the same input as before.
    fn objections_of(
        &self,
        old: &Arc<Release>,
        version: &Version<'_>,
        intent: &Intent<'_>,
    ) -> Option<Vec<Objection>> {
        let read = old
            .chain()
            .flat_map(|link| link.files.intersection(&version.edited));
        let files = Arc::new(read.cloned().collect::<BTreeSet<_>>());
        let target = intent.target(old);

        let possible = old.possible_files().intersection(&version.edited);
        let possible: BTreeSet<_> = possible
            .filter(|it| !self.stands_for_target(old, it, intent))
            .cloned()
            .collect();
        if !possible.is_empty() && target.is_none() {
            let title = self.title(old);
            let why = match old.possible.as_ref().and_then(|it| it.unparsed.as_ref()) {
                Some(file) => format!("{file} can't be parsed, and may use this file, too"),
                None => format!(
                    "{title} has an entry that Flyball can't resolve, and that may mean this file"
                ),
            };
            return Some(vec![Objection {
                files: Arc::new(possible),
                ..Objection::new(why)
            }]);
        }
        if files.is_empty() && target.is_none() {
            return None;
        }

        let objections = match version.of(old) {
            None => vec![Objection::new(format!(
                "it would add or remove {}",
                self.title(old)
            ))],
            Some(new)
                if target.is_none() && old.input() == new.input() && old.owner() == new.owner() =>
            {
                return None;
            }
            Some(new) => {
                let named = || {
                    intent
                        .named()
                        .flat_map(|it| &it.fields)
                        .chain(intent.written)
                        .collect()
                };
                let (role, fields) = match target {
                    Some(target) => (Role::Target, target.fields.iter().collect()),
                    None => (self.role(old, &files, intent), named()),
                };
                self.compare(&Comparison {
                    old,
                    new: &new,
                    version,
                    role,
                    fields,
                    intent,
                })
            }
        };
        let with_files = objections.into_iter().map(|it| Objection {
            files: files.clone(),
            ..it
        });
        Some(with_files.collect())
    }

    /// Whether a release with a placeholder may be the very one that deploys the target of an edited `file`. The placeholder then means
    /// another file for each of its other installations.
    fn stands_for_target(&self, release: &Release, file: &Path, intent: &Intent<'_>) -> bool {
        let targets = intent.targets.iter().map(|it| &*it.release);
        let mut own = targets.filter(|it| it.files.contains(file));

        let is_unparsed = release
            .possible
            .as_ref()
            .is_some_and(|it| it.unparsed.is_some());
        let is_deployed_by_it = |target: &Release| {
            target.parent.is_none()
                && release
                    .folder
                    .as_ref()
                    .is_none_or(|it| Some(it) == target.folder.as_ref())
                && self.twins_of(target).next().is_none()
        };
        release.link.is_some()
            && !is_unparsed
            && (intent.targets.is_empty() && self.is_named(file) || own.any(is_deployed_by_it))
    }

    /// The releases in which a known owner deploys the same overlay, or the same chart with the same last file of values.
    pub(super) fn twins_of<'r>(&'r self, target: &'r Release) -> impl Iterator<Item = &'r Release> {
        let last_file = |it: &Release| it.installation().map(|it| it.files().last().cloned());
        let all = self.releases.iter().map(AsRef::as_ref);
        all.filter(move |it: &&Release| {
            it.id != target.id
                && it.link.is_some()
                && !it.is_owned_by(APPLICATION_SET)
                && !matches!(it.source, Source::Unknown(..))
                && it.folder == target.folder
                && last_file(it) == last_file(target)
        })
    }

    /// That of a release that is no target. `files` are the changed ones that it depends on.
    fn role(&self, release: &Release, files: &BTreeSet<PathBuf>, intent: &Intent<'_>) -> Role {
        if intent.targets.is_empty() {
            let is_meant = |file: &PathBuf| self.builds_on(release, file, &|it| self.is_named(it));
            return if files.iter().all(is_meant) {
                Role::Follower
            } else {
                Role::Other
            };
        }

        let named: Vec<_> = intent.named().map(|it| &*it.release).collect();
        let is_only_twin = |target: &&Release| {
            // A chart that nothing deploys is in the list with its defaults.
            let is_itself = release.link.is_none()
                && release.folder == target.folder
                && target
                    .installation()
                    .is_some_and(|it| it.files().next().is_none());
            let twins: Vec<_> = self.twins_of(target).collect();
            is_itself
                || twins.iter().any(|it| it.id == release.id)
                    && twins.iter().all(|it| it.is_same_as(release))
        };
        let is_named = |path: &Path| {
            named.iter().any(|it| match &it.source {
                Source::Files(files) => files.iter().any(|it| it == path),
                Source::Overlay { folder, .. } => folder == path,
                _ => false,
            })
        };

        if named.iter().any(is_only_twin) {
            Role::Twin
        } else if !named.is_empty()
            && files
                .iter()
                .all(|file| self.builds_on(release, file, &is_named))
        {
            Role::Follower
        } else {
            Role::Other
        }
    }

    /// Whether a file `is_named`, or each kustomization through which the release uses it.
    fn builds_on(&self, release: &Release, file: &Path, is_named: &dyn Fn(&Path) -> bool) -> bool {
        let mut readers = release.chain().filter(|link| link.files.contains(file));
        is_named(file)
            || readers.all(|link| {
                let Source::Overlay { folder, added, .. } = &link.source else {
                    return link.folder.as_deref().is_some_and(is_named);
                };
                let all = Kustomizations::deployed(folder, added, &self.tree, &self.options);
                !all.uses(folder, file, is_named)
            })
    }
}

/// Whether Helm would render the file.
pub(super) fn is_template(file: &Path) -> bool {
    let mut folders = file.ancestors().filter(|one| one.ends_with("templates"));
    folders.any(|folder| folder.with_file_name(CHART).exists())
}
