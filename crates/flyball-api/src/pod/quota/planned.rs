//! What the workloads in manifests need of a quota at least. A quota from a cluster has its usage in its status instead.

use std::collections::BTreeMap;

use serde_json::Value;

use super::new_pod::NewPod;
use super::scope;
use crate::object;

/// Other kinds have no number of pods, or need them only for a while.
const WORKLOADS: [&str; 4] = ["Deployment", "StatefulSet", "ReplicaSet", "Rollout"];

/// Amounts by the position of a quota, and the entry of its `spec.hard`.
type Amounts = BTreeMap<(usize, String), i64>;

/// The usage of workloads that have their replicas, or the minimum of their autoscaler.
#[derive(Debug, Default)]
pub(super) struct PlannedUsage<'v> {
    by_workload: BTreeMap<(Option<&'v str>, &'v str), Amounts>,
    total: Amounts,
}

/// That usage, divided between one workload and the others.
pub(super) struct Shares<'p> {
    own: Option<&'p Amounts>,
    total: &'p Amounts,
}

impl<'v> PlannedUsage<'v> {
    /// That of the workloads among the `objects` that name the same namespace as `own`.
    pub(super) fn new(
        own: &Value,
        objects: &[&'v Value],
        quotas: &[&Value],
        limit_ranges: &[&Value],
    ) -> Self {
        let minimums: BTreeMap<_, _> = objects.iter().filter_map(|one| minimum(one)).collect();
        let workloads = objects.iter().copied().filter(|one| {
            WORKLOADS.iter().any(|kind| one["kind"] == *kind)
                && object::namespace(one) == object::namespace(own)
                && !object::has_controller(one)
        });

        // Overlays can have several copies of one workload.
        let workloads: BTreeMap<_, _> = workloads.map(|one| (identity(one), one)).collect();

        let mut usage = Self::default();
        for workload in workloads.into_values() {
            let pods = minimums.get(object::name(workload)).copied();
            let pods = pods.or_else(|| workload["spec"]["replicas"].as_i64());
            let own = amounts(workload, pods.unwrap_or(1).max(0), quotas, limit_ranges);

            for (key, amount) in &own {
                let total = usage.total.entry(key.clone()).or_default();
                *total = total.saturating_add(*amount);
            }
            usage.by_workload.insert(identity(workload), own);
        }
        usage
    }

    pub(super) fn seen_from<'p>(&'p self, workload: &'p Value) -> Shares<'p> {
        Shares {
            own: self.by_workload.get(&identity(workload)),
            total: &self.total,
        }
    }
}

impl Shares<'_> {
    pub(super) fn own(&self, quota: usize, entry: &str) -> i64 {
        let own = self.own.and_then(|own| own.get(&(quota, entry.to_owned())));
        own.copied().unwrap_or(0)
    }

    pub(super) fn of_others(&self, quota: usize, entry: &str) -> i64 {
        let total = self.total.get(&(quota, entry.to_owned()));
        total.map_or(0, |total| total - self.own(quota, entry))
    }
}

fn identity(workload: &Value) -> (Option<&str>, &str) {
    (workload["kind"].as_str(), object::name(workload))
}

/// The name of the workload whose replicas this object overrules, and the fewest that it leaves.
fn minimum(object: &Value) -> Option<(&str, i64)> {
    let spec = &object["spec"];
    let (reference, pods) = match object["kind"].as_str()? {
        "HorizontalPodAutoscaler" => ("scaleTargetRef", spec["minReplicas"].as_i64().unwrap_or(1)),
        "ScaledObject" => {
            let lowest = spec["idleReplicaCount"].as_i64();
            let lowest = lowest.or_else(|| spec["minReplicaCount"].as_i64());
            ("scaleTargetRef", lowest.unwrap_or(0))
        }
        "Rollout" => ("workloadRef", 0),
        _ => return None,
    };
    Some((spec[reference]["name"].as_str()?, pods))
}

fn amounts(workload: &Value, pods: i64, quotas: &[&Value], limit_ranges: &[&Value]) -> Amounts {
    let pod = NewPod::of_template(workload, limit_ranges);
    let mut amounts = Amounts::new();

    for (position, quota) in quotas.iter().enumerate() {
        if scope::includes(quota, &pod) == Some(true) {
            for (entry, _) in quota["spec"]["hard"].as_object().into_iter().flatten() {
                let amount = pod.charge(workload, entry).max(0).saturating_mul(pods);
                amounts.insert((position, entry.clone()), amount);
            }
        }
    }
    amounts
}
