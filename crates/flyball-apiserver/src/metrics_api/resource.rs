//! `metrics.k8s.io/v1beta1`: usage of pods and nodes, as metrics-server answers (pkg/api/pod.go, node.go).

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::object::{name, namespace};
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::time;
use flyball_workloads::load::curve::Nano;
use flyball_workloads::load::sample::Sampler;
use flyball_workloads::load::{Load, loaded_by};
use flyball_workloads::object::text;
use flyball_workloads::pod_life::NODE;
use flyball_workloads::selector::meets;
use flyball_workloads::view::Kind;
use serde_json::{Value, json};

use super::quantity::{bytes, decimal};
use super::{World, selector, uneven, unreadable};
use crate::refusal::{Refusal, Subject};
use crate::request::{Query, ResourcePath};

const VERSION: &str = "metrics.k8s.io/v1beta1";

pub(super) fn answer(
    world: World<'_>,
    path: &ResourcePath,
    query: &Query,
) -> Result<Value, Refusal> {
    let rest_is_empty = path.rest.is_empty();
    match (path.resource.as_str(), &path.namespace, &path.name) {
        ("pods", place, None) => pods(world, place.as_deref(), query),
        ("pods", Some(place), Some(pod)) if rest_is_empty => one_pod(world, place, pod),
        ("nodes", None, None) => nodes(world, query),
        ("nodes", None, Some(node)) if rest_is_empty => one_node(world, node),
        _ => Err(Refusal::no_such_path()),
    }
}

fn pods(world: World<'_>, place: Option<&str>, query: &Query) -> Result<Value, Refusal> {
    let selector = selector(query, "labelSelector")?;
    let mut items = Vec::new();
    for pod in world.view.list(&Kind::POD, place) {
        let labels = pod.pointer("/metadata/labels").and_then(Value::as_object);
        if meets(&selector, labels) {
            items.extend(measure(world, &pod)?.map(|measured| measured.object(&pod, world)));
        }
    }
    Ok(list("PodMetricsList", items))
}

fn one_pod(world: World<'_>, place: &str, pod: &str) -> Result<Value, Refusal> {
    let missing = |group: &str, name: &str| {
        let resource = "pods";
        Refusal::not_found(Subject {
            group,
            resource,
            name,
        })
    };
    let stored = world.view.get(&Kind::POD, place, pod);
    let stored = stored.ok_or_else(|| missing("", pod))?;
    let unmeasured = || missing("metrics.k8s.io", &format!("{place}/{pod}"));
    let measured = measure(world, &stored)?.ok_or_else(unmeasured)?;
    let mut object = measured.object(&stored, world);
    object["apiVersion"] = json!(VERSION);
    object["kind"] = json!("PodMetrics");
    Ok(object)
}

/// A pod's sample.
struct Measured {
    at_ms: i64,
    window_seconds: i64,
    /// Container name, cpu, memory.
    containers: Vec<(String, Nano, Nano)>,
}

impl Measured {
    fn object(&self, pod: &Value, world: World<'_>) -> Value {
        let containers: Vec<Value> = self
            .containers
            .iter()
            .map(|(name, cpu, memory)| json!({"name": name, "usage": usage(*cpu, *memory)}))
            .collect();
        let mut metadata = json!({
            "name": name(pod),
            "namespace": namespace(pod),
            "creationTimestamp": time::print(world.now_ms),
        });
        if let Some(labels) = pod.pointer("/metadata/labels") {
            metadata["labels"] = labels.clone();
        }
        let mut object =
            json!({"timestamp": time::print(self.at_ms), "window": window(self.window_seconds)});
        object["metadata"] = metadata;
        object["containers"] = containers.into();
        object
    }
}

