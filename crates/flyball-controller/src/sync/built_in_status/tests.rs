//! The values in a status never mean fewer pods than the built-in controller has recommended.

use flyball_core::decide::decide;
use flyball_core::groups::{GroupRule, Sums, Tally};
use flyball_core::history::History;
use flyball_core::policy::Settings;
use flyball_core::snapshot::{Previous, ScaleView, Snapshot};
use flyball_core::time::Instant;
use flyball_hpa::lower;
use flyball_testkit::Dice;
use serde_json::{Value, from_value, json};

use super::*;

fn hpa(metric: &Value, status: &Value) -> HorizontalPodAutoscaler {
    let spec = json!({"maxReplicas": 1000, "metrics": [metric]});
    from_value(json!({"metadata": {"generation": 2}, "spec": spec, "status": status})).unwrap()
}

fn groups(policy: &Policy, ready: i32, request: i64, usage: i64) -> Groups {
    let sums = Sums {
        counted: Tally {
            count: ready.into(),
            request,
            usage,
            assumed: 0,
        },
        running_and_ready: ready.into(),
        ..Sums::default()
    };
    Groups::of_sums(GroupRule::new(&policy.metrics[0], &policy.settings), sums)
}

#[test]
fn the_built_in_controller_works_if_it_has_read_each_metric_that_it_needs() {
    let active =
        |status, reason| json!([{"type": "ScalingActive", "status": status, "reason": reason}]);
    let valid = active("True", "ValidMetricFound");
    let read = json!({"type": "External"});

    for (conditions, values, expected) in [
        (json!([]), json!([]), false),
        (valid.clone(), json!([read]), true),
        (valid, json!([read, {"type": ""}]), false),
        (active("False", "FailedGetExternalMetric"), json!([]), false),
        (active("False", "ScalingDisabled"), json!([]), true),
    ] {
        let status = json!({"conditions": conditions, "currentMetrics": values});

        let works = BuiltInStatus(&hpa(&json!({}), &status)).is_working();
        assert_eq!(works, expected, "{status}");
    }
}

#[test]
fn a_condition_that_an_earlier_sync_has_left_allows_no_scale_down() {
    for (field, value, expected) in [
        ("observedGeneration", json!(2), Some(6)),
        ("observedGeneration", json!(1), None),
        ("desiredReplicas", json!(5), None),
        ("currentMetrics", json!([{"type": ""}]), None),
    ] {
        let mut status = json!({"currentReplicas": 6, "desiredReplicas": 6,
            "conditions": [{"type": "ScalingLimited", "reason": "ScaleDownLimit"}]});
        status[field] = value;

        let from = BuiltInStatus(&hpa(&json!({}), &status)).scales_down_from();
        assert_eq!(from, expected, "{status}");
    }
}

/// The core stands for the built-in controller. Totals lie around a whole number of pods, where rounding matters.
#[test]
fn a_total_never_means_fewer_pods_than_the_built_in_controller_has_computed() {
    let mut compared = 0;

    for seed in 0..4000 {
        let mut dice = Dice::new(seed, 0);
        let spec = 2 + dice.below(60) as i32;
        let status = (spec + dice.pick(&[0, 0, 0, 1, 7, -1, -9])).max(1);
        let ready = (status + dice.pick(&[0, 0, 3, -2])).max(1);
        let target = *dice.pick(&[7, 100, 1000, 10_000]);
        let is_average = dice.chance(2);

        let whole = target * dice.below(spec as usize) as i64;
        let near = if is_average {
            whole
        } else {
            whole / i64::from(ready)
        };
        let total = (near + dice.pick(&[-1, 0, 1, target / 2])).max(0);
        let (field, shown) = if is_average {
            (
                "averageValue",
                (total + i64::from(status) - 1) / i64::from(status),
            )
        } else {
            ("value", total)
        };

        let metric =
            json!({"type": "External", "external": {"target": {field: format!("{target}m")}}});
        let value =
            json!({"type": "External", "external": {"current": {field: format!("{shown}m")}}});
        let hpa = hpa(
            &metric,
            &json!({"currentReplicas": spec, "currentMetrics": [value]}),
        );
        let policy = lower::policy(&hpa, &Settings::default());
        let snapshot = Snapshot {
            now: Instant(0),
            scale: Ok(ScaleView { spec, status }),
            previous: &Previous::default(),
            generation: 2,
            selection: Ok(()),
            readings: &[Reading::External {
                values: &[total],
                groups: &groups(&policy, ready, 0, 0),
            }],
        };
        let decision = decide(&policy, &snapshot, &History::default());
        let computed = decision.recommendation.unwrap().replicas;
        if computed >= spec {
            continue;
        }

        let pods = PodCounts {
            now: status,
            most: status,
            ready,
            have_values: false,
        };
        let most = BuiltInStatus(&hpa).most_replicas(&policy, 0, pods, None);
        assert!((computed..spec).contains(&most), "seed {seed}: {most}");

        // With a usual target, rounding adds at most one pod.
        if is_average
            && target >= 1000
            && status == spec
            && total * 100 < target * i64::from(spec) * 89
        {
            assert!(most <= computed + 1, "seed {seed}: {most}");
            compared += 1;
        }
    }
    assert!(compared > 100);
}

