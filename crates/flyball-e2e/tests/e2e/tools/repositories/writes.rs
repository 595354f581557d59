//! `tune --write` and `lint --fix --write` change only what was named.

use super::{Repository, WEB};

/// A rise for which only the maximum is too low.
const TUNE: &str = "tune --load 6000m..x2 --write";

/// A base with two overlays. `production` is added to the kustomization of the second.
fn two_overlays(base: &str, production: &str) -> Repository {
    Repository::new(&[
        ("base/web.yaml", base),
        ("base/kustomization.yaml", "resources: [web.yaml]"),
        (
            "staging/kustomization.yaml",
            "resources: [../base]\nnamespace: staging",
        ),
        (
            "production/kustomization.yaml",
            &format!("resources: [../base]\n{production}"),
        ),
    ])
}

#[test]
fn a_shared_base_is_only_written_if_it_is_named() {
    let misspelled = WEB.replace("minReplicas", "minreplicas");

    for (command, base) in [(TUNE, WEB), ("lint --fix --write", &misspelled)] {
        for production in ["", "namespace: production"] {
            let repository = two_overlays(base, production);
            let rendered = || repository.tool("kubectl", "kustomize production").out;
            let before = rendered();

            let ended = repository.flyball(&format!("{command} staging"));
            let said = format!("{}{}", ended.out, ended.error);
            // Advice goes into a patch, but a fix belongs in its source.
            let is_refused = said.contains("production uses") && said.contains("merge patch");
            let is_patched = repository
                .read("staging/kustomization.yaml")
                .contains("maxReplicas: 15");
            assert_eq!(
                [is_patched, !is_refused, ended.code == 0],
                [command == TUNE; 3],
                "{said}"
            );
            assert_eq!(rendered(), before);

            repository.flyball(&format!("{command} base"));
            assert_ne!(rendered(), before);
        }
    }
}

#[test]
fn the_patch_that_decides_is_changed() {
    let repository = two_overlays(WEB, "patches: [{path: hpa.yaml}]");
    let patch = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\nspec:\n  maxReplicas: 9\n";
    repository.write("production/hpa.yaml", patch);

    let ended = repository.flyball(&format!("{TUNE} production"));

    assert_eq!(
        repository.read("production/hpa.yaml"),
        patch.replace('9', "15"),
        "{ended:?}"
    );
    assert_eq!(repository.read("base/web.yaml"), WEB);
}

#[test]
fn a_field_that_an_overlay_copies_to_another_is_not_written() {
    let replacement = "\
replacements:
- source: {kind: HorizontalPodAutoscaler, fieldPath: spec.maxReplicas}
  targets: [{select: {kind: HorizontalPodAutoscaler}, fieldPaths: [spec.minReplicas]}]
";
    let repository = two_overlays(WEB, replacement);

    let ended = repository.flyball(&format!("{TUNE} base"));

    assert!(
        ended.error.contains("also change other fields"),
        "{ended:?}"
    );
    assert_eq!(repository.read("base/web.yaml"), WEB);
}

#[test]
fn an_autoscaler_is_chosen_by_namespace_and_name() {
    let [first, second] = ["a", "b"].map(|namespace| {
        WEB.replace(
            "\nmetadata:\n",
            &format!("\nmetadata:\n  namespace: {namespace}\n"),
        )
    });
    let repository = Repository::new(&[("a.yaml", &first), ("b.yaml", &second)]);

    for command in [TUNE, "tune --load x9 --write"] {
        let ended = repository.flyball(&format!("{command} . --hpa web"));
        assert!(
            ended.code != 0 && ended.error.contains("a/web, b/web"),
            "{ended:?}"
        );
    }

    repository.flyball(&format!("{TUNE} . --hpa b/web"));
    assert_eq!(repository.read("a.yaml"), first);
    assert_eq!(
        repository.read("b.yaml"),
        second.replace("maxReplicas: 10", "maxReplicas: 15")
    );
}

#[test]
fn an_api_version_that_has_the_field_stays() {
    for version in ["v1", "v2beta1", "v2beta2"] {
        let old = WEB[..WEB.find("  metrics:").unwrap()].replace("/v2", &format!("/{version}"));
        let repository = Repository::new(&[("web.yaml", &old)]);

        let ended = repository.flyball(&format!("{TUNE} web.yaml"));

        assert_eq!(
            repository.read("web.yaml"),
            old.replace("maxReplicas: 10", "maxReplicas: 15"),
            "{ended:?}"
        );
    }
}

#[test]
fn nothing_is_written_until_a_doubted_unit_is_given() {
    for (heading, flag, is_written) in [
        ("cpu", "", false),
        ("cpu", "--load-unit cores", true),
        ("cpu", "--load-factor 1", true),
        ("cpu (cores)", "", true),
    ] {
        let export = format!("minutes,{heading}\n0,40.5\n10,60.5\n20,40.5\n");
        let repository = Repository::new(&[("web.yaml", WEB), ("cpu.csv", &export)]);

        let ended = repository.flyball(&format!("tune web.yaml --load cpu.csv --write {flag}"));

        assert_eq!(repository.read("web.yaml") != WEB, is_written, "{ended:?}");
        assert_eq!(ended.code == 0, is_written);
        assert_eq!(ended.error.contains("--load-unit"), !is_written);
    }
}

#[test]
fn tune_names_a_container_without_a_request() {
    let repository = Repository::new(&[(
        "web.yaml",
        &WEB.replace("---", "      - {name: exporter, image: exporter}\n---"),
    )]);
    let ended = repository.flyball(&format!("{TUNE} web.yaml"));
    assert!(
        ended
            .error
            .contains("container exporter has no cpu request"),
        "{ended:?}"
    );
}

#[test]
fn a_value_of_an_inline_patch_is_changed_in_its_kustomization() {
    let patch = r#"[{"op": "replace", "path": "/spec/maxReplicas", "value": 3}]"#;
    let overlay = format!(
        "{{resources: [../base], patches: [{{target: {{kind: HorizontalPodAutoscaler}}, patch: '{patch}'}}]}}"
    );
    let repository = Repository::new(&[
        ("base/kustomization.yaml", "resources: [web.yaml]"),
        ("base/web.yaml", WEB),
        ("production/kustomization.yaml", &overlay),
    ]);

    let ended = repository.flyball(&format!("{TUNE} production"));
    assert_eq!(
        repository.read("production/kustomization.yaml"),
        overlay.replace('3', "15"),
        "{ended:?}"
    );
}
