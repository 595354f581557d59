//! The load on a workload, as described by an annotation, and the part of it that each pod gets.
//!
//! The annotation `flyball.dev/load` on a Deployment, StatefulSet, ReplicaSet,
//! ReplicationController or bare Pod has JSON:
//!
//! ```json
//! {
//!   "epoch": "2026-01-01T00:00:00Z",
//!   "cpu": {"points": [[0, "2400m"], [60, "9600m"], [240, "2400m"]], "shape": "step"},
//!   "memory": "2Gi",
//!   "idle": {"cpu": "5m", "memory": "20Mi"},
//!   "each": {"memory": "300Mi"},
//!   "shares": {"app": 3, "sidecar": 1},
//!   "pods": {"http_requests": {"points": [[60, 200], [360, 600]]}},
//!   "objects": {"Ingress.networking.k8s.io/main": {"requests_per_second": "1k"}},
//!   "external": {"queue_messages": [{"labels": {"queue": "orders"}, "value": 30}]},
//!   "queues": {"orders": {"arrivals": {"daily": {"03:00": 2, "15:00": 40}}, "serves": 5}},
//!   "retries": {"share": 0.5, "capacity": "1"}
//! }
//! ```
//!
//! Each value that changes over time is a [`curve`]: a quantity (constant), points with times in
//! seconds since `epoch`, waves, noise, or sums of them. If `epoch` is not set, times count from
//! the creation of the workload. `seed`, an integer (default 0), determines the noise.
//!
//! - `cpu`, `memory` and each metric of `pods` are totals. They are spread equally over the pods
//!   that are Ready and not being deleted. Other running pods use `idle` (default: cpu 1m, memory
//!   16Mi, and 0 for metrics of `pods`).
//! - `each` is used by every running pod in addition. To give some pods more load than others, use
//!   `flyball.dev/odd-pods` ([`odd`](super::odd)).
//! - The usage of a pod is spread over its containers by `shares`, otherwise by cpu requests,
//!   otherwise equally, and limited to each container's cpu limit.
//! - The values of `objects` and `external` are returned unchanged. A list has several series with
//!   different labels. The key of an object is `Kind.group/name`, that of a namespace
//!   `Namespace/name`.
//! - `queues` are metrics, too: arriving jobs wait until they are processed by the pods that share
//!   the load, `serves` a second by each pod. Or each job takes `jobTime`, and a pod runs `jobsPerPod`.
//! - With `retries`, clients repeat failed requests: if the demand for cpu exceeds `capacity` per
//!   pod that shares the load, the part `share` of the excess is added to the demand one second
//!   later ([`feedback`]).
//!
//! To set a constant load, replace only its field (`cpu: "6"`). If
//! several controllers of a pod have the annotation, the topmost one counts, because a ReplicaSet
//! has a copy of its Deployment's annotations.

pub mod curve;
pub mod feedback;
pub mod jobs;
pub mod ledger;
pub mod sample;

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name, namespace, uid};
use flyball_api::time::{self, UnixMs};
use serde_json::{Map, Value};

use self::curve::{Curve, Nano, UNIT, amount};
use self::feedback::{Retries, Rules};
use self::jobs::JobQueue;
use super::object::{annotation, created_ms, is_ready, text};
use super::owner::workloads_of;
use super::view::{Kind, ObjectKey, View};

/// The annotation with the load.
pub const LOAD: &str = "flyball.dev/load";

/// The load on a workload over time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Load {
    epoch_ms: UnixMs,
    /// Decides the noise of curves.
    seed: u64,
    /// Totals of `cpu` and `memory`.
    pub resources: BTreeMap<String, Curve>,
    /// Usage of each resource by a pod that does not share the load.
    pub idle: BTreeMap<String, Nano>,
    /// Additional usage of each resource by every running pod.
    pub each: BTreeMap<String, Curve>,
    /// The proportions of the containers by name; if empty, the cpu requests are used.
    pub shares: BTreeMap<String, u32>,
    /// Totals of pod metrics.
    pub pods: BTreeMap<String, Vec<Series>>,
    /// Values of object metrics, by `Kind.group/name`.
    pub objects: BTreeMap<String, BTreeMap<String, Vec<Series>>>,
    /// Values of external metrics.
    pub external: BTreeMap<String, Vec<Series>>,
    /// External metrics that grow with arriving items, and shrink as pods process them.
    pub queues: BTreeMap<String, JobQueue>,
    /// Whether demand for cpu that exceeds the capacity is repeated.
    pub retries: Option<Retries>,
}

/// One series of a metric.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Series {
    /// Its labels.
    pub labels: Map<String, Value>,
    /// Its value.
    pub curve: Curve,
}

/// An invalid annotation: the object, the field and the problem.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the annotation flyball.dev/load of {object} cannot be read: {field}: {why}")]
pub struct LoadError {
    /// The object with the annotation, such as `Deployment.apps default/web`.
    pub object: String,
    /// Path in the JSON, such as `pods.http_requests`.
    pub field: String,
    /// What is wrong.
    pub why: String,
}

