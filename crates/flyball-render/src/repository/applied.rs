//! Whether Argo CD or Flux would apply what a release renders differently. What they leave out is no part of the deployed change.
//!
//! Source: fluxcd/kustomize-controller `docs/spec/v1/kustomizations.md`; argoproj/argo-cd `docs/user-guide/sync-options.md`, and
//! `docs/operator-manual/applicationset/Controlling-Resource-Modification.md`.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::json::{items, text};
use flyball_api::selector::Selector;
use flyball_manifest::objects::Object;
use regex::Regex;
use serde_json::{Value, json};

use super::Repository;
use super::comparison::{Comparison, Followed};
use super::fields::{Field, Identity};
use super::ignored_paths::{entry_covers, pointer_covers};
use super::links::Owner;
use super::proof::Objection;
use super::release::Release;
use crate::argo::{BUILT_IN, RESPECT, has_option, ignored_differences};
use crate::gitops::{APPLICATION, APPLICATION_SET, HELM_RELEASE, KUSTOMIZATION, owner_kind};

/// The field managers that only write the replicas of a workload.
const SCALERS: [&str; 3] = [BUILT_IN, "flyball", "keda-operator"];
/// The labels and annotations, with their values, with which Flux creates an object at most once.
const LEFT_ALONE: [(&str, &str); 3] = [
    ("kustomize.toolkit.fluxcd.io/ssa", "IfNotPresent"),
    ("kustomize.toolkit.fluxcd.io/ssa", "Ignore"),
    ("kustomize.toolkit.fluxcd.io/reconcile", "disabled"),
];

/// Why an owner does not apply a field, as the end of a sentence about that owner.
pub(super) struct Gap {
    pub why: String,
    /// Whether it applies the field after all if another change starts a sync.
    pub comes_with_others: bool,
}

impl Repository {
    /// For a release that has no other objection, and that has `rendered` these objects before and after.
    pub(super) fn not_applied(
        &self,
        comparison: &Comparison<'_>,
        rendered: &[Arc<Vec<Object>>; 2],
        followed: &[Followed<'_>],
    ) -> Vec<Objection> {
        let Comparison {
            old,
            new,
            version,
            intent,
            ..
        } = *comparison;
        let Some(owner) = new.owner() else {
            return Vec::new();
        };
        let title = self.title(old);
        let objection = |(field, object): &Followed<'_>, why: &str| {
            let (path, object) = (field.path(), Identity::of(object));
            let why = format!(
                "{title} would not apply {path} of {}, because {why}",
                object.title()
            );
            Objection::about(&object, Some(&field.steps), why)
        };

        let carried = self.carried(rendered);
        let carried: Vec<_> = carried
            .iter()
            .map(|(field, object)| (field, object))
            .collect();
        if followed.is_empty() && carried.is_empty() {
            return Vec::new();
        }
        if !old.packaged.is_disjoint(&version.edited) {
            return vec![Objection::new(format!(
                "{title} only reads that file again for a new version in Chart.yaml, because its reconcileStrategy is not Revision"
            ))];
        }
        if let Some(why) = why_set_keeps(old, new) {
            return vec![Objection::new(format!(
                "the ApplicationSet of {title} would not update it, because {why}"
            ))];
        }

        let gaps: Vec<_> = followed
            .iter()
            .map(|(field, object)| gap(owner, object, &field.steps))
            .collect();
        let starts_no_sync = intent.check.is_some() && gaps.iter().all(Option::is_some);
        let own = followed.iter().zip(gaps).filter_map(|(it, gap)| {
            let gap = gap.filter(|gap| !gap.comes_with_others || starts_no_sync)?;
            Some(objection(it, &gap.why))
        });
        // The rest of the change does not start a sync of this owner.
        let of_carriers = carried
            .iter()
            .filter_map(|it| Some(objection(it, &gap(owner, it.1, &it.0.steps)?.why)));
        own.chain(of_carriers).collect()
    }

    /// The changed fields of the objects that carry values to other releases, each with its object.
    fn carried(&self, [before, after]: &[Arc<Vec<Object>>; 2]) -> Vec<(Field, Value)> {
        let carriers = |all: &[Object]| -> BTreeMap<_, _> {
            let own = all
                .iter()
                .filter(|it| owner_kind(it).is_some() || self.is_carrier(it, all));
            own.map(Object::whole)
                .map(|it| (Identity::of(&it), it))
                .collect()
        };

        let before = carriers(before);
        let changed = carriers(after).into_iter().flat_map(|(identity, new)| {
            let fields = before
                .get(&identity)
                .map_or_default(|old| Field::between(old, &new));
            fields.into_iter().map(move |field| (field, new.clone()))
        });
        changed.collect()
    }
}

