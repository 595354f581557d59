//! Compares what one release renders before and after a change.

use std::path::Path;
use std::sync::Arc;

use flyball_api::json::items;
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use super::fields::{Field, Identity, at, is_same};
use super::proof::{Intent, Objection};
use super::release::Release;
use super::version::Version;
use crate::application::SINGLE_SOURCES;
use crate::gitops::{APPLICATION, APPLICATION_SET, HELM_RELEASE, owner_kind};

/// What a release may do.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Role {
    /// It must get exactly the fields.
    Target,
    /// It deploys what the user has named, and so must get them, too. Its objects can have other names.
    Twin,
    /// It builds on what the user has named, and may get them.
    Follower,
    /// It must stay as it is.
    Other,
}

pub(super) struct Comparison<'c> {
    pub old: &'c Arc<Release>,
    pub new: &'c Release,
    pub version: &'c Version<'c>,
    pub role: Role,
    pub fields: Vec<&'c Field>,
    pub intent: &'c Intent<'c>,
}

/// A field that has changed as intended, and its object afterwards.
pub(super) type Followed<'f> = (&'f Field, &'f Value);

impl Comparison<'_> {
    fn is_for(&self, field: &Field, object: &Identity) -> bool {
        match self.role {
            Role::Target => field.object.can_be(object),
            Role::Twin => field.object.kind == object.kind,
            // An overlay may add a prefix and a suffix to names.
            Role::Follower => {
                field.object.kind == object.kind && object.name.contains(&field.object.name)
            }
            Role::Other => false,
        }
    }

    /// Whether a difference that was `found` is the `intended` one.
    fn explains(&self, intended: &Field, found: &Field) -> bool {
        intended.steps == found.steps
            && is_same(&intended.new, &found.new)
            && (self.role == Role::Target || is_same(&intended.old, &found.old))
    }

    fn why_unwanted(&self, title: &str, found: &Field) -> String {
        match self.role {
            Role::Other if self.intent.targets.is_empty() => {
                format!(
                    "{title} uses this file, too; add a patch to your overlay, or name the base to change all"
                )
            }
            Role::Other => format!("{title} uses this file, too"),
            _ => format!(
                "it would also change other fields of {} in {title}: {}",
                found.object.title(),
                found.path()
            ),
        }
    }

    /// Half of a change can do harm: smaller pods need their higher maximum.
    fn missing(&self, title: &str, followed: &[Followed<'_>]) -> Vec<Objection> {
        let is_whole_or_none = self.intent.check.is_some() && !self.intent.targets.is_empty();
        let why = |field: &Field| match self.role {
            Role::Target => Some(format!("{} would not follow in {title}", field.path())),
            Role::Twin => Some(format!("{title} has another value that overrides it")),
            Role::Follower if is_whole_or_none && !followed.is_empty() => Some(format!(
                "{title} would get a part of the change, without {}",
                field.path()
            )),
            Role::Follower | Role::Other => None,
        };

        let missing = self
            .fields
            .iter()
            .filter(|it| !followed.iter().any(|(own, _)| std::ptr::eq(*own, **it)));
        missing
            .filter_map(|it| Some(Objection::about(&it.object, Some(&it.steps), why(it)?)))
            .collect()
    }
}

