//! Sets of fields, in the form of `fieldsV1` in `metadata.managedFields`. Source: structured-merge-diff `fieldpath`.

use std::collections::BTreeMap;

use flyball_api::go_text;
use serde_json::{Map, Value, json};

/// The name under which a set lists the field it is about.
const ITSELF: &str = ".";

/// One field or list element: whether it belongs to the set, and which fields below it do.
///
/// Names are those of `fieldsV1`: `f:spec` is a field, `k:{"name":"web"}` the element of a list with this key, `v:"a"` a
/// value in a set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Fields {
    /// Whether the field itself belongs to the set.
    pub(super) is_member: bool,
    /// What is below it. No entry is empty.
    pub(super) below: BTreeMap<String, Self>,
}

impl Fields {
    /// Reads `fieldsV1`; `None` if a name has an unknown form.
    pub(super) fn read(json: &Value) -> Option<Self> {
        let mut root = Self::read_field(json)?;
        root.is_member = false;
        Some(root)
    }

    fn read_field(json: &Value) -> Option<Self> {
        let fields = json.as_object()?;
        let mut read = Self {
            is_member: fields.is_empty() || fields.contains_key(ITSELF),
            below: BTreeMap::new(),
        };
        for (name, inside) in fields.iter().filter(|(name, _)| *name != ITSELF) {
            read.below
                .insert(canonical(name)?, Self::read_field(inside)?);
        }
        Some(read)
    }

    /// The set as `fieldsV1`.
    pub(super) fn write(&self) -> Value {
        let below = self.below.iter();
        let mut fields: Map<String, Value> = below
            .map(|(name, inside)| (name.clone(), inside.write()))
            .collect();
        if self.is_member && !fields.is_empty() {
            fields.insert(ITSELF.to_owned(), json!({}));
        }
        fields.into()
    }

    /// The set with the field at this path of field names.
    pub(super) fn with(mut self, path: &[&str]) -> Self {
        let mut at = &mut self;
        for name in path {
            at = at.below.entry(format!("f:{name}")).or_default();
        }
        at.is_member = true;
        self
    }

    /// Whether the set has the field at this path of names.
    pub(super) fn has(&self, path: &[String]) -> bool {
        match path.split_first() {
            None => self.is_member,
            Some((first, rest)) => self.below.get(first).is_some_and(|below| below.has(rest)),
        }
    }

    /// Whether there is no field in the set.
    pub(super) fn is_empty(&self) -> bool {
        !self.is_member && self.below.is_empty()
    }

    /// Adds what belongs to the set below `name`.
    pub(super) fn insert(&mut self, name: String, inside: Self) {
        if !inside.is_empty() {
            self.below.insert(name, inside);
        }
    }

    /// Adds the fields of `other`.
    pub(super) fn add(&mut self, other: &Self) {
        self.is_member |= other.is_member;
        for (name, inside) in &other.below {
            match self.below.get_mut(name) {
                Some(own) => own.add(inside),
                None => _ = self.below.insert(name.clone(), inside.clone()),
            }
        }
    }

    /// Removes the fields of `other`. Fields below them stay.
    pub(super) fn remove(&mut self, other: &Self) {
        self.is_member &= !other.is_member;
        self.remove_below(other, Self::remove);
    }

    /// Removes the fields of `other` with all that is below them.
    pub(super) fn remove_trees(&mut self, other: &Self) {
        if other.is_member {
            *self = Self::default();
        }
        self.remove_below(other, Self::remove_trees);
    }

    fn remove_below(&mut self, other: &Self, remove: fn(&mut Self, &Self)) {
        for (name, inside) in &other.below {
            if let Some(own) = self.below.get_mut(name) {
                remove(own, inside);
                if own.is_empty() {
                    self.below.remove(name);
                }
            }
        }
    }

    /// The fields that are in both sets.
    pub(super) fn common(&self, other: &Self) -> Self {
        let mut common = Self {
            is_member: self.is_member && other.is_member,
            below: BTreeMap::new(),
        };
        for (name, inside) in &other.below {
            if let Some(own) = self.below.get(name) {
                common.insert(name.clone(), own.common(inside));
            }
        }
        common
    }

    /// The path of every field, by names. Fields come before those below them and below their neighbours.
    pub(super) fn paths(&self) -> Vec<Vec<String>> {
        let mut paths = Vec::new();
        self.collect(&mut Vec::new(), &mut paths);
        paths
    }

    fn collect(&self, at: &mut Vec<String>, paths: &mut Vec<Vec<String>>) {
        let mut below: Vec<_> = self.below.iter().collect();
        below.sort_by_cached_key(|(name, _)| place(name));
        for (name, _) in below.iter().filter(|(_, inside)| inside.is_member) {
            let mut path = at.clone();
            path.push((*name).clone());
            paths.push(path);
        }
        for (name, inside) in below {
            at.push(name.clone());
            inside.collect(at, paths);
            at.pop();
        }
    }
}

/// The name of a list element that is identified by these fields.
pub(super) fn keyed(keys: &BTreeMap<&str, &Value>) -> String {
    format!("k:{}", go_text::json(&json!(keys).to_string()))
}

