//! The objects of a day, their versions, and the watches that follow them.

use flyball_testkit::{Changes, Dice};
use serde_json::{Value, json};

use super::demand::Demand;
use super::rules::Rules;
use super::server::{Client, Faults};
use super::workload::Workload;
use crate::days::checks::clock_time;

/// The field manager of the built-in controller.
pub(super) const BUILT_IN: &str = "kube-controller-manager";
/// The field manager of the controller under test.
pub(super) const FLYBALL: &str = "flyball";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Resource {
    Hpas,
    ScaledObjects,
    Pods,
}

impl Resource {
    /// Its name in paths.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Hpas => "horizontalpodautoscalers",
            Self::ScaledObjects => "scaledobjects",
            Self::Pods => "pods",
        }
    }

    pub(super) fn named(name: &str) -> Option<Self> {
        let all = [Self::Hpas, Self::ScaledObjects, Self::Pods];
        all.into_iter().find(|resource| resource.name() == name)
    }
}

pub(super) struct Cluster {
    pub(super) now_ms: u64,
    /// The user's choices.
    pub(super) dice: Dice,
    /// Whether Flyball runs with `--assist`.
    pub(super) assists: bool,
    /// Whether it also has `--manage-scale-down`.
    pub(super) manages: bool,
    pub(super) hpa: Value,
    /// `Null` without KEDA.
    pub(super) scaled_object: Value,
    pub(super) workload: Workload,
    /// The resourceVersion of the Deployment.
    pub(super) scale_version: usize,
    /// How many pods the external metric recommends.
    pub(super) load: usize,
    /// The same for the metrics `mail`, `latency` and `requests`.
    pub(super) other_load: usize,
    /// Takes the place of `load` on days whose metric depends on the pods.
    pub(super) demand: Option<Demand>,
    /// The field manager that has last set the replica count.
    pub(super) manager: &'static str,
    /// Flyball's warning events, each as `reason: message`.
    pub(super) warnings: Vec<String>,
    /// The most pods that the user ever needs.
    pub(super) largest: usize,
    pub(super) faults: Faults,
    /// The built-in controller gets no response before this time.
    pub(super) stalled_until_ms: u64,
    /// The event in which Flyball stores the changes of the replicas; `Null` until it has.
    pub(super) stored_changes: Value,
    /// The user changes nothing by surprise before this time.
    pub(super) quiet_until_ms: u64,
    /// The controller that runs; an earlier one gets no responses.
    pub(super) client: Client,
    pub(super) rules: Rules,
    pub(super) log: Vec<String>,
    pub(super) changes: Changes,
}

impl Cluster {
    /// A cluster whose workload has `replicas` ready pods. `hpa` is not stored yet.
    pub(super) fn with(hpa: Value, workload: Workload, replicas: usize, dice: Dice) -> Self {
        let mut cluster = Self {
            now_ms: 0,
            dice,
            assists: false,
            manages: false,
            hpa,
            scaled_object: Value::Null,
            workload,
            scale_version: 1,
            load: replicas,
            other_load: 0,
            demand: None,
            manager: BUILT_IN,
            warnings: Vec::new(),
            largest: replicas,
            faults: Faults::default(),
            stalled_until_ms: 0,
            stored_changes: Value::Null,
            quiet_until_ms: 0,
            client: Client::BuiltIn,
            rules: Rules::default(),
            log: Vec::new(),
            changes: Changes::default(),
        };

        cluster.scale(replicas);
        cluster.workload.start_pods(u64::MAX / 2);
        cluster.store_workload();
        cluster
    }

    pub(super) fn note(&mut self, what: &str) {
        self.log.push(format!("{} {what}", clock_time(self.now_ms)));
    }

    pub(super) fn next_client(&mut self) -> Client {
        self.client = Client::Flyball(self.log.len());
        self.note("a controller starts");
        self.rules.restart(self.now_ms);
        self.client
    }

    /// Gives the HPA or the ScaledObject a new version after a change.
    pub(super) fn store(&mut self, resource: Resource) {
        let version = self.changes.next_version();
        let object = if resource == Resource::Hpas {
            &mut self.hpa
        } else {
            &mut self.scaled_object
        };
        object["metadata"]["resourceVersion"] = version.to_string().into();
        let text = object.to_string();
        self.rules.stored(resource, version, object);
        self.changes.publish(resource.name(), "MODIFIED", &text);
    }

    /// The same after a change of the spec. Before Kubernetes 1.37, an HPA has no generation.
    pub(super) fn store_spec(&mut self) {
        if let Some(generation) = self.hpa["metadata"]["generation"].as_i64() {
            self.hpa["metadata"]["generation"] = (generation + 1).into();
        }
        self.store(Resource::Hpas);
    }

    pub(super) fn store_pod(&mut self, number: usize) {
        let version = self.changes.next_version();
        if let Some(pod) = self.workload.pods.get_mut(&number) {
            pod.version = version;
            let text = pod.json(number);
            self.changes
                .publish(Resource::Pods.name(), "MODIFIED", &text);
        }
    }

    /// Publishes what has happened to pods, which also changes the Deployment's status. Returns the ready pods that are gone.
    pub(super) fn store_workload(&mut self) -> Vec<usize> {
        let mut removed = Vec::new();
        for (number, mut pod) in std::mem::take(&mut self.workload.changes) {
            self.scale_version += 1;
            self.rules.pods_changed();
            if self.workload.pods.contains_key(&number) {
                self.store_pod(number);
            } else {
                pod.version = self.changes.next_version();
                self.changes
                    .publish(Resource::Pods.name(), "DELETED", pod.json(number));
                removed.extend(pod.is_ready.then_some(number));
            }
        }
        removed
    }

    pub(super) fn scale(&mut self, replicas: usize) -> Vec<usize> {
        self.scale_version += 1;
        self.workload.scale(replicas, self.now_ms);

        let deployment = self.deployment(self.changes.next_version());
        self.changes.publish("deployments", "MODIFIED", deployment);
        self.store_workload()
    }

    /// The replica count with its field manager.
    pub(super) fn deployment(&self, version: usize) -> Value {
        let entry = json!({"manager": self.manager, "fieldsV1": {"f:spec": {"f:replicas": {}}}});
        let metadata = json!({"name": "web", "resourceVersion": version.to_string(), "managedFields": [entry]});
        json!({"metadata": metadata, "spec": {"replicas": self.workload.replicas}})
    }

    pub(super) fn start_pods(&mut self) {
        self.workload.start_pods(self.now_ms);
        self.store_workload();
    }
}
