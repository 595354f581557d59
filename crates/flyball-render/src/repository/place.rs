//! Finds the place for a change: the key that decides, or else an override that only its release reads. A service gets all of its fields
//! or none.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_manifest::change::Change;
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use super::edits::Edit;
use super::fields::{Field, Identity, amount, at, is_same, plain};
use super::key::Key;
use super::proof::{Check, Target};
use super::refusal::ALIASES;
use super::release::Release;
use super::search::{Alternative, Search, Step, Wish};
use crate::chart::is_defaults;

/// The change of one object.
#[derive(Debug)]
pub struct Wanted {
    /// The releases that have the object, and that change together. There is at least one.
    pub releases: Vec<Arc<Release>>,
    /// The object as it is rendered, and as it should be.
    pub change: Change,
}

/// Where the changes of some services have gone.
#[derive(Debug, Default)]
pub struct Placed {
    /// For each service, the fields that the files did not have yet. The error says why it gets none, and where a person would have to look.
    pub services: Vec<Result<Vec<PlacedField>, String>>,
    /// The fields because of which services get no change.
    pub unplaced: Vec<Unplaced>,
    /// The files with all these fields.
    pub files: Vec<ChangedFile>,
    /// The releases that were rendered before and after.
    pub compared: BTreeSet<String>,
    /// The files with an owner or a kustomization that can't be parsed. Nothing that they name is changed.
    pub unparsed: BTreeSet<String>,
}

/// Where one field has gone.
#[derive(Debug)]
pub struct PlacedField {
    /// Such as `spec.maxReplicas`.
    pub path: String,
    /// The name of the container that has it, if one does.
    pub container: Option<String>,
    /// Null if it was missing.
    pub old: Value,
    /// Its value now.
    pub new: Value,
    /// From the root of the repository, as in a pull request.
    pub file: String,
    /// Such as `autoscaling.maxReplicas`.
    pub key: String,
}

/// A field that has no place.
#[derive(Debug)]
pub struct Unplaced {
    /// The position of its service.
    pub service: usize,
    /// Such as `spec.maxReplicas`.
    pub path: String,
    /// The name of the container that has it, if one does.
    pub container: Option<String>,
    /// If other fields come from the same key and all should fall, the highest of their new values.
    pub shared: Option<Value>,
}

/// A file with changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangedFile {
    /// As the user would write it.
    pub path: PathBuf,
    /// Its text when it was read; empty for a new file.
    pub old: String,
    /// Its text with the changes.
    pub new: String,
}

/// What is known about the wishes of all services, each by its position.
struct Wishes {
    all: Vec<Wish>,
    /// The keys that decide them today.
    keys: Vec<Option<Key>>,
    /// Why those keys stay.
    reasons: Vec<Option<String>>,
    /// Why a service gets no change, by the position of the service.
    refusals: BTreeMap<usize, String>,
}

impl Wishes {
    /// The positions of those whose service is not refused.
    fn open(&self) -> impl Iterator<Item = usize> {
        (0..self.all.len()).filter(|at| !self.refusals.contains_key(&self.all[*at].service))
    }

    /// The fields of the `failed` steps. One that may get a place once the others of its key want the same value is left out.
    fn unplaced(&self, failed: &[Step]) -> Vec<Unplaced> {
        let failed: Vec<_> = failed
            .iter()
            .flat_map(|step| step.wishes.iter().copied())
            .collect();
        let place = |at: usize| self.keys[at].as_ref().map(|key| key.token.place());
        let number = |value: &Value| amount(&plain(value));

        let of_wish = |at: &usize| {
            let Wish {
                service,
                field,
                container,
                ..
            } = &self.all[*at];
            let group = failed
                .iter()
                .filter(|other| place(**other).is_some() && place(**other) == place(*at));
            let wanted = group.map(|other| &self.all[*other].field.new);

            let is_disputed = wanted.clone().any(|new| !is_same(new, &field.new));
            let highest = wanted.max_by_key(|new| number(new));
            let shared =
                highest.filter(|highest| is_disputed && number(highest) < number(&field.old));
            shared
                .is_none_or(|highest| !is_same(highest, &field.new))
                .then(|| Unplaced {
                    service: *service,
                    path: field.path(),
                    container: container.clone(),
                    shared: shared.cloned(),
                })
        };
        failed.iter().filter_map(of_wish).collect()
    }

    fn refuse(&mut self, wish: usize, why: String) {
        let known = self.refusals.entry(self.all[wish].service);
        known
            .and_modify(|it| it.extend([". Also, ", &why]))
            .or_insert(why);
    }
}

