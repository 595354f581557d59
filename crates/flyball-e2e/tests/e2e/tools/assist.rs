//! What `explain`, `doctor`, `lint` and `simulate` say about `--assist`. The controller itself needs the upstream autoscaler:
//! `conformance/suite/cases/assist` tests it.

use std::fs;

use flyball_e2e::process::{flyball, run, workspace};
use serde_json::{Value, json};

use crate::kubectl::Cluster;

const PERIOD: &str = "autoscaling.flyball.dev/sync-period-seconds";

/// An HPA of the built-in controller on a queue, with a period of 3 s.
fn hpa() -> Value {
    let queue = json!({"name": "mail"});
    let target = json!({"type": "AverageValue", "averageValue": "10"});
    let conditions = [
        ("AbleToScale", "True", "ReadyForNewScale"),
        ("ScalingActive", "True", "ValidMetricFound"),
        ("ScalingLimited", "False", "DesiredWithinRange"),
    ]
    .map(|(kind, status, reason)| json!({"type": kind, "status": status, "reason": reason}));
    json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
        "metadata": {
            "name": "mail", "namespace": "default", "generation": 4, "annotations": {PERIOD: "3"},
            "managedFields": [{"manager": "kube-controller-manager", "subresource": "status"}],
        },
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "mail"},
            "minReplicas": 2, "maxReplicas": 20,
            "behavior": {"scaleUp": {"policies": [{"type": "Pods", "value": 2, "periodSeconds": 60}]}},
            "metrics": [{"type": "External", "external": {"metric": queue, "target": target}}],
        },
        "status": {
            "observedGeneration": 4, "currentReplicas": 4, "desiredReplicas": 4, "conditions": conditions,
            "currentMetrics": [{"type": "External", "external": {"metric": queue, "current": {"averageValue": "10"}}}],
        },
    })
}

fn scaled_object(is_cached: bool) -> Value {
    let list = json!({"address": "redis:6379", "listName": "mail", "listLength": "10"});
    json!({
        "apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject",
        "metadata": {"name": "mail", "namespace": "default", "annotations": {PERIOD: "3"}},
        "spec": {
            "scaleTargetRef": {"name": "mail"}, "minReplicaCount": 2,
            "triggers": [{"type": "redis", "useCachedMetrics": is_cached, "metadata": list}],
        },
    })
}

