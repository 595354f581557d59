//! Keeps the history of all HPAs in ConfigMaps, so that windows and rate policies go on after a
//! restart or a change of leader.
//!
//! **Invariant:** what is stored never allows more than the real history does. So a sync waits for
//! a write before it scales, or if its recommendation contradicts what is stored (`record`).
//! Everything else is written now and then. No error here may stop scaling.
//!
//! After a change here, run `cargo xtask conform days`.

mod config_map;
mod format;
mod record;
mod stored;

use std::collections::BTreeMap;
use std::hash::Hasher as _;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_client::api_client::ApiClient;
use flyball_clock::Clock;
use flyball_core::history::History;
use flyball_core::outcome::Action;
use flyball_core::time::{Instant, Span};
use futures::future::join_all;
use siphasher::sip::SipHasher13;
use tokio_util::sync::CancellationToken;

use crate::config::HistoryPlace;
use crate::events::event::{Event, EventType};
use crate::key::ObjectKey;
use crate::schedule::lanes;
use config_map::ConfigMap;
use format::Content;

pub(crate) use record::Latest;
use record::Record;
pub(crate) use stored::StoredHistory;

/// The number of ConfigMaps; one holds only 1 MiB. It is part of the format, and the chart has it, too.
const PARTS: u64 = 16;
/// How often a part with any content is written.
const REFRESH: Duration = Duration::from_secs(30);
/// **Bound:** the least time between two writes of a part. Syncs that wait meanwhile share the next one.
const SPACING: Duration = Duration::from_secs(1);
/// After a failed write, syncs don't wait for another one for this long.
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(10);
/// Older content is not used: another controller may have scaled since.
const AGE_MAX: Span = Span::seconds(600);
/// An HPA whose first sync is later than this after a failed read is new, and has lost nothing.
const FIRST_SYNCS: Span = Span::seconds(60);

/// The history of all HPAs. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Keeper {
    parts: Arc<[Part]>,
}

/// The HPAs of one ConfigMap.
#[derive(Debug)]
struct Part {
    clock: Clock,
    memory: Mutex<Memory>,
    /// Locked during a read or write.
    store: tokio::sync::Mutex<Store>,
}

#[derive(Debug, Default)]
struct Memory {
    /// When the ConfigMap was read, which the first sync of one of its HPAs does.
    read_at: Option<Instant>,
    /// Why its content is not used.
    unusable: Option<String>,
    /// **Bound:** one for each HPA. Those of HPAs that were gone before the start are removed after [`AGE_MAX`].
    records: BTreeMap<String, Record>,
    /// Counts the changes that syncs wait for.
    changes: u64,
}

#[derive(Debug)]
struct Store {
    config_map: ConfigMap,
    /// Whether the ConfigMap is known to say nothing about any HPA.
    is_empty: bool,
    /// The last of [`Memory::changes`] that it has.
    changes: u64,
    /// When the last write ended, and its result.
    last: Option<(Duration, Result<(), String>)>,
}

impl Keeper {
    pub(crate) fn new(place: &HistoryPlace, client: &ApiClient, clock: &Clock) -> Self {
        let part = |number| Part {
            clock: clock.clone(),
            memory: Mutex::default(),
            store: tokio::sync::Mutex::new(Store {
                config_map: ConfigMap::new(client.clone(), clock.clone(), place, number),
                is_empty: true,
                changes: 0,
                last: None,
            }),
        };
        Self {
            parts: (0..PARTS).map(part).collect(),
        }
    }

    /// What earlier leaders have left of an HPA, for its first sync. Without anything, it starts as in Kubernetes.
    pub(crate) async fn restore(
        &self,
        key: &ObjectKey,
        uid: &str,
    ) -> Result<Option<History>, Event> {
        let (part, name) = self.part(key);
        if part.memory().read_at.is_none() {
            lanes::without_seat(part.read()).await;
        }
        let mut memory = part.memory();
        let read_at = memory.read_at.unwrap_or_default();
        if let Some(why) = &memory.unusable
            && part.now() < read_at.plus(FIRST_SYNCS)
        {
            let message = format!("windows and rate policies start anew: {why}");
            return Err(warning("FailedRestoreHistory", message));
        }
        if memory.records.get(&name).is_some_and(|one| !one.is_of(uid)) {
            memory.records.remove(&name);
        }
        let record = memory.records.get(&name);
        Ok(record.and_then(|record| record.restored(read_at)))
    }

    /// Whether the target has other `replicas` than the last leader left. The restored history knows nothing about them.
    fn was_scaled_meanwhile(&self, key: &ObjectKey, replicas: i32) -> bool {
        let (part, name) = self.part(key);
        let memory = part.memory();
        (memory.records.get(&name)).is_some_and(|record| record.was_scaled_meanwhile(replicas))
    }

    /// Gives `history` the scaling actions of earlier leaders in one direction, and removes those
    /// in the other. Returns whether there are any.
    ///
    /// These actions are older than they seem (see `format`). A policy allows more after an action
    /// in the other direction, so such an action must be left out.
    fn inherit(&self, key: &ObjectKey, history: &mut History, action: Action) -> bool {
        let (part, name) = self.part(key);
        let memory = part.memory();
        let known = memory.records.get(&name).zip(memory.read_at);
        known.is_some_and(|(record, read_at)| record.inherit(history, action, read_at))
    }

