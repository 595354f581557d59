//! The commands follow the release of Kubernetes, given by a flag or stored in a bundle.

use std::fs;

use flyball_e2e::project::typed;
use serde_json::{Value, json};

fn hpa(spec: &Value) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": 80});
    let cpu = json!({"name": "cpu", "container": "app", "target": target});
    let mut hpa = json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "namespace": "shop"},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": 2, "maxReplicas": 20, "metrics": [{"type": "ContainerResource", "containerResource": cpu}],
        },
    });
    for (field, value) in spec.as_object().unwrap() {
        hpa["spec"][field] = value.clone();
    }
    hpa
}

fn pod_spec(container: &str) -> Value {
    json!({"containers": [{"name": container, "image": "web", "resources": {"requests": {"cpu": "1"}}}]})
}

fn deployment() -> Value {
    let labels = json!({"app": "web"});
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "shop"},
        "spec": {"replicas": 4, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod_spec("app")}},
        "status": {"replicas": 4},
    })
}

/// A bundle from Kubernetes `1.minor` with four pods, the last of which has this container.
fn bundle(minor: u8, last: &str, cpu: &str) -> Vec<Value> {
    let old = "2026-03-02T08:00:00Z";
    let now = "2026-03-02T09:00:00Z";
    let metadata = json!({"name": "web", "namespace": "shop", "creationTimestamp": now});
    let version = json!({"major": 1, "minor": minor});
    let collected = json!({"apiVersion": "flyball.dev/v1", "kind": "CollectedAutoscaler", "metadata": metadata, "kubernetes": version});
    let mut objects = vec![collected, hpa(&json!({})), deployment()];
    let mut samples = Vec::new();
    for (number, name) in ["app", "app", "app", last].into_iter().enumerate() {
        let metadata =
            json!({"name": format!("web-{number}"), "namespace": "shop", "labels": {"app": "web"}});
        let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": old});
        let status = json!({"phase": "Running", "startTime": old, "conditions": [ready]});
        objects.push(json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": metadata,
            "spec": pod_spec(name),
            "status": status,
        }));
        samples.push(json!({
            "metadata": metadata,
            "timestamp": now,
            "window": "15s",
            "containers": [{"name": name, "usage": {"cpu": cpu}}],
        }));
    }
    objects.push(
        json!({"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetricsList", "items": samples}),
    );
    objects
}

/// The exit code of a command, whose word FILE is a file with these objects, and all that it prints.
fn ran(command: &str, objects: &[Value]) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("objects.json");
    let list = json!({"apiVersion": "v1", "kind": "List", "items": objects});
    fs::write(&file, format!("{list:#}")).unwrap();
    let command = command.replace("FILE", &file.to_string_lossy());
    let (code, out, error) = typed(folder.path(), &command);
    (code, out + &error)
}

#[test]
fn explain_follows_the_release_of_a_bundle_unless_a_flag_names_another() {
    let renamed = bundle(34, "main", "1600m");
    let size = |flags: &str| {
        let (_, text) = ran(&format!("explain -f FILE -o json {flags}"), &renamed);
        serde_json::from_str::<Value>(&text).expect(&text)[0]["to"].clone()
    };
    assert_eq!(size(""), 8);
    assert_eq!(size("--kube-version v1.35.1-gke.100"), 4);
    assert_eq!(size("--kube-version 1.35 --profile 1.33"), 8);
    assert_eq!(size("--profile upstream"), 4);
    let (_, text) = ran("explain -f FILE --kube-version 1.29", &renamed);
    assert!(
        text.contains("does not know Kubernetes 1.29, and follows 1.31"),
        "{text}"
    );
    assert!(text.contains("container app"), "{text}");
    let (_, text) = ran("explain -f FILE --kube-version 1.38", &renamed);
    assert!(text.contains("release candidate"), "{text}");
}

#[test]
fn a_tolerance_is_only_advised_where_the_cluster_keeps_it() {
    for (minor, advice, other) in [
        (34, "averageUtilization 78", "scaleUp.tolerance"),
        (35, "scaleUp.tolerance 0.07", "averageUtilization 78"),
    ] {
        let (_, text) = ran("explain -f FILE", &bundle(minor, "app", "860m"));
        assert!(text.contains(advice) && !text.contains(other), "{text}");
    }
}

