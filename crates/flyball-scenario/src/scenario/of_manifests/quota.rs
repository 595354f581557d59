//! Gives a simulated workload the number of pods that the ResourceQuotas of its namespace allow.

use std::collections::BTreeMap;

use flyball_api::object;
use flyball_api::pod::quota::{QuotaRoom, Quotas};
use flyball_api::pod::running::RunningPods;
use flyball_manifest::objects::Object;
use flyball_manifest::resolve::Resolved;
use serde_json::Value;

/// KEDA's default of `maxReplicaCount`.
const KEDA_MAXIMUM: i32 = 100;

/// The objects that quotas read; none if there is no quota.
pub(super) fn counted(objects: &[Object]) -> Vec<Value> {
    if !objects.iter().any(|one| one.kind == "ResourceQuota") {
        return Vec::new();
    }

    let counted = objects
        .iter()
        .filter(|one| one.kind == "Pod" || QuotaRoom::KINDS.contains(&&*one.kind));
    counted.map(Object::whole).collect()
}

/// Finds the room of each workload. It gathers the quotas of a namespace only once.
pub(super) struct Rooms<'v> {
    counted: &'v [Value],
    running: &'v RunningPods<'v>,
    by_namespace: BTreeMap<String, Quotas<'v>>,
}

impl<'v> Rooms<'v> {
    pub(super) const fn new(counted: &'v [Value], running: &'v RunningPods<'v>) -> Self {
        Self {
            counted,
            running,
            by_namespace: BTreeMap::new(),
        }
    }

    fn of(&mut self, target: &Value, status: &Value) -> QuotaRoom {
        let namespace = object::namespace(target).to_owned();
        let quotas = self.by_namespace.entry(namespace);
        let quotas = quotas.or_insert_with(|| Quotas::around(target, self.counted));

        quotas.room(
            target,
            self.running.usual(target),
            count(&status["replicas"]),
        )
    }
}

/// Sets the `quota` of a scenario's workload, and returns the notes on it. `status` is that of the scaled object.
pub(super) fn apply(rooms: &mut Rooms<'_>, status: &Value, workload: &mut Value) -> Vec<String> {
    if rooms.counted.is_empty() {
        return Vec::new();
    }

    let target = &workload["deployment"];
    let name = object::name(target).to_owned();
    let room = rooms.of(target, status);

    let unknown = |quota| {
        format!(
            "{name}: the ResourceQuota {quota} is left out, because it is not known whether it applies, or because an amount is no quantity such as 3Gi"
        )
    };
    let mut notes: Vec<_> = room.unjudged().iter().map(unknown).collect();

    notes.extend(room.required().map(|(quota, resource)| {
        format!(
            "warning: the ResourceQuota {quota} refuses the pods of {name}, because a container lacks {resource}; simulating them as if a LimitRange had set it"
        )
    }));

    if let Some(allowed) = room.allowed() {
        let bound = if allowed.is_upper_bound {
            "at most "
        } else {
            ""
        };
        let limits_maximum =
            Some(allowed.pods.into()) < workload["hpa"]["spec"]["maxReplicas"].as_i64();
        if limits_maximum || allowed.is_upper_bound {
            notes.push(format!(
                "{name}: the ResourceQuota {} allows {bound}{} pods with today's requests; --set quota=N changes that",
                allowed.quota, allowed.pods
            ));
        }
        workload["quota"] = allowed.pods.into();
    }
    notes
}

/// A warning for each quota that the autoscaled workloads can exceed together.
pub(super) fn shared(objects: &[Object], rooms: &mut Rooms<'_>) -> Vec<String> {
    if rooms.counted.is_empty() {
        return Vec::new();
    }

    let scalers = Resolved::of_objects(objects).scalers.into_iter();
    let scaled: Vec<_> = scalers
        .filter_map(|one| Some((one.manifest, one.target?)))
        .collect();
    let names: Vec<_> = scaled
        .iter()
        .map(|(_, target)| objects[target.object].name())
        .collect();

    let rooms = scaled.iter().map(|(manifest, target)| {
        let room = rooms.of(
            &objects[target.template].whole(),
            &objects[target.object].value["status"],
        );
        let spec = &objects[*manifest].value["spec"];
        let maximum = count(&spec["maxReplicas"]).or_else(|| count(&spec["maxReplicaCount"]));
        let allowed = room.allowed().map_or(i32::MAX, |allowed| allowed.pods);
        (room, allowed.min(maximum.unwrap_or(KEDA_MAXIMUM)))
    });
    let rooms: Vec<_> = rooms.collect();

    let warning = |(quota, sharing): (&str, Vec<usize>)| {
        let sharing: Vec<_> = sharing.iter().map(|position| names[*position]).collect();
        format!(
            "warning: at their maximums, {} together exceed the ResourceQuota {quota}; each is simulated as if the others did not scale up",
            sharing.join(" and ")
        )
    };
    QuotaRoom::overbooked(&rooms)
        .into_iter()
        .map(warning)
        .collect()
}

fn count(pods: &Value) -> Option<i32> {
    pods.as_i64()?.try_into().ok()
}
