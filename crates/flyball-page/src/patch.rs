//! The patch that "Better settings" shows for the user's manifest.

use std::collections::BTreeSet;

use flyball_manifest::yaml;
use flyball_sim::tune::merge_patch;
use serde_json::{Value, json};

const BY_HAND: &str = "# A link lacks parts of the triggers, and a patch would remove those. Set these fields by hand:\n";

/// A merge patch from the `old` autoscaler to the `new` one, in YAML.
///
/// Such a patch replaces whole lists, and the triggers in a link have lost their addresses and credentials. So instead of
/// a patch with those triggers, the text has only comments, which change nothing if they are applied.
pub(crate) fn text(old: &Value, new: &Value, is_from_link: bool) -> String {
    let patch = merge_patch(old, new);
    if is_from_link && patch["spec"]["triggers"].is_array() {
        return BY_HAND.to_owned() + &changed_fields("spec", &old["spec"], &new["spec"]);
    }

    yaml::write(&json!({"spec": patch["spec"]}))
}

/// A comment line for each value that differs, with its path.
fn changed_fields(path: &str, old: &Value, new: &Value) -> String {
    match (old, new) {
        _ if old == new => String::new(),
        (Value::Object(before), Value::Object(after)) => {
            let names: BTreeSet<_> = before.keys().chain(after.keys()).collect();
            let below = |name| changed_fields(&format!("{path}.{name}"), &old[name], &new[name]);
            names.into_iter().map(below).collect()
        }
        (Value::Array(before), Value::Array(after)) if before.len() == after.len() => {
            let below = |at| changed_fields(&format!("{path}[{at}]"), &old[at], &new[at]);
            (0..after.len()).map(below).collect()
        }
        _ => format!("#   {path}: {new}\n"),
    }
}
