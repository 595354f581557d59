//! Charts that Argo CD Applications install with values from the repository.

use serde_json::{Value, json};

use super::{Repository, WEB};

fn application(name: &str, helm: &Value) -> String {
    let sources = json!([
        {"repoURL": "shop", "path": "chart", "helm": helm},
        {"repoURL": "shop", "ref": "own"},
        {"repoURL": "other", "ref": "other"},
    ]);
    json!({
        "apiVersion": "argoproj.io/v1alpha1",
        "kind": "Application",
        "metadata": {"name": name},
        "spec": {"sources": sources},
    })
    .to_string()
}

#[test]
fn each_application_is_checked_with_its_values_or_reported_as_not_checked() {
    let parameters = json!([{"name": "min", "value": "20"}, {"name": "text", "value": "a,b"}]);

    for (helm, expected) in [
        (json!({"valueFiles": ["../high.yaml"]}), "min-above-max"),
        (
            json!({"valueFiles": ["values.yaml", "/high.yaml"]}),
            "min-above-max",
        ),
        (json!({"valueFiles": ["$own/high.yaml"]}), "min-above-max"),
        (
            json!({"valueFiles": ["/high.yaml"], "values": "min: 10"}),
            "no-room-to-scale",
        ),
        (
            json!({"values": "min: 20", "valuesObject": {"min": 10}}),
            "no-room-to-scale",
        ),
        (
            json!({"valuesObject": {"min": 10}, "parameters": parameters}),
            "min-above-max",
        ),
        (
            json!({"valueFiles": ["$other/high.yaml"]}),
            "folder-not-checked",
        ),
        (
            json!({"valueFiles": ["../../outside.yaml"]}),
            "folder-not-checked",
        ),
        (
            json!({"valueFiles": ["missing.yaml"]}),
            "folder-not-checked",
        ),
    ] {
        let repository = Repository::new(&[
            (
                "chart/Chart.yaml",
                "{apiVersion: v2, name: web, version: 1.0.0}",
            ),
            ("chart/values.yaml", "min: 2"),
            (
                "chart/templates/web.yaml",
                &WEB.replace("minReplicas: 2", "minReplicas: {{ .Values.min }}"),
            ),
            ("high.yaml", "min: 20"),
            ("../outside.yaml", "min: 20"),
            ("argo/a.json", &application("staging", &Value::Null)),
            ("argo/b.json", &application("production", &helm)),
        ]);

        let (findings, report) = repository.lint(".");

        assert!(
            findings.len() == 1 && findings[0].ends_with(expected),
            "{helm}: {report:#}"
        );
        assert!(
            report["findings"]
                .to_string()
                .contains("Application production"),
            "{report:#}"
        );
    }
}