/// Stdout and stderr of a command whose last argument is a file with `objects`, each in single spaces.
fn printed(line: &str, objects: &[Value], configuration: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    let documents: Vec<_> = objects.iter().map(Value::to_string).collect();
    fs::write(folder.path().join("it.yaml"), documents.join("\n---\n")).unwrap();
    fs::write(folder.path().join(".flyball-lint.yaml"), configuration).unwrap();
    let mut command = flyball();
    command.args(line.split(' ')).arg("it.yaml");
    let (code, out, errors) = run(command.current_dir(folder.path()));
    assert!(
        matches!(code, Some(0 | 1)),
        "{line}: {code:?}: {out}{errors}"
    );
    let all = out + &errors;
    all.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn says(line: &str, objects: &[Value], expected: &str) {
    let out = printed(line, objects, "");
    assert!(out.contains(expected), "{line}: {out}");
}

#[test]
fn a_mark_changes_no_explanation_and_no_finding() {
    let mut marked = hpa();
    marked["spec"]["metrics"][0]["external"]["target"]["averageUtilization"] = 6003.into();
    marked["metadata"]["generation"] = 5.into();
    let managers = marked["metadata"]["managedFields"].as_array_mut().unwrap();
    managers.push(json!({"manager": "flyball-assist", "operation": "Update"}));
    for line in ["explain -o json -f", "lint -o github"] {
        let [before, during] = [hpa(), marked.clone()].map(|one| printed(line, &[one], ""));
        assert_eq!(during, before, "{line}");
    }
}

#[test]
fn explain_says_what_the_period_needs_and_when_it_has_helped() {
    says(
        "explain -f",
        &[hpa()],
        "takes effect only while `flyball controller --assist` runs",
    );
    let event = json!({
        "apiVersion": "v1", "kind": "Event", "metadata": {"name": "mail.1", "namespace": "default"},
        "involvedObject": {"kind": "HorizontalPodAutoscaler", "name": "mail", "namespace": "default"},
        "reason": "Assisted", "message": "From 2 to 4: Flyball has woken the built-in controller",
    });
    says(
        "explain -f",
        &[hpa(), event],
        "Flyball assists with a period of 3 s",
    );
    let mut old = hpa();
    old["status"]["observedGeneration"].take();
    says(
        "explain -f",
        &[old.clone()],
        "--assist=write leaves this autoscaler out",
    );
    old["spec"]["behavior"].take();
    says("explain -f", &[old], "`flyball controller --assist=write`");
}

#[test]
fn before_1_37_explain_prints_the_patch_that_keeps_the_choice_of_policies() {
    let mut old = hpa();
    old["status"]["observedGeneration"].take();
    old["spec"]["behavior"] = json!({"scaleDown": {"selectPolicy": "Min"}});

    // Nothing shows that Flyball would scale the workload down.
    let early = printed("explain -f", &[old.clone()], "");
    assert!(
        early.contains("First run assist mode with the chart value assist.manageScaleDown=true")
    );
    assert!(!early.contains("kubectl -n default patch"), "{early}");

    let event = json!({
        "apiVersion": "v1", "kind": "Event", "metadata": {"name": "mail.1", "namespace": "default"},
        "involvedObject": {"kind": "HorizontalPodAutoscaler", "name": "mail", "namespace": "default"},
        "reason": "AssistLimited",
        "message": "--assist can't wake the built-in controller, because it does not sync when the spec of an autoscaler changes",
    });
    says(
        "explain -f",
        &[old.clone(), event.clone()],
        r#"manage-scale-down":"Min"}},"spec":{"behavior":{"scaleDown":{"selectPolicy":"Disabled"}"#,
    );

    old["metadata"]["ownerReferences"] =
        json!([{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "mail"}]);
    for part in [
        "patch scaledobject/mail",
        r#""spec":{"advanced":{"horizontalPodAutoscalerConfig""#,
    ] {
        says(
            "explain -f",
            &[old.clone(), scaled_object(false), event.clone()],
            part,
        );
    }
}

#[test]
fn every_command_finds_cached_metrics_in_the_scaled_object() {
    let mut made = hpa();
    made["metadata"]["annotations"].take();
    made["metadata"]["ownerReferences"] =
        json!([{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "mail"}]);
    for is_cached in [true, false] {
        let scaled = scaled_object(is_cached);
        for (line, objects) in [
            ("explain -f", vec![made.clone(), scaled.clone()]),
            ("lint", vec![scaled.clone()]),
            ("simulate --assist --load 20 --log none", vec![scaled]),
        ] {
            let out = printed(line, &objects, "");
            let is_found = out.contains("KEDA has a new value only every 30 s");
            assert_eq!(is_found, is_cached, "{line}: {out}");
        }
    }
}

#[test]
fn lint_reports_what_the_configured_way_leaves_out() {
    for (configuration, expected) in [
        ("", false),
        ("assist: wake", false),
        ("assist: write", true),
    ] {
        let out = printed("lint", &[hpa()], configuration);
        assert_eq!(
            out.contains("assist-gains-nothing"),
            expected,
            "{configuration}: {out}"
        );
    }
}

#[test]
fn doctor_finds_a_period_that_gains_nothing_beside_the_built_in_controller() {
    let cluster = Cluster::plane();
    let doctor = || {
        let mut command = flyball();
        command.args(["doctor", "-o", "json", "--kubeconfig"]);
        let (_, out, _) = run(command.arg(cluster.data().join("kubeconfig")));
        let report: Value = serde_json::from_str(&out).unwrap();
        let mut findings = report["findings"].as_array().unwrap().iter();
        findings
            .find(|one| one["id"] == "assist")
            .cloned()
            .unwrap_or_default()
    };
    let mut manifest = hpa();
    let status = json!({"status": manifest["status"].take()});
    manifest["metadata"] = json!({"name": "mail", "annotations": {PERIOD: "3"}});
    cluster.apply(&manifest.to_string());
    assert_eq!(doctor(), Value::Null);
    cluster.ok(&format!(
        "patch hpa mail --subresource=status --field-manager=kube-controller-manager \
         --type=merge -p '{status}'"
    ));
    let fine = doctor();
    assert!(
        fine["text"].to_string().contains("--assist` runs") && fine["next"].is_null(),
        "{fine}"
    );
    cluster.ok(&format!("annotate hpa mail --overwrite {PERIOD}=60"));
    let risk = doctor();
    assert!(risk["text"].to_string().contains("gains nothing"), "{risk}");
}

#[test]
fn a_simulation_has_the_syncs_of_the_built_in_controller_and_two_for_a_wake() {
    let scenario = workspace().join("scenarios/burst-3-and-15-seconds.yaml");
    let mut command = flyball();
    command
        .args(["simulate", "--assist", "-o", "csv"])
        .arg(scenario);
    let (_, out, errors) = run(&mut command);
    let mut rows = out.lines().map(|row| row.split(',').collect::<Vec<_>>());
    let head = rows.next().unwrap_or_else(|| panic!("{errors}"));
    let second = head.iter().position(|name| *name == "second").unwrap();
    let fast = rows.filter(|row| row.contains(&"fast"));
    let seconds: Vec<_> = fast.map(|row| row[second]).take(7).collect();
    assert_eq!(seconds, ["0", "15", "30", "39", "42", "45", "60"]);
}

#[test]
fn a_simulation_names_the_annotation_that_an_hpa_lacks() {
    let (_, _, errors) = run(flyball().args(["simulate", "burst-3-and-15-seconds", "--assist"]));
    assert!(
        errors.starts_with("slow: it has no sync period"),
        "{errors}"
    );
    assert!(!errors.contains("fast:"), "{errors}");
}

#[test]
fn a_simulation_advises_no_annotation_for_cpu_alone() {
    let (_, _, errors) = run(flyball().args(["simulate", "article-spike", "--assist"]));

    assert!(errors.contains("add a metric that follows"), "{errors}");
    assert!(!errors.contains(PERIOD), "{errors}");
}

#[test]
fn a_simulation_can_show_the_way_write() {
    let mut command = flyball();
    command.args([
        "simulate",
        "burst-3-and-15-seconds",
        "--assist=write",
        "--log",
        "changes",
    ]);

    let (_, out, errors) = run(&mut command);

    assert!(
        out.contains("Flyball sets the replica count"),
        "{out}{errors}"
    );
}

#[test]
fn a_simulation_does_not_assist_an_hpa_with_a_period_in_the_spec() {
    let mut command = flyball();
    command.args(["simulate", "burst-3-and-15-seconds", "--assist"]);
    command.args(["--set", "workloads[0].hpa.spec.syncPeriodSeconds=3"]);
    let (_, out, errors) = run(&mut command);
    let gain = "slow: time to react is 3 s with assist mode, and 3 s without";
    assert!(errors.contains("slow: assist mode leaves"), "{errors}");
    assert!(out.contains(gain), "{out}{errors}");
}

#[test]
fn explain_and_lint_agree_about_a_kafka_trigger_that_excludes_persistent_lag() {
    let mut made = hpa();
    made["metadata"]["ownerReferences"] =
        json!([{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "mail"}]);

    for (is_cached, expected) in [(false, "hide the lag"), (true, "keep useCachedMetrics")] {
        let mut scaled = scaled_object(is_cached);
        let trigger = &mut scaled["spec"]["triggers"][0];
        trigger["type"] = "kafka".into();
        trigger["metadata"] = json!({"topic": "mail", "excludePersistentLag": "true"});

        says("explain -f", &[made.clone(), scaled.clone()], expected);
        says("lint", &[scaled], expected);
    }
}
