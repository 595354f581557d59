//! Who has set the replicas of an object, as the record of its Scale and back. The subresource `scale` is written and applied
//! like an object of its own. Source: apimachinery `managedfields/scalehandler.go`.

use std::sync::LazyLock;

use flyball_api::time::UnixMs;
use flyball_manifest::kind::{Kind, Strategy};
use serde_json::Value;

use super::Write;
use super::fields::Fields;
use super::managers::{self, Entry, Managers};
use super::versions::version_of;

/// The path of the replicas in a Scale.
const IN_SCALE: [&str; 2] = ["spec", "replicas"];

/// The kind of every Scale. It has no rules of its own.
static SCALE: LazyLock<Kind> = LazyLock::new(|| Kind::new("autoscaling", "v1", "Scale", Plain));

#[derive(Debug)]
struct Plain;

impl Strategy for Plain {}

/// A write of a Scale by this manager.
pub(crate) fn write(manager: &str, now_ms: UnixMs) -> Write<'_> {
    Write {
        kind: &SCALE,
        version: "v1",
        subresource: "scale",
        manager,
        now_ms,
    }
}

/// The `managedFields` of an object's Scale: only the entries with the replicas.
pub(crate) fn of_scale(kind: &Kind, object: &Value) -> Value {
    let mut entries = managers::read(object).unwrap_or_default();
    entries.retain_mut(|entry| {
        let has_replicas = replicas(kind, entry).is_some_and(|field| has(entry, &field));
        entry.api_version = SCALE.stored_api_version.to_string();
        entry.fields = Fields::default().with(&IN_SCALE);
        has_replicas
    });
    managers::write(entries)
}

/// The `managedFields` of an object whose Scale was written in `version` of the object's kind.
pub(crate) fn of_object(kind: &Kind, version: &str, object: &Value, scale: &Value) -> Value {
    let mut of_scale = managers::read(scale).unwrap_or_default();
    of_scale.retain(|entry| has(entry, &Fields::default().with(&IN_SCALE)));

    let mut entries = Managers::new();
    for mut entry in managers::read(object).unwrap_or_default() {
        let Some(field) = replicas(kind, &entry) else {
            continue;
        };
        if has(&entry, &field) {
            match of_scale.iter().position(|one| one.is_of(&entry)) {
                Some(kept) => _ = of_scale.remove(kept),
                None => entry.fields.remove(&field),
            }
        }
        if !entry.fields.is_empty() {
            entries.push(entry);
        }
    }

    for mut entry in of_scale {
        entry.api_version = kind.api_version(version);
        entry.fields = replicas(kind, &entry).unwrap_or_default();
        // Upstream looks for the time among the object's entries, where this one is not.
        entry.time = None;
        entries.push(entry);
    }

    managers::write(entries)
}

fn has(entry: &Entry, field: &Fields) -> bool {
    !entry.fields.common(field).is_empty()
}

/// The replicas in the object's version that an entry is about; `None` if the kind has no such version.
fn replicas(kind: &Kind, entry: &Entry) -> Option<Fields> {
    kind.version(version_of(kind, &entry.api_version)?)?;
    let custom = kind.custom.as_ref();
    let path = custom.and_then(|custom| custom.scale["specReplicasPath"].as_str());
    let path = path.unwrap_or(".spec.replicas").split('.');
    let names: Vec<&str> = path.filter(|name| !name.is_empty()).collect();
    Some(Fields::default().with(&names))
}
