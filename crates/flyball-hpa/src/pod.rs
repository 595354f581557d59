//! Turns a pod of the API into the fields that a decision reads.

mod allocated;

use std::sync::Arc;

use flyball_api::pod::{Pod, PodContainer, PodStatus, ResourceList};
use flyball_api::quantity::Quantity;
use flyball_core::pod::{Phase, PodFacts, Readiness, ReadyState};
use flyball_core::policy::{TargetRef, Text};
use flyball_core::request::{Container, InitContainer, PodRequests, Resources};
use flyball_core::safer::granted_request;
use flyball_core::safer::owned_pods::{self, Object};
use flyball_core::time::Instant;

/// Labels that hold the hash of a pod's template: of a Deployment, and of an Argo Rollout.
const HASHES: [&str; 2] = ["pod-template-hash", "rollouts-pod-template-hash"];

/// The fields of one pod. `requests` comes from [`requests`], so that the pods of one template can
/// share it.
pub fn lower(pod: &Pod, requests: Arc<PodRequests>) -> PodFacts {
    PodFacts {
        name: pod.metadata.name.as_str().into(),
        phase: phase(&pod.status.phase),
        terminating: pod.metadata.deletion_timestamp.is_some(),
        ready: readiness(&pod.status),
        start: pod.status.start_time.map(|t| Instant(t.millis())),
        requests,
    }
}

/// What only safer rules read of a pod. Pods of one template have the same, unless they are being resized.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PodDetail {
    /// Kind and name of the object that manages the pod.
    pub owner: Option<(String, String)>,
    /// The hash of its template, with which the name of its ReplicaSet ends.
    pub hash: Option<String>,
    /// What the node granted, where that isn't what the containers ask for.
    pub granted: Option<PodRequests>,
}

impl PodDetail {
    /// The detail of a pod with these requests.
    pub fn new(pod: &Pod, requests: &PodRequests) -> Self {
        let owner = pod.metadata.controller();
        let statuses = pod.status.container_statuses.iter();
        let granted = statuses
            .filter_map(|one| Some((one.name.as_str(), milli(&one.resources.as_ref()?.requests))));
        let mut granted = granted_request::of(requests, granted);
        // A node also reports the resources of a pod that has none of its own: the sum over its containers.
        if let Some((wanted, of_pod)) = granted.pod_level.as_mut().zip(pod.status.pod_resources()) {
            for (resource, value) in wanted {
                *value = of_pod
                    .requests
                    .get(&**resource)
                    .map_or(*value, Quantity::milli_value);
            }
        }
        let labels = &pod.metadata.labels;
        let hash = HASHES.iter().find_map(|label| labels.get(*label));
        Self {
            owner: owner.map(|owner| (owner.kind.clone(), owner.name.clone())),
            hash: hash.cloned(),
            granted: (granted != *requests).then_some(granted),
        }
    }

    /// Whether the target owns the pod.
    pub fn is_owned_by(&self, target: &TargetRef) -> bool {
        let object = |kind, name| Object { kind, name };
        let owner = self.owner.as_ref().map(|(kind, name)| object(kind, name));
        owned_pods::owns(
            object(&target.kind, &target.name),
            owner,
            self.hash.as_deref(),
        )
    }
}

/// The resource requests of a pod, in thousandths.
pub fn requests(pod: &Pod) -> PodRequests {
    let container = |c: &PodContainer| Container {
        name: c.name.as_str().into(),
        requests: milli(&c.resources.requests),
    };
    let mut requests = PodRequests {
        containers: pod.spec.containers.iter().map(container).collect(),
        init: pod
            .spec
            .init_containers
            .iter()
            .map(|c| InitContainer {
                container: container(c),
                restartable: c.restart_policy.as_deref() == Some("Always"),
            })
            .collect(),
        pod_level: pod.spec.resources.as_ref().map(|r| milli(&r.requests)),
        overhead: milli(&pod.spec.overhead),
    };
    if pod.status.allocated().next().is_some() {
        allocated::add(&mut requests, &pod.status);
    }
    requests
}

fn milli(list: &ResourceList) -> Resources {
    list.iter()
        .map(|(name, q)| (Text::from(name.as_str()), q.milli_value()))
        .collect()
}

fn phase(text: &str) -> Phase {
    match text {
        "Pending" => Phase::Pending,
        "Running" => Phase::Running,
        "Succeeded" => Phase::Succeeded,
        "Failed" => Phase::Failed,
        _ => Phase::Unknown,
    }
}

/// The first `Ready` condition. Upstream: pkg/api/v1/pod `GetPodCondition`, 1.37.2.
fn readiness(status: &PodStatus) -> Option<Readiness> {
    let ready = status.conditions.iter().find(|c| c.kind == "Ready")?;
    let state = match ready.status.as_str() {
        "True" => ReadyState::True,
        "False" => ReadyState::False,
        _ => ReadyState::Unknown,
    };
    let since = ready
        .last_transition_time
        .map_or(Instant::GO_ZERO, |t| Instant(t.millis()));
    Some(Readiness { state, since })
}

#[cfg(test)]
mod tests {
    use flyball_core::request::PodLevel;
    use serde_json::{Value, json};

    use super::*;

    fn cpu(amount: &str) -> Value {
        json!({"requests": {"cpu": amount}})
    }

    fn granted_cpu(spec: &Value, status: &Value) -> Option<i64> {
        let pod: Pod = serde_json::from_value(json!({"spec": spec, "status": status})).unwrap();
        let granted = PodDetail::new(&pod, &requests(&pod)).granted?;
        granted.of(&"cpu".into(), None, PodLevel::Honoured).ok()
    }

    #[test]
    fn a_resized_sidecar_and_a_resized_pod_have_what_was_granted() {
        let mut spec = json!({"containers": [{"name": "app", "resources": cpu("100m")}],
            "initContainers": [{"name": "proxy", "restartPolicy": "Always", "resources": cpu("900m")}]});
        let sidecar =
            json!({"initContainerStatuses": [{"name": "proxy", "resources": cpu("100m")}]});
        assert_eq!(granted_cpu(&spec, &sidecar), Some(200));
        let whole = json!({"resources": cpu("2")});
        assert_eq!(granted_cpu(&spec, &whole), None);
        spec["resources"] = cpu("4");
        assert_eq!(granted_cpu(&spec, &whole), Some(2000));
    }
}
