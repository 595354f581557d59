//! Flyball follows Argo CD and Flux to their files, and only writes what they would apply.

use super::places::{application, tuned, with_chart};
use super::{Repository, WEB};

const RESPECT: &str = "  syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}\n";

fn annotated(annotation: &str) -> String {
    let head = "kind: HorizontalPodAutoscaler\nmetadata:\n";
    WEB.replace(head, &format!("{head}  annotations: {{{annotation}}}\n"))
}

fn kustomization(fields: &str) -> String {
    format!(
        "{{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {{name: apps}}, spec: {{targetNamespace: shop, {fields}}}}}"
    )
}

#[test]
fn nothing_is_written_that_argo_cd_ignores() {
    let ignored = |entry: &str| {
        format!("  ignoreDifferences: [{{group: autoscaling, kind: '*', {entry}}}]\n")
    };
    let pointer = "argocd.argoproj.io/ignore-differences: 'jsonPointers: [/spec/maxReplicas]'";

    for (fields, annotation, is_written) in [
        (
            ignored("jsonPointers: [/spec/maxReplicas]") + RESPECT,
            "",
            false,
        ),
        (ignored("jsonPointers: [/spec/maxReplicas]"), "", false),
        (ignored("jqPathExpressions: [.spec]") + RESPECT, "", false),
        (
            ignored("managedFieldsManagers: [scheduler]") + RESPECT,
            "",
            false,
        ),
        (RESPECT.to_owned(), pointer, false),
        (
            ignored("jsonPointers: [/spec/minReplicas]") + RESPECT,
            "",
            true,
        ),
        (
            ignored("name: cart, jsonPointers: [/spec]") + RESPECT,
            "",
            true,
        ),
        (
            ignored("managedFieldsManagers: [kube-controller-manager, flyball]") + RESPECT,
            "",
            true,
        ),
    ] {
        let application = application("shop", "{}").replace("chart", "web") + &fields;
        let repository = Repository::new(&[
            ("web/all.yaml", &annotated(annotation)),
            ("shop.yaml", &application),
        ]);

        for arguments in [". --hpa shop/web", "web"] {
            repository.write("web/all.yaml", &annotated(annotation));
            let (changed, said) = tuned(&repository, arguments);
            assert_eq!(!changed.is_empty(), is_written, "{fields}: {said}");
            assert_eq!(said.contains("ignoreDifferences"), !is_written, "{said}");
        }
    }
}

#[test]
fn nothing_is_written_that_flux_leaves_alone() {
    for (fields, annotation, why) in [
        (
            "",
            "kustomize.toolkit.fluxcd.io/ssa: IfNotPresent",
            "IfNotPresent",
        ),
        (
            "",
            "kustomize.toolkit.fluxcd.io/reconcile: disabled",
            "disabled",
        ),
        ("suspend: true", "", "suspended"),
        (
            "ignore: [{paths: [/spec/maxReplicas], target: {kind: 'Horizontal.*'}}]",
            "",
            "spec.ignore",
        ),
        (
            "ignore: [{paths: [/spec], target: {kind: Deployment}}]",
            "",
            "",
        ),
    ] {
        let owner = kustomization(&format!("path: web, {fields}"));
        let repository = Repository::new(&[
            ("web/all.yaml", &annotated(annotation)),
            ("flux/apps.yaml", &owner),
        ]);

        let (changed, said) = tuned(&repository, ". --hpa shop/web");
        assert!(
            changed.is_empty() != why.is_empty() && said.contains(why),
            "{fields}: {said}"
        );
    }
}

#[test]
fn values_files_of_flux_only_change_if_it_reads_them_again() {
    for (strategy, expected) in [("ChartVersion", "release.yaml"), ("Revision", "prod.yaml")] {
        let release = format!(
            "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: web, namespace: shop}}\nspec:\n  chart:\n    spec: {{chart: chart, \
             sourceRef: {{kind: GitRepository}}, reconcileStrategy: {strategy}, valuesFiles: [chart/values.yaml, prod.yaml]}}\n"
        );
        let repository = with_chart(&[("prod.yaml", "most: 10\n"), ("release.yaml", &release)]);

        assert_eq!(tuned(&repository, ". --hpa shop/web").0, expected);
    }
}

#[test]
fn a_value_does_not_go_into_an_application_whose_parent_ignores_it() {
    let parent = "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: all}, spec: {source: {path: apps}, \
                  ignoreDifferences: [{group: argoproj.io, kind: Application, jsonPointers: [/spec/source/helm/parameters]}]}}";
    let [shop, cart] = ["shop", "cart"].map(|it| application(it, "releaseName: web"));
    let repository = with_chart(&[
        ("all.yaml", parent),
        ("apps/shop.yaml", &shop),
        ("apps/cart.yaml", &cart),
    ]);

    let (changed, said) = tuned(&repository, ". --hpa shop/web");
    assert!(
        changed.is_empty() && said.contains("the Application all"),
        "{said}"
    );
}