impl Repository {
    /// The texts of the files with the changes of these services. A service that is an error already stays one.
    pub fn place(&self, services: &[Result<Vec<Wanted>, String>], check: Check<'_>) -> Placed {
        let mut wishes = self.wishes(services);

        let mut search = Search::new(self, &wishes.all, None);
        for mut step in search.settle(steps_of_keys(&wishes)) {
            let why = step.objections.pop();
            for wish in step.wishes {
                wishes.reasons[wish].clone_from(&why);
            }
        }

        let failed = search.settle(self.steps_of_overrides(&wishes, &search.proven));
        let steps = search.proven;
        let unplaced = wishes.unplaced(&failed);
        for Step {
            wishes: own,
            objections,
            ..
        } in failed
        {
            let first = own[0];
            let why = self.why_no_place(
                &wishes.all[first],
                wishes.keys[first].as_ref(),
                wishes.reasons[first].take(),
                objections,
            );
            wishes.refuse(first, why);
        }

        // Only the whole change of a service has to be valid: the minimum may be above the old maximum.
        let mut whole = Search::new(self, &wishes.all, Some(check));
        let failed = whole.settle(steps_of_services(&wishes, &steps));
        let edits: Vec<_> = whole.proven.iter().flat_map(Step::edits).collect();
        let texts = self.with_edits(&edits).unwrap_or_default();
        let compared = whole.compared.into_iter().collect();
        for mut step in failed {
            let why = step.objections.pop().unwrap_or_else(|| ALIASES.to_owned());
            wishes.refuse(step.wishes[0], why);
        }

        let files = texts.iter().map(|(file, new)| ChangedFile {
            path: self.name(file).into(),
            old: self.options.text(file).to_string(),
            new: new.to_string(),
        });
        Placed {
            services: self.outcomes(services.len(), &wishes, &steps),
            unplaced,
            files: files.filter(|it| it.old != it.new).collect(),
            compared,
            unparsed: self.unparsed(),
        }
    }

    fn wishes(&self, services: &[Result<Vec<Wanted>, String>]) -> Wishes {
        let mut all = Vec::new();
        let mut refusals = BTreeMap::new();
        for (service, wanted) in services.iter().enumerate() {
            let own = wanted.as_ref().map_err(String::clone);
            match own.and_then(|it| self.wishes_of(service, it)) {
                Ok(own) => all.extend(own),
                Err(why) => drop(refusals.insert(service, why)),
            }
        }

        let of_wish = |wish: &Wish| Target {
            release: wish.releases[0].clone(),
            fields: vec![wish.field.clone()],
        };
        let keys = self
            .keys(&all.iter().map(of_wish).collect::<Vec<_>>())
            .concat();
        let reasons = all
            .iter()
            .zip(&keys)
            .map(|(wish, key)| self.why_kept(&wish.releases[0], key.as_ref()?));
        let reasons = reasons.collect();

        for (wish, key) in all.iter().zip(&keys) {
            if let Some(doubt) = wish.releases.iter().find_map(|it| it.doubt.clone()) {
                refusals
                    .entry(wish.service)
                    .or_insert_with(|| self.refusal(wish, key.as_ref(), Some(doubt)));
            }
        }
        Wishes {
            all,
            keys,
            reasons,
            refusals,
        }
    }

    /// The fields that the files of a service don't have yet.
    fn wishes_of(&self, service: usize, wanted: &[Wanted]) -> Result<Vec<Wish>, String> {
        let fields_of = |it: &Wanted| Field::between(&it.change.old, &it.change.new);
        let mut wishes = Vec::new();

        for one @ Wanted { releases, change } in wanted {
            let release = &releases[0];
            if let Err(why) = self.objects(release) {
                let own = wanted.iter().filter(|it| it.releases[0].id == release.id);
                let fields: Vec<_> = own.flat_map(fields_of).collect();
                return Err(self.proposal(release, &fields, &why.without_values()));
            }

            let rendered = self.object(release, &Identity::of(&change.old))?.whole();
            for field in fields_of(one).into_iter().filter(|it| !it.is_in(&rendered)) {
                if !is_same(at(&rendered, &field.steps), &field.old) {
                    return Err(format!(
                        "{} has changed since it was read; run the command again",
                        field.path()
                    ));
                }
                wishes.push(Wish {
                    service,
                    releases: releases.clone(),
                    container: field.container_in(&rendered).map(str::to_owned),
                    field,
                });
            }
        }
        Ok(wishes)
    }

    /// For the wishes that are in no `proven` step. A chart gets each value on its own, and an object one patch.
    fn steps_of_overrides(&self, wishes: &Wishes, proven: &[Step]) -> Vec<Step> {
        let done: BTreeSet<_> = proven.iter().flat_map(|it| &it.wishes).collect();
        let open: Vec<_> = wishes.open().filter(|it| !done.contains(it)).collect();
        let is_one_patch = |a: &usize, b: &usize| {
            let [a, b] = [a, b].map(|it| &wishes.all[*it]);
            a.releases[0].installation().is_none()
                && a.service == b.service
                && a.field.object == b.field.object
        };

        let step = |group: &[usize]| {
            let Wish {
                releases, field, ..
            } = &wishes.all[group[0]];
            let release = &releases[0];
            let edits: Vec<_> = if release.installation().is_some() {
                let all = self.overrides(&wishes.all[group[0]], wishes.keys[group[0]].as_ref());
                all.into_iter()
                    .map(|(edit, key)| (edit, Some(key)))
                    .collect()
            } else {
                let fields: Vec<_> = group
                    .iter()
                    .map(|it| wishes.all[*it].field.clone())
                    .collect();
                let rendered = self
                    .object(release, &field.object)
                    .map_or_default(|it| it.whole());
                let all = self.patches(release, &rendered, &fields);
                all.into_iter().map(|edit| (edit, None)).collect()
            };

            let alternatives = edits.into_iter().map(|(edit, key)| Alternative {
                edits: vec![edit],
                key,
            });
            Step::new(group.to_vec(), alternatives)
        };
        open.chunk_by(is_one_patch).map(step).collect()
    }

