//! Folders with copies, placeholders, templates and broken files beside the manifests.

use super::{Repository, WEB};

const COMMANDS: [&str; 3] = ["lint .", "explain -f .", "simulate . --load x3"];

fn halves() -> (&'static str, &'static str) {
    WEB.split_once("---").unwrap()
}

/// The text with a namespace for its first object.
fn placed(text: &str, namespace: &str) -> String {
    let metadata = format!("\nmetadata:\n  namespace: {namespace}\n");
    text.replacen("\nmetadata:\n", &metadata, 1)
}

#[test]
fn all_commands_use_the_target_that_is_nearest_to_the_autoscaler() {
    let bare = halves().0.replace("requests", "claims");
    let in_shop = format!(
        "{}---{}",
        placed(halves().0, "shop"),
        placed(halves().1, "shop")
    );
    for (far, near) in [
        (&*bare, WEB),
        (&bare, &in_shop),
        (&placed(&bare, "shop"), WEB),
    ] {
        let alone = Repository::new(&[("b.yaml", near)]);
        let both = Repository::new(&[("a.yaml", far), ("b.yaml", near)]);
        for command in COMMANDS {
            let ended = both.flyball(command);
            assert_eq!(ended.out, alone.flyball(command).out);
            let is_noted = ended.error.contains("a.yaml: Deployment/web is");
            assert!(is_noted, "{command}: {ended:?}");
        }
    }
}

#[test]
fn a_copy_of_an_autoscaler_counts_once() {
    let alone = Repository::new(&[("a.yaml", WEB)]);
    let other = halves().1.replace("maxReplicas: 10", "maxReplicas: 4");
    for (copy, is_noted) in [(halves().1, false), (&other, true)] {
        let both = Repository::new(&[("a.yaml", WEB), ("b.yaml", copy)]);
        for command in ["explain -f .", "simulate . --load 3"] {
            let ended = both.flyball(command);
            assert_eq!(ended.out, alone.flyball(command).out);
            assert_eq!(ended.error.contains("b.yaml"), is_noted, "{ended:?}");
        }
    }
}

#[test]
fn a_stray_line_is_reported_with_its_place() {
    let broken = format!("{}\n$ while true; do curl web; done\n", halves().1);
    let repository = Repository::new(&[("a.yaml", halves().0), ("hpa.yaml", &broken)]);
    for command in COMMANDS.into_iter().chain(["explain -f hpa.yaml"]) {
        let ended = repository.flyball(command);
        let printed = format!("{}{}", ended.out, ended.error);
        assert!(
            printed.contains("hpa.yaml:") && printed.contains("cannot be read"),
            "{ended:?}"
        );
        assert_eq!(ended.code == 0, command.ends_with("yaml"), "{ended:?}");
    }
}

#[test]
fn placeholders_are_unknown_and_not_wrong() {
    let values = [
        "%MAX%",
        "@app.max@",
        "\"@max@\"",
        "%{max}",
        "%(max)s",
        "{% max %}",
        "((max))",
        "MAX_REPLICAS",
        "{MAX_REPLICAS}",
        "#@ data.values.max",
    ];
    for value in values {
        let text = WEB.replace("maxReplicas: 10", &format!("maxReplicas: {value}"));
        let repository = Repository::new(&[("web.yaml", &text)]);
        for command in ["lint .", "validate ."] {
            let ended = repository.flyball(command);
            assert!(
                ended.code == 7 && ended.error.contains("web.yaml:"),
                "{value}: {ended:?}"
            );
        }
    }
    let wrong = WEB.replace("maxReplicas: 10", "maxReplicas: TEN");
    assert_eq!(
        Repository::new(&[("web.yaml", &wrong)])
            .flyball("lint .")
            .code,
        1
    );
}

