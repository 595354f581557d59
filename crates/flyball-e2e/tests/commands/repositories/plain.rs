//! What is read without kustomize and Helm.

use super::{Repository, WEB};

fn of(name: &str) -> Repository {
    Repository::of(name).without_tools()
}

#[test]
fn a_workload_that_the_kustomization_does_not_use_is_not_the_target() {
    let (findings, report) = of("wrong-neighbour").lint(".");
    assert_eq!((findings, &report["autoscalers"]), (vec![], &1.into()));
}

#[test]
fn a_copied_autoscaler_with_the_old_target_is_found_in_another_folder() {
    let repository = of("copied-hpa");
    let expected = [
        "./api/all.yaml:24 two-hpas-one-target",
        "./web/all.yaml:24 two-hpas-one-target",
    ];
    assert_eq!(repository.lint(".").0, expected);
    // Without a workload of its own, it may be an alternative.
    let both = std::fs::read_to_string(repository.at("web/all.yaml")).unwrap();
    repository.write("web/all.yaml", both.split_once("---").unwrap().1);
    assert_eq!(repository.lint(".").0, [""; 0]);
}

#[test]
fn fields_that_a_template_has_left_without_a_value_are_absent() {
    let empty = WEB
        .replace("\nmetadata:\n", "\nmetadata:\n  namespace:\n")
        .replacen("\nspec:\n", "\nspec:\n  minReadySeconds:\n", 1);
    assert_ne!(empty, WEB);
    let [clean, empty] = [WEB, &empty].map(|text| {
        let ended = Repository::new(&[("web.yaml", text)]).flyball("simulate . --load x3");
        assert_eq!(ended.code, 0, "{ended:?}");
        ended.out
    });
    assert_eq!(empty, clean);
}

#[test]
fn a_target_that_an_overlay_would_rename_is_not_called_missing() {
    let (deployment, autoscaler) = WEB.split_once("---").unwrap();
    let repository = Repository::new(&[
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("base/web.yaml", deployment),
        (
            "prod/kustomization.yaml",
            "resources: [../base, hpa.yaml]\nnamePrefix: prod-\n",
        ),
        (
            "prod/hpa.yaml",
            &autoscaler.replace("name: web", "name: prod-web"),
        ),
    ])
    .without_tools();
    for command in ["explain -f prod", "simulate prod --load x3"] {
        let ended = repository.flyball(command);
        assert!(ended.error.contains("it is not known what"), "{ended:?}");
    }
}

#[test]
fn a_deeply_nested_definition_is_read() {
    for command in ["lint .", "validate .", "explain -f ."] {
        let ended = of("deep-crd").flyball(command);
        assert_eq!(ended.code, 0, "{ended:?}");
    }
}

#[test]
fn a_variable_is_unknown_and_not_wrong() {
    let repository = of("flux-variables");
    repository.is_noted(".", "the value of ${SERVICE} is not known");
    repository.write(
        "number.yaml",
        &WEB.replace("maxReplicas: 10", "maxReplicas: ${MAX:=4}"),
    );
    repository.write(
        "flow.yaml",
        &WEB.replace("{app: web}", "{app: ${APP}}")
            .replace("80", "$PERCENT"),
    );
    for command in ["lint .", "validate .", "validate hpa.yaml"] {
        let ended = repository.flyball(command);
        assert!(
            ended.code == 7 && ended.error.contains("${SERVICE} is not known"),
            "{ended:?}"
        );
    }
}

#[test]
fn variables_in_labels_and_ports_do_not_matter() {
    let text = WEB
        .replace(
            "\n  name: web",
            "\n  name: web\n  labels:\n    version: $(TAG)",
        )
        .replace(
            "example/app:1",
            "example/app:1\n        ports:\n        - containerPort: ${PORT}",
        );
    let repository = Repository::new(&[("web.yaml", &text)]);
    assert_eq!(repository.lint(".").1["autoscalers"], 1);
    for command in ["lint .", "validate .", "simulate . --load x3"] {
        let ended = repository.flyball(command);
        assert_eq!(ended.code, 0, "{ended:?}");
    }
}

#[test]
fn a_workload_with_a_variable_may_be_the_target() {
    let (workload, autoscaler) = WEB.split_once("---").unwrap();
    let others = ["${NAME}", "worker"].map(|name| {
        workload
            .replace("web", name)
            .replace("app: ${NAME}", "app: a")
    });
    let text = format!("{}---\n{}---{autoscaler}", others[0], others[1]);
    let (findings, report) = Repository::new(&[("all.yaml", &text)]).lint(".");
    assert_eq!((findings, &report["autoscalers"]), (vec![], &1.into()));
}

