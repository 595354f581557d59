//! A cluster whose pods follow their Deployments at once, with a watch of Deployments that fails, and a metrics server that is as
//! uneven as the real one. Each workload is named by its number. Requests take no time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use flyball_clock::{Clock, UnixMs};
use futures::StreamExt as _;
use futures::channel::mpsc::{UnboundedSender, unbounded};
use http::{Method, Request, Response};
use http_body::Frame;
use http_body_util::{BodyExt as _, Full, StreamBody};
use serde_json::{Value, json};
use tower::{BoxError, service_fn};

use crate::client::scripted::{failure, in_parts};
use crate::client::transport::{Body, Transport};

pub(super) const WORKLOADS: usize = 40;
const HPAS: &str = "horizontalpodautoscalers";
const DEPLOYMENTS: &str = "deployments";

/// Random numbers from a seed.
pub(super) struct Dice(pub(super) u64);

impl Dice {
    pub(super) fn below(&mut self, limit: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % limit
    }
}

/// What happens to watches of Deployments.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Fault {
    #[default]
    None,
    /// They stay open and hold their events back.
    Late,
    /// They get a response with this code, and `Retry-After` with a 429.
    Refused(u16),
    /// They end with an error event that has this code.
    Fails(u16),
    /// They end at once.
    Ends,
}

struct Watch {
    resource: String,
    /// The version up to which it has got the events.
    version: usize,
    events: UnboundedSender<String>,
}

