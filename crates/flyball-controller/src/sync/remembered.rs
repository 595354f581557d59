//! What the controller remembers of one HPA between syncs.
//!
//! It is removed with the HPA, so an HPA that is created again has no history.

use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::decide::Decision;
use flyball_core::final_reason::FinalReason;
use flyball_core::history::History;
use flyball_core::snapshot::Snapshot;
use flyball_core::step::Hold;

/// What the last sync has left.
#[derive(Clone, Debug, Default)]
pub struct Remembered {
    /// For windows and rates.
    pub history: History,
    /// The last decision; `None` before the first one.
    pub last: Option<Gist>,
}

impl Remembered {
    /// Keeps what a sync has left. While another autoscaler has the target, the history is dropped:
    /// when this one acts again, its stabilization windows must begin with the replica count of
    /// that time.
    pub(crate) fn update(&mut self, gist: Gist, history: &History) {
        if gist.reason == Some(FinalReason::Hold(Hold::TargetTaken)) {
            self.history = History::default();
        } else {
            self.history.copy(history);
        }
        self.last = Some(gist);
    }
}

/// A decision in short. While it stays the same, there is nothing new to report.
#[derive(Clone, Copy, Debug, Eq)]
pub struct Gist {
    from: Option<i32>,
    to: Option<i32>,
    reason: Option<FinalReason>,
    /// The spec that it was made with. Only set for an HPA without a generation,
    /// as before Kubernetes 1.37.
    spec: Option<SpecHash>,
}

/// The spec is left out, because a changed spec alone is no new decision.
impl PartialEq for Gist {
    fn eq(&self, other: &Self) -> bool {
        (self.from, self.to, self.reason) == (other.from, other.to, other.reason)
    }
}

type SpecHash = u64;

fn spec_hash(hpa: &HorizontalPodAutoscaler) -> Option<SpecHash> {
    let spec = (hpa.metadata.generation == 0).then_some(&hpa.spec)?;
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    Some(hasher.hash_one(serde_json::to_vec(spec).ok()?))
}

impl Gist {
    /// The gist of a decision on `snapshot`.
    pub fn new(snapshot: &Snapshot<'_>, decision: &Decision) -> Self {
        Self {
            from: snapshot.scale.as_ref().ok().map(|scale| scale.spec),
            to: decision.scale_to,
            reason: decision.final_reason(),
            spec: None,
        }
    }

    /// Adds the spec of `hpa`, for [`Gist::is_of_other_spec`].
    pub(crate) fn of(mut self, hpa: &HorizontalPodAutoscaler) -> Self {
        self.spec = spec_hash(hpa);
        self
    }

    /// Whether the spec of an HPA without a generation has changed since this decision.
    pub(crate) fn is_of_other_spec(self, hpa: &HorizontalPodAutoscaler) -> bool {
        self.spec.is_some() && self.spec != spec_hash(hpa)
    }

    /// The replica count that the decision started from; `None` if the scale was not read.
    pub(crate) fn replicas_before(self) -> Option<i32> {
        self.from
    }

    pub(crate) fn scales_up(self) -> bool {
        self.from.zip(self.to).is_some_and(|(from, to)| to > from)
    }

    /// Whether the replica count was known and was to stay as it is.
    pub(crate) fn keeps_size(self) -> bool {
        self.from.is_some() && self.to.is_none()
    }
}

#[cfg(test)]
mod tests {
    use flyball_core::decide::decide;
    use flyball_core::options::{InForce, Minimum, apply};
    use flyball_core::snapshot::ScaleView;
    use flyball_core::time::Instant;
    use flyball_hpa::lower;

    use super::*;
    use crate::config::Config;

    /// The gist of a sync that finds one replica.
    fn gist(min_replicas: i32, options: &InForce) -> Gist {
        let mut hpa = HorizontalPodAutoscaler::default();
        hpa.spec.min_replicas = Some(min_replicas);
        hpa.spec.max_replicas = 9;
        let policy = lower::policy(&hpa, &Config::default().settings());
        let snapshot = Snapshot {
            now: Instant(0),
            scale: Ok(ScaleView { spec: 1, status: 1 }),
            previous: &lower::previous(&hpa.status),
            generation: 1,
            selection: Ok(()),
            readings: &[],
        };

        let decision = decide(&policy, &snapshot, &History::default());
        Gist::new(&snapshot, &apply(decision, &policy, &snapshot, options))
    }

    #[test]
    fn the_same_replica_count_for_another_reason_is_a_new_decision() {
        let schedule = InForce {
            minimum: Some(Minimum::new(3, "18:00".into())),
            ..InForce::default()
        };

        let by_min_replicas = gist(3, &InForce::default());
        let by_schedule = gist(2, &schedule);

        assert_eq!(by_min_replicas.to, by_schedule.to);
        assert_eq!(by_min_replicas.reason, None);
        assert_ne!(by_min_replicas, by_schedule);
    }
}
