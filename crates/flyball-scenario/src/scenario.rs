//! A scenario: the manifests of workloads and their autoscalers, a load, and how pods and metrics
//! behave. The simulator, `flyball tune`, the panel and `flyball up --scenario` all use it.
//!
//! The simulator and the embedded API server use the same rules (`flyball_workloads`). The server gets the settings as annotations
//! of the Deployment.
//!
//! Nothing here runs a simulation or opens a file: the caller passes a function that reads measured loads.

mod annotate;
mod assist;
pub mod assumptions;
mod build;
pub(crate) mod csv;
pub mod fit;
pub mod keda;
pub mod load_argument;
pub mod measured_cpu;
pub mod metric;
mod model;
pub mod of_manifests;
mod place;
pub mod queues;
pub mod read;
pub mod recorded;
mod release;
pub mod resolution;
pub mod same_load;
pub mod scaled;
mod size;
mod split;
mod target_types;
pub mod unit;
mod unused_settings;
pub mod workers;

use flyball_core::release::Release;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

pub use self::build::BuildError;
pub use self::place::Placed;
use self::unit::{Seconds, Wait};

/// A complete simulation: workloads, loads and settings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(title = "A scenario of flyball")]
pub struct Scenario {
    /// What the scenario shows, in one or two sentences.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The simulated time.
    pub duration: Seconds,
    /// The seed of all random values: noise in loads, and times that pods take. Another seed gives
    /// other values with the same distribution.
    #[serde(default)]
    pub seed: u64,
    /// Flags of the controller. Those that are not set have the defaults of Kubernetes.
    #[serde(default)]
    pub controller: Controller,
    /// The workloads with their autoscalers.
    #[schemars(length(min = 1))]
    pub workloads: Vec<Workload>,
}

/// Flags of kube-controller-manager, without the prefix `horizontal-pod-autoscaler`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Controller {
    /// How far the ratio of usage to target may be from 1 before the autoscaler scales. Default:
    /// 0.1
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0.0))]
    pub tolerance: Option<f64>,
    /// The time for which the highest recommendation is kept before scaling down. Default: 5m
    #[serde(skip_serializing_if = "Option::is_none")]
    pub downscale_stabilization: Option<Seconds>,
    /// The time between two syncs of an autoscaler without a period of its own. Default: 15s
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sync_period: Option<Seconds>,
    /// The time after the start of a pod in which cpu samples might be skipped. Default: 5m
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpu_initialization_period: Option<Seconds>,
    /// The time after the start of a pod in which changes of its readiness are treated as initial
    /// readiness. Default: 30s
    #[serde(skip_serializing_if = "Option::is_none")]
    pub initial_readiness_delay: Option<Seconds>,
    /// The arithmetic that is used. A file may also name a release of Kubernetes, such as "1.34". Default: upstream
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "release::schema")]
    pub profile: Option<Profile>,
    /// How pods without a sample are counted. Default: count
    #[serde(skip_serializing_if = "Option::is_none")]
    pub missing_pods: Option<MissingPods>,
}

/// The Kubernetes version whose arithmetic is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Profile")]
pub enum Profile {
    /// Kubernetes 1.33 and later.
    #[serde(rename = "upstream")]
    Upstream,
    /// Kubernetes 1.32 and earlier.
    #[serde(rename = "upstream-1.32")]
    Upstream132,
    /// Utilization with its decimals, and not in whole percent. No version of Kubernetes does this.
    #[serde(rename = "fraction")]
    Fraction,
    /// A release, such as `1.34`. `release.rs` reads and writes it.
    #[serde(skip)]
    Release(Release),
}

/// How pods without a sample are counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum MissingPods {
    /// With an assumed usage, as in Kubernetes.
    Count,
    /// Not at all. Kubernetes has no such setting.
    Ignore,
}

/// A Deployment or another kind with pods, its load and its autoscaler.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Workload {
    /// The load of all pods together.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    #[schemars(schema_with = "load")]
    pub load: Value,
    /// The time from the creation of a pod until it is ready: one time, or evenly spaced quantiles
    /// such as `20s..35s..3m`. Default: as the probes of the pod say
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub startup: Option<Startup>,
    /// The time from the deletion of a pod until it is gone. Default: 1s
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shutdown: Option<Seconds>,
    /// Pods that behave differently from the others.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub odd_pods: Vec<OddPod>,
    /// The space for pods on the nodes. Default: there is always enough
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nodes: Option<Nodes>,
    /// The number of pods that a ResourceQuota of the namespace allows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0))]
    pub quota: Option<i32>,
    /// How metrics are collected. Default: a sample is the usage at the time of the request
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scrape: Option<Scrape>,
    /// The times at which a new version is rolled out, with the strategy of the Deployment.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rollouts: Vec<Seconds>,
    /// The manifest of the Deployment, or of another kind that has pods and can be scaled, such as
    /// StatefulSet, ReplicaSet or Rollout.
    #[schemars(schema_with = "deployment")]
    pub deployment: Value,
    /// The manifest of the HorizontalPodAutoscaler, in any version, or of a ScaledObject. A workload may have none.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    #[schemars(schema_with = "autoscaler")]
    pub hpa: Value,
}

