//! Manages the scale-down of one HPA (`--manage-scale-down`): says whether a sync may run, and keeps what the next one needs.
//! The sync itself is that of a twin, with the differences in `sync/reconcile/managed.rs`.

mod change_store;
mod report;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda::pauses::KedaPauses;
use flyball_api::time::UnixMs;
use flyball_core::condition::Condition;
use flyball_core::history::History;
use flyball_core::message::Reason;
use flyball_core::options::is_memory;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};

use super::Assistant;
use super::backoff::is_working;
use crate::key::ObjectKey;
use crate::schedule::lanes::{Unfinished, Yielding};
use crate::sync::adapter_reads::schedule_adds_pods;
use crate::sync::own_changes::Announcement;
use crate::sync::reconcile::{ManagedSync, is_built_in_limited};
use crate::sync::remembered::Remembered;
use crate::sync::report::SyncReport;
use change_store::ChangeStore;
use report::{ScaleDownObstacle, ScaleDownReporter};

/// After so many failed syncs in a row, while those of the built-in controller work, the HPA counts as not managed.
const FAILURES_MAX: u32 = 3;

/// It exists while the HPA has both lines.
pub(super) struct ScaleDownManager {
    shared: Arc<Assistant>,
    key: ObjectKey,
    timers: Vec<Condition>,
    last_replicas: Option<i32>,
    /// When the last sync that was not skipped has ended, or when this began.
    last_sync: Instant,
    /// The same for the syncs that have tried to read the metrics.
    last_read: Instant,
    failures: u32,
    last_error: String,
    store: ChangeStore,
    reporter: ScaleDownReporter,
}

impl ScaleDownManager {
    pub(super) fn new(shared: Arc<Assistant>, key: ObjectKey) -> Self {
        Self {
            reporter: ScaleDownReporter::new(shared.clone()),
            store: ChangeStore::new(shared.clone()),
            last_sync: shared.now(),
            last_read: shared.now(),
            shared,
            key,
            timers: Vec::new(),
            last_replicas: None,
            failures: 0,
            last_error: String::new(),
        }
    }

    /// Begins with the recommendations for a workload with these `replicas`, instead of waiting for a whole new window.
    pub(super) fn take_over(&mut self, history: History, replicas: i32) {
        let remembered = Remembered {
            history,
            last: None,
        };
        self.shared
            .reconciler
            .remembered()
            .insert(self.key.clone(), remembered);
        self.last_replicas = Some(replicas);
    }

    /// Syncs the HPA if that is allowed, and reports the result. Returns the sync if its metrics can be used for a scale-up.
    pub(super) async fn turn(
        &mut self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        policy: &Policy,
        period: Span,
    ) -> Option<SyncReport> {
        let pauses = match self.check(hpa) {
            Ok(pauses) => pauses,
            Err(obstacle) => {
                // The window has a gap, so the next scale-down waits for a whole new one.
                self.last_replicas = None;
                self.timers.clear();
                self.reporter.stopped(hpa, obstacle);
                return None;
            }
        };

        let shared = self.shared.clone();
        self.store.restore(hpa, policy).await;

        // While one metric fails, the others can still need more pods.
        let may_read = !shared.has_just_failed(hpa)
            && (is_working(&hpa.status) || self.delays_scale_up(hpa, policy));

        let managed = Arc::new(ManagedSync {
            period,
            built_in_period: shared.built_in.sync_period,
            pauses,
            timers: self.timers.clone(),
            last_replicas: self.last_replicas,
            may_read: may_read.into(),
            built_in_fails: !is_working(&hpa.status),
            changes: self.store.changes().clone(),
            may_announce: self.store.may_announce(),
            announcement: Announcement::NotMade.into(),
        });

        // Schedules and fallbacks go on while nothing is read. Pods that have to return don't wait for a pause either.
        let paused_until_ms = if may_read && !self.delays_scale_up(hpa, policy) {
            shared.reconciler.failed_reads.paused_until_ms(hpa)
        } else {
            0
        };
        let yielding = self.yielding(hpa, policy, period);
        let sync = self.sync(hpa.clone(), yielding, paused_until_ms, managed.clone());
        let report = match sync.await {
            Ok(report) => report,
            Err(Unfinished::Skipped) => {
                self.skip(hpa);
                return None;
            }
            Err(Unfinished::Stopped) => return None,
        };
        self.last_sync = shared.now();

        let counts = report.replicas_before.zip(report.replicas_after);
        let added = counts.map_or(0, |(from, to)| to - from);
        self.store.record(added, *managed.announcement());

        if let Some(outcome) = &report.outcome {
            self.timers.clone_from(&outcome.status.conditions);
            self.timers.retain(is_memory);
            self.last_replicas = report.replicas_after.or(self.last_replicas);
        }

        if may_read {
            self.last_read = self.last_sync;
            self.count_failure(report.errors.last());
        }
        if let Some(backoff) = shared.reconciler.writes().backoff(&self.key, shared.now()) {
            self.reporter
                .stopped(hpa, ScaleDownObstacle::Undone(backoff));
        } else if self.failures >= FAILURES_MAX {
            self.reporter
                .stopped(hpa, ScaleDownObstacle::Failing(&self.last_error));
        } else {
            self.reporter.decided(hpa, report.outcome.as_ref()?);
        }
        managed.may_read.load(Ordering::Relaxed).then_some(report)
    }

