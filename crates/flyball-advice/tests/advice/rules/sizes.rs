//! How far the minimum and the CPU request change. A lower minimum needs a week of load, and a request a day.

use flyball_advice::case::kept::ALL_RESOURCES;
use serde_json::{Value, json};

use super::{Case, DAY, Load, MINIMUM, daily_wave};

/// Twelve pods of 500m.
fn idle_service(memory: &str, cores: fn(u32) -> f64) -> Case {
    let resources = json!({"requests": {"cpu": "500m", "memory": memory}});
    let mut case = Case::of_service(&resources, Load::of_cpu(7 * DAY, 60, cores));
    case.set_replicas(12, 100);
    case
}

fn up_to_one_core(second: u32) -> f64 {
    0.5 + 0.5 * daily_wave(second)
}

fn minimum_with_the_same_requests(mut case: Case) -> Value {
    case.goal.fixed.push(ALL_RESOURCES.to_owned());
    case.advice()["sizes"]["minimum"]["to"].take()
}

/// A day on which all pods together use from `low` to `high` cores.
fn day(low: f64, high: f64) -> Load {
    Load::of_cpu(DAY, 600, |second| low + (high - low) * daily_wave(second))
}

#[test]
fn a_budget_still_lets_one_pod_go() {
    let mut case = idle_service("8Gi", up_to_one_core);
    let spec = json!({"minAvailable": 8, "selector": {"matchLabels": {"app": "web"}}});
    case.others.push(json!({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "web"}, "spec": spec}));

    assert_eq!(minimum_with_the_same_requests(case), 9);
}

#[test]
fn a_rollout_still_leaves_the_pods_for_the_peak() {
    let mut case = idle_service("8Gi", up_to_one_core);
    case.deployment["spec"]["strategy"] = json!({"rollingUpdate": {"maxUnavailable": 6}});

    // One core fills two pods.
    assert_eq!(minimum_with_the_same_requests(case), 8);
}

#[test]
fn a_minimum_must_bear_bursts_of_twice_the_size() {
    let bursts = |second| if second % 14_400 > 13_800 { 2.2 } else { 0.5 };

    // 4.4 cores fill nine pods.
    assert_eq!(
        minimum_with_the_same_requests(idle_service("8Gi", bursts)),
        9
    );
}

#[test]
fn a_kept_minimum_gives_the_request_instead() {
    let mut case = idle_service("256Mi", up_to_one_core);
    case.goal.fixed.push(MINIMUM.to_owned());

    let kept = &case.advice()["sizes"];
    assert!(
        kept["minimum"].is_null() && kept["request"].is_object(),
        "{kept:#}"
    );
}

#[test]
fn a_request_is_only_suggested_within_what_the_load_and_the_manifests_allow() {
    let large = json!({"requests": {"cpu": "2", "memory": "1Gi"}});
    let small = json!({"requests": {"cpu": "150m"}});
    let guaranteed = json!({"limits": {"cpu": "2", "memory": "1Gi"}});
    let limited = json!({"requests": {"cpu": "100m", "memory": "4Gi"}, "limits": {"cpu": "200m", "memory": "4Gi"}});

    let vertical = json!({"apiVersion": "autoscaling.k8s.io/v1", "kind": "VerticalPodAutoscaler", "metadata": {"name": "v"},
        "spec": {"targetRef": {"kind": "Deployment", "name": "web"}}});
    let range = json!({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "r"},
        "spec": {"limits": [{"type": "Container", "min": {"cpu": "1200m"}}]}});

    for (why, resources, target, other, load, expected) in [
        ("half", &large, 70, None, day(0.05, 0.1), Some("1")),
        (
            "idle usage",
            &large,
            20,
            None,
            day(0.48, 0.49),
            Some("1230m"),
        ),
        ("a VPA", &large, 70, Some(vertical), day(0.05, 0.1), None),
        (
            "a LimitRange",
            &large,
            70,
            Some(range),
            day(0.05, 0.1),
            Some("1200m"),
        ),
        (
            "an unknown start",
            &small,
            70,
            None,
            day(0.01, 0.02),
            Some("100m"),
        ),
        ("the QoS class", &guaranteed, 70, None, day(0.05, 0.1), None),
        ("the limit", &limited, 75, None, day(1.0, 2.0), Some("150m")),
    ] {
        let mut case = Case::of_service(resources, load);
        case.set_target(target);
        case.others.extend(other);

        assert_eq!(
            case.advice()["sizes"]["request"]["to"].as_str(),
            expected,
            "{why}"
        );
    }
}

#[test]
fn a_larger_request_leaves_several_pods_and_says_how_many() {
    let resources = json!({"requests": {"cpu": "100m", "memory": "8Gi"}});
    let mut case = Case::of_service(&resources, day(0.2, 0.28));
    case.pod()["containers"][0]["readinessProbe"]["initialDelaySeconds"] = 5.into();
    case.set_replicas(1, 100);
    case.set_target(75);

    let notes = case.advice()["sizes"]["notes"].to_string();
    assert!(
        notes.contains("The replica count is then 2 (today 3 to 4)."),
        "{notes}"
    );
}
