//! Charts give what `helm template` gives for a cluster of today.

use super::{Repository, WEB};

const CHART: &str = "apiVersion: v2\nname: shop\nversion: 1.0.0\n";

/// A chart with one template.
pub(super) fn chart(template: &str) -> Repository {
    Repository::new(&[
        ("chart/Chart.yaml", CHART),
        ("chart/templates/web.yaml", template),
    ])
}

#[test]
fn a_new_chart_has_an_autoscaler_only_with_values() {
    let repository = Repository::new(&[]);
    assert_eq!(repository.tool("helm", "create shop").code, 0);
    repository.write(
        "shop/values-prod.yaml",
        "resources: {requests: {cpu: 500m}}",
    );
    repository.is_noted(".", "./shop/templates/hpa.yaml rendered no autoscaler");
    repository.is_noted(".", "--values FILE (./shop/values-prod.yaml)");
    repository.write("ci.yaml", "appName: shop");
    let ended = repository.flyball("simulate . --load x3");
    assert!(
        ended.error.contains("the files have no autoscaler"),
        "{ended:?}"
    );
    let (findings, _) = repository.lint(". --set autoscaling.enabled=true");
    assert_eq!(
        findings,
        ["./shop/templates/deployment.yaml:0 request-missing"]
    );
    // The pod of `helm test` has the labels of the Deployment's pods.
    let explained =
        repository.flyball("explain --details -f . --helm-set autoscaling.enabled=true");
    assert!(explained.out.contains("has no pod"), "{explained:?}");
    let values = "--values shop/values-prod.yaml";
    let rendered = repository.tool(
        "helm",
        &format!("template blue shop --skip-tests {values} --set autoscaling.enabled=true"),
    );
    repository.agrees_with(
        &format!("shop --release blue {values} --helm-set autoscaling.enabled=true"),
        &rendered,
    );
}

#[test]
fn an_autoscaler_that_the_values_turn_off_fails_no_check() {
    let repository = chart(&format!(
        "{{{{ if .Values.hpa.enabled }}}}\n{WEB}{{{{ end }}}}\n"
    ));
    let codes = || ["lint .", "validate ."].map(|line| repository.flyball(line).code);
    repository.write("chart/values.yaml", "hpa: {enabled: false}");
    assert_eq!(codes(), [0, 0]);

    // Without its dependency, the chart can't be rendered.
    let dependency = "dependencies: [{name: a, version: 1.0.0, repository: 'https://example.com'}]";
    repository.write("chart/Chart.yaml", &format!("{CHART}{dependency}"));
    repository.write("web.yaml", WEB);
    assert_eq!(codes(), [0, 0]);

    repository.write("chart/values-prod.yaml", "hpa: {enabled: true}");
    assert_eq!(codes(), [7, 7]);
    repository.write("chart/Chart.yaml", CHART);
    assert_eq!(codes(), [7, 7]);
}

#[test]
fn a_chart_sees_the_version_and_the_apis_of_today() {
    let condition = r#"{{ if and (.Capabilities.APIVersions.Has "autoscaling/v2/HorizontalPodAutoscaler") (.Capabilities.APIVersions.Has "keda.sh/v1alpha1") (semverCompare "~1.37" .Capabilities.KubeVersion.Version) }}"#;
    let repository = chart(&format!("{condition}\n{WEB}{{{{ end }}}}\n"));
    assert_eq!(repository.lint(".").1["autoscalers"], 1);
    repository.is_noted(". --kube-version 1.30.0", "rendered no autoscaler");
    assert!(
        !repository
            .tool("helm", "template chart")
            .out
            .contains("kind:")
    );
}

