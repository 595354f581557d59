//! Reads the replica count and the metrics of a workload, and estimates what the built-in
//! controller would do now.
//!
//! The history of that controller can't be read. It is rebuilt from these reads: their
//! recommendations, and the changes of the replica count between them. A change is seen after it
//! was made, so a policy allows the next scale-up a little later here than there.

use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::selector::Selector;
use flyball_client::api_error::ApiError;
use flyball_core::behavior::rate::Rate;
use flyball_core::conclude::conclude;
use flyball_core::decide::decide;
use flyball_core::history::{History, store_event};
use flyball_core::needs::{Needs, needs};
use flyball_core::outcome::WriteResult;
use flyball_core::policy::Policy;
use flyball_core::snapshot::{ScaleView, Snapshot};
use flyball_core::time::Instant;
use flyball_hpa::assist::scale_up::{ScaleUpSeries, due_scale_up};
use flyball_hpa::lower;

use super::Assistant;
use crate::scale::client::ScaleTarget;
use crate::sync::gather::{FoundScale, TimedReading, failure, first_failure};

/// **Bound:** attempts to write a scale that others change at the same time.
const SCALE_ATTEMPTS: u32 = 5;
/// After a longer wait for the metrics, the scale is read again.
const WAIT_MAX: Duration = Duration::from_secs(1);

/// What the built-in controller would probably do now.
pub(super) struct EstimatedSync {
    /// `spec.replicas` of the workload.
    pub(super) size: i32,
    /// The replica count to scale up to, if a scale-up is due.
    pub(super) due: Option<i32>,
    /// Whether the next sync must be left to the built-in controller; see [`ScaleUpSeries::would_compound`].
    pub(super) would_compound: bool,
    /// Whether another client has scaled it up since the last read.
    pub(super) has_grown: bool,
    /// The replica count after the scale-down window has ended, if that is lower and the policies
    /// allow a scale-down.
    pub(super) floor: Option<i32>,
    /// The pods to mark for that scale-down; `None` if Flyball scales down itself.
    pub(super) selector: Option<Selector>,
    /// Whether the metrics recommend any pod.
    pub(super) has_load: bool,
    /// How long it took to read them.
    pub(super) took: Duration,
}

/// Why there is no estimate.
pub(super) enum NoEstimate {
    /// No metric was read: the scale can't be read, or the replica count is zero or outside the
    /// bounds.
    NotRead,
    /// A metric could not be read; the text says why.
    Failed(String),
}

/// What earlier reads have found.
#[derive(Default)]
pub(super) struct EstimatedHistory {
    history: History,
    pub(super) size: Option<i32>,
    pub(super) series: ScaleUpSeries,
    /// When `size` was first seen, or has last risen.
    pub(super) grown_at: Instant,
}

impl EstimatedHistory {
    /// Records the replica count of the workload. Returns whether a running workload was scaled up.
    pub(super) fn saw(&mut self, size: i32, policy: &Policy, now: Instant) -> bool {
        if Some(size) > self.size {
            self.grown_at = now;
        }

        // KEDA scales from and to zero, and the built-in controller does not count that.
        let Some(before) = self
            .size
            .replace(size)
            .filter(|before| *before > 0 && size > 0)
        else {
            return false;
        };
        if let Some(behavior) = policy.behavior.as_ref().filter(|_| size != before) {
            let (events, rules) = if size > before {
                (&mut self.history.ups, &behavior.up)
            } else {
                (&mut self.history.downs, &behavior.down)
            };
            store_event(events, rules.longest_period(), (size - before).abs(), now);
        }
        size > before
    }
}

/// False with `selectPolicy: Disabled`, which KEDA sets for `paused-scale-in`.
fn can_scale_down(policy: &Policy, replicas: i32) -> bool {
    let history = History::default();
    let rate = |behavior| Rate::new(policy, behavior, &history, Instant(0));
    (policy.behavior.as_ref()).is_none_or(|behavior| rate(behavior).down_limit(replicas) < replicas)
}

impl Assistant {
    /// Whether the next read is left to the built-in controller. KEDA counts each failed one towards its fallback.
    pub(super) fn has_just_failed(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let read_pauses = &self.reconciler.read_pauses;
        read_pauses.awaits_built_in(hpa, self.clock.now_ms())
    }

