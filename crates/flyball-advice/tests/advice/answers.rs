//! Questions that people ask about their autoscalers, with the correct answers as small scenarios.
//! The tests check numbers and reasons, and not the wording of the output.
#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

mod advice;
mod scale_down;
mod tuning;

use flyball_advice::advice::{Advice, Request, Tradeoffs, advise};
use flyball_advice::case::Case;
use flyball_advice::case::goal::Goal;
use flyball_advice::case::scenarios::Scenarios;
use flyball_advice::load_facts::LoadFacts;
use flyball_scenario::output::report::{AutoscalerReport, Report};
use flyball_scenario::output::text;
use flyball_scenario::output::text::Log;
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use flyball_sim::recording::Recording;
use serde_json::{Value, json};

/// A workload with an autoscaler. Its pods request one core and 1Gi.
fn workload(name: &str, replicas: [i32; 3], load: &Value, metrics: &Value) -> Value {
    let [now, least, most] = replicas;
    let labels = json!({"app": name});
    let requests = json!({"requests": {"cpu": "1", "memory": "1Gi"}});
    json!({
        "load": load,
        "deployment": {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": name},
            "spec": {
                "replicas": now,
                "selector": {"matchLabels": labels},
                "template": {
                    "metadata": {"labels": labels},
                    "spec": {"containers": [{"name": "app", "image": "app", "resources": requests}]},
                },
            },
        },
        "hpa": {
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": name},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                "minReplicas": least,
                "maxReplicas": most,
                "metrics": metrics,
            },
        },
    })
}

fn resource(name: &str, percent: i32) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": percent});
    json!({"type": "Resource", "resource": {"name": name, "target": target}})
}

fn external(name: &str, labels: &Value, each: &str) -> Value {
    let target = json!({"type": "AverageValue", "averageValue": each});
    let metric = json!({"name": name, "selector": {"matchLabels": labels}});
    json!({"type": "External", "external": {"metric": metric, "target": target}})
}

fn read(duration: &str, workloads: &[Value]) -> (Document, Scenario) {
    let text = json!({"duration": duration, "workloads": workloads}).to_string();
    let document = Document::read(text.as_bytes(), &|_| Err("there are no files".to_owned()));
    let document = document.unwrap();
    let scenario = document.scenario().unwrap();
    (document, scenario)
}

fn report(duration: &str, workloads: &[Value]) -> Report {
    let world = read(duration, workloads).1.world().unwrap();
    Report::of(&world, &Recording::of(&world))
}

fn run(duration: &str, workload: Value) -> AutoscalerReport {
    report(duration, &[workload]).autoscalers.remove(0)
}

/// The second of each change of the replica count, with the count before and after.
fn sizes(run: &AutoscalerReport) -> Vec<(i32, i32, i32)> {
    let changes = run.syncs.iter().filter(|sync| sync.from != sync.to);
    changes.map(|sync| (sync.at, sync.from, sync.to)).collect()
}

#[test]
fn a_second_metric_that_hurts_counts_and_is_named() {
    let load = json!({"cpu": "1", "memory": {"steps": [[0, "2Gi"], [120, "9Gi"]]}});
    let metrics = json!([resource("cpu", 80), resource("memory", 80)]);
    let mut workload = workload("images", [4, 4, 6], &load, &metrics);
    workload["startup"] = json!("10s");
    let run = run("10m", workload);
    assert!((479..=481).contains(&run.figures.seconds_above_target));
    assert!((run.figures.peak_percent - 225.0).abs() < 0.1);
    assert_eq!(run.load.as_deref(), Some("memory"));
    assert_eq!(
        run.summary,
        "Scales up from 4 to 6 pods, its maximum; stays above the request until the end (memory)"
    );
}

#[test]
fn a_window_that_holds_more_than_the_maximum_is_the_cause() {
    let load = json!({"cpu": {"steps": [[0, 4], [60, 12], [120, 3]]}});
    let mut workload = workload("basket", [5, 2, 10], &load, &json!([resource("cpu", 80)]));
    workload["startup"] = json!("5s");
    let run = run("8m", workload);
    assert_eq!(run.figures.holds["stabilization-window"], 20);
    assert_eq!(run.figures.holds["bound-max"], 3);
    assert_eq!(sizes(&run).last(), Some(&(420, 10, 4)));
}

#[test]
fn a_selector_that_finds_no_series_is_reported_with_both_labels() {
    let value = json!({"steps": [[0, 40], [60, 900]]});
    let load = json!({"external": {"waiting": [{"labels": {"queue": "parcel"}, "value": value}]}});
    let metrics = json!([external("waiting", &json!({"queue": "parcels"}), "50")]);
    let workload = workload("pack", [2, 2, 20], &load, &metrics);
    let (document, scenario) = read("10m", std::slice::from_ref(&workload));
    let doubts = document.doubts(&scenario);
    assert_eq!(doubts.len(), 1);
    for label in ["queue=parcels", "\"queue\":\"parcel\""] {
        assert!(doubts[0].message.contains(label), "{}", doubts[0].message);
    }
    let report = report("10m", &[workload]);
    let printed = text::detailed(&report, None, Log::None, 72, 0, 1);
    assert!(printed.starts_with("Can't scale: "), "{printed}");
    assert!(printed.contains("?  above target"), "{printed}");
}

