//! The requests that the runner sends instead of a kubelet, the same on both sides.

use jiff::Timestamp;
use serde_json::{Value, json};

use super::script::{Act, Life};
use super::state::{Pod, State, holds};
use crate::plane::script::Step;

/// The next pod for a kubelet that runs all pods, by its position in the state, and its new phase.
/// Pods that are being deleted go first.
pub(crate) fn next(state: &State) -> Option<(usize, Life)> {
    let find = |test: &dyn Fn(&Pod) -> bool| state.pods.iter().position(test);
    let ends = find(&|pod| is_leaving(pod) && !is_held(pod)).map(|index| (index, Life::Gone));
    ends.or_else(|| {
        let starts = find(&|pod| !is_leaving(pod) && !has_ended(pod) && !is_ready(pod));
        starts.map(|index| (index, Life::Ready))
    })
}

/// The pods that a step is about, by their positions in the state.
pub(crate) fn chosen(state: &State, act: &Act) -> Vec<usize> {
    let fits = |pod: &Pod| {
        act.which
            .as_ref()
            .is_none_or(|part| holds(&pod.compared, part))
    };
    let all = (0..state.pods.len()).filter(|index| fits(&state.pods[*index]));
    all.take(act.count.or(act.up_to).unwrap_or(usize::MAX))
        .collect()
}

/// The requests that bring the pod `name` into a phase.
pub(crate) fn live(name: &str, life: Life) -> Vec<Step> {
    let ready = |is_ready: bool| {
        let status = if is_ready { "True" } else { "False" };
        let entry =
            |kind: &str| json!({"type": kind, "status": status, "lastTransitionTime": now()});
        json!([entry("Ready"), entry("ContainersReady")])
    };
    let status = |phase: &str, is_ready| {
        let status = json!({"phase": phase, "conditions": ready(is_ready)});
        vec![patch(name, "/status", json!({"status": status}))]
    };
    match life {
        Life::Running => status("Running", false),
        Life::Ready => status("Running", true),
        Life::Failed => status("Failed", false),
        Life::Succeeded => status("Succeeded", false),
        Life::Deleted => vec![delete(name, None)],
        Life::Gone => vec![delete(name, Some(json!({"gracePeriodSeconds": 0})))],
    }
}

/// The requests of a step for the pod at this position in the state.
pub(crate) fn requests(state: &State, index: usize, act: &Act) -> Vec<Step> {
    let name = &state.pods[index].name;
    let mut requests = Vec::new();
    if act.rank {
        // Above zero, which is the cost of pods that are created later.
        let cost = json!({"controller.kubernetes.io/pod-deletion-cost": (index + 1).to_string()});
        requests.push(patch(name, "", json!({"metadata": {"annotations": cost}})));
    }
    if let Some(given) = &act.patch {
        requests.push(patch(name, "", given.clone()));
    }
    if let Some(status) = &act.status {
        requests.push(patch(name, "/status", json!({"status": status})));
    }
    if let Some(life) = act.be {
        requests.extend(live(name, life));
    }
    requests
}

fn patch(name: &str, part: &str, body: Value) -> Step {
    Step {
        request: Some(format!("PATCH /api/v1/namespaces/{{ns}}/pods/{name}{part}")),
        body: Some(body),
        ..Step::default()
    }
}

fn delete(name: &str, body: Option<Value>) -> Step {
    Step {
        request: Some(format!("DELETE /api/v1/namespaces/{{ns}}/pods/{name}")),
        body,
        ..Step::default()
    }
}

/// The present time in the format of a kubelet.
fn now() -> String {
    let now_ms = flyball_clock::Clock::system().now_ms();
    let now = Timestamp::from_second(now_ms.div_euclid(1000)).unwrap_or_default();
    now.to_string()
}

fn is_leaving(pod: &Pod) -> bool {
    pod.compared
        .pointer("/metadata/deletionTimestamp")
        .is_some()
}

/// Whether a kubelet has finished deleting the pod but a finalizer still keeps it.
fn is_held(pod: &Pod) -> bool {
    pod.compared.pointer("/metadata/deletionGracePeriodSeconds") == Some(&json!(0))
}

fn has_ended(pod: &Pod) -> bool {
    matches!(
        pod.compared["status"]["phase"].as_str(),
        Some("Failed" | "Succeeded")
    )
}

fn is_ready(pod: &Pod) -> bool {
    holds(
        &pod.compared,
        &json!({"status": {"conditions": [{"type": "Ready", "status": "True"}]}}),
    )
}