#[test]
fn an_earlier_read_with_the_same_average_shows_what_was_rounded() {
    let metric = json!({"type": "External", "external": {"target": {"averageValue": "1"}}});
    let value = json!({"external": {"current": {"averageValue": "667m"}}});
    let hpa = hpa(
        &metric,
        &json!({"currentReplicas": 9, "currentMetrics": [value]}),
    );
    let policy = lower::policy(&hpa, &Settings::default());

    for (earlier, most, expected) in [
        (None, 9, 7),
        (Some(6000), 9, 6),
        (Some(6001), 9, 7),
        (Some(5994), 9, 7),
        // The average may have counted the surge of a rollout.
        (Some(6000), 10, 7),
    ] {
        let pods = PodCounts {
            now: 9,
            most,
            ready: 9,
            have_values: false,
        };
        let replicas = BuiltInStatus(&hpa).most_replicas(&policy, 0, pods, earlier);
        assert_eq!(replicas, expected, "{earlier:?} with {most} pods");
    }
}

#[test]
fn a_value_without_a_bound_means_one_pod_less() {
    let target = json!({"averageValue": "10"});
    let external = json!({"type": "External", "external": {"target": target}});
    let per_pod = json!({"type": "Pods", "pods": {"target": target}});

    for (metric, field, shown, pods) in [
        (&per_pod, "pods", "0", 6),
        (&external, "external", "0", 0),
        (&external, "external", "-9223372036854775808m", 6),
    ] {
        let value = json!({field: {"current": {"averageValue": shown}}});
        let hpa = hpa(
            metric,
            &json!({"currentReplicas": 6, "currentMetrics": [value]}),
        );
        let policy = lower::policy(&hpa, &Settings::default());
        let pods = PodCounts {
            now: pods,
            most: pods,
            ready: pods,
            have_values: false,
        };

        assert_eq!(BuiltInStatus(&hpa).most_replicas(&policy, 0, pods, None), 5);
    }
}

#[test]
fn an_average_of_pods_has_a_bound_if_all_of_them_have_values() {
    for (target, shown) in [
        (
            json!({"averageUtilization": 80}),
            json!({"averageUtilization": 30}),
        ),
        (
            json!({"averageValue": "800m"}),
            json!({"averageValue": "300m"}),
        ),
    ] {
        let metric = json!({"type": "Resource", "resource": {"name": "cpu", "target": target}});
        let value = json!({"resource": {"current": shown}});
        let hpa = hpa(
            &metric,
            &json!({"currentReplicas": 8, "currentMetrics": [value]}),
        );
        let policy = lower::policy(&hpa, &Settings::default());
        let pods = PodCounts {
            now: 8,
            most: 10,
            ready: 8,
            have_values: true,
        };

        assert_eq!(BuiltInStatus(&hpa).most_replicas(&policy, 0, pods, None), 4);
    }
}

#[test]
fn pods_get_the_higher_of_their_own_average_and_that_in_the_status() {
    for (target, own, expected) in [
        (json!({"averageUtilization": 40}), 100, 1200),
        (json!({"averageUtilization": 40}), 1500, 1500),
        (json!({"averageValue": "200m"}), 100, 800),
    ] {
        let metric = json!({"type": "Resource", "resource": {"name": "cpu", "target": target}});
        let value = json!({"resource": {"current": target}});
        let hpa = hpa(&metric, &json!({"currentMetrics": [value]}));
        let policy = lower::policy(&hpa, &Settings::default());

        let own = groups(&policy, 4, 3000, own);
        let raised = BuiltInStatus(&hpa).raise(&own, (0, &policy.metrics[0]));
        assert_eq!(raised.counted().usage, expected);
    }
}
