//! `--set` and `--sweep` accept the paths that Flyball prints, and change the same as an edit of the file does.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use super::{HPA, fails, printed, project};

const SIMULATE: &str = "simulate k8s --load 100m..1200m";

const SCALED_OBJECT: &str = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\n\
    spec: {scaleTargetRef: {name: web}, minReplicaCount: 0, maxReplicaCount: 30, \
    triggers: [{type: redis, metadata: {address: 'redis:6379', listName: mail, listLength: '10'}}]}\n";

fn project_with(autoscaler: &str) -> TempDir {
    let folder = project();
    fs::write(folder.path().join("k8s/hpa.yaml"), autoscaler).unwrap();
    folder
}

fn results(autoscaler: &str, line: &str) -> Value {
    let json = printed(project_with(autoscaler).path(), &format!("{line} -o json"));
    serde_json::from_str::<Value>(&json).unwrap()["results"][0].take()
}

/// Checks that `change` has an effect on `autoscaler`, and that both flags give the results of `edited`.
#[track_caller]
fn assert_same_as_edit(command: &str, autoscaler: &str, change: &str, edited: &str) {
    let expected = results(edited, command);
    assert_ne!(
        results(autoscaler, command),
        expected,
        "{change} has no effect"
    );
    assert_eq!(
        results(autoscaler, &format!("{command} --set '{change}'")),
        expected,
        "{change}"
    );

    let table = printed(
        project_with(autoscaler).path(),
        &format!("{command} --sweep '{change}'"),
    );
    let cost: f64 = table
        .split_whitespace()
        .filter(|cell| !cell.ends_with('%'))
        .nth_back(1)
        .unwrap()
        .parse()
        .unwrap();
    assert!(
        table.contains(&format!(" {} s ", expected["overload_seconds"])),
        "{expected}\n{table}"
    );
    assert!(
        (cost / expected["pod_hours"].as_f64().unwrap() - 1.0).abs() < 0.01,
        "{expected}\n{table}"
    );
}

#[test]
fn a_field_of_v2_can_be_set_in_an_hpa_of_each_version() {
    assert_same_as_edit(SIMULATE, HPA, "spec.maxReplicas=6", &HPA.replace('9', "6"));

    let window = "behavior: {scaleUp: {stabilizationWindowSeconds: 300}}";

    for (change, field) in [
        ("syncPeriodSeconds=200", "syncPeriodSeconds: 200"),
        (
            "spec.behavior.scaleUp.stabilizationWindowSeconds=300",
            window,
        ),
        ("up-window=300", window),
        ("up-window=5m", window),
        (
            "spec.behavior.scaleUp.policies=10%/300s or 1/200s",
            "behavior: {scaleUp: {policies: [{type: Percent, value: 10, periodSeconds: 300}, {type: Pods, value: 1, periodSeconds: 200}]}}",
        ),
        (
            "spec.metrics[0].resource.target.averageUtilization=60",
            "metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}]",
        ),
    ] {
        let edited = HPA.replace("spec: {", &format!("spec: {{{field}, "));
        for version in ["/v1", "/v2"] {
            assert_same_as_edit(SIMULATE, &HPA.replace("/v2", version), change, &edited);
        }
    }
}

#[test]
fn a_scaled_object_takes_its_own_fields_and_those_of_its_hpa() {
    let window = "30, advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleUp: {stabilizationWindowSeconds: 300}}}}";

    for (change, old, new) in [
        ("spec.maxReplicas=7", "30", "7"),
        ("spec.maxReplicaCount=7", "30", "7"),
        ("spec.triggers[0].metadata.listLength=20", "10", "20"),
        (
            "spec.metrics[0].external.target.averageValue=20",
            "10",
            "20",
        ),
        (
            "spec.behavior.scaleUp.stabilizationWindowSeconds=300",
            "30",
            window,
        ),
        (
            "spec.advanced.horizontalPodAutoscalerConfig.behavior.scaleUp.stabilizationWindowSeconds=300",
            "30",
            window,
        ),
    ] {
        assert_same_as_edit(
            "simulate k8s --load 0..200 --capacity 10",
            SCALED_OBJECT,
            change,
            &SCALED_OBJECT.replace(old, new),
        );
    }
}

