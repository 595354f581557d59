//! `lint` says each thing once, names the place that the user can change, and says what it has not checked.

use super::{Repository, WEB};

/// Both outputs of `lint` for a whole repository.
fn linted(files: &[(&str, &str)]) -> String {
    let ended = Repository::new(files).flyball("lint .");
    ended.out + &ended.error
}

fn with_replicas() -> String {
    WEB.replacen("\nspec:\n", "\nspec:\n  replicas: 2\n", 1)
}

#[test]
fn argo_cd_must_also_ignore_the_field_manager_flyball() {
    for (managers, is_advised) in [
        ("kube-controller-manager", true),
        ("kube-controller-manager, flyball", false),
    ] {
        let application = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: web}}\nspec:\n  source: {{path: web}}\n  \
             ignoreDifferences: [{{group: apps, kind: Deployment, managedFieldsManagers: [{managers}]}}]\n  \
             syncPolicy: {{syncOptions: [RespectIgnoreDifferences=true]}}\n"
        );

        let said = linted(&[
            ("argo.yaml", &application),
            ("web/web.yaml", &with_replicas()),
        ]);

        assert_eq!(said.contains("managedFieldsManagers"), is_advised, "{said}");
    }
}

#[test]
fn replicas_are_no_finding_if_argo_cd_leaves_them_alone() {
    let application = |name: &str, option: &str| {
        format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: web}}\nspec:\n  source: {{path: apps/web}}\n  \
             ignoreDifferences: [{{group: apps, kind: Deployment, name: {name}, jsonPointers: [/spec/replicas]}}]\n  \
             syncPolicy: {{syncOptions: [{option}]}}\n"
        )
    };
    for (name, option, is_found) in [
        ("web", "RespectIgnoreDifferences=true", false),
        ("web", "", true),
        ("other", "RespectIgnoreDifferences=true", true),
    ] {
        let application = application(name, option);
        let web = with_replicas();
        let plain = [("argo.yaml", &*application), ("apps/web/web.yaml", &web)];
        let overlay = [
            plain[0],
            ("base/web.yaml", &web),
            (
                "apps/web/kustomization.yaml",
                "resources: [../../base/web.yaml]\n",
            ),
        ];
        for said in [linted(&plain), linted(&overlay)] {
            assert_eq!(
                said.contains("replicas-in-manifest"),
                is_found,
                "{name} {option}: {said}"
            );
        }
    }
}

#[test]
fn a_repeated_help_text_or_note_is_printed_once() {
    let web = with_replicas();
    let chart = "helmCharts: [{name: dns, repo: 'https://charts.example'}]\n";
    let addons = ["a", "b", "c"].map(|name| format!("addons/{name}/kustomization.yaml"));
    let mut files = vec![("one/web.yaml", &*web), ("two/web.yaml", &web)];
    files.extend(addons.iter().map(|name| (name.as_str(), chart)));
    let said = linted(&files);
    let counts = [
        "[replicas-in-manifest]",
        "help: remove",
        "was not rendered",
        "addons/c",
    ]
    .map(|text| said.matches(text).count());
    assert_eq!(counts, [2, 1, 1, 1], "{said}");
}

#[test]
fn autoscalers_of_other_tools_are_named_with_a_way_to_check_them() {
    let hpa = "{kind: HorizontalPodAutoscaler, spec: {scaleTargetRef: {name: web}}}";
    let template =
        format!("apiVersion: template.openshift.io/v1\nkind: Template\nobjects: [{hpa}]\n");
    for (name, text, advice) in [
        (
            "main.tf",
            "resource \"kubernetes_horizontal_pod_autoscaler_v2\" \"web\" {}\n",
            "flyball lint -A",
        ),
        ("template.yaml", &template, "oc process --local"),
        (
            "tasks.yaml",
            &format!("- k8s: {{definition: {hpa}}}\n"),
            "flyball lint --live",
        ),
    ] {
        let said = linted(&[(name, text)]);
        assert!(said.contains(name) && said.contains(advice), "{said}");
    }
}

#[test]
fn a_target_in_each_file_is_checked_with_its_own_autoscaler() {
    let said = linted(&[("live.yaml", WEB), ("trial.yaml", &with_replicas())]);
    assert!(
        said.contains("trial.yaml:") && !said.contains("not checked"),
        "{said}"
    );
}

#[test]
fn replicas_from_a_kustomization_are_reported_there() {
    let said = linted(&[
        ("web.yaml", WEB),
        (
            "kustomization.yaml",
            "resources: [web.yaml]\nreplicas:\n- {name: web, count: 3}\n",
        ),
    ]);
    assert!(said.contains("kustomization.yaml:3:"), "{said}");
}

#[test]
fn replicas_in_a_patch_and_its_base_are_both_named() {
    let patch =
        "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 6}}";
    let said = linted(&[
        ("web.yaml", &with_replicas()),
        ("more.yaml", patch),
        (
            "kustomization.yaml",
            "resources: [web.yaml]\npatches: [{path: more.yaml}]",
        ),
    ]);

    assert!(
        said.contains("./more.yaml:1:") && said.contains("./web.yaml:"),
        "{said}"
    );
}

#[test]
fn the_error_of_a_loop_in_a_template_is_printed_once() {
    let web = WEB
        .replace("minReplicas: 2", "minReplicas: 20")
        .replace(": web", ": web-{{ . }}");
    let template = format!("{{{{ range until 4 }}}}\n---\n{web}\n{{{{ end }}}}");
    let said = linted(&[
        ("Chart.yaml", "{apiVersion: v2, name: web, version: 1.0.0}"),
        ("templates/web.yaml", &template),
    ]);

    assert_eq!(said.matches("[min-above-max]").count(), 1, "{said}");
    assert!(said.contains("found 4 times"), "{said}");
}
