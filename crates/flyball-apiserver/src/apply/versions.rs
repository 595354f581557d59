//! Objects in the versions that their managers use, and what depends on the kind of an object.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use flyball_manifest::kind::Kind;
use serde_json::Value;

use super::Write;
use super::compare::{Difference, fields_of};
use super::fields::Fields;
use super::managers::{Entry, Managers};
use super::merge::{named, remove};
use super::schema::Type;

/// Fields of metadata that belong to nobody.
const UNRECORDED: [&str; 9] = [
    "name",
    "namespace",
    "creationTimestamp",
    "selfLink",
    "uid",
    "clusterName",
    "generation",
    "managedFields",
    "resourceVersion",
];

/// The fields that are in no entry. Upstream: `NewStripMetaManager`.
pub(super) fn unrecorded() -> &'static Fields {
    static FIELDS: LazyLock<Fields> = LazyLock::new(|| {
        let top = ["apiVersion", "kind", "metadata"].iter();
        let fields = top.fold(Fields::default(), |fields, name| fields.with(&[name]));
        let metadata = UNRECORDED.iter();
        metadata.fold(fields, |fields, name| fields.with(&["metadata", name]))
    });
    &FIELDS
}

/// The fields that a write cannot change: the status of the object itself, and most of the rest for its status. Upstream: the
/// `GetResetFields` of each kind.
pub(super) fn reset(write: Write<'_>) -> Fields {
    let fields = Fields::default();
    match write.subresource {
        "" | "finalize" if write.kind.has_status => fields.with(&["status"]),
        "status" => {
            let fields = fields.with(&["spec"]);
            match &*write.kind.stored {
                "deployments.apps" => fields.with(&["metadata", "labels"]),
                "pods" => fields
                    .with(&["metadata", "deletionTimestamp"])
                    .with(&["metadata", "ownerReferences"]),
                "apiservices.apiregistration.k8s.io"
                | "validatingadmissionpolicies.admissionregistration.k8s.io" => {
                    fields.with(&["metadata"])
                }
                _ if write.kind.custom.is_some() => fields.with(&["metadata"]),
                _ => fields,
            }
        }
        _ => fields,
    }
}

/// The stored object in the version of the request; an empty one if it does not exist yet.
pub(super) fn live<'o>(write: Write<'_>, stored: Option<&'o Value>) -> Cow<'o, Value> {
    match stored {
        Some(stored) => in_version(write.kind, write.version, stored),
        None => Cow::Owned(write.kind.empty(write.version)),
    }
}

/// A stored object in a served version.
pub(super) fn in_version<'o>(kind: &Kind, version: &str, stored: &'o Value) -> Cow<'o, Value> {
    let served = kind.version(version);
    match served.filter(|served| served.codec.is_some() || kind.custom.is_some()) {
        Some(served) => Cow::Owned(kind.encode(served, stored)),
        None => Cow::Borrowed(stored),
    }
}

/// An object in another version; `None` if there is no such version.
fn converted<'o>(kind: &Kind, object: &'o Value, from: &str, to: &str) -> Option<Cow<'o, Value>> {
    if from == to {
        return Some(Cow::Borrowed(object));
    }
    kind.version(to)?;
    if let Some(object) = kind.strategy.convert(object, to) {
        return Some(Cow::Owned(object));
    }
    let stored = kind.decode(kind.version(from)?, object.clone()).ok()?;
    Some(Cow::Owned(in_version(kind, to, &stored).into_owned()))
}

/// The version of a kind in an `apiVersion`; `None` if it is of another group.
pub(super) fn version_of<'v>(kind: &Kind, api_version: &'v str) -> Option<&'v str> {
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    (group == kind.group).then_some(version)
}

/// Two states of an object, and their differences in each version that was asked for.
pub(super) struct Change<'a> {
    write: Write<'a>,
    old: &'a Value,
    new: &'a Value,
    found: BTreeMap<String, Option<Difference>>,
}

