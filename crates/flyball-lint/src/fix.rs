//! Applies the safe changes of findings to the text of a file. Comments and everything else stay as they are.

use std::collections::BTreeMap;

use flyball_manifest::objects::Contents;
use serde_json::Value;
use similar::TextDiff;

use crate::finding::{Edit, Finding};

/// The text with the fixes of all findings, which must be of this file.
pub fn fixed(file: &str, text: &str, findings: &[&Finding]) -> String {
    let mut edits: BTreeMap<usize, Vec<&Edit>> = BTreeMap::new();
    for finding in findings {
        edits.entry(finding.index).or_default().extend(&finding.fix);
    }
    let mut text = text.to_owned();
    for (index, mut edits) in edits {
        // The last elements of a list first, so that the others keep their numbers.
        edits.sort_by(|a, b| b.field.cmp(&a.field));
        edits.dedup();
        let contents = Contents::read(file, text.as_bytes());
        let Some(object) = contents.objects.get(index) else {
            continue;
        };
        let mut wanted = object.value.clone();
        for edit in edits {
            set(&mut wanted, &edit.field, edit.value.as_ref());
        }
        // Some YAML, such as an alias, can't be changed in place.
        if let Some(changed) = object.rewritten(&text, &wanted) {
            text = changed;
        }
    }
    text
}

/// What a change of a file looks like, as `diff -u` prints it.
pub fn difference(file: &str, before: &str, after: &str) -> String {
    let diff = TextDiff::from_lines(before, after);
    diff.unified_diff().header(file, file).to_string()
}

/// Writes or removes a field such as `spec.metrics[0].type`. Nothing happens if what is around it doesn't exist.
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