    fn outcomes(
        &self,
        services: usize,
        wishes: &Wishes,
        steps: &[Step],
    ) -> Vec<Result<Vec<PlacedField>, String>> {
        let mut all: Vec<_> = (0..services)
            .map(|at| {
                wishes
                    .refusals
                    .get(&at)
                    .cloned()
                    .map_or(Ok(Vec::new()), Err)
            })
            .collect();
        let by_wish: BTreeMap<_, _> = steps
            .iter()
            .flat_map(|step| step.wishes.iter().map(move |it| (*it, step)))
            .collect();

        for (at, step) in by_wish {
            let Wish {
                service,
                field,
                container,
                ..
            } = &wishes.all[at];
            if let (Ok(fields), Some(Alternative { edits, key })) =
                (&mut all[*service], step.alternatives.front())
            {
                let file = edits[0].file();
                fields.push(PlacedField {
                    path: field.path(),
                    container: container.clone(),
                    old: field.old.clone(),
                    new: field.new.clone(),
                    file: file
                        .strip_prefix(&self.tree.root)
                        .unwrap_or(file)
                        .display()
                        .to_string(),
                    key: key.clone().unwrap_or_else(|| field.path()),
                });
            }
        }
        all
    }

    /// The only such object of a release.
    pub(super) fn object(&self, release: &Release, identity: &Identity) -> Result<Object, String> {
        let objects = self.objects(release).map_err(|it| it.without_values())?;
        let found: Vec<_> = objects
            .iter()
            .filter(|it| identity.can_be_that_of(it))
            .collect();

        let [title, name] = [self.title(release), identity.title()];
        match found[..] {
            [one] => Ok(one.clone()),
            [] => Err(format!("{title} has no {name}")),
            [a, b, ..] => Err(format!(
                "{name} is in both {} and {}",
                a.location(""),
                b.location("")
            )),
        }
    }

    /// Why a key must stay, even if its change could be proven.
    fn why_kept(&self, release: &Release, key: &Key) -> Option<String> {
        let file = &key.token.file;
        if is_defaults(file) && !self.is_for_owners(release, file) {
            return Some(
                "that is a default of the chart, which other installations can use".to_owned(),
            );
        }

        let installation = release.installation()?;
        if let Some(what) = installation.unknown_from(key.layer.unwrap_or(0)) {
            return Some(format!(
                "{what} is not in the repository, and can override it"
            ));
        }
        // Without its owner, the repository does not show who else is installed with the earlier files.
        let is_earlier = release.parent.is_none() && installation.files().last() != Some(file);
        is_earlier.then(|| "other installations can use that file".to_owned())
    }

    /// Whether these are the values of a chart that renders the release's owners, and that nothing else installs.
    fn is_for_owners(&self, release: &Release, file: &Path) -> bool {
        let mut above = release.chain().skip(1);
        above.any(|it| it.folder.as_deref() == file.parent() && self.may_change_defaults(it))
    }
}

/// One for each key that may change. It can decide several fields.
fn steps_of_keys(wishes: &Wishes) -> Vec<Step> {
    let mut steps = Vec::<Step>::new();
    let mut positions = BTreeMap::new();

    for at in wishes.open() {
        let new = &wishes.all[at].field.new;
        let Some(key) = wishes.keys[at]
            .as_ref()
            .filter(|_| wishes.reasons[at].is_none() && !new.is_null())
        else {
            continue;
        };

        let number = key.token.spelling(new);
        let position = *positions
            .entry((key.token.place(), number.clone()))
            .or_insert(steps.len());
        if position == steps.len() {
            let edits = vec![Edit::Number(key.token.clone(), number)];
            let key = Some(key.name.clone());
            steps.push(Step::new(Vec::new(), [Alternative { edits, key }]));
        }
        steps[position].wishes.push(at);
    }
    steps
}

/// One for each service that is not refused, with all of its edits.
fn steps_of_services(wishes: &Wishes, steps: &[Step]) -> Vec<Step> {
    let mut by_service = BTreeMap::<_, (Vec<_>, Vec<_>)>::new();
    for step in steps {
        for (index, at) in step.wishes.iter().enumerate() {
            let service = wishes.all[*at].service;
            let (own, edits) = by_service.entry(service).or_default();
            own.push(*at);
            if !step.wishes[..index]
                .iter()
                .any(|it| wishes.all[*it].service == service)
            {
                edits.extend_from_slice(step.edits());
            }
        }
    }

    by_service.retain(|service, _| !wishes.refusals.contains_key(service));
    let all = by_service.into_values();
    all.map(|(own, edits)| Step::new(own, [Alternative { edits, key: None }]))
        .collect()
}
