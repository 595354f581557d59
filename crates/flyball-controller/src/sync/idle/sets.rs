//! The pods of a workload by their ReplicaSets, and how many each can lose in a scale-down. Pure functions.
//!
//! A deletion cost orders only the pods of one ReplicaSet. During a rollout there are several, and Flyball doesn't know how the
//! Deployment or the Argo Rollout shares a scale-down among them. So it assumes that one ReplicaSet bears all of it.
//!
//! Source: pkg/controller/deployment/sync.go (scale), rolling.go (reconcileOldReplicaSets) and
//! pkg/controller/controller_utils.go (ActivePodsWithRanks.Less), v1.37.2.

use std::collections::BTreeMap;

use super::pods::Pod;

/// The owners that remove pods that are not ready first, and then those with the lowest cost. CloneSet is a kind of OpenKruise.
const OBEY_COSTS: [&str; 3] = ["ReplicaSet", "ReplicationController", "CloneSet"];

/// The pods with one owner.
pub(super) struct Set<'p> {
    /// The kind of the owner.
    pub(super) kind: &'p str,
    pub(super) pods: Vec<&'p Pod>,
    /// With each replica below this count, the set can lose one more pod.
    untouched_at: usize,
}

impl<'p> Set<'p> {
    /// The sets of the active `pods` of a workload that has this replica count.
    pub(super) fn all(pods: &'p [Pod], replicas: i32) -> Vec<Self> {
        let mut owners: BTreeMap<_, Vec<&Pod>> = BTreeMap::new();
        for pod in pods {
            owners.entry(&pod.owner).or_default().push(pod);
        }
        let replicas = replicas.max(0) as usize;
        let is_rollout = owners.len() > 1;
        let set = |(owner, own): (&'p Option<(String, String)>, Vec<&'p Pod>)| {
            // The surge pods of a rollout can go, too. But one of them stays as long as no other set has a ready pod.
            let others_wait = pods.iter().all(|pod| !pod.is_ready || pod.owner == *owner);
            let keeps_surge = is_rollout && others_wait && pods.len() > replicas;
            Self {
                kind: owner.as_ref().map_or("", |(kind, _)| kind),
                pods: own,
                untouched_at: pods.len().max(replicas) - usize::from(keeps_surge),
            }
        };
        owners.into_iter().map(set).collect()
    }

    /// The most pods that it can lose if the workload is scaled down to `replicas`.
    pub(super) fn loss_at(&self, replicas: i32) -> usize {
        self.untouched_at.saturating_sub(replicas.max(0) as usize)
    }

    /// The smallest replica count at which it is sure to keep its busy pods; 0 if it has none. `cost` is the deletion cost of a pod.
    pub(super) fn safe_replicas(
        &self,
        is_busy: impl Fn(&Pod) -> bool,
        cost: impl Fn(&Pod) -> i32,
    ) -> i32 {
        // A pod that is not ready goes before all ready ones, whatever its cost. Among such pods, their phases and nodes decide.
        let place = |pod: &Pod| pod.is_ready.then(|| cost(pod));
        let busy = self.pods.iter().filter(|pod| is_busy(pod));
        let Some(first_busy) = busy.map(|pod| place(pod)).min() else {
            return 0;
        };

        let goes_earlier = |pod: &&&Pod| place(pod) < first_busy;
        let earlier = self.pods.iter().filter(|_| OBEY_COSTS.contains(&self.kind));
        let safe = self.untouched_at - earlier.filter(goes_earlier).count();
        i32::try_from(safe).unwrap_or(i32::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::super::choice::tests::pods;
    use super::*;

    #[test]
    fn a_workload_keeps_as_many_replicas_as_its_busy_pods_need_in_the_worst_case() {
        #[rustfmt::skip]
        let table = [
            ("a:0 b:0", 2, 0),
            ("a:0,ours=-2 b:0,ours=-1 c:1", 3, 1),
            // A pod without a mark may go after a busy one.
            ("a:0,ours=-2 b:0 c:1", 3, 2),
            ("a:0,unready b:0,ours=-1 c:1", 3, 1),
            ("a:1,unready b:0,ours=-1 c:1", 3, 3),
            ("a:1,unready b:0,unready c:0", 3, 3),
            ("a:0,ours=-2 b:1,cost=-9", 2, 2),
            ("a:0 b:1,cost=9", 2, 1),
            // The missing pods may be those of another ReplicaSet.
            ("a:0,ours=-1 b:1", 5, 4),
            ("a:0,ours=-2 b:0,ours=-1 c:1 d:0,new,unready", 3, 1),
            ("a:0,ours=-2 b:0,ours=-1 c:1 d:0,new,unready e:0,new,unready", 3, 2),
            ("a:0,ours=-2 b:0,ours=-1 c:1 d:0,new", 3, 2),
            ("a:0,ours=-2 b:0,ours=-1 c:1,new", 3, 3),
            ("a:0,stateful,ours=-1 b:1,stateful", 2, 2),
        ];
        for (text, replicas, expected) in table {
            let (pods, loads): (Vec<_>, Vec<_>) = pods(text).into_iter().unzip();
            let is_busy = |pod: &Pod| {
                (pods.iter().zip(&loads))
                    .any(|(one, load)| one.name == pod.name && *load != Some(0))
            };
            let sets = Set::all(&pods, replicas);
            let safe = sets
                .iter()
                .map(|set| set.safe_replicas(is_busy, |pod| pod.cost.value()));
            assert_eq!(safe.max(), Some(expected), "{text}");
        }
    }
}
