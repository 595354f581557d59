//! The user: creates workloads with changing loads and their autoscalers, and changes them during the day.

use std::collections::VecDeque;

use anyhow::{Result, ensure};
use flyball_api::time::Time;
use flyball_scenario::scenario::Placed;
use flyball_scenario::scenario::read::Document;
use flyball_sim::world::START;
use flyball_testkit::Dice;
use http::Method;
use serde_json::{Value, json};

use super::checks::{Checks, bounds};
use super::history::{STEADY, behavior};
use super::server::Server;

const HPAS: &str = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
const DEPLOYMENTS: &str = "/apis/apps/v1/namespaces/default/deployments";
/// For how long a size must not have changed at the end of a day.
const SETTLED_MS: u64 = 2 * 60_000;

pub(super) struct User {
    dice: Dice,
    hpas: Vec<Placed>,
    /// How many of them, from the first on, the user changes.
    changed: usize,
    /// Requests that have not succeeded yet, in their order.
    wishes: VecDeque<(Method, String, Value)>,
}

impl User {
    /// Wishes for so many workloads that are changed later, and so many that are not. Their loads change during the first `busy_ms`.
    pub(super) fn new(seed: u64, (changed, steady): (usize, usize), busy_ms: u64) -> Result<Self> {
        let mut dice = Dice::new(seed, 2);
        let mut workloads: Vec<Value> = (0..changed)
            .map(|number| workload(&mut dice, &format!("web-{number}"), busy_ms / 1000))
            .collect();
        workloads.extend((0..steady).map(|number| steady_workload(seed, number, busy_ms / 1000)));
        let scenario =
            json!({"duration": busy_ms / 1000, "seed": seed % 1000, "workloads": workloads});
        let read = Document::read(scenario.to_string().as_bytes(), &|_| {
            Err("no file is read here".to_owned())
        })?;
        let scenario = read.scenario()?;
        let epoch = Time::from_millis(START.0).to_string();
        let mut objects = scenario.workloads_at(&epoch);
        objects.extend(scenario.autoscalers());
        let wishes = objects
            .into_iter()
            .map(|placed| (Method::POST, placed.path, placed.object));
        Ok(Self {
            wishes: wishes.collect(),
            hpas: scenario.autoscalers(),
            changed,
            dice,
        })
    }

    /// Sends the open wishes until one fails.
    pub(super) fn act(&mut self, server: &Server) {
        while let Some((method, path, body)) = self.wishes.front() {
            // These codes mean that an earlier attempt was executed without an acknowledgement.
            let done = if *method == Method::DELETE {
                "404"
            } else {
                "409"
            };
            match server.ask(method, path, body) {
                Err(error) if !error.to_string().starts_with(done) => return,
                _ => self.wishes.pop_front(),
            };
        }
    }

    /// Wishes for a change of one autoscaler or its workload.
    pub(super) fn change_something(&mut self) -> String {
        let index = self.dice.below(self.changed);
        let hpa = &self.hpas[index];
        let name = name(hpa).to_owned();
        let object = format!("{HPAS}/{name}");
        let workload = format!("{DEPLOYMENTS}/{name}");
        let size = 1 + self.dice.below(12);
        match self.dice.below(6) {
            0 => {
                let create = (Method::POST, HPAS.to_owned(), hpa.object.clone());
                self.wishes.push_back((Method::DELETE, object, Value::Null));
                self.wishes.push_back(create);
                format!("the user creates the autoscaler of {name} again")
            }
            1 => {
                let scale = json!({"spec": {"replicas": size}});
                let path = format!("{workload}/scale");
                self.wishes.push_back((Method::PATCH, path, scale));
                format!("the user scales {name} to {size}")
            }
            2 => {
                let version = json!({"version": size.to_string()});
                let change = json!({"spec": {"template": {"metadata": {"annotations": version}}}});
                self.wishes.push_back((Method::PATCH, workload, change));
                format!("the user rolls out version {size} of {name}")
            }
            _ => self.change_bounds(index),
        }
    }

    /// Wishes for other bounds of all autoscalers.
    pub(super) fn change_all_bounds(&mut self) {
        for index in 0..self.changed {
            self.change_bounds(index);
        }
    }

    fn change_bounds(&mut self, index: usize) -> String {
        let name = name(&self.hpas[index]);
        let least = 1 + self.dice.below(4);
        let most = least + self.dice.below(8);
        let change = json!({"spec": {"minReplicas": least, "maxReplicas": most}});
        let path = format!("{HPAS}/{name}");
        self.wishes.push_back((Method::PATCH, path, change));
        format!("the user sets the bounds of {name} to {least} and {most}")
    }