/// A field and what is wrong with it.
#[derive(Debug)]
struct Fault {
    field: String,
    why: String,
}

impl LoadError {
    fn of(object: &Value, fault: Fault) -> Self {
        let Fault { field, why } = fault;
        let object = ObjectKey::of(object).to_string();
        Self { object, field, why }
    }
}

impl Load {
    /// The load in the annotation of `object`; `None` without the annotation.
    pub fn of(object: &Value) -> Result<Option<Self>, LoadError> {
        let Some(text) = annotation(object, LOAD) else {
            return Ok(None);
        };
        let load = Self::parse(text, created_ms(object));
        load.map(Some).map_err(|fault| LoadError::of(object, fault))
    }

    /// The load of `object` from the JSON that an annotation would have.
    pub fn from_json(load: &Value, object: &Value) -> Result<Self, LoadError> {
        Self::of_fields(load, created_ms(object)).map_err(|fault| LoadError::of(object, fault))
    }

    fn parse(text: &str, created_ms: UnixMs) -> Result<Self, Fault> {
        let root: Value =
            serde_json::from_str(text).map_err(|error| fault("json", error.to_string()))?;
        Self::of_fields(&root, created_ms)
    }

    fn of_fields(root: &Value, created_ms: UnixMs) -> Result<Self, Fault> {
        let Some(fields) = root.as_object() else {
            return Err(fault("json", "must be an object"));
        };

        let default_idle = BTreeMap::from([
            ("cpu".to_owned(), UNIT / 1000),
            ("memory".to_owned(), 16 * 1024 * 1024 * UNIT),
        ]);
        let mut load = Self {
            epoch_ms: created_ms,
            seed: 0,
            resources: BTreeMap::new(),
            idle: default_idle,
            each: BTreeMap::new(),
            shares: BTreeMap::new(),
            pods: BTreeMap::new(),
            objects: BTreeMap::new(),
            external: BTreeMap::new(),
            queues: BTreeMap::new(),
            retries: None,
        };

        for (field, value) in fields {
            load.read(field, value)?;
        }
        Ok(load)
    }

    fn read(&mut self, field: &str, value: &Value) -> Result<(), Fault> {
        match field {
            "epoch" => {
                let epoch = value.as_str().and_then(time::parse);
                self.epoch_ms = epoch
                    .ok_or_else(|| fault(field, "must be a time such as 2026-01-01T00:00:00Z"))?;
            }
            "seed" => {
                let seed = value.as_u64();
                self.seed =
                    seed.ok_or_else(|| fault(field, "must be a whole number of at least 0"))?;
            }
            "cpu" | "memory" => {
                let curve = Curve::read(value).map_err(|why| fault(field, why))?;
                self.resources.insert(field.to_owned(), curve);
            }
            "idle" => {
                let idle = entries(field, value, &|path, value| {
                    amount(value).map_err(|why| fault(path, why))
                })?;
                self.idle.extend(idle);
            }
            "each" => {
                self.each = entries(field, value, &|path, value| {
                    Curve::read(value).map_err(|why| fault(path, why))
                })?;
            }
            "shares" => self.shares = entries(field, value, &share)?,
            "pods" => self.pods = entries(field, value, &series)?,
            "external" => self.external = entries(field, value, &series)?,
            "objects" => {
                self.objects = entries(field, value, &|path, value| entries(path, value, &series))?;
            }
            "queues" => {
                self.queues = entries(field, value, &|path, value| {
                    JobQueue::read(value).map_err(|why| fault(path, why))
                })?;
            }
            "retries" => {
                let retries = Retries::read(value).map_err(|why| fault(field, why))?;
                self.retries = Some(retries);
            }
            _ => {
                return Err(fault(
                    field,
                    "is unknown; see epoch, seed, cpu, memory, idle, each, shares, pods, objects, external, queues, retries",
                ));
            }
        }

        Ok(())
    }

    /// The value of a curve of this load at a time.
    pub fn value(&self, curve: &Curve, at_ms: UnixMs) -> Nano {
        curve.at(at_ms.saturating_sub(self.epoch_ms), self.seed)
    }

    /// When its seconds begin.
    pub(crate) fn epoch_ms(&self) -> UnixMs {
        self.epoch_ms
    }

    /// The rules for queues and retries.
    pub fn rules(&self) -> Rules<'_> {
        Rules {
            queues: &self.queues,
            retries: self.retries,
            cpu: self.resources.get("cpu"),
            seed: self.seed,
        }
    }
}

fn fault(field: &str, why: impl Into<String>) -> Fault {
    Fault {
        field: field.to_owned(),
        why: why.into(),
    }
}

type Read<'a, T> = &'a dyn Fn(&str, &Value) -> Result<T, Fault>;

fn entries<T>(path: &str, value: &Value, read: Read<'_, T>) -> Result<BTreeMap<String, T>, Fault> {
    let fields = value
        .as_object()
        .ok_or_else(|| fault(path, "must be an object"))?;
    fields
        .iter()
        .map(|(key, value)| Ok((key.clone(), read(&format!("{path}.{key}"), value)?)))
        .collect()
}