    pub(super) async fn read_and_estimate(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        estimated: &mut EstimatedHistory,
    ) -> Result<EstimatedSync, NoEstimate> {
        let (mut scale, selector) = self.scale(hpa).await.ok_or(NoEstimate::NotRead)?;
        let started = self.clock.elapsed();

        let needs = needs(policy, &scale, &lower::previous(&hpa.status));
        let readings = if scale.spec > 0 && needs == Needs::Metrics {
            self.gatherer.readings(hpa, policy, &selector).await
        } else {
            Vec::new()
        };
        let read_pauses = &self.reconciler.read_pauses;
        read_pauses.observe_all(hpa, readings.iter().map(failure), self.clock.now_ms());

        // The built-in controller may have scaled while the reads waited for their turn.
        let took: Duration = readings.iter().map(|timed| timed.took).sum();
        if self.clock.elapsed() >= started + took + WAIT_MAX {
            (scale, _) = self.scale(hpa).await.ok_or(NoEstimate::NotRead)?;
        }

        let mut estimate = self.estimate(hpa, policy, scale, &readings, estimated)?;
        estimate.selector = Some(selector);
        Ok(estimate)
    }

    /// `readings` is empty if the metrics were not read.
    pub(super) fn estimate(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        scale: ScaleView,
        readings: &[TimedReading],
        estimated: &mut EstimatedHistory,
    ) -> Result<EstimatedSync, NoEstimate> {
        let has_grown = estimated.saw(scale.spec, policy, self.now());
        if has_grown {
            estimated.series.grown(self.now());
        }

        if readings.is_empty() {
            return Err(NoEstimate::NotRead);
        }
        if let Some(why) = first_failure(readings) {
            return Err(NoEstimate::Failed(why.to_string()));
        }

        let took = readings.iter().map(|timed| timed.took).sum();
        let readings: Vec<_> = readings
            .iter()
            .map(|timed| timed.gathered.as_reading())
            .collect();
        let snapshot = Snapshot {
            now: self.now(),
            scale: Ok(scale),
            previous: &lower::previous(&hpa.status),
            generation: hpa.metadata.generation,
            selection: Ok(()),
            readings: &readings,
        };

        let decision = decide(policy, &snapshot, &estimated.history);
        let best = decision.recommendation.as_ref();
        let recommended = best.map(|best| best.replicas);
        let due = best.and_then(|best| due_scale_up(scale.spec, decision.scale_to?, best));
        let built_in = self.built_in.sync_period;
        let would_compound = best.is_some_and(|best| {
            estimated
                .series
                .would_compound(best, built_in, snapshot.now)
        });
        estimated.history = conclude(decision, &WriteResult::NotAsked, snapshot.now).history;

        Ok(EstimatedSync {
            size: scale.spec,
            due,
            would_compound,
            has_grown,
            floor: (recommended.map(|size| size.max(policy.min())))
                .filter(|size| *size < scale.spec && can_scale_down(policy, scale.spec)),
            selector: None,
            has_load: recommended > Some(0),
            took,
        })
    }

    /// A watched scale is good enough: if it is old, a wake is useless or late, and [`Assistant::raise`] reads it again.
    async fn scale(&self, hpa: &HorizontalPodAutoscaler) -> Option<(ScaleView, Selector)> {
        let watched = self.gatherer.scales.watched();
        if let Some(scale) = watched.get(&hpa.metadata.namespace, &hpa.spec.scale_target_ref) {
            return Some((scale.replicas, scale.pods()?.clone()));
        }
        let scale = self.gatherer.scale_in_lane(hpa).await.ok()?.scale;
        let view = ScaleView {
            spec: scale.spec.replicas,
            status: scale.status.replicas,
        };
        let selector = Some(&scale.status.selector).filter(|text| !text.is_empty())?;
        Some((view, Selector::parse(selector).ok()?))
    }

    /// Sets the replica count to `to` if it still is `from`, and while `is_current` is true. Returns whether it did.
    pub(super) async fn raise(
        &self,
        hpa: &HorizontalPodAutoscaler,
        from: i32,
        to: i32,
        is_current: impl Fn() -> bool,
    ) -> Result<bool, ApiError> {
        for _ in 0..SCALE_ATTEMPTS {
            let found = self.gatherer.scale(hpa).await.ok();
            let found = found.filter(|found| found.scale.spec.replicas == from);
            let Some(FoundScale { mapping, mut scale }) = found else {
                break;
            };

            scale.spec.replicas = to;
            let target = ScaleTarget {
                mapping: &mapping,
                namespace: &hpa.metadata.namespace,
                name: &hpa.spec.scale_target_ref.name,
            };
            match self
                .gatherer
                .scales
                .put_while(target, &scale, &is_current)
                .await
            {
                Err(error) if error.is_conflict() => {}
                result => return result,
            }
        }
        Ok(false)
    }
}
