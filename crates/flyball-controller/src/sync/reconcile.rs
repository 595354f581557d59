//! The reconciler, which owns all parts that a sync uses. It checks whether an autoscaler can be
//! synced, and starts again if a decision is outdated. `attempt` has the order of the steps.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (reconcileKey, reconcileAutoscaler), v1.37.2.

mod attempt;
mod decide;
mod finish;
mod managed;
mod options;
mod preconditions;
mod read;
mod readings;
mod resets;
mod trial;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::gates::{Gate, Gates};
use flyball_clock::Clock;
use flyball_core::outcome::Action;
use flyball_core::policy::Settings;
use flyball_core::time::Instant;
use flyball_hpa::kind::{Kind, kind_of};
use futures::future::{OptionFuture, join};
use tokio_util::sync::CancellationToken;

use crate::cache::consistency::StaleCache;
use crate::cache::hpa_cache::{HpaCache, HpaHandler, Records};
use crate::config::{Config, Detail, Mode, Ownership};
use crate::events::event::{Event, EventType};
use crate::events::reminders::Reminders;
use crate::key::ObjectKey;
use crate::schedule::adapter_budget::read_pauses::ReadPauses;
use crate::schedule::workqueue::Next;
use crate::sync::act::Actor;
use crate::sync::gather::Gatherer;
use crate::sync::history::Keeper;
use crate::sync::idle::Marker;
use crate::sync::other_controller::{ForeignStatus, foreign_status, still_written};
use crate::sync::remembered::Remembered;
use crate::sync::report::{Course, Observer, SyncReport};
use crate::telemetry::monitor::Monitor;
use attempt::Attempt;
pub(crate) use managed::{ManagedSync, OwnReads};
use preconditions::Outdated;

/// **Bound:** how often one sync begins if its HPA or the replica count changes each time.
const ATTEMPTS: u32 = 4;
const KEEPS_CHANGING: &str =
    "the autoscaler or the replica count keeps changing; the next sync decides again";

/// Everything that a sync uses.
pub struct Reconciler {
    /// The HPAs.
    pub(crate) cache: HpaCache,
    /// Selectors and status writes.
    pub(crate) records: Records,
    /// Reads scales, pods and metrics.
    pub(crate) gatherer: Gatherer,
    /// Writes scales, statuses and events.
    pub(crate) actor: Actor,
    /// The kinds that are synced.
    pub(crate) kinds: BTreeSet<Kind>,
    /// The settings that decisions read.
    pub(crate) settings: Settings,
    /// What to do if another controller owns the status of an HPA.
    pub(crate) ownership: Ownership,
    /// How much a report contains.
    pub(crate) detail: Detail,
    /// Whether an event explains each new decision.
    pub(crate) explain_events: bool,
    /// For `StaleControllerConsistencyHPA`, which switches the stale-cache check on, and
    /// `HPAConfigurableSyncPeriod`.
    pub(crate) gates: Gates,
    /// The controller's metrics.
    pub(crate) monitor: Monitor,
    /// The clock.
    pub(crate) clock: Clock,
    /// Receives the reports.
    pub(crate) observer: Arc<dyn Observer>,
    /// What earlier syncs have left. **Bound:** one entry for each HPA; the first sync that finds
    /// the HPA gone removes it.
    pub(crate) remembered: Mutex<BTreeMap<ObjectKey, Remembered>>,
    /// The autoscalers whose extra reads are paused.
    pub(crate) read_pauses: ReadPauses,
    /// Limits how often a warning about annotations is repeated.
    pub(crate) reminders: Reminders,
    /// Finds busy pods and marks idle ones before a scale-down; `None` in a shadow.
    pub(crate) marker: Option<Marker>,
    /// Stores the history for the next leader; `None` without `--keep-history`.
    pub(crate) keeper: Option<Keeper>,
    /// Cancelled when the controller stops.
    pub(crate) stop: CancellationToken,
}