fn share(path: &str, value: &Value) -> Result<u32, Fault> {
    let share = value.as_u64().and_then(|share| u32::try_from(share).ok());
    share.ok_or_else(|| fault(path, "must be a whole number of at least 0"))
}

fn series(path: &str, value: &Value) -> Result<Vec<Series>, Fault> {
    let Some(list) = value.as_array() else {
        let curve = Curve::read(value).map_err(|why| fault(path, why))?;
        return Ok(vec![Series {
            labels: Map::new(),
            curve,
        }]);
    };
    let one = |entry: &Value| {
        let labels = entry
            .get("labels")
            .and_then(Value::as_object)
            .cloned()
            .unwrap_or_default();
        let curve = Curve::read(entry.get("value").unwrap_or(&Value::Null))
            .map_err(|why| fault(path, why))?;
        Ok(Series { labels, curve })
    };
    list.iter().map(one).collect()
}

/// The resource name for a kind with group: `ingresses.networking.k8s.io` for
/// `Ingress.networking.k8s.io` (apimachinery meta.UnsafeGuessKindToResource).
pub fn resource_of(kind: &str) -> String {
    let (kind, group) = kind.split_once('.').unwrap_or((kind, ""));
    let kind = kind.to_ascii_lowercase();
    let plural = match kind.as_bytes().last() {
        _ if kind.ends_with("endpoints") => kind,
        Some(b's') => format!("{kind}es"),
        Some(b'y') => format!("{}ies", &kind[..kind.len() - 1]),
        _ => format!("{kind}s"),
    };
    if group.is_empty() {
        plural
    } else {
        format!("{plural}.{group}")
    }
}

/// The workload whose load a pod shares: the topmost of its controllers with the annotation, or the
/// pod itself.
pub fn loaded_by(view: &dyn View, pod: &Arc<Value>) -> Option<Arc<Value>> {
    let mut chain = workloads_of(view, pod);
    chain.insert(0, pod.clone());
    chain
        .into_iter()
        .rev()
        .find(|object| annotation(object, LOAD).is_some())
}

/// True if the pod gets a share of the load: it is Ready and not being deleted.
pub(crate) fn shares_load(pod: &Value) -> bool {
    is_ready(pod) && !is_being_deleted(pod) && text(pod, "/status/phase") == "Running"
}

/// The pods of a workload, including those of its ReplicaSets; for a bare pod, the pod itself.
pub(crate) fn pods_of(view: &dyn View, workload: &Arc<Value>) -> Vec<Arc<Value>> {
    if ObjectKey::of(workload).kind == Kind::POD {
        return vec![workload.clone()];
    }
    let place = namespace(workload);
    let mut pods = view.owned_by(&Kind::POD, place, uid(workload));
    for set in view.owned_by(&Kind::REPLICA_SET, place, uid(workload)) {
        pods.extend(view.owned_by(&Kind::POD, place, uid(&set)));
    }
    pods.sort_by(|left, right| name(left).cmp(name(right)));
    pods
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn object(load: &str) -> Value {
        json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "web", "namespace": "default", "creationTimestamp": "2026-01-01T00:00:00Z", "annotations": {LOAD: load}},
        })
    }

    #[test]
    fn a_load_counts_from_its_epoch_or_from_creation() {
        let at = time::parse("2026-01-01T00:01:30Z").unwrap();
        let rows = [
            (r#"{"cpu": {"points": [[0, 1], [90, 10]]}}"#, 10),
            (
                r#"{"epoch": "2026-01-01T00:01:00Z", "cpu": {"points": [[0, 1], [90, 10]]}}"#,
                4,
            ),
        ];
        for (text, expected) in rows {
            let load = Load::of(&object(text)).unwrap().unwrap();
            assert_eq!(
                load.value(&load.resources["cpu"], at),
                expected * UNIT,
                "{text}"
            );
        }
        assert_eq!(Load::of(&json!({})), Ok(None));
    }

    #[test]
    fn the_error_for_an_invalid_load_names_the_field() {
        let rows = [
            ("[]", "json: must be an object"),
            (
                r#"{"cpus": 1}"#,
                "cpus: is unknown; see epoch, seed, cpu, memory, idle, each, shares, pods, objects, external, queues, retries",
            ),
            (r#"{"pods": {"hits": [{"value": "x y"}]}}"#, "pods.hits: "),
            (
                r#"{"objects": {"Ingress/a": {"hits": true}}}"#,
                "objects.Ingress/a.hits: true is not a quantity",
            ),
            (
                r#"{"shares": {"app": -1}}"#,
                "shares.app: must be a whole number of at least 0",
            ),
            (
                r#"{"epoch": "noon"}"#,
                "epoch: must be a time such as 2026-01-01T00:00:00Z",
            ),
        ];
        for (text, expected) in rows {
            let error = Load::of(&object(text)).unwrap_err().to_string();
            let start = format!(
                "the annotation flyball.dev/load of Deployment.apps default/web cannot be read: {expected}"
            );
            assert!(error.starts_with(&start), "{error}");
        }
    }
}
