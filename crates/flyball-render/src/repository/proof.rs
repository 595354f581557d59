//! Proves a change of files: each release that reads one of them is rendered before and after, and only the intended fields may differ.
//!
//! No message has a value, because a release can have passwords.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_manifest::change::Change;
use flyball_manifest::objects::{Contents, Object};
use rayon::prelude::*;
use serde_json::Value;

use super::Repository;
use super::fields::{Field, Identity, at, is_same};
use super::owners::{APPLICATION, APPLICATION_SET, HELM_RELEASE, owner_kind};
use super::release::{Release, Source};
use crate::gitops::list;
use crate::options::{Texts, by_real_paths};
use crate::overlay::Kustomizations;
use crate::tree::CHART;

/// Why a rendered object must not change from the first value to the second.
pub type Check<'c> = &'c (dyn Fn(&Value, &Value) -> Option<String> + Sync);

/// Why a change must not be made.
#[derive(Clone, Debug)]
pub struct Objection {
    /// A clause, such as "staging uses this file, too".
    pub why: String,
    /// The real paths of the changed files that cause it.
    pub files: Vec<PathBuf>,
    /// The kind and the rendered name of the object that it is about, if it is about one.
    pub object: Option<(String, String)>,
}

/// What is meant to change.
pub(super) struct Intent<'i> {
    /// The releases that must get the `fields`. Without any, the `fields` are those of written objects.
    pub targets: &'i [Arc<Release>],
    pub fields: &'i [Field],
    pub check: Check<'i>,
}

/// What a release may do.
#[derive(Clone, Copy, PartialEq)]
enum Role {
    /// It must get exactly the fields.
    Target,
    /// It installs the chart with the values that the user has named, and so must change, too. Its objects have other names.
    Twin,
    /// It builds on what the user has named, and may change in the same way.
    Follower,
    /// It must stay as it is.
    Other,
}

