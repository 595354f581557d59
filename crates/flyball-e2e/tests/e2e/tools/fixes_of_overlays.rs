//! Fixes of files that kustomizations and charts use, with the real tools.

use std::fs;

use flyball_e2e::fixes::{WEB, metric, web};
use flyball_e2e::process::{flyball, run, workspace};

const BASE: &str = "base/web.yaml";

/// Fixes `path` in a repository with these files. Returns the new text of the first file, and the messages. The other files
/// must stay as they are.
fn fixed(files: &[(&str, &str)], path: &str, has_tools: bool) -> (String, String) {
    let folder = tempfile::tempdir().unwrap();
    let at = |name: &str| folder.path().join(name);
    fs::create_dir(at(".git")).unwrap();
    for (name, text) in files {
        fs::create_dir_all(at(name).parent().unwrap()).unwrap();
        fs::write(at(name), text).unwrap();
    }
    let tools = if has_tools {
        workspace().join("target/tools/bin")
    } else {
        at("none")
    };
    let mut command = flyball();
    command.args(["lint", "--fix", "--write", path]);
    let (_, _, messages) = run(command.current_dir(&folder).env("PATH", tools));
    let read = |name: &str| fs::read_to_string(at(name)).unwrap();
    for (name, text) in &files[1..] {
        assert_eq!(read(name), *text);
    }
    (read(files[0].0), messages)
}

/// The same for a base and an overlay with these further lines.
fn with_overlay(base: &str, lines: &str, path: &str, has_tools: bool) -> (String, String) {
    let overlay = format!("resources: [../base]\n{lines}");
    let files = [
        (BASE, base),
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("prod/kustomization.yaml", &overlay),
    ];
    fixed(&files, path, has_tools)
}

/// A patch that replaces a field of the autoscalers that `target` selects.
fn patch(target: &str, field: &str, value: &str) -> String {
    format!(
        "patches:\n- target: {target}\n  patch: |-\n    - {{op: replace, path: {field}, value: {value}}}\n"
    )
}

const ANY: &str = "{kind: HorizontalPodAutoscaler}";

fn old() -> String {
    web().replace("autoscaling/v2", "autoscaling/v2beta2")
}

#[test]
fn a_base_is_fixed_if_its_overlay_changes_in_the_same_way() {
    let lines = patch(ANY, "/spec/maxReplicas", "7") + "namePrefix: prod-\nnamespace: shop\n";
    let first_beta = old().replace("beta2", "beta1").replace(
        "target: {type: Utilization, averageUtilization: 80}",
        "targetAverageUtilization: 80",
    );
    let converted = web().replace(
        " {type: Utilization, averageUtilization: 80}",
        "\n        type: Utilization\n        averageUtilization: 80",
    );
    let misspelled = old().replace("minReplicas", "minReplica");
    for (before, after) in [(misspelled, web()), (first_beta, converted)] {
        for path in [".", BASE] {
            let (found, messages) = with_overlay(&before, &lines, path, true);
            assert_eq!(found, after, "{messages}");
        }
    }
}

#[test]
fn the_version_of_a_base_stays_if_an_overlay_would_fail_or_lose_its_patch() {
    let merged = "patches:\n- patch: |-\n    {apiVersion: autoscaling/v2beta2, kind: HorizontalPodAutoscaler, \
        metadata: {name: web}, spec: {maxReplicas: 7}}\n";
    let by_version = "{kind: HorizontalPodAutoscaler, version: v2beta2}";
    for (lines, why) in [
        (merged.to_owned(), "it would break "),
        (
            patch(by_version, "/spec/maxReplicas", "7"),
            "other fields of HorizontalPodAutoscaler/web",
        ),
        (
            patch(ANY, "/spec/maxReplicas", "1"),
            "it would not be valid in ",
        ),
    ] {
        for path in [".", "base", BASE] {
            let (found, messages) = with_overlay(&old(), &lines, path, true);
            assert_eq!(found, old(), "{path}");
            assert!(messages.contains(why), "{path}: {messages}");
        }
    }
}

#[test]
fn without_kustomize_a_base_is_not_fixed() {
    let (found, messages) = with_overlay(&old(), "namespace: shop\n", BASE, false);
    assert_eq!(found, old());
    assert!(messages.contains("is unknown"), "{messages}");
}

#[test]
fn a_metric_that_only_an_overlay_repeats_stays_in_the_base() {
    let base = [WEB, &metric("a", "1"), &metric("b", "1")].concat();
    let lines = patch(ANY, "/spec/metrics/0/pods/metric/name", "b");
    assert_eq!(with_overlay(&base, &lines, ".", true).0, base);
}

#[test]
fn the_template_of_a_chart_is_never_changed_even_if_it_is_plain_yaml() {
    let template = "shop/templates/web.yaml";
    let old = old();
    let chart = "apiVersion: v2\nname: shop\nversion: 1.0.0\n";
    for has_tools in [true, false] {
        for path in [".", "shop/templates", template] {
            let files = [(template, old.as_str()), ("shop/Chart.yaml", chart)];
            assert_eq!(fixed(&files, path, has_tools).0, old, "{path} {has_tools}");
        }
    }
}