#[test]
fn a_target_that_may_come_from_elsewhere_is_not_called_missing() {
    let (deployment, autoscaler) = halves();
    let template = deployment.replace("{app: web}", "{app: ${APP}}");
    let release = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: a}}";
    let database = deployment.replace("web", "db");
    for source in [&template, release] {
        let repository = Repository::new(&[
            ("a.yaml", source),
            ("db.yaml", &database),
            ("hpa.yaml", autoscaler),
        ]);
        assert_eq!(repository.lint(".").0, [""; 0]);
        let ended = repository.flyball("explain -f .");
        assert!(ended.out.contains("only its settings"), "{ended:?}");
    }
    let near = deployment.replacen("name: web", "name: web-deployment", 1);
    let ended =
        Repository::new(&[("a.yaml", &near), ("hpa.yaml", autoscaler)]).flyball("explain -f .");
    assert!(
        ended.out.contains("If web-deployment is meant"),
        "{ended:?}"
    );
}

#[test]
fn templates_of_other_tools_are_named() {
    let repository = Repository::new(&[("web.yaml.j2", WEB), ("nginx.conf.j2", "server {}")]);
    repository.is_noted(".", "templates of other tools: ./web.yaml.j2");
}

#[test]
fn the_maximum_of_a_limit_range_is_its_default() {
    let bare = WEB.replace("resources: {requests: {cpu: \"1\"}}", "");
    let range = "---\napiVersion: v1\nkind: LimitRange\nmetadata: {name: usual}\n\
        spec: {limits: [{type: Container, max: {cpu: '1'}}]}\n";
    let lint = |text: &str| {
        Repository::new(&[("web.yaml", text)])
            .flyball("lint .")
            .code
    };
    assert_eq!((lint(&bare), lint(&(bare + range))), (1, 0));
}

#[test]
fn a_simulation_names_what_would_stop_a_cluster() {
    let quota = "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: a}, spec: {hard: {pods: 3}}}\n";
    let text = WEB.replacen("\nspec:\n", "\nspec:\n  replicas: 0\n", 1) + quota;
    let ended = Repository::new(&[("web.yaml", &text)]).flyball("simulate . --load x3");
    for note in ["turns its autoscaler off", "allows at most 3 pods"] {
        assert!(ended.error.contains(note), "{ended:?}");
    }
    assert!(ended.out.contains("but the quota allows 3"), "{ended:?}");
}

#[test]
fn a_simulation_says_if_its_workloads_can_exceed_their_quota_together() {
    for (pods, is_exceeded) in [(19, true), (20, false)] {
        let quota = format!(
            "{{apiVersion: v1, kind: ResourceQuota, metadata: {{name: a}}, spec: {{hard: {{pods: {pods}}}}}}}"
        );
        let other = WEB.replace("web", "search");
        let files = [
            ("web.yaml", WEB),
            ("search.yaml", &other),
            ("quota.yaml", &quota),
        ];

        let ended = Repository::new(&files).flyball("simulate . --load x3");
        assert_eq!(
            ended.error.contains("together exceed"),
            is_exceeded,
            "{ended:?}"
        );
    }
}

#[test]
fn explain_does_not_know_the_gates_of_the_server() {
    let text = WEB.replace("maxReplicas: 10", "maxReplicas: 10\n  syncPeriodSeconds: 5");
    let ended = Repository::new(&[("web.yaml", &text)]).flyball("explain -f .");
    assert_eq!((ended.code, &*ended.error), (0, ""));
}

#[test]
fn another_namespace_does_not_hide_a_copied_target() {
    let app = |name: &str, namespace: &str| {
        let text = WEB.replace(
            "\nmetadata:\n",
            &format!("\nmetadata:\n  namespace: {namespace}\n"),
        );
        text.replace("web", name)
    };
    let mut copied = app("front", "a");
    let target = copied.rfind("name: front").unwrap();
    copied.replace_range(target..target + "name: front".len(), "name: back");
    let repository = Repository::new(&[
        ("a/back/all.yaml", &app("back", "a")),
        ("a/front/all.yaml", &copied),
        ("b/front/all.yaml", &app("front", "b")),
    ]);
    let (findings, _) = repository.lint(".");
    assert_eq!(findings.len(), 2, "{findings:?}");
    assert!(
        findings
            .iter()
            .all(|one| one.ends_with("two-hpas-one-target"))
    );
}

#[test]
fn validate_says_that_it_passes_over_a_scaled_object() {
    let scaled = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: a}\n";
    let ended = Repository::new(&[("a.yaml", scaled)]).flyball("validate .");
    assert!(
        ended.error.contains("only the fields of ScaledObjects"),
        "{ended:?}"
    );
}

