//! Manages the scale-down of one HPA (`--manage-scale-down`): says when a sync may run, and which metrics it reads.
//! The sync itself is that of a twin, with the differences in `sync/reconcile/managed.rs`. `sync/scale_down_memory.rs` has its past.

mod change_store;
mod report;

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda::pauses::KedaPauses;
use flyball_core::message::Reason;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use flyball_hpa::lower;
use flyball_hpa::write_record::Direction;

use super::Assistant;
use crate::cache::hpa_cache::key_of;
use crate::key::ObjectKey;
use crate::schedule::adapter_budget::reads::schedule_adds_pods;
use crate::schedule::lanes::{Unfinished, Yielding};
use crate::sync::built_in_status::{BuiltInStatus, is_per_pod};
use crate::sync::gather::first_failure;
use crate::sync::reconcile::{ManagedSync, OwnReads};
use crate::sync::report::SyncReport;
use crate::sync::scale_down_memory::ScaleDownMemory;
use change_store::ChangeStore;
use report::{ScaleDownObstacle, ScaleDownReporter};

/// After so many failed syncs in a row, while those of the built-in controller work, the HPA counts as not managed.
const FAILURES_MAX: u32 = 3;
/// How long a read that can't gain an early scale-up waits for its adapter.
const SHORT_WAIT: Span = Span::seconds(1);

/// It exists while the HPA has both lines.
pub(super) struct ScaleDownManager {
    shared: Arc<Assistant>,
    key: ObjectKey,
    memory: ScaleDownMemory,
    /// The limit and the replica count at which the built-in controller waits for Flyball, and whether no turn has seen that yet.
    waits_at: Option<(Reason, i32)>,
    is_awaited: bool,
    /// When the last sync began that counts towards the one read in each global period.
    last_read: Instant,
    /// When the last sync that has removed pods ended.
    last_step: Instant,
    failures: u32,
    store: ChangeStore,
    reporter: ScaleDownReporter,
}

impl ScaleDownManager {
    pub(super) fn new(shared: Arc<Assistant>, hpa: &Arc<HorizontalPodAutoscaler>) -> Self {
        let mut manager = Self {
            reporter: ScaleDownReporter::new(shared.clone()),
            store: ChangeStore::new(shared.clone()),
            memory: ScaleDownMemory::new(hpa, shared.built_in.sync_period, shared.now()),
            shared,
            key: key_of(hpa),
            waits_at: None,
            is_awaited: false,
            last_read: Instant::default(),
            last_step: Instant::default(),
            failures: 0,
        };
        manager.observe(hpa);
        manager
    }

    /// Keeps `replicas` for a window from the time `at`, when they were last scaled up, instead of from now.
    pub(super) fn take_over(&mut self, replicas: i32, at: Instant) {
        self.memory.take_over(replicas, at);
    }

    /// Takes a scale-up that Flyball has written in the place of the built-in controller.
    pub(super) fn observe_early_scale_up(&mut self, from: i32, to: i32) {
        (self.memory.changes).add_built_in(from, to, self.shared.now());
    }

    /// Takes the newest version of the HPA. Returns whether a step is due that the built-in controller can't make.
    pub(super) fn observe(&mut self, hpa: &Arc<HorizontalPodAutoscaler>) -> bool {
        self.memory.observe(hpa, self.shared.now());

        let waits_at = if self.delays_scale_up(hpa) {
            Some((Reason::ScaleUpLimit, hpa.status.current_replicas))
        } else {
            let from = BuiltInStatus(hpa).scales_down_from();
            from.map(|replicas| (Reason::ScaleDownLimit, replicas))
        };
        self.is_awaited |= waits_at.is_some() && waits_at != self.waits_at;
        self.waits_at = waits_at;
        self.is_awaited
    }

    /// Syncs the HPA if that is allowed, and reports the result.
    pub(super) async fn turn(
        &mut self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        period: Span,
    ) -> Option<SyncReport> {
        let is_awaited = std::mem::take(&mut self.is_awaited);
        let report = self.choose_sync(hpa, period, is_awaited).await?;

        // If the built-in controller has called too early for a scaling policy, the next read must stay where it is.
        if !is_awaited || report.replicas_after != report.replicas_before {
            self.last_read = self.memory.last_sync();
        }
        if (report.replicas_before.zip(report.replicas_after)).is_some_and(|(from, to)| to < from) {
            self.last_step = self.shared.now();
        }
        Some(report)
    }

