//! Reads the fields of a pod that only MetricSources need, such as its address and ports.

use std::net::IpAddr;
use std::sync::Arc;

use flyball_api::pod::{PodCondition, PodMeta};
use flyball_api::protobuf::{Malformed, bytes, integer, repeated, text, time};
use flyball_api::selector::Labels;
use flyball_api::time::Time;
use flyball_api::wire::nullable;
use serde::Deserialize;

/// A pod whose condition `Ready` has changed later than this after its start has been ready.
const FIRST_STATUS_MS: i64 = 5000;
/// The node of the embedded API server (`flyball_workloads::pod_life`). Its pods have no container IDs, unlike any real pod that runs.
/// Their addresses are invented, and may belong to any machine in the user's network.
const SIMULATED_NODE_ADDRESS: &str = "10.0.0.1";

/// What a scrape needs to know of a pod.
#[derive(Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts about a pod"
)]
pub(crate) struct Target {
    pub(crate) name: Arc<str>,
    pub(crate) uid: Arc<str>,
    pub(crate) labels: Arc<Labels>,
    /// Only while it runs and is not being deleted.
    pub(crate) ip: Option<IpAddr>,
    pub(crate) ports: Arc<[ContainerPort]>,
    pub(crate) host_network: bool,
    pub(crate) is_simulated: bool,
    pub(crate) is_ready: bool,
    /// Whether its status shows that it is or was ready.
    pub(crate) was_ready: bool,
}

impl Target {
    pub(crate) fn decode(json: &str) -> Result<Self, serde_json::Error> {
        serde_json::from_str::<Pod>(json).map(Self::from)
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Pod {
    metadata: Meta,
    spec: Spec,
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Meta {
    uid: String,
    #[serde(flatten)]
    usual: PodMeta,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    host_network: bool,
    #[serde(deserialize_with = "nullable")]
    containers: Vec<Container>,
    #[serde(deserialize_with = "nullable")]
    init_containers: Vec<Container>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Container {
    #[serde(deserialize_with = "nullable")]
    ports: Vec<ContainerPort>,
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ContainerPort {
    pub(crate) name: String,
    pub(crate) container_port: i64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status {
    phase: String,
    #[serde(rename = "podIP")]
    pod_ip: String,
    #[serde(rename = "hostIP")]
    host_ip: String,
    #[serde(rename = "startTime")]
    start_time: Option<Time>,
    #[serde(deserialize_with = "nullable")]
    conditions: Vec<PodCondition>,
    #[serde(rename = "containerStatuses", deserialize_with = "nullable")]
    container_statuses: Vec<ContainerStatus>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ContainerStatus {
    #[serde(rename = "containerID")]
    id: String,
}

impl From<Pod> for Target {
    fn from(
        Pod {
            metadata,
            spec,
            status,
        }: Pod,
    ) -> Self {
        let runs = status.phase == "Running" && metadata.usual.deletion_timestamp.is_none();
        let containers = spec.containers.into_iter().chain(spec.init_containers);

        let ready = status.conditions.iter().find(|one| one.kind == "Ready");
        let is_ready = ready.is_some_and(|ready| ready.status == "True");
        let times = status
            .start_time
            .zip(ready.and_then(|ready| ready.last_transition_time));
        let has_changed =
            times.is_some_and(|(start, change)| change.millis() > start.millis() + FIRST_STATUS_MS);

        Self {
            name: metadata.usual.name.into(),
            uid: metadata.uid.into(),
            labels: Arc::new(metadata.usual.labels),
            ip: status.pod_ip.parse().ok().filter(|_| runs),
            ports: containers.flat_map(|container| container.ports).collect(),
            host_network: spec.host_network,
            is_simulated: status.host_ip == SIMULATED_NODE_ADDRESS
                && status
                    .container_statuses
                    .iter()
                    .all(|one| one.id.is_empty()),
            is_ready,
            was_ready: is_ready || has_changed,
        }
    }
}

/// The numbers of the fields are those of k8s.io/api core/v1/generated.proto.
pub(super) fn from_protobuf(pod: &[u8]) -> Result<Target, Malformed> {
    fn all<T>(
        message: &[u8],
        number: u32,
        read: fn(&[u8]) -> Result<T, Malformed>,
    ) -> Result<Vec<T>, Malformed> {
        repeated(message, number).map(|one| read(one?)).collect()
    }

    let container = |container: &[u8]| {
        let ports = all(container, 6, |port| {
            Ok(ContainerPort {
                name: text(port, 1)?.to_owned(),
                container_port: integer(port, 3)?.unwrap_or_default(),
            })
        });
        Ok(Container { ports: ports? })
    };

    let metadata = bytes(pod, 1)?;
    let spec = bytes(pod, 2)?;
    let status = bytes(pod, 3)?;
    Ok(Target::from(Pod {
        metadata: Meta {
            uid: text(metadata, 5)?.to_owned(),
            usual: PodMeta::from_protobuf(metadata)?,
        },
        spec: Spec {
            host_network: integer(spec, 11)?.is_some_and(|flag| flag != 0),
            containers: all(spec, 2, container)?,
            init_containers: all(spec, 20, container)?,
        },
        status: Status {
            phase: text(status, 1)?.to_owned(),
            pod_ip: text(status, 6)?.to_owned(),
            host_ip: text(status, 5)?.to_owned(),
            start_time: time(status, 7)?,
            container_statuses: all(status, 8, |one| {
                let id = text(one, 8)?.to_owned();
                Ok(ContainerStatus { id })
            })?,
            conditions: all(status, 2, |condition| {
                Ok(PodCondition {
                    kind: text(condition, 1)?.to_owned(),
                    status: text(condition, 2)?.to_owned(),
                    last_transition_time: time(condition, 4)?,
                })
            })?,
        },
    }))
}
