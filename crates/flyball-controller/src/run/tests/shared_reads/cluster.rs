//! A cluster whose pods follow their Deployments at once, with a watch of Deployments that fails, and a metrics server that is as
//! uneven as the real one. Each workload is named by its number. Requests take no time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use flyball_api::time::UnixMs;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_testkit::{Changes, Fault, Reply, Request, Server, Watch};
use http::Method;
use serde_json::{Value, json};

pub(super) const WORKLOADS: usize = 40;
const HPAS: &str = "horizontalpodautoscalers";
const DEPLOYMENTS: &str = "deployments";

/// Random numbers from a seed. With those of the test kit, the same seeds would be other days.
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
#[derive(Clone, Default)]
pub(super) enum Watches {
    #[default]
    Work,
    /// They stay open and hold their events back.
    Stall,
    /// The open ones end, and new ones have this fault.
    Fail(Fault),
}

impl Watches {
    pub(super) fn refused(code: u16) -> Self {
        Self::Fail(Fault::Refusal(Reply::failure(code).retry_after(2)))
    }
}

#[derive(Default)]
pub(super) struct State {
    /// By resource and name.
    objects: BTreeMap<(&'static str, String), Value>,
    changes: Changes,
    watches: Watches,
    sizes: Vec<usize>,
    /// What the pods of each workload use together, in thousandths.
    pub(super) load: Vec<usize>,
    /// The time and the usage of the last point, by workload and pod.
    points: BTreeMap<(usize, usize), (UnixMs, usize)>,
    scraped_ms: UnixMs,
    /// The second, the workload and the size of each write of the controller.
    pub(super) writes: BTreeSet<(u64, usize, usize)>,
    pub(super) scale_reads: usize,
    /// Requests for the metrics of one workload.
    pub(super) metric_reads: usize,
    /// Requests for the metrics of all pods, also those that have failed.
    pub(super) metric_lists: usize,
    /// What happens to the next of these, the last one first.
    pub(super) list_faults: Vec<Fault>,
    /// What happens to each write of a status.
    pub(super) status_fault: Option<Fault>,
    /// What happens to each request for a scale.
    pub(super) scale_fault: Option<Fault>,
    pub(super) status_writes: usize,
    /// Writes of a status that named an old resourceVersion.
    pub(super) conflicts: usize,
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
        self.scrape_some(|| dice.below(5) > 0);
    }

    pub(super) fn scrape_all(&mut self) {
        self.scrape_some(|| true);
    }

    fn scrape_some(&mut self, mut has_point: impl FnMut() -> bool) {
        self.scraped_ms += 15_000;
        for (app, size) in self.sizes.iter().enumerate() {
            for pod in (0..*size).filter(|_| has_point()) {
                let time = self.scraped_ms - 1000 * ((app + pod) % 10) as i64;
                self.points
                    .insert((app, pod), (time, self.load[app] / size));
            }
        }
    }

    pub(super) fn change_spec(&mut self, app: usize, field: &str, value: impl Into<Value>) {
        let mut hpa = self.hpa(app).clone();
        hpa["spec"][field] = value.into();
        hpa["metadata"]["generation"] = 2.into();
        self.store(HPAS, "MODIFIED", hpa);
    }

    pub(super) fn delete_hpa(&mut self, app: usize) {
        self.store(HPAS, "DELETED", self.hpa(app).clone());
    }

    pub(super) fn status(&self, app: usize) -> &Value {
        &self.hpa(app)["status"]
    }

    fn hpa(&self, app: usize) -> &Value {
        &self.objects[&(HPAS, app.to_string())]
    }

    fn write_status(&mut self, app: usize, hpa: &Value) -> Reply {
        let version = |hpa: &Value| hpa["metadata"]["resourceVersion"].clone();
        if version(hpa) != version(self.hpa(app)) {
            self.conflicts += 1;
            return Reply::failure(409);
        }

        self.status_writes += 1;
        Reply::ok(self.store(HPAS, "MODIFIED", hpa.clone()))
    }