    /// Notes what a sync has decided, and waits until it is stored if the next leader must know it.
    pub(crate) async fn keep(&self, key: &ObjectKey, latest: Latest<'_>) -> Result<(), Event> {
        let (part, name) = self.part(key);
        let change = {
            let mut memory = part.memory();
            let read_at = memory.read_at.unwrap_or_default();
            let record = memory.records.entry(name).or_default();
            if !record.update(&latest, read_at) {
                return Ok(());
            }
            memory.changes += 1;
            memory.changes
        };
        let stored = lanes::without_seat(part.store_change(change)).await;
        stored.map_err(|why| {
            let message = format!(
                "scaling goes on, but after a change of leader it may be earlier or \
                 faster than it should: {why}"
            );
            warning("FailedStoreHistory", message)
        })
    }

    /// Forgets an HPA that is gone, or is scaled by another controller.
    pub(crate) fn forget(&self, key: &ObjectKey) {
        let (part, name) = self.part(key);
        part.memory().records.remove(&name);
    }

    /// Writes now and then, until `stop`.
    pub(crate) async fn run(self, stop: CancellationToken) {
        let refresh = self.parts.iter().map(async |part| {
            while !stop.is_cancelled() {
                part.clock.sleep(REFRESH).await;
                part.refresh().await;
            }
        });
        tokio::select! {
            biased;
            () = stop.cancelled() => {}
            _ = join_all(refresh) => {}
        }
    }

    /// Writes what is known now. Called after the last sync.
    pub(crate) async fn finish(&self) {
        join_all(self.parts.iter().map(Part::refresh)).await;
    }

    /// The part that has an HPA, and its name there.
    fn part(&self, key: &ObjectKey) -> (&Part, String) {
        let name = key.to_string();
        // Not the standard library's default hasher, which may change with any release of Rust.
        let mut hasher = SipHasher13::new();
        hasher.write(name.as_bytes());
        (&self.parts[(hasher.finish() % PARTS) as usize], name)
    }
}

impl Part {
    /// Reads the ConfigMap, unless another sync has.
    async fn read(&self) {
        let mut store = self.store.lock().await;
        if self.memory().read_at.is_some() {
            return;
        }

        let text = store.config_map.read().await;
        let now = self.now();
        let content = text.and_then(|text| {
            Content::parse(&text, now).map_err(|why| format!("{} {why}", store.config_map))
        });

        let mut memory = self.memory();
        memory.read_at = Some(now);
        match content {
            Ok(content) => {
                store.is_empty = content.autoscalers.is_empty();
                let entries = content.autoscalers.into_iter();
                let records = entries.map(|(name, entry)| (name, Record::of(entry, now)));
                memory.records = records.collect();
            }
            Err(why) => {
                tracing::warn!("The history is not restored: {why}");
                store.is_empty = false;
                memory.unusable = Some(why);
            }
        }
    }

    /// Returns when the ConfigMap has a change, or can't get it.
    async fn store_change(&self, change: u64) -> Result<(), String> {
        let mut store = self.store.lock().await;
        if store.changes >= change {
            return Ok(());
        }
        if let Some((at, Err(why))) = &store.last
            && self.clock.elapsed() < *at + PAUSE_AFTER_FAILURE
        {
            return Err(why.clone());
        }
        self.write(&mut store).await
    }

    async fn refresh(&self) {
        let mut store = self.store.lock().await;
        let is_empty = {
            let mut memory = self.memory();
            let now = self.now();
            let Some(read_at) = memory.read_at else {
                return;
            };
            if now > read_at.plus(AGE_MAX) {
                memory.records.retain(|_, record| record.is_synced());
            }
            memory.records.values_mut().for_each(Record::renew);
            memory.records.values().all(|one| one.entry(now).is_none())
        };
        if !(is_empty && store.is_empty) {
            // It is logged, and the next sync that needs a write reports its own error.
            let _ = self.write(&mut store).await;
        }
    }

    async fn write(&self, store: &mut Store) -> Result<(), String> {
        if let Some((at, _)) = store.last {
            let wait = (at + SPACING).saturating_sub(self.clock.elapsed());
            self.clock.sleep(wait).await;
        }

        let (content, changes) = {
            let memory = self.memory();
            let now = self.now();
            let records = memory.records.iter();
            let entries = records.filter_map(|(name, one)| Some((name.clone(), one.entry(now)?)));
            (Content::new(entries.collect(), now), memory.changes)
        };

        // A write without a response may have been executed.
        store.is_empty = false;
        let written = store.config_map.write(&content.text()).await;
        for (name, record) in &mut self.memory().records {
            record.was_written(content.autoscalers.get(name), written.is_ok());
        }

        match &written {
            Ok(()) => {
                store.is_empty = content.autoscalers.is_empty();
                store.changes = changes;
            }
            Err(why) => tracing::warn!("The history is not stored: {why}"),
        }
        store.last = Some((self.clock.elapsed(), written.clone()));
        written
    }

    fn now(&self) -> Instant {
        Instant(self.clock.now_ms())
    }

    fn memory(&self) -> MutexGuard<'_, Memory> {
        self.memory.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn warning(reason: &str, message: String) -> Event {
    Event {
        event_type: EventType::Warning,
        reason: reason.to_owned(),
        message,
    }
}
