//! The patch that "Better settings" shows for the user's manifest.

use std::collections::BTreeSet;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_explain::internal::field_behind_keda_hpa;
use flyball_manifest::yaml;
use flyball_sim::internal::is_of_scaled_object;
use flyball_sim::tune::merge_patch;
use serde::Deserialize as _;
use serde_json::{Value, json};

const FOR_KEDA: &str = "# KEDA overwrites its HPA. Set these fields in your ScaledObject:\n";
const FOR_A_LINK: &str = "# A link lacks parts of the triggers, and a patch would remove those. Set these fields by hand:\n";

/// A merge patch from the `old` autoscaler to the `new` one, in YAML.
///
/// Such a patch replaces whole lists, so it needs all the triggers of a ScaledObject. Those of a link have lost their addresses and
/// credentials, and a scenario made from manifests has only KEDA's HPA. Then the text has only comments, which can do no harm.
pub(crate) fn text(old: &Value, new: &Value, is_from_link: bool) -> String {
    let changed = changed_fields("spec", &old["spec"], &new["spec"]).into_iter();
    if is_of_scaled_object(old) {
        let renamed = changed.map(|(path, value)| (name_in_scaled_object(old, path), value));
        return comments(FOR_KEDA, renamed);
    }

    let patch = merge_patch(old, new);
    if is_from_link && patch["spec"]["triggers"].is_array() {
        return comments(FOR_A_LINK, changed);
    }

    yaml::write(&json!({"spec": patch["spec"]}))
}

fn comments<'v>(heading: &str, fields: impl Iterator<Item = (String, &'v Value)>) -> String {
    let lines = fields.map(|(name, value)| format!("#   {name}: {value}\n"));
    [heading.to_owned()].into_iter().chain(lines).collect()
}

fn name_in_scaled_object(hpa: &Value, path: String) -> String {
    let hpa = HorizontalPodAutoscaler::deserialize(hpa).ok();
    let field = hpa.and_then(|hpa| field_behind_keda_hpa(&hpa, &Value::Null, &path));
    field.unwrap_or(path)
}

/// The path and the new value of each field that differs.
fn changed_fields<'v>(path: &str, old: &Value, new: &'v Value) -> Vec<(String, &'v Value)> {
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