#[test]
fn a_patch_is_not_taken_for_the_workload() {
    let repository = of("patch-as-target");
    let [both, alone] =
        [".", "hpa.yaml"].map(|input| repository.flyball(&format!("simulate {input} --load x3")));
    assert_eq!((both.code, &both.out), (alone.code, &alone.out));
    assert!(
        both.error
            .contains("./patch.yaml:1: Deployment/web is left out"),
        "{both:?}"
    );
    assert!(!both.error.contains("the scenario made of"), "{both:?}");
}

#[test]
fn a_patch_with_all_fields_is_not_taken_for_an_autoscaler_when_it_is_named() {
    let repository = of("overlays");
    repository.is_noted("prod/hpa.yaml", "it is a patch; name the folder prod");
    let ended = repository.flyball("simulate prod/hpa.yaml --load x3");
    assert!(
        ended.code != 0 && ended.error.contains("it is a patch"),
        "{ended:?}"
    );
}

#[test]
fn a_template_is_passed_over_unless_it_is_named() {
    let repository = of("chart-beside");
    let ended = repository.flyball("explain -f .");
    assert!(ended.code == 0 && ended.out.contains("web"), "{ended:?}");
    assert_eq!(repository.flyball("lint .").code, 0);
    assert_eq!(
        repository.flyball("lint chart/templates/account.yaml").code,
        2
    );
}

#[test]
fn without_the_tool_nothing_is_claimed_about_patched_objects() {
    let (findings, report) = of("patched").lint(".");
    assert_eq!(findings, [".:0 folder-not-checked"]);
    assert_eq!(report["autoscalers"], 1);
    assert!(
        report["notes"][0]
            .as_str()
            .unwrap()
            .contains("kubectl was not found")
    );
    let repository = of("overlays");
    repository.is_noted(".", "patches may change: HorizontalPodAutoscaler/web");
    let ended = repository.flyball("simulate . --load x3");
    assert!(
        ended.code == 2 && ended.error.contains("not known what ./prod deploys"),
        "{ended:?}"
    );
}

#[test]
fn folders_with_versions_of_one_autoscaler_are_not_mixed() {
    let repository = Repository::new(&[("dev/web.yaml", WEB), ("prod/web.yaml", WEB)]);
    let ended = repository.flyball("simulate . --load x3");
    assert!(
        ended.code == 2 && ended.error.contains("\n  ./prod"),
        "{ended:?}"
    );
    assert_eq!(repository.flyball("simulate prod --load x3").code, 0);
}

#[test]
fn files_of_other_tools_do_not_stop_a_command() {
    let settings = "{\n  // comment: a\n  \"paths\": [\"*\" \"a\"]\n";
    let repository = Repository::new(&[("web.yaml", WEB), ("tsconfig.json", settings)]);
    for command in [
        "lint .",
        "validate .",
        "explain -f .",
        "simulate . --load x3",
    ] {
        let ended = repository.flyball(command);
        assert_eq!(ended.code, 0, "{ended:?}");
    }
    assert_eq!(repository.flyball("validate tsconfig.json").code, 6);
}

#[test]
fn a_component_is_checked_without_claiming_that_its_target_is_missing() {
    let text = WEB
        .replacen("name: web", "name: worker", 1)
        .replace("maxReplicas: 10", "maxReplicas: 1");
    let component =
        "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [web.yaml]";
    let repository = Repository::new(&[("c/kustomization.yaml", component), ("c/web.yaml", &text)]);
    let (findings, _) = repository.without_tools().lint(".");
    assert!(
        matches!(&findings[..], [one] if one.ends_with("min-above-max")),
        "{findings:?}"
    );
}

#[test]
fn without_kustomize_what_flux_changes_is_named_and_not_checked() {
    let flux = "\
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps}
spec:
  path: ./apps
  patches: [{target: {kind: HorizontalPodAutoscaler}, patch: '[]'}]
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: database}
";
    let repository = Repository::new(&[
        ("clusters/a.yaml", flux),
        ("apps/kustomization.yaml", "resources: [web.yaml]"),
        (
            "apps/web.yaml",
            &WEB.replace("maxReplicas: 10", "maxReplicas: 1"),
        ),
    ])
    .without_tools();
    repository.is_noted(
        ".",
        "./apps (Kustomization apps in ./clusters/a.yaml:1) was not rendered",
    );
    repository.is_noted(".", "the HelmRelease database");
    assert_eq!(repository.flyball("lint apps").code, 1);
}

