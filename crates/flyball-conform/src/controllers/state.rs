//! The state of a namespace for a comparison: every object, without the differences that are
//! allowed between two correct servers.
//!
//! | removed or replaced | why |
//! |---|---|
//! | `uid`, `resourceVersion`, `managedFields` of an object | each server has its own |
//! | the uid in an owner reference or an event: replaced by the object's name, and how many had
//! that name before | it must refer to the right object |
//! | the five letters after a `generateName`: `<pod>` | random; everything else about a pod is
//! compared |
//! | hashes of templates: replaced by the owner and the position among its hashes | upstream hashes
//! the text of its own Go types |
//! | times within the last day: `<time>` | |
//! | name, count and times of an Event, and repeated Events | upstream counts in memory and may
//! repeat an event |
//! | Events that were combined into another one, and the message of that one | upstream chooses at
//! random which ones it combines |
//! | `NewReplicaSetCreated` and `ReplicaSetUpdated` of a Deployment during a rollout: `<under way>`
//! | upstream's depends on how many statuses it writes before the ReplicaSet's |
//! | the order of a Deployment's conditions: by type | for the same reason |
//! | the revisions of a StatefulSet that waits for the deletion of its dependents | upstream
//! creates one again each time it processes the set after the garbage collector has deleted the
//! last: never, once or twice |
//!
//! Objects that then have the same name are in a list, in the order of their content.

use std::collections::BTreeMap;

use flyball_api::time::UnixMs;
use serde_json::{Map, Value, json};

use super::mirror::Space;

/// Times within a day of the run are set by the servers; older ones come from a script.
const RECENT_MS: UnixMs = 86_400_000;

/// The start of the generated name of the volume with a pod's token.
const TOKEN_VOLUME: &str = "kube-api-access-";

/// The start of the message of an Event that combines several.
const COMBINED: &str = "(combined from similar events)";

/// One namespace, ready to be compared.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    /// Every object by `Kind/name`, and the events.
    pub tree: Value,
    /// The pods, in an order that is the same for equal trees.
    pub pods: Vec<Pod>,
}

/// One pod, and its name on its server.
#[derive(Clone, Debug)]
pub(crate) struct Pod {
    /// The name.
    pub name: String,
    /// The pod as it is compared.
    pub compared: Value,
}

impl PartialEq for Pod {
    fn eq(&self, other: &Self) -> bool {
        self.compared == other.compared
    }
}

/// Texts and their replacements.
struct Words<'a> {
    space: &'a Space,
    namespace: &'a str,
    now_ms: UnixMs,
}

/// The state of `namespace` at `now_ms`.
pub(crate) fn state(namespace: &str, space: &Space, now_ms: UnixMs) -> State {
    let words = Words {
        space,
        namespace,
        now_ms,
    };
    let mut named: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    let mut events = Vec::new();
    let mut pods = Vec::new();
    for ((kind, name), object) in &space.objects {
        if kind == "Event" {
            events.push(words.event(object));
            continue;
        }
        if kind == "ControllerRevision" && waits(space, object) {
            continue;
        }
        let object = words.object(object);
        if kind == "Pod" {
            pods.push(Pod {
                name: name.clone(),
                compared: object.clone(),
            });
        }
        let title = format!("{kind}/{}", words.text(name));
        named.entry(title).or_default().push(object);
    }
    let order = |value: &Value| value.to_string();
    pods.sort_by_cached_key(|pod| {
        (
            pod.compared["metadata"]["name"].to_string(),
            order(&pod.compared),
        )
    });
    without_combined(&mut events);
    events.sort_by_cached_key(order);
    events.dedup();
    let mut tree = Map::new();
    for (title, mut objects) in named {
        objects.sort_by_cached_key(order);
        let one = objects.len() == 1;
        tree.insert(
            title,
            if one {
                objects.remove(0)
            } else {
                objects.into()
            },
        );
    }
    tree.insert("events".to_owned(), events.into());
    State {
        tree: tree.into(),
        pods,
    }
}

/// Whether `whole` contains `part`: each field of `part` must be there, and each element of a list.
pub(crate) fn holds(whole: &Value, part: &Value) -> bool {
    match (whole, part) {
        (Value::Object(whole), Value::Object(part)) => part.iter().all(|(name, part)| {
            whole
                .get(name)
                .map_or_else(|| part.is_null(), |whole| holds(whole, part))
        }),
        (Value::Array(whole), Value::Array(part)) => part
            .iter()
            .all(|part| whole.iter().any(|whole| holds(whole, part))),
        (whole, part) => whole == part,
    }
}

