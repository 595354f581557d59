//! The cpu and memory that a pod gets by dynamic resource allocation.
//!
//! Source: pkg/controller/podautoscaler/replica_calculator.go (extraNodeAllocatableRequest), and component-helpers
//! resource/helpers.go, v1.38.0-rc.0.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::pod::{PodStatus, ResourceList};
use flyball_api::quantity::Quantity;
use flyball_core::release::request::allocated;
use flyball_core::request::PodRequests;

/// Adds the allocated resources in `status` to `requests`, under the names that [`allocated`] gives.
pub(super) fn add(requests: &mut PodRequests, status: &PodStatus) {
    let entries: BTreeMap<_, _> = status.allocated().collect();
    let lists = entries
        .values()
        .flat_map(|one| [&one.requests, &one.limits]);
    let resources: BTreeSet<_> = lists.flat_map(ResourceList::keys).collect();

    for resource in resources {
        let amount = |list: &ResourceList| list.get(resource).map(Quantity::milli_value);

        // A container's requests are its own. What its limits have beyond them, it shares with other containers.
        let mut own = 0_i64;
        let mut shared = 0_i64;
        let sidecars = requests.init.iter_mut().filter(|init| init.restartable);
        let sidecars = sidecars.map(|init| &mut init.container);
        for container in requests.containers.iter_mut().chain(sidecars) {
            let Some(entry) = entries.get(&*container.name) else {
                continue;
            };
            let request = amount(&entry.requests).unwrap_or(0);
            own = own.wrapping_add(request);
            if let Some(limit) = amount(&entry.limits) {
                shared = shared.wrapping_add(limit.wrapping_sub(request).max(0));
                container.requests.push((allocated(resource), limit));
            }
        }

        let of_pod = entries.get("").and_then(|entry| amount(&entry.requests));
        let of_pod = of_pod.unwrap_or(0).wrapping_sub(own).max(0);
        let total = own.wrapping_add(of_pod.min(shared));
        requests.overhead.push((allocated(resource), total));
    }
}

#[cfg(test)]
mod tests {
    use flyball_core::groups::RequestRule;
    use flyball_core::release::{Release, request};
    use flyball_core::request::PodLevel;
    use serde_json::json;

    #[test]
    fn allocated_cpu_counts_as_a_request_since_1_38_and_what_is_shared_counts_once() {
        let entry = |name: &str, request: &str, limit: &str| json!({"containerName": name, "requests": {"cpu": request}, "limits": {"cpu": limit}});
        let pod = json!({
            "spec": {"containers": [{"name": "app", "resources": {"requests": {"cpu": "1"}}}, {"name": "side"}]},
            "status": {"extraNodeAllocatableResources": [entry("app", "2", "6"), entry("side", "0", "4"), entry("", "6", "6")]},
        });
        let requests = crate::pod::requests(&serde_json::from_value(pod).unwrap());
        let of = |minor, container: Option<&str>| {
            let rule = RequestRule {
                resource: "cpu".into(),
                container: container.map(Into::into),
                pod_level: PodLevel::Honoured,
                assumed_percent: 100,
            };
            request::of(&requests, &rule, Release::nearest(minor)).ok()
        };
        let all = |minor| [None, Some("app"), Some("side")].map(|container| of(minor, container));
        assert_eq!(all(37), [None, Some(1000), None]);
        assert_eq!(all(38), [Some(7000), Some(7000), Some(4000)]);
    }
}
