//! Kustomizations give what `kubectl kustomize` gives, and findings point at the user's files.

use super::{Repository, WEB};

#[test]
fn an_overlay_is_simulated_without_its_base() {
    let repository = Repository::of("overlays");
    let ended = repository.flyball("simulate . --load x3 --no-delays");
    assert!(ended.out.contains("from 4 to 11 pods"), "{ended:?}");
    repository.agrees_with(".", &repository.tool("kubectl", "kustomize prod"));
}

#[test]
fn a_kustomization_that_only_lists_files_gives_what_the_tool_gives() {
    let repository = Repository::of("wrong-neighbour");
    repository.agrees_with(
        ".",
        &repository.tool("kubectl", "kustomize lessons/scaling"),
    );
}

#[test]
fn a_patch_removes_a_finding() {
    let repository = Repository::of("patched");
    let (findings, report) = repository.lint(".");
    assert_eq!(
        (findings, report["notes"].to_string()),
        (vec![], "[]".to_owned())
    );
    assert_eq!(repository.lint("upstream").0.len(), 1);
}

#[test]
fn several_overlays_are_listed() {
    let repository = Repository::of("overlays");
    repository.write(
        "dev/kustomization.yaml",
        "resources: [../base]\nnamespace: dev",
    );
    for command in [
        "simulate . --load x3",
        "tune . --load x3",
        "explain -f .",
        "panel .",
    ] {
        let ended = repository.flyball(command);
        assert!(
            ended.code == 2 && ended.error.contains("Name one of them:\n  ./dev\n  ./prod"),
            "{ended:?}"
        );
    }
    assert_eq!(repository.lint(".").1["autoscalers"], 2);
}

#[test]
fn all_kinds_of_references_work_in_the_copy() {
    let overlay = "\
Resources: [../base]
namePrefix: prod-
namespace: shop
components: [../floor]
configMapGenerator: [{name: sizes, envs: [sizes.env], files: [sizes.env, other=sizes.env]}]
patchesStrategicMerge:
- |
  apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web}
  spec: {replicas: 5}
replacements: [{path: replacement.yaml}]
transformers: [../transformers]
";
    let replacement = "\
source: {kind: ConfigMap, name: sizes, fieldPath: data.MAX}
targets: [{select: {kind: HorizontalPodAutoscaler}, fieldPaths: [spec.maxReplicas]}]
";
    let floor = "\
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches: [{target: {kind: HorizontalPodAutoscaler}, path: floor.json}]
";
    let transformer = "\
apiVersion: builtin
kind: LabelTransformer
metadata: {name: team}
labels: {team: shop}
fieldSpecs: [{path: metadata/labels, create: true}]
";
    let repository = Repository::of("overlays");
    for (name, text) in [
        ("prod/kustomization.yaml", overlay),
        ("prod/sizes.env", "MAX=7\n"),
        ("prod/replacement.yaml", replacement),
        ("floor/kustomization.yaml", floor),
        (
            "floor/floor.json",
            r#"[{"op": "replace", "path": "/spec/minReplicas", "value": 3}]"#,
        ),
        ("transformers/kustomization.yaml", "resources: [team.yaml]"),
        ("transformers/team.yaml", transformer),
    ] {
        repository.write(name, text);
    }
    repository.agrees_with("prod", &repository.tool("kubectl", "kustomize prod"));
}