impl<'a> Change<'a> {
    /// The states are in the version of the request.
    pub(super) fn new(write: Write<'a>, old: &'a Value, new: &'a Value) -> Self {
        let found = BTreeMap::new();
        Self {
            write,
            old,
            new,
            found,
        }
    }

    /// The differences in a version, without those that the request cannot make; `None` if the version is not served.
    pub(super) fn difference(&mut self, api_version: &str) -> Option<&Difference> {
        if !self.found.contains_key(api_version) {
            let difference = self.compare(api_version);
            self.found.insert(api_version.to_owned(), difference);
        }
        self.found[api_version].as_ref()
    }

    fn compare(&self, api_version: &str) -> Option<Difference> {
        let kind = self.write.kind;
        let from = self.write.version;
        let to = version_of(kind, api_version)?;
        let old = converted(kind, self.old, from, to)?;
        let new = converted(kind, self.new, from, to)?;
        let of = Type::of(kind, to, Some(&old))?;
        Some(Difference::between(of, &old, &new).without(&reset(self.write)))
    }
}

/// `merged` without the fields that its manager has applied before and does not apply any more, unless others have them.
/// The last of `managers` is the new entry of that manager, `last` the one before. Upstream: `prune`.
pub(super) fn prune(write: Write<'_>, merged: Value, managers: &Managers, last: &Entry) -> Value {
    let pruned = || {
        let kind = write.kind;
        let version = version_of(kind, &last.api_version)?;
        let of = Type::of(kind, version, Some(&merged))?;
        let whole = converted(kind, &merged, write.version, version)?.into_owned();
        let gone = remove(of, &whole, &named(Some(of), &last.fields));
        let gone = keep_managed(write, version, &whole, gone, managers)?;
        // What nobody has, or only other writes have set, stays unless this manager has had it.
        let mut removed = named(Some(of), &fields_of(of, &whole));
        removed.remove(&named(Some(of), &fields_of(of, &gone)));
        let removed = removed.common(&named(Some(of), &last.fields));
        let pruned = remove(of, &whole, &removed);
        Some(converted(kind, &pruned, version, write.version)?.into_owned())
    };
    pruned().unwrap_or(merged)
}

/// `pruned` with the fields of `whole` that belong to a manager. Both are in `version`.
fn keep_managed(
    write: Write<'_>,
    version: &str,
    whole: &Value,
    mut pruned: Value,
    managers: &Managers,
) -> Option<Value> {
    let mut by_version: BTreeMap<(bool, &str), Fields> = BTreeMap::new();
    for entry in managers {
        if let Some(of) = version_of(write.kind, &entry.api_version) {
            // The version of the pruned object comes first.
            by_version
                .entry((of != version, of))
                .or_default()
                .add(&entry.fields);
        }
    }

    for ((_, managed_in), managed) in by_version {
        let (Some(merged), Some(rest)) = (
            converted(write.kind, whole, version, managed_in),
            converted(write.kind, &pruned, version, managed_in),
        ) else {
            continue;
        };

        let of = Type::of(write.kind, managed_in, Some(&merged))?;
        let mut removed = named(Some(of), &fields_of(of, &merged));
        let mut kept = named(Some(of), &fields_of(of, &rest));
        kept.add(&named(Some(of), &managed));
        removed.remove(&kept);

        let kept = remove(of, &merged, &removed);
        pruned = converted(write.kind, &kept, managed_in, version)?.into_owned();
    }

    Some(pruned)
}

/// The type of a request's object, as upstream shows it.
pub(super) fn type_of(write: Write<'_>) -> String {
    format!(
        "{}/{}, Kind={}",
        write.kind.group, write.version, write.kind.kind
    )
}

/// The type that a configuration has.
pub(super) fn type_name(config: &Value) -> String {
    let api_version = config["apiVersion"].as_str().unwrap_or_default();
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    format!(
        "{group}/{version}, Kind={}",
        config["kind"].as_str().unwrap_or_default()
    )
}