#[test]
fn the_namespace_of_the_kubeconfig_is_not_used() {
    let template = WEB.replace(
        "\n  name: web",
        "\n  name: web\n  namespace: {{ .Release.Namespace }}",
    );
    let repository = chart(&template.replace("maxReplicas: 10", "maxReplicas: 1"));
    let kubeconfig = "current-context: a\ncontexts: [{name: a, context: {namespace: mine}}]";
    repository.write("../kubeconfig", kubeconfig);
    assert!(
        repository
            .tool("helm", "template chart")
            .out
            .contains("namespace: mine")
    );
    for (flags, namespace) in [(".", "default"), (". --release-namespace shop", "shop")] {
        assert_eq!(
            repository.lint(flags).1["findings"][0]["namespace"],
            namespace
        );
    }
}

#[test]
fn values_that_are_not_used_are_reported() {
    assert_eq!(chart(WEB).flyball("lint . --values missing.yaml").code, 2);
    Repository::new(&[]).is_noted(". --set a=1", "there is no chart");
}

#[test]
fn missing_values_and_dependencies_are_named() {
    let repository =
        chart(&WEB.replace("80", r#"{{ required "give a percent" .Values.percent }}"#));
    repository.is_noted(".", "give a percent. Give values with --values");
    assert_eq!(repository.lint(". --set percent=70").1["autoscalers"], 1);
    let dependency = "dependencies: [{name: db, version: 1.0.0, condition: db.enabled}]";
    repository.write("chart/Chart.yaml", &format!("{CHART}{dependency}"));
    repository.is_noted(
        ". --set percent=70,db.enabled=false",
        "Run `helm dependency build` first",
    );
    repository
        .without_tools()
        .is_noted(".", "helm was not found");
}

#[test]
fn a_finding_in_a_subchart_with_an_alias_names_its_file_and_has_no_fix() {
    let repository = chart("");
    let dependency = "dependencies: [{name: web, version: 1.0.0, alias: front}]";
    repository.write("chart/Chart.yaml", &format!("{CHART}{dependency}"));
    repository.write(
        "chart/charts/vendored/Chart.yaml",
        &CHART.replace("shop", "web"),
    );
    repository.write(
        "chart/charts/vendored/templates/web.yaml",
        &WEB.replace("autoscaling/v2", "autoscaling/v2beta2"),
    );
    let (findings, report) = repository.lint(".");
    assert_eq!(
        findings,
        ["./chart/charts/vendored/templates/web.yaml:17 api-version-removed"]
    );
    assert_eq!(report["findings"][0]["fixable"], false);
}

#[test]
fn a_chart_that_needs_its_name_from_values_asks_for_them() {
    let repository = chart(&WEB.replace("  name: web", "  name: {{ .Values.name }}"));
    repository.is_noted(".", "its autoscaler has no valid name. Give values");
    assert_eq!(repository.lint(". --set name=web").1["autoscalers"], 1);
}

#[test]
fn a_plain_manifest_beside_a_chart_is_neither_mixed_in_nor_dropped_silently() {
    let repository = Repository::new(&[
        ("c/Chart.yaml", CHART),
        ("c/templates/all.yaml", WEB),
        ("c/dev.yaml", WEB),
    ]);
    let ended = repository.flyball("explain -f .");
    assert!(ended.error.contains("./c (name its files)"), "{ended:?}");
    let ended = repository.flyball("explain -f c");
    assert!(
        ended.code == 0 && ended.error.contains("plain files of c are left out"),
        "{ended:?}"
    );
}

#[test]
fn notes_name_the_switch_of_a_template_and_say_why_it_is_not_fixed() {
    let old = WEB.replace("/v2", "/v2beta2");
    let template = format!("{{{{- if .Values.scaled }}}}\n{old}{{{{- end }}}}\n");
    let repository = Repository::new(&[("Chart.yaml", CHART), ("templates/all.yaml", &template)]);
    repository.is_noted(".", "it depends on the value scaled");
    let ended = repository.flyball("lint . --set scaled=true --fix");
    assert!(
        ended.error.contains("is not fixed: a template"),
        "{ended:?}"
    );
}

#[test]
fn values_that_helmfile_replaces_are_not_reported() {
    let template = WEB.replace("maxReplicas: 10", "maxReplicas: {{ .Values.most }}");
    for name in ["helmfile.d/a.yaml", "helmfile.d/a.yaml.gotmpl"] {
        let repository = Repository::new(&[
            ("c/Chart.yaml", CHART),
            ("c/values.yaml", "most: 0"),
            ("c/templates/all.yaml", &template),
            (
                name,
                "releases:\n- name: {{ env \"A\" }}\n  chart: ../c\n  values: [{most: 5}]\n",
            ),
        ]);
        repository.is_noted(".", &format!("as the helmfile {name} installs it"));
        assert_eq!(repository.flyball("lint c").code, 1);
    }
}

#[test]
fn a_placeholder_as_a_name_asks_for_values_unless_the_template_has_it() {
    let named = |name: &str| {
        let (_, autoscaler) = WEB.split_once("---").unwrap();
        chart(&autoscaler.replacen("name: web", &format!("name: {name}"), 1))
    };
    named("{{ .Values.name | default \"changeMe\" }}").is_noted(".", "no valid name");
    assert_eq!(named("changeMe").flyball("lint .").code, 1);
}

#[test]
fn a_target_that_depends_on_the_release_is_not_called_missing() {
    let repository = chart(&WEB.replacen("name: web", "name: {{ .Release.Name }}", 1));
    let ended = repository.flyball("lint .");
    assert!(
        ended.code == 0 && ended.error.contains("with --release"),
        "{ended:?}"
    );
    assert_eq!(repository.flyball("lint . --release web").code, 0);
    assert_eq!(repository.flyball("lint . --release shop").code, 1);
}

/// The text of a `Chart.yaml` with one dependency.
fn depending(name: &str, dependency: &str, path: &str) -> String {
    let chart = CHART.replace("shop", name);
    format!(
        "{chart}dependencies: [{{name: {dependency}, version: 1.0.0, repository: 'file://{path}'}}]"
    )
}

#[test]
fn dependencies_inside_the_repository_need_no_download() {
    let invalid = WEB.replace("minReplicas: 2", "minReplicas: 20");
    let repository = Repository::new(&[
        ("shop/Chart.yaml", &depending("shop", "web", "../parts/web")),
        (
            "parts/web/Chart.yaml",
            &depending("web", "common", "../common"),
        ),
        ("parts/web/templates/all.yaml", r#"{{ include "all" . }}"#),
        (
            "parts/common/Chart.yaml",
            &format!("{}type: library", CHART.replace("shop", "common")),
        ),
        (
            "parts/common/templates/_all.tpl",
            &format!("{{{{- define \"all\" }}}}\n{invalid}{{{{- end }}}}"),
        ),
    ]);

    let (findings, report) = repository.lint("shop");

    assert_eq!(
        findings,
        ["parts/web/templates/all.yaml:0 min-above-max"],
        "{report:#}"
    );
    assert_eq!(std::fs::read_dir(repository.at("shop")).unwrap().count(), 1);
}

#[test]
fn a_dependency_outside_the_repository_or_in_a_loop_is_not_rendered() {
    for (path, why) in [
        ("../../web", "is outside the repository"),
        ("../chart", "they form a loop"),
    ] {
        let repository = chart(WEB);
        repository.write("../web/Chart.yaml", &CHART.replace("shop", "web"));
        repository.write("chart/Chart.yaml", &depending("shop", "web", path));

        repository.is_noted("chart", why);
        assert_eq!(repository.flyball("lint chart").code, 7);
    }
}

#[test]
fn values_beside_a_chart_that_turn_its_autoscaler_on_must_be_given() {
    let repository = chart(&format!(
        "{{{{- if .Values.hpa.enabled }}}}\n{WEB}{{{{- end }}}}\n"
    ));
    repository.write("other/web.yaml", WEB);
    repository.write("chart/values.yaml", "hpa: {enabled: false}");
    assert_eq!(repository.flyball("lint .").code, 0);

    repository.write("chart/values-prod.yaml", "hpa: {enabled: true}");
    assert_eq!(repository.flyball("lint .").code, 7);
    assert_eq!(
        repository
            .flyball("lint . --values chart/values-prod.yaml")
            .code,
        0
    );
}
