//! Finds the place for a change: the key that decides, or else an override that only its release reads. A service gets all of its fields
//! or none, and a refusal names the file, the line, the key and the reason.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use flyball_manifest::change::Change;
use flyball_manifest::objects::Object;
use flyball_manifest::objects::origin::place_to_change;
use serde_json::Value;

use super::Repository;
use super::fields::{Field, Identity, at, plain};
use super::key::{Key, is_defaults};
use super::overrides::Edit;
use super::proof::{Check, Intent};
use super::release::{Release, Source};
use crate::options::Texts;

const ALIASES: &str = "aliases or a list prevent the change there";

/// The change of one object.
#[derive(Debug)]
pub struct Wanted {
    /// The releases that have the object, and that change together. There is at least one.
    pub releases: Vec<Arc<Release>>,
    /// The object as it is rendered, and as it should be.
    pub change: Change,
}

/// Where the changes of a service have gone.
#[derive(Debug, Default)]
pub struct Placed {
    /// Those that the files did not have yet.
    pub fields: Vec<PlacedField>,
    /// The releases that were rendered before and after.
    pub compared: BTreeSet<String>,
}

/// Where one field has gone.
#[derive(Debug)]
pub struct PlacedField {
    /// Such as `spec.maxReplicas`.
    pub path: String,
    /// Null if it was missing.
    pub old: Value,
    /// Its value now.
    pub new: Value,
    /// From the root of the repository, as in a pull request.
    pub file: String,
    /// Such as `autoscaling.maxReplicas`.
    pub key: String,
}

/// The search for the places of some fields in the same releases.
struct Search<'s> {
    repository: &'s Repository,
    targets: &'s [Arc<Release>],
    /// The texts with the fields that are `done`, which are proven.
    texts: Texts,
    done: Vec<Field>,
    placed: Vec<PlacedField>,
}

impl Repository {
    /// Puts all changes of a service into the texts, or none. The error says why not, and where a person would have to look.
    pub fn place(&mut self, wanted: &[Wanted], check: Check<'_>) -> Result<Placed, String> {
        let texts = self.texts.clone();
        let releases = self.releases.clone();

        let mut placed = Placed::default();
        let mut groups = wanted.chunk_by(|a, b| a.releases[0].id == b.releases[0].id);
        let result = groups.try_for_each(|group| self.place_group(group, check, &mut placed));
        if result.is_err() {
            self.texts = texts;
            self.releases = releases;
        }
        result.map(|()| placed)
    }

    fn place_group(
        &mut self,
        group: &[Wanted],
        check: Check<'_>,
        placed: &mut Placed,
    ) -> Result<(), String> {
        let targets = group[0].releases.iter();
        let targets: Vec<_> = targets
            .filter_map(|it| self.follow(it, &self.texts))
            .collect();
        let release = targets.first().ok_or("its release no longer exists")?;

        let fields_of = |it: &Wanted| Field::between(&it.change.old, &it.change.new);
        if let Err(why) = self.objects(release, &self.texts) {
            let all: Vec<_> = group.iter().flat_map(fields_of).collect();
            return Err(self.proposal(release, &all, &why.without_values()));
        }

        let mut fields = Vec::new();
        for wanted @ Wanted { change, .. } in group {
            let mut own = fields_of(wanted);
            let rendered = self.object(release, &Identity::of(&change.old))?.whole();
            own.retain(|field| !field.is_in(&rendered));
            for field in &mut own {
                field.old = at(&rendered, &field.steps).clone();
            }
            fields.append(&mut own);
        }
        if fields.is_empty() {
            return Ok(());
        }

        let mut search = Search {
            repository: self,
            targets: &targets,
            texts: self.texts.clone(),
            done: Vec::new(),
            placed: Vec::new(),
        };
        search.run(&fields)?;

        // Only the whole change has to be valid: the minimum may be above the old maximum.
        let Search {
            texts,
            placed: mut found,
            ..
        } = search;
        let intent = Intent {
            targets: &targets,
            fields: &fields,
            check,
        };
        let compared = self
            .prove(&texts, &intent)
            .map_err(|all| all[0].why.clone())?;

        placed.compared.extend(compared);
        placed.fields.append(&mut found);
        self.accept(texts);
        Ok(())
    }