impl Repository {
    pub(super) fn compare(&self, comparison: &Comparison<'_>) -> Vec<Objection> {
        let Comparison {
            old,
            new,
            role,
            intent,
            ..
        } = *comparison;
        let title = self.title(old);
        let only = |why: String| vec![Objection::new(why)];

        let rendered = match (self.objects(old), self.objects(new)) {
            (Ok(before), Ok(after)) => [before, after],
            (Err(why), _) => {
                return only(format!(
                    "its effect on {title} is unknown: {}",
                    why.without_values()
                ));
            }
            (_, Err(why)) => {
                return only(format!("it would break {title}: {}", why.without_values()));
            }
        };
        let [before, after] = rendered.each_ref().map(|it| self.comparable(old, it));
        if before.len() != after.len()
            || self.links(old).len() != comparison.version.links(new).len()
        {
            return only(format!("{title} would render other objects"));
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
        let mut followed = Vec::new();
        let mut objections = Vec::new();
        for (index, ((before, file), (after, _))) in before
            .iter()
            .zip(&after)
            .enumerate()
            .filter(|(_, (a, b))| a.0 != b.0)
        {
            let object = Identity::of(before);
            let intended: Vec<_> = comparison
                .fields
                .iter()
                .filter(|it| comparison.is_for(it, &object))
                .collect();

            let mut others = Field::between(before, after);
            let own = intended
                .iter()
                .filter(|it| others.iter().any(|found| comparison.explains(it, found)));
            followed.extend(own.map(|it| (**it, after)));
            others.retain(|found| !intended.iter().any(|it| comparison.explains(it, found)));

            // A chart can make random passwords.
            if !others.is_empty() && old.installation().is_some() {
                let again = again.get_or_insert_with(|| {
                    self.comparable(old, &self.objects_again(old).unwrap_or_default())
                });
                let again = again.get(index).map_or(before, |(it, _)| it);
                others.retain(|found| *at(again, &found.steps) == found.old);
            }

            let problem = intent
                .check
                .filter(|_| others.is_empty() && !intended.is_empty())
                .and_then(|it| it(before, after));
            let problem = problem.map(|it| {
                Objection::about(
                    &object,
                    None,
                    format!("it would not be valid in {title}: {it}"),
                )
            });
            let unwanted = others.iter().map(|it| {
                Objection::about(
                    &object,
                    Some(&it.steps),
                    comparison.why_unwanted(&title, it),
                )
            });
            objections.extend(unwanted.chain(problem).map(|it| Objection {
                origin: Path::new(&**file).canonicalize().ok(),
                ..it
            }));
        }

        objections.extend(comparison.missing(&title, &followed));
        if objections.is_empty() && !intent.targets.is_empty() {
            return self.not_applied(comparison, &rendered, &followed);
        }
        objections
    }

    /// Whether an object only carries values to other releases.
    pub(super) fn is_carrier(&self, object: &Object, of_release: &[Object]) -> bool {
        let owners = || {
            self.releases
                .iter()
                .filter_map(|it| Some(&it.owner()?.spec))
        };
        let reads_it = |spec: &Value| {
            let mut references =
                items(&spec["valuesFrom"]).chain(items(&spec["postBuild"]["substituteFrom"]));
            references.any(|it| it["name"] == object.name())
        };
        object.kind == "ConfigMap"
            && of_release
                .iter()
                .map(|it| &it.value["spec"])
                .chain(owners())
                .any(reads_it)
    }

    /// The objects in a fixed order, each with its file, without what only carries values to other releases. Those are compared themselves.
    fn comparable(&self, release: &Release, objects: &[Object]) -> Vec<(Value, Arc<str>)> {
        let others = objects.iter().filter(|it| !self.is_carrier(it, objects));
        let mut all: Vec<_> = others
            .map(|it| (without_values(it), it.file.clone()))
            .collect();

        // kustomize sorts by version, too. Helm keeps the order of its templates, whose names can be random.
        if release.installation().is_none() {
            all.sort_by_cached_key(|(it, _)| Identity::of(it));
        }
        all
    }
}

/// An owner without the fields that it passes on to its release; any other object as it is.
fn without_values(object: &Object) -> Value {
    let remove = |value: &mut Value, names: &[&str]| {
        if let Some(fields) = value.as_object_mut() {
            fields.retain(|name, _| !names.contains(&name.as_str()));
        }
    };
    let of_sources = |spec: Option<&mut Value>| {
        let Some(spec) = spec else {
            return;
        };
        let listed = (0..items(&spec["sources"]).count()).map(|index| format!("/sources/{index}"));
        for pointer in listed.chain(SINGLE_SOURCES.map(str::to_owned)) {
            if let Some(source) = spec.pointer_mut(&pointer) {
                remove(source, &["helm", "kustomize"]);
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
