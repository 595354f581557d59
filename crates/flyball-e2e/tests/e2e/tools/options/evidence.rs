//! Options count only under Flyball's controller. `explain` and `lint` must not take that for granted.

use std::fs;

use flyball_e2e::process::workspace;
use serde_json::{Value, json};

use super::{SCHEDULE, deployment, hpa, json_of, shell};
use crate::kubectl::Cluster;

/// Explains `hpa`, whose two pods are at twice their target.
fn explain(hpa: &Value) -> Value {
    let labels = json!({"app": "web"});
    let since = "2026-01-01T00:00:00Z";
    let mut target = deployment("web", &labels, 2);
    target["status"] = json!({"replicas": 2});
    let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": since});
    let [a, b] = ["a", "b"].map(|name| {
        let metadata = json!({"name": name, "labels": labels});
        let pod = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": metadata,
            "spec": target["spec"]["template"]["spec"],
            "status": {"phase": "Running", "startTime": since, "conditions": [ready]},
        });
        let usage = json!({
            "apiVersion": "metrics.k8s.io/v1beta1",
            "kind": "PodMetrics",
            "metadata": metadata,
            "timestamp": "2026-01-02T00:00:00Z",
            "window": "15s",
            "containers": [{"name": "app", "usage": {"cpu": "1"}}],
        });
        format!("{pod}{usage}")
    });
    let cluster = Cluster::empty();
    fs::write(cluster.path("dump.json"), format!("{hpa}{target}{a}{b}")).unwrap();
    json_of(&cluster, "flyball explain -f dump.json")
}

fn managed_by(manager: &str, mut hpa: Value) -> Value {
    let entry = json!({"manager": manager, "operation": "Update", "subresource": "status"});
    hpa["metadata"]["managedFields"] = json!([entry]);
    hpa
}

fn sizes(report: &Value) -> Value {
    json!([report["nextSync"]["atLeast"], report["nextSync"]["atMost"]])
}

#[test]
fn an_option_counts_only_if_flyball_has_written_the_status() {
    for (option, with) in [("paused=up", 2), (SCHEDULE, 8)] {
        let hpa = hpa("web", &[option]);
        let own = explain(&managed_by("flyball", hpa.clone()));
        assert_eq!(sizes(&own), json!([with, with]), "{own:#}");

        let built_in = explain(&managed_by("kube-controller-manager", hpa.clone()));
        assert_eq!(sizes(&built_in), json!([4, 4]), "{built_in:#}");
        let advice = built_in["next"][0]["text"].as_str().unwrap();
        assert!(
            advice.contains("no effect, because the built-in controller"),
            "{advice}"
        );

        let unknown = explain(&hpa);
        assert_eq!(
            sizes(&unknown),
            json!([with.min(4), with.max(4)]),
            "{unknown:#}"
        );
        let answer = unknown["answer"]["text"].as_str().unwrap();
        assert!(
            answer.contains("if Flyball's controller scales it"),
            "{answer}"
        );
    }
}

#[test]
fn a_condition_that_the_built_in_controller_has_kept_is_no_evidence() {
    let mut hpa = managed_by("kube-controller-manager", hpa("web", &[]));
    let condition = |kind, reason| json!({"type": kind, "status": "True", "reason": reason});
    hpa["status"] = json!({
        "currentReplicas": 2, "desiredReplicas": 2,
        "conditions": [condition("AbleToScale", "ReadyForNewScale"), condition("ScalingOverridden", "Paused")],
    });
    let report = explain(&hpa);
    assert_eq!(report["nextSync"]["to"], 4, "{report:#}");
    assert!(!report.to_string().contains("option"), "{report:#}");
}

#[test]
fn an_invalid_pause_is_a_failure_only_where_it_holds_scale_downs() {
    for (manager, is_held) in [("flyball", true), ("kube-controller-manager", false)] {
        let report = explain(&managed_by(manager, hpa("web", &["paused=yes"])));

        assert_eq!(report["state"] == "failing", is_held, "{report:#}");
        assert!(report.to_string().contains("is not valid for paused"));
    }
}

#[test]
fn no_change_is_promised_that_an_option_prevents() {
    let mut hpa = managed_by("flyball", hpa("web", &[]));
    hpa["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] = 100.into();
    let promised = |hpa: &Value| -> Vec<i64> {
        let changes = explain(hpa)["changes"].as_array().unwrap().clone();
        changes
            .iter()
            .filter_map(|one| one["replicas"].as_i64())
            .collect()
    };
    assert!(promised(&hpa).contains(&3));
    hpa["metadata"]["annotations"] = json!({"autoscaling.flyball.dev/paused": "up"});
    assert!(promised(&hpa).iter().all(|size| *size <= 2));
}

#[test]
fn a_command_for_an_object_of_flux_has_a_field_manager_that_flux_leaves_alone() {
    let mut hpa = managed_by("flyball", hpa("web", &["paused=all"]));
    let command = |hpa: &Value| explain(hpa)["next"][0]["command"].clone();
    let plain = "kubectl annotate hpa/web autoscaling.flyball.dev/paused-";
    assert_eq!(command(&hpa), plain);
    hpa["metadata"]["labels"] = json!({"kustomize.toolkit.fluxcd.io/name": "shop"});
    assert_eq!(
        command(&hpa),
        format!("{plain} --field-manager=flux-client-side-apply")
    );
}

#[test]
fn the_command_for_a_safer_rule_keeps_the_rules_that_are_set() {
    let case =
        "fixtures/cases/e05-a-canary-makes-a-workload-grow-that-is-below-its-target/bundle.yaml";
    let bundle = fs::read_to_string(workspace().join(case)).unwrap();
    let (before, hpa) = bundle.split_once("kind: HorizontalPodAutoscaler").unwrap();
    let (between, after) = hpa.split_once("metadata:\n").unwrap();
    let indent = &after[..after.len() - after.trim_start().len()];
    let rules = "annotations: {autoscaling.flyball.dev/safer-rules: reject-negative-values}";
    let bundle = format!(
        "{before}kind: HorizontalPodAutoscaler{between}metadata:\n{indent}{rules}\n{after}"
    );
    let cluster = Cluster::empty();
    fs::write(cluster.path("bundle.yaml"), bundle).unwrap();
    let (_, text) = shell(&cluster, "flyball explain --details -f bundle.yaml");
    let command = "annotate hpa/chat --overwrite autoscaling.flyball.dev/safer-rules=reject-negative-values,no-growth-below-target\n";
    assert!(text.contains(command), "{text}");
}

#[test]
fn lint_warns_of_a_pause_in_each_mode_in_which_the_built_in_controller_scales() {
    let cluster = Cluster::empty();
    let severity = |config: &str, hpa: &Value| {
        fs::write(cluster.path(".flyball-lint.yaml"), config).unwrap();
        fs::write(cluster.path("hpa.yaml"), hpa.to_string()).unwrap();
        let report = json_of(&cluster, "flyball lint hpa.yaml --show info");
        let mut findings = report["findings"].as_array().unwrap().iter();
        let found = findings.find(|one| one["rule"] == "option-needs-flyball");
        found.map_or(Value::Null, |one| one["severity"].clone())
    };
    let mut hpa = hpa("web", &["paused=all"]);
    let found =
        ["", "mode: assist", "mode: twin", "mode: replace"].map(|config| severity(config, &hpa));
    assert_eq!(json!(found), json!(["info", "warning", "warning", null]));
    hpa["apiVersion"] = "autoscaling.flyball.dev/v2".into();
    assert_eq!(severity("mode: twin", &hpa), Value::Null);
}
