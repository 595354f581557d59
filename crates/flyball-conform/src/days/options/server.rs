//! The API server of a day: its responses, and how it fails.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::TWIN;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::sync::report::{Observer, SyncReport};
use flyball_testkit::{Change, Dice, Fault, Reply, Request, Watch};
use http::Method;
use serde_json::{Value, json};

use super::Bug;
use super::cluster::{BUILT_IN, Cluster, FLYBALL, Resource};
use crate::days::hash;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Client {
    /// One start of the controller under test.
    Flyball(usize),
    /// Only slow and failing metrics affect it.
    BuiltIn,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Faults {
    pub(super) until_ms: u64,
    /// How many of 100 requests are refused.
    pub(super) refused: usize,
    /// The longest delay of a request.
    pub(super) delay_ms: usize,
    pub(super) watch_delay_ms: u64,
    pub(super) metric_delay_ms: u64,
    pub(super) metric_fails: bool,
    /// Whether no refusal asks for a retry, which would shift the syncs by chance.
    pub(super) is_final: bool,
}

/// Cheap to clone.
#[derive(Clone)]
pub(super) struct Server {
    seed: u64,
    clock: Clock,
    cluster: Arc<Mutex<Cluster>>,
}

impl Server {
    pub(super) fn new(seed: u64, cluster: Cluster, clock: Clock) -> Self {
        let cluster = Arc::new(Mutex::new(cluster));
        Self {
            seed,
            clock,
            cluster,
        }
    }

    pub(super) fn clock(&self) -> Clock {
        self.clock.clone()
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.clock.elapsed().as_millis() as u64
    }

    pub(super) fn cluster(&self) -> MutexGuard<'_, Cluster> {
        let mut cluster = self.cluster.lock().unwrap_or_else(PoisonError::into_inner);
        cluster.now_ms = self.now_ms();
        cluster
    }

    pub(super) fn observer(&self, client: Client) -> impl Observer + use<> {
        Connection {
            server: self.clone(),
            client,
        }
    }

    pub(super) fn transport(&self, client: Client, bug: Option<Bug>) -> Transport {
        let connection = Connection {
            server: self.clone(),
            client,
        };
        let service = flyball_testkit::Server::new(connection, self.clock());

        match bug {
            Some(bug) => bug.plant(service, self.clock()),
            None => Transport::in_process(service),
        }
    }
}

/// The cluster as one controller sees it.
#[derive(Clone)]
struct Connection {
    server: Server,
    client: Client,
}

impl Observer for Connection {
    fn synced(&self, report: SyncReport) {
        let mut cluster = self.server.cluster();
        if cluster.client == self.client {
            cluster.check_sync(&report);
        }
    }
}

impl Connection {
    fn faults(&self) -> Faults {
        let cluster = self.server.cluster();
        let faults = Some(cluster.faults).filter(|faults| cluster.now_ms < faults.until_ms);
        faults.unwrap_or_default()
    }

    /// Never returns if the controller was killed meanwhile.
    async fn sleep(&self, time_ms: u64) {
        self.server
            .clock
            .sleep(Duration::from_millis(time_ms))
            .await;
        if self.is_tested() && self.server.cluster().client != self.client {
            std::future::pending::<()>().await;
        }
    }

    fn is_tested(&self) -> bool {
        self.client != Client::BuiltIn
    }
}

impl flyball_testkit::Cluster for Connection {
    async fn fault(&self, request: &Request) -> Option<Fault> {
        let is_tested = self.is_tested();
        let stalled_until_ms = self.server.cluster().stalled_until_ms;
        if !is_tested && let Some(left_ms) = stalled_until_ms.checked_sub(self.server.now_ms()) {
            self.sleep(left_ms).await;
        }

        let faults = self.faults();
        let path = request.path();
        let is_metric = path.contains("metrics.k8s.io/v1beta") && path.contains("/namespaces/");

        // The order of requests within a millisecond is not fixed, so they don't share their dice.
        let mut dice = Dice::new(
            self.server.seed ^ hash(path.as_bytes()),
            self.server.now_ms(),
        );

        let mut delay_ms = 1;
        // In a comparison of outcomes, all controllers must be equally fast.
        if is_tested && self.server.cluster().demand.is_none() {
            delay_ms += dice.below(faults.delay_ms + 20) as u64;
        }
        if is_metric {
            delay_ms += faults.metric_delay_ms;
        }
        self.sleep(delay_ms).await;

        let is_refused =
            (is_metric && faults.metric_fails) || (is_tested && dice.below(100) < faults.refused);

        let mut cluster = self.server.cluster();
        if is_tested && (is_metric || request.method != Method::GET) {
            cluster.surprise(&mut dice);
        }
        if is_tested && path.ends_with("/jobs") {
            cluster.loads_were_read(!is_refused);
        }

        if is_tested && request.body["type"] == "Warning" {
            let text = |field: &str| request.body[field].as_str().unwrap_or_default();
            cluster
                .warnings
                .push(format!("{}: {}", text("reason"), text("message")));
        }
        if request.is_watch() && cluster.has_none(request) {
            return Some(Fault::Silence);
        }

        is_refused.then(|| {
            if !faults.is_final && dice.chance(2) {
                Fault::Refusal(Reply::failure(429).retry_after(1))
            } else {
                Fault::Refusal(Reply::failure(500))
            }
        })
    }