#[test]
fn a_deployment_of_a_removed_version_is_simulated_with_a_note() {
    let simulate =
        |text: &str| Repository::new(&[("web.yaml", text)]).flyball("simulate . --load x3");
    let (before, rest) = WEB.split_once("  selector:").unwrap();
    let (_, template) = rest.split_once("  template:").unwrap();
    let old = format!("{before}  template:{template}").replacen("apps/v1", "extensions/v1beta1", 1);
    let ended = simulate(&old);
    assert!(ended.error.contains("is read as apps/v1"), "{ended:?}");
    assert_eq!((ended.code, ended.out), (0, simulate(WEB).out));
}

#[test]
fn a_reference_that_lacks_the_end_of_a_name_is_found_in_another_file() {
    let (deployment, autoscaler) = WEB.split_once("---").unwrap();
    let named = |name: &str| deployment.replacen("name: web", &format!("name: {name}"), 1);
    let repository = Repository::new(&[("hpa.yaml", autoscaler), ("a.yaml", &named("web-worker"))]);
    assert_eq!(repository.lint(".").0, [""; 0]);
    repository.write("b.yaml", &named("web-deployment"));
    let (_, report) = repository.lint(".");
    let help = report["findings"][0]["help"].to_string();
    assert!(help.contains("such as web-deployment"), "{report:#}");
}

#[test]
fn a_reference_with_the_wrong_kind_is_found() {
    let wrong = WEB.replacen("kind: Deployment", "kind: StatefulSet", 1);
    let (_, report) = Repository::new(&[("web.yaml", &wrong)]).lint(".");
    let help = report["findings"][0]["help"].to_string();
    assert!(help.contains("write kind: StatefulSet"), "{report:#}");
}

#[test]
fn two_autoscalers_of_one_target_are_simulated_with_a_warning() {
    let (_, autoscaler) = WEB.split_once("---").unwrap();
    let other = autoscaler.replacen("name: web", "name: other", 1);
    let repository = Repository::new(&[("a.yaml", WEB), ("b.yaml", &other)]);
    let ended = repository.flyball("simulate . --load x3");
    assert!(
        ended.error.contains("both scale Deployment web"),
        "{ended:?}"
    );
    assert_eq!(ended.code, 0, "{ended:?}");
}

#[test]
fn a_limit_range_gives_a_simulation_its_requests() {
    let simulate =
        |text: &str| Repository::new(&[("web.yaml", text)]).flyball("simulate . --load 3");
    let bare = WEB.replace("resources: {requests: {cpu: \"1\"}}", "");
    let stuck = simulate(&bare);
    assert!(stuck.out.starts_with("Can't scale"));
    assert!(!stuck.error.contains("assuming"), "{stuck:?}");
    let range = "---\napiVersion: v1\nkind: LimitRange\nmetadata: {name: usual}\n\
        spec: {limits: [{type: Container, defaultRequest: {cpu: '1'}}]}\n";
    let ended = simulate(&(bare + range));
    assert!(ended.error.contains("of the LimitRange in"), "{ended:?}");
    assert_eq!(ended.out, simulate(WEB).out);
}

#[test]
fn a_simulation_warns_of_a_reference_to_another_group() {
    let (deployment, autoscaler) = WEB.split_once("---").unwrap();
    let wrong = autoscaler.replace("apps/v1", "extensions/v1beta1");
    let repository = Repository::new(&[("a.yaml", deployment), ("b.yaml", &wrong)]);
    let ended = repository.flyball("simulate . --load x3");
    assert!(ended.error.contains("would scale nothing"), "{ended:?}");
}

#[test]
fn a_broken_file_without_pods_does_not_keep_a_folder_from_being_explained() {
    let broken = "apiVersion: v1\nkind: ServiceAccount\nmetadata: [\n";
    let repository = Repository::new(&[("web.yaml", WEB), ("account.yaml", broken)]);
    let ended = repository.flyball("explain -f .");
    assert!(ended.out.starts_with("web "), "{ended:?}");
    assert!(
        ended.error.contains("skipped, because it cannot be read"),
        "{ended:?}"
    );
}

