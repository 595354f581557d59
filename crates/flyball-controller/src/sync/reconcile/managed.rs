//! How a sync differs if assist mode manages scale-down. The built-in controller owns the status and scales up for the metrics, so
//! this sync only scales down and applies the options. `assist/scale_down.rs` decides when it runs.
//!
//! **Invariant:** it removes no pod that the built-in controller would keep. It scales down only while the status says that this
//! controller would, and each value in the status enters the window, unless Flyball has read one that is no lower.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda::pauses::KedaPauses;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_api::selector::Selector;
use flyball_core::failure::ComputeError;
use flyball_core::history::History;
use flyball_core::message::Reason;
use flyball_core::options::{InForce, Pause};
use flyball_core::outcome::Effect;
use flyball_core::policy::Policy;
use flyball_core::snapshot::{Previous, Reading, ScaleView};
use flyball_core::time::Span;
use flyball_hpa::assist::scale_down::enable_scale_down;
use flyball_hpa::lower;
use flyball_hpa::reading::{Gathered, needs_pods};
use flyball_hpa::write_record::Direction;

use super::attempt::Attempt;
use super::read::TargetState;
use super::{ATTEMPTS, KEEPS_CHANGING, Reconciler};
use crate::cache::hpa_cache::key_of;
use crate::key::ObjectKey;
use crate::sync::all_metrics::read_all;
use crate::sync::built_in_status::{BuiltInStatus, is_per_pod};
use crate::sync::gather::{TimedReading, failure, metric_count, unavailable};
use crate::sync::report::{Course, SyncReport};
use crate::sync::scale_down_memory::ScaleDownMemory;
use crate::sync::scale_down_memory::stored_changes::Announcement;

/// It is only shown while the built-in controller fails, because the status has a value otherwise.
const UNREAD: &str =
    "after a failure, Flyball waits until the built-in controller has read the metrics";

/// What such a sync needs from assist mode. Its results are in its report.
pub(crate) struct ManagedSync {
    /// The sync period of Flyball for this HPA.
    pub(crate) period: Span,
    pub(crate) pauses: KedaPauses,
    pub(crate) memory: ScaleDownMemory,
    pub(crate) reads: OwnReads,
    /// Whether the sync stores its change before it scales.
    pub(crate) may_announce: bool,
}

/// The metrics that a sync reads itself.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OwnReads {
    All,
    /// Only those whose value in the status doesn't tell how far to scale down.
    Needed,
}

impl Reconciler {
    /// Runs one sync. The report has no outcome if the HPA has lost one of its two lines, or keeps changing.
    pub(crate) async fn sync_managed(&self, key: ObjectKey, managed: &ManagedSync) -> SyncReport {
        let mut report = SyncReport::new(key, self.clock.now_ms(), Course::Stale);
        let mut newer = None;

        for number in 1..=ATTEMPTS {
            let Some(cached) = self.cache.get(&report.hpa) else {
                break;
            };
            let hpa = newer.take().unwrap_or_else(|| cached.clone());
            let Some(attempt) = Attempt::begin_managed(self, &hpa, &cached, managed) else {
                break;
            };

            let Err(outdated) = attempt.run(&mut report).await else {
                report.course = Course::Reconciled;
                report.managed.hpa = Some(hpa.clone());
                break;
            };
            newer = outdated.newer;
            if number == ATTEMPTS {
                report.errors.push(KEEPS_CHANGING.to_owned());
            }
        }

        self.publish(report.clone());
        report
    }
}

impl<'a> Attempt<'a> {
    /// `None` if Flyball must not scale this HPA now.
    fn begin_managed(
        reconciler: &'a Reconciler,
        hpa: &'a Arc<HorizontalPodAutoscaler>,
        cached: &'a Arc<HorizontalPodAutoscaler>,
        managed: &'a ManagedSync,
    ) -> Option<Self> {
        let options = reconciler.managed_options(hpa);
        let mut policy = lower::policy(hpa, &reconciler.settings);
        enable_scale_down(&mut policy, ManagedScaleDown::of(&options.values)?);

        let attempt = Self {
            reconciler,
            hpa,
            cached,
            after_trial: hpa.clone(),
            options,
            policy,
            previous: Previous {
                conditions: managed.memory.timers.clone(),
                ..Previous::default()
            },
            started: reconciler.clock.elapsed(),
            managed: Some(managed),
        };
        managed.is_wanted(&attempt).then_some(attempt)
    }
}