#[test]
fn a_wrong_path_or_value_is_reported_for_its_flag() {
    let folder = project();

    for flag in ["--set", "--sweep"] {
        for (change, advice) in [
            ("window=60", "down-window"),
            ("spec.maxReplica=6", "write maxReplicas"),
            ("spec.maxReplicas=0", "help: "),
            ("max=many", "the value has the wrong type"),
            ("down-window=long", "such as 600 or 10m"),
            ("tolerance=low", "such as 0.05 or 5%"),
        ] {
            let line = format!("{SIMULATE} {flag} {change}");
            fails(folder.path(), &line, 6, &format!("{flag} "));
            fails(folder.path(), &line, 6, advice);
        }
    }
}

#[test]
fn a_named_release_is_said_to_refuse_the_field_for_the_period() {
    let folder = project_with(&HPA.replace("spec: {", "spec: {syncPeriodSeconds: 3, "));

    fails(
        folder.path(),
        &format!("{SIMULATE} --kube-version 1.38"),
        0,
        "Kubernetes 1.38 refuses this field",
    );
}

#[test]
fn an_hpa_at_its_minimum_is_not_said_to_wait_for_a_window() {
    let first_sync = |min: i32| {
        let log = printed(
            project().path(),
            &format!("simulate article-ramp --log all --set min={min}"),
        );
        log.lines()
            .find(|line| line.contains(" stays at "))
            .unwrap()
            .to_owned()
    };

    assert!(
        first_sync(4).ends_with("but minReplicas is 4"),
        "{}",
        first_sync(4)
    );
    assert!(
        first_sync(1).ends_with("(stabilization-window)"),
        "{}",
        first_sync(1)
    );
}

#[test]
fn the_minimum_of_a_scaled_object_also_decides_about_zero_replicas() {
    let command = "simulate k8s --load 20..0";
    let never_zero = SCALED_OBJECT.replace("Count: 0", "Count: 1");

    assert_same_as_edit(command, SCALED_OBJECT, "spec.minReplicas=1", &never_zero);
    assert_same_as_edit(command, &never_zero, "min=0", SCALED_OBJECT);
}

#[test]
fn the_target_is_found_for_the_default_metric_and_alongside_a_field_of_keda() {
    let v1 = HPA
        .replace("/v2", "/v1")
        .replace("spec: {", "spec: {targetCPUUtilizationPercentage: 60, ");
    assert_same_as_edit(SIMULATE, HPA, "target=60", &v1);

    let command = "simulate k8s --load 0..200 --capacity 10 --set spec.pollingInterval=5";
    assert_same_as_edit(
        command,
        SCALED_OBJECT,
        "target=20",
        &SCALED_OBJECT.replace("10", "20"),
    );
}

#[test]
fn a_twin_takes_a_decimal_tolerance() {
    let twin = HPA.replace("autoscaling/", "autoscaling.flyball.dev/");
    let edited = twin.replace("spec: {", "spec: {behavior: {scaleUp: {tolerance: 500m}}, ");

    assert_same_as_edit(
        SIMULATE,
        &twin,
        "spec.behavior.scaleUp.tolerance=0.5",
        &edited,
    );
}

#[test]
fn a_swept_option_stays_a_number_in_json() {
    let lines = printed(
        project().path(),
        &format!("{SIMULATE} --sweep sync-period-seconds=3 -o json"),
    );

    assert!(lines.contains(r#""values":[3]"#), "{lines}");
}

#[test]
fn the_advice_for_a_short_period_names_what_to_change() {
    let folder = project_with(&HPA.replace("spec: {", "spec: {syncPeriodSeconds: 3, "));

    let (_, findings, _) = super::typed(folder.path(), "lint k8s");

    assert!(
        findings.contains("set the sync period to 15 s"),
        "{findings}"
    );
}
