//! The fields of a twin that `deploy/kube-state-metrics` reads exist.
#![expect(
    clippy::unwrap_used,
    reason = "a test that cannot go on fails by panicking"
)]

use std::path::Path;

use serde_json::{Value, json};

fn read(path: &str) -> Value {
    let file = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../deploy")
        .join(path);
    serde_saphyr::from_str(&std::fs::read_to_string(file).unwrap()).unwrap()
}

/// The schema of what is at `path`; for a list, that of its items.
fn at<'s>(schema: &'s Value, path: &Value) -> &'s Value {
    let mut found = schema;
    for name in path.as_array().into_iter().flatten() {
        let around = found.get("items").unwrap_or(found);
        found = &around["properties"][name.as_str().unwrap()];
        assert!(!found.is_null(), "{path} is not a field: {name}");
    }
    found
}

#[test]
fn each_metric_and_label_is_a_field_of_the_twin() {
    let definition = read("crds/horizontalpodautoscalers.autoscaling.flyball.dev.yaml");
    let mut schema = definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"].clone();
    // A definition does not describe the metadata that all objects have.
    schema["properties"]["metadata"]["properties"] =
        json!({"name": {}, "namespace": {}, "generation": {}, "creationTimestamp": {}});
    let config = read("kube-state-metrics/twin.yaml");
    let resource = &config["spec"]["resources"][0];
    let labels = |of: &Value, schema: &Value| {
        for path in of["labelsFromPath"].as_object().into_iter().flatten() {
            at(schema, path.1);
        }
    };
    labels(resource, &schema);
    let metrics = resource["metrics"].as_array().unwrap();
    assert_ne!(metrics.len(), 0);
    for metric in metrics {
        let each = &metric["each"];
        let how = each.get("gauge").or_else(|| each.get("info")).unwrap();
        let inner = at(&schema, &how["path"]);
        at(inner, &how["valueFrom"]);
        labels(how, inner);
    }
}
