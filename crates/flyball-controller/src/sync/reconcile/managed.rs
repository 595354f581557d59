//! How a sync differs if assist mode manages scale-down. The built-in controller owns the status and scales up for the metrics, so
//! this sync only scales down and applies the options. `assist/scale_down.rs` decides when it runs.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda::pauses::KedaPauses;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_api::selector::Selector;
use flyball_core::condition::Condition;
use flyball_core::failure::ComputeError;
use flyball_core::history::History;
use flyball_core::message::Reason;
use flyball_core::options::{InForce, Pause};
use flyball_core::outcome::Effect;
use flyball_core::policy::{PolicyKind, Rules, ScalingPolicy, SelectPolicy};
use flyball_core::snapshot::Previous;
use flyball_core::time::Span;
use flyball_hpa::assist::scale_down::{enable_scale_down, keep_scale_up, lengthen_short_window};
use flyball_hpa::lower;

use super::attempt::Attempt;
use super::decide::Facts;
use super::{ATTEMPTS, KEEPS_CHANGING, Reconciler};
use crate::cache::hpa_cache::key_of;
use crate::key::ObjectKey;
use crate::sync::gather::{TimedReading, first_failure, unavailable};
use crate::sync::own_changes::{Announcement, OwnChanges, has_long_scale_up_policy};
use crate::sync::report::{Course, SyncReport};

/// What such a sync needs from assist mode.
pub(crate) struct ManagedSync {
    /// The sync periods of Flyball for this HPA, and of the built-in controller.
    pub(crate) period: Span,
    pub(crate) built_in_period: Span,
    pub(crate) pauses: KedaPauses,
    /// The timers of the options, which a twin has in its status.
    pub(crate) timers: Vec<Condition>,
    /// The replica count after the last sync; `None` for the first one.
    pub(crate) last_replicas: Option<i32>,
    /// While this is false, the metrics count as failing. A failed read clears it.
    pub(crate) may_read: AtomicBool,
    /// Without that, there is no reason for a fallback, even if Flyball's own reads fail.
    pub(crate) built_in_fails: bool,
    pub(crate) changes: OwnChanges,
    /// Whether the sync stores its change before it scales, and what became of that.
    pub(crate) may_announce: bool,
    pub(crate) announcement: Mutex<Announcement>,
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
        let mut options = reconciler.managed_options(hpa);
        if !managed.built_in_fails {
            options.values.fallback = None;
        }

        let mut policy = lower::policy(hpa, &reconciler.settings);
        enable_scale_down(&mut policy, ManagedScaleDown::of(&options.values)?);
        lengthen_short_window(&mut policy, managed.period, managed.built_in_period);

        let gives_back = has_long_scale_up_policy(&policy, managed.built_in_period);
        let behavior = policy.behavior.as_mut()?;
        only_give_back(&mut behavior.up);
        if !gives_back {
            behavior.up.select = SelectPolicy::Disabled;
        }

        // That controller reads at other moments, so its window may have a peak that Flyball has missed.
        if !is_built_in_limited(hpa, Reason::ScaleDownLimit) {
            behavior.down.select = SelectPolicy::Disabled;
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

/// Whether a policy has limited the last sync of the built-in controller, for this `reason`.
pub(crate) fn is_built_in_limited(hpa: &HorizontalPodAutoscaler, reason: Reason) -> bool {
    let mut conditions = hpa.status.conditions.iter();
    conditions.any(|one| one.r#type == "ScalingLimited" && one.reason == reason.name())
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

        let read = reconciler.gatherer.readings(hpa, policy, &selector);
        if self.may_read.load(Ordering::Relaxed)
            && let Some(readings) = reconciler.stop.run_until_cancelled(read).await
        {
            let now_ms = reconciler.clock.now_ms();
            reconciler.failed_reads.add_all(hpa, &readings, now_ms);
            self.may_read
                .store(first_failure(&readings).is_none(), Ordering::Relaxed);
            return (Ok(()), readings);
        }

        let why =
            "after a failure, Flyball waits until the built-in controller has read the metrics";
        let unread = policy.metrics.iter().map(|_| unavailable(why));
        (Ok(()), unread.collect())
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

    /// The history, with all changes of Flyball and the scale-up that another client has made since the last sync.
    pub(super) fn history(&self, attempt: &Attempt<'_>, facts: &Facts<'_>) -> History {
        let mut history = History::clone(&facts.history);
        self.changes.copy_to(&mut history);

        if let Ok(scale) = facts.target.view()
            && Some(scale.spec) > self.last_replicas
        {
            keep_scale_up(
                &mut history,
                &attempt.policy,
                scale.spec,
                attempt.reconciler.now(),
            );
        }
        history
    }

    /// Adds KEDA's pauses, and the backoff after a reset, to the autoscaler's own pause.
    pub(super) fn add_pauses(&self, attempt: &Attempt<'_>, options: &mut InForce) {
        let reconciler = attempt.reconciler;
        let backoff = reconciler
            .writes()
            .backoff(&key_of(attempt.hpa), reconciler.now());
        let up = self.pauses.up() || backoff.is_some();
        let down = self.pauses.down() || backoff.is_some();

        if up || down {
            let own = attempt.options.values.pause;
            let up = up || own.is_some_and(|own| own.up);
            let down = down || own.is_some_and(|own| own.down);
            options.pause = Some(Pause::new(up, down, None));
        }
    }
}

/// Whether Flyball carries out this effect. The status and the warnings about metrics come from the built-in controller.
pub(super) fn is_own_effect(effect: &Effect) -> bool {
    matches!(effect, Effect::Emit(event) if matches!(event.reason, Reason::SuccessfulRescale | Reason::FailedRescale))
}
