//! The files of prometheus-adapter, as `convert`, `doctor` and the controller read them.

use std::fs;

use flyball_e2e::process::{flyball, run};

const HPA: &str = "
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: orders, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: orders}
  maxReplicas: 10
  metrics:
  - type: Pods
    pods:
      metric: {name: open_orders}
      target: {type: AverageValue, averageValue: '10'}
";

/// The values of the adapter's chart: its default rules, and then one for a gauge.
const VALUES: &str = "
rules:
  custom:
  - seriesQuery: open_orders
    resources: {template: <<.Resource>>}
    metricsQuery: max by (<<.GroupBy>>) (<<.Series>>{<<.LabelMatchers>>})
";

const MANIFESTS: &str = "
kind: ServiceAccount
---
kind: ConfigMap
data:
  config.yaml: |
    rules:
    - seriesQuery: '{namespace!=\"\"}'
      resources: {template: <<.Resource>>}
      metricsQuery: sum by (<<.GroupBy>>) (<<.Series>>{<<.LabelMatchers>>})
";

const KUBECONFIG: &str = "
current-context: none
contexts: [{name: none, context: {cluster: none}}]
clusters: [{name: none, cluster: {server: 'http://127.0.0.1:1'}}]
";

const CONVERT: &str =
    "convert --to metricsources --adapter-config adapter.yaml --series-names names.json hpa.yaml";

/// Whether a command succeeds with these rules and the name of one series, and all that it prints on one line.
fn with_files(command: &str, rules: &[u8], series: &str) -> (bool, String) {
    let folder = tempfile::tempdir().unwrap();
    let names = format!(r#"{{"status": "success", "data": ["{series}"]}}"#);
    for (name, text) in [
        ("adapter.yaml", rules),
        ("names.json", names.as_bytes()),
        ("hpa.yaml", HPA.as_bytes()),
        ("kubeconfig", KUBECONFIG.as_bytes()),
    ] {
        fs::write(folder.path().join(name), text).unwrap();
    }

    let (code, out, error) = run(flyball().args(command.split(' ')).current_dir(&folder));
    let words: Vec<_> = out
        .split_whitespace()
        .chain(error.split_whitespace())
        .collect();
    (code == Some(0), words.join(" "))
}

#[test]
fn an_own_rule_overrides_the_default_rules_of_the_chart_however_its_values_are_saved() {
    let windows = format!("\u{feff}{}", VALUES.replace('\n', "\r\n"));
    let utf16: Vec<_> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();

    for values in [VALUES.as_bytes(), windows.as_bytes(), &utf16] {
        let (succeeds, printed) = with_files(CONVERT, values, "open_orders");
        assert!(
            succeeds && printed.contains("max by (pod) (open_orders{"),
            "{printed}"
        );
        assert!(
            printed.contains("from rules.custom[0] and not from rules[3]"),
            "{printed}"
        );
        assert!(printed.contains("keepLastValue: false"), "{printed}");
    }
}

#[test]
fn the_config_map_is_found_among_other_manifests() {
    let (succeeds, printed) = with_files(CONVERT, MANIFESTS.as_bytes(), "open_orders");
    assert!(
        succeeds && printed.contains("sum by (pod) (open_orders{"),
        "{printed}"
    );
}

#[test]
fn names_that_are_older_than_the_metric_are_given_as_the_cause() {
    let (succeeds, printed) = with_files(CONVERT, MANIFESTS.as_bytes(), "open_carts");
    assert!(
        !succeeds && printed.contains("in --series-names"),
        "{printed}"
    );
}

#[test]
fn a_metric_without_a_source_is_only_accepted_with_a_flag() {
    let command = format!("{CONVERT} --allow-loss");
    let (succeeds, printed) = with_files(&command, MANIFESTS.as_bytes(), "open_carts");
    assert!(
        succeeds && printed.contains("in --series-names"),
        "{printed}"
    );
}

#[test]
fn a_file_past_the_limit_is_refused_as_too_large() {
    let long = "a".repeat(16 << 20);
    for (rules, series) in [
        (format!("{VALUES}# {long}"), "a"),
        (VALUES.to_owned(), &long),
    ] {
        let (succeeds, printed) = with_files(CONVERT, rules.as_bytes(), series);
        assert!(
            !succeeds && printed.contains("larger than 16 MiB"),
            "{printed}"
        );
    }
}

#[test]
fn the_controller_does_not_start_with_an_invalid_rule() {
    let controller = "controller --kubeconfig kubeconfig --admin-address 127.0.0.1:0 --pod-metrics \
        --pod-metrics-prometheus main=http://127.0.0.1:1 --prometheus-header Team=shop --adapter-config adapter.yaml";
    let invalid = VALUES.replace(".GroupBy", ".Pods");

    let (succeeds, printed) = with_files(controller, invalid.as_bytes(), "");
    assert!(
        !succeeds && printed.contains("rules.custom[0]: <<.Pods>> is not supported"),
        "{printed}"
    );
}

/// `cargo xtask suite adapter` tries rules against a real Prometheus.
#[test]
fn doctor_names_an_invalid_rule_and_judges_no_hpa_without_prometheus() {
    let doctor = "doctor --adapter-config adapter.yaml --prometheus http://127.0.0.1:1 -f hpa.yaml";
    let invalid = VALUES.replace("metricsQuery", "metricQuery");
    let (succeeds, printed) = with_files(doctor, invalid.as_bytes(), "");

    assert!(!succeeds && !printed.contains("shop/orders"), "{printed}");
    for part in [
        "rules.custom[0] is invalid for Flyball: unknown field",
        "Prometheus can't be reached",
    ] {
        assert!(printed.contains(part), "{printed}");
    }
}
