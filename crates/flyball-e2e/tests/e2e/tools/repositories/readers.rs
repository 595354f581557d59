//! A write leaves each file alone that another environment reads, or may read.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use super::places::{TUNE, application, quiet_week, tuned, with_chart};
use super::{Repository, WEB};

const PATCH: &str = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {maxReplicas: 9}}";

#[test]
fn a_shared_file_of_values_stays_however_the_other_release_names_it() {
    let set = "{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {name: cart}, spec: {generators: [{clusters: {}}], \
               template: {spec: {source: {path: chart, helm: {valueFiles: ['/common/{{name}}.yaml']}}}}}}";
    let release = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: cart, namespace: cart}, spec: {chart: {spec: \
                   {chart: chart, sourceRef: {kind: GitRepository}, valuesFiles: [chart/values.yaml, 'common/${SIZE}.yaml']}}}}";
    let cart = |entry: &str| application("cart", &format!("valueFiles: ['{entry}']"));
    let broken = |entry: &str| cart(entry).replace("spec:\n", "<<<<<<< HEAD\nspec:\n\t");

    for (file, other, expected) in [
        ("cart.yaml", cart("../common/*.yaml"), "shop.yaml"),
        ("cart.yaml", cart("/**/sizes.yaml"), "shop.yaml"),
        (
            "cart.yaml",
            cart("../common/$ARGOCD_ENV_SIZE.yaml"),
            "shop.yaml",
        ),
        ("cart.yaml", broken("../common/sizes.yaml"), "shop.yaml"),
        ("cart.yaml", set.to_owned(), "shop.yaml"),
        ("cart.yaml", release.to_owned(), "shop.yaml"),
        (
            "cart/kustomization.yaml",
            "helmCharts: [{name: db, valuesFile: ../common/sizes.yaml}]".to_owned(),
            "shop.yaml",
        ),
        ("cart.yaml", cart("../chart/v*.yaml"), "common/sizes.yaml"),
        ("cart.yaml", broken("../other.yaml"), "common/sizes.yaml"),
    ] {
        let shop = application("shop", "valueFiles: [../common/sizes.yaml]");
        let repository = with_chart(&[
            ("common/sizes.yaml", "most: 10\n"),
            ("shop.yaml", &shop),
            (file, &other),
        ]);

        let (changed, said) = tuned(&repository, ". --hpa shop/web");

        assert_eq!(changed, expected, "{other}: {said}");
        assert_eq!(
            said.contains("cart.yaml can't be parsed"),
            other.contains("<<<"),
            "{said}"
        );
    }
}

#[test]
fn a_placeholder_of_a_set_does_not_block_the_file_that_the_user_names() {
    let set = "{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {name: web}, spec: {generators: [{clusters: {}}], \
               template: {spec: {source: {path: chart, helm: {valueFiles: ['/envs/{{name}}.yaml']}}}}}}";
    let repository = with_chart(&[("envs/prod.yaml", "most: 10\n"), ("set.yaml", set)]);

    assert_eq!(
        tuned(&repository, "chart --values envs/prod.yaml").0,
        "envs/prod.yaml"
    );
    assert!(
        repository
            .flyball("lint .")
            .out
            .contains("only Argo CD knows")
    );
}

#[test]
fn only_the_named_overlay_changes() {
    let middle = format!("resources: [../base]\npatches: [{{patch: '{PATCH}'}}]\n");
    let broken = "resources:\n<<<<<<< HEAD\n- ../base\n=======\n\t- ../base\n>>>>>>> other\n";
    let remote = "resources: ['https://git.example.com/shop.git//base?ref=main']\n";

    for (prod, staging) in [
        ("resources: [../middle]\n", "resources: [../middle]\n"),
        (
            "resources: [../base]\npatches: [{path: size.yaml}]\n",
            "resources: [../base]\npatches: [{path: ../prod/size.yaml}]\n",
        ),
        ("resources: [../base]\n", broken),
        ("resources: [../base]\n", remote),
    ] {
        let repository = Repository::new(&[
            (
                ".git/config",
                "[remote \"origin\"]\n\turl = git@git.example.com:shop.git\n",
            ),
            ("base/kustomization.yaml", "resources: [web.yaml]"),
            ("base/web.yaml", WEB),
            ("prod/kustomization.yaml", prod),
            ("prod/size.yaml", PATCH),
            ("staging/kustomization.yaml", staging),
        ]);
        if prod.contains("middle") {
            repository.write("middle/kustomization.yaml", &middle);
        }

        let (changed, said) = tuned(&repository, "prod");
        assert_eq!(changed, "prod/kustomization.yaml", "{staging}: {said}");
    }
}

