//! How a sync differs if assist mode manages scale-down. The built-in controller owns the status and scales up for the metrics, so
//! this sync only scales down and applies the options. `assist/scale_down.rs` decides when it runs.
//!
//! **Invariant:** it removes no pod that the built-in controller would keep. It scales down only while the status says that this
//! controller would, and each value in the status enters the window, unless Flyball has read one that is no lower.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicI32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda::pauses::KedaPauses;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_api::selector::Selector;
use flyball_core::behavior::stabilize::Windows;
use flyball_core::condition::Condition;
use flyball_core::failure::ComputeError;
use flyball_core::history::History;
use flyball_core::message::Reason;
use flyball_core::options::{InForce, Pause};
use flyball_core::outcome::Effect;
use flyball_core::policy::{Policy, PolicyKind, Rules, ScalingPolicy, SelectPolicy};
use flyball_core::snapshot::{Previous, Reading};
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::scale_down::{enable_scale_down, keep_replicas, lengthen_short_window};
use flyball_hpa::assist::scale_up::longest_gap;
use flyball_hpa::lower;
use flyball_hpa::reading::{Gathered, needs_pods};
use flyball_hpa::write_record::Direction;

use super::attempt::Attempt;
use super::decide::Facts;
use super::read::TargetState;
use super::{ATTEMPTS, KEEPS_CHANGING, Reconciler};
use crate::cache::hpa_cache::key_of;
use crate::key::ObjectKey;
use crate::sync::all_metrics::read_all;
use crate::sync::built_in_status::{BuiltInStatus, PodCounts, is_per_pod};
use crate::sync::gather::{TimedReading, failure, metric_count, unavailable};
use crate::sync::own_changes::{Announcement, OwnChanges, has_long_scale_up_policy};
use crate::sync::report::{Course, SyncReport};

/// It is only shown while the built-in controller fails, because the status has a value otherwise.
const UNREAD: &str =
    "after a failure, Flyball waits until the built-in controller has read the metrics";

/// What such a sync needs from assist mode.
pub(crate) struct ManagedSync {
    /// The sync periods of Flyball for this HPA, and of the built-in controller.
    pub(crate) period: Span,
    pub(crate) built_in_period: Span,
    pub(crate) pauses: KedaPauses,
    /// The timers of the options, which a twin has in its status.
    pub(crate) timers: Vec<Condition>,
    pub(crate) seen: Seen,
    /// Whether a status may have come and gone since the last sync.
    pub(crate) has_gap: bool,
    /// The newest version of the HPA that assist mode has observed, and since when it has had that status.
    pub(crate) observed: (Arc<HorizontalPodAutoscaler>, Instant),
    /// Whether the status of that version is known to be about its spec. Before Kubernetes 1.37, the status doesn't say so.
    pub(crate) is_settled: bool,
    /// The version that this sync has used.
    pub(crate) used: OnceLock<Arc<HorizontalPodAutoscaler>>,
    pub(crate) reads: OwnReads,
    /// Keeps a second attempt from repeating a failed read, which KEDA would count.
    pub(crate) has_failed: AtomicBool,
    /// The most pods that the built-in controller can have recommended in that version.
    pub(crate) built_in_most: AtomicI32,
    pub(crate) changes: OwnChanges,
    /// Whether the sync stores its change before it scales, and what became of that.
    pub(crate) may_announce: bool,
    pub(crate) announcement: Mutex<Announcement>,
}

