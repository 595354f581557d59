//! The differences between two versions of an object.

use std::collections::BTreeSet;

use serde_json::{Value, json};

/// A patch that anyone may see, because it has only what changes, apart from an HPA's metrics and policies.
#[derive(Clone, Debug, PartialEq)]
pub enum Patch {
    /// For `kubectl patch --type merge`.
    Merge(Value),
    /// For `kubectl patch --type json`.
    Json(Value),
}

impl Patch {
    /// A merge patch, unless that [has a private list](has_private_list).
    pub fn between(old: &Value, new: &Value) -> Self {
        let merge = merge_patch(old, new);
        if has_private_list(&merge) {
            Self::json(old, new)
        } else {
            Self::Merge(merge)
        }
    }

    /// The JSON patch that does the same to `old` as the spec of a merge patch.
    pub fn in_place_of(merge: &Value, old: &Value) -> Self {
        let mut new = old.clone();
        json_patch::merge(&mut new["spec"], &merge["spec"]);
        Self::json(old, &new)
    }

    pub(super) fn json(old: &Value, new: &Value) -> Self {
        Self::Json(json!(json_patch::diff(old, new)))
    }

    /// The patch itself.
    pub const fn value(&self) -> &Value {
        let (Self::Merge(value) | Self::Json(value)) = self;
        value
    }

    /// The flag of `kubectl patch` for it.
    pub const fn flag(&self) -> &'static str {
        match self {
            Self::Merge(_) => "--type=merge",
            Self::Json(_) => "--type=json",
        }
    }

    /// The patch with its type, for a user who has to apply it by hand.
    pub fn sentence(&self) -> String {
        match self {
            Self::Merge(patch) => format!("As a merge patch: {patch}"),
            Self::Json(patch) => format!("As a JSON patch: {patch}"),
        }
    }
}

/// A merge patch replaces whole lists. Those of an HPA are harmless, but triggers and containers have addresses and passwords.
pub fn has_private_list(merge: &Value) -> bool {
    let mut fields = merge.as_object().into_iter().flatten();
    fields.any(|(name, value)| match value {
        Value::Array(_) => !["metrics", "policies"].contains(&name.as_str()),
        _ => has_private_list(value),
    })
}

/// The patch that makes `new` of `old` with `kubectl patch --type merge`. Null removes a field.
pub(crate) fn merge_patch(old: &Value, new: &Value) -> Value {
    let (Value::Object(before), Value::Object(after)) = (old, new) else {
        return new.clone();
    };

    let names = before.keys().chain(after.keys());
    names
        .filter(|name| old[name] != new[name])
        .map(|name| (name, merge_patch(&old[name], &new[name])))
        .collect()
}

/// The path and the new value of each field below `path` that differs.
pub(super) fn changed_fields<'v>(
    path: &str,
    old: &Value,
    new: &'v Value,
) -> Vec<(String, &'v Value)> {
    match (old, new) {
        _ if old == new => Vec::new(),
        (Value::Object(before), Value::Object(after)) => {
            let names: BTreeSet<_> = before.keys().chain(after.keys()).collect();
            let below = |name| changed_fields(&format!("{path}.{name}"), &old[name], &new[name]);
            names.into_iter().flat_map(below).collect()
        }
        (Value::Array(before), Value::Array(after)) if before.len() == after.len() => {
            let below = |at| changed_fields(&format!("{path}[{at}]"), &old[at], &new[at]);
            (0..after.len()).flat_map(below).collect()
        }
        _ => vec![(path.to_owned(), new)],
    }
}