    /// Checks that every wish has come true, and every autoscaler has reached its goal and says so.
    pub(super) fn is_content(&self, server: &Server, checks: &Checks, now_ms: u64) -> Result<()> {
        ensure!(self.wishes.is_empty(), "{:?} fails", self.wishes[0]);
        for hpa in &self.hpas {
            let name = name(hpa);
            let get =
                |path: &str| server.ask(&Method::GET, &format!("{path}/{name}"), &Value::Null);
            let hpa = get(HPAS)?;
            let workload = get(DEPLOYMENTS)?;
            let problem = unsettled(&hpa, &workload)
                .or_else(|| {
                    let still_ms = now_ms - checks.scaled_ms(name);
                    (still_ms < SETTLED_MS).then(|| format!("it was scaled {still_ms} ms ago"))
                })
                .map(|problem| format!("{name} has not settled: {problem}\n{hpa}"));
            problem.map_or(Ok(()), |problem| Err(anyhow::Error::msg(problem)))?;
        }
        Ok(())
    }
}

/// What a status that has settled cannot have.
fn unsettled(hpa: &Value, workload: &Value) -> Option<String> {
    let size = workload["spec"]["replicas"].as_i64().unwrap_or(0);
    let [least, most] = bounds(hpa);
    if !(least..=most).contains(&size) {
        return Some(format!("it has {size} replicas"));
    }
    let status = &hpa["status"];
    let wrong = ["currentReplicas", "desiredReplicas"]
        .into_iter()
        .find(|field| status[field] != size);
    if let Some(field) = wrong {
        return Some(format!("{field} is {}, not {size}", status[field]));
    }
    let conditions = status["conditions"]
        .as_array()
        .map_or(&[][..], Vec::as_slice);
    let is_true = |kind: &str| {
        conditions
            .iter()
            .any(|condition| condition["type"] == kind && condition["status"] == "True")
    };
    let missing = ["AbleToScale", "ScalingActive"]
        .into_iter()
        .find(|kind| !is_true(kind));
    missing.map(|kind| format!("{kind} is not True"))
}

fn name(placed: &Placed) -> &str {
    placed.object["metadata"]["name"]
        .as_str()
        .unwrap_or_default()
}

/// A workload with rate policies, whose load swings so much that it nearly always waits for one of them, or for its window.
fn steady_workload(seed: u64, number: usize, busy_s: u64) -> Value {
    let dice = &mut Dice::new(seed, 3 + number as u64);
    let mut workload = workload(dice, &format!("{STEADY}{number}"), busy_s);
    let mut points = Vec::new();
    let mut at = 0;
    while at < busy_s {
        let least = if points.len().is_multiple_of(2) { 6 } else { 1 };
        points.push(json!([at, least + dice.below(3)]));
        at += 20 + dice.below(240) as u64;
    }
    let name = format!("waiting-{number}");
    workload["load"] = json!({"external": {&name: {"points": points, "shape": "step"}}});
    let target = json!({"type": "AverageValue", "averageValue": "1"});
    let metric =
        json!({"type": "External", "external": {"metric": {"name": name}, "target": target}});
    let spec = &mut workload["hpa"]["spec"];
    (spec["metrics"], spec["maxReplicas"]) = (json!([metric]), json!(9));
    spec["behavior"] = behavior();
    workload
}

fn workload(dice: &mut Dice, name: &str, busy_s: u64) -> Value {
    let mut points = Vec::new();
    let mut at = 0;
    while at < busy_s {
        points.push(json!([at, format!("{}m", 200 + dice.below(4000))]));
        at += 60 + dice.below(400) as u64;
    }
    let load = json!({"points": points, "shape": dice.pick(&["linear", "step"])});
    let cpu = json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50 + dice.below(40)}}});
    let hits = json!({"type": "Pods", "pods": {"metric": {"name": "hits"}, "target": {"type": "AverageValue", "averageValue": "500m"}}});
    let waiting = json!({"type": "External", "external": {"metric": {"name": "waiting"}, "target": {"type": "AverageValue", "averageValue": "600m"}}});
    let metrics = dice
        .pick(&[
            json!([cpu]),
            json!([cpu]),
            json!([cpu, hits]),
            json!([waiting]),
        ])
        .clone();
    let least = 1 + dice.below(3);
    let container = json!({"name": "app", "image": "example/web:1", "resources": {"requests": {"cpu": "500m"}}});
    json!({
        "load": {"cpu": load, "pods": {"hits": load}, "external": {"waiting": load}},
        "startup": dice.pick(&["5s", "20s", "60s"]),
        "deployment": {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": name},
            "spec": {
                "replicas": least,
                "selector": {"matchLabels": {"app": name}},
                "template": {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container]}},
            },
        },
        "hpa": {
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": name},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                "minReplicas": least,
                "maxReplicas": least + 1 + dice.below(10),
                "metrics": metrics,
            },
        },
    })
}