/// What earlier syncs have seen of the workload.
#[derive(Clone, Default)]
pub(crate) struct Seen {
    /// The version of the HPA that the last one has used.
    pub(crate) hpa: Option<Arc<HorizontalPodAutoscaler>>,
    /// The replica count after the last one; `None` for the first one.
    pub(crate) replicas: Option<i32>,
    /// The highest `status.replicas` of the scale since just before the HPA's status has changed. An average is over that many pods.
    pub(crate) pods: i32,
    /// By the index of a metric, the highest total that Flyball has read since that change and that has the average in the status.
    pub(crate) totals: BTreeMap<usize, i128>,
    /// When a read has last found a value for each pod.
    pub(crate) all_values: Instant,
    /// The last time at which the window has got an entry that the built-in controller can't have: for a scale-up, a fallback,
    /// or a load that has come between its syncs.
    pub(crate) own_entry: Instant,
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
                managed.used.get_or_init(|| hpa.clone());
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
        lengthen_short_window(&mut policy, managed.period, managed.built_in_period);

        let gives_back = has_long_scale_up_policy(&policy, managed.built_in_period);
        let behavior = policy.behavior.as_mut()?;
        only_give_back(&mut behavior.up);
        if !gives_back {
            behavior.up.select = SelectPolicy::Disabled;
        }

        let attempt = Self {
            reconciler,
            hpa,
            cached,
            after_trial: hpa.clone(),
            options,
            policy,
            previous: Previous {
                conditions: managed.timers.clone(),
                ..Previous::default()
            },
            started: reconciler.clock.elapsed(),
            managed: Some(managed),
        };
        managed.is_wanted(&attempt).then_some(attempt)
    }
}