#[test]
fn a_scaled_object_without_triggers_gets_no_default_metric() {
    let scaled = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: a}\n\
        spec: {scaleTargetRef: {name: web}}\n";
    let repository = Repository::new(&[("a.yaml", halves().0), ("b.yaml", scaled)]);
    for command in COMMANDS {
        let ended = repository.flyball(command);
        let printed = format!("{}{}", ended.out, ended.error);
        assert!(printed.contains("there is no trigger"), "{ended:?}");
    }
}

#[test]
fn an_autoscaler_inside_a_custom_resource_is_named() {
    let inner = halves().1.replace('\n', "\n      ");
    let outer = format!(
        "apiVersion: example.com/v1\nkind: Object\nmetadata: {{name: a}}\nspec:\n  of:\n    manifest:{inner}"
    );
    let repository = Repository::new(&[("a.yaml", &outer), ("web.yaml", WEB)]);
    for command in COMMANDS {
        let ended = repository.flyball(command);
        let code = if command.starts_with("lint") { 7 } else { 0 };
        assert!(
            ended.code == code && ended.error.contains("Object/a is"),
            "{ended:?}"
        );
    }
}

#[test]
fn a_load_needs_to_fit_only_one_of_the_autoscalers() {
    let cache = WEB
        .replace("web", "cache")
        .replace("cpu: \"1\"", "memory: 1Gi")
        .replace("cpu", "memory");
    let repository = Repository::new(&[("cache.yaml", &cache), ("web.yaml", WEB)]);
    for (load, resting) in [
        ("x3", "cache: assuming that memory"),
        ("memory=x3", "web: assuming that cpu"),
    ] {
        let ended = repository.flyball(&format!("simulate . --load {load}"));
        assert!(
            ended.code == 0 && ended.error.contains(resting),
            "{ended:?}"
        );
    }
    assert_eq!(repository.flyball("simulate . --load other=x3").code, 6);
    let ended = repository.flyball("simulate cache.yaml --load x3");
    assert!(ended.error.contains("--load memory=x3"), "{ended:?}");
}

#[test]
fn an_autoscaler_without_a_namespace_is_explained_in_that_of_its_target() {
    let explain = |autoscaler: &str| {
        Repository::new(&[
            ("a.yaml", &placed(halves().0, "shop")),
            ("b.yaml", autoscaler),
        ])
        .flyball("explain --details -f .")
    };
    let ended = explain(halves().1);
    assert_eq!(ended.out, explain(&placed(halves().1, "shop")).out);
    assert!(ended.error.contains("applied in shop"), "{ended:?}");
    let ended = explain(&placed(halves().1, "other"));
    assert!(ended.out.contains("scales nothing"), "{ended:?}");
    let ended = explain(&halves().1.replace("scaleTargetRef", "target"));
    assert!(ended.out.contains("names no target"), "{ended:?}");
}

#[test]
fn a_resource_that_nobody_measures_fails_and_the_others_scale_up() {
    let gpu = "metrics:\n  - {type: Resource, resource: {name: nvidia.com/gpu, target: {type: Utilization, averageUtilization: 50}}}";
    let text = WEB.replace("metrics:", gpu);
    let ended = Repository::new(&[("web.yaml", &text)]).flyball("simulate . --load x3");
    assert!(ended.error.contains("nvidia.com/gpu fails"), "{ended:?}");
    assert!(ended.out.contains("Scales up from 2 to"), "{ended:?}");
}