#[test]
fn the_hydrator_and_the_files_of_the_image_updater_are_followed() {
    let plain = application("shop", "valueFiles: [../prod.yaml]");
    let hydrated = plain
        .replace("\n    ", "\n      ")
        .replace("  source:", "  sourceHydrator:\n    drySource:");

    for (application, parameter, expected) in [
        (&hydrated, "tag", "prod.yaml"),
        (&plain, "tag", "prod.yaml"),
        (&plain, "most", ""),
    ] {
        let overriding = format!("helm:\n  parameters: [{{name: {parameter}, value: '10'}}]\n");
        let repository = with_chart(&[
            ("prod.yaml", "most: 10\n"),
            ("shop.yaml", application),
            ("chart/.argocd-source-shop.yaml", &overriding),
        ]);

        let (changed, said) = tuned(&repository, ". --hpa shop/web");
        assert_eq!(changed, expected, "{said}");
    }
}

#[test]
fn an_artifact_of_flux_is_followed_if_it_keeps_the_layout() {
    let copy = |from: &str, to: &str| format!("{{from: '@git/{from}', to: '@artifact/{to}'}}");
    let base = copy("apps/base/**", "base/");

    for (settings, second, expected) in [
        (
            "",
            copy("apps/prod/**", "prod/"),
            Ok("apps/prod/kustomization.yaml"),
        ),
        (
            "",
            copy("apps/prod/", ""),
            Ok("apps/prod/kustomization.yaml"),
        ),
        (
            "pathPattern: '@git/apps/{stage}',",
            copy("apps/{stage}/**", "{stage}/"),
            Ok("apps/prod/kustomization.yaml"),
        ),
        (
            "",
            copy("apps/dev/**", "prod/"),
            Err("lays them out in another way"),
        ),
    ] {
        let name = if settings.is_empty() {
            "prod"
        } else {
            "'{stage}'"
        };
        let generator = format!(
            "apiVersion: source.extensions.fluxcd.io/v1beta1\nkind: ArtifactGenerator\nmetadata: {{name: all}}\nspec: {{{settings} \
             sources: [{{alias: git, kind: GitRepository, name: flux-system}}], artifacts: [{{name: {name}, copy: [{base}, {second}]}}]}}"
        );
        let repository = Repository::new(&[
            ("flux/generator.yaml", &generator),
            (
                "flux/apps.yaml",
                &kustomization("path: ./prod, sourceRef: {kind: ExternalArtifact, name: prod}"),
            ),
            ("apps/base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("apps/base/web.yaml", WEB),
            ("apps/prod/kustomization.yaml", "resources: [../base]\n"),
            ("apps/dev/kustomization.yaml", "resources: [../base]\n"),
        ]);

        match expected {
            Ok(file) => assert_eq!(tuned(&repository, "flux").0, file, "{second}"),
            Err(why) => repository.is_noted("flux", why),
        }
    }
}

#[test]
fn a_set_with_files_or_a_plain_patch_is_expanded_and_any_other_says_why_not() {
    let files = "generators: [{git: {files: [{path: 'envs/*/config.json'}]}}]";
    let patch = |entry: &str| {
        format!(
            "{files}, templatePatch: 'spec: {{source: {{helm: {{valueFiles: [\"{entry}\"]}}}}}}'"
        )
    };

    for (fields, entry, expected) in [
        (
            files.to_owned(),
            "/{{.path.path}}/{{.size}}.yaml",
            "min-above-max",
        ),
        (
            patch("/envs/prod/{{.size}}.yaml"),
            "values.yaml",
            "min-above-max",
        ),
        (
            patch("/envs/prod/{{.size | lower}}.yaml"),
            "values.yaml",
            "its templatePatch",
        ),
        (
            "generators: [{plugin: {}}]".to_owned(),
            "/{{.file}}",
            "its generator plugin",
        ),
    ] {
        let set = format!(
            "{{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {{name: web}}, spec: {{goTemplate: true, {fields}, \
             template: {{metadata: {{name: web}}, spec: {{source: {{path: chart, helm: {{valueFiles: ['{entry}']}}}}}}}}}}}}"
        );
        let repository = with_chart(&[
            ("set.yaml", &set),
            ("envs/prod/config.json", r#"{"size": "tiny"}"#),
            ("envs/prod/tiny.yaml", "most: 1\n"),
        ]);

        let (_, report) = repository.lint(".");
        assert!(
            report["findings"].to_string().contains(expected),
            "{fields}: {report:#}"
        );
    }
}

#[test]
fn a_write_says_if_its_application_follows_a_tag() {
    let pinned = application("shop", "valueFiles: [../prod.yaml]")
        .replace("path:", "targetRevision: v1.2.0\n    path:");
    let repository = with_chart(&[("prod.yaml", "most: 10\n"), ("shop.yaml", &pinned)]);

    assert!(
        tuned(&repository, ". --hpa shop/web")
            .1
            .contains("follows v1.2.0")
    );
}
