//! `custom.metrics.k8s.io` v1beta1 and v1beta2: metrics of pods, of objects and of namespaces
//! (upstream custom-metrics-apiserver pkg/registry/custom_metrics, provider/errors.go).

use std::sync::Arc;

use flyball_api::object::{name, namespace};
use flyball_api::selector::Selector;
use flyball_api::time;
use flyball_workloads::load::curve::{Curve, Nano};
use flyball_workloads::load::jobs::queue_of_metric;
use flyball_workloads::load::sample::{Sampler, backlog_of_pod};
use flyball_workloads::load::{Load, Series, loaded_by, resource_of};
use flyball_workloads::object::controller_of;
use flyball_workloads::selector::meets;
use flyball_workloads::view::Kind;
use http::StatusCode;
use serde_json::{Map, Value, json};

use super::quantity::milli;
use super::{World, selector, unreadable};
use crate::refusal::Refusal;
use crate::request::{Query, ResourcePath};

pub(super) fn answer(
    world: World<'_>,
    path: &ResourcePath,
    query: &Query,
) -> Result<Value, Refusal> {
    let metric_selector = selector(query, "metricLabelSelector")?;
    let place = path.namespace.as_deref().unwrap_or_default();
    let name = path.name.as_deref();
    let ask = |metric| Ask {
        world,
        place,
        metric,
        selector: &metric_selector,
    };

    let values = match (path.resource.as_str(), name, path.rest.as_slice()) {
        ("metrics", Some(metric), []) if !place.is_empty() => ask(metric).namespace()?,
        ("pods", Some("*"), [metric]) if !place.is_empty() => {
            ask(metric).pods(&selector(query, "labelSelector")?)?
        }
        ("pods", Some(pod), [metric]) if !place.is_empty() => ask(metric).pod(pod)?,
        (resource, Some(name), [metric]) => ask(metric).object(resource, name)?,
        _ => return Err(Refusal::no_such_path()),
    };
    Ok(list(values, &path.served.version, query))
}

/// The response with these values.
pub(crate) fn list(values: Vec<Sampled>, version: &str, query: &Query) -> Value {
    let items: Vec<Value> = values
        .into_iter()
        .map(|value| value.item(version, query))
        .collect();
    json!({
        "kind": "MetricValueList",
        "apiVersion": format!("custom.metrics.k8s.io/{version}"),
        "metadata": {},
        "items": items,
    })
}

/// What is asked for.
struct Ask<'a> {
    world: World<'a>,
    place: &'a str,
    metric: &'a str,
    selector: &'a Selector,
}

/// One value of a metric.
pub(crate) struct Sampled {
    pub(crate) described: Value,
    pub(crate) metric: String,
    pub(crate) at_ms: i64,
    pub(crate) window_seconds: i64,
    pub(crate) value: Nano,
}

impl Sampled {
    fn item(self, version: &str, query: &Query) -> Value {
        let mut item = json!({
            "describedObject": self.described,
            "timestamp": time::print(self.at_ms),
            "value": milli(self.value),
        });
        let asked = query.get("metricLabelSelector").map(selector_object);
        if version == "v1beta1" {
            item["metricName"] = json!(self.metric);
            item["selector"] = json!(asked);
            item["window"] = json!(self.window_seconds);
        } else {
            item["metric"] = json!({"name": self.metric, "selector": asked});
            item["windowSeconds"] = json!(self.window_seconds);
        }
        item
    }
}

