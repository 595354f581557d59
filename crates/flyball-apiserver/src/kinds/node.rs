//! core/v1 Node. The embedded API server has one, on which it simulates all pods. Source:
//! registry/core/node/strategy.go.

use flyball_api::object;
use flyball_api::time::{self, UnixMs};
use flyball_api::validation::metadata::Scope;
use flyball_manifest::kind::{Kind, Strategy};
use flyball_workloads::pod_life::{NODE, NODE_ADDRESS};
use serde_json::{Value, json};

#[derive(Debug)]
struct Node;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("", "v1", "Node", Node)
        .short(&["no"])
        .with_status();
    Kind {
        scope: Scope::Cluster,
        ..kind
    }
}

impl Strategy for Node {
    fn default(&self, object: &mut Value) {
        object::child(object, "spec");
        object::child(object, "status");
    }

    // A new node can have a status.
    fn has_own_status(&self) -> bool {
        false
    }

    fn empty_status(&self) -> Option<Value> {
        None
    }

    fn has_generation(&self) -> bool {
        false
    }

    fn prepare_update(&self, object: &mut Value, old: &Value) {
        object::take_field(object, old, "status");
    }

    fn selectable_fields(&self) -> &'static [&'static str] {
        &["spec.unschedulable"]
    }
}

/// The node of all simulated pods. It always has room for more.
pub(crate) fn simulated(now_ms: UnixMs) -> Value {
    let now = time::print(now_ms);
    let room = json!({"cpu": "1000", "memory": "4000Gi", "pods": "150000"});
    json!({
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {
            "name": NODE,
            "labels": {"kubernetes.io/hostname": NODE, "kubernetes.io/os": "linux"},
        },
        "status": {
            "addresses": [
                {"type": "InternalIP", "address": NODE_ADDRESS},
                {"type": "Hostname", "address": NODE},
            ],
            "allocatable": room,
            "capacity": room,
            "conditions": [{
                "type": "Ready",
                "status": "True",
                "reason": "Simulated",
                "message": "pods are simulated here: no container runs",
                "lastHeartbeatTime": now,
                "lastTransitionTime": now,
            }],
            "nodeInfo": {
                "architecture": "",
                "bootID": "",
                "containerRuntimeVersion": "",
                "kernelVersion": "",
                "kubeProxyVersion": "",
                "kubeletVersion": "v1.37.2+flyball",
                "machineID": "",
                "operatingSystem": "linux",
                "osImage": "",
                "systemUUID": "",
            },
        },
    })
}
