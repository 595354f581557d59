//! Random scenarios: any combination of loads, rollouts, metrics and autoscalers that a scenario
//! allows.

use anyhow::Result;
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use flyball_testkit::Dice;
use serde_json::{Value, json};

/// The scenario with this number of a seed.
pub(super) fn scenario(seed: u64, number: u64) -> Result<Scenario> {
    let dice = &mut Dice::new(seed, number);
    let period = *dice.pick(&[15, 15, 15, 30, 10]);
    let several = dice.chance(5);
    let mut workloads = vec![workload(dice, "web", period)];
    if several {
        // Sometimes their pods have the same labels, as those of a canary do.
        let mut second = workload(dice, "api", period);
        if dice.chance(2) {
            for part in ["selector/matchLabels", "template/metadata/labels"] {
                if let Some(labels) = second.pointer_mut(&format!("/deployment/spec/{part}")) {
                    *labels = json!({"app": "web", "track": "canary"});
                }
            }
        }
        workloads.push(second);
    } else if workloads[0]["rollouts"].is_null() && dice.chance(8) {
        // A quota counts the pods of the whole namespace, and a ReplicaSet that was refused is not notified when another one's pods are deleted.
        let replicas = &workloads[0]["deployment"]["spec"]["replicas"];
        workloads[0]["quota"] = json!(replicas.as_u64().unwrap_or(0) as usize + dice.below(6));
    }
    let document = json!({
        "duration": 60 * (5 + dice.below(15)),
        "seed": dice.below(1000),
        "controller": controller(dice, period),
        "workloads": workloads,
    });
    let read = Document::read(document.to_string().as_bytes(), &|_| {
        Err("no file is read here".to_owned())
    })?;
    Ok(read.scenario()?)
}

fn controller(dice: &mut Dice, period: usize) -> Value {
    json!({
        "syncPeriod": period,
        "tolerance": dice.pick(&[0.1, 0.1, 0.0, 0.05, 0.3]),
        "downscaleStabilization": dice.pick(&[300, 0, 60, 150]),
        "cpuInitializationPeriod": dice.pick(&[300, 300, 0, 60]),
        "initialReadinessDelay": dice.pick(&[30, 30, 0, 10]),
        "profile": dice.pick(&["upstream", "upstream", "upstream-1.32", "fraction"]),
        "missingPods": dice.pick(&["count", "count", "count", "ignore"]),
    })
}

fn workload(dice: &mut Dice, name: &str, period: usize) -> Value {
    let replicas = 1 + dice.below(12);
    let container = |name: &str, cpu: usize| json!({"name": name, "image": "example/web:1", "resources": {"requests": {"cpu": format!("{cpu}m"), "memory": "512Mi"}}});
    let mut containers = vec![container("app", *dice.pick(&[1000, 500, 250]))];
    if dice.chance(4) {
        containers.push(container("proxy", 100));
    }
    if dice.chance(4) {
        containers[0]["resources"]["limits"] = json!({"cpu": "1200m"});
    }
    let mut workload = json!({
        "load": load(dice, replicas),
        "shutdown": dice.pick(&[0, 1, 1, 20]),
        "deployment": {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": name},
            "spec": {
                "replicas": replicas,
                "selector": {"matchLabels": {"app": name}},
                "template": {"metadata": {"labels": {"app": name}}, "spec": {"containers": containers}},
            },
        },
        "hpa": autoscaler(dice, name, period),
    });
    let startups = [
        json!("45s"),
        json!("0s"),
        json!("20s..90s"),
        json!({"pending": 5, "start": 3, "ready": "10s..30s..4m"}),
        json!({"start": 2, "ready": 20}),
    ];
    workload["startup"] = dice.pick(&startups).clone();
    if dice.chance(2) {
        workload["scrape"] = json!({"interval": dice.pick(&[15, 30, 0]), "lag": dice.below(10), "window": dice.pick(&[0, 30, 15]), "from": dice.pick(&["Running", "Ready"])});
        if dice.chance(3) {
            workload["scrape"]["gaps"] = json!([[60, 60 + dice.below(200)]]);
        }
    }
    if dice.chance(3) {
        let odd = [
            json!({"every": 3, "load": 3}),
            json!({"only": [2, 5], "ready": "never"}),
            json!({"every": 4, "ready": "2m"}),
            json!({"only": [0, 1], "unready": [[90, 180]]}),
            json!({"every": 2, "unready": [[60, 75], [100, 250]], "load": 2}),
        ];
        workload["oddPods"] = json!([dice.pick(&odd)]);
    }
    if dice.chance(6) {
        workload["nodes"] =
            json!({"places": replicas + dice.below(6), "delay": dice.pick(&[90, 30])});
    }
    if dice.chance(8) {
        let at = 60 + dice.below(180);
        workload["rollouts"] = json!([at]);
        workload["deployment"]["spec"]["minReadySeconds"] = json!(at % 3 * 12);
    }
    workload
}