impl Ask<'_> {
    fn pods(&self, pods: &Selector) -> Result<Vec<Sampled>, Refusal> {
        let mut values = Vec::new();
        let mut is_known = false;
        for pod in self.world.view.list(&Kind::POD, Some(self.place)) {
            let labels = pod.pointer("/metadata/labels").and_then(Value::as_object);
            if meets(pods, labels) && self.tells(&pod)? {
                is_known = true;
                values.extend(self.sample(&pod)?);
            }
        }
        if is_known {
            Ok(values)
        } else {
            Err(not_found(self.metric, "pods"))
        }
    }

    fn pod(&self, pod: &str) -> Result<Vec<Sampled>, Refusal> {
        let stored = self.world.view.get(&Kind::POD, self.place, pod);
        let sampled = stored
            .map(|stored| self.sample(&stored))
            .transpose()?
            .flatten();
        sampled
            .map(|sampled| vec![sampled])
            .ok_or_else(|| not_found(self.metric, &format!("pods {pod}")))
    }

    /// Whether the pod's workload has this metric.
    fn tells(&self, pod: &Arc<Value>) -> Result<bool, Refusal> {
        let Some(workload) = loaded_by(self.world.view, pod) else {
            return Ok(false);
        };
        let load = Load::of(&workload).map_err(|error| unreadable(&error))?;
        Ok(load.is_some_and(|load| {
            load.pods.contains_key(self.metric) || queue_of_metric(&load, self.metric).is_some()
        }))
    }

    fn sample(&self, pod: &Arc<Value>) -> Result<Option<Sampled>, Refusal> {
        let Some(workload) = loaded_by(self.world.view, pod) else {
            return Ok(None);
        };
        let load = Load::of(&workload).map_err(|error| unreadable(&error))?;
        let Some(load) = load else {
            return Ok(None);
        };

        let series = load.pods.get(self.metric);
        let curves = series.map_or_default(|it| self.matching(it));
        let is_queue = series.is_none() && queue_of_metric(&load, self.metric).is_some();
        let sampler = Sampler::new(
            self.world.view,
            self.world.ledger,
            &workload,
            self.world.now_ms,
        );
        let Some(since_ms) = sampler
            .sampled_since(pod)
            .filter(|_| is_queue || !curves.is_empty())
        else {
            return Ok(None);
        };

        let value = if is_queue {
            backlog_of_pod(&sampler, pod, self.metric, since_ms)
        } else {
            sampler.pod_metric(pod, &curves, since_ms)
        };

        Ok(Some(Sampled {
            described: json!({"kind": "Pod", "namespace": namespace(pod), "name": name(pod), "apiVersion": "v1"}),
            metric: self.metric.to_owned(),
            at_ms: sampler.at_ms,
            window_seconds: sampler.scrape.window_seconds(),
            value,
        }))
    }

    fn namespace(&self) -> Result<Vec<Sampled>, Refusal> {
        self.described(
            |object| object == format!("Namespace/{}", self.place),
            "namespaces",
            self.place,
        )
    }

    fn object(&self, resource: &str, object: &str) -> Result<Vec<Sampled>, Refusal> {
        let is_it = |described_object: &str| {
            let parts = described_object.rsplit_once('/');
            parts
                .is_some_and(|(kind, its_name)| its_name == object && resource_of(kind) == resource)
        };
        self.described(is_it, resource, object)
    }

    /// The value of an object's metric: the sum over the workloads that have it.
    fn described(
        &self,
        is_it: impl Fn(&str) -> bool,
        resource: &str,
        object: &str,
    ) -> Result<Vec<Sampled>, Refusal> {
        let mut found: Option<Sampled> = None;
        for (workload, load) in loads(self.world, self.place)? {
            let sampler = Sampler::new(
                self.world.view,
                self.world.ledger,
                &workload,
                self.world.now_ms,
            );
            if sampler.is_blind() {
                continue;
            }

            for (described_object, metrics) in load
                .objects
                .iter()
                .filter(|(described_object, _)| is_it(described_object))
            {
                let curves = metrics.get(self.metric).map(|series| self.matching(series));
                for curve in curves.unwrap_or_default() {
                    let value = sampler.value(&load, curve);
                    match &mut found {
                        Some(known) => known.value += value,
                        None => {
                            found = Some(Sampled {
                                described: reference(described_object, self.place),
                                metric: self.metric.to_owned(),
                                at_ms: sampler.at_ms,
                                window_seconds: sampler.scrape.window_seconds(),
                                value,
                            });
                        }
                    }
                }
            }
        }

        found
            .map(|found| vec![found])
            .ok_or_else(|| not_found(self.metric, &format!("{resource} {object}")))
    }

    fn matching<'s>(&self, series: &'s [Series]) -> Vec<&'s Curve> {
        series
            .iter()
            .filter(|one| meets(self.selector, Some(&one.labels)))
            .map(|one| &one.curve)
            .collect()
    }
}

/// The loads in a namespace. Workloads with an owner are left out, because they have copies of its load.
pub(super) fn loads(world: World<'_>, place: &str) -> Result<Vec<(Arc<Value>, Load)>, Refusal> {
    let kinds = [
        Kind::DEPLOYMENT,
        Kind::STATEFUL_SET,
        Kind::REPLICA_SET,
        Kind::REPLICATION_CONTROLLER,
        Kind::POD,
    ];
    let mut found = Vec::new();
    for workload in kinds
        .iter()
        .flat_map(|kind| world.view.list(kind, Some(place)))
    {
        if controller_of(&workload).is_none()
            && let Some(load) = Load::of(&workload).map_err(|error| unreadable(&error))?
        {
            found.push((workload, load));
        }
    }
    Ok(found)
}

/// The object `Kind.group/name` as an ObjectReference.
fn reference(described_object: &str, place: &str) -> Value {
    let (kind, object) = described_object
        .rsplit_once('/')
        .unwrap_or((described_object, ""));
    let (kind, group) = kind.split_once('.').unwrap_or((kind, ""));
    let mut reference = json!({"kind": kind, "name": object});
    if kind != "Namespace" {
        reference["namespace"] = json!(place);
    }
    // The load does not contain the version, and nobody reads it.
    reference["apiVersion"] = json!(if group.is_empty() {
        "v1".to_owned()
    } else {
        format!("{group}/v1")
    });
    reference
}

/// The parsed selector as a LabelSelector object, as the API's `selector` field requires.
fn selector_object(text: &str) -> Value {
    let parsed = Selector::parse(text).unwrap_or_else(|_| Selector::nothing());
    let mut labels = Map::new();
    for requirement in parsed.requirements() {
        if let [value] = requirement.values() {
            labels.insert(requirement.key().to_owned(), json!(value));
        }
    }
    json!({ "matchLabels": labels })
}

/// Upstream provider.NewMetricNotFoundError and NewMetricNotFoundForError.
pub(crate) fn not_found(metric: &str, subject: &str) -> Refusal {
    Refusal {
        code: StatusCode::NOT_FOUND,
        reason: "NotFound",
        message: format!("the server could not find the metric {metric} for {subject}"),
        details: None,
        warnings: Box::default(),
        next_page: None,
    }
}