#[test]
fn pods_of_a_stateful_set_start_one_after_the_other() {
    let load = json!({"cpu": {"steps": [[0, 2], [120, "5500m"]]}});
    let mut workload = workload("shards", [3, 3, 9], &load, &json!([resource("cpu", 80)]));
    workload["startup"] = json!("60s");
    workload["deployment"]["kind"] = json!("StatefulSet");
    workload["hpa"]["spec"]["scaleTargetRef"]["kind"] = json!("StatefulSet");
    let report = report("15m", &[workload]);
    assert_eq!(sizes(&report.autoscalers[0]), [(120, 3, 6), (135, 6, 7)]);
    let ready = report.workloads[0]
        .pods
        .iter()
        .find(|span| span.pods.ready == 7);
    assert!((355..=365).contains(&ready.unwrap().at));
}

#[test]
fn a_wave_without_a_peak_begins_at_its_lowest() {
    let load = json!({"cpu": {"sine": {"low": 2, "high": 6, "period": "10m"}}});
    let report = report(
        "30m",
        &[workload(
            "sea",
            [4, 2, 12],
            &load,
            &json!([resource("cpu", 80)]),
        )],
    );
    let demand = &report.workloads[0].demand_milli["cpu"];
    assert_eq!((demand[0], demand[300]), (2000, 6000));
}

#[test]
fn a_third_of_a_hundred_is_no_quantity_with_a_fraction() {
    let load = json!({"external": {"letters": 100}});
    let metrics = json!([external("letters", &json!({}), "30")]);
    let run = run("5m", workload("office", [3, 1, 3], &load, &metrics));
    let line = &run.syncs[0].text;
    assert!(line.contains("33.333 (target 30)"), "{line}");
}

#[test]
fn a_metric_inside_the_tolerance_asks_for_the_present_size() {
    let load = json!({"cpu": "2300m"});
    let metrics = json!([resource("cpu", 70)]);
    let report = report("5m", &[workload("riddles", [3, 2, 10], &load, &metrics)]);
    let printed = text::detailed(&report, None, Log::All, 72, 0, 1);
    assert!(
        printed.contains("0:00        3/3            3  riddles stays at 3"),
        "{printed}"
    );
    assert!(printed.contains("within the tolerance"), "{printed}");
}

/// There is a sync every 15 s, even if the period of a policy is shorter.
#[test]
fn two_pods_every_two_seconds_are_slower_than_the_defaults() {
    let load = json!({"cpu": {"steps": [[0, "1200m"], [60, 16]]}});
    let mut workload = workload("door", [2, 2, 20], &load, &json!([resource("cpu", 80)]));
    workload["startup"] = json!("5s");
    workload["hpa"]["spec"]["behavior"] = json!({"scaleDown": {"stabilizationWindowSeconds": 300}});
    let defaults = run("10m", workload.clone());
    let policies = json!([{"type": "Pods", "value": 2, "periodSeconds": 2}]);
    workload["hpa"]["spec"]["behavior"]["scaleUp"] = json!({"policies": policies});
    let own = run("10m", workload);
    assert_eq!((sizes(&defaults).len(), sizes(&own).len()), (3, 8));
    let above = [&defaults, &own].map(|run| run.figures.seconds_above_target);
    assert_eq!(above, [35, 541]);
}

/// A policy only sets the highest number of pods to add, and the stabilization window applies
/// first.
#[test]
fn a_policy_of_two_adds_one_where_one_is_wanted() {
    let load = json!({"cpu": {"steps": [[0, 1], [60, "1800m"]]}});
    let mut workload = workload("sayings", [2, 2, 40], &load, &json!([resource("cpu", 65)]));
    workload["startup"] = json!("10s");
    let policies = json!([{"type": "Pods", "value": 2, "periodSeconds": 15}]);
    let up = json!({"stabilizationWindowSeconds": 60, "policies": policies});
    workload["hpa"]["spec"]["behavior"] = json!({"scaleUp": up});
    let run = run("10m", workload);
    assert_eq!(sizes(&run), [(105, 2, 3)]);
    assert_eq!(run.figures.holds["stabilization-window"], 3);
}

#[test]
fn a_queue_that_pins_the_size_is_above_its_target_all_the_time() {
    let queue = json!({"sine": {"low": 1800, "high": 3200, "period": "10m", "peak": "5m"}});
    let load = json!({"cpu": 20, "external": {"jobs": queue}});
    let metrics = json!([resource("cpu", 80), external("jobs", &json!({}), "10")]);
    let mut workload = workload("mill", [10, 2, 30], &load, &metrics);
    workload["startup"] = json!("30s");
    let run = run("30m", workload);
    assert!(run.figures.seconds_above_target >= 1800);
    assert_eq!(run.load.as_deref(), Some("jobs"));
    assert!(run.summary.contains("its maximum"), "{}", run.summary);
}

