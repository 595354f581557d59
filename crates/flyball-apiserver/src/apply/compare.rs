//! Which fields an object has, and in which fields two objects differ. Source: structured-merge-diff
//! `typed/tofieldset.go`, `typed/compare.go`.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::fields::Fields;
use super::schema::{Form, Type};

/// The fields that `value` has. Fields that merge are left out if something below them is listed.
pub(super) fn fields_of(of: Type<'_>, value: &Value) -> Fields {
    let mut fields = Fields::default();
    match (of.form(value), value) {
        (Form::Leaf, _) => fields.is_member = true,
        (Form::Map, Value::Object(object)) => {
            for (name, value) in object {
                let (of, is_named) = of.field(name).unwrap_or((Type::Free, false));
                let mut inside = fields_of(of, value);
                let is_empty =
                    value.is_null() || value.as_object().is_some_and(serde_json::Map::is_empty);
                inside.is_member |= is_empty || !is_named;
                fields.insert(format!("f:{name}"), inside);
            }
        }
        (form, Value::Array(items)) => {
            for (name, items) in by_name(of, form, items) {
                let mut inside = match items.as_slice() {
                    [one] => fields_of(of.element(), one),
                    _ => Fields::default(),
                };
                inside.is_member = true;
                fields.insert(name, inside);
            }
        }
        _ => {}
    }

    fields
}

/// The differences between two states of an object.
#[derive(Clone, Debug, Default)]
pub(super) struct Difference {
    /// Fields that are new or have another value.
    pub(super) changed: Fields,
    /// Fields that only the old state has.
    pub(super) removed: Fields,
}

impl Difference {
    /// Compares two states of a whole object.
    pub(super) fn between(of: Type<'_>, old: &Value, new: &Value) -> Self {
        let mut difference = Self::of(of, Some(old), Some(new));
        difference.changed.is_member = false;
        difference.removed.is_member = false;
        difference
    }

    /// Leaves out these fields and what is below them.
    pub(super) fn without(mut self, fields: &Fields) -> Self {
        self.changed.remove_trees(fields);
        self.removed.remove_trees(fields);
        self
    }

    fn of(of: Type<'_>, old: Option<&Value>, new: Option<&Value>) -> Self {
        let mut difference = Self::default();
        if old == new {
            return difference;
        }

        let form = new.or(old).map_or(Form::Leaf, |value| of.form(value));
        if form == Form::Leaf || (is_blank(old) && is_blank(new)) {
            difference.mark(old, new);
            return difference;
        }

        if form == Form::Map {
            let old = old.and_then(Value::as_object);
            let new = new.and_then(Value::as_object);
            let names = old.into_iter().chain(new).flat_map(|object| object.keys());
            for name in names.collect::<BTreeSet<_>>() {
                let (of, _) = of.field(name).unwrap_or((Type::Free, false));
                let old = old.and_then(|object| object.get(name));
                let new = new.and_then(|object| object.get(name));
                difference.insert(format!("f:{name}"), Self::of(of, old, new));
            }
        } else {
            difference.compare_elements(of, form, items(old), items(new));
        }

        if old.is_none() || new.is_none() {
            difference.mark(old, new);
        }
        difference
    }

    /// Elements with the same name are compared as one value.
    fn compare_elements(&mut self, of: Type<'_>, form: Form<'_>, old: &[Value], new: &[Value]) {
        let old = by_name(of, form, old);
        let new = by_name(of, form, new);
        for name in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
            let old = old.get(name).map_or(&[][..], Vec::as_slice);
            let new = new.get(name).map_or(&[][..], Vec::as_slice);
            let mut inside = Self::of(of.element(), single(old), single(new));
            inside.changed.is_member |= new.len() > 1 && old != new;
            inside.removed.is_member |= old.len() > 1 && new.len() <= 1;
            self.insert(name.clone(), inside);
        }
    }

    fn mark(&mut self, old: Option<&Value>, new: Option<&Value>) {
        self.changed.is_member = new.is_some();
        self.removed.is_member = new.is_none() && old.is_some();
    }

    fn insert(&mut self, name: String, inside: Self) {
        self.changed.insert(name.clone(), inside.changed);
        self.removed.insert(name, inside.removed);
    }
}

/// Whether there is nothing to merge: a missing, empty or null value.
pub(super) fn is_blank(value: Option<&Value>) -> bool {
    match value {
        Some(Value::Object(fields)) => fields.is_empty(),
        Some(Value::Array(items)) => items.is_empty(),
        _ => true,
    }
}

/// The elements of a list; empty for another value.
pub(super) fn items(value: Option<&Value>) -> &[Value] {
    value.and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

fn single<'v>(items: &[&'v Value]) -> Option<&'v Value> {
    match items {
        [one] => Some(one),
        _ => None,
    }
}

/// The elements of a list that merges, by their names. Elements without a name are left out.
fn by_name<'v>(
    of: Type<'_>,
    form: Form<'_>,
    items: &'v [Value],
) -> BTreeMap<String, Vec<&'v Value>> {
    let mut named: BTreeMap<String, Vec<&Value>> = BTreeMap::new();
    for item in items {
        if let Ok(name) = of.element_name(form, item) {
            named.entry(name).or_default().push(item);
        }
    }
    named
}