/// The sample of a pod; `None` if there is none yet, or if the pod has no usage.
fn measure(world: World<'_>, pod: &Arc<Value>) -> Result<Option<Measured>, Refusal> {
    if text(pod, "/status/phase") != "Running" {
        return Ok(None);
    }

    // A pod without a load is idle, and then only its own settings count.
    let workload = loaded_by(world.view, pod).unwrap_or_else(|| pod.clone());
    Load::of(&workload).map_err(|error| unreadable(&error))?;

    let mut sampler = Sampler::new(world.view, world.ledger, &workload, world.now_ms);
    let is_uneven = uneven::is_wanted(&workload);
    if is_uneven {
        uneven::shift(&mut sampler, pod);
    }
    let Some(since_ms) = sampler.sampled_since(pod) else {
        return Ok(None);
    };

    let admitted = AdmittedPod::of_spec(&pod["spec"]);
    let names = admitted.containers().map(|it| it.name.clone());
    let cpu = sampler.usage(pod, "cpu", since_ms);
    let memory = sampler.usage(pod, "memory", since_ms);
    let mut containers: Vec<_> = names
        .zip(cpu)
        .zip(memory)
        .map(|((name, cpu), memory)| (name, cpu, memory))
        .collect();
    if is_uneven {
        uneven::reorder(&mut containers, pod, world.now_ms);
    }

    let window_seconds = sampler.scrape.window_seconds();
    Ok(Some(Measured {
        at_ms: sampler.at_ms,
        window_seconds,
        containers,
    }))
}

fn nodes(world: World<'_>, query: &Query) -> Result<Value, Refusal> {
    let selector = selector(query, "labelSelector")?;
    let sums = sums(world)?;
    let known = nodes_of(world);
    let chosen = known.iter().filter(|node| {
        let labels = node.pointer("/metadata/labels").and_then(Value::as_object);
        meets(&selector, labels)
    });
    let items: Vec<Value> = chosen.map(|node| measured(world, node, &sums)).collect();
    Ok(list("NodeMetricsList", items))
}

fn one_node(world: World<'_>, asked: &str) -> Result<Value, Refusal> {
    let known = nodes_of(world);
    let Some(node) = known.iter().find(|node| name(node) == asked) else {
        return Err(Refusal::not_found(Subject {
            group: "",
            resource: "nodes",
            name: asked,
        }));
    };
    let mut object = measured(world, node, &sums(world)?);
    object["apiVersion"] = json!(VERSION);
    object["kind"] = json!("NodeMetrics");
    Ok(object)
}

/// The nodes of the cluster. If they are not served, there is a single one.
fn nodes_of(world: World<'_>) -> Vec<Arc<Value>> {
    if world.view.serves(&Kind::NODE) {
        world.view.list(&Kind::NODE, None)
    } else {
        vec![Arc::new(json!({"metadata": {"name": NODE}}))]
    }
}

/// The total usage of the pods on each node; a node has no other usage.
fn sums(world: World<'_>) -> Result<BTreeMap<String, (Nano, Nano)>, Refusal> {
    let mut sums: BTreeMap<String, (Nano, Nano)> = BTreeMap::new();
    for pod in world.view.list(&Kind::POD, None) {
        let Some(measured) = measure(world, &pod)? else {
            continue;
        };
        let sum = sums
            .entry(text(&pod, "/spec/nodeName").to_owned())
            .or_default();
        for (_, cpu, memory) in measured.containers {
            sum.0 += cpu;
            sum.1 += memory;
        }
    }
    Ok(sums)
}

fn measured(world: World<'_>, node: &Value, sums: &BTreeMap<String, (Nano, Nano)>) -> Value {
    let (cpu, memory) = sums.get(name(node)).copied().unwrap_or_default();
    let mut metadata = json!({"name": name(node), "creationTimestamp": time::print(world.now_ms)});
    if let Some(labels) = node.pointer("/metadata/labels") {
        metadata["labels"] = labels.clone();
    }
    json!({
        "metadata": metadata,
        "timestamp": time::print(world.now_ms),
        "window": window(0),
        "usage": usage(cpu, memory),
    })
}

fn usage(cpu: Nano, memory: Nano) -> Value {
    json!({"cpu": decimal(cpu), "memory": bytes(memory)})
}

fn list(kind: &str, items: Vec<Value>) -> Value {
    let mut list = json!({"kind": kind, "apiVersion": VERSION, "metadata": {}});
    // `json!` would copy them.
    list["items"] = items.into();
    list
}

/// A number of seconds as Go prints a duration.
fn window(seconds: i64) -> String {
    let hours = seconds / 3600;
    let minutes = seconds / 60 % 60;
    let seconds = seconds % 60;
    match (hours, minutes) {
        (0, 0) => format!("{seconds}s"),
        (0, _) => format!("{minutes}m{seconds}s"),
        _ => format!("{hours}h{minutes}m{seconds}s"),
    }
}