impl Words<'_> {
    fn object(&self, object: &Value) -> Value {
        let mut object = object.clone();
        let uid = object["metadata"]["uid"].as_str().unwrap_or_default();
        let before = self.space.uids.get(uid).map_or(0, |(_, _, before)| *before);
        if let Some(metadata) = object["metadata"].as_object_mut() {
            for field in ["uid", "resourceVersion", "managedFields"] {
                metadata.remove(field);
            }
            if before > 0 {
                metadata.insert("predecessors".to_owned(), before.into());
            }
        }
        if object["kind"] == "Deployment" {
            under_way(&mut object);
        }
        self.value(&mut object);
        object
    }

    fn event(&self, event: &Value) -> Value {
        let mut event_form = json!({
            "about": event["involvedObject"],
            "type": event["type"],
            "reason": event["reason"],
            "message": event["message"],
            "by": event["source"],
        });
        if let Some(about) = event_form["about"].as_object_mut() {
            about.remove("resourceVersion");
        }
        let message = event_form["message"].as_str().unwrap_or_default();
        if message.starts_with(COMBINED) {
            event_form["message"] = COMBINED.into();
        }
        self.value(&mut event_form);
        event_form
    }

    fn value(&self, value: &mut Value) {
        match value {
            Value::String(text) => *text = self.text(text),
            Value::Array(items) => items.iter_mut().for_each(|item| self.value(item)),
            Value::Object(fields) => {
                let taken = std::mem::take(fields);
                for (name, mut value) in taken {
                    self.value(&mut value);
                    fields.insert(self.text(&name), value);
                }
            }
            _ => {}
        }
    }

    fn text(&self, text: &str) -> String {
        if self.is_recent(text) {
            return "<time>".to_owned();
        }
        if text.len() == TOKEN_VOLUME.len() + 5 && text.starts_with(TOKEN_VOLUME) {
            return format!("{TOKEN_VOLUME}<name>");
        }
        if let Some((kind, name, before)) = self.space.uids.get(text) {
            return format!("<uid of {kind}/{}:{before}>", self.text(name));
        }
        let mut text = text.to_owned();
        for (name, prefix) in &self.space.generated {
            if text.contains(name) {
                text = text.replace(name, &format!("{prefix}<pod>"));
            }
        }
        for (hash, (owner, number)) in &self.space.hashes {
            if text.contains(hash) {
                text = text.replace(hash, &format!("<hash {number} of {owner}>"));
            }
        }
        text.replace(self.namespace, "<ns>")
    }

    fn is_recent(&self, text: &str) -> bool {
        let instant: Result<jiff::Timestamp, _> = text.parse();
        instant.is_ok_and(|instant| (instant.as_millisecond() - self.now_ms).abs() < RECENT_MS)
    }
}

/// Whether the owner of a revision is being deleted in the foreground.
fn waits(space: &Space, revision: &Value) -> bool {
    let owner = &revision["metadata"]["ownerReferences"][0];
    let name = |field: &str| owner[field].as_str().unwrap_or_default().to_owned();
    let set = space.objects.get(&(name("kind"), name("name")));
    let waiting = json!({"metadata": {"uid": owner["uid"], "finalizers": ["foregroundDeletion"]}});
    set.is_some_and(|set| holds(set, &waiting))
}

/// Removes the Events that were combined into another one.
fn without_combined(events: &mut Vec<Value>) {
    let of = |event: &Value| (event["about"].clone(), event["reason"].clone());
    let combined: Vec<_> = events
        .iter()
        .filter(|event| event["message"] == COMBINED)
        .map(of)
        .collect();
    events.retain(|event| event["message"] == COMBINED || !combined.contains(&of(event)));
}

/// Replaces the two reasons for a rollout in progress by one text, and sorts the conditions.
fn under_way(deployment: &mut Value) {
    let conditions = deployment.pointer_mut("/status/conditions");
    let Some(conditions) = conditions.and_then(Value::as_array_mut) else {
        return;
    };
    conditions.sort_by_cached_key(|condition| condition["type"].to_string());
    for condition in conditions {
        if condition["reason"] == "NewReplicaSetCreated"
            || condition["reason"] == "ReplicaSetUpdated"
        {
            for field in ["reason", "message"] {
                condition[field] = "<under way>".into();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_is_found_whatever_else_the_object_contains() {
        let whole = json!({"a": {"b": 1, "c": 2}, "l": [{"t": "x", "s": "True"}, {"t": "y"}]});
        for (part, expected) in [
            (json!({"a": {"b": 1}}), true),
            (json!({"a": {"b": 2}}), false),
            (json!({"a": {"d": null}}), true),
            (json!({"l": [{"t": "x"}]}), true),
            (json!({"l": [{"t": "x", "s": "False"}]}), false),
        ] {
            assert_eq!(holds(&whole, &part), expected, "{part}");
        }
    }

    #[test]
    fn a_revision_counts_unless_its_set_waits_for_its_deletion() {
        let set =
            |finalizer| json!({"metadata": {"name": "db", "uid": "1", "finalizers": [finalizer]}});
        let owner = |uid| json!([{"kind": "StatefulSet", "name": "db", "uid": uid}]);
        for (finalizer, owners, expected) in [
            ("foregroundDeletion", owner("1"), false),
            ("example.com/hold", owner("1"), true),
            ("foregroundDeletion", owner("0"), true),
            ("foregroundDeletion", json!([]), true),
        ] {
            let revision = json!({"metadata": {"name": "db-1", "ownerReferences": owners}});
            let objects = [
                ("StatefulSet", "db", set(finalizer)),
                ("ControllerRevision", "db-1", revision),
            ];
            let space = Space {
                objects: objects
                    .map(|(kind, name, object)| ((kind.to_owned(), name.to_owned()), object))
                    .into(),
                ..Space::default()
            };
            let state = state("ns", &space, 0);
            let is_there = state.tree.get("ControllerRevision/db-1").is_some();
            assert_eq!(is_there, expected, "{finalizer}, {owners}");
        }
    }
}