impl Reconciler {
    /// A reconciler for the HPAs in the cache of `handler`. It marks no pods and stores no history.
    pub fn new(
        config: &Config,
        handler: &HpaHandler,
        gatherer: Gatherer,
        actor: Actor,
        observer: Arc<dyn Observer>,
    ) -> Self {
        Self {
            cache: handler.cache.clone(),
            records: handler.records.clone(),
            monitor: handler.monitor.clone(),
            clock: gatherer.clock.clone(),
            gatherer,
            actor,
            kinds: config.kinds.clone(),
            settings: config.settings(),
            ownership: config.ownership,
            detail: config.detail,
            explain_events: config.explain_events,
            gates: config.gates,
            observer,
            remembered: Mutex::default(),
            read_pauses: ReadPauses::new(config.sync_period),
            reminders: Reminders::default(),
            marker: None,
            keeper: None,
            stop: CancellationToken::new(),
        }
    }

    /// Runs one sync and reports it; returns whether to schedule another one.
    pub async fn sync(&self, key: &ObjectKey) -> Next {
        let mut report = SyncReport::new(key.clone(), self.clock.now_ms(), Course::Stale);
        if let Err(stale) = self.check_cache(key) {
            self.monitor.observe_stale_skip();
            report.errors.push(stale.to_string());
            self.publish(report);
            return Next::AfterInterval;
        }

        let mut newer = None;
        for _ in 0..ATTEMPTS {
            match self.attempt(newer.take(), &mut report).await {
                Ok(next) => {
                    self.publish(report);
                    return next;
                }
                Err(_) if self.stop.is_cancelled() => break,
                Err(outdated) => newer = outdated.newer,
            }
        }

        if !self.stop.is_cancelled() {
            report.errors.push(KEEPS_CHANGING.to_owned());
        }
        self.publish(report);
        Next::AfterInterval
    }

    /// Reports a sync that a shadow has skipped to spare its adapter. That is intended, so the HPA doesn't count as stuck.
    pub(crate) fn report_skipped(&self, key: &ObjectKey) {
        self.monitor.observe_finished(key);
        self.publish(SyncReport::new(
            key.clone(),
            self.clock.now_ms(),
            Course::Stale,
        ));
    }

    /// Syncs the HPA of `report`. `newer` is a version that the cache doesn't have yet.
    async fn attempt(
        &self,
        newer: Option<Arc<HorizontalPodAutoscaler>>,
        report: &mut SyncReport,
    ) -> Result<Next, Outdated> {
        let Some(cached) = self.cache.get(&report.hpa) else {
            let key = &report.hpa;
            tracing::info!(hpa = %key, "Horizontal Pod Autoscaler has been deleted");
            self.forget_deleted(key);
            report.course = Course::Gone;
            return Ok(Next::Nothing);
        };

        let hpa = newer.as_ref().unwrap_or(&cached);
        if let Some(foreign) = self.foreign(hpa) {
            report.errors.push(foreign.to_string());
            if let Some(event) = foreign.event() {
                self.actor.emit(hpa, event, report);
            }
            // The other controller scales the target, which makes our history useless.
            self.forget(&report.hpa);
            report.course = Course::Foreign;
            return Ok(Next::AfterInterval);
        }

        if self.actor.mode == Mode::Shadow && self.cache.scaled_objects.may_hide_lag(hpa) {
            self.log_unread(hpa, &report.hpa);
            report.course = Course::Foreign;
            return Ok(Next::AfterInterval);
        }

        let attempt = Attempt::begin(self, hpa, &cached, report).await?;
        attempt.run(report).await?;
        report.course = Course::Reconciled;
        Ok(Next::AfterInterval)
    }

    /// Says why a shadow doesn't read the metrics of an HPA. A shadow sends no events.
    fn log_unread(&self, hpa: &HorizontalPodAutoscaler, key: &ObjectKey) {
        let warning = Event {
            event_type: EventType::Warning,
            reason: "NotCompared".to_owned(),
            message: "a shadow's reads would hide the lag of a Kafka trigger with \
                excludePersistentLag; to compare this autoscaler, set useCachedMetrics on \
                such triggers, and let the shadow list ScaledObjects"
                .to_owned(),
        };

        for due in self
            .reminders
            .due(&hpa.metadata, vec![warning], self.clock.now_ms())
        {
            tracing::warn!(hpa = %key, reason = due.reason, "{}", due.message);
        }
    }

