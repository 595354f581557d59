//! `lint` and `validate` pass only for what they have seen.

use flyball_e2e::repository::{Repository, WEB};
use serde_json::{Value, json};

const NOT_CHECKED: i32 = 7;
const CHART: &str = "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: db, repository: 'https://example.com'}]}";

fn application(helm: &Value) -> String {
    let source = json!({"repoURL": "https://charts.example.com", "chart": "tiles", "helm": helm});
    json!({"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": {"name": "tiles"}, "spec": {"source": source}}).to_string()
}

fn helm_release(values: &Value) -> String {
    json!({"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": {"name": "tiles"}, "spec": {"values": values}}).to_string()
}

/// The files of a repository that install a chart which can't be rendered, with this value of `autoscaling.enabled`.
fn installations(is_on: bool) -> Vec<Vec<(&'static str, String)>> {
    let values = json!({"autoscaling": {"enabled": is_on, "maxReplicas": 6}});
    let parameters = json!([{"name": "autoscaling.enabled", "value": is_on.to_string()}]);
    let helm_charts = json!({"helmCharts": [{"name": "tiles", "valuesInline": values}]});

    vec![
        vec![(
            "more/app.json",
            application(&json!({"valuesObject": values})),
        )],
        vec![(
            "more/app.json",
            application(&json!({"values": values.to_string()})),
        )],
        vec![(
            "more/app.json",
            application(&json!({"parameters": parameters})),
        )],
        vec![
            (
                "more/app.json",
                application(&json!({"valueFiles": ["$own/more/prod.yaml"]})),
            ),
            ("more/prod.yaml", values.to_string()),
        ],
        vec![("more/release.json", helm_release(&values))],
        vec![(
            "more/helmfile.yaml",
            format!("releases:\n- name: tiles\n  chart: example/tiles\n  values: [{values}]\n"),
        )],
        vec![("more/kustomization.yaml", helm_charts.to_string())],
        vec![("more/terraform/values.yaml", values.to_string())],
        vec![
            ("more/Chart.yaml", CHART.to_owned()),
            ("more/values.yaml", json!({"db": values}).to_string()),
        ],
    ]
}

/// These files, and an autoscaler without a finding.
fn beside_web(files: &[(&str, String)]) -> Repository {
    let repository = Repository::new(&[("web.yaml", WEB)]).without_tools();
    for (name, text) in files {
        repository.write(name, text);
    }
    repository
}

/// Both commands name the folder `more`, and `lint` passes after the user has accepted the gap.
#[track_caller]
fn assert_not_checked(repository: &Repository) {
    for command in ["lint .", "lint . --show error", "validate ."] {
        let ended = repository.flyball(command);
        let printed = [&*ended.out, &*ended.error].concat();
        let mut warnings = printed.lines().filter(|line| line.contains(": warning"));

        assert_eq!(ended.code, NOT_CHECKED, "{ended:?}");
        assert!(warnings.any(|line| line.starts_with("./more")), "{ended:?}");
    }

    for config in ["exclude: [more]", "rules: {folder-not-checked: ignore}"] {
        repository.write(".flyball-lint.yaml", config);
        let ended = repository.flyball("lint . --fail-on warning");
        assert_eq!(ended.code, 0, "{ended:?}");
    }
}

#[test]
fn a_chart_that_is_not_rendered_fails_only_if_its_values_turn_autoscaling_on() {
    for files in installations(true) {
        assert_not_checked(&beside_web(&files));
    }

    for files in installations(false) {
        for command in ["lint . --fail-on warning", "validate ."] {
            let ended = beside_web(&files).flyball(command);
            assert_eq!(ended.code, 0, "{files:?}: {ended:?}");
        }
    }
}

#[test]
fn a_skipped_autoscaler_fails_although_another_one_was_checked() {
    let other = WEB.replace("web", "mail");
    let (_, autoscaler) = other.split_once("---\n").unwrap();
    let templated = autoscaler.replace("  minReplicas: 2", "  {{- include \"limits\" . }}");
    let held =
        json!({"kind": "HorizontalPodAutoscaler", "spec": {"scaleTargetRef": {"name": "mail"}}});
    let template =
        json!({"apiVersion": "template.openshift.io/v1", "kind": "Template", "objects": [held]});

    for file in [
        ("more/mail.yaml", other.replace("80", "${TARGET}")),
        ("more/mail.yaml", format!("{other}---\n{templated}")),
        ("more/mail.yaml.j2", other.clone()),
        ("more/template.json", template.to_string()),
        (
            "more/main.tf",
            "resource kubernetes_horizontal_pod_autoscaler_v2 mail { scale_target_ref {} }"
                .to_owned(),
        ),
    ] {
        assert_not_checked(&beside_web(&[file]));
    }
}

#[test]
fn what_the_user_has_named_must_be_checked() {
    let values = json!({"hpa": {"enabled": true}});
    let repository = beside_web(&[
        ("chart/Chart.yaml", CHART.to_owned()),
        (
            "overlay/kustomization.yaml",
            "resources: ['https://example.com/base']".to_owned(),
        ),
    ]);
    assert_eq!(repository.flyball("lint .").code, 0);

    repository.write("release.json", &helm_release(&values));
    for path in ["chart", "overlay", "release.json"] {
        for command in ["lint", "validate"] {
            let ended = repository.flyball(&format!("{command} web.yaml {path}"));
            assert_eq!(ended.code, NOT_CHECKED, "{ended:?}");
        }
    }
}

