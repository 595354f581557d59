//! Divides a pod's usage among its containers: as their PodMetrics show, or else so that one load gives each `ContainerResource` metric its value.

use std::collections::BTreeMap;

use flyball_api::object;
use flyball_api::pod::admitted::{AdmittedPod, may_share_namespace};
use flyball_manifest::objects::Object;
use flyball_sim::number::{float, integer};
use flyball_workloads::object::items;
use serde_json::Value;

use crate::scenario::metric::{Metric, milli};

/// The sum of all parts.
const WHOLE: f64 = 1e6;

/// The part of each container in the PodMetrics of a workload; `None` unless there are several, and all were measured.
pub(super) fn measured(
    objects: &[Object],
    workload: &Value,
    metrics: &[Value],
) -> Option<BTreeMap<String, u32>> {
    let metrics: Vec<_> = metrics.iter().map(Metric::of).collect();
    let resource = resource(&metrics);
    let pod = AdmittedPod::of_template(workload, []);
    let names: Vec<_> = pod.containers().map(|it| &*it.name).collect();
    if names.len() < 2 || !metrics.iter().any(Metric::is_of_resource) {
        return None;
    }

    let samples = objects.iter().flat_map(|object| match &*object.kind {
        "PodMetrics" => std::slice::from_ref(&object.value),
        "PodMetricsList" => items(&object.value, "/items"),
        _ => &[],
    });
    let containers = samples
        .filter(|it| is_sample_of(workload, it))
        .flat_map(|it| items(it, "/containers"));

    let used = names.iter().map(|name| {
        let own = containers.clone().filter(|it| it["name"] == *name);
        own.filter_map(|it| milli(&it["usage"][resource]))
            .reduce(|sum, one| sum + one)
    });
    let used: Vec<f64> = used.collect::<Option<_>>()?;

    // A container without any part could never show a load.
    let at_least_one: Vec<_> = used.iter().map(|milli| milli.max(1.0)).collect();
    used.iter()
        .any(|milli| *milli > 0.0)
        .then(|| parts(&names, &at_least_one))
}

/// Not every metrics API returns the labels of a pod.
fn is_sample_of(workload: &Value, sample: &Value) -> bool {
    let labels = &sample["metadata"]["labels"];
    let is_own = match workload["spec"]["selector"]["matchLabels"].as_object() {
        Some(wanted) if labels.is_object() => {
            wanted.iter().all(|(key, value)| labels[key] == *value)
        }
        _ => object::name(sample).starts_with(&format!("{}-", object::name(workload))),
    };

    is_own && may_share_namespace(sample, workload)
}

/// The parts in percent, such as `app 96%, proxy 4%`. `None` if they can't matter, because no container can reach a CPU limit first.
pub(super) fn in_words(pod: &AdmittedPod, shares: &BTreeMap<String, u32>) -> Option<String> {
    let all = pod.shares(shares);
    let total: f64 = all.iter().map(|it| float(it.part)).sum();
    let each = all
        .iter()
        .map(|it| format!("{} {:.0}%", it.name, float(it.part) * 100.0 / total));

    let matters = all.len() > 1 && all.iter().any(|it| it.cpu_limit.is_some());
    matters.then(|| each.collect::<Vec<_>>().join(", "))
}

/// The part of each container; empty if no metric is about one of several containers. `usage` gives a metric's value for one pod.
pub(super) fn of_containers(
    pod: &AdmittedPod,
    metrics: &[Metric<'_>],
    usage: impl Fn(&Metric<'_>) -> Option<f64>,
) -> BTreeMap<String, u32> {
    let resource = resource(metrics);
    let known = |container: Option<&str>| {
        let mut own = metrics
            .iter()
            .filter(|it| it.is_of_resource() && it.name == resource);
        usage(own.find(|it| it.container() == container)?)
    };
    let request = |name: &&str| float(pod.request(resource, Some(name)).unwrap_or(0).max(1));

    let names: Vec<_> = pod.containers().map(|it| &*it.name).collect();
    let (measured, others): (Vec<&str>, Vec<&str>) =
        names.iter().partition(|name| known(Some(name)).is_some());
    let of_measured: f64 = measured.iter().filter_map(|name| known(Some(name))).sum();
    if names.len() < 2 || of_measured <= 0.0 {
        return BTreeMap::new();
    }

    // The others use what is left of the pod's usage, or else have the same utilization.
    let utilization = match known(None) {
        Some(of_pod) => (of_pod - of_measured).max(0.0) / others.iter().map(request).sum::<f64>(),
        None => (of_measured / measured.iter().map(request).sum::<f64>()).min(1.0),
    };
    let used = |name: &&str| known(Some(name)).unwrap_or_else(|| utilization * request(name));

    parts(&names, &names.iter().map(used).collect::<Vec<_>>())
}

/// A load has the same shares for CPU and memory, so those of CPU come first.
fn resource(metrics: &[Metric<'_>]) -> &'static str {
    let has_cpu = metrics.iter().any(|it| it.name == "cpu");
    if has_cpu { "cpu" } else { "memory" }
}

fn parts(names: &[&str], used: &[f64]) -> BTreeMap<String, u32> {
    let total: f64 = used.iter().sum();
    let part = |used: &f64| u32::try_from(integer((used / total * WHOLE).round())).unwrap_or(0);

    names
        .iter()
        .map(|name| (*name).to_owned())
        .zip(used.iter().map(part))
        .collect()
}
