//! The quota controller's step: writes the limits and the current number of objects to the status
//! of a ResourceQuota (upstream pkg/controller/resourcequota). Only numbers of objects are counted,
//! not the resource requests of pods. Objects beyond the limit are refused on admission
//! (`admission::quota`).

use flyball_api::object::is_being_deleted;
use flyball_api::time::UnixMs;
use serde_json::{Map, Value, json};

use super::view::{Kind, ObjectKey, Step, View, Write};

/// How often all objects are counted again. Until then, objects that were admitted but then not
/// created are still counted. Upstream: `--resource-quota-sync-period`.
const RECOUNT_MS: UnixMs = 5 * 60_000;
/// Names for numbers of objects without the prefix `count/`. Upstream: `legacyObjectCountAliases`, and
/// the evaluators of pods, services and claims. Differs from upstream: `pods` also counts those that have ended.
const ALIASES: [&str; 7] = [
    "configmaps",
    "persistentvolumeclaims",
    "pods",
    "replicationcontrollers",
    "resourcequotas",
    "secrets",
    "services",
];

/// The resource whose objects a quota counts, such as `deployments.apps`; `None` if it limits
/// something else.
pub fn counted(name: &str) -> Option<&str> {
    let alias = ALIASES.contains(&name).then_some(name);
    name.strip_prefix("count/").or(alias)
}

/// One step of the quota `key`.
pub(crate) fn step(view: &dyn View, key: &ObjectKey, now_ms: UnixMs) -> Step {
    let stored = view.get(&Kind::RESOURCE_QUOTA, &key.namespace, &key.name);
    let Some(stored) = stored.filter(|stored| !is_being_deleted(stored)) else {
        return Step::default();
    };
    let mut hard = Map::new();
    let mut used = Map::new();
    for (name, limit) in stored["spec"]["hard"].as_object().into_iter().flatten() {
        let count = counted(name).and_then(|resource| view.count(resource, &key.namespace));
        if let Some(count) = count {
            hard.insert(name.clone(), limit.clone());
            used.insert(name.clone(), count.to_string().into());
        }
    }
    let mut updated = Value::clone(&stored);
    if !hard.is_empty() || updated["status"]["hard"].is_object() {
        updated["status"] = json!({"hard": hard, "used": used});
    }
    let writes = (updated != *stored).then_some(Write::UpdateStatus(updated));
    Step {
        writes: writes.into_iter().collect(),
        next_due: Some(now_ms.saturating_add(RECOUNT_MS)),
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{World, workload};
    use super::*;

    #[test]
    fn the_status_of_a_quota_has_the_number_of_objects_and_no_other_resources() {
        let mut world = World::new();
        let hard =
            json!({"count/deployments.apps": "3", "cpu": "1", "count/others.example.com": "1"});
        world.create(json!({
            "apiVersion": "v1",
            "kind": "ResourceQuota",
            "metadata": {"name": "q", "namespace": "default"},
            "spec": {"hard": hard},
            "status": {},
        }));
        for name in ["a", "b"] {
            world.create(workload("Deployment", name, 0));
        }
        let key = ObjectKey::new(Kind::RESOURCE_QUOTA, "default", "q");
        let step = step(&world, &key, 0);
        let [Write::UpdateStatus(updated)] = step.writes.as_slice() else {
            panic!("{step:?}")
        };
        let expected = json!({"hard": {"count/deployments.apps": "3"}, "used": {"count/deployments.apps": "2"}});
        assert_eq!(updated["status"], expected);
        assert_eq!(step.next_due, Some(RECOUNT_MS));
    }
}