    pub(super) fn set_watches(&mut self, watches: Watches) {
        match watches {
            Watches::Work => self.changes.resume(DEPLOYMENTS),
            Watches::Stall => self.changes.stall(DEPLOYMENTS),
            Watches::Fail(_) => self.changes.close(DEPLOYMENTS),
        }
        self.watches = watches;
    }

    fn store(&mut self, resource: &'static str, kind: &str, mut object: Value) -> Value {
        object["metadata"]["resourceVersion"] = self.changes.next_version().to_string().into();
        self.changes.publish(resource, kind, &object);

        let key = (
            resource,
            object["metadata"]["name"].as_str().unwrap().to_owned(),
        );
        if kind == "DELETED" {
            self.objects.remove(&key);
        } else {
            self.objects.insert(key, object.clone());
        }
        object
    }

    /// The metrics of one workload or of all. The sidecar comes first in every second response.
    fn metrics(&mut self, app: Option<usize>) -> Value {
        self.metric_reads += usize::from(app.is_some());
        let points = self
            .points
            .range((app.unwrap_or(0), 0)..(app.map_or(usize::MAX, |app| app + 1), 0));
        let items = points.map(|((app, pod), (time, cpu))| {
            let mut containers = [("app", cpu - 1), ("proxy", 1)]
                .map(|(name, cpu)| json!({"name": name, "usage": {"cpu": format!("{cpu}m")}}));
            containers.rotate_left((self.metric_reads + self.metric_lists) % 2);
            json!({
                "metadata": metadata(&format!("{app}-{pod}"), *app),
                "timestamp": flyball_api::time::print(*time),
                "window": "15s",
                "containers": containers,
            })
        });
        json!({"items": items.collect::<Vec<_>>()})
    }

    fn respond(&mut self, request: &Request) -> Reply {
        match request.segments()[..] {
            ["metrics.k8s.io", ..] => {
                let app = request.selected("app").map(|app| app.parse().unwrap());
                Reply::ok(self.metrics(app))
            }
            [.., name, "scale"] if request.method == Method::PUT => {
                let app = name.parse().unwrap();
                let size = request.body["spec"]["replicas"].as_u64().unwrap() as usize;

                self.writes.insert((request.sent.as_secs(), app, size));
                self.resize(app, size);
                Reply::ok("{}")
            }
            [.., name, "scale"] => {
                self.scale_reads += 1;
                Reply::ok(&self.objects[&(DEPLOYMENTS, name.to_owned())])
            }
            [.., name, "status"] => self.write_status(name.parse().unwrap(), &request.body),
            _ => {
                let items = self
                    .objects
                    .iter()
                    .filter(|((resource, _), _)| *resource == request.resource())
                    .map(|(_, object)| object);
                Reply::list(self.changes.version(), items)
            }
        }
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
        Transport::in_process(Server::new(self.clone(), self.clock.clone()))
    }
}

impl flyball_testkit::Cluster for Cluster {
    async fn fault(&self, request: &Request) -> Option<Fault> {
        let is_affected = request.is_watch() && request.resource() == DEPLOYMENTS;
        let mut state = self.state();

        match (&request.segments()[..], &state.watches) {
            (["metrics.k8s.io", ..], _) if request.selected("app").is_none() => {
                state.metric_lists += 1;
                state.list_faults.pop()
            }
            ([.., "status"], _) => state.status_fault.clone(),
            ([.., "scale"], _) => state.scale_fault.clone(),
            (_, Watches::Fail(fault)) if is_affected => Some(fault.clone()),
            _ => None,
        }
    }

    fn respond(&self, request: &Request) -> Reply {
        self.state().respond(request)
    }

    fn watch(&self, request: &Request) -> Watch {
        self.state().changes.watch(request)
    }
}
