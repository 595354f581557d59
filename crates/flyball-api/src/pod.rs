//! The fields of a v1 Pod that an autoscaler reads. All others are dropped while decoding, so never
//! write this type back to the API server.

pub mod admitted;
pub mod availability;
pub mod limit_range;
mod protobuf;
pub mod quota;
pub mod rollout;
pub mod running;
pub mod start;

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize, Serializer};

use crate::quantity::Quantity;
use crate::time::Time;
use crate::wire::nullable;

/// Resource names and quantities.
pub type ResourceList = BTreeMap<String, Quantity>;

/// A pod, with the fields that an autoscaler reads.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Pod {
    /// Name, namespace, labels, deletion.
    #[serde(deserialize_with = "nullable")]
    pub metadata: PodMeta,
    /// Containers and pod-level resources.
    #[serde(deserialize_with = "nullable")]
    pub spec: PodSpec,
    /// Phase, conditions, start time.
    #[serde(deserialize_with = "nullable")]
    pub status: PodStatus,
}

/// What is read of a pod's metadata.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodMeta {
    /// Name.
    #[serde(deserialize_with = "nullable")]
    pub name: String,
    /// Namespace.
    #[serde(deserialize_with = "nullable")]
    pub namespace: String,
    /// Labels.
    #[serde(deserialize_with = "nullable")]
    pub labels: BTreeMap<String, String>,
    /// Set while the pod is being deleted.
    pub deletion_timestamp: Option<Time>,
    /// Version of the object.
    #[serde(deserialize_with = "nullable")]
    pub resource_version: String,
    /// What the pod belongs to.
    #[serde(deserialize_with = "nullable")]
    pub owner_references: Vec<PodOwner>,
}

/// What is read of an owner reference.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PodOwner {
    /// Kind of the owner.
    #[serde(deserialize_with = "nullable")]
    pub kind: String,
    /// Name of the owner.
    #[serde(deserialize_with = "nullable")]
    pub name: String,
    /// Whether it manages the pod.
    pub controller: Option<bool>,
}

impl PodMeta {
    /// The owner that manages the pod.
    pub fn controller(&self) -> Option<&PodOwner> {
        let mut owners = self.owner_references.iter();
        owners.find(|owner| owner.controller == Some(true))
    }
}

/// What is read of a pod's spec.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodSpec {
    /// Containers.
    #[serde(deserialize_with = "nullable")]
    pub containers: Vec<PodContainer>,
    /// Init containers, sidecars among them.
    #[serde(deserialize_with = "nullable")]
    pub init_containers: Vec<PodContainer>,
    /// Pod-level resources.
    pub resources: Option<PodResources>,
    /// Resources that the pod needs beside its containers.
    #[serde(deserialize_with = "nullable")]
    pub overhead: ResourceList,
}

/// What is read of a container.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodContainer {
    /// Name.
    #[serde(deserialize_with = "nullable")]
    pub name: String,
    /// Its requests.
    #[serde(deserialize_with = "nullable")]
    pub resources: PodResources,
    /// `Always` makes an init container a sidecar.
    pub restart_policy: Option<String>,
    /// Whether the container has a readiness probe: only that there is one is read.
    #[serde(
        skip_serializing_if = "Option::is_none",
        serialize_with = "empty_object"
    )]
    pub readiness_probe: Option<IgnoredAny>,
}

fn empty_object<T, S: Serializer>(_: &T, serializer: S) -> Result<S::Ok, S::Error> {
    serde_json::Map::new().serialize(serializer)
}

/// Requests and limits of a container or a pod.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PodResources {
    /// `requests`.
    #[serde(deserialize_with = "nullable")]
    pub requests: ResourceList,
    /// `limits`.
    #[serde(deserialize_with = "nullable")]
    pub limits: ResourceList,
}

/// What is read of a pod's status.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", from = "WireStatus")]
pub struct PodStatus {
    /// `Pending`, `Running`, `Succeeded`, `Failed`, `Unknown` or empty.
    pub phase: String,
    /// Conditions, `Ready` among them.
    pub conditions: Vec<PodCondition>,
    /// When the pod was accepted by its node.
    pub start_time: Option<Time>,
    /// What the node says of the containers, and then of the init containers. If it reports resources of the whole pod, they
    /// follow in an entry without a name. Before that come the entries of [`PodStatus::allocated`], with names that no container has.
    pub container_statuses: Vec<PodContainerStatus>,
}

/// The beginning of the names of the entries for `extraNodeAllocatableResources`.
const ALLOCATED: &str = "allocated:";

impl PodStatus {
    /// What dynamic resource allocation adds to each container, by its name; the empty name means the whole pod.
    pub fn allocated(&self) -> impl Iterator<Item = (&str, &PodResources)> {
        let entries = self.container_statuses.iter();
        entries.filter_map(|one| Some((one.name.strip_prefix(ALLOCATED)?, one.resources.as_ref()?)))
    }

    /// What the node granted to the pod as a whole, if it reports that.
    pub fn pod_resources(&self) -> Option<&PodResources> {
        let last = self.container_statuses.last()?;
        last.resources.as_ref().filter(|_| last.name.is_empty())
    }
}

/// A pod's status with the fields that it has in the API.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct WireStatus {
    #[serde(deserialize_with = "nullable")]
    phase: String,
    #[serde(deserialize_with = "nullable")]
    conditions: Vec<PodCondition>,
    start_time: Option<Time>,
    #[serde(deserialize_with = "nullable")]
    container_statuses: Vec<PodContainerStatus>,
    #[serde(deserialize_with = "nullable")]
    init_container_statuses: Vec<PodContainerStatus>,
    resources: Option<PodResources>,
    #[serde(deserialize_with = "nullable")]
    extra_node_allocatable_resources: Vec<WireAllocated>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct WireAllocated {
    #[serde(deserialize_with = "nullable")]
    container_name: String,
    #[serde(flatten)]
    resources: PodResources,
}

impl From<WireStatus> for PodStatus {
    fn from(wire: WireStatus) -> Self {
        let mut container_statuses = wire.container_statuses;
        container_statuses.extend(wire.init_container_statuses);
        let allocated = wire.extra_node_allocatable_resources.into_iter();
        container_statuses.extend(allocated.map(|one| PodContainerStatus {
            name: format!("{ALLOCATED}{}", one.container_name),
            resources: Some(one.resources),
            restart_count: 0,
        }));
        container_statuses.extend(wire.resources.map(|resources| PodContainerStatus {
            resources: Some(resources),
            ..PodContainerStatus::default()
        }));
        Self {
            phase: wire.phase,
            conditions: wire.conditions,
            start_time: wire.start_time,
            container_statuses,
        }
    }
}

/// What is read of the status of a container.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodContainerStatus {
    /// Name.
    #[serde(deserialize_with = "nullable")]
    pub name: String,
    /// What the node granted; it differs from the specification while the pod is resized.
    pub resources: Option<PodResources>,
    /// How often it was started again.
    #[serde(deserialize_with = "nullable")]
    pub restart_count: i32,
}

/// What is read of a pod's condition.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodCondition {
    /// Its type.
    #[serde(rename = "type", deserialize_with = "nullable")]
    pub kind: String,
    /// `True`, `False` or `Unknown`.
    #[serde(deserialize_with = "nullable")]
    pub status: String,
    /// When the status last changed.
    pub last_transition_time: Option<Time>,
}