    /// The only such object of a release.
    pub(super) fn object(&self, release: &Release, identity: &Identity) -> Result<Object, String> {
        let objects = self
            .objects(release, &self.texts)
            .map_err(|it| it.without_values())?;
        let found = objects.iter().filter(|it| it.kind == identity.kind);
        let found: Vec<_> = found
            .filter(|it| Identity::of(&it.whole()).can_be(identity))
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

    /// What to say about a release that can't be rendered.
    fn proposal(&self, release: &Arc<Release>, fields: &[Field], why: &str) -> String {
        let proposals = fields.iter().map(|field| {
            let keys = self.likely_keys(release, field);
            let keys: Vec<_> = keys.iter().take(3).map(|it| self.describe(it)).collect();
            if keys.is_empty() {
                format!(
                    "{}, for which no key was found, to {}",
                    field.path(),
                    plain(&field.new)
                )
            } else {
                format!("{} to {}", keys.join(" or "), plain(&field.new))
            }
        });
        let proposals = proposals.collect::<Vec<_>>().join("; ");
        format!(
            "{} can't be rendered: {why}. An unproven proposal: set {proposals}",
            self.title(release)
        )
    }

    fn describe(&self, key: &Key) -> String {
        format!("{} in {}", key.name, self.line_of(key))
    }

    fn line_of(&self, key: &Key) -> String {
        format!("{}:{}", self.name(&key.token.file), key.line)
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

impl Search<'_> {
    fn run(&mut self, fields: &[Field]) -> Result<(), String> {
        let repository = self.repository;
        let release = &self.targets[0];
        let keys = repository.keys(release, fields);
        let mut reasons = vec![None; fields.len()];

        if let Some(doubt) = self.targets.iter().find_map(|it| it.doubt.clone()) {
            return Err(self.refusal(&fields[0], keys[0].as_ref(), Some(doubt)));
        }

        let mut usable = Vec::new();
        for (index, key) in keys.iter().enumerate() {
            let Some(key) = key else {
                continue;
            };
            reasons[index] = repository.why_kept(release, key);
            if reasons[index].is_none() && !fields[index].new.is_null() {
                usable.push((index, key));
            }
        }

        // One key can decide two fields, so all are tried together first.
        let mut chosen = usable.clone();
        if self.try_keys(fields, &chosen).is_err() {
            chosen.clear();
            for (index, key) in &usable {
                let sharing = usable.iter().filter(|(_, it)| it.token == key.token);
                let more: Vec<_> = chosen.iter().chain(sharing).copied().collect();
                match self.try_keys(fields, &more) {
                    Ok(()) => chosen = more,
                    Err(why) => reasons[*index] = Some(why),
                }
            }
        }

        let mut open = Vec::new();
        for (index, field) in fields.iter().enumerate() {
            match chosen.iter().find(|(at, _)| *at == index) {
                Some((_, key)) => self.record(field, &key.token.file, key.name.clone()),
                None => open.push(index),
            }
        }

        // A chart gets each value on its own, and an object one patch.
        let has_chart = release.installation().is_some();
        for group in open.chunk_by(|a, b| !has_chart && fields[*a].object == fields[*b].object) {
            let own: Vec<_> = group.iter().map(|index| fields[*index].clone()).collect();
            let key = keys[group[0]].as_ref();
            let edits = if has_chart {
                let current = repository.follow(release, &self.texts);
                let current = current.as_ref().unwrap_or(release);
                repository.overrides(current, &own[0], key, &self.texts)
            } else {
                let rendered = repository.object(release, &own[0].object)?.whole();
                repository.patches(release, &rendered, &own, &self.texts)
            };

            if let Err(why) = self.try_edits(&own, edits) {
                let why = match (reasons[group[0]].take(), why.last()) {
                    (Some(reason), Some(last)) if *last != reason => {
                        Some(format!("{reason}; with an override, {last}"))
                    }
                    (reason, _) => reason.or_else(|| why.into_iter().next().filter(|_| !has_chart)),
                };
                return Err(self.refusal(&own[0], key, why));
            }
        }
        Ok(())
    }

    /// Goes on with the texts in which these keys have their fields' values, if that can be proven.
    fn try_keys(&mut self, fields: &[Field], keys: &[(usize, &Key)]) -> Result<(), String> {
        if keys.is_empty() {
            return Ok(());
        }
        let numbers = keys
            .iter()
            .map(|(at, key)| (&key.token, key.token.spelling(&fields[*at].new)));
        let texts = self.repository.with_numbers(numbers.collect());
        self.try_texts(
            texts,
            keys.iter().map(|(at, _)| fields[*at].clone()).collect(),
        )
    }

    /// Goes on with the first edit that can be proven. The error has the objection to each one.
    fn try_edits(&mut self, fields: &[Field], edits: Vec<Edit>) -> Result<(), Vec<String>> {
        let mut objections = Vec::new();
        for Edit { file, text, key } in edits {
            let mut texts = self.texts.clone();
            texts.insert(file.clone(), text);

            match self.try_texts(texts, [&self.done[..], fields].concat()) {
                Ok(()) => {
                    for field in fields {
                        self.record(field, &file, key.clone().unwrap_or_else(|| field.path()));
                    }
                    return Ok(());
                }
                Err(why) => objections.push(why),
            }
        }
        Err(objections)
    }

    fn try_texts(&mut self, texts: Texts, fields: Vec<Field>) -> Result<(), String> {
        let intent = Intent {
            targets: self.targets,
            fields: &fields,
            check: &|_, _| None,
        };
        let proof = self.repository.prove(&texts, &intent);
        proof.map_err(|all| all[0].why.clone())?;

        self.texts = texts;
        self.done = fields;
        Ok(())
    }

    fn record(&mut self, field: &Field, file: &Path, key: String) {
        let file = file
            .strip_prefix(&self.repository.tree.root)
            .unwrap_or(file);
        self.placed.push(PlacedField {
            path: field.path(),
            old: field.old.clone(),
            new: field.new.clone(),
            file: file.display().to_string(),
            key,
        });
    }

    fn refusal(&self, field: &Field, key: Option<&Key>, why: Option<String>) -> String {
        let repository = self.repository;
        let path = field.path();
        if let Some(key) = key {
            let why = why.as_deref().unwrap_or(ALIASES);
            let place = if key.name == path {
                repository.line_of(key)
            } else {
                repository.describe(key)
            };
            return format!("{path} comes from {place}, but {why}");
        }

        let object = repository.object(&self.targets[0], &field.object).ok();
        let place = object
            .as_ref()
            .map_or_default(|it| place_to_change(it, &path));
        // The copy of a chart from elsewhere is gone when the user reads this.
        let place = match (&self.targets[0].source, place.rsplit_once("/templates/")) {
            (Source::OutsideChart(address, _), Some((_, file))) => {
                format!("{file} of the chart {}", address.name())
            }
            _ => place,
        };
        match why {
            None if object.is_some_and(|it| it.is_of_template()) => {
                format!("no value sets {path} alone: change it in the template {place}")
            }
            why => format!(
                "{path} belongs in {place}, but {}",
                why.as_deref().unwrap_or(ALIASES)
            ),
        }
    }
}