    /// Does what can wait until a turn has made its scale-up.
    pub(super) async fn end_turn(&mut self, hpa: &HorizontalPodAutoscaler) {
        self.store.correct(hpa).await;
    }

    /// Returns KEDA's pauses, or why there must be no sync.
    fn check<'h>(
        &self,
        hpa: &'h HorizontalPodAutoscaler,
    ) -> Result<KedaPauses, ScaleDownObstacle<'h>> {
        let scaled_objects = &self.shared.hpas.scaled_objects;
        let pauses = scaled_objects
            .pauses(hpa)
            .ok_or(ScaleDownObstacle::UnknownScaledObject)?;

        if pauses.up() && pauses.down() {
            return Err(ScaleDownObstacle::Paused);
        }
        if scaled_objects.may_hide_lag(hpa) {
            return Err(ScaleDownObstacle::ReadsHideLag);
        }
        if hpa.status.conditions.is_empty() {
            return Err(ScaleDownObstacle::NeverSynced);
        }

        // Schedules and fallbacks go on while a metric fails, but not if another HPA may own the pods.
        let mut conditions = hpa.status.conditions.iter();
        match conditions.find(|one| {
            ["AmbiguousSelector", "InvalidSelector", "FailedGetScale"]
                .contains(&one.reason.as_str())
        }) {
            Some(condition) => Err(ScaleDownObstacle::BuiltInFails(&condition.message)),
            None => Ok(pauses),
        }
    }

    /// The sync is a task of its own, so that a controller that stops waits for its write before it removes the marks on pods.
    async fn sync(
        &self,
        hpa: Arc<HorizontalPodAutoscaler>,
        yielding: Yielding,
        paused_until_ms: UnixMs,
        managed: Arc<ManagedSync>,
    ) -> Result<SyncReport, Unfinished> {
        let shared = self.shared.clone();
        let key = self.key.clone();
        let task = self.shared.tasks.spawn(async move {
            let sync = Box::pin(shared.reconciler.sync_managed(key, &managed));
            shared
                .take_turn(&hpa, managed.period, yielding, paused_until_ms, sync)
                .await
        });

        task.await.unwrap_or(Err(Unfinished::Stopped))
    }

    /// The built-in controller can't scale down or give pods back, so the reads for that take place in each of its periods.
    fn yielding(&self, hpa: &HorizontalPodAutoscaler, policy: &Policy, period: Span) -> Yielding {
        let now = self.shared.now();
        let replicas = self.last_replicas.unwrap_or(hpa.status.desired_replicas);
        let built_in = self.shared.built_in.sync_period;
        if schedule_adds_pods(hpa, replicas, now, built_in) {
            return Yielding::Never;
        }

        if is_built_in_limited(hpa, Reason::ScaleDownLimit) || self.delays_scale_up(hpa, policy) {
            Yielding::Until(self.last_read.plus(built_in).0)
        } else {
            Yielding::OrSkip {
                patience_ms: period.0,
            }
        }
    }

    /// The adapter had no capacity for this turn, or its reads are paused.
    fn skip(&mut self, hpa: &HorizontalPodAutoscaler) {
        if self.shared.now().since(self.last_sync) <= self.shared.built_in.sync_period {
            return;
        }

        // The built-in controller may have seen a peak meanwhile, so the next scale-down waits for a whole new window.
        self.last_replicas = None;

        let paused_until_ms = self.shared.reconciler.failed_reads.paused_until_ms(hpa);
        let obstacle = if paused_until_ms > self.shared.now().0 {
            ScaleDownObstacle::ReadsHaveFailed
        } else {
            ScaleDownObstacle::AdapterIsBusy
        };
        self.reporter.stopped(hpa, obstacle);
    }

    /// Whether the built-in controller waits for a scale-up policy that doesn't count the pods that Flyball has removed.
    fn delays_scale_up(&self, hpa: &HorizontalPodAutoscaler, policy: &Policy) -> bool {
        let Some(behavior) = &policy.behavior else {
            return false;
        };
        let period_start = self.shared.now().minus(behavior.up.longest_period());

        is_built_in_limited(hpa, Reason::ScaleUpLimit)
            && self.store.changes().has_removed_since(period_start)
    }

    fn count_failure(&mut self, error: Option<&String>) {
        if let Some(error) = error {
            self.failures = self.failures.saturating_add(1);
            self.last_error.clone_from(error);
        } else {
            self.failures = 0;
        }
    }
}

impl Drop for ScaleDownManager {
    fn drop(&mut self) {
        let reconciler = &self.shared.reconciler;

        reconciler.remembered().remove(&self.key);
        reconciler.monitor.scale_downs.set_managed(&self.key, false);
        reconciler.monitor.forget_desired_replicas(&self.key);
    }
}
