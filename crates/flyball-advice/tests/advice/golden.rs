//! The whole answers for many services and queues, so that a change of any rule shows what else it changes. After an intended change, run
//! these tests with `UPDATE_EXPECT=1`, and read the diff.

use expect_test::expect_file;
use serde_json::{Value, json};

use crate::rules::queues::{jobs, list, sqs, workers};
use crate::service::{Service, burst, memory, noisy, wave};

/// A name, and how the service differs from an idle one.
type Row = (&'static str, fn(&mut Service));

/// What a user sees of an answer. Sums of floating-point numbers are left out, because they depend on their order.
fn seen(advice: &Value) -> Value {
    let only = |whole: &Value, keys: &[&str]| -> Value {
        let present = keys.iter().filter(|key| !whole[**key].is_null());
        present.map(|key| (*key, whole[*key].clone())).collect()
    };
    let results = |usage: &Value| only(usage, &["pod_seconds", "overload_seconds", "flaps"]);
    let each = |list: &Value, keys: &[&str]| -> Value {
        let items = list.as_array().into_iter().flatten();
        items.map(|item| only(item, keys).to_string()).collect()
    };

    let sizes = &advice["sizes"];
    json!({
        "set": advice["set"],
        "today": results(&advice["today"]).to_string(),
        "advised": results(&advice["advised"]).to_string(),
        "alternative": only(&advice["alternative"], &["rule", "summary", "flag"]),
        "points": each(&advice["points"], &["set", "rule"]),
        "notes": advice["notes"],
        "sizes": only(sizes, &["notes", "checks", "by_hand"]),
        "held": each(&sizes["held"], &["value", "rule", "why"]),
    })
}

#[track_caller]
fn assert_unchanged<'n>(file: &str, answers: impl IntoIterator<Item = (&'n str, Value)>) {
    let answers: Value = answers.into_iter().collect();
    expect_file![format!("golden/{file}.json")].assert_eq(&format!("{answers:#}\n"));
}

fn advice_for(base: &Service, rows: &[Row]) -> Vec<(&'static str, Value)> {
    let answer = |(name, change): &Row| (*name, seen(&json!(base.changed(change).advice())));
    rows.iter().map(answer).collect()
}

#[test]
#[rustfmt::skip]
fn requests() {
    let rows: &[Row] = &[
        ("idle", |_| {}),
        ("kept", |it| it.keep.push("requests".to_owned())),
        ("forbidden LimitRanges", |it| it.add_unread("limitranges")),
        ("changed this week", |it| it.record.was_changed = true),
        ("Guaranteed", |it| it.app()["resources"]["limits"] = json!({"cpu": "1", "memory": "2Gi"})),
        ("on Fargate", |it| it.add_pod(|pod| pod["spec"]["nodeName"] = "fargate-ip-10-0-0-1".into())),
        ("reads its memory request", |it| it.pass_to_program("requests.memory")),
        ("JVM", |it| it.app()["command"] = json!(["java", "-Xmx600m"])),
        ("target above 100%", |it| it.set_target(150)),
        ("LimitRange", |it| it.add("LimitRange", &json!({"limits": [{"type": "Container", "min": {"cpu": "1", "memory": "1500Mi"}}]}))),
        ("quota", |it| it.add("ResourceQuota", &json!({"hard": {"limits.memory": "64Gi"}}))),
        ("host port", |it| it.app()["ports"] = json!([{"containerPort": 80, "hostPort": 80}])),
        ("slow start", |it| {
            it.set_start(45.0, 0.0);
            it.app()["livenessProbe"] = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 30});
        }),
        ("warm-up", |it| it.set_start(10.0, 0.6)),
        ("leader", |it| it.imbalance = Some(4.5)),
        ("earlier peak", |it| it.earlier_load = 2.0),
        ("high burst", |it| it.load["cpu"] = burst("300m", "2900m")),
        ("low burst", |it| it.load["cpu"] = burst("300m", "1450m")),
        ("idle usage", |it| {
            it.set_target(20);
            it.keep.push("spec.metrics".to_owned());
            it.load["cpu"] = wave("500m", "505m");
        }),
        ("OOM kill", Service::set_killed),
        ("growing memory", |it| it.set_memory(memory(|hour| if hour < 168 { 500.0 } else { 560.0 }, 336))),
        ("memory target", |it| it.add_memory_target(38, 500)),
        ("memory target that holds pods", |it| it.add_memory_target(80, 1950)),
        ("throttled", |it| {
            it.app()["resources"]["limits"]["cpu"] = "1".into();
            it.set_pods(3, 3);
            it.load["cpu"] = burst("300m", "3");
        }),
        ("small pods", |it| {
            it.app()["resources"] = json!({"requests": {"cpu": "100m", "memory": "8Gi"}});
            it.set_memory(memory(|hour| if hour < 168 { 500.0 } else { 560.0 }, 336));
            it.set_pods(2, 40);
            it.load["cpu"] = wave("400m", "560m");
        }),
    ];
    assert_unchanged("requests", advice_for(&Service::idle(), rows));
}

#[test]
#[rustfmt::skip]
fn minimums() {
    let rows: &[Row] = &[
        ("idle", |_| {}),
        ("with the requests", |it| it.keep.clear()),
        ("budget", |it| it.add("PodDisruptionBudget", &json!({"selector": {}, "minAvailable": 11}))),
        ("StatefulSet", |it| {
            it.workload["kind"] = "StatefulSet".into();
            it.hpa["spec"]["scaleTargetRef"]["kind"] = "StatefulSet".into();
        }),
        ("memory of busier pods", |it| it.set_memory(memory(|hour| if hour == 3 { 1700.0 } else { 500.0 }, 336))),
    ];
    assert_unchanged("minimums", advice_for(&Service::with_many_pods(), rows));
}

