//! Applies the safe changes of findings to the text of a file. Comments and everything else stay as they are. [`Plan`] decides
//! which changes are safe; nothing here writes a file.

pub mod plan;
pub mod valid;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use flyball_manifest::field;
use flyball_manifest::objects::{Contents, Object};
use serde_json::{Value, json};

use crate::finding::{Edit, Finding};

/// The text with the fixes of all findings, which must be of this file. An object that gets another `apiVersion` also gets
/// the fields that this version needs. One with misspelled fields gets no other fixes yet. Whether the result is valid is not
/// checked; [`Plan`] does that.
pub(crate) fn fixed(_file: &str, text: &str, findings: &[&Finding]) -> String {
    // Each step leaves the paths of the later ones as they are.
    let mut steps: [BTreeMap<usize, Vec<&[Edit]>>; 3] = Default::default();
    let [of_fields, of_elements, of_versions] = &mut steps;

    let renaming = findings.iter().filter(|one| renamed(&one.fix).is_some());
    let misspelled: BTreeSet<usize> = renaming.map(|finding| finding.index).collect();
    for finding in findings {
        let step = match finding.fix.as_slice() {
            [Edit { field, .. }] if field == "apiVersion" => &mut *of_versions,
            // The field that the finding misses may be there, with another name.
            fix if renamed(fix).is_none() && misspelled.contains(&finding.index) => continue,
            fix if removed_element(fix).is_some() => &mut *of_elements,
            _ => &mut *of_fields,
        };
        step.entry(finding.index).or_default().push(&finding.fix);
    }

    // The last elements of a list first, so that the others keep their numbers.
    for fixes in of_elements.values_mut() {
        fixes.sort_by_key(|fix| Reverse(removed_element(fix)));
        fixes.dedup();
    }

    let steps = steps.iter().filter(|fixes| !fixes.is_empty());
    steps.fold(text.to_owned(), |text, fixes| {
        Contents::rewritten(&text, &|index, object| {
            Some(wanted(object, fixes.get(&index)?))
        })
    })
}

/// The list and the index of the element that a fix removes.
fn removed_element(fix: &[Edit]) -> Option<(&str, usize)> {
    let [Edit { field, value: None }] = fix else {
        return None;
    };
    let (list, index) = field.strip_suffix(']')?.rsplit_once('[')?;
    Some((list, index.parse().ok()?))
}

/// The old and the new path of the field that a fix gives another name.
fn renamed(fix: &[Edit]) -> Option<[&str; 2]> {
    match fix {
        [old @ Edit { value: None, .. }, new] => Some([&old.field, &new.field]),
        _ => None,
    }
}

/// Whether an element of a list is written before with the same values, so that it can be removed.
pub(crate) fn is_repeated(object: &Value, list: &str, index: usize) -> bool {
    let elements = object.pointer(&field::pointer(list));
    let elements = elements.and_then(Value::as_array);
    elements.is_some_and(|all| all.get(index).is_some_and(|one| all[..index].contains(one)))
}

/// The object with its fixes. These may have been found in what an overlay makes of it, so they are compared with it again.
fn wanted(object: &Object, fixes: &[&[Edit]]) -> Value {
    let mut value = object.value.clone();
    for fix in fixes {
        if let Some([old, new]) = renamed(fix) {
            let at = |path: &str| value.pointer(&field::pointer(path)).cloned();
            if let (Some(moved), None) = (at(old), at(new)) {
                set(&mut value, old, None);
                set(&mut value, new, Some(&moved));
            }
        } else if removed_element(fix).is_none_or(|(list, at)| is_repeated(&value, list, at)) {
            for edit in *fix {
                set(&mut value, &edit.field, edit.value.as_ref());
            }
        }
    }
    if value["apiVersion"] != object.value["apiVersion"] {
        complete(&mut value, &object.api_version);
    }
    value
}

/// Gives an object that was written for the version `old` the fields of the version that it has now.
fn complete(object: &mut Value, old: &str) {
    if object["apiVersion"] == "autoscaling/v2" && old == "autoscaling/v2beta1" {
        object["apiVersion"] = old.into();
        flyball_manifest::upgrade(object);
    }
    // The old versions took the labels of the pods for a missing selector.
    let labels = &object["spec"]["template"]["metadata"]["labels"];
    let needs_selector = object["apiVersion"] == "apps/v1" && object["spec"]["selector"].is_null();
    if needs_selector && labels.is_object() {
        let selector = json!({"matchLabels": labels});
        set(object, "spec.selector", Some(&selector));
    }
}

/// Writes or removes a field such as `spec.metrics[0].type`. Nothing happens if its parent doesn't exist.
pub(crate) fn set(object: &mut Value, field: &str, new: Option<&Value>) {
    let steps: Vec<&str> = field
        .split(['.', '['])
        .filter(|step| !step.is_empty())
        .map(|step| step.trim_end_matches(']'))
        .collect();
    let Some((last, around)) = steps.split_last() else {
        if let Some(new) = new {
            *object = new.clone();
        }
        return;
    };

    let around = around.iter().try_fold(object, |value, step| match value {
        Value::Array(items) => items.get_mut(step.parse::<usize>().ok()?),
        _ => value.get_mut(*step),
    });

    match (around, new) {
        (Some(Value::Object(fields)), Some(new)) => {
            fields.insert((*last).to_owned(), new.clone());
        }
        (Some(Value::Object(fields)), None) => {
            fields.remove(*last);
        }
        (Some(Value::Array(items)), new) => {
            let index = last.parse().unwrap_or(usize::MAX);
            match (items.get_mut(index), new) {
                (Some(item), Some(new)) => *item = new.clone(),
                (Some(_), None) => {
                    items.remove(index);
                }
                (None, _) => {}
            }
        }
        _ => {}
    }
}
