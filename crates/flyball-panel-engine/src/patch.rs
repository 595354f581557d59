//! The patch that "Better settings" shows for the user's manifest.

use flyball_manifest::change::Change;
use flyball_manifest::change::keda::KedaMetrics;
use flyball_manifest::change::patch::has_private_list;
use flyball_manifest::yaml;
use flyball_scenario::scenario::keda::is_of_scaled_object;
use serde::Deserialize as _;
use serde_json::{Value, json};

const FOR_KEDA: &str = "# KEDA overwrites its HPA. Set these fields in your ScaledObject:\n";
const FOR_TRIGGERS: &str =
    "# A merge patch would replace all triggers. Set these fields in your ScaledObject:\n";

/// The change as a merge patch in YAML.
///
/// Such a patch would need all the triggers of a ScaledObject with their credentials, and a scenario made from manifests has only KEDA's
/// HPA. Then, and if an operator would undo the change, the text has only comments, which can do no harm.
pub(crate) fn text(change: &Change) -> String {
    let is_of_keda = is_of_scaled_object(&change.old);
    let mut fields = change.paths();
    if is_of_keda {
        let metrics = &Vec::deserialize(&change.old["spec"]["metrics"]).unwrap_or_default();
        let keda = KedaMetrics {
            metrics,
            scaled: &Value::Null,
        };
        for (path, _) in &mut fields {
            *path = keda.path(path).unwrap_or_else(|| path.clone());
        }
    }

    let patch = change.merge_patch();
    let heading = match change.obstacle() {
        Some(obstacle) => format!("# {}\n", obstacle.replace(char::is_control, " ")),
        None if is_of_keda => FOR_KEDA.to_owned(),
        None if has_private_list(&patch) => FOR_TRIGGERS.to_owned(),
        None => return yaml::write(&json!({"spec": patch["spec"]})),
    };

    let lines = fields
        .iter()
        .map(|(name, value)| format!("#   {name}: {value}\n"));
    [heading].into_iter().chain(lines).collect()
}
