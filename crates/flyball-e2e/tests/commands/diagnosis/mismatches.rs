//! A metric that contradicts the CPU usage of the pods, in either direction.

use serde_json::{Value, json};

use super::steps::{add_event, answer, commands, ids, set_usage};
use super::symptoms::{items, of_kind};
use super::{assert_leads, changed, report};

/// Three workers that request 500m, with a target of 40 for each and a minimum of 3.
fn workers(value: u32, cpu: &str, change: impl FnOnce(&mut Vec<Value>)) -> String {
    changed("keda-divides-an-average", |all| {
        for scaled in all.iter_mut().filter(|one| one["kind"] == "ScaledObject") {
            scaled["spec"]["triggers"][0]["metadata"]["query"] = "sum(queue_length)".into();
        }
        items(all, "ExternalMetricValueList")[0]["value"] = value.to_string().into();
        let current = &mut all[1]["status"]["currentMetrics"][0]["external"]["current"];
        current["averageValue"] = format!("{}m", (value * 1000).div_ceil(3)).into();

        set_usage(all, cpu);
        change(all);
    })
}

fn scale_down(all: &mut Vec<Value>) {
    scale_down_to(all, 3);
}

fn scale_down_to(all: &mut Vec<Value>, size: u32) {
    let hpa = json!({"kind": "HorizontalPodAutoscaler", "name": all[1]["metadata"]["name"]});
    let message = format!("New size: {size}; reason: All metrics below target");
    add_event(
        all,
        json!({"reason": "SuccessfulRescale", "message": message, "involvedObject": hpa}),
    );
}

#[test]
fn busy_pods_come_first_if_their_metric_is_near_zero() {
    let text = workers(6, "980m", |_| ());

    assert!(answer(&text).starts_with("In keda-hpa-kqlujwt, 3 of 3 pods are busy"));
    assert_eq!(report(&text)["state"], "unknown");
    assert_eq!(
        ids(&text),
        json!(["symptom-at-limit", "raise-min-replicas"])
    );
    assert_leads(&text, "After the repair, set it back to 3.");
}

#[test]
fn busy_pods_at_the_target_are_only_a_finding_after_a_scale_down() {
    assert_leads(&workers(120, "980m", scale_down), "has just removed pods");

    assert_eq!(report(&workers(120, "980m", |_| ()))["state"], "fine");
    assert_eq!(report(&workers(120, "350m", scale_down))["state"], "fine");
}

#[test]
fn a_scale_down_does_not_count_if_there_are_more_replicas_again() {
    let text = workers(120, "980m", |all| scale_down_to(all, 1));
    assert!(!answer(&text).contains("has just removed pods"));
}

#[test]
fn one_busy_pod_does_not_contradict_a_small_value() {
    let text = workers(15, "20m", |all| {
        items(all, "PodMetricsList")[0]["containers"][0]["usage"]["cpu"] = "500m".into();
    });

    assert_eq!(report(&text)["state"], "fine");
}

#[test]
fn less_busy_pods_get_a_fact_and_no_way_to_fewer_pods() {
    for (cpu, have_work) in [("425m", true), ("100m", false)] {
        let text = workers(0, cpu, |_| ());
        let answer = answer(&text);

        assert_eq!(report(&text)["state"], "fine");
        assert_eq!(answer.contains("use 85% of their CPU request"), have_work);
        assert_eq!(answer.contains("the metrics would allow"), !have_work);
    }
}

#[test]
fn idle_workers_with_a_backlog_get_only_a_fact_below_the_maximum() {
    let [idle, working] = ["20m", "300m"].map(|cpu| workers(240, cpu, |_| ()));

    for part in ["state", "answer", "next"] {
        assert_eq!(report(&idle)[part], report(&working)[part]);
    }
    assert!(answer(&idle).contains("CPU: 20m per pod"));
}

#[test]
fn at_the_maximum_idle_workers_get_more_pods_only_if_nothing_is_stuck() {
    let at_maximum = |cpu| {
        workers(960, cpu, |all| {
            all[1]["spec"]["maxReplicas"] = 3.into();
            all[1]["status"]["conditions"][2]["reason"] = "TooManyReplicas".into();
            of_kind(all, "ScaledObject")["spec"]["maxReplicaCount"] = 3.into();
        })
    };

    let idle = at_maximum("20m");
    assert_eq!(
        ids(&idle),
        json!(["idle-pods-above-target", "raise-max-replicas"])
    );
    assert!(answer(&idle).starts_with("Most pods of keda-hpa-kqlujwt use almost no CPU"));
    assert_leads(&idle, "First look for a stuck partition");
    assert_leads(&idle, "Only if nothing is stuck");
    assert!(!commands(&idle).contains("maxReplicaCount"));

    assert_eq!(ids(&at_maximum("400m")), json!(["raise-max-replicas"]));
}