/// A release before and after.
type Pair = [Option<Arc<Release>>; 2];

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
            fields: &fields.collect::<Vec<_>>(),
            check,
        };
        self.prove(&by_real_paths(texts), &intent)
            .err()
            .unwrap_or_default()
    }

    /// Returns the titles of the releases that were compared.
    pub(super) fn prove(
        &self,
        texts: &Texts,
        intent: &Intent<'_>,
    ) -> Result<Vec<String>, Vec<Objection>> {
        let edited = self.edited(texts);
        let of_file = |file: &PathBuf| {
            Some(Objection {
                why: self.why_untouchable(file)?.to_owned(),
                files: vec![file.clone()],
                object: None,
            })
        };
        let untouchable: Vec<_> = edited.iter().filter_map(of_file).collect();
        if !untouchable.is_empty() {
            return Err(untouchable);
        }

        let pairs = self.pairs(texts, &edited, intent.targets);
        let compared = pairs.par_iter().filter_map(|pair| {
            let release = pair.iter().flatten().next()?;
            let mut files = edited.clone();
            files.retain(|file| release.chain().any(|link| link.files.contains(file)));

            let role = self.role(release, &files, intent.targets);
            let objections = self.compare(pair, texts, role, intent).into_iter();
            let objections = objections.map(|(why, object)| Objection {
                why,
                files: files.clone(),
                object: object.map(|it| (it.kind, it.name)),
            });
            Some((self.title(release), objections.collect::<Vec<_>>()))
        });

        let (titles, objections): (Vec<_>, Vec<_>) = compared.unzip();
        let objections = objections.concat();
        if objections.is_empty() {
            Ok(titles)
        } else {
            Err(objections)
        }
    }

    fn why_untouchable(&self, file: &Path) -> Option<&'static str> {
        let text = self.text(file, &self.texts);
        let (documents, contents) = Contents::documents("", text.as_bytes());
        let has_sops = documents.iter().any(|it| it["sops"].is_object())
            || text.lines().any(|line| line.starts_with("sops_mac="));

        let mut heading = text.lines().take_while(|it| it.starts_with(['#', '-']));
        let is_generated = heading.any(|it| {
            let comment = it.to_lowercase();
            comment.starts_with('#') && comment.contains("do not edit")
        });

        if is_template(file) {
            Some("the file is the template of a chart")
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
        }
    }

    /// The targets, and the releases whose input changes.
    fn pairs(&self, texts: &Texts, edited: &[PathBuf], targets: &[Arc<Release>]) -> Vec<Pair> {
        let mut pairs = BTreeMap::<String, Pair>::new();
        for release in &self.releases {
            let mut touched = release.chain().filter(|link| link.reads_any(edited));
            let Some(nearest) = touched.next() else {
                continue;
            };
            pairs.entry(release.id.clone()).or_default()[0] = Some(release.clone());

            if nearest.id == release.id && touched.next().is_none() {
                let new = self.follow(release, texts).into_iter();
                for new in new.flat_map(|it| self.with_descendants(it, texts)) {
                    let id = new.id.clone();
                    pairs.entry(id).or_default()[1] = Some(new);
                }
            }
        }
        pairs.retain(|_, pair| match pair {
            [Some(old), Some(new)] => old.input(&self.texts) != new.input(texts),
            _ => true,
        });

        for target in targets {
            let pair = [&self.texts, texts].map(|texts| self.follow(target, texts));
            pairs.insert(target.id.clone(), pair);
        }
        pairs.into_values().collect()
    }

    /// `files` are the changed ones that the release depends on.
    fn role(&self, release: &Release, files: &[PathBuf], targets: &[Arc<Release>]) -> Role {
        match targets.first() {
            _ if targets.iter().any(|it| it.id == release.id) => Role::Target,
            Some(target) if !target.is_named => Role::Other,
            Some(target) if target.installation().is_some() => {
                let mut twins = self.releases.iter().filter(|it| is_twin(it, target));
                if is_twin(release, target) && twins.all(|it| it.is_same_as(release)) {
                    Role::Twin
                } else {
                    Role::Other
                }
            }
            _ if files.iter().all(|file| self.is_meant_for(release, file)) => Role::Follower,
            _ => Role::Other,
        }
    }

    /// Whether the user has named the file, or each kustomization through which the release uses it.
    fn is_meant_for(&self, release: &Release, file: &Path) -> bool {
        let mut readers = release.chain().filter(|link| link.files.contains(file));
        self.is_named(file)
            || readers.all(|link| {
                let Source::Overlay { folder, added, .. } = &link.source else {
                    return link.folder.as_ref().is_some_and(|it| self.is_named(it));
                };
                let all = Kustomizations::deployed(folder, added, &self.tree, &self.options);
                !all.uses(folder, file, |folder| self.is_named(folder))
            })
    }

    fn compare(
        &self,
        pair: &Pair,
        texts: &Texts,
        role: Role,
        intent: &Intent<'_>,
    ) -> Vec<(String, Option<Identity>)> {
        let titles = pair.iter().flatten().map(|it| self.title(it));
        let title = titles.last().unwrap_or_default();
        let only = |why: String| vec![(why, None)];
        let [Some(old), Some(new)] = pair else {
            return only(format!("it would add or remove {title}"));
        };

        let [before, after] = match (self.objects(old, &self.texts), self.objects(new, texts)) {
            (Ok(before), Ok(after)) => [before, after].map(|it| self.comparable(old, &it)),
            (Err(why), _) => {
                let why = why.without_values();
                return only(format!("its effect on {title} is unknown: {why}"));
            }
            (_, Err(why)) => {
                return only(format!("it would break {title}: {}", why.without_values()));
            }
        };
        if before.len() != after.len() {
            return only(format!("{title} would render other objects"));
        }
        if role == Role::Twin && before == after {
            return only(format!("{title} has another value that overrides it"));
        }
        // What is not known about such a release can depend on the file.
        if let Some(doubt) = old
            .doubt
            .as_ref()
            .filter(|_| role == Role::Other && old.installation().is_some())
        {
            return only(format!("its effect on {title} is unknown: {doubt}"));
        }

        let mut again = None;
        let mut objections = Vec::new();
        for (index, (before, after)) in before.iter().zip(&after).enumerate() {
            let object = Identity::of(before);
            let is_for_it = |field: &&Field| match role {
                Role::Target => field.object.can_be(&object),
                Role::Twin => field.object.kind == object.kind,
                // An overlay may add a prefix and a suffix to names.
                Role::Follower => {
                    field.object.kind == object.kind && object.name.contains(&field.object.name)
                }
                Role::Other => false,
            };
            let intended: Vec<_> = intent.fields.iter().filter(is_for_it).collect();

            let mut others = Field::between(before, after);
            others.retain(|found| !intended.iter().any(|it| explains(it, found, role)));
            // A chart can make random passwords.
            if !others.is_empty() && old.installation().is_some() {
                let again = again.get_or_insert_with(|| {
                    self.comparable(old, &self.render(old, &self.texts).unwrap_or_default())
                });
                let again = again.get(index).unwrap_or(before);
                others.retain(|found| *at(again, &found.steps) == found.old);
            }

            let name = object.title();
            let missing = intended
                .iter()
                .find(|it| role == Role::Target && !it.is_in(after));
            let why = match (others.first(), missing) {
                (Some(_), _) if role == Role::Other && intent.targets.is_empty() => Some(format!(
                    "{title} uses this file, too; add a patch to your overlay, or name the base to change all"
                )),
                (Some(_), _) if role == Role::Other => Some(format!("{title} uses this file, too")),
                (Some(other), _) => Some(format!(
                    "it would also change other fields of {name} in {title}: {}",
                    other.path()
                )),
                (None, Some(it)) => Some(format!("{} would not follow in {title}", it.path())),
                (None, None) if intended.is_empty() || before == after => None,
                (None, None) => (intent.check)(before, after)
                    .map(|problem| format!("it would not be valid in {title}: {problem}")),
            };
            objections.extend(why.map(|why| (why, Some(object))));
        }
        objections
    }

    /// The objects in a fixed order, without what only carries values to other releases. Those are compared themselves.
    fn comparable(&self, release: &Release, objects: &[Object]) -> Vec<Value> {
        let owners = objects.iter().map(|it| &it.value["spec"]);
        let elsewhere = self
            .releases
            .iter()
            .filter_map(|it| Some(&it.owner.as_ref()?.spec));
        let references = owners.chain(elsewhere).flat_map(|spec| {
            list(&spec["valuesFrom"]).chain(list(&spec["postBuild"]["substituteFrom"]))
        });
        let carriers: BTreeSet<_> = references.filter_map(|it| it["name"].as_str()).collect();

        let others = objects.iter();
        let others = others.filter(|it| it.kind != "ConfigMap" || !carriers.contains(it.name()));
        let mut all: Vec<_> = others.map(without_values).collect();

        // kustomize sorts by version, too. Helm keeps the order of its templates, whose names can be random.
        if release.installation().is_none() {
            all.sort_by_cached_key(Identity::of);
        }
        all
    }
}

