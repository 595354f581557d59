//! Scales a Deployment after a change of `spec.replicas`, also during a rollout: the change is
//! spread over the active ReplicaSets in proportion to their sizes (upstream sync.go `scale`,
//! GetReplicaSetProportion).

use std::cmp::Reverse;

use super::rollout::{Counts, Rollout};

impl Rollout {
    /// Resizes the sets to `spec.replicas`.
    pub fn scale(&mut self) {
        self.resized.clear();
        let active = self.active();
        if active.len() < 2 {
            let newest_old = || {
                (0..self.sets.len())
                    .rev()
                    .find(|index| Some(*index) != self.new)
            };
            let only = active.first().copied().or(self.new).or_else(newest_old);
            if let Some(only) = only {
                self.resize(only, self.bounds.replicas);
            }
        } else if self.is_saturated() {
            for index in self.active_old() {
                self.resize(index, 0);
            }
        } else if self.rolls {
            self.share(active);
        }
    }

    /// True if the new ReplicaSet has all pods of the Deployment, according to its `spec.replicas`
    /// and its annotation (upstream IsSaturated).
    fn is_saturated(&self) -> bool {
        let replicas = self.bounds.replicas;
        self.new.map(|new| self.sets[new]).is_some_and(|new| {
            new.replicas == replicas && new.desired == Some(replicas) && new.available == replicas
        })
    }

    fn share(&mut self, mut active: Vec<usize>) {
        let allowed = if self.bounds.replicas > 0 {
            self.bounds.max_total()
        } else {
            0
        };
        let to_add = allowed - self.total();

        // Largest first. Of equal ones, newer ReplicaSets are scaled up first, and older ones are
        // scaled down first.
        let size = |index: &usize| Reverse(self.sets[*index].replicas);
        if to_add > 0 {
            active.sort_by_key(|index| (size(index), Reverse(*index)));
        } else {
            active.sort_by_key(|index| (size(index), *index));
        }

        let mut added = 0;
        let mut sizes = Vec::with_capacity(active.len());
        for index in &active {
            let set = self.sets[*index];
            let part = self.proportion(set, to_add - added);
            sizes.push(set.replicas + part);
            added += part;
        }

        // The largest ReplicaSet gets what is left over after rounding.
        if let Some(largest) = sizes.first_mut() {
            *largest = (*largest + to_add - added).max(0);
        }

        for (index, size) in active.into_iter().zip(sizes) {
            self.fix(index, size);
        }
    }

    /// The change for one ReplicaSet: in the direction of `left`, and at most that much.
    fn proportion(&self, set: Counts, left: i64) -> i64 {
        if left == 0 {
            return 0;
        }
        let fraction = self.fraction(set);
        if left > 0 {
            fraction.min(left)
        } else {
            fraction.max(left)
        }
    }

    /// The change after which the ReplicaSet has the same proportion of the Deployment as before
    /// (upstream getReplicaSetFraction).
    fn fraction(&self, set: Counts) -> i64 {
        if self.bounds.replicas == 0 {
            return -set.replicas;
        }
        let before = set.maximum.filter(|maximum| *maximum != 0);
        let before = before.unwrap_or(self.pods);
        if before == 0 {
            return 0;
        }
        rounded(set.replicas * self.bounds.max_total(), before) - set.replicas
    }
}

/// `dividend / divisor`, rounded to the nearest integer, halves up; both must be positive (upstream
/// integer.RoundToInt32).
fn rounded(dividend: i64, divisor: i64) -> i64 {
    (2 * dividend + divisor) / (2 * divisor)
}
