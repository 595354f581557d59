//! A cluster in which each hour is like the one before, but with new names. So its own memory is the same at the end of each.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::time;
use flyball_clock::Clock;
use flyball_testkit::{Changes, Cluster, Fault, Reply, Request, Watch};
use serde_json::{Value, json};

use crate::workload;

const TWINS: &str = "horizontalpodautoscalers";
const DEPLOYMENTS: &str = "deployments";
const PODS: &str = "pods";

/// The workloads that stay all day.
const LASTING: usize = 2;
/// The other workloads at any time. Every five minutes, the oldest is replaced.
const BRIEF: usize = 4;
/// The pods that each workload needs, for five minutes each.
const LOADS: [usize; 4] = [4, 6, 2, 2];

/// Cheap to clone.
#[derive(Clone)]
pub(crate) struct ChangingCluster {
    clock: Clock,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    minute: usize,
    /// By resource and name.
    objects: BTreeMap<(&'static str, String), Value>,
    changes: Changes,
    /// Always empty: the built-in kind has the same resource name as the twin.
    native_changes: Changes,
    written: BTreeSet<&'static str>,
}

impl ChangingCluster {
    pub(crate) fn new(clock: Clock) -> Self {
        let mut state = State::default();
        for number in 0..LASTING + BRIEF {
            state.add_workload(number);
        }

        let state = Arc::new(Mutex::new(state));
        Self { clock, state }
    }

    /// Replaces a pod of each workload. Every five minutes, it also replaces a workload and ends the watches.
    pub(crate) fn begin_minute(&self) {
        let mut state = self.state();
        state.minute += 1;

        for name in state.names(DEPLOYMENTS, None) {
            let oldest = state.names(PODS, Some(&name)).remove(0);
            state.add_pod(&name);
            state.delete(PODS, &oldest);
        }

        if state.minute % 5 == 1 {
            let oldest = LASTING + state.minute / 5;
            state.delete_workload(oldest);
            state.add_workload(oldest + BRIEF);

            state.native_changes.close(TWINS);
            for resource in [TWINS, DEPLOYMENTS, PODS] {
                state.changes.close(resource);
            }
        }
    }

    /// Forgets the past hour. Returns the resources and subresources that the controller has written in it.
    pub(crate) fn end_hour(&self) -> Vec<&'static str> {
        let mut state = self.state();
        state.changes.compact();
        std::mem::take(&mut state.written).into_iter().collect()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Cluster for ChangingCluster {
    async fn fault(&self, _: &Request) -> Option<Fault> {
        None
    }

    fn respond(&self, request: &Request) -> Reply {
        let reply = if request.method == http::Method::GET {
            self.state()
                .read(request, &time::print(self.clock.now_ms()))
        } else {
            self.state().write(request).map(Reply::ok)
        };
        reply.unwrap_or_else(|| Reply::failure(404))
    }

    fn watch(&self, request: &Request) -> Watch {
        match request.segments()[..] {
            ["autoscaling", ..] => self.state().native_changes.watch(request),
            _ => self.state().changes.watch(request),
        }
    }
}

impl State {
    fn read(&self, request: &Request, now: &str) -> Option<Reply> {
        let path = request.segments();
        let namespace = path
            .iter()
            .copied()
            .skip_while(|part| *part != "namespaces")
            .nth(1);
        let version = self.changes.version();
        let load = LOADS[self.minute / 5 % LOADS.len()];
        let usage = |pod: &Value| {
            let pods = self.all(PODS, pod["metadata"]["namespace"].as_str());
            workload::usage(pod, 1000 * load / pods.count(), now)
        };

        Some(match path[..] {
            ["metrics.k8s.io", ..] => Reply::list(version, self.all(PODS, namespace).map(usage)),
            ["external.metrics.k8s.io", ..] => Reply::list(
                version,
                [json!({"value": load.to_string(), "timestamp": now})],
            ),
            ["autoscaling", ..] => Reply::list(0, [""; 0]),
            [.., name, "scale"] => Reply::ok(self.get(DEPLOYMENTS, name)?),
            [.., resource @ (TWINS | DEPLOYMENTS | PODS)] => {
                let mut objects: Vec<_> = self.all(resource, namespace).collect();
                if let Some(name) = request.selected("metadata.name") {
                    objects.retain(|object| object["metadata"]["name"] == name);
                }
                Reply::list(version, objects)
            }
            _ => return None,
        })
    }