#[test]
fn explain_names_what_a_server_would_not_accept() {
    let explain = |text: &str| Repository::new(&[("web.yaml", text)]).flyball("explain -f .");
    assert_eq!(explain(WEB).error, "");
    let old = explain(&WEB.replacen("apps/v1", "extensions/v1beta1", 1));
    assert!(old.error.contains("is read as apps/v1"), "{old:?}");
    assert_eq!(old.out, explain(WEB).out);
    let wrong = explain(&WEB.replace("minReplicas", "targetCPUUtilizationPercentage"));
    assert!(wrong.error.contains("would refuse it"), "{wrong:?}");
}

#[test]
fn a_database_with_replicas_is_no_sign_that_the_target_is_missing() {
    let (_, autoscaler) = WEB.split_once("---").unwrap();
    let other =
        "{apiVersion: example.com/v1, kind: Cache, metadata: {name: a}, spec: {replicas: 3}}";
    let repository = Repository::new(&[("a.yaml", autoscaler), ("b.yaml", other)]);
    let ended = repository.flyball("explain -f .");
    assert!(ended.out.contains("only its settings"), "{ended:?}");
}

#[test]
fn an_autoscaler_of_a_removed_version_gets_a_note() {
    let repository = Repository::new(&[("web.yaml", &WEB.replace("/v2", "/v2beta2"))]);
    for command in ["simulate . --load x3", "explain -f ."] {
        let error = repository.flyball(command).error;
        assert_eq!(error.matches("v2beta2").count(), 1, "{error}");
    }
}

#[test]
fn it_is_no_pass_if_no_autoscaler_was_checked_although_there_may_be_one() {
    let release = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: a}}";
    let terraform = "resource \"kubernetes_horizontal_pod_autoscaler_v2\" \"web\" {}\n";
    let variable = WEB.replace("maxReplicas: 10", "maxReplicas: ${MAX}");

    for file in [
        ("a.yaml", release),
        ("a.tf", terraform),
        ("a.yaml", &variable),
    ] {
        let alone = Repository::new(&[file]).flyball("lint .");
        let with_other = Repository::new(&[file, ("web/web.yaml", WEB)]);

        assert!(alone.code == 7 && alone.out.contains("./a."), "{alone:?}");

        // Only the file with the variable is sure to have an autoscaler.
        assert_eq!(
            with_other.lint(".").0.len(),
            usize::from(file.1 == variable)
        );
    }

    let (deployment, _) = WEB.split_once("---").unwrap();
    assert_eq!(
        Repository::new(&[("a.yaml", deployment)]).lint(".").0,
        [""; 0]
    );
}

#[test]
fn an_application_is_only_noted_if_it_installs_something_else_than_a_checked_folder() {
    for (source, is_noted) in [
        (
            "{repoURL: 'git@example.com:fork/shop.git', path: web}",
            false,
        ),
        (
            "{repoURL: 'https://example.com/other.git', path: web}",
            true,
        ),
        ("{repoURL: shop, path: missing}", true),
        ("{repoURL: shop, chart: web}", true),
        ("{repoURL: shop, path: web, plugin: {name: a}}", true),
    ] {
        let application = format!(
            "{{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {{name: a}}, \
             spec: {{source: {source}}}}}"
        );
        let repository = Repository::new(&[
            (
                ".git/config",
                "[remote \"origin\"]\n\turl = https://example.com/team/shop\n",
            ),
            ("argo.yaml", &application),
            ("web/web.yaml", WEB),
        ]);

        let notes = repository.lint(".").1["notes"].to_string();
        assert_eq!(
            notes.contains("the Application a"),
            is_noted,
            "{source}: {notes}"
        );
    }
}

#[test]
fn convert_does_not_call_a_patch_invalid() {
    let patch = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, \
                 metadata: {name: web}, spec: {maxReplicas: 20}}";
    let repository = Repository::new(&[
        ("web.yaml", WEB),
        ("patches/hpa.yaml", patch),
        (
            "kustomization.yaml",
            "resources: [web.yaml]\npatches: [{path: patches/hpa.yaml}]",
        ),
    ]);

    for (path, code) in [(".", 0), ("patches/hpa.yaml", 2)] {
        let ended = repository.flyball(&format!("convert {path} --to v1"));
        assert!(
            ended.code == code && ended.error.contains("it is a patch"),
            "{ended:?}"
        );
    }
}

#[test]
fn settings_of_other_tools_are_not_taken_for_a_failed_download() {
    let repository = Repository::new(&[("web.yaml", WEB), ("dependabot.yml", "version: 2")]);

    assert!(!repository.flyball("validate .").error.contains("download"));
    assert!(
        repository
            .flyball("validate dependabot.yml")
            .out
            .contains("download")
    );
}
