//! What `tune` says about a higher maximum.

use flyball_e2e::repository::Repository;
use serde_json::json;

use super::{cpu_target, manifests, printed};

/// Each pod aims at half a core.
fn with_maximum(max: i32) -> Repository {
    let fields = json!({"minReplicas": 1, "maxReplicas": max, "metrics": cpu_target(50)});
    Repository::new(&[(
        "web.yaml",
        &manifests(&json!({"requests": {"cpu": "1"}}), 30, &fields),
    )])
}

#[test]
fn the_answer_has_its_cost_a_cheaper_trade_off_and_levers_with_that_maximum() {
    for (load, phrases) in [
        ("7..7", &["web: reaches its target, but 40% more cost"][..]),
        (
            "4..15",
            &[
                "30 instead of 10",
                "no longer above the request",
                "max 18 serves this load",
                "max 18 (stays at its maximum)",
                "max 30, pods that start in 5 s",
            ],
        ),
    ] {
        let text = printed(
            &with_maximum(10),
            &format!("tune web.yaml --load {load} --details"),
        );
        for phrase in phrases {
            assert!(text.contains(phrase), "{phrase}: {text}");
        }
    }
}

#[test]
fn it_stays_if_it_is_one_or_if_no_more_pods_can_come() {
    for (max, flags, phrase) in [
        (1, "", "A maximum of 1 stays"),
        (2, "--set quota=2", "the quota allows only 2 pods"),
    ] {
        let text = printed(
            &with_maximum(max),
            &format!("tune web.yaml --load 3 {flags}"),
        );

        assert!(
            text.starts_with("web: stays above the request until the end, but no change"),
            "{text}"
        );
        assert!(text.contains(phrase), "{text}");
    }
}

#[test]
fn of_two_autoscalers_only_the_chosen_one_runs_and_it_has_its_own_field_names() {
    let repository = with_maximum(2);
    let trigger = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "25"}});
    let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"},
        "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "maxReplicaCount": 3, "triggers": [trigger]}});
    repository.write("keda.yaml", &format!("{scaled:#}"));

    for (name, change, rival) in [
        (
            "hpa/web",
            "spec.maxReplicas: 6 instead of 2",
            "ScaledObject web",
        ),
        (
            "so/web",
            "spec.maxReplicaCount: 12 instead of 3",
            "HorizontalPodAutoscaler web",
        ),
    ] {
        let ended = repository.flyball(&format!("tune . --hpa {name} --load 3"));
        assert!(
            ended.out.contains(change) && ended.error.contains(rival),
            "{ended:?}"
        );
    }
}

#[test]
fn a_target_that_the_run_misses_is_not_promised() {
    let policy = "--set spec.behavior.scaleUp.policies=1/1800s --keep spec.behavior";

    for flags in ["--set quota=11", policy] {
        let text = printed(
            &with_maximum(10),
            &format!("tune web.yaml --load 5..7 {flags}"),
        );
        assert!(
            text.contains("cpu still above its target") && !text.contains("reaches"),
            "{text}"
        );
    }
}

#[test]
fn the_maximum_is_named_with_the_metric_that_sets_it() {
    let memory =
        json!({"name": "memory", "target": {"type": "Utilization", "averageUtilization": 50}});
    let metrics = json!([cpu_target(50)[0], {"type": "Resource", "resource": memory}]);
    let requests = json!({"requests": {"cpu": "1", "memory": "1Gi"}});
    let web = manifests(
        &requests,
        0,
        &json!({"maxReplicas": 10, "metrics": metrics}),
    );

    let text = printed(
        &Repository::new(&[("web.yaml", &web)]),
        "tune web.yaml --load 6..6 --load memory=8Gi",
    );
    for phrase in [
        "12 instead of 10",
        "cpu recommends 12",
        "memory still above",
    ] {
        assert!(text.contains(phrase), "{phrase}: {text}");
    }
}