    /// Reads the metrics if that is allowed now, and otherwise makes do with the status.
    async fn choose_sync(
        &mut self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        period: Span,
        is_awaited: bool,
    ) -> Option<SyncReport> {
        let pauses = match self.check(hpa) {
            Ok(pauses) => pauses,
            Err(obstacle) => {
                self.memory.timers.clear();
                self.reporter.stopped(hpa, obstacle);
                return None;
            }
        };

        let shared = self.shared.clone();
        let built_in = shared.built_in.sync_period;
        let policy = self.policy(hpa);
        (self.store.restore(hpa, &policy, &mut self.memory.changes)).await;

        // While one metric fails, the others can still need more pods.
        let status = BuiltInStatus(hpa);
        let delays_scale_up = self.delays_scale_up(hpa);
        let may_read = (status.is_working() || delays_scale_up)
            && !shared.has_just_failed(hpa)
            && !shared.hpas.scaled_objects.may_hide_lag(hpa);

        let is_early = period < built_in && !is_awaited;
        let is_paused = shared.reconciler.read_pauses.paused_until_ms(hpa) > shared.now().0;
        if may_read && (is_early || !is_paused) {
            let patience_ms = if is_early { period.0 } else { SHORT_WAIT.0 };
            let managed = self.managed(period, pauses.clone(), OwnReads::All);

            match self.sync(hpa, managed, Some(patience_ms)).await {
                Err(Unfinished::Skipped) => {}
                result => return result.ok(),
            }
        }

        // The status takes the place of the reads. Those that it can't replace are made once in each global period.
        let needs_all = delays_scale_up && may_read;
        let needs_some =
            status.recommends_fewer() && policy.metrics.iter().any(|one| is_per_pod(one));
        let now = shared.now();

        // A read just before a scaling policy allows the next step would put that off for another period.
        let may_step = needs_all || now.since(self.last_step) >= built_in;
        let is_step_due = policy.behavior.as_ref().is_some_and(|behavior| {
            let since_sync = self.memory.last_sync()..now;
            (self.memory.changes).has_period_ended(&behavior.down, built_in, since_sync)
        });
        let is_due = is_awaited
            || (may_step && is_step_due)
            || (may_step && now.since(self.last_read).0 > built_in.0 - period.0 * 9 / 10)
            || schedule_adds_pods(hpa, self.memory.replicas().unwrap_or(0), now, Span(0));
        if (needs_all || needs_some) && !is_due {
            return None;
        }

        let reads = if needs_all {
            OwnReads::All
        } else {
            OwnReads::Needed
        };
        let managed = self.managed(period, pauses, reads);
        self.sync(hpa, managed, None).await.ok()
    }

    /// Does what can wait until a turn has made its scale-up.
    pub(super) async fn end_turn(&mut self, hpa: &HorizontalPodAutoscaler) {
        self.store.correct(hpa, self.memory.changes.lists()).await;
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

    fn managed(&self, period: Span, pauses: KedaPauses, reads: OwnReads) -> ManagedSync {
        ManagedSync {
            period,
            pauses,
            memory: self.memory.clone(),
            reads,
            may_announce: self.store.may_announce(),
        }
    }

    /// With `patience_ms`, the sync yields, and is skipped after that time.
    ///
    /// It is a task of its own, so that a controller that stops waits for its write before it removes the marks on pods.
    async fn sync(
        &mut self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        managed: ManagedSync,
        patience_ms: Option<i64>,
    ) -> Result<SyncReport, Unfinished> {
        let began = self.shared.now();
        let period = managed.period;
        let task = self.shared.tasks.spawn({
            let shared = self.shared.clone();
            let hpa = hpa.clone();
            async move {
                let sync = Box::pin(shared.reconciler.sync_managed(key_of(&hpa), &managed));
                let Some(patience_ms) = patience_ms else {
                    return shared.with_seat(sync).await.ok_or(Unfinished::Stopped);
                };

                let yielding = Yielding::OrSkip { patience_ms };
                let paused_until_ms = shared.reconciler.read_pauses.paused_until_ms(&hpa);
                let turn = shared.take_turn(&hpa, period, yielding, paused_until_ms, sync);
                turn.await
            }
        });
        let report = task.await.unwrap_or(Err(Unfinished::Stopped))?;

        let policy = self.policy(report.managed.hpa.as_ref().unwrap_or(hpa));
        (self.memory).observe_sync(&policy, &report, period, began, self.shared.now());
        self.store
            .observe_sync(&report, self.memory.changes.lists());
        self.report(hpa, &policy, &report);
        Ok(report)
    }

    fn report(&mut self, hpa: &HorizontalPodAutoscaler, policy: &Policy, report: &SyncReport) {
        let error = report.errors.last();
        if BuiltInStatus(hpa).is_working() {
            self.failures = error.map_or(0, |_| self.failures.saturating_add(1));
        }

        let writes = self.shared.reconciler.writes();
        if let Some(backoff) = writes.backoff(&self.key, Direction::Down, self.shared.now()) {
            self.reporter
                .stopped(hpa, ScaleDownObstacle::Undone(backoff));
        } else if let Some(error) = error.filter(|_| self.failures >= FAILURES_MAX) {
            self.reporter
                .stopped(hpa, ScaleDownObstacle::Failing(error));
        } else if let Some(stale) = self.memory.stale_status(policy, self.shared.now()) {
            self.reporter.stopped(hpa, ScaleDownObstacle::Stale(stale));
        } else if let Some(outcome) = &report.outcome {
            let is_exact = first_failure(&report.readings).is_none();
            self.reporter.decided(hpa, outcome, is_exact);
        }
    }

    /// Whether the built-in controller waits for a scale-up policy that doesn't count the pods that Flyball has removed.
    fn delays_scale_up(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        BuiltInStatus(hpa).has(Reason::ScaleUpLimit)
            && self.policy(hpa).behavior.is_some_and(|behavior| {
                self.memory
                    .changes
                    .owed_pods(&behavior.up, self.shared.now())
                    > 0
            })
    }

    fn policy(&self, hpa: &HorizontalPodAutoscaler) -> Policy {
        lower::policy(hpa, &self.shared.built_in.settings)
    }
}

impl Drop for ScaleDownManager {
    fn drop(&mut self) {
        let reconciler = &self.shared.reconciler;

        reconciler.remembered().remove(&self.key);
        reconciler.monitor.scale_downs.set_managed(&self.key, false);
        reconciler.monitor.held_scale_downs.set(&self.key, false);
        reconciler.monitor.forget_desired_replicas(&self.key);
    }
}
