//! Single syncs, for callers that have their own queue and watches.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_clock::Clock;
use flyball_core::policy::Settings;
use tokio_util::sync::CancellationToken;

use crate::cache::hpa_cache::{HpaCache, Records};
use crate::config::{Detail, Kind, Ownership};
use crate::events::reminders::Reminders;
use crate::gates::Gates;
use crate::internal;
use crate::key::ObjectKey;
use crate::schedule::workqueue::Next;
use crate::sync::act::Actor;
use crate::sync::failed_reads::FailedReads;
use crate::sync::gather::Gatherer;
use crate::sync::remembered::Remembered;
use crate::sync::report::Observer;
use crate::telemetry::monitor::Monitor;

/// Everything that a sync uses.
pub struct Reconciler {
    /// The HPAs.
    pub cache: HpaCache,
    /// Selectors and status writes.
    pub records: Records,
    /// Reads scales, pods and metrics.
    pub gatherer: Gatherer,
    /// Writes scales, statuses and events.
    pub actor: Actor,
    /// The kinds that are synced.
    pub kinds: BTreeSet<Kind>,
    /// The settings that decisions read.
    pub settings: Settings,
    /// What to do if another controller owns the status of an HPA.
    pub ownership: Ownership,
    /// How much a report contains.
    pub detail: Detail,
    /// Whether an event explains each new decision.
    pub explain_events: bool,
    /// For `StaleControllerConsistencyHPA`, which switches the stale-cache check on, and
    /// `HPAConfigurableSyncPeriod`.
    pub gates: Gates,
    /// The controller's metrics.
    pub monitor: Monitor,
    /// The clock.
    pub clock: Clock,
    /// Receives the reports.
    pub observer: Arc<dyn Observer>,
    /// What earlier syncs have left. **Bound:** one entry for each HPA; the first sync that finds
    /// the HPA gone removes it.
    pub remembered: Mutex<BTreeMap<ObjectKey, Remembered>>,
}

impl Reconciler {
    /// Runs one sync and reports it; returns whether to schedule another one.
    ///
    /// It marks no idle pods and stores no history, and each call repeats the warnings about
    /// annotations.
    pub async fn sync(&self, key: &ObjectKey) -> Next {
        let sync = SingleSync {
            owner: self,
            key,
            reconciler: self.internal_for(key),
        };
        sync.reconciler.sync(key).await
    }

    /// The controller's own reconciler with these parts, and with what is remembered of one HPA.
    fn internal_for(&self, key: &ObjectKey) -> internal::Reconciler {
        let remembered = self.remembered().get(key).cloned();
        let entry = remembered.map(|remembered| (key.clone(), remembered));

        internal::Reconciler {
            cache: self.cache.clone(),
            records: self.records.clone(),
            gatherer: self.gatherer.clone(),
            actor: self.actor.clone(),
            kinds: self.kinds.clone(),
            settings: self.settings.clone(),
            monitor: self.monitor.clone(),
            clock: self.clock.clone(),
            observer: self.observer.clone(),
            ownership: self.ownership,
            detail: self.detail,
            explain_events: self.explain_events,
            gates: self.gates,
            remembered: Mutex::new(entry.into_iter().collect()),
            failed_reads: FailedReads::new(Duration::ZERO),
            reminders: Reminders::default(),
            marker: None,
            keeper: None,
            stop: CancellationToken::new(),
        }
    }

    fn remembered(&self) -> MutexGuard<'_, BTreeMap<ObjectKey, Remembered>> {
        self.remembered
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

/// Hands what a sync has remembered back to its owner, even if the caller cancels the sync.
struct SingleSync<'a> {
    owner: &'a Reconciler,
    key: &'a ObjectKey,
    reconciler: internal::Reconciler,
}

impl Drop for SingleSync<'_> {
    fn drop(&mut self) {
        let mut all = self.owner.remembered();
        match self.reconciler.remembered().remove_entry(self.key) {
            Some((key, remembered)) => all.insert(key, remembered),
            None => all.remove(self.key),
        };
    }
}