/// `None` if the owner applies the field at these steps of an object.
pub(super) fn gap(owner: &Owner, object: &Value, steps: &[String]) -> Option<Gap> {
    let why = match owner.kind {
        APPLICATION | APPLICATION_SET => return gap_of_argo_cd(&owner.spec, object, steps),
        KUSTOMIZATION | HELM_RELEASE if owner.spec["suspend"] == true => {
            "it is suspended".to_owned()
        }
        KUSTOMIZATION => why_flux_skips(&owner.spec, object, steps)?,
        _ => return None,
    };
    Some(Gap {
        why,
        comes_with_others: false,
    })
}

fn gap_of_argo_cd(spec: &Value, object: &Value, steps: &[String]) -> Option<Gap> {
    if object["metadata"]["annotations"]["argocd.argoproj.io/hook"] == "Skip" {
        return Some(Gap {
            why: "that object has the hook Skip".to_owned(),
            comes_with_others: false,
        });
    }

    let entries = ignored_differences(spec, object);
    let mut managers = entries
        .iter()
        .flat_map(|it| items(&it["managedFieldsManagers"]))
        .map(text);
    let why = if entries.iter().any(|it| entry_covers(it, steps)) {
        "its ignoreDifferences, or the object's annotation argocd.argoproj.io/ignore-differences, cover that field".to_owned()
    } else {
        let manager = managers.find(|it| !SCALERS.contains(it))?;
        format!(
            "its ignoreDifferences cover all that the field manager {manager} has written, which may include that field"
        )
    };

    // Without these options, an ignored difference only starts no sync.
    let comes_with_others =
        !has_option(spec, RESPECT) && !has_option(spec, "ApplyOutOfSyncOnly=true");
    Some(Gap {
        why,
        comes_with_others,
    })
}

fn why_flux_skips(spec: &Value, object: &Value, steps: &[String]) -> Option<String> {
    let places = [&object["metadata"], &spec["commonMetadata"]];
    let maps = || {
        places
            .iter()
            .flat_map(|it| [&it["labels"], &it["annotations"]])
    };
    let mark = LEFT_ALONE
        .iter()
        .find(|(key, value)| maps().any(|it| text(&it[key]).eq_ignore_ascii_case(value)));
    if let Some((key, value)) = mark {
        return Some(format!("that object has {key}: {value}"));
    }

    let mut rules = items(&spec["ignore"]).filter(|rule| selects(&rule["target"], object));
    rules
        .any(|rule| items(&rule["paths"]).any(|it| pointer_covers(text(it), steps)))
        .then(|| "its spec.ignore covers that field".to_owned())
}

/// Whether a selector of kustomize chooses an object. What can't be understood of it chooses all.
fn selects(target: &Value, object: &Value) -> bool {
    let metadata = &object["metadata"];
    let (group, _) = text(&object["apiVersion"])
        .split_once('/')
        .unwrap_or_default();
    let names = [
        ("group", group),
        ("kind", text(&object["kind"])),
        ("name", text(&metadata["name"])),
        ("namespace", text(&metadata["namespace"])),
    ];

    let has_name = |(field, own): &(&str, &str)| {
        let pattern = target[field].as_str().filter(|it| !it.is_empty());
        pattern
            .is_none_or(|it| Regex::new(&format!("^(?:{it})$")).map_or(true, |it| it.is_match(own)))
    };
    let has_keys = |(field, map): &(&str, &str)| {
        let selector = Selector::parse(text(&target[field]));
        selector.map_or(true, |it| {
            it.matches_with(|key| metadata[map][key].as_str())
        })
    };
    names.iter().all(has_name)
        && [
            ("labelSelector", "labels"),
            ("annotationSelector", "annotations"),
        ]
        .iter()
        .all(has_keys)
}

/// Why an ApplicationSet does not pass a change of its template or its generators on to an Application that exists.
fn why_set_keeps(old: &Release, new: &Release) -> Option<String> {
    let set = new
        .link
        .as_ref()?
        .object()
        .filter(|it| it.kind == APPLICATION_SET)?;
    let spec = &set.value["spec"];
    let (old, new) = (old.owner()?, new.owner()?);
    let fields = Field::between(&json!({"spec": old.spec}), &json!({"spec": new.spec}));

    let policy = text(&spec["syncPolicy"]["applicationsSync"]);
    if !fields.is_empty() && ["create-only", "create-delete"].contains(&policy) {
        return Some(format!("its applicationsSync is {policy}"));
    }

    let mut entries = items(&spec["ignoreApplicationDifferences"])
        .filter(|it| ["", &new.name].contains(&text(&it["name"])));
    entries
        .any(|entry| fields.iter().any(|it| entry_covers(entry, &it.steps)))
        .then(|| "its ignoreApplicationDifferences cover that value".to_owned())
}