impl ManagedSync {
    /// False once the controller stops, or KEDA's pauses have changed.
    pub(super) fn is_wanted(&self, attempt: &Attempt<'_>) -> bool {
        let reconciler = attempt.reconciler;

        !reconciler.stop.is_cancelled()
            && reconciler.cache.scaled_objects.pauses(attempt.hpa).as_ref() == Some(&self.pauses)
    }

    /// Reads the metrics from the same APIs as the built-in controller, which has also checked that the selector is not ambiguous.
    pub(super) async fn metrics(
        &self,
        attempt: &Attempt<'_>,
        selector: &str,
    ) -> (Result<(), ComputeError>, Vec<TimedReading>) {
        let Attempt {
            reconciler,
            hpa,
            policy,
            ..
        } = attempt;
        let Some(selector) = Selector::parse(selector)
            .ok()
            .filter(|_| !selector.is_empty())
        else {
            return (Err(ComputeError::SelectorMissing), Vec::new());
        };

        let status = BuiltInStatus(hpa);
        let recommends_fewer = status.recommends_fewer();
        // A second attempt must not repeat a failed read, which KEDA would count.
        let has_failed = (reconciler.read_pauses).awaits_built_in(hpa, reconciler.clock.now_ms());
        let selector = &selector;
        let read = |index: usize| async move {
            let is_needed = recommends_fewer && is_per_pod(&policy.metrics[index]);
            if !is_needed && (self.reads == OwnReads::Needed || has_failed) {
                return unavailable(UNREAD);
            }

            let gatherer = &reconciler.gatherer;
            let mut timed = gatherer.reading_in_lane(hpa, policy, selector, index).await;
            let now_ms = reconciler.clock.now_ms();
            (reconciler.read_pauses).observe(hpa, index, failure(&timed), now_ms);

            if let Some(error) = failure(&timed) {
                tracing::info!(hpa = %key_of(hpa), %error, "a metric has no value, so the one in the status is used");
            } else if let Gathered::PerPod(groups) = &mut timed.gathered
                && recommends_fewer
            {
                *groups = status.raise(groups, (index, &policy.metrics[index]));
            }
            timed
        };

        let readings = read_all(metric_count(hpa, policy), read);
        let readings = reconciler.stop.run_until_cancelled(readings).await;
        (Ok(()), readings.unwrap_or_default())
    }