#[derive(Default)]
pub(super) struct State {
    /// By resource and name.
    objects: BTreeMap<(&'static str, String), Value>,
    /// The resource and the event of each version after the first.
    log: Vec<(&'static str, String)>,
    watches: Vec<Watch>,
    fault: Fault,
    sizes: Vec<usize>,
    /// What the pods of each workload use together, in thousandths.
    pub(super) load: Vec<usize>,
    /// The time and the usage of the last point, by workload and pod.
    points: BTreeMap<(usize, usize), (UnixMs, usize)>,
    scraped_ms: UnixMs,
    /// The second, the workload and the size of each write of the controller.
    pub(super) writes: BTreeSet<(u64, usize, usize)>,
    pub(super) scale_reads: usize,
    pub(super) metric_reads: usize,
}

fn metadata(name: &str, app: usize) -> Value {
    json!({"namespace": "shop", "name": name, "generation": 1, "labels": {"app": app.to_string()}})
}

impl State {
    /// A workload of eight pods at its target.
    pub(super) fn create(&mut self, app: usize) {
        self.sizes.push(0);
        self.load.push(800);
        self.resize(app, 8);
        self.points
            .extend((0..8).map(|pod| ((app, pod), (self.scraped_ms, 100))));
        let cpu = json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "AverageValue", "averageValue": "100m"}}});
        let target =
            json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": app.to_string()});
        let spec = json!({"scaleTargetRef": target, "minReplicas": 1, "maxReplicas": 20, "metrics": [cpu]});
        self.store(
            HPAS,
            "ADDED",
            json!({"metadata": metadata(&app.to_string(), app), "spec": spec}),
        );
    }

    pub(super) fn resize(&mut self, app: usize, size: usize) {
        let before = std::mem::replace(&mut self.sizes[app], size);
        let spec = json!({"replicas": size, "selector": {"matchLabels": {"app": app.to_string()}}});
        let status = json!({"replicas": size, "selector": format!("app={app}")});
        let deployment =
            json!({"metadata": metadata(&app.to_string(), app), "spec": spec, "status": status});
        self.store(DEPLOYMENTS, "MODIFIED", deployment);
        for number in before.min(size)..before.max(size) {
            let mut pod = super::pod("");
            pod["metadata"] = metadata(&format!("{app}-{number}"), app);
            self.store("pods", if size > before { "ADDED" } else { "DELETED" }, pod);
            self.points.remove(&(app, number));
        }
    }

    /// Each pod is measured at a time of its own, and one in five has no new point.
    pub(super) fn scrape(&mut self, mut dice: Dice) {
        self.scraped_ms += 15_000;
        for (app, size) in self.sizes.iter().enumerate() {
            for pod in (0..*size).filter(|_| dice.below(5) > 0) {
                let time = self.scraped_ms - 1000 * ((app + pod) % 10) as i64;
                self.points
                    .insert((app, pod), (time, self.load[app] / size));
            }
        }
    }

    pub(super) fn set_fault(&mut self, fault: Fault) {
        self.fault = fault;
        if !matches!(fault, Fault::None | Fault::Late) {
            self.watches.retain(|watch| watch.resource != DEPLOYMENTS);
        }
        self.send_events();
    }

    fn store(&mut self, resource: &'static str, kind: &str, mut object: Value) -> Value {
        object["metadata"]["resourceVersion"] = (self.log.len() + 2).to_string().into();
        self.log.push((
            resource,
            json!({"type": kind, "object": object}).to_string(),
        ));
        let key = (
            resource,
            object["metadata"]["name"].as_str().unwrap().to_owned(),
        );
        if kind == "DELETED" {
            self.objects.remove(&key);
        } else {
            self.objects.insert(key, object.clone());
        }
        self.send_events();
        object
    }

    fn send_events(&mut self) {
        for watch in &mut self.watches {
            if watch.resource == DEPLOYMENTS && self.fault == Fault::Late {
                continue;
            }
            let news = self.log[watch.version - 1..].iter();
            for (_, event) in news.filter(|(resource, _)| *resource == watch.resource) {
                // The controller may have closed the watch.
                let _ = watch.events.unbounded_send(event.clone());
            }
            watch.version = self.log.len() + 1;
        }
    }

    fn watch(&mut self, resource: &str, version: usize) -> Response<Body> {
        let (events, received) = unbounded();
        match if resource == DEPLOYMENTS {
            self.fault
        } else {
            Fault::None
        } {
            Fault::Refused(code) => {
                let response = Response::builder().status(code).header("retry-after", "2");
                return response.body(in_parts(b"refused", 9)).unwrap();
            }
            Fault::Fails(code) => {
                let event = json!({"type": "ERROR", "object": failure(code, "", "failed")});
                events.unbounded_send(event.to_string()).unwrap();
            }
            Fault::Ends => {}
            Fault::None | Fault::Late => {
                let resource = resource.to_owned();
                self.watches.push(Watch {
                    resource,
                    version,
                    events,
                });
                self.send_events();
            }
        }
        let frames = received.map(|event: String| Ok(Frame::data(Bytes::from(event + "\n"))));
        Response::new(StreamBody::new(frames).boxed_unsync())
    }

    /// The metrics of one workload or of all. The sidecar comes first in every second response.
    fn metrics(&mut self, app: Option<usize>) -> Value {
        self.metric_reads += 1;
        let points = self
            .points
            .range((app.unwrap_or(0), 0)..(app.map_or(WORKLOADS, |app| app + 1), 0));
        let items = points.map(|((app, pod), (time, cpu))| {
            let mut containers = [("app", cpu - 1), ("proxy", 1)].map(|(name, cpu)| json!({"name": name, "usage": {"cpu": format!("{cpu}m")}}));
            containers.rotate_left(self.metric_reads % 2);
            json!({"metadata": metadata(&format!("{app}-{pod}"), *app), "timestamp": flyball_api::time::print(*time),
                "window": "15s", "containers": containers})
        });
        json!({"items": items.collect::<Vec<_>>()})
    }

    fn respond(&mut self, request: &Request<Value>, second: u64) -> Response<Body> {
        let path: Vec<_> = request.uri().path().split('/').skip(2).collect();
        let number = |name: &str| {
            let mut pairs = request.uri().query()?.split('&');
            pairs.find_map(|pair| pair.strip_prefix(name)?.parse().ok())
        };
        if let Some(version) = number("resourceVersion=") {
            return self.watch(path[path.len() - 1], version);
        }
        let body = match path[..] {
            ["apps"] => {
                json!({"versions": [{"version": "v1"}], "preferredVersion": {"version": "v1"}})
            }
            ["apps", "v1"] => json!({"resources": [{"name": DEPLOYMENTS, "kind": "Deployment"}]}),
            ["metrics.k8s.io", ..] => self.metrics(number("labelSelector=app%3D")),
            [.., name, "scale"] if request.method() == Method::PUT => {
                let size = request.body()["spec"]["replicas"].as_u64().unwrap() as usize;
                self.writes.insert((second, name.parse().unwrap(), size));
                self.resize(name.parse().unwrap(), size);
                json!({})
            }
            [.., name, "scale"] => {
                self.scale_reads += 1;
                self.objects[&(DEPLOYMENTS, name.to_owned())].clone()
            }
            [.., "status"] => self.store(HPAS, "MODIFIED", request.body().clone()),
            [.., "events"] | [.., "events", _] => json!({}),
            _ => {
                let objects = self
                    .objects
                    .iter()
                    .filter(|((resource, _), _)| path.ends_with(&[resource]));
                let items: Vec<_> = objects.map(|(_, object)| object).collect();
                json!({"metadata": {"resourceVersion": (self.log.len() + 1).to_string()}, "items": items})
            }
        };
        Response::new(in_parts(body.to_string().as_bytes(), 1 << 20))
    }
}

/// Cheap to clone.
#[derive(Clone)]
pub(super) struct Cluster {
    clock: Clock,
    state: Arc<Mutex<State>>,
}

impl Cluster {
    pub(super) fn new(clock: Clock) -> Self {
        let state = State {
            scraped_ms: clock.now_ms(),
            ..State::default()
        };
        let state = Arc::new(Mutex::new(state));
        Self { clock, state }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub(super) fn transport(&self) -> Transport {
        let cluster = self.clone();
        Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
            let cluster = cluster.clone();
            async move {
                let (parts, body) = request.into_parts();
                let body = serde_json::from_slice(&body.collect().await?.to_bytes());
                let request = Request::from_parts(parts, body.unwrap_or_default());
                let second = cluster.clock.elapsed().as_secs();
                Ok::<_, BoxError>(cluster.state().respond(&request, second))
            }
        }))
    }
}