#[test]
fn pods_without_a_request_cannot_be_scaled_by_utilization() {
    let mut workload = workload(
        "bare",
        [2, 2, 9],
        &json!({"cpu": 4}),
        &json!([resource("cpu", 80)]),
    );
    workload["deployment"]["spec"]["template"]["spec"]["containers"][0]["resources"] = json!({});
    let run = run("10m", workload);
    assert_eq!(run.summary, "Can't scale: container app has no cpu request");
}

#[test]
fn a_direction_that_is_switched_off_is_named() {
    let mut workload = workload(
        "fixed",
        [2, 2, 9],
        &json!({"cpu": 4}),
        &json!([resource("cpu", 80)]),
    );
    workload["hpa"]["spec"]["behavior"] = json!({"scaleUp": {"selectPolicy": "Disabled"}});
    let run = run("10m", workload);
    assert_eq!(run.figures.holds["direction-disabled"], 41);
}

#[test]
fn the_first_line_is_short_and_the_whole_reason_is_below() {
    let labels = json!({"queue": "parcels", "region": "north", "shop": "flowers-and-garden"});
    let metrics = json!([external("waiting", &labels, "50")]);
    let load = json!({"external": {"waiting": [{"labels": {}, "value": 40}]}});
    let report = report("5m", &[workload("pack", [2, 2, 20], &load, &metrics)]);
    let printed = text::detailed(&report, None, Log::None, 72, 0, 1);
    let (first, rest) = printed.split_once('\n').unwrap();
    assert!(first.starts_with("Can't scale: waiting can't be read: "));
    assert!(first.len() < 120 && !first.contains("flowers-and-garden"));
    assert!(rest.contains("flowers-and-garden"), "{rest}");
}

#[test]
fn a_target_can_be_in_lower_case() {
    let metrics = json!([resource("cpu", 80)]);
    let mut workload = workload("low", [2, 2, 9], &json!({"cpu": 4}), &metrics);
    workload["hpa"]["spec"]["scaleTargetRef"]["kind"] = json!("deployment");
    assert_eq!(run("5m", workload).figures.final_replicas, 5);
}

#[test]
fn a_scenario_without_an_autoscaler_says_so() {
    let mut workload = workload("alone", [2, 2, 9], &json!({"cpu": 4}), &json!([]));
    workload.as_object_mut().unwrap().remove("hpa");
    let (document, scenario) = read("5m", &[workload]);
    let doubts = document.doubts(&scenario);
    assert_eq!(doubts.len(), 1);
    assert!(doubts[0].message.contains("no workload has an autoscaler"));
}

#[test]
fn a_text_that_is_no_scenario_is_recognized() {
    let open = |_: &str| Err(String::new());
    for text in ["502: Bad Gateway", "Not Found", "[]", "<html></html>"] {
        let refused = Document::read(text.as_bytes(), &open).unwrap_err().0;
        assert!(refused[0].message.contains("neither a scenario"), "{text}");
    }
}

/// Both services fit on the nodes one after the other, but the first keeps its pods until its
/// stabilization window ends.
#[test]
fn a_service_waits_for_the_places_of_another_on_the_same_nodes() {
    let busy = |from: i32, to: i32| json!({"cpu": {"steps": [[0, 1], [from, 8], [to, 1]]}});
    let metrics = json!([resource("cpu", 80)]);
    let mut both = [
        workload("early", [2, 2, 10], &busy(60, 300), &metrics),
        workload("late", [2, 2, 10], &busy(360, 1200), &metrics),
    ];
    for workload in &mut both {
        workload["startup"] = json!("10s");
        workload["nodes"] = json!({"places": 14, "pool": "general"});
    }
    let report = report("20m", &both);
    let ready_at = |second: i32| {
        let spans = report.workloads[1].pods.iter();
        let spans = spans.take_while(|span| span.at <= second);
        spans.last().unwrap().pods.ready
    };
    assert_eq!((ready_at(540), ready_at(720)), (4, 10));
}

/// The case of a scenario with one workload, for the default goal.
fn case(duration: &str, workload: Value) -> Case {
    let (document, scenario) = read(duration, &[workload]);
    let scenarios = Scenarios {
        all: &[scenario],
        document: document.value(),
        objects: &[],
        is_from_cluster: false,
        facts: &LoadFacts::default(),
    };
    Case::of_scenarios(scenarios, Goal::default()).unwrap()
}

fn advice_for(case: &Case) -> Advice {
    advise(
        case,
        Request {
            candidates: 300,
            tradeoffs: Tradeoffs::All,
            has_levers: false,
        },
        &mut |_| true,
    )
}