#[test]
fn a_finding_decides_the_exit_code_although_something_was_not_checked() {
    let repository = beside_web(&installations(true)[0]);
    repository.write(
        "web.yaml",
        &WEB.replace("minReplicas: 2", "minReplicas: 20"),
    );

    assert_eq!(repository.flyball("lint .").code, 1);
    assert_eq!(repository.flyball("validate .").code, 6);
}

#[test]
fn validate_checks_the_fields_of_a_scaled_object() {
    let scaled = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\nspec:\n  scaleTargetRef: {name: web}\n  \
        maxReplicaCount: 5\n  triggers: [{type: cpu, metricType: Utilization, metadata: {value: '70'}}]\n";

    for (text, code) in [
        (scaled.to_owned(), 0),
        (scaled.replace("maxReplicaCount", "maxReplicas"), 6),
        (scaled.replace('5', "${MOST}"), NOT_CHECKED),
    ] {
        let repository = Repository::new(&[
            ("web.yaml", &text),
            ("kustomization.yaml", "resources: [web.yaml]"),
        ]);
        for path in ["web.yaml", "."] {
            let ended = repository.flyball(&format!("validate {path}"));
            assert_eq!(ended.code, code, "{ended:?}");
        }
    }
}

/// `lint --live` and bundles have these marks. `cargo xtask suite diagnosis/impersonation` has a real server that refuses.
#[test]
fn what_a_cluster_did_not_return_is_not_called_missing() {
    let misnamed = WEB.replacen("name: web", "name: webb", 1);
    let without_request = WEB.replace("{cpu: \"1\"}", "{}");

    for (text, resource, without_mark, with_mark) in [
        (&*misnamed, "deployments", 1, NOT_CHECKED),
        (&misnamed, "statefulsets", 1, 1),
        (&without_request, "limitranges", 1, NOT_CHECKED),
        (WEB, "limitranges", 0, 0),
        (WEB, "scaledobjects", 0, NOT_CHECKED),
        (WEB, "twins", 0, NOT_CHECKED),
    ] {
        let mark = json!({"apiVersion": "flyball.dev/v1", "kind": "UnreadResource", "metadata": {"name": resource}});
        let repository = Repository::new(&[
            ("all.yaml", text),
            ("marked.yaml", &format!("{text}---\n{mark}")),
        ]);

        let codes = ["lint all.yaml", "lint marked.yaml"].map(|line| repository.flyball(line).code);
        assert_eq!(codes, [without_mark, with_mark], "{resource}");
    }
}

#[test]
fn a_scaled_job_and_an_input_without_objects_are_no_pass() {
    let job = "{apiVersion: keda.sh/v1alpha1, kind: ScaledJob, metadata: {name: encode}, spec: {}}";
    assert_not_checked(&beside_web(&[("more/job.yaml", job.to_owned())]));

    for (text, code) in [
        ("", NOT_CHECKED),
        ("jobs: {test: {kind: unit}}", NOT_CHECKED),
        ("{apiVersion: v1, kind: List, items: []}", 0),
        ("{apiVersion: v1, kind: Service, metadata: {name: web}}", 0),
    ] {
        let repository = Repository::new(&[("a.yaml", text)]);
        for command in ["lint .", "validate ."] {
            let ended = repository.flyball(command);
            assert_eq!(ended.code, code, "{text}: {ended:?}");
        }
    }
}

#[test]
fn no_diff_or_excerpt_has_a_password() {
    let scaled = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\nspec:\n  scaleTargetRef: {name: web}\n  triggers:\n  \
        - {type: rabbitmq, metricType: Value, metadata: {host: 'amqp://me:otter@mq/', password: badger, queueName: a, mode: QueueLength, value: '20'}}\n";
    let repository = Repository::new(&[("mail.yaml", &scaled.replace("metricType", "metricTyp"))]);

    for command in [
        "lint mail.yaml --show info",
        "lint mail.yaml --show info -o sarif",
    ] {
        let ended = repository.flyball(command);
        assert!(
            !ended.out.contains("otter") && !ended.out.contains("badger"),
            "{ended:?}"
        );
        assert!(
            command.ends_with("sarif") || ended.out.contains("amqp://[hidden]@mq"),
            "{ended:?}"
        );
    }

    repository.write("mail.yaml", &scaled.replace("metricType: Value, ", ""));
    let ended = repository.flyball("tune mail.yaml --arrivals 1..3 --job-time 5s --wait 30s");
    assert!(
        ended.out.contains("password: [hidden]") && !ended.out.contains("otter"),
        "{ended:?}"
    );
    assert!(ended.error.contains("--write does"), "{ended:?}");
}

#[test]
fn a_simulation_names_the_release_whose_autoscaler_it_could_not_read() {
    for files in &installations(true)[..6] {
        let repository = Repository::new(&[]).without_tools();
        for (name, text) in files {
            repository.write(name, text);
        }

        let ended = repository.flyball("tune . --load x3");
        assert!(
            ended.code == 6 && ended.error.contains("turn autoscaling on"),
            "{ended:?}"
        );
    }
}