/// The time that a new pod takes to become ready.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum Startup {
    /// From its creation until it is ready. Its containers start immediately.
    Ready(Wait),
    /// The time of each stage.
    Stages(Stages),
}

/// By hand, because the error of an untagged enum doesn't say what is wrong.
impl<'de> Deserialize<'de> for Startup {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let written = Value::deserialize(deserializer)?;
        let startup = if written.is_object() || written.is_array() {
            Stages::deserialize(written).map(Self::Stages)
        } else {
            Wait::deserialize(written).map(Self::Ready)
        };
        startup.map_err(serde::de::Error::custom)
    }
}

/// The stages of a new pod.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Stages {
    /// From its creation until it is assigned to a node. Default: 0s
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending: Option<Wait>,
    /// From then until its containers run. Default: 1s
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start: Option<Wait>,
    /// From then until it is ready; `never` for pods that fail. Default: 1s
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ready: Option<Wait>,
}

/// Pods that behave differently from the others. If several entries match a pod, the first applies.
/// Pods are numbered from 0 in the order of their creation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct OddPod {
    /// Every n-th pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub every: Option<u64>,
    /// The number of the first of these pods. Default: `every` - 1
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<u64>,
    /// Only the pods with these numbers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub only: Option<Vec<u64>>,
    /// The load of the pod, as a multiple of an ordinary pod's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub load: Option<u32>,
    /// The time from when its containers run until it is ready; `never` for pods that fail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ready: Option<Wait>,
    /// Times in which its readiness probe fails: from the first up to the second time, the pod is
    /// not ready and has no load.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unready: Vec<(Seconds, Seconds)>,
}

/// The space for pods on the nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Nodes {
    /// The number of pods of this workload that fit on the nodes. Further pods stay Pending.
    pub places: u32,
    /// The time until a new node is available for a pending pod. Default: never
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delay: Option<Seconds>,
    /// The name of the nodes. Workloads with the same name share the places. Default: own nodes
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pool: Option<String>,
}

/// How metrics are collected.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Scrape {
    /// The time between two scrapes. With 0s, each request gets the usage at that time.
    pub interval: Seconds,
    /// The time until the samples of a scrape are available.
    pub lag: Seconds,
    /// The time over which a sample is averaged.
    pub window: Seconds,
    /// The stage from which a pod has samples. Default: Running
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<Stage>,
    /// Outages of the metrics: nothing is scraped from the first up to the second time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<(Seconds, Seconds)>,
}

/// A stage in the life of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Stage {
    /// Its containers run.
    Running,
    /// It is ready.
    Ready,
}

/// The schema of a load. It is written by hand, because the reader in `flyball_workloads` is too; a
/// test checks that it accepts all scenarios.
fn load(generator: &mut SchemaGenerator) -> Schema {
    let text = include_str!("scenario/load.schema.json");
    let mut schema: Map<String, Value> = serde_json::from_str(text).unwrap_or_default();
    if let Some(Value::Object(definitions)) = schema.remove("$defs") {
        generator.definitions_mut().extend(definitions);
    }
    schema.into()
}

fn deployment(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "object",
        "description": "The manifest of a Deployment, StatefulSet, ReplicaSet or another kind that has pods and can be scaled.",
        "properties": {"apiVersion": {"type": "string"}, "kind": {"type": "string"}},
        "required": ["apiVersion", "kind", "metadata", "spec"],
    })
}

fn autoscaler(_: &mut SchemaGenerator) -> Schema {
    let versions = [
        "autoscaling/v2",
        "autoscaling/v1",
        "autoscaling.flyball.dev/v2",
        "keda.sh/v1alpha1",
    ];
    json_schema!({
        "type": "object",
        "description": "The manifest of a HorizontalPodAutoscaler or a ScaledObject. It is validated as by an API server.",
        "properties": {"apiVersion": {"enum": versions}, "kind": {"enum": ["HorizontalPodAutoscaler", "ScaledObject"]}},
        "required": ["apiVersion", "kind", "metadata", "spec"],
    })
}
