//! Charts that Argo CD or Flux install with values from the repository.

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

/// A chart whose values for production are wrong, and an ApplicationSet with these generators.
fn with_set(generators: &Value, values: &str, namespace: &str, is_go: bool) -> Repository {
    let helm = json!({"releaseName": "web", "valueFiles": [values]});
    let source = json!({"repoURL": "shop", "path": "chart", "helm": helm});
    let spec = json!({"source": source, "destination": {"namespace": namespace}});
    let set = json!({
        "apiVersion": "argoproj.io/v1alpha1",
        "kind": "ApplicationSet",
        "metadata": {"name": "web"},
        "spec": {
            "goTemplate": is_go,
            "generators": generators,
            "template": {"metadata": {"name": values}, "spec": spec},
        },
    });

    Repository::new(&[
        (
            "chart/Chart.yaml",
            "{apiVersion: v2, name: web, version: 1.0.0}",
        ),
        ("chart/values.yaml", "min: 2"),
        (
            "chart/templates/web.yaml",
            &WEB.replace("minReplicas: 2", "minReplicas: {{ .Values.min }}"),
        ),
        ("stages/staging/eu.yaml", "min: 3"),
        ("stages/production/eu.yaml", "min: 20"),
        ("set.json", &set.to_string()),
    ])
}

#[test]
fn an_application_set_is_checked_if_the_repository_has_its_parameters() {
    let list = json!({"list": {"elements": [{"stage": "production"}, {"stage": "staging"}]}});
    let region = json!({"list": {"elements": [{"values": {"region": "eu"}}]}});
    let all = json!({"path": "stages/*"});
    let excluded = json!({"path": "stages/prod*", "exclude": true});
    let git = |folders| json!({"git": {"repoURL": "shop", "directories": folders}});
    let matrix = json!({"matrix": {"generators": [git(json!([all])), region]}});

    let wrong = Some("min-above-max");
    let unchecked = Some("folder-not-checked");
    #[rustfmt::skip]
    let rows = [
        (&list, "/stages/{{stage}}/eu.yaml", false, wrong),
        (&list, "/stages/{{ .stage }}/eu.yaml", true, wrong),
        (&list, "/stages/{{ .stage | lower }}/eu.yaml", true, unchecked),
        (&git(json!([all])), "/{{.path.path}}/eu.yaml", true, wrong),
        (&git(json!([all, excluded])), "/{{path}}/eu.yaml", false, None),
        (&matrix, "/stages/{{path.basename}}/{{values.region}}.yaml", false, wrong),
        (&json!({"clusters": {}}), "/stages/{{name}}/eu.yaml", false, unchecked),
    ];
    for (generator, values, is_go, expected) in rows {
        let (findings, report) = with_set(&json!([generator]), values, "shop", is_go).lint(".");

        let rules: Vec<_> = findings
            .iter()
            .filter_map(|one| one.split(' ').nth(1))
            .collect();
        assert_eq!(rules, Vec::from_iter(expected), "{values}: {report:#}");
    }
}

#[test]
fn a_named_chart_says_that_an_application_has_other_values() {
    let list = json!([{"list": {"elements": [{"stage": "production"}]}}]);
    let repository = with_set(&list, "/stages/{{stage}}/eu.yaml", "shop", false);

    for (command, has_note) in [
        ("lint chart", true),
        ("simulate chart --load x2", true),
        ("lint chart --values stages/staging/eu.yaml", false),
    ] {
        let ended = repository.flyball(command);
        let note = "has its default values here";
        assert_eq!(ended.error.contains(note), has_note, "{ended:?}");
    }
}

#[test]
fn the_name_of_an_autoscaler_chooses_its_application() {
    let list = json!([{"list": {"elements": [{"stage": "production"}, {"stage": "staging"}]}}]);
    let repository = with_set(&list, "/stages/{{stage}}/eu.yaml", "{{stage}}", false);
    let simulate = |hpa| repository.flyball(&format!("simulate . --load x2 --hpa {hpa}"));

    assert_eq!(simulate("staging/web").code, 0);
    assert!(simulate("production/web").error.contains("maxReplicas"));
    assert!(simulate("staging/wab").error.contains("they have web"));
    assert!(simulate("web").error.contains("Name one of them"));
}

#[test]
fn a_local_chart_gets_the_values_of_its_helm_release_if_all_are_known() {
    let patch = "{resources: [release.json], patches: [{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/values/min, value: 10}'}]}";

    for (values_from, kustomization, expected) in [
        (Value::Null, "resources: [release.json]", "min-above-max"),
        (
            json!([{"kind": "Secret", "name": "a"}]),
            "resources: [release.json]",
            "folder-not-checked",
        ),
        (Value::Null, patch, "no-room-to-scale"),
    ] {
        let release = json!({"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": {"name": "web"}, "spec": {
            "chart": {"spec": {"chart": "./chart", "sourceRef": {"kind": "GitRepository", "name": "shop"}}},
            "values": {"min": 20},
            "valuesFrom": values_from,
        }});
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
            ("flux/release.json", &release.to_string()),
            ("flux/kustomization.yaml", kustomization),
        ]);

        let (findings, report) = repository.lint(".");
        assert!(
            findings.len() == 1 && findings[0].ends_with(expected),
            "{report:#}"
        );
    }
}