#[test]
#[rustfmt::skip]
fn settings() {
    let busy = Service::idle().changed(|it| {
        it.keep.push("resources".to_owned());
        it.set_pods(3, 60);
        it.load["cpu"] = wave("3", "9");
    });
    let rows: &[Row] = &[
        ("well tuned", |_| {}),
        ("low target", |it| it.set_target(30)),
        ("low target and large pods", |it| {
            it.set_target(40);
            it.keep.clear();
            it.load["cpu"] = wave("300m", "1500m");
        }),
        ("low target and bursts", |it| {
            it.set_target(30);
            it.load["cpu"] = burst("1400m", "2900m");
        }),
        ("low target and a peak", |it| {
            it.set_target(30);
            it.goal.peak_percent = Some(50);
        }),
        ("low target and a hidden load", |it| {
            it.set_target(30);
            it.set_throttled();
        }),
        ("low target and two cores", |it| {
            it.set_target(40);
            it.app()["resources"]["requests"]["cpu"] = "2".into();
        }),
        ("low target and two pods", |it| {
            it.set_target(30);
            it.set_pods(1, 60);
            it.load["cpu"] = wave("400m", "500m");
        }),
        ("low target and a constant load", |it| {
            it.set_target(30);
            it.load["cpu"] = "4".into();
        }),
        ("low target and a high minimum", |it| {
            it.set_target(40);
            it.keep.clear();
            it.set_pods(8, 60);
            it.load["cpu"] = burst("3200m", "3800m");
        }),
        ("low target and a burst on the last day", |it| {
            it.set_target(30);
            it.days = 3;
            it.load["cpu"] = json!({"spike": {"base": "20", "peak": "60", "start": "60h", "end": "61h"}});
        }),
        ("long window", |it| {
            it.set_target(30);
            it.keep.push("spec.metrics".to_owned());
            it.hpa["spec"]["behavior"] = json!({"scaleDown": {"stabilizationWindowSeconds": 3600}});
            it.load["cpu"] = noisy("6", "2");
        }),
        ("everything too slow", |it| {
            let policies = json!([{"type": "Pods", "value": 1, "periodSeconds": 300}]);
            it.set_target(95);
            it.set_pods(3, 8);
            it.hpa["spec"]["behavior"] = json!({"scaleUp": {"stabilizationWindowSeconds": 600, "policies": policies}});
            it.load["cpu"] = noisy("9", "7");
        }),
        ("stuck", |it| it.set_pods(3, 6)),
        ("stuck and kept", |it| {
            it.set_pods(3, 6);
            it.keep.push("spec.maxReplicas".to_owned());
        }),
        ("noisy", |it| it.load["cpu"] = noisy("8", "5")),
        ("late scale-up", |it| {
            it.hpa["spec"]["behavior"] = json!({"scaleUp": {"stabilizationWindowSeconds": 300}});
            it.load["cpu"] = noisy("8", "6");
        }),
        ("requests per second", |it| {
            let target = json!({"type": "AverageValue", "averageValue": "10"});
            it.hpa["spec"]["metrics"] = json!([{"type": "Pods", "pods": {"metric": {"name": "requests_per_second"}, "target": target}}]);
            it.load = json!({"pods": {"requests_per_second": wave("50", "200")}});
        }),
    ];
    assert_unchanged("settings", advice_for(&busy, rows));
}

#[test]
fn queues() {
    let rows = [
        ("enough room", sqs("1"), 30, jobs("1", 10, None)),
        ("too little room", sqs("1"), 14, jobs("1", 10, None)),
        ("growing", list("5"), 8, jobs("6/min", 240, None)),
        ("high target", sqs("50"), 40, jobs("1..2", 10, None)),
        ("low target", sqs("1"), 100, jobs("2..6", 10, Some(5))),
    ];
    let answers = rows.map(|(name, trigger, maximum, jobs)| {
        let mut case = workers(&trigger, maximum, jobs);
        case.goal.yardstick.wait = Some(60);
        (name, seen(&case.advice()))
    });
    assert_unchanged("queues", answers);
}

#[test]
#[rustfmt::skip]
fn proposals() {
    let today = Service::idle().changed(|it| {
        it.set_start(45.0, 0.0);
        it.app()["livenessProbe"] = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 30});
        it.add("PodDisruptionBudget", &json!({"selector": {}, "minAvailable": 2}));
        it.add("LimitRange", &json!({"limits": [{"type": "Container", "maxLimitRequestRatio": {"memory": "12"}}]}));
        it.add("ResourceQuota", &json!({"hard": {"pods": 20}}));
    });
    let rows: &[Row] = &[
        ("unchanged", |_| {}),
        ("less memory", |it| it.app()["resources"]["requests"]["memory"] = "1Gi".into()),
        ("memory without a margin", |it| it.app()["resources"]["requests"]["memory"] = "520Mi".into()),
        ("memory below the usage", |it| it.app()["resources"]["requests"]["memory"] = "400Mi".into()),
        ("limit below the usage", |it| it.app()["resources"] = json!({"requests": {"cpu": "1"}, "limits": {"memory": "400Mi"}})),
        ("rejected ratio", |it| it.app()["resources"]["limits"]["memory"] = "32Gi".into()),
        ("maximum beyond the quota", |it| it.set_pods(3, 40)),
        ("less CPU", |it| it.app()["resources"]["requests"]["cpu"] = "700m".into()),
        ("two pods", |it| it.set_pods(2, 10)),
    ];
    let answers = rows.iter().map(|(name, change)| (*name, json!(today.review(&today.changed(change)).sentences())));
    assert_unchanged("proposals", answers);
}
