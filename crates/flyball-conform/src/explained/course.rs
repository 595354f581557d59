//! A course of events: syncs in a tiny world whose pods are ready and report as soon as they are asked for.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result};
use flyball_api::quantity::Quantity;
use flyball_api::time::Time;
use flyball_core::history::History;
use flyball_core::step::Step;
use flyball_core::time::{Instant, Span};
use flyball_explain::input::inputs::{Inputs, Verdict};
use flyball_explain::input::situation::Memory;
use flyball_explain::report::explanation::Explanation;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::case::Case;
use super::differ;

#[derive(Deserialize)]
struct Course {
    #[serde(default = "fifteen")]
    period_s: i64,
    until_s: i64,
    script: Vec<Entry>,
    expected: Value,
}

const fn fifteen() -> i64 {
    15
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Entry {
    at: i64,
    external: Map<String, Value>,
    per_pod: Map<String, Value>,
    total: Map<String, Value>,
    extra_pods: Option<Extra>,
    metrics_api: Option<String>,
    set_replicas: Option<i32>,
    patch_hpa: Map<String, Value>,
    restart_controller: bool,
    sync: bool,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default)]
struct Extra {
    count: i32,
    usage: Option<Map<String, Value>>,
}

/// What the script has set so far.
struct World {
    hpa: Value,
    target: Value,
    pod: Option<Value>,
    replicas: i32,
    external: Map<String, Value>,
    per_pod: Map<String, Value>,
    total: Map<String, Value>,
    extra: Extra,
    is_down: bool,
}

/// Plays a course and compares it; gives the explanation of every sync that differs from the one before.
pub(super) fn run(
    case: &Case,
    objects: &[Value],
    course: &Value,
    differences: &mut Vec<String>,
) -> Result<Vec<Explanation>> {
    let course = Course::deserialize(course).context("the timeline can't be read")?;
    let mut world = World::new(objects)?;
    let start = case.now()?;
    let mut memory = case.memory(start);
    let mut sizes = vec![(0, world.replicas)];
    let mut reasons = BTreeMap::new();
    let mut longest = 0;
    let mut due = 0;
    let mut last_seen = None;
    let mut is_restarted = false;
    let mut explanations: Vec<Explanation> = Vec::new();
    let mut script = course.script.iter().peekable();
    let note = |sizes: &mut Vec<(i64, i32)>, at: i64, replicas: i32| match sizes.last_mut() {
        Some(last) if last.0 == at => last.1 = replicas,
        _ => sizes.push((at, replicas)),
    };
    for second in 0..=course.until_s {
        let mut is_due = second == due;
        if is_due {
            due += course.period_s;
        }
        while let Some(entry) = script.next_if(|entry| entry.at == second) {
            world.take(entry);
            is_due |= entry.sync || !entry.patch_hpa.is_empty();
            if entry.restart_controller {
                memory = Memory::Known(History::default());
                is_restarted = true;
            }
            if entry.set_replicas.is_some() {
                note(&mut sizes, second, world.replicas);
            }
        }
        if !is_due {
            continue;
        }
        let now = start.plus(Span::seconds(second));
        let objects = world.objects(now);
        let situation = case.at(objects.clone(), now, memory)?;
        let inputs = Inputs::new(&situation);
        let verdict = inputs.decide();
        let status = flyball_hpa::raise::status(
            &verdict.outcome.status,
            &situation.hpa.spec,
            &situation.hpa.status,
        );
        let conditions = status.conditions.iter();
        let all: Vec<_> = conditions.map(|one| &one.reason).collect();
        reasons.insert(second.to_string(), json!(all));
        world.hpa["status"] = serde_json::to_value(&status)?;
        let history = verdict.outcome.history.clone();
        longest = longest.max(history.recommendations().len());
        // A day has thousands of syncs that are all alike.
        let seen = what_is_new(&verdict);
        if is_restarted || last_seen.as_ref() != Some(&seen) {
            explanations.push(case.explain(objects, now, situation.memory)?);
        }
        (last_seen, is_restarted) = (Some(seen), false);
        memory = Memory::Known(history);
        if let Some(to) = verdict.to.filter(|to| verdict.from != Some(*to)) {
            world.replicas = to;
            note(&mut sizes, second, to);
        }
    }
    let sizes: Vec<_> = sizes
        .iter()
        .map(|(at, replicas)| json!({"at": at, "replicas": replicas}))
        .collect();
    let found = json!({"replicas": sizes, "max_recommendations": longest, "reasons": reasons});
    differ::compare(&course.expected, &found, "timeline", differences);
    Ok(explanations)
}