/// Whether a difference that was `found` is the `intended` one.
fn explains(intended: &Field, found: &Field, role: Role) -> bool {
    intended.steps == found.steps
        && is_same(&intended.new, &found.new)
        && (role == Role::Target || is_same(&intended.old, &found.old))
}

/// Whether a release installs the same chart with the same last file of values.
fn is_twin(release: &Release, named: &Release) -> bool {
    let last_file = |it: &Release| Some(it.installation()?.files().last().cloned());
    release.folder == named.folder && last_file(release) == last_file(named)
}

/// Whether Helm would render the file.
pub(super) fn is_template(file: &Path) -> bool {
    let mut folders = file.ancestors().filter(|one| one.ends_with("templates"));
    folders.any(|folder| folder.with_file_name(CHART).exists())
}

/// An owner without the fields that it passes on to its release; any other object as it is.
fn without_values(object: &Object) -> Value {
    let remove = |value: &mut Value, names: &[&str]| {
        if let Some(fields) = value.as_object_mut() {
            fields.retain(|name, _| !names.contains(&name.as_str()));
        }
    };
    let of_sources = |spec: Option<&mut Value>| {
        for (name, value) in spec.and_then(Value::as_object_mut).into_iter().flatten() {
            match (name.as_str(), value) {
                ("sources", Value::Array(all)) => {
                    for source in all {
                        remove(source, &["helm", "kustomize"]);
                    }
                }
                ("source", one) => remove(one, &["helm", "kustomize"]),
                _ => {}
            }
        }
    };

    let mut value = object.whole();
    match owner_kind(object) {
        None => {}
        Some(APPLICATION) => of_sources(value.get_mut("spec")),
        Some(APPLICATION_SET) => {
            of_sources(value.pointer_mut("/spec/template/spec"));
            remove(&mut value["spec"], &["generators"]);
        }
        Some(HELM_RELEASE) => remove(&mut value["spec"], &["values", "valuesFrom"]),
        Some(_) => remove(
            &mut value["spec"],
            &["patches", "patchesStrategicMerge", "postBuild"],
        ),
    }
    value
}