    /// Drops what earlier syncs of an HPA have left.
    pub(crate) fn forget(&self, key: &ObjectKey) {
        self.writes().forget(key);
        self.remembered().remove(key);
        self.monitor.held_scale_downs.set(key, false);
        if let Some(keeper) = &self.keeper {
            keeper.forget(key);
        }
    }

    /// Frees all that is kept about an HPA that no longer exists.
    fn forget_deleted(&self, key: &ObjectKey) {
        self.records.consistency().clear_any(key);
        self.forget(key);
        self.actor.pace.forget(key);
        self.actor.recorder.forget(key);

        // A twin and a native HPA with the same name share a series.
        let exists_as = |&kind| {
            self.cache
                .get(&ObjectKey {
                    kind,
                    ..key.clone()
                })
                .is_some()
        };
        if !self.kinds.iter().any(exists_as) {
            self.monitor.forget_desired_replicas(key);
        }
    }

    /// Stores the history and removes the marks on pods. Called after the last sync.
    pub(crate) async fn shut_down(&self) {
        let history = self.keeper.as_ref().map(Keeper::finish);
        let marks = self
            .marker
            .as_ref()
            .map(|marker| marker.finish(&self.gatherer));
        join(OptionFuture::from(history), OptionFuture::from(marks)).await;
    }

    /// The HPAs that this controller acts on.
    pub(crate) fn served(&self) -> Vec<Arc<HorizontalPodAutoscaler>> {
        let all = self.kinds.iter().flat_map(|kind| self.cache.all(*kind));
        all.filter(|hpa| self.serves(hpa)).collect()
    }

    fn serves(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        self.kinds.contains(&kind_of(hpa)) && self.foreign(hpa).is_none()
    }

    /// The other controller that owns the status, if the HPA has to be left alone. A shadow writes
    /// nothing, and a twin has no other controller.
    fn foreign(&self, hpa: &HorizontalPodAutoscaler) -> Option<ForeignStatus> {
        if !self.actor.mode.acts() || kind_of(hpa) != Kind::Native {
            return None;
        }
        match self.ownership {
            Ownership::Respect => foreign_status(&hpa.metadata),
            Ownership::TakeOver => still_written(&hpa.metadata, &self.clock),
        }
    }

    fn check_cache(&self, key: &ObjectKey) -> Result<(), StaleCache> {
        if !self.gates.enabled(Gate::StaleCacheCheck) {
            return Ok(());
        }
        let read = self.cache.version_in(key.kind, &key.namespace);
        self.records.consistency().check(key, &read)
    }

    fn publish(&self, report: SyncReport) {
        for error in &report.errors {
            tracing::error!(hpa = %report.hpa, error);
        }
        log_decision(&report);
        self.observer.synced(report);
    }

    fn now(&self) -> Instant {
        Instant(self.clock.now_ms())
    }

    /// Locks what earlier syncs have left.
    pub fn remembered(&self) -> MutexGuard<'_, BTreeMap<ObjectKey, Remembered>> {
        self.remembered
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

/// Logs the decision with upstream's messages.
fn log_decision(report: &SyncReport) {
    let Some(outcome) = &report.outcome else {
        return;
    };
    let hpa = &report.hpa;
    let desired = outcome.status.desired;
    if let Some((proposed, metric)) = report.proposal() {
        tracing::debug!(%hpa, proposed, metric, "Proposing desired replicas");
    }
    match outcome.action {
        Action::None => tracing::debug!(%hpa, desired, "Decided not to scale"),
        Action::ScaleUp | Action::ScaleDown => {
            tracing::info!(%hpa, current = outcome.status.current, desired, "Successfully rescaled");
        }
    }
}
