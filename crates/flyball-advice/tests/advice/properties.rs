//! What holds for the advice of any service.
#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use flyball_advice::advice::Advice;
use flyball_advice::advice::sizes::Sizes;
use flyball_advice::case::record::RecordGap;
use flyball_advice::case::record::memory::RECORD_HOURS;
use flyball_manifest::change::patched;
use flyball_manifest::scaled_workload::{Input, ObjectSource};
use serde_json::json;

use crate::service::{Service, burst, memory, noisy, wave};

type Edit = fn(&mut Service);

/// Ways in which a service can differ from an idle one. Most of them let a rule hold a saving back.
#[rustfmt::skip]
const TRAITS: [Edit; 21] = [
    |it| it.set_target(30),
    |it| it.set_pods(3, 4),
    |it| it.load["cpu"] = wave("1", "5"),
    |it| it.load["cpu"] = noisy("1500m", "500m"),
    |it| it.load["cpu"] = burst("300m", "1300m"),
    |it| { it.set_pods(8, 20); it.days = 7; },
    |it| it.set_memory(memory(|_| 1100.0, RECORD_HOURS)),
    |it| it.imbalance = Some(3.0),
    |it| it.set_start(10.0, 0.5),
    |it| { it.set_start(35.0, 0.0); it.app()["livenessProbe"] = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 30}); },
    Service::set_killed,
    |it| it.add("LimitRange", &json!({"limits": [{"type": "Container", "min": {"cpu": "700m", "memory": "1500Mi"}}]})),
    |it| it.add("ResourceQuota", &json!({"hard": {"pods": 22}})),
    |it| it.add("PodDisruptionBudget", &json!({"selector": {}, "minAvailable": 5})),
    |it| it.add("VerticalPodAutoscaler", &json!({"targetRef": {"kind": "Deployment", "name": "web"}})),
    |it| it.add_pod(|pod| pod["spec"]["nodeName"] = "fargate-a".into()),
    |it| {
        it.app()["envFrom"] = json!([{"configMapRef": {"name": "flags"}}]);
        it.others.push(json!({"kind": "ConfigMap", "metadata": {"name": "flags"}, "data": {"JAVA_OPTS": "-Xms1200m"}}));
    },
    |it| it.record.gaps = vec![RecordGap { start: 0, seconds: 600, is_busiest: false }],
    |it| it.remove_autoscaler(4),
    |it| it.add_recorded_sidecar(&json!({"requests": {"cpu": "300m", "memory": "256Mi"}}), 0.02, 40.0),
    |it| it.set_memory(memory(|_| 2500.0, RECORD_HOURS)),
];

/// Each way to lose an input, with a word that the answer then has for it.
#[rustfmt::skip]
const LOSSES: [(&str, Edit); 10] = [
    ("memory", |it| it.past("app").memory = Input::Absent),
    ("OOM kills", |it| it.past("app").oom_kills = Input::Absent),
    ("start", |it| it.past("app").start = Input::Absent),
    ("single pods", |it| it.imbalance = None),
    ("LimitRanges", |it| leave_out(it, "LimitRange")),
    ("ResourceQuotas", |it| leave_out(it, "ResourceQuota")),
    ("PodDisruptionBudgets", |it| leave_out(it, "PodDisruptionBudget")),
    ("VerticalPodAutoscalers", |it| leave_out(it, "VerticalPodAutoscaler")),
    ("Fargate", |it| leave_out(it, "Pod")),
    ("ConfigMap", |it| leave_out(it, "ConfigMap")),
];

fn leave_out(service: &mut Service, kind: &str) {
    service.source = ObjectSource::Files;
    service.others.retain(|object| object["kind"] != kind);
}

/// Each trait alone, and then with others by a fixed pattern, so that a failure can be repeated.
fn services(count: usize) -> impl Iterator<Item = (Vec<usize>, Service)> {
    (0..count).map(|number| {
        let traits: Vec<_> = [1, 7, 11]
            .iter()
            .take(1 + number / TRAITS.len())
            .map(|stride| (number * stride + number / TRAITS.len() * stride / 2) % TRAITS.len())
            .collect();
        let service = Service::idle()
            .changed(|service| traits.iter().for_each(|index| TRAITS[*index](service)));
        (traits, service)
    })
}

