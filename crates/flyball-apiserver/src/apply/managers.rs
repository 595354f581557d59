//! The entries of `metadata.managedFields`: who has set which fields with which operation. Source: apimachinery
//! `managedfields/internal`: managedfields.go, capmanagers.go, conflict.go.

use std::fmt::Write as _;

use flyball_api::go_text::quote;
use serde_json::{Value, json};

use super::fields::Fields;

/// The most entries of updates; beyond that, the oldest are combined. Upstream: `DefaultMaxUpdateManagers`.
const UPDATES_MAX: usize = 10;
/// The manager of combined entries.
const COMBINED: &str = "ancient-changes";

/// How fields were set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Operation {
    /// By server-side apply.
    Apply,
    /// By any other write.
    Update,
}

/// One entry: the fields that a manager has set.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Entry {
    pub(super) manager: String,
    pub(super) operation: Operation,
    /// The version in which the fields are named: `apps/v1`.
    pub(super) api_version: String,
    /// Empty if the fields were set in the object itself.
    pub(super) subresource: String,
    /// When the fields were last changed.
    pub(super) time: Option<String>,
    pub(super) fields: Fields,
}

impl Entry {
    /// Whether both are the entry of the same manager.
    pub(super) fn is_of(&self, other: &Self) -> bool {
        self.identity() == other.identity()
    }

    /// The fields that identify an entry, in the order in which upstream sorts entries. The version is not among them for an
    /// apply, because a manager has one entry for all versions that it applies.
    pub(super) fn identity(&self) -> (&str, Operation, &str, bool, &str) {
        let version = match self.operation {
            Operation::Apply => "",
            Operation::Update => &self.api_version,
        };
        let part = &self.subresource;
        (
            &self.manager,
            self.operation,
            version,
            part.is_empty(),
            part,
        )
    }

    fn read(json: &Value) -> Option<Self> {
        let text = |field: &str| json[field].as_str().unwrap_or_default().to_owned();
        let fields = json.get("fieldsV1").filter(|fields| !fields.is_null());
        let entry = Self {
            manager: text("manager"),
            operation: match json["operation"].as_str()? {
                "Apply" => Operation::Apply,
                "Update" => Operation::Update,
                _ => return None,
            },
            api_version: text("apiVersion"),
            subresource: text("subresource"),
            time: json["time"].as_str().map(str::to_owned),
            fields: fields.map_or_else(|| Some(Fields::default()), Fields::read)?,
        };
        (!entry.api_version.is_empty() && json["fieldsType"] == "FieldsV1").then_some(entry)
    }

    fn write(&self) -> Value {
        let mut entry = json!({
            "operation": if self.operation == Operation::Apply { "Apply" } else { "Update" },
            "apiVersion": self.api_version,
            "fieldsType": "FieldsV1",
            "fieldsV1": self.fields.write(),
        });
        let texts = [
            ("manager", &self.manager),
            ("subresource", &self.subresource),
        ];
        for (field, text) in texts.into_iter().filter(|(_, text)| !text.is_empty()) {
            entry[field] = text.as_str().into();
        }
        if let Some(time) = &self.time {
            entry["time"] = time.as_str().into();
        }
        entry
    }
}

/// The entries of an object. None is empty.
pub(super) type Managers = Vec<Entry>;

/// Reads the entries of an object; `None` if one is invalid.
pub(super) fn read(object: &Value) -> Option<Managers> {
    let entries = object["metadata"]["managedFields"].as_array();
    let mut managers: Managers = Vec::new();
    for entry in entries.into_iter().flatten().map(Entry::read) {
        let entry = entry?;
        managers.retain(|one| !one.is_of(&entry));
        managers.push(entry);
    }
    Some(managers)
}

/// The entries in upstream's order; null if there are none.
pub(super) fn write(mut managers: Managers) -> Value {
    if managers.is_empty() {
        return Value::Null;
    }
    managers.sort_by(|a, b| order(a).cmp(&order(b)));
    managers.iter().map(Entry::write).collect()
}

fn order(entry: &Entry) -> (Operation, Option<&str>, &str, &str, &str) {
    let time = entry.time.as_deref();
    (
        entry.operation,
        time,
        &entry.manager,
        &entry.api_version,
        &entry.subresource,
    )
}

/// Combines the oldest entries of updates if there are too many.
pub(super) fn limit(managers: &mut Managers) {
    let is_update = |entry: &Entry| entry.operation == Operation::Update;
    let mut updates: Managers = managers.extract_if(.., |entry| is_update(entry)).collect();
    updates.sort_by(|a, b| order(a).cmp(&order(b)));
    let mut at = 1;
    while updates.len() > UPDATES_MAX && at < updates.len() {
        let version = updates[at].api_version.clone();
        let Some(first) = updates[..at]
            .iter()
            .position(|one| one.api_version == version)
        else {
            at += 1;
            continue;
        };
        let entry = updates.remove(at);
        let combined = &mut updates[first];
        combined.fields.add(&entry.fields);
        combined.time = entry.time;
        COMBINED.clone_into(&mut combined.manager);
        combined.subresource.clear();
    }
    managers.append(&mut updates);
}

/// The manager as upstream shows it in conflicts.
pub(super) fn shown(entry: &Entry) -> String {
    let mut text = quote(&entry.manager);
    if !entry.subresource.is_empty() {
        let _ = write!(text, " with subresource {}", quote(&entry.subresource));
    }
    if entry.operation == Operation::Update {
        let _ = write!(text, " using {}", entry.api_version);
    }
    text
}
