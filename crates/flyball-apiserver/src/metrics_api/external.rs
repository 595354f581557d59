//! `external.metrics.k8s.io/v1beta1`: values that belong to no object of the cluster.

use flyball_api::time;
use flyball_workloads::load::jobs::queue_of_metric;
use flyball_workloads::load::sample::Sampler;
use flyball_workloads::selector::meets;
use serde_json::{Value, json};

use super::custom::{loads, not_found};
use super::quantity::milli;
use super::{World, selector};
use crate::refusal::Refusal;
use crate::request::{Query, ResourcePath};

pub(super) fn answer(
    world: World<'_>,
    path: &ResourcePath,
    query: &Query,
) -> Result<Value, Refusal> {
    let (Some(place), None) = (&path.namespace, &path.name) else {
        return Err(Refusal::no_such_path());
    };
    let metric = path.resource.as_str();
    let selector = selector(query, "labelSelector")?;

    let mut is_known = false;
    let mut items: Vec<Value> = Vec::new();
    for (workload, load) in loads(world, place)? {
        let sampler = Sampler::new(world.view, world.ledger, &workload, world.now_ms);
        let series = load.external.get(metric);
        let queue = queue_of_metric(&load, metric).map(|(_, jobs)| jobs);
        is_known |= series.is_some() || queue.is_some();
        if sampler.is_blind() {
            continue;
        }

        let matching = series.into_iter().flatten();
        let matching = matching.map(|one| (&one.labels, sampler.value(&load, &one.curve)));
        let waiting = queue.map(|queue| (&queue.labels, sampler.backlog(metric)));
        for (labels, value) in matching
            .chain(waiting)
            .filter(|(labels, _)| meets(&selector, Some(labels)))
        {
            items.push(json!({
                "metricName": metric,
                "metricLabels": labels,
                "timestamp": time::print(sampler.at_ms),
                "window": sampler.scrape.window_seconds(),
                "value": milli(value),
            }));
        }
    }

    if !is_known {
        return Err(not_found(metric, "namespaces"));
    }
    Ok(list(&items))
}

/// The response with these values.
pub(crate) fn list(items: &[Value]) -> Value {
    json!({
        "kind": "ExternalMetricValueList",
        "apiVersion": "external.metrics.k8s.io/v1beta1",
        "metadata": {},
        "items": items,
    })
}
