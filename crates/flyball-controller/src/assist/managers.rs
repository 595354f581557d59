//! Gives `spec.metrics` back to its field managers after a wake.
//!
//! A client that changes a field becomes its only manager, and the next server-side apply by Helm or kubectl would have a conflict. So the
//! write that changes the metrics also leaves a receipt in the entry of each manager: a field that no HPA has. A later write turns
//! the receipts into the real field again. They are in the object, so they survive a crash, and unlike an annotation they don't make
//! KEDA rewrite the HPA.

use flyball_api::meta::ManagedFieldsEntry;
use flyball_hpa::assist::mark::MANAGER;
use serde_json::{Map, Value, json};

const METRICS: &str = "f:metrics";
const RECEIPT: &str = "f:metricsLentToFlyball";

/// Prepares the entries for a write that changes the metrics.
pub(super) fn lend(entries: &mut Vec<ManagedFieldsEntry>) {
    give_back(entries);
    for spec in entries.iter_mut().filter_map(spec) {
        if spec.remove(METRICS).is_some() {
            spec.insert(RECEIPT.to_owned(), json!({}));
        }
    }
}

/// Removes every trace of a wake. If another client has changed the metrics meanwhile, they stay
/// theirs. Returns false if there was no trace.
pub(super) fn give_back(entries: &mut Vec<ManagedFieldsEntry>) -> bool {
    let count = entries.len();
    entries.retain(|entry| entry.manager != MANAGER);
    // The API server removes an entry with its last field.
    let is_ours = entries.len() < count;
    let mut has_changed = is_ours;
    for spec in entries.iter_mut().filter_map(spec) {
        if spec.remove(RECEIPT).is_some() {
            has_changed = true;
            if is_ours {
                spec.insert(METRICS.to_owned(), json!({}));
            }
        }
    }
    for entry in &mut *entries {
        // An empty set would stand for the spec itself.
        if spec(entry).is_some_and(|spec| spec.is_empty())
            && let Some(Value::Object(fields)) = &mut entry.fields_v1
        {
            fields.remove("f:spec");
        }
    }
    has_changed
}

fn spec(entry: &mut ManagedFieldsEntry) -> Option<&mut Map<String, Value>> {
    entry.fields_v1.as_mut()?.get_mut("f:spec")?.as_object_mut()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(manager: &str, fields: &[&str]) -> ManagedFieldsEntry {
        let spec: Map<_, _> = fields
            .iter()
            .map(|name| ((*name).to_owned(), json!({})))
            .collect();
        let fields = if spec.is_empty() {
            json!({})
        } else {
            json!({"f:spec": spec})
        };
        serde_json::from_value(json!({"manager": manager, "fieldsV1": fields})).unwrap()
    }

    #[test]
    fn all_managers_get_the_metrics_back() {
        let before = vec![
            entry("helm", &[METRICS, "f:maxReplicas"]),
            entry("argocd", &[METRICS]),
            entry("kubectl", &["f:minReplicas"]),
        ];
        let mut entries = before.clone();
        assert!(!give_back(&mut entries));
        // The second time, the first wake was interrupted.
        for _ in 0..2 {
            lend(&mut entries);
            assert_eq!(entries[1], entry("argocd", &[RECEIPT]));
            entries.push(entry(MANAGER, &[METRICS]));
        }
        assert!(give_back(&mut entries));
        assert_eq!(entries, before);
    }

    #[test]
    fn metrics_that_somebody_has_changed_meanwhile_stay_theirs() {
        let mut entries = vec![entry("helm", &[METRICS])];
        lend(&mut entries);
        entries.push(entry("kubectl-edit", &[METRICS]));
        assert!(give_back(&mut entries));
        assert_eq!(
            entries,
            [entry("helm", &[]), entry("kubectl-edit", &[METRICS])]
        );
    }
}
