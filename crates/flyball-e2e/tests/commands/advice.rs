//! The advice of `flyball tune` for known questions. `properties` checks its rules for generated ones, and `changes` what it writes.
//!
//! These tests are about flags, files and output. A rule by itself is tested in `flyball-advice`, which needs no build of the binary.

mod capacity;
mod changes;
mod clock;
mod comparisons;
mod manifests;
mod maximum;
mod minimum;
mod one_figure;
mod pods;
mod properties;
mod queue_inputs;
mod queue_reserve;
mod queues;
mod recordings;
mod requests;
mod savings;
mod screen;

use std::fmt::Write as _;

use flyball_e2e::repository::Repository;
use serde_json::{Value, json};

/// A service with a slow scale-up, and the hour in which it was overloaded. They are the example of the web UI.
const CHECKOUT: &str = include_str!("../../files/advice/checkout.yaml");
const LUNCH: &str = include_str!("../../files/advice/lunch.csv");

const MAXIMUM: &str = "spec.maxReplicas";
const UP_WINDOW: &str = "spec.behavior.scaleUp.stabilizationWindowSeconds";
const DOWN_WINDOW: &str = "spec.behavior.scaleDown.stabilizationWindowSeconds";
const TARGET: &str = "spec.metrics[0].resource.target.averageUtilization";

/// Manifests with these resources for each pod, and with these fields in the spec of an HPA with 2 to 100 replicas.
fn manifests(resources: &Value, startup_seconds: i64, fields: &Value) -> String {
    let probe = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": startup_seconds});
    let app =
        json!({"name": "app", "image": "web", "readinessProbe": probe, "resources": resources});
    let labels = json!({"app": "web"});
    let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": {"containers": [app]}},
    }});

    let mut spec = json!({
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
        "minReplicas": 2,
        "maxReplicas": 100,
        "metrics": cpu_target(70),
    });
    for (field, value) in fields.as_object().unwrap() {
        spec[field] = value.clone();
    }

    let hpa = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"}, "spec": spec});
    format!("{deployment:#}\n---\n{hpa:#}\n")
}

fn cpu_target(percent: i64) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": percent});
    json!([{"type": "Resource", "resource": {"name": "cpu", "target": target}}])
}

/// The same Deployment with a ScaledObject that has this trigger, and from 2 to `max` replicas.
fn keda_manifests(trigger: &Value, max: i64) -> String {
    let both = manifests(&json!({}), 10, &json!({}));
    let (deployment, _) = both.split_once("---").unwrap();
    let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"},
        "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 2, "maxReplicaCount": max, "triggers": [trigger]}});

    format!("{deployment}---\n{scaled:#}\n")
}

/// Its target is 100 for each pod.
fn prometheus_trigger(query: &str) -> Value {
    json!({"type": "prometheus", "metadata": {"serverAddress": "http://prometheus", "query": query, "threshold": "100"}})
}

fn slow_scale_up() -> Value {
    let policy = json!({"type": "Pods", "value": 2, "periodSeconds": 60});
    json!({"scaleUp": {"stabilizationWindowSeconds": 60, "policies": [policy]}})
}

/// A load file with this heading, and with a value every `step` seconds.
fn export(heading: &str, seconds: u32, step: usize, mut value: impl FnMut(u32) -> f64) -> String {
    let mut text = format!("seconds,{heading}\n");
    for second in (0..=seconds).step_by(step) {
        writeln!(text, "{second},{:.3}", value(second)).unwrap();
    }
    text
}

/// From 0 to 1 and back within `period` seconds.
fn wave(second: u32, period: u32) -> f64 {
    1.0 - (2.0 * f64::from(second % period) / f64::from(period) - 1.0).abs()
}

#[track_caller]
fn printed(repository: &Repository, line: &str) -> String {
    let ended = repository.flyball(line);
    assert_eq!(ended.code, 0, "{line}: {ended:?}");
    ended.out
}

#[track_caller]
fn first_json(repository: &Repository, line: &str) -> Value {
    let out = printed(repository, &format!("{line} -o json"));
    serde_json::from_str(out.lines().next().unwrap()).unwrap()
}

#[track_caller]
fn advice(repository: &Repository, arguments: &str) -> Value {
    first_json(repository, &format!("tune {arguments}"))["advice"].take()
}

/// Overload, cost and scaling actions according to `flyball simulate`.
#[track_caller]
fn simulated(repository: &Repository, arguments: &str) -> Value {
    first_json(repository, &format!("simulate {arguments}"))["results"][0].take()
}

#[track_caller]
fn number(value: &Value) -> f64 {
    value.as_f64().unwrap()
}

#[test]
fn one_overloaded_hour_gets_a_faster_scale_up() {
    let repository = Repository::new(&[("web.yaml", CHECKOUT), ("lunch.csv", LUNCH)]);

    let advice = advice(&repository, "web.yaml --load lunch.csv");
    assert_eq!(advice["set"], json!({UP_WINDOW: 0}));
}

#[test]
fn a_higher_minimum_is_a_trade_off_with_its_cost_at_the_lowest_load() {
    let details = printed(&Repository::new(&[]), "tune article-spike --details");

    let minimum = details.lines().rfind(|line| line.contains("  min "));
    assert!(
        minimum.is_some_and(|line| line.ends_with("% more cost at the lowest load)")),
        "{details}"
    );
}

