//! Rollouts of a Deployment as calculations with the sizes of its ReplicaSets, without objects. The
//! simulator uses them directly: call [`Rollout::step`] until nothing changes, and again after pods
//! have become available or were deleted.

use serde_json::{Value, json};

use super::super::object::{Rounding, scaled};
use super::super::replica_set::wanted;

/// The numbers from the Deployment's spec that a rollout needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// `spec.replicas`.
    pub replicas: i64,
    /// Pods allowed above that.
    pub max_surge: i64,
    /// How many pods may be unavailable.
    pub max_unavailable: i64,
}

/// One ReplicaSet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// `spec.replicas`.
    pub replicas: i64,
    /// `status.availableReplicas`.
    pub available: i64,
    /// `spec.replicas` of the Deployment when the ReplicaSet was last scaled.
    pub desired: Option<i64>,
    /// The maximum number of pods at that time.
    pub maximum: Option<i64>,
}

/// The ReplicaSets of a Deployment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rollout {
    /// The current numbers from the Deployment's spec.
    pub bounds: Bounds,
    /// `status.replicas` of the Deployment.
    pub pods: i64,
    /// True for RollingUpdate, false for Recreate.
    pub rolls: bool,
    /// The sets, oldest first.
    pub sets: Vec<Counts>,
    /// The ReplicaSet with the Deployment's template.
    pub new: Option<usize>,
    /// The ReplicaSets scaled by the last step with their new sizes, in order.
    pub(super) resized: Vec<(usize, i64)>,
}

impl Bounds {
    /// Reads the numbers from the spec (upstream ResolveFenceposts, MaxSurge, MaxUnavailable).
    pub fn of(deployment: &Value) -> Self {
        Self::sized(deployment, wanted(deployment))
    }

    /// The numbers for the Deployment with another `spec.replicas`.
    pub fn sized(deployment: &Value, replicas: i64) -> Self {
        if deployment.pointer("/spec/strategy/type") == Some(&json!("Recreate")) {
            // With Recreate, there are never additional pods, and any number may be unavailable.
            return Self {
                replicas,
                max_surge: 0,
                max_unavailable: 0,
            };
        }

        let quarter = json!("25%");
        let part = |field: &str, rounding| {
            let value = deployment.pointer(&format!("/spec/strategy/rollingUpdate/{field}"));
            scaled(Some(value.unwrap_or(&quarter)), replicas, rounding)
        };

        let max_surge = part("maxSurge", Rounding::Up);
        let mut max_unavailable = part("maxUnavailable", Rounding::Down);
        if max_surge == 0 && max_unavailable == 0 {
            // Both percentages can be rounded down to 0. Then one pod may be unavailable; otherwise
            // the rollout would never make progress.
            max_unavailable = 1;
        }

        Self {
            replicas,
            max_surge,
            max_unavailable: max_unavailable.min(replicas),
        }
    }

    /// Most pods at any time.
    pub(crate) fn max_total(self) -> i64 {
        self.replicas.saturating_add(self.max_surge)
    }

    /// The minimum number of available pods during a rollout.
    pub(crate) fn min_available(self) -> i64 {
        self.replicas - self.max_unavailable
    }
}

impl Rollout {
    /// A Deployment without ReplicaSets.
    pub fn new(bounds: Bounds) -> Self {
        Self {
            bounds,
            pods: 0,
            rolls: true,
            sets: Vec::new(),
            new: None,
            resized: Vec::new(),
        }
    }

    /// Adds a ReplicaSet for a new template, as large as maxSurge allows. It becomes the new one.
    pub fn add(&mut self) {
        let replicas = self.new_size(0);
        self.new = Some(self.sets.len());
        self.sets.push(Counts {
            replicas,
            ..Counts::default()
        });
        self.mark(self.sets.len() - 1);
    }

    /// One step of a RollingUpdate: first applies a changed `spec.replicas`, then continues the
    /// rollout. True if a size has changed.
    pub fn step(&mut self) -> bool {
        if self.is_resized() {
            self.scale();
        } else {
            self.roll();
        }
        !self.resized.is_empty()
    }

    /// True if an active ReplicaSet was scaled for another `spec.replicas` (upstream
    /// isScalingEvent).
    pub(crate) fn is_resized(&self) -> bool {
        let mut active = self.sets.iter().filter(|set| set.replicas > 0);
        active.any(|set| {
            set.desired
                .is_some_and(|desired| desired != self.bounds.replicas)
        })
    }

    /// The sum of `spec.replicas` over all ReplicaSets.
    pub fn total(&self) -> i64 {
        self.sets.iter().map(|set| set.replicas).sum()
    }

    /// The ReplicaSets with `spec.replicas` above 0, oldest first.
    pub(super) fn active(&self) -> Vec<usize> {
        let all = 0..self.sets.len();
        all.filter(|index| self.sets[*index].replicas > 0).collect()
    }

    /// The active ReplicaSets without the new one.
    pub(super) fn active_old(&self) -> Vec<usize> {
        let mut active = self.active();
        active.retain(|index| Some(*index) != self.new);
        active
    }

    /// Scales a ReplicaSet unless it already has that size.
    pub(super) fn resize(&mut self, index: usize, to: i64) {
        if self.sets[index].replicas != to {
            self.fix(index, to);
        }
    }

    /// Sets the size of a ReplicaSet, and records the current numbers of the Deployment for it,
    /// even if the size is the same.
    pub(super) fn fix(&mut self, index: usize, to: i64) {
        self.sets[index].replicas = to;
        self.mark(index);
        self.resized.push((index, to));
    }

    fn mark(&mut self, index: usize) {
        self.sets[index].desired = Some(self.bounds.replicas);
        self.sets[index].maximum = Some(self.bounds.max_total());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bounds(replicas: i64) -> Bounds {
        Bounds {
            replicas,
            max_surge: 3,
            max_unavailable: 2,
        }
    }

    /// Runs steps until nothing changes; returns the sizes after each step.
    fn settle(rollout: &mut Rollout) -> Vec<Vec<i64>> {
        let mut seen = Vec::new();
        while rollout.step() {
            seen.push(rollout.sets.iter().map(|set| set.replicas).collect());
        }
        seen
    }

    /// Makes all requested pods exist and available.
    fn catch_up(rollout: &mut Rollout) {
        for set in &mut rollout.sets {
            set.available = set.replicas;
        }
        rollout.pods = rollout.total();
    }

    #[test]
    fn a_rollout_without_objects_keeps_max_surge_and_max_unavailable() {
        let mut rollout = Rollout::new(bounds(10));
        rollout.add();
        catch_up(&mut rollout);
        assert_eq!(settle(&mut rollout), [[0; 0]; 0]);
        rollout.add();
        let mut seen = Vec::new();
        for _ in 0..6 {
            seen.extend(settle(&mut rollout));
            catch_up(&mut rollout);
        }
        // Never more than 13 pods, and never less than 8 available ones.
        let expected = [[8, 3], [8, 5], [3, 5], [3, 10], [0, 10]];
        assert_eq!(seen, expected);
    }

    #[test]
    fn scaling_during_a_rollout_is_proportional_as_in_the_documentation_of_kubernetes() {
        let mut rollout = Rollout::new(bounds(10));
        rollout.add();
        catch_up(&mut rollout);
        rollout.add();
        rollout.sets[0].replicas = 8;
        rollout.sets[1].replicas = 5;
        rollout.bounds = bounds(15);
        assert!(rollout.step());
        let sizes: Vec<i64> = rollout.sets.iter().map(|set| set.replicas).collect();
        assert_eq!(sizes, [11, 7]);
        assert!(!rollout.is_resized());
    }
}
