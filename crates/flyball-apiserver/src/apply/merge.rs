//! Merges a configuration into an object, and removes fields from it. Source: structured-merge-diff
//! `typed/merge.go`, `typed/remove.go`, and `fieldpath/set.go` for [`named`].

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use serde_json::{Map, Value};

use super::compare::{is_blank, items};
use super::fields::Fields;
use super::schema::{Form, Type};

/// `old` with what `new` has: objects and keyed lists are merged, other values are replaced.
pub(super) fn merge(of: Type<'_>, old: Option<&Value>, new: Option<&Value>) -> Option<Value> {
    let form = new.or(old).map_or(Form::Leaf, |value| of.form(value));
    if form == Form::Leaf || (is_blank(old) && is_blank(new)) {
        return new.or(old).cloned();
    }
    if form != Form::Map {
        let merged = merge_lists(of, form, items(old), items(new));
        return (!merged.is_empty()).then_some(Value::Array(merged));
    }
    let old = old.and_then(Value::as_object);
    let new = new.and_then(Value::as_object);
    let names = old.into_iter().chain(new).flat_map(|object| object.keys());
    let merged = names
        .collect::<BTreeSet<_>>()
        .into_iter()
        .filter_map(|name| {
            let (of, _) = of.field(name).unwrap_or((Type::Free, false));
            let old = old.and_then(|object| object.get(name));
            let new = new.and_then(|object| object.get(name));
            Some((name.clone(), merge(of, old, new)?))
        });
    let merged: Map<String, Value> = merged.collect();
    (!merged.is_empty()).then_some(Value::Object(merged))
}

/// The elements of both lists. Those of `new` keep their order, and those that only `old` has stay close to their old place.
fn merge_lists(of: Type<'_>, form: Form<'_>, old: &[Value], new: &[Value]) -> Vec<Value> {
    let named = |items: &[Value]| -> Vec<String> {
        let names = items.iter().map(|item| of.element_name(form, item));
        names.map(Result::unwrap_or_default).collect()
    };

    let old_names = named(old);
    let new_names = named(new);
    let mut old_by_name: BTreeMap<&str, &Value> = BTreeMap::new();
    for (name, item) in old_names.iter().zip(old) {
        // Elements with the same name are not merged with the new one.
        let first = !old_by_name.contains_key(name.as_str());
        old_by_name.insert(name, if first { item } else { &Value::Null });
    }
    let new_by_name: BTreeMap<&str, &Value> =
        new_names.iter().map(String::as_str).zip(new).collect();

    let mut shared: VecDeque<&str> = new_names.iter().map(String::as_str).collect();
    shared.retain(|name| old_by_name.contains_key(name));
    let mut next_shared = shared.pop_front();

    let mut merged = Vec::with_capacity(old.len().max(new.len()));
    let mut taken = BTreeSet::new();
    let mut at_old = 0;
    let mut at_new = 0;
    while at_old < old.len() || at_new < new.len() {
        let left = old_names.get(at_old).map(String::as_str);
        let right = new_names.get(at_new).map(String::as_str);
        let is_in_new = left.is_some_and(|name| new_by_name.contains_key(name));

        if left.is_some() && right.is_some() && left != right {
            let is_later = next_shared.is_some() && next_shared != left;
            if is_in_new && is_later {
                at_old += 1;
                continue;
            }
        }

        if left.is_some() && left != right {
            if !is_in_new {
                merged.extend(merge(of.element(), Some(&old[at_old]), None));
                at_old += 1;
                continue;
            }
            if left.is_some_and(|name| taken.contains(name)) {
                at_old += 1;
            }
        }

        if let Some(name) = right {
            taken.insert(name);
            let old = old_by_name.get(name).copied();
            merged.extend(merge(of.element(), old, new_by_name.get(name).copied()));
            at_new += 1;
            at_old += usize::from(left == right);
            if next_shared == Some(name) {
                next_shared = shared.pop_front();
            }
        }
    }

    merged
}

/// `value` without these fields. What has no field left becomes null.
pub(super) fn remove(of: Type<'_>, value: &Value, fields: &Fields) -> Value {
    let kept = |name: &str, of: Type<'_>, value: &Value| match fields.below.get(name) {
        Some(inside) if inside.is_member => None,
        Some(inside) => Some(remove(of, value, inside)),
        None => Some(value.clone()),
    };

    match (of.form(value), value) {
        (Form::Map, Value::Object(object)) => {
            let kept = object.iter().filter_map(|(name, value)| {
                let (of, _) = of.field(name).unwrap_or((Type::Free, false));
                Some((name.clone(), kept(&format!("f:{name}"), of, value)?))
            });
            let kept: Map<String, Value> = kept.collect();
            if kept.is_empty() {
                Value::Null
            } else {
                kept.into()
            }
        }
        (form @ (Form::Set | Form::Keyed(_)), Value::Array(items)) => {
            let kept = items.iter().filter_map(|item| {
                let name = of.element_name(form, item).unwrap_or_default();
                kept(&name, of.element(), item)
            });
            let kept: Vec<Value> = kept.collect();
            if kept.is_empty() {
                Value::Null
            } else {
                kept.into()
            }
        }
        (Form::Leaf, Value::Object(_) | Value::Array(_)) => Value::Null,
        _ => value.clone(),
    }
}

/// The set with all fields above its own that the schema names. A set usually has only the fields below them.
pub(super) fn named(of: Option<Type<'_>>, fields: &Fields) -> Fields {
    let mut all = Fields {
        is_member: fields.is_member,
        ..Fields::default()
    };
    for (name, inside) in &fields.below {
        let (below, is_named) = match (of, name.split_at(2)) {
            (Some(of), ("f:", field)) => match of.field(field) {
                Some((of, is_named)) => (Some(of), is_named),
                None => (None, false),
            },
            (Some(of), ("k:", _)) => (Some(of.element()), false),
            _ => (None, false),
        };
        let mut inside_all = named(below, inside);
        inside_all.is_member |= is_named;
        all.below.insert(name.clone(), inside_all);
    }
    all
}