#[test]
fn relief_may_cost_more_and_the_weight_says_how_much() {
    let resources = json!({"requests": {"cpu": "2"}, "limits": {"cpu": "2"}});
    let web = manifests(&resources, 45, &json!({"behavior": slow_scale_up()}));
    let bursts = |second| if second % 2400 >= 1800 { 30.0 } else { 4.0 };
    let load = export("cpu (cores)", 4 * 3600, 60, bursts);
    let repository = Repository::new(&[("web.yaml", &web), ("cpu.csv", &load)]);

    let usual = advice(&repository, "web.yaml --load cpu.csv");
    let ratio = |result: &str| number(&usual["advised"][result]) / number(&usual["today"][result]);
    assert!(ratio("missing_pod_seconds") < 0.7, "{usual}");
    assert!(ratio("pod_seconds") > 1.2, "{usual}");

    let thrifty = advice(&repository, "web.yaml --load cpu.csv --overload-weight 0.5");
    assert_eq!(thrifty["set"], json!({}));

    let refused = repository.flyball("tune web.yaml --load cpu.csv --overload-weight nan");
    assert_eq!(refused.code, 2, "{refused:?}");
}

#[test]
fn the_target_of_a_custom_metric_only_changes_if_the_capacity_is_given() {
    let target = json!({"type": "AverageValue", "averageValue": "100"});
    let metrics =
        json!([{"type": "Pods", "pods": {"metric": {"name": "requests"}, "target": target}}]);
    let web = manifests(&json!({}), 20, &json!({"metrics": metrics}));
    let load = export("requests per second", 2 * 86_400, 300, |second| {
        400.0 + 1200.0 * wave(second, 86_400)
    });
    let repository = Repository::new(&[("web.yaml", &web), ("load.csv", &load)]);

    let unknown = advice(&repository, "web.yaml --load load.csv");
    assert_eq!(unknown["set"], json!({}));
    assert_eq!(unknown["alternative"]["flag"], "--capacity requests=AMOUNT");

    let given = advice(
        &repository,
        "web.yaml --load load.csv --capacity requests=200",
    );
    let target = &given["set"]["spec.metrics[0].pods.target.averageValue"];
    assert_eq!(target, "150", "{given}");
}

#[test]
fn the_target_needs_a_day_of_load_or_a_peak() {
    let web = manifests(
        &json!({"requests": {"cpu": "1"}}),
        20,
        &json!({"metrics": cpu_target(40)}),
    );
    let load = |hours: u32| {
        export("cpu (cores)", hours * 3600, 300, |second| {
            8.0 + 8.0 * wave(second, 43_200)
        })
    };
    let repository = Repository::new(&[
        ("web.yaml", &web),
        ("half.csv", &load(12)),
        ("day.csv", &load(24)),
    ]);

    for (arguments, has_target) in [
        ("half.csv", false),
        ("half.csv --peak 80", true),
        ("day.csv", true),
        // A schedule makes the run last a day, but the load says nothing about it.
        ("8..16 --set duration=24h", false),
    ] {
        let advice = advice(&repository, &format!("web.yaml --load {arguments}"));
        assert_eq!(advice["set"][TARGET].is_number(), has_target, "{arguments}");
    }
}

#[test]
fn advice_for_a_lunch_hour_does_not_flap_on_the_next_day() {
    let scenario = include_str!("../../files/advice/lunch-scenario.yaml");
    let noise = "{noise: {amplitude: 600m, every: 1m}}";

    for flags in ["", "--peak 100"] {
        let repository = Repository::new(&[("today.yaml", scenario)]);
        printed(&repository, &format!("tune today.yaml --write {flags}"));

        let written = repository.read("today.yaml");
        assert_eq!(written == scenario, flags.is_empty());

        let tomorrow = written
            .replace("{cpu: {points", "{cpu: {sum: [{points")
            .replace("linear}}", &format!("linear}}, {noise}]}}}}"));
        repository.write("tomorrow.yaml", &tomorrow);

        let flaps = number(&simulated(&repository, "tomorrow.yaml")["flaps"]);
        assert!(flaps <= 3.0, "{flaps}\n{tomorrow}");
    }
}

#[test]
fn many_flaps_are_named_with_a_trade_off_that_stops_them() {
    let resources = json!({"requests": {"cpu": "250m"}, "limits": {"cpu": "1"}});
    let behavior = json!({"scaleUp": {"stabilizationWindowSeconds": 0}});
    let web = manifests(&resources, 0, &json!({"behavior": behavior}));
    let blips = |second| {
        let is_blip = (240..270).contains(&(second % 480));
        if is_blip { 0.85 } else { 0.15 }
    };
    let load = export("cpu (cores)", 3600, 15, blips);

    for flags in ["", "--runs 300"] {
        let repository = Repository::new(&[("web.yaml", &web), ("cpu.csv", &load)]);
        let flaps = || number(&simulated(&repository, "web.yaml --load cpu.csv")["flaps"]);
        let tune = format!("tune web.yaml --load cpu.csv {flags}");

        let today = flaps();
        let out = printed(&repository, &tune);
        assert!(out.contains(&format!(" of {today} flaps")), "{out}");

        let point = out.lines().find_map(|it| it.strip_suffix(" selects it."));
        printed(&repository, &format!("{tune} --write {}", point.unwrap()));
        assert!(today >= 10.0 && flaps() <= today / 3.0, "{out}");
    }
}

#[test]
fn the_warning_about_a_large_load_knows_the_maximum_after_set() {
    let web = manifests(
        &json!({"requests": {"cpu": "1"}}),
        20,
        &json!({"maxReplicas": 12}),
    );
    let load = export("cpu (cores)", 3600, 60, |second| {
        2.0 + 50.0 * wave(second, 3600)
    });
    let repository = Repository::new(&[("web.yaml", &web), ("sale.csv", &load)]);

    for (flags, warns) in [("", true), ("--set max=80", false)] {
        let ended = repository.flyball(&format!("simulate web.yaml --load sale.csv {flags}"));
        assert_eq!(ended.error.contains("maxReplicas is"), warns, "{ended:?}");
    }
}