/// The name of a value in a set.
pub(super) fn valued(value: &Value) -> String {
    format!("v:{}", go_text::json(&value.to_string()))
}

/// A name as this module writes it, so that equal names have equal text.
fn canonical(name: &str) -> Option<String> {
    let (form, rest) = name.split_at_checked(2)?;
    match form {
        "f:" | "i:" => Some(name.to_owned()),
        "k:" | "v:" => {
            let value: Value = serde_json::from_str(rest).ok()?;
            Some(format!("{form}{}", go_text::json(&value.to_string())))
        }
        _ => None,
    }
}

/// Sorts neighbours as upstream does: numbers in the names of list elements by their value, everything else by its text.
fn place(name: &str) -> (char, Vec<(String, i64, String)>) {
    let (form, rest) = name.split_at(2);
    let parts = match (form, serde_json::from_str(rest)) {
        ("k:", Ok(Value::Object(keys))) => keys.into_iter().collect(),
        ("v:", Ok(value)) => vec![(String::new(), value)],
        _ => vec![(rest.to_owned(), Value::Null)],
    };
    let part = |(key, value): (String, Value)| {
        let text = value.as_str().unwrap_or_default().to_owned();
        (key, value.as_i64().unwrap_or(i64::MAX), text)
    };
    let form = form.chars().next().unwrap_or_default();
    (form, parts.into_iter().map(part).collect())
}

/// A path as conflicts show it: `.spec.template.spec.containers[name="web"].image`.
pub(super) fn path_text(path: &[String]) -> String {
    path.iter().map(|name| name_text(name)).collect()
}

/// One name as it is shown in a path.
pub(super) fn name_text(name: &str) -> String {
    let (form, rest) = name.split_at(2);
    let value = || serde_json::from_str::<Value>(rest).unwrap_or_default();
    match form {
        "k:" => {
            let keys = value();
            let keys = keys.as_object().into_iter().flatten();
            let keys = keys.map(|(key, of)| format!("{key}={}", value_text(of)));
            format!("[{}]", keys.collect::<Vec<_>>().join(","))
        }
        "v:" => format!("[={}]", value_text(&value())),
        "i:" => format!("[{rest}]"),
        _ => format!(".{rest}"),
    }
}

fn value_text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), go_text::quote)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(json: &Value) -> Fields {
        Fields::read(json).expect("a valid set")
    }

    #[test]
    fn a_set_is_written_as_it_was_read() {
        for json in [
            json!({}),
            json!({"f:data": {}}),
            json!({"f:data": {".": {}, "f:a": {}, "f:b": {}}}),
            json!({"f:spec": {"f:ports": {"k:{\"port\":80,\"protocol\":\"TCP\"}": {".": {}, "f:port": {}}}}}),
            json!({"f:metadata": {"f:finalizers": {"v:\"a/b\"": {}}}}),
        ] {
            assert_eq!(set(&json).write(), json);
        }
        assert_eq!(Fields::read(&json!({"x:data": {}})), None);
        let spaced = set(&json!({"k:{ \"b\": 1, \"a\": \"<\" }": {}}));
        assert_eq!(spaced.write(), json!({"k:{\"a\":\"\\u003c\",\"b\":1}": {}}));
    }

    #[test]
    fn sets_are_added_and_subtracted_field_by_field() {
        let parent = json!({"f:a": {".": {}, "f:b": {}, "f:c": {}}});
        let rows = [
            (
                json!({"f:a": {}}),
                json!({"f:a": {"f:b": {}, "f:c": {}}}),
                json!({}),
            ),
            (
                json!({"f:a": {"f:b": {}}}),
                json!({"f:a": {".": {}, "f:c": {}}}),
                json!({"f:a": {".": {}, "f:c": {}}}),
            ),
            (json!({"f:x": {}}), parent.clone(), parent.clone()),
        ];
        for (other, rest, without_trees) in rows {
            let mut one = set(&parent);
            let mut trees = set(&parent);
            one.remove(&set(&other));
            trees.remove_trees(&set(&other));
            assert_eq!(
                (one.write(), trees.write()),
                (rest, without_trees),
                "{other}"
            );
            one.add(&set(&parent));
            assert_eq!(one.write(), parent);
        }
        let common = set(&parent).common(&set(&json!({"f:a": {"f:b": {}, "f:d": {}}})));
        assert_eq!(common.write(), json!({"f:a": {"f:b": {}}}));
    }

    #[test]
    fn a_path_is_shown_as_upstream_shows_it() {
        let fields = set(&json!({"f:spec": {
            "f:ports": {
                "k:{\"port\":443,\"protocol\":\"TCP\"}": {"f:name": {}},
                "k:{\"port\":80,\"protocol\":\"TCP\"}": {"f:name": {}},
            },
            "f:tags": {"v:\"a\"": {}},
        }}));
        let shown: Vec<String> = fields.paths().iter().map(|path| path_text(path)).collect();
        assert_eq!(
            shown,
            [
                ".spec.ports[port=80,protocol=\"TCP\"].name",
                ".spec.ports[port=443,protocol=\"TCP\"].name",
                ".spec.tags[=\"a\"]"
            ]
        );
    }
}