/// What tells two explanations apart: the steps without the sizes that repeat.
fn what_is_new(verdict: &Verdict) -> (Option<i32>, Vec<String>) {
    let steps = verdict.steps.iter().filter(|step| {
        matches!(
            step,
            Step::Ratio { .. } | Step::Decided { .. } | Step::Failed { .. }
        )
    });
    (verdict.to, steps.map(|step| format!("{step:?}")).collect())
}

impl World {
    fn new(objects: &[Value]) -> Result<Self> {
        let of = |kind: &str| objects.iter().find(|one| one["kind"] == kind).cloned();
        let hpa = of("HorizontalPodAutoscaler").context("there is no autoscaler")?;
        let reference = &hpa["spec"]["scaleTargetRef"];
        let is_target = |one: &&Value| {
            one["kind"] == reference["kind"] && one["metadata"]["name"] == reference["name"]
        };
        let target = objects
            .iter()
            .find(is_target)
            .cloned()
            .context("there is no target")?;
        let replicas = target["spec"]["replicas"].as_i64().unwrap_or(1) as i32;
        Ok(Self {
            hpa,
            target,
            pod: of("Pod"),
            replicas,
            external: Map::new(),
            per_pod: Map::new(),
            total: Map::new(),
            extra: Extra::default(),
            is_down: false,
        })
    }

    fn take(&mut self, entry: &Entry) {
        self.external.extend(entry.external.clone());
        self.per_pod.extend(entry.per_pod.clone());
        self.total.extend(entry.total.clone());
        if let Some(extra) = &entry.extra_pods {
            self.extra = extra.clone();
        }
        if let Some(state) = &entry.metrics_api {
            self.is_down = state == "down";
        }
        self.replicas = entry.set_replicas.unwrap_or(self.replicas);
        for (field, value) in &entry.patch_hpa {
            self.hpa["spec"][field] = value.clone();
        }
    }

    /// Everything as a cluster has it at `now`.
    fn objects(&self, now: Instant) -> Vec<Value> {
        let mut target = self.target.clone();
        let total = self.replicas + self.extra.count;
        target["spec"]["replicas"] = self.replicas.into();
        target["status"] = json!({"replicas": total});
        let mut objects = vec![self.hpa.clone(), target];
        let namespace = self.hpa["metadata"]["namespace"]
            .as_str()
            .unwrap_or("default");
        let mut samples = Vec::new();
        let time = Time::from_millis(now.0).to_string();
        for number in 0..total {
            let Some(mut pod) = self.pod.clone() else {
                break;
            };
            let name = format!(
                "{}-{number}",
                self.target["metadata"]["name"].as_str().unwrap_or_default()
            );
            pod["metadata"]["name"] = name.as_str().into();
            if let Some(usage) = self.usage(number >= self.replicas) {
                samples.push(json!({
                    "metadata": {"name": name, "labels": pod["metadata"]["labels"]},
                    "timestamp": time,
                    "window": "15s",
                    "containers": [{"name": pod["spec"]["containers"][0]["name"], "usage": usage}],
                }));
            }
            objects.push(pod);
        }
        let list = |kind: &str, path: String, items: Vec<Value>| json!({"kind": kind, "metadata": {"selfLink": path}, "items": items});
        if !samples.is_empty() && !self.is_down {
            let path = format!("/apis/metrics.k8s.io/v1beta1/namespaces/{namespace}/pods");
            objects.push(list("PodMetricsList", path, samples));
        }
        let served = self
            .external
            .iter()
            .filter(|(_, value)| !value.is_null() && !self.is_down);
        objects.extend(served.map(|(name, value)| {
            let path =
                format!("/apis/external.metrics.k8s.io/v1beta1/namespaces/{namespace}/{name}");
            let item =
                json!({"metricName": name, "metricLabels": {}, "timestamp": time, "value": value});
            list("ExternalMetricValueList", path, vec![item])
        }));
        if self.is_down {
            objects.push(json!({"kind": "Status", "code": 503}));
        }
        objects
    }

    fn usage(&self, is_extra: bool) -> Option<Map<String, Value>> {
        if is_extra {
            return self.extra.usage.clone();
        }
        let mut usage = self.per_pod.clone();
        for (resource, total) in &self.total {
            let total = Quantity::parse(&text(total)).map_or(0, |total| total.milli_value());
            let each = total / i64::from(self.replicas.max(1));
            usage.insert(resource.clone(), format!("{each}m").into());
        }
        (!usage.is_empty()).then_some(usage)
    }
}

fn text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}