    fn write(&mut self, request: &Request) -> Option<Value> {
        let body = &request.body;

        match request.segments()[..] {
            [.., name, "scale"] => {
                self.written.insert("scale");
                self.get(DEPLOYMENTS, name)?;
                Some(self.scale(name, body["spec"]["replicas"].as_u64()? as usize))
            }
            [.., name, "status"] => {
                self.written.insert("status");
                let mut twin = self.get(TWINS, name)?;
                twin["status"] = body["status"].clone();
                Some(self.put(TWINS, twin))
            }
            [.., PODS, name] => {
                self.written.insert(PODS);
                let mut annotations = body["metadata"]["annotations"].as_object()?.clone();
                annotations.retain(|_, value| !value.is_null());
                let mut pod = self.get(PODS, name)?;
                pod["metadata"]["annotations"] = annotations.into();
                Some(self.put(PODS, pod))
            }
            [.., "configmaps"] | [.., "configmaps", _] => {
                self.written.insert("configmaps");
                Some(json!({"metadata": {"resourceVersion": "1"}}))
            }
            _ => None,
        }
    }

    fn add_workload(&mut self, number: usize) {
        self.scale(&workload::name(number), 2);
        self.put(TWINS, workload::twin(number));
    }

    fn delete_workload(&mut self, number: usize) {
        let name = workload::name(number);
        self.delete(TWINS, &name);
        self.scale(&name, 0);
        self.delete(DEPLOYMENTS, &name);
    }

    /// The newest pods go first, so some pods with a mark stay.
    fn scale(&mut self, name: &str, replicas: usize) -> Value {
        let pods = self.names(PODS, Some(name));
        for pod in pods.iter().skip(replicas) {
            self.delete(PODS, pod);
        }
        for _ in pods.len()..replicas {
            self.add_pod(name);
        }

        self.put(DEPLOYMENTS, workload::deployment(name, replicas))
    }

    fn add_pod(&mut self, workload: &str) {
        self.put(PODS, workload::pod(workload, self.changes.next_version()));
    }

    fn all(&self, resource: &str, namespace: Option<&str>) -> impl Iterator<Item = &Value> {
        self.objects
            .iter()
            .filter(move |(key, _)| key.0 == resource)
            .map(|(_, object)| object)
            .filter(move |object| {
                namespace.is_none_or(|name| object["metadata"]["namespace"] == name)
            })
    }

    fn names(&self, resource: &str, namespace: Option<&str>) -> Vec<String> {
        self.all(resource, namespace).map(name_of).collect()
    }

    fn get(&self, resource: &'static str, name: &str) -> Option<Value> {
        self.objects.get(&(resource, name.to_owned())).cloned()
    }

    fn put(&mut self, resource: &'static str, mut object: Value) -> Value {
        let key = (resource, name_of(&object));
        let event_type = if self.objects.contains_key(&key) {
            "MODIFIED"
        } else {
            "ADDED"
        };

        self.publish(resource, event_type, &mut object);
        self.objects.insert(key, object.clone());
        object
    }

    fn delete(&mut self, resource: &'static str, name: &str) {
        if let Some(mut object) = self.objects.remove(&(resource, name.to_owned())) {
            self.publish(resource, "DELETED", &mut object);
        }
    }

    fn publish(&mut self, resource: &'static str, event_type: &str, object: &mut Value) {
        object["metadata"]["resourceVersion"] = self.changes.next_version().to_string().into();
        self.changes.publish(resource, event_type, object);
    }
}

fn name_of(object: &Value) -> String {
    let name = object["metadata"]["name"].as_str();
    name.unwrap_or_default().to_owned()
}