#[test]
fn a_finding_has_a_line_only_where_the_file_has_the_rendered_value() {
    let inline = "\
resources: [../base]
patches:
- target: {kind: HorizontalPodAutoscaler}
  patch: '[{\"op\": \"replace\", \"path\": \"/spec/maxReplicas\", \"value\": 0}]'
";
    let patch =
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 3\n";
    let repository = Repository::new(&[
        ("base/kustomization.yaml", "resources: [web.yaml]"),
        (
            "base/web.yaml",
            &WEB.replace("autoscaling/v2", "autoscaling/v2beta2"),
        ),
        (
            "a/kustomization.yaml",
            "resources: [../base]\nnamePrefix: a-\npatches: [{path: size.yaml}]",
        ),
        ("a/size.yaml", patch),
        ("b/kustomization.yaml", inline),
    ]);
    let (findings, report) = repository.lint(".");
    assert_eq!(
        findings.first().unwrap(),
        "./a/size.yaml:5 replicas-in-manifest"
    );
    assert!(
        findings[1].starts_with("./base/web.yaml:0 "),
        "{findings:?}"
    );
    assert_eq!(
        findings.last().unwrap(),
        "./base/web.yaml:17 api-version-removed"
    );
    let overlays = &report["findings"][findings.len() - 1]["renderedIn"];
    assert_eq!(overlays.to_string(), r#"["./a","./b"]"#);
    let problems = repository.flyball("validate b").out;
    assert!(
        problems.contains("base/web.yaml: web: spec.maxReplicas"),
        "{problems}"
    );
    assert!(
        problems.contains("base/web.yaml:17:1: web: apiVersion"),
        "{problems}"
    );
}

#[test]
fn a_comment_in_a_base_suppresses_a_finding_of_one_overlay() {
    let repository = Repository::of("overlays");
    let comment = "maxReplicas: 2 # flyball-lint: ignore no-room-to-scale: two licences";
    repository.write("base/web.yaml", &WEB.replace("maxReplicas: 10", comment));
    repository.write(
        "dev/kustomization.yaml",
        "resources: [../base]\nnamespace: dev",
    );
    let (findings, report) = repository.lint(".");
    assert_eq!((findings, &report["suppressed"]), (vec![], &1.into()));
}

#[test]
fn a_failure_of_the_tool_is_reported_with_its_message() {
    let repository = Repository::of("overlays");
    repository.write("base/web.yaml", &WEB.replace("name: web", "name: webshop"));
    repository.is_noted(".", "./prod was not rendered: kubectl failed: no ");
}

#[test]
fn an_overlay_is_rendered_without_the_secrets_that_are_not_in_git() {
    let repository = Repository::of("overlays");
    let simulate = || repository.flyball("simulate prod --load x3 --no-delays");
    let whole = simulate().out;
    assert!(whole.contains("from 4 to 11 pods"), "{whole}");
    let secrets = "secretGenerator: [{name: a, envs: [a.env], files: [key=tls.key]}]";
    let base = format!("resources: [web.yaml, secret.yaml]\n{secrets}");
    repository.write("base/kustomization.yaml", &base);
    let ended = simulate();
    assert_eq!(ended.out, whole);
    assert_eq!(ended.error.matches("does not exist").count(), 1);
    for file in ["base/a.env", "base/tls.key", "base/secret.yaml"] {
        assert!(ended.error.contains(file), "{}", ended.error);
    }
}

#[test]
fn no_claim_depends_on_a_file_that_does_not_exist() {
    let (_, autoscaler) = WEB.split_once("---\n").unwrap();
    let repository = Repository::new(&[
        ("kustomization.yaml", "resources: [hpa.yaml, target.yaml]"),
        ("hpa.yaml", autoscaler),
    ]);
    let (findings, report) = repository.lint(".");
    assert_eq!((findings, &report["autoscalers"]), (vec![], &1.into()));

    let replaced = "\
resources: [hpa.yaml]
configMapGenerator: [{name: sizes, envs: [usual.env, own.env]}]
replacements:
- source: {kind: ConfigMap, name: sizes, fieldPath: data.MAX}
  targets: [{select: {kind: HorizontalPodAutoscaler}, fieldPaths: [spec.maxReplicas]}]
";
    repository.write("kustomization.yaml", replaced);
    repository.write("usual.env", "MAX=0\n");
    repository.is_noted(".", "was not rendered: ./own.env does not exist");
}

#[test]
fn replicas_of_an_overlay_are_found_also_if_it_writes_the_annotation_of_origins() {
    let plain = "resources: [web.yaml]\nreplicas: [{name: web, count: 3}]\n";
    let repository = Repository::new(&[("kustomization.yaml", plain), ("web.yaml", WEB)]);
    let help = repository.lint(".").1["findings"][0]["help"].to_string();
    assert!(help.contains("a kustomization sets it"), "{help}");
    let annotation = "commonAnnotations: {config.kubernetes.io/origin: kustomize}\n";
    repository.write("kustomization.yaml", &format!("{plain}{annotation}"));
    let expected = ["./kustomization.yaml:2 replicas-in-manifest"];
    assert_eq!(repository.lint(".").0, expected);
}