/// The cost in hours of today's pods, without the price of raises.
fn cost(advice: &Advice, days: i32) -> f64 {
    advice.new_sizes().map_or_else(
        || advice.advised.pod_hours(),
        |sizes| {
            sizes.after.weighted_pod_hours
                * (1.0
                    - sizes.raised.weight() * 24.0 * f64::from(days)
                        / (sizes.after.core_hours + sizes.after.gib_hours / 8.0))
        },
    )
}

fn assert_advice_is_accepted(count: usize) {
    let mut changed = 0;
    for (traits, service) in services(count) {
        let advice = service.advice();
        let mut fields = advice.set.clone();
        fields.extend(advice.new_sizes().map_or_default(Sizes::fields));

        let mut applied = service.clone();
        applied.hpa = patched(&service.hpa, &fields).unwrap();
        applied.workload = advice
            .new_sizes()
            .and_then(|sizes| sizes.resized(&service.workload))
            .unwrap_or(applied.workload);
        changed += usize::from(applied.hpa != service.hpa || applied.workload != service.workload);

        let settings_alone =
            service.changed(|it| it.hpa = patched(&service.hpa, &advice.set).unwrap());
        for proposal in [applied, settings_alone] {
            assert_eq!(
                service.review(&proposal).decisive_rule(),
                None,
                "traits {traits:?}: {advice}"
            );
        }
    }
    assert!(2 * changed > count, "only {changed} services got advice");
}

fn assert_lost_input_is_named(count: usize) {
    let mut larger_savings = 0;
    for (traits, service) in services(count) {
        let whole = cost(&service.advice(), service.days);

        for (word, lose) in LOSSES {
            let without = service.changed(lose);
            let is_lost = without.others != service.others || without.source == service.source;
            let Some(advice) = is_lost
                .then(|| without.advice())
                .filter(|advice| cost(advice, service.days) < 0.999 * whole)
            else {
                continue;
            };

            larger_savings += 1;
            let printed = [
                &advice.notes[..],
                &advice
                    .sizes
                    .as_ref()
                    .map_or_default(|sizes| sizes.checks.clone()),
            ]
            .concat()
            .concat();
            assert!(
                printed
                    .split("Not checked")
                    .skip(1)
                    .any(|rest| rest.contains(word)),
                "traits {traits:?} without {word}: {printed}"
            );
        }
    }
    assert!(
        larger_savings >= 7,
        "only {larger_savings} lost inputs have mattered"
    );
}

#[test]
fn the_review_of_a_proposal_accepts_each_piece_of_advice() {
    assert_advice_is_accepted(2 * TRAITS.len());
}

#[test]
fn a_lost_input_never_gives_a_larger_saving_without_being_named() {
    assert_lost_input_is_named(TRAITS.len());
}

#[test]
fn both_properties_hold_for_services_with_several_traits() {
    assert_advice_is_accepted(6 * TRAITS.len());
    assert_lost_input_is_named(3 * TRAITS.len());
}

#[test]
fn smaller_requests_are_also_accepted_for_a_worker_whose_backlog_cannot_be_replayed() {
    let worker = Service::idle().changed(|it| {
        let target = json!({"type": "AverageValue", "averageValue": "10"});
        it.hpa["metadata"]["annotations"] = json!({"flyball.dev/metric-kind": "backlog"});
        it.hpa["spec"]["metrics"] = json!([{"type": "External", "external": {"metric": {"name": "jobs"}, "target": target}}]);
        it.load = json!({"cpu": wave("100m", "300m"), "external": {"jobs": wave("10", "60")}});
        it.days = 7;
        it.app()["resources"]["requests"]["memory"] = "4Gi".into();
    });
    let advice = worker.advice();
    let resized = advice
        .new_sizes()
        .unwrap()
        .resized(&worker.workload)
        .unwrap();

    let mut sized = worker.changed(|it| it.workload = resized.clone());
    assert_ne!(sized.app()["resources"]["requests"]["cpu"], "1");
    let review = worker.review(&sized);
    assert!(
        advice.backlog.is_some() && !review.changes_backlog && review.decisive_rule().is_none()
    );

    let with_other_bounds = worker.changed(|it| it.set_pods(3, 5));
    let starved = worker.changed(|it| it.app()["resources"]["requests"]["cpu"] = "50m".into());
    for proposal in [with_other_bounds, starved] {
        assert!(worker.review(&proposal).changes_backlog);
    }
}
