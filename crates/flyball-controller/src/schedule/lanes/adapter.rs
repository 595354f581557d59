//! The reads that wait for the spare capacity of one adapter, and which of them goes next.
//!
//! **Bound:** one entry for each sync.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::time::UnixMs;

use super::schedule::SyncId;
use crate::schedule::adapter_budget::spare_capacity::{MetricId, Response, SpareCapacity};

/// A read that takes longer leaves its place in the window to others, because one metric can hang while the others work.
const HANGING_MS: i64 = 5_000;

#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_field_names, reason = "the names say the unit")]
struct Waiter {
    /// `None` if its metric has no best time yet.
    last_read_ms: Option<UnixMs>,
    since_ms: UnixMs,
    until_ms: UnixMs,
}

/// A read whose wait has ended.
pub(super) struct Released {
    pub(super) id: SyncId,
    pub(super) waited_ms: i64,
    /// If not, its time is up.
    pub(super) has_room: bool,
}

#[derive(Debug)]
pub(super) struct Adapter {
    pub(super) capacity: SpareCapacity,
    waiting: BTreeMap<SyncId, Waiter>,
    by_last_read: BTreeSet<(Option<UnixMs>, SyncId)>,
    by_deadline: BTreeSet<(UnixMs, SyncId)>,
    /// The reads that use spare capacity, and since when.
    in_progress: BTreeMap<SyncId, UnixMs>,
    /// Whether the last read that had to wait was the first one of its metric.
    was_first_read: bool,
}

impl Adapter {
    pub(super) fn new(global_period_ms: i64) -> Self {
        Self {
            capacity: SpareCapacity::new(global_period_ms),
            waiting: BTreeMap::new(),
            by_last_read: BTreeSet::new(),
            by_deadline: BTreeSet::new(),
            in_progress: BTreeMap::new(),
            was_first_read: false,
        }
    }

    /// Whether a new read needs no wait.
    pub(super) fn is_free(&self, now_ms: UnixMs) -> bool {
        self.waiting.is_empty() && self.has_room(now_ms)
    }

    /// Counts a read as using spare capacity.
    pub(super) fn begin(&mut self, id: SyncId, now_ms: UnixMs) {
        self.in_progress.insert(id, now_ms);
    }

    pub(super) fn wait(&mut self, id: SyncId, metric: MetricId, until_ms: UnixMs, now_ms: UnixMs) {
        let waiter = Waiter {
            last_read_ms: self.capacity.last_read_ms(metric),
            since_ms: now_ms,
            until_ms,
        };

        self.by_last_read.insert((waiter.last_read_ms, id));
        self.by_deadline.insert((until_ms, id));
        self.waiting.insert(id, waiter);
    }

    /// Ends the wait of one read that has room, or whose time is up.
    pub(super) fn release(&mut self, now_ms: UnixMs) -> Option<Released> {
        let &(until_ms, most_urgent) = self.by_deadline.first()?;

        let has_room = self.has_room(now_ms);
        let id = if has_room {
            self.next()?
        } else {
            (now_ms >= until_ms).then_some(most_urgent)?
        };

        let waiter = self.stop_waiting(id)?;
        if has_room {
            self.was_first_read = waiter.last_read_ms.is_none();
            self.begin(id, now_ms);
        }
        Some(Released {
            id,
            waited_ms: now_ms - waiter.since_ms,
            has_room,
        })
    }

    /// When [`Self::release`] may have a read although no response has come; `None` if none waits.
    pub(super) fn next_release_ms(&self, now_ms: UnixMs) -> Option<UnixMs> {
        let &(until_ms, _) = self.by_deadline.first()?;

        let hanging = self.in_progress.values().map(|at_ms| at_ms + HANGING_MS);
        let changes = hanging.chain([self.capacity.paused_until_ms()]);
        changes
            .filter(|at_ms| *at_ms > now_ms)
            .chain([until_ms])
            .min()
    }

    /// The read of a sync has ended.
    pub(super) fn finish(&mut self, id: SyncId, response: Response, now_ms: UnixMs) {
        let in_progress = self.in_progress.len();
        let spare_reads = self.in_progress.remove(&id).map(|_| in_progress);

        self.capacity.observe(response, spare_reads, now_ms);
    }

    /// A sync has ended, or its read was not sent.
    pub(super) fn forget(&mut self, id: SyncId) {
        self.stop_waiting(id);
        self.in_progress.remove(&id);
    }

    /// Ends all waits, and returns the syncs.
    pub(super) fn dismiss_all(&mut self) -> Vec<SyncId> {
        self.by_last_read.clear();
        self.by_deadline.clear();
        std::mem::take(&mut self.waiting).into_keys().collect()
    }

    /// The metric that was not read for longest. Only a second read can show a delay, so first reads take turns with the others.
    fn next(&self) -> Option<SyncId> {
        let mut known = self.by_last_read.range((Some(UnixMs::MIN), 0)..);
        let instead = known.next().filter(|_| self.was_first_read);

        let (_, id) = instead.or_else(|| self.by_last_read.first())?;
        Some(*id)
    }

    fn has_room(&self, now_ms: UnixMs) -> bool {
        let starts = self.in_progress.values();
        let recent = starts.filter(|at_ms| now_ms - **at_ms < HANGING_MS);

        self.capacity.admits(recent.count(), now_ms)
    }

    fn stop_waiting(&mut self, id: SyncId) -> Option<Waiter> {
        let waiter = self.waiting.remove(&id)?;

        self.by_last_read.remove(&(waiter.last_read_ms, id));
        self.by_deadline.remove(&(waiter.until_ms, id));
        Some(waiter)
    }
}