fn load(dice: &mut Dice, replicas: usize) -> Value {
    let base = replicas * (200 + dice.below(700));
    let peak = base * (1 + dice.below(4));
    let milli = |amount: usize| format!("{amount}m");
    let start = 30 + dice.below(120);
    let end = start + 60 + dice.below(300);
    let curves = [
        json!(milli(base)),
        json!({"ramp": {"from": milli(base), "to": milli(peak), "start": start, "end": end}}),
        json!({"spike": {"base": milli(base), "peak": milli(peak), "start": start, "end": end}}),
        json!({"sine": {"low": milli(base / 2), "high": milli(peak), "period": 240, "peak": start}}),
        json!({"sum": [milli(base), {"noise": {"amplitude": milli(base / 3), "every": 10}}]}),
    ];
    let mut load = json!({
        "cpu": dice.pick(&curves),
        "memory": format!("{}Mi", replicas * (100 + dice.below(500))),
        "pods": {"hits": dice.pick(&curves)},
        "objects": {"Ingress.networking.k8s.io/main": {"rate": dice.pick(&curves)}},
        "external": {"waiting": [{"labels": {"queue": "a"}, "value": dice.pick(&curves)}, {"labels": {"queue": "b"}, "value": 2}]},
    });
    if dice.chance(4) {
        load["queues"] = json!({"orders": {"arrivals": dice.pick(&[json!(30), json!({"spike": {"base": 5, "peak": 90, "start": start, "end": end}})]), "serves": 5}});
    }
    if dice.chance(6) {
        load["retries"] = json!({"share": 0.8, "capacity": "1"});
    }
    if dice.chance(6) {
        load["each"] = json!({"memory": "200Mi", "cpu": "50m"});
    }
    load
}

fn autoscaler(dice: &mut Dice, name: &str, period: usize) -> Value {
    let percent = 40 + dice.below(60);
    let utilization = |resource: &str| json!({"type": "Resource", "resource": {"name": resource, "target": {"type": "Utilization", "averageUtilization": percent}}});
    let ingress = json!({"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "name": "main"});
    let metrics = [
        utilization("cpu"),
        utilization("cpu"),
        utilization("cpu"),
        utilization("memory"),
        json!({"type": "ContainerResource", "containerResource": {"name": "cpu", "container": "app", "target": {"type": "Utilization", "averageUtilization": percent}}}),
        json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "AverageValue", "averageValue": "400m"}}}),
        json!({"type": "Pods", "pods": {"metric": {"name": "hits"}, "target": {"type": "AverageValue", "averageValue": "500m"}}}),
        json!({"type": "Object", "object": {"describedObject": ingress, "metric": {"name": "rate"}, "target": {"type": "Value", "value": "2"}}}),
        json!({"type": "Object", "object": {"describedObject": ingress, "metric": {"name": "rate"}, "target": {"type": "AverageValue", "averageValue": "700m"}}}),
        json!({"type": "External", "external": {"metric": {"name": "waiting", "selector": {"matchLabels": {"queue": "a"}}}, "target": {"type": "AverageValue", "averageValue": "600m"}}}),
        json!({"type": "External", "external": {"metric": {"name": "orders"}, "target": {"type": "AverageValue", "averageValue": "30"}}}),
    ];
    let mut chosen = vec![dice.pick(&metrics).clone()];
    if dice.chance(3) {
        chosen.push(dice.pick(&metrics).clone());
    }
    let mut hpa = json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
            "minReplicas": 1 + dice.below(4),
            "maxReplicas": 6 + dice.below(30),
            "metrics": chosen,
        },
    });
    if dice.chance(2) {
        hpa["spec"]["behavior"] = behavior(dice);
    }
    if dice.chance(5) {
        hpa["spec"]["syncPeriodSeconds"] = json!(if dice.chance(2) { 3 } else { 2 * period });
    }
    hpa
}

fn behavior(dice: &mut Dice) -> Value {
    let mut rules = |windows: &[usize]| {
        let policies = [
            json!([{"type": "Percent", "value": 100, "periodSeconds": 15}]),
            json!([{"type": "Pods", "value": 2, "periodSeconds": 60}, {"type": "Percent", "value": 50, "periodSeconds": 30}]),
            json!([{"type": "Pods", "value": 1, "periodSeconds": 45}]),
        ];
        let mut rules = json!({"stabilizationWindowSeconds": dice.pick(windows), "policies": dice.pick(&policies)});
        if dice.chance(3) {
            rules["selectPolicy"] = json!(dice.pick(&["Max", "Min", "Disabled"]));
        }
        if dice.chance(3) {
            rules["tolerance"] = json!(dice.pick(&["0", "0.05", "0.2"]));
        }
        rules
    };
    json!({"scaleUp": rules(&[0, 0, 30, 60]), "scaleDown": rules(&[300, 0, 60, 120])})
}
