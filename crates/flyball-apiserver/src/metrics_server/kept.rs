//! The fields of an object that the mirror keeps: those that the load model and the metrics APIs
//! read. So a cluster with many large pods needs little memory.

use serde_json::{Map, Value};

use super::mirror::Collection;

/// Fields of the metadata of every object.
const METADATA: [&str; 7] = [
    "name",
    "namespace",
    "uid",
    "labels",
    "ownerReferences",
    "creationTimestamp",
    "deletionTimestamp",
];
/// The prefix of our own annotations. Others can be large, and are not needed.
const ANNOTATIONS: &str = "flyball.dev/";

/// The part of `object` that is kept, with version and kind, which the items of lists do not have.
pub(super) fn kept(collection: &Collection, object: &Value) -> Value {
    let mut kept = Map::new();
    kept.insert("apiVersion".to_owned(), collection.api_version.into());
    kept.insert("kind".to_owned(), collection.kind.kind.clone().into());
    kept.insert("metadata".to_owned(), metadata(&object["metadata"]));
    if collection.resource == "pods" {
        kept.insert("spec".to_owned(), spec(&object["spec"]));
        kept.insert("status".to_owned(), status(&object["status"]));
    }
    Value::Object(kept)
}

fn metadata(from: &Value) -> Value {
    let mut kept = fields(from, &METADATA);
    if let Some(annotations) = from["annotations"].as_object() {
        let ours: Map<String, Value> = annotations
            .iter()
            .filter(|(key, _)| key.starts_with(ANNOTATIONS))
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect();
        if !ours.is_empty() {
            kept["annotations"] = Value::Object(ours);
        }
    }
    kept
}

fn spec(from: &Value) -> Value {
    let mut kept = fields(from, &["nodeName", "resources"]);
    for list in ["containers", "initContainers"] {
        if from[list].is_array() {
            kept[list] = each(&from[list], &["name", "resources", "restartPolicy"]);
        }
    }
    kept
}

fn status(from: &Value) -> Value {
    let mut kept = fields(from, &["phase"]);
    kept["conditions"] = each(
        &from["conditions"],
        &["type", "status", "lastTransitionTime"],
    );
    kept["containerStatuses"] = each(&from["containerStatuses"], &["name", "state"]);
    kept
}

fn fields(from: &Value, names: &[&str]) -> Value {
    let found = names
        .iter()
        .filter_map(|&name| Some((name.to_owned(), from.get(name)?.clone())));
    Value::Object(found.collect())
}

fn each(from: &Value, names: &[&str]) -> Value {
    let items = from.as_array().into_iter().flatten();
    items.map(|item| fields(item, names)).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::mirror::COLLECTIONS;
    use super::*;

    #[test]
    fn a_pod_keeps_what_metrics_are_made_of() {
        let pod = json!({
            "metadata": {
                "name": "web-1",
                "namespace": "default",
                "annotations": {"flyball.dev/load": "{}", "notes": "long"},
                "managedFields": [{}],
            },
            "spec": {
                "nodeName": "n1",
                "volumes": [{}],
                "containers": [{"name": "app", "image": "i", "resources": {"requests": {"cpu": "1"}}}],
            },
            "status": {
                "phase": "Running",
                "podIP": "10.0.0.1",
                "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "t", "message": "m"}],
                "containerStatuses": [{"name": "app", "imageID": "i", "state": {"running": {"startedAt": "t"}}}],
            },
        });
        let expected = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {
                "name": "web-1",
                "namespace": "default",
                "annotations": {"flyball.dev/load": "{}"},
            },
            "spec": {
                "nodeName": "n1",
                "containers": [{"name": "app", "resources": {"requests": {"cpu": "1"}}}],
            },
            "status": {
                "phase": "Running",
                "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "t"}],
                "containerStatuses": [{"name": "app", "state": {"running": {"startedAt": "t"}}}],
            },
        });
        let pods = COLLECTIONS.iter().find(|one| one.resource == "pods");
        assert_eq!(kept(pods.unwrap(), &pod), expected);
    }
}