#[test]
fn an_overlay_gets_all_or_nothing_of_a_change_of_its_base() {
    let web = WEB
        .replace("maxReplicas: 10", "maxReplicas: 3")
        .replace("cpu: \"1\"", "cpu: 500m");
    let repository = Repository::new(&[
        ("base/kustomization.yaml", "resources: [web.yaml]"),
        ("base/web.yaml", &web),
        (
            "prod/kustomization.yaml",
            &format!("resources: [../base]\npatches: [{{patch: '{PATCH}'}}]\n"),
        ),
        ("../week.csv", &quiet_week()),
    ]);

    let ended = repository.flyball("tune base --load ../week.csv --resize --write");

    assert!(
        ended.error.contains("prod would get a part of the change"),
        "{ended:?}"
    );
    assert_eq!(repository.read("base/web.yaml"), web);
}

/// Puts a script in the place of Helm. `$helm` is the real one.
fn with_helm(repository: &mut Repository, script: &str) {
    let helm = repository.tools.join("helm");
    repository.write(
        "../bin/helm",
        &format!("#!/bin/sh\nhelm={}\n{script}\n", helm.display()),
    );
    fs::set_permissions(repository.at("../bin/helm"), Permissions::from_mode(0o755)).unwrap();
    repository.tools = repository.at("../bin");
}

#[test]
fn an_edit_during_the_proof_stops_the_write() {
    for file in ["prod.yaml", "chart/templates/all.yaml"] {
        let mut repository = with_chart(&[("prod.yaml", "most: 10\n")]);
        with_helm(
            &mut repository,
            &format!("echo '# saved' >> {file}\nexec $helm \"$@\""),
        );

        let ended = repository.flyball(&format!("tune chart --values prod.yaml {TUNE}"));

        assert!(
            ended.code == 1 && ended.error.contains("has changed since it was read"),
            "{ended:?}"
        );
        assert!(repository.read("prod.yaml").starts_with("most: 10\n"));
    }
}

#[test]
fn a_tool_that_closes_its_output_and_hangs_is_stopped() {
    let mut repository = with_chart(&[]);
    with_helm(&mut repository, "exec /bin/sleep 600 >&- 2>&-");

    repository.is_noted(". --render-timeout 1", "it took more than 1 s");
}

#[test]
fn a_write_renders_no_other_service() {
    let mut repository = with_chart(&[]);
    let template = repository.read("chart/templates/all.yaml");
    repository.write(
        "chart/templates/all.yaml",
        &template.replace("name: web", "name: {{ .Release.Name }}"),
    );
    for name in ["cart", "mail", "shop"] {
        let application = application(name, &format!("valueFiles: [../envs/{name}.yaml]"));
        repository.write(
            &format!("apps/{name}.yaml"),
            &application.replace(&format!("namespace: {name}"), "namespace: prod"),
        );
        repository.write(&format!("envs/{name}.yaml"), "most: 10\n");
    }
    with_helm(
        &mut repository,
        "echo \"$@\" >> ../calls\nexec $helm \"$@\"",
    );

    assert_eq!(tuned(&repository, ". --hpa prod/shop").0, "envs/shop.yaml");

    let calls = repository.read("../calls");
    // Today's objects, those with markers, and those with the change.
    assert_eq!(calls.lines().count(), 3, "{calls}");
    assert!(calls.lines().all(|it| it.contains("-- shop ")), "{calls}");
}

#[test]
fn a_helm_release_that_was_not_rendered_for_the_name_is_still_a_reader() {
    let mut repository = with_chart(&[("sizes.yaml", "most: 10\n")]);
    let template = repository.read("chart/templates/all.yaml");
    repository.write(
        "chart/templates/all.yaml",
        &template.replace("name: web", "name: {{ .Release.Name }}"),
    );
    for (name, more) in [
        ("cart", ", sizes.yaml"),
        ("mail", ""),
        ("shop", ", sizes.yaml"),
    ] {
        let release = format!(
            "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: {name}, namespace: prod}}\nspec:\n  chart:\n    spec: {{chart: chart, \
             sourceRef: {{kind: GitRepository}}, reconcileStrategy: Revision, valuesFiles: [chart/values.yaml{more}]}}\n"
        );
        repository.write(&format!("apps/{name}/release.yaml"), &release);
        repository.write(
            &format!("apps/{name}/kustomization.yaml"),
            "resources: [release.yaml]\n",
        );
    }
    with_helm(
        &mut repository,
        "echo \"$@\" >> ../calls\nexec $helm \"$@\"",
    );

    assert_eq!(
        tuned(&repository, ". --hpa prod/shop").0,
        "apps/shop/release.yaml"
    );
    assert!(!repository.read("../calls").contains("-- mail "));
}