#[test]
fn a_delayed_scale_up_can_follow_when_the_behavior_is_removed() {
    for (reason, at_most) in [("ScaleUpStabilized", 8), ("ReadyForNewScale", 4)] {
        let mut objects = bundle(33, "app", "800m");
        let conditions = json!([
            {"type": "AbleToScale", "status": "True", "reason": reason},
            {"type": "ScalingActive", "status": "True", "reason": "ValidMetricFound"},
            {"type": "ScalingLimited", "status": "False", "reason": "DesiredWithinRange"},
        ]);
        objects[1]["status"] =
            json!({"currentReplicas": 4, "desiredReplicas": 4, "conditions": conditions});
        let (_, text) = ran("explain -f FILE -o json", &objects);
        assert!(text.contains(&format!("\"atMost\": {at_most}")), "{text}");
    }
}

#[test]
fn an_upgrade_lists_what_it_would_change_and_why() {
    let (code, text) = ran(
        "explain -f FILE --upgrade-to 1.37",
        &bundle(34, "main", "1600m"),
    );
    let expected = "shop/web has 4 replicas: 1.34 recommends 8, and 1.37 fails and stops scaling.\n  \
        since 1.35, a `ContainerResource` metric fails if one pod lacks the container\n";
    assert!(code == Some(0) && text.ends_with(expected), "{text}");
    let (_, text) = ran(
        "explain -f FILE --upgrade-to 1.37",
        &bundle(34, "app", "1600m"),
    );
    assert!(
        text.contains("would scale 0 of 1 autoscaler differently"),
        "{text}"
    );
    let manifests = [hpa(&json!({})), deployment()];
    let (code, text) = ran("explain -f FILE --upgrade-to 1.37", &manifests);
    assert!(code == Some(2) && text.contains("--kube-version"), "{text}");
    let (_, text) = ran(
        "explain -f FILE --upgrade-to 1.37 --kube-version 1.34",
        &manifests,
    );
    assert!(
        text.starts_with("No autoscaler could be compared"),
        "{text}"
    );
}

#[test]
fn lint_and_validate_know_which_fields_a_release_has() {
    let tolerance = json!({"behavior": {"scaleUp": {"tolerance": "0.02"}}});
    let queue = json!({"metric": {"name": "queue"}, "target": {"type": "AverageValue", "averageValue": "100"}});
    let zero = json!({"minReplicas": 0, "metrics": [{"type": "External", "external": queue}]});
    for (spec, release, is_refused, said) in [
        (&tolerance, "1.32.3", true, "no such field"),
        (&tolerance, "1.34.3", false, "drops `tolerance`"),
        (&tolerance, "1.35.0", false, "autoscalers"),
        (&zero, "1.36.0", true, "minReplicas"),
        (&zero, "1.37.0", false, "autoscalers"),
    ] {
        for command in ["lint", "validate"] {
            let (code, text) = ran(
                &format!("{command} FILE --kube-version {release}"),
                &[hpa(spec), deployment()],
            );
            assert_eq!(code != Some(0), is_refused, "{command} {release}: {text}");
            assert!(text.contains(said), "{command} {release}: {text}");
            assert_eq!(text.contains("drops"), said.contains("drops"), "{text}");
        }
    }
}

#[test]
fn a_simulation_ignores_a_tolerance_that_the_release_drops() {
    let objects = [
        hpa(&json!({"behavior": {"scaleUp": {"tolerance": "0.02"}}})),
        deployment(),
    ];
    let simulated = |flags: &str| {
        ran(
            &format!("simulate FILE --load 3440m --log changes {flags}"),
            &objects,
        )
        .1
    };
    let old = simulated("--kube-version 1.34.3");
    let new = simulated("--profile 1.35");
    assert!(
        old.contains("as in Kubernetes 1.34") && old.contains("drops `tolerance`"),
        "{old}"
    );
    assert!(
        new.contains("4 -> 5") && !old.contains("4 -> 5"),
        "{new}\n{old}"
    );
    let assisted = simulated(
        "--kube-version 1.36 --assist --set hpa.metadata.annotations.autoscaling.flyball.dev/sync-period-seconds=3",
    );
    assert!(assisted.contains("--assist=write"), "{assisted}");
}

#[test]
fn the_reasons_of_gke_for_zero_replicas_are_no_failure() {
    let mut off = hpa(&json!({}));
    let condition =
        |kind, status, reason| json!({"type": kind, "status": status, "reason": reason});
    off["status"] = json!({"desiredReplicas": 0, "conditions": [
        condition("AbleToScale", "True", "SucceededGetScale"),
        condition("ScalingActive", "False", "ScalingDisabledReplicaCountZero"),
    ]});
    let (_, text) = ran("explain -f FILE -o json", &[off]);
    let answers: Value = serde_json::from_str(&text).expect(&text);
    assert_eq!(answers[0]["lastSync"]["causes"], json!(["off"]), "{text}");
}
