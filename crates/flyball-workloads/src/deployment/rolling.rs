//! The strategy RollingUpdate: scales up the new ReplicaSet within maxSurge, and scales down the
//! old ones within maxUnavailable (upstream rolling.go).

use flyball_api::time::UnixMs;
use serde_json::Value;

use super::super::view::View;
use super::revision::ensure_new;
use super::rollout::Rollout;
use super::sets::Sets;
use super::status::is_complete;

/// One step of a rollout: scales up if possible, otherwise scales down if possible, otherwise
/// cleans up if the rollout is complete.
pub(super) fn roll(sets: &mut Sets, deployment: &mut Value, view: &dyn View, now_ms: UnixMs) {
    if !ensure_new(deployment, sets, view, now_ms) || sets.decide(Rollout::roll) {
        return;
    }
    if is_complete(
        deployment,
        deployment.pointer("/status").unwrap_or(&Value::Null),
    ) {
        sets.clean_up();
    }
}

impl Rollout {
    /// Scales the new ReplicaSet if possible, otherwise the old ones. True if any was scaled.
    pub fn roll(&mut self) -> bool {
        self.resized.clear();
        let Some(new) = self.new else {
            return false;
        };
        let size = self.new_size(self.sets[new].replicas);
        self.resize(new, size);
        !self.resized.is_empty() || self.shrink_old(new)
    }

    /// The next size of the new ReplicaSet: immediately down to `spec.replicas`, or up as far as
    /// maxSurge allows (upstream NewRSNewReplicas).
    pub(crate) fn new_size(&self, now: i64) -> i64 {
        let bounds = self.bounds;
        if now >= bounds.replicas {
            return bounds.replicas;
        }
        let room = (bounds.max_total() - self.total()).max(0);
        now + room.min(bounds.replicas - now)
    }

    /// Upstream reconcileOldReplicaSets. True if an old ReplicaSet was scaled down.
    fn shrink_old(&mut self, new: usize) -> bool {
        let old = self.active_old();
        if old.is_empty() {
            return false;
        }
        // Unavailable pods of the new ReplicaSet count as missing, so that a template that does not
        // work cannot replace working old pods.
        let new_unavailable = self.sets[new].replicas - self.sets[new].available;
        let most = self.total() - self.bounds.min_available() - new_unavailable;
        if most <= 0 {
            return false;
        }
        let Some(cleaned) = self.drop_unhealthy(&old, most) else {
            return false;
        };
        let shrunk = self.shrink_healthy(&old);
        cleaned || shrunk
    }

    /// Deletes unavailable old pods first, because they serve no requests (upstream
    /// cleanupUnhealthyReplicas). `None` while a ReplicaSet has more available pods than
    /// `spec.replicas`: it is still being scaled down, and upstream waits, too (its count would be
    /// negative, which is an error there).
    fn drop_unhealthy(&mut self, old: &[usize], most: i64) -> Option<bool> {
        let mut left = most;
        for index in old {
            let set = self.sets[*index];
            let unhealthy = set.replicas - set.available;
            if left <= 0 || unhealthy == 0 {
                continue;
            }
            if unhealthy < 0 {
                return None;
            }
            let dropped = unhealthy.min(left);
            self.resize(*index, set.replicas - dropped);
            left -= dropped;
        }
        Some(left < most)
    }

    /// Upstream scaleDownOldReplicaSetsForRollingUpdate: as many old pods as there are available ones above the minimum.
    fn shrink_healthy(&mut self, old: &[usize]) -> bool {
        let available: i64 = self.sets.iter().map(|set| set.available).sum();
        let surplus = available - self.bounds.min_available();
        let mut left = surplus;
        for index in old {
            if left <= 0 {
                break;
            }
            let size = self.sets[*index].replicas;
            let dropped = size.min(left);
            self.resize(*index, size - dropped);
            left -= dropped;
        }
        left < surplus.max(0)
    }
}