    fn respond(&self, request: &Request) -> Reply {
        self.server.cluster().respond(request, self.is_tested())
    }

    fn respond_about_event(&self, request: &Request) -> Reply {
        if !request.path().contains("/events/flyball-changes-") {
            return Reply::ok("{}");
        }

        let stored = &mut self.server.cluster().stored_changes;
        if request.method != Method::GET {
            stored.clone_from(&request.body);
        }
        match &*stored {
            Value::Null => Reply::failure(404),
            event => Reply::ok(event),
        }
    }

    fn watch(&self, request: &Request) -> Watch {
        self.server.cluster().changes.watch(request)
    }

    async fn before_change(&self, change: &Change, is_backlog: bool) {
        // Syncs may run in the middle of a long backlog, as with a real connection.
        tokio::task::consume_budget().await;

        if !self.is_tested() {
            return;
        }

        if !is_backlog {
            self.sleep(self.faults().watch_delay_ms).await;
        }

        let mut cluster = self.server.cluster();
        if cluster.client == self.client
            && let Some(resource) = Resource::named(change.resource)
        {
            cluster.was_shown(resource, change.version);
        }
    }
}

impl Cluster {
    /// Whether `request` is for HPAs, while the autoscaler is a twin.
    fn has_none(&self, request: &Request) -> bool {
        self.hpa["apiVersion"] == TWIN && request.path().starts_with("/apis/autoscaling/")
    }

    fn respond(&mut self, request: &Request, is_tested: bool) -> Reply {
        let body = &request.body;
        let is_read = request.method == Method::GET;

        if let Some(demand) = &self.demand
            && request.path().contains("metrics.k8s.io")
        {
            return Reply::ok(demand.response(request.path(), &self.workload));
        }

        match request.segments()[..] {
            _ if self.has_none(request) => Reply::list(self.changes.version(), [""; 0]),
            [.., "deployments"] => Reply::list(
                self.changes.version(),
                [self.deployment(self.changes.version())],
            ),
            [.., "mail"] => {
                Reply::ok(json!({"items": [{"value": (10 * self.other_load).to_string()}]}))
            }
            [.., "latency"] => Reply::ok(json!({"items": [{"value": self.other_load_per_pod()}]})),
            [.., "requests"] => {
                let ready = self.workload.pods.iter().filter(|(_, pod)| pod.is_ready);
                let value = self.other_load_per_pod();
                let item = |(number, _)| json!({"describedObject": {"name": format!("web-{number}")}, "value": value});
                Reply::ok(json!({"items": ready.map(item).collect::<Vec<_>>()}))
            }
            ["external.metrics.k8s.io", ..] => {
                Reply::ok(json!({"items": [{"value": self.load.to_string()}]}))
            }
            ["custom.metrics.k8s.io", .., name] => Reply::ok(self.pod_metrics(name)),
            [.., "scale"] if is_read => Reply::ok(self.scale_object()),
            [.., "scale"] => {
                let seen = is_tested.then(|| self.seen(request.sent.as_millis() as u64));
                self.put_scale(body, seen)
            }
            [.., "status"] => self.put_status(body),
            [.., "pods", name] => self.patch_pod(name, body),
            [.., "web"] if is_read => Reply::ok(&self.hpa),
            [.., "web"] => self.patch_hpa(body),
            _ => self.list(request, is_tested),
        }
    }

    fn list(&mut self, request: &Request, is_tested: bool) -> Reply {
        let Some(resource) = Resource::named(request.resource()) else {
            return Reply::failure(404);
        };
        let version = self.changes.version();
        let only_pod = request
            .selected("metadata.name")
            .and_then(|name| name.strip_prefix("web-")?.parse().ok());

        if is_tested && only_pod.is_none() {
            self.was_shown(resource, version);
            if request.parameter("labelSelector").is_some() {
                self.rules.pods_were_listed();
            }
        }

        match resource {
            Resource::Hpas => Reply::list(version, [&self.hpa]),
            Resource::ScaledObjects => Reply::list(version, [&self.scaled_object]),
            Resource::Pods => {
                let numbers = only_pod.map_or(0..=usize::MAX, |number| number..=number);
                let pods = self.workload.pods.range(numbers);
                Reply::list(version, pods.map(|(number, pod)| pod.json(*number)))
            }
        }
    }

    /// It is just below the exact share of a ready pod, so that floating point adds no pod.
    fn other_load_per_pod(&self) -> String {
        let ready = self.workload.pods.values().filter(|pod| pod.is_ready);
        let milli = (1000 * self.other_load).saturating_sub(1) / ready.count().max(1);
        format!("{milli}m")
    }