/// Limits scale-ups to the pods that Flyball has removed within the period of a scale-up policy.
///
/// A policy counts from the replica count at the start of its period, so Kubernetes alone would add those pods again at once. But
/// the built-in controller doesn't know of Flyball's scale-downs.
fn only_give_back(up: &mut Rules) {
    let period = up.longest_period();

    // With `Min`, the shorter policies must allow a step, too.
    let is_min = up.select == SelectPolicy::Min;
    up.policies
        .retain(|policy| is_min && Span::seconds(policy.period_seconds.into()) < period);

    up.policies.push(ScalingPolicy {
        kind: PolicyKind::Pods,
        value: 0,
        period_seconds: period.whole_seconds() as i32,
    });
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
        let has_failed = self.has_failed.load(Ordering::Relaxed);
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
                self.has_failed.store(true, Ordering::Relaxed);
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
        self.built_in_most.store(i32::MAX, Ordering::Relaxed);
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

        let age_of_values = attempt.reconciler.now().since(self.seen.all_values);
        let pods = PodCounts {
            now: scale.status,
            most: scale.status.max(self.seen.pods),
            ready: ready_pods(attempt, target),
            have_values: age_of_values.0 <= 2 * longest_gap(self.built_in_period).0,
        };

        let mut most_of_all = 0;
        let metrics = attempt.policy.metrics.iter().enumerate();
        for (reading, (index, metric)) in readings.iter_mut().zip(metrics) {
            let earlier = self.seen.totals.get(&index).copied();
            let most = status.most_replicas(&attempt.policy, index, pods, earlier);
            most_of_all = most_of_all.max(most);

            if !status.is_covered_by(reading, (index, metric), pods) {
                *reading = Reading::AtMost(most.min(scale.spec));
            }
        }
        self.built_in_most.store(most_of_all, Ordering::Relaxed);
    }

    /// Whether Flyball has read a load that the built-in controller has not seen, and that needs these `replicas`.
    pub(crate) fn exceeds_status(&self, replicas: i32) -> bool {
        replicas > self.built_in_most.load(Ordering::Relaxed)
    }

    /// The policy, which allows a scale-down only if the built-in controller would make one.
    pub(super) fn policy<'a>(
        &self,
        attempt: &'a Attempt<'_>,
        target: &TargetState,
    ) -> Cow<'a, Policy> {
        let mut policy = Cow::Borrowed(&attempt.policy);
        if !self.is_scale_down_due(attempt, target)
            && let Some(behavior) = &mut policy.to_mut().behavior
        {
            behavior.down.select = SelectPolicy::Disabled;
        }
        policy
    }

    /// False with a status from before the last change of the spec or the replicas.
    fn is_scale_down_due(&self, attempt: &Attempt<'_>, target: &TargetState) -> bool {
        let hpa = attempt.hpa;
        let is_of_spec = hpa.status.observed_generation.is_some()
            || (self.is_settled && self.observed.0.spec == hpa.spec);
        let from = BuiltInStatus(hpa).scales_down_from();

        is_of_spec && target.view().is_ok_and(|scale| from == Some(scale.spec))
    }

    /// Stores the number of pods that are about to be `added` or removed, if a later process may have to give them back.
    pub(super) async fn announce(&self, attempt: &Attempt<'_>, added: i32) {
        if !self.may_announce {
            return;
        }

        let mut changes = self.changes.clone();
        changes.add(added, attempt.reconciler.now());

        let is_stored = changes.store(&attempt.reconciler.actor, attempt.hpa).await;
        *self.announcement() = if is_stored {
            Announcement::Stored
        } else {
            Announcement::Failed
        };
    }

    pub(crate) fn announcement(&self) -> MutexGuard<'_, Announcement> {
        self.announcement
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether the workload was scaled up to these `replicas` since the last sync, and Flyball has to keep them.
    pub(crate) fn has_grown_to(&self, replicas: i32, hpa: &HorizontalPodAutoscaler) -> bool {
        // The built-in controller keeps its own scale-ups. But after a wake, its next sync can come within seconds.
        let is_kept = self.period >= self.built_in_period
            && hpa.status.desired_replicas == replicas
            && hpa.status.current_replicas < replicas;

        (self.seen.replicas).is_none_or(|before| replicas > before && !is_kept)
    }

    /// The history, with all changes of Flyball, and with what the status and the replica count say about the window.
    pub(super) fn history(&self, attempt: &Attempt<'_>, facts: &Facts<'_>) -> History {
        let mut history = History::clone(&facts.history);
        self.changes.copy_to(&mut history);
        let Ok(scale) = facts.target.view() else {
            return history;
        };

        if let Some(last_sync) = self.end_of_last_status(attempt) {
            let entries = history.recommendations.iter_mut().flatten();
            for entry in entries.filter(|entry| entry.at > self.seen.own_entry) {
                entry.at = entry.at.min(last_sync);
            }
        }

        let status = BuiltInStatus(attempt.hpa);
        let now = attempt.reconciler.now();
        let has_grown = self.has_grown_to(scale.spec, attempt.hpa);
        if has_grown || self.has_gap || (status.is_working() && !status.recommends_fewer()) {
            keep_replicas(&mut history, &attempt.policy, scale.spec, now);
        }

        // The built-in controller's own window settles whatever was rounded up here.
        if !has_grown
            && self.is_scale_down_due(attempt, &facts.target)
            && let Some(entries) = &mut history.recommendations
        {
            // It has nothing above the present recommendation.
            if status.has(Reason::ReadyForNewScale) {
                entries.retain(|entry| entry.at <= self.seen.own_entry);
            }

            // In any case, it allows one pod less. Entries that end within a period are left, so that their pods go in one step.
            let window_start = now.minus(Windows::of_policy(&attempt.policy).down);
            let after = window_start
                .plus(self.built_in_period)
                .max(self.seen.own_entry);
            for entry in entries.iter_mut().filter(|entry| entry.at > after) {
                entry.replicas = entry.replicas.min(scale.spec - 1);
            }
        }
        history
    }

    /// If the status has changed since the last sync, the latest time at which the built-in controller can have read the earlier values.
    fn end_of_last_status(&self, attempt: &Attempt<'_>) -> Option<Instant> {
        let before = &self.seen.hpa.as_ref()?.status;
        let status = &attempt.hpa.status;
        let (observed, since) = &self.observed;
        let changed = if observed.status == *status {
            *since
        } else {
            attempt.reconciler.now()
        };

        // Only a change of the spec causes a sync before the period has ended.
        let is_periodic =
            before != status && before.observed_generation == status.observed_generation;
        is_periodic.then(|| changed.minus(self.built_in_period))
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