    /// Replaces each of Flyball's `readings` that is missing, or lower than the value in the status. That never leads to a scale-up.
    pub(super) fn add_status(
        &self,
        attempt: &Attempt<'_>,
        target: &TargetState,
        readings: &mut [Reading<'_>],
    ) {
        let status = BuiltInStatus(attempt.hpa);
        let Some(scale) = target.view().ok().filter(|_| status.is_working()) else {
            return;
        };

        if !status.recommends_fewer() {
            for reading in readings {
                if matches!(reading, Reading::Unavailable(_)) {
                    *reading = Reading::AtMost(scale.spec);
                }
            }
            return;
        }

        let ready = ready_pods(attempt, target);
        let pods = (self.memory).pod_counts(scale, ready, attempt.reconciler.now());
        let has_lost_pods = self.memory.has_lost_pods(scale, ready);

        let metrics = attempt.policy.metrics.iter().enumerate();
        let bounds = self.most_replicas(attempt, scale, ready);
        for ((reading, (index, metric)), most) in readings.iter_mut().zip(metrics).zip(bounds) {
            let is_of_fewer_pods = has_lost_pods && needs_pods(metric);
            if is_of_fewer_pods || !status.is_covered_by(reading, (index, metric), pods) {
                *reading = Reading::AtMost(most.min(scale.spec));
            }
        }
    }

    /// For each metric, the most pods that it can have recommended in a status that recommends fewer.
    fn most_replicas(
        &self,
        attempt: &Attempt<'_>,
        scale: ScaleView,
        ready: i32,
    ) -> impl Iterator<Item = i32> {
        let pods = (self.memory).pod_counts(scale, ready, attempt.reconciler.now());

        (0..attempt.policy.metrics.len()).map(move |index| {
            let earlier = self.memory.total_behind_status(index);
            BuiltInStatus(attempt.hpa).most_replicas(&attempt.policy, index, pods, earlier)
        })
    }

    /// Notes in `report` what the memory needs to know about the pods and the status.
    pub(super) fn add_findings(
        &self,
        attempt: &Attempt<'_>,
        target: &TargetState,
        report: &mut SyncReport,
    ) {
        let ready = ready_pods(attempt, target);
        let recommends_fewer = BuiltInStatus(attempt.hpa).recommends_fewer();
        let scale = target.view().ok().filter(|_| recommends_fewer);
        let most = scale.and_then(|scale| self.most_replicas(attempt, scale, ready).max());

        report.managed.ready_pods = ready;
        report.managed.built_in_most = most.unwrap_or(i32::MAX);
    }

    /// The policy and the history. They allow a scale-down only if the built-in controller would make one.
    pub(super) fn recall(&self, attempt: &Attempt<'_>, target: &TargetState) -> (Policy, History) {
        let scale = target.view().ok();
        let now = attempt.reconciler.now();
        (self.memory).recall(attempt.hpa, &attempt.policy, scale, self.period, now)
    }

    /// Stores the number of pods that are about to be `added` or removed, if a later process has to count them.
    pub(super) async fn announce(
        &self,
        attempt: &Attempt<'_>,
        added: i32,
        report: &mut SyncReport,
    ) {
        if !self.may_announce {
            return;
        }

        let mut changes = self.memory.changes.clone();
        changes.add_own(added, attempt.reconciler.now());

        let actor = &attempt.reconciler.actor;
        report.managed.announcement = if changes.lists().store(actor, attempt.hpa).await {
            Announcement::Stored
        } else {
            Announcement::Failed
        };
    }

    /// Adds KEDA's pauses, and the backoff after a reset, to the autoscaler's own pause.
    pub(super) fn add_pauses(&self, attempt: &Attempt<'_>, options: &mut InForce) {
        let reconciler = attempt.reconciler;
        let is_undone = |direction| {
            let writes = reconciler.writes();
            (writes.backoff(&key_of(attempt.hpa), direction, reconciler.now())).is_some()
        };
        let up = self.pauses.up() || is_undone(Direction::Up);
        let down = self.pauses.down() || is_undone(Direction::Down);

        if up || down {
            let own = attempt.options.values.pause;
            let up = up || own.is_some_and(|own| own.up);
            let down = down || own.is_some_and(|own| own.down);
            options.pause = Some(Pause::new(up, down, None));
        }
    }
}

/// 0 if no metric depends on the pods.
fn ready_pods(attempt: &Attempt<'_>, target: &TargetState) -> i32 {
    let mut metrics = attempt.policy.metrics.iter();
    let are_needed = metrics.any(|metric| needs_pods(metric));
    let scale = target.scale.as_ref().ok().filter(|_| are_needed);
    let Some(Ok(selector)) = scale.map(|scale| Selector::parse(scale.selector())) else {
        return 0;
    };

    let index = attempt.reconciler.gatherer.pods.lock();
    let pods = index.select(&attempt.hpa.metadata.namespace, &selector);
    pods.filter(|pod| pod.facts.is_running_and_ready()).count() as i32
}

/// Whether Flyball carries out this effect. The status and the warnings about metrics come from the built-in controller.
pub(super) fn is_own_effect(effect: &Effect) -> bool {
    matches!(effect, Effect::Emit(event) if matches!(event.reason, Reason::SuccessfulRescale | Reason::FailedRescale))
}
