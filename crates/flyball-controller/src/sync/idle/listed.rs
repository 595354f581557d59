//! The pods of a target as the API server has them now, and what they say about its busy pods.

use super::Loads;
use super::pods::{Cost, Pod};
use super::sets::Set;

/// The active pods of a target, or why they can't be listed. The cache has no annotations, and may not have the last scale-down yet.
pub(crate) struct ListedPods {
    pub(super) pods: Result<Vec<Pod>, String>,
    /// `spec.replicas` of the target.
    pub(super) replicas: i32,
}

impl ListedPods {
    /// The smallest replica count that is sure to keep the busy pods, with the deletion costs that the pods have.
    pub(crate) fn safe_replicas(&self, loads: &Loads) -> i32 {
        let is_busy = |pod: &Pod| loads.protects(pod);
        self.safe_with(is_busy, |pod| pod.cost.value())
    }

    /// Like [`Self::safe_replicas`], assuming that the idle pods get their marks.
    pub(crate) fn safe_replicas_with_marks(&self, loads: &Loads) -> i32 {
        let is_busy = |pod: &Pod| loads.protects(pod);
        self.safe_with(is_busy, |pod| match pod.cost {
            Cost::Foreign(cost) => cost,
            _ if is_busy(pod) => 0,
            _ => -1,
        })
    }

    fn safe_with(&self, is_busy: impl Fn(&Pod) -> bool, cost: impl Fn(&Pod) -> i32) -> i32 {
        let Ok(pods) = &self.pods else {
            return self.replicas;
        };
        let sets = Set::all(pods, self.replicas);
        let safe = sets.iter().map(|set| set.safe_replicas(&is_busy, &cost));
        safe.max().unwrap_or(0)
    }
}