#[test]
fn what_works_or_may_work_is_no_error() {
    let severities = |files: &[(&str, &str)]| {
        let (_, report) = Repository::new(files).lint(".");
        let findings = report["findings"].as_array().unwrap().iter();
        findings
            .map(|one| one["severity"].as_str().unwrap().to_owned())
            .collect::<Vec<_>>()
    };
    let mismatch = |metric: &str| {
        severities(&[(
            "a.yaml",
            &WEB.replace("metrics:", &format!("metrics:\n  - {metric}")),
        )])
    };
    let external =
        "{type: External, external: {metric: {name: a}, target: {type: Value, averageValue: 7}}}";
    let resource = "{type: ContainerResource, containerResource: {name: cpu, container: app, target: {type: Utilization, averageValue: 1}}}";
    assert_eq!(mismatch(external), ["warning"]);
    assert_eq!(mismatch(resource), ["error"]);

    let rollout = halves()
        .0
        .replace("apps/v1", "argoproj.io/v1alpha1")
        .replace("Deployment", "Rollout");
    assert_eq!(
        severities(&[("a.yaml", WEB), ("b.yaml", &rollout)]),
        ["warning"]
    );
    assert_eq!(
        severities(&[("a.yaml", &format!("{rollout}---\n{WEB}"))]),
        ["error"]
    );

    let other = format!(
        "{}---{}",
        halves().0,
        halves().1.replace("name: web", "name: model-predictor")
    );
    let model = "{apiVersion: example.com/v1, kind: Model, metadata: {name: model}}";
    assert_eq!(severities(&[("a.yaml", &other)]), ["error"]);
    assert_eq!(
        severities(&[("a.yaml", &other), ("b.yaml", model)]),
        [""; 0]
    );
}

#[test]
fn memory_stays_where_it_is_assumed_also_with_a_small_request() {
    let memory = "metrics:\n  - {type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 70}}}";
    let first_line = |request: &str| {
        let requests = format!("cpu: 1, memory: {request}");
        let text = WEB
            .replace("metrics:", memory)
            .replace("cpu: \"1\"", &requests);
        let ended = Repository::new(&[("web.yaml", &text)]).flyball("simulate . --load x2");
        ended.out.lines().next().unwrap().to_owned()
    };
    assert_eq!(first_line("20Mi"), first_line("2Gi"));
}

#[test]
fn a_metric_for_each_pod_is_not_called_a_total() {
    let metric = "metrics:\n  - {type: External, external: {metric: {name: rps}, target: {type: Value, value: 10}}}";
    let annotated =
        "\nmetadata:\n  annotations: {metric-config.external.rps.prometheus/per-replica: 'true'}\n";
    let total = WEB.replace("metrics:", metric);
    let repository = Repository::new(&[("web.yaml", &total)]);
    assert_eq!(repository.lint(".").0.len(), 1);
    repository.write("web.yaml", &total.replace("\nmetadata:\n", annotated));
    assert_eq!(repository.lint(".").0, [""; 0]);
    let ended = repository.flyball("simulate . --load x3");
    assert!(
        ended.error.contains("assuming that rps does not fall"),
        "{ended:?}"
    );
}

#[test]
fn a_metric_without_its_source_has_no_unknown_type() {
    let text = WEB
        .replace("metrics:", "metrics:\n  - type: Pods")
        .replacen("\nspec:\n", "\nspec:\n  replicas: 3\n", 1);
    let ended = Repository::new(&[("web.yaml", &text)]).flyball("explain -f .");
    assert!(
        ended.out.contains("type Pods needs the field pods"),
        "{ended:?}"
    );
}

#[test]
fn a_release_of_the_first_flux_is_named() {
    let release = "apiVersion: flux.weave.works/v1beta1\nkind: HelmRelease\nmetadata: {name: a}\n";
    Repository::new(&[("a.yaml", release)]).is_noted(".", "the HelmRelease a");
}

#[test]
fn a_name_between_percent_signs_is_a_template_and_no_error() {
    let template = WEB.replace("  name: web", "  name: %APP%");
    Repository::new(&[("web.yaml", &template)]).is_noted(".", "template");
}

#[test]
fn a_target_that_names_the_namespace_comes_before_one_without() {
    let (deployment, autoscaler) = halves();
    let other = placed(&deployment.replace("requests", "limits"), "a");
    let both = format!("{}---{}", placed(autoscaler, "a"), placed(autoscaler, "b"));
    let repository = Repository::new(&[
        ("a.yaml", deployment),
        ("b.yaml", &other),
        ("c.yaml", &both),
    ]);
    let ended = repository.flyball("simulate . --load x3");
    // Only the Deployment in the namespace a has limits.
    let counts = ["web: Scales up", "above its limit"].map(|text| ended.out.matches(text).count());
    assert_eq!(counts, [2, 1], "{ended:?}");
}
