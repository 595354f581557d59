//! Rules for the names of resources that containers, pods and quotas can request.

use crate::name;

/// Resources without a domain that containers can request; huge pages are checked apart. Upstream: core/helper `standardContainerResources`.
const OF_CONTAINERS: [&str; 3] = ["cpu", "memory", "ephemeral-storage"];

/// All resources without a domain, including those for quotas; huge pages are checked apart. Upstream: core/helper `standardResources`.
const OF_ANY_KIND: [&str; 20] = [
    "cpu",
    "memory",
    "ephemeral-storage",
    "requests.cpu",
    "requests.memory",
    "requests.ephemeral-storage",
    "limits.cpu",
    "limits.memory",
    "limits.ephemeral-storage",
    "pods",
    "resourcequotas",
    "services",
    "replicationcontrollers",
    "secrets",
    "configmaps",
    "persistentvolumeclaims",
    "storage",
    "requests.storage",
    "services.nodeports",
    "services.loadbalancers",
];

/// The prefix of huge pages.
const HUGE: &str = "hugepages-";

/// Problems of a resource that a container requests. Upstream: core/validation `ValidateContainerResourceName`.
pub fn of_container(name: &str) -> Vec<String> {
    let mut problems = of_any(name);
    if name.contains('/') {
        if !is_native(name) && !is_extended(name) {
            problems.push("doesn't follow extended resource name standard".to_owned());
        }
    } else if !OF_CONTAINERS.contains(&name) && !is_huge(name) {
        problems.push("must be a standard resource for containers".to_owned());
    }
    problems
}

/// Problems of any resource name. Upstream: core/validation `validateResourceName`.
pub fn of_any(name: &str) -> Vec<String> {
    let problems = name::label_key(name);
    if problems.is_empty() && !name.contains('/') && !is_standard(name) {
        return vec!["must be a standard resource type or fully qualified".to_owned()];
    }
    problems
}

/// Upstream: core/helper `IsStandardResourceName`.
fn is_standard(name: &str) -> bool {
    OF_ANY_KIND.contains(&name) || is_huge(name) || name.starts_with("requests.hugepages-")
}

/// Whether a resource is huge pages. Upstream: core/helper `IsHugePageResourceName`.
pub fn is_huge(name: &str) -> bool {
    name.starts_with(HUGE)
}

/// Whether pods may use more of a resource than they request. Upstream: core/helper
/// `IsOvercommitAllowed`.
pub fn is_shared(name: &str) -> bool {
    (!name.contains('/') || is_native(name)) && !is_huge(name)
}

/// Whether a name belongs to Kubernetes itself. Upstream: core/helper `IsNativeResource`.
fn is_native(name: &str) -> bool {
    name.contains("kubernetes.io/")
}

/// Upstream: core/helper `IsExtendedResourceName`. The name must still be valid with the prefix that quotas add.
pub fn is_extended(name: &str) -> bool {
    let is_foreign = name.contains('/') && !is_native(name);
    is_foreign
        && !name.starts_with("requests.")
        && name::label_key(&format!("requests.{name}")).is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn containers_accept_their_own_resources_and_those_with_a_domain() {
        let table = [
            ("cpu", 0),
            ("hugepages-2Mi", 0),
            ("requests.hugepages-2Mi", 1),
            ("storage", 1),
            ("foo", 2),
            ("a b", 2),
            ("example.com/gpu", 0),
            ("requests.example.com/gpu", 1),
        ];
        for (name, container) in table {
            assert_eq!(of_container(name).len(), container, "{name}");
        }
    }
}