    /// The load `jobs` is 1 in a busy pod. The autoscaler's metric `hits` is 0.
    fn pod_metrics(&self, name: &str) -> String {
        let item = |(number, pod): (&usize, &super::workload::Pod)| {
            let value = u8::from(name == "jobs" && pod.is_busy);
            format!(r#"{{"describedObject":{{"name":"web-{number}"}},"value":"{value}"}}"#)
        };
        let items: Vec<_> = self.workload.pods.iter().map(item).collect();
        format!(r#"{{"items":[{}]}}"#, items.join(","))
    }

    fn scale_object(&self) -> Value {
        let metadata = json!({"namespace": "shop", "name": "web", "resourceVersion": self.scale_version.to_string()});
        json!({"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": metadata, "spec": {"replicas": self.workload.replicas},
            "status": {"replicas": self.workload.pods.len(), "selector": "app=web"}})
    }

    /// `seen` is set for the controller under test: the versions that it had when it sent the request.
    fn put_scale(&mut self, scale: &Value, seen: Option<[usize; 2]>) -> Reply {
        // As in Kubernetes, a write without a version is unconditional.
        let version = scale["metadata"]["resourceVersion"].as_str();
        if version.is_some_and(|version| version != self.scale_version.to_string()) {
            return Reply::failure(409);
        }
        let from = self.workload.replicas;
        let to = scale["spec"]["replicas"].as_u64().unwrap_or(0) as usize;
        let who = if seen.is_some() {
            "Flyball"
        } else {
            "the built-in controller"
        };
        self.note(&format!("{who} scales from {from} to {to}"));
        self.manager = if seen.is_some() { FLYBALL } else { BUILT_IN };
        let were_pods_listed = self.rules.is_list_current();
        let removed: BTreeSet<_> = self
            .scale(to)
            .into_iter()
            .filter(|_| were_pods_listed)
            .collect();
        self.scale_was_written(from, to, seen, &removed);
        Reply::ok("{}")
    }

    fn put_status(&mut self, hpa: &Value) -> Reply {
        if hpa["metadata"]["resourceVersion"] != self.hpa["metadata"]["resourceVersion"] {
            self.status_had_conflict(hpa);
            return Reply::failure(409);
        }
        self.hpa["status"] = hpa["status"].clone();
        self.store(Resource::Hpas);
        Reply::ok(&self.hpa)
    }

    fn patch_pod(&mut self, name: &str, patch: &Value) -> Reply {
        let number = name.trim_start_matches("web-").parse().unwrap_or(0);
        let Some(pod) = self.workload.pods.get_mut(&number) else {
            return Reply::failure(404);
        };
        if patch["metadata"]["resourceVersion"] != *pod.version.to_string() {
            return Reply::failure(409);
        }
        for (name, value) in patch["metadata"]["annotations"]
            .as_object()
            .into_iter()
            .flatten()
        {
            match value.as_str() {
                Some(value) => pod.annotations.insert(name.clone(), value.to_owned()),
                None => pod.annotations.remove(name),
            };
        }
        self.store_pod(number);
        self.check_is_not_still("a pod is written");
        Reply::ok("{}")
    }

    fn patch_hpa(&mut self, patch: &Value) -> Reply {
        if patch["metadata"]["resourceVersion"] != self.hpa["metadata"]["resourceVersion"] {
            return Reply::failure(409);
        }
        merge(&mut self.hpa, patch);
        if patch["spec"].is_null() {
            self.store(Resource::Hpas);
        } else {
            self.note("Flyball wakes the built-in controller");
            let manager = json!({"manager": "flyball-assist"});
            if let Some(managers) = self.hpa["metadata"]["managedFields"].as_array_mut() {
                managers.push(manager);
            }
            self.store_spec();
        }
        self.hpa_was_patched(patch);
        Reply::ok(&self.hpa)
    }
}

/// Applies a JSON merge patch.
pub(super) fn merge(object: &mut Value, patch: &Value) {
    let Some(fields) = patch.as_object() else {
        return object.clone_from(patch);
    };
    for (name, value) in fields {
        match object.as_object_mut() {
            Some(own) if value.is_null() => drop(own.remove(name)),
            _ => merge(&mut object[name], value),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The problems if `write` comes in the middle of a sync that scales to zero.
    fn problems_after(write: impl FnOnce(&mut Cluster)) -> Vec<String> {
        let mut cluster = Cluster::new(0);
        let mut synced = cluster.hpa.clone();
        synced["status"] = json!({"conditions": [{"type": "ScaledToZero", "status": "True"}]});

        write(&mut cluster);
        cluster.put_status(&synced);

        cluster.report().problems
    }

    /// Such a sync usually takes a few milliseconds, so a planted bug would seldom hit it.
    #[test]
    fn the_rule_neighbour_finds_a_write_during_a_scale_to_zero() {
        let by_flyball = problems_after(|cluster| {
            let patch = json!({"metadata": cluster.hpa["metadata"]});
            cluster.patch_hpa(&patch);
        });
        assert_eq!(
            by_flyball,
            ["neighbour: a write of --assist leaves the workload at zero"]
        );

        let by_user = problems_after(Cluster::store_spec);
        assert_eq!(by_user, [""; 0]);
    }
}
