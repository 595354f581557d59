//! The syncs that wait for a seat: one queue for each lane, and the lanes of each backend in the order of their first syncs.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::time::UnixMs;

use super::schedule::SyncId;
use super::{Backend, Lane};

/// The lowest goes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Position {
    /// From when the sync's wait counts.
    pub(super) since_ms: UnixMs,
    /// Unique and rising.
    pub(super) number: u64,
}

/// Syncs by their position.
type Queue = BTreeMap<Position, SyncId>;

/// **Invariant:** no queue and no backend is empty.
#[derive(Debug, Default)]
pub(super) struct Line {
    without_request: Queue,
    lanes: BTreeMap<Arc<Lane>, Queue>,
    /// The first sync of each lane, by its position.
    heads: BTreeMap<Backend, BTreeMap<Position, (SyncId, Arc<Lane>)>>,
}

impl Line {
    pub(super) fn is_empty(&self) -> bool {
        self.without_request.is_empty() && self.lanes.is_empty()
    }

    pub(super) fn insert(&mut self, lane: Option<&Arc<Lane>>, order: Position, id: SyncId) {
        self.change(lane, |queue| queue.insert(order, id));
    }

    pub(super) fn remove(&mut self, lane: Option<&Arc<Lane>>, order: Position) {
        if lane.is_none_or(|lane| self.lanes.contains_key(lane)) {
            self.change(lane, |queue| queue.remove(&order));
        }
    }

    /// Removes all syncs of a lane, and returns them.
    pub(super) fn take(&mut self, lane: &Arc<Lane>) -> impl Iterator<Item = SyncId> + use<> {
        self.change(Some(lane), std::mem::take).into_values()
    }

    /// The position of the first sync that has no request, and that sync.
    pub(super) fn first_without_request(&self) -> Option<(Position, SyncId)> {
        let (order, id) = self.without_request.first_key_value()?;
        Some((*order, *id))
    }

    pub(super) fn backends(&self) -> impl Iterator<Item = &Backend> {
        self.heads.keys()
    }

    /// The position of the first sync of each lane of a backend, that sync, and the lane. The oldest is first.
    pub(super) fn heads(
        &self,
        backend: &Backend,
    ) -> impl Iterator<Item = (Position, SyncId, &Arc<Lane>)> + use<'_> {
        let heads = self.heads.get(backend).into_iter().flatten();
        heads.map(|(order, (id, lane))| (*order, *id, lane))
    }

    fn change<T>(&mut self, lane: Option<&Arc<Lane>>, change: impl FnOnce(&mut Queue) -> T) -> T {
        let Some(lane) = lane else {
            return change(&mut self.without_request);
        };
        let queue = self.lanes.entry(lane.clone()).or_default();
        let heads = self.heads.entry(lane.backend.clone()).or_default();

        if let Some((order, _)) = queue.first_key_value() {
            heads.remove(order);
        }
        let result = change(queue);

        if let Some((order, id)) = queue.first_key_value() {
            heads.insert(*order, (*id, lane.clone()));
        } else {
            self.lanes.remove(lane);
        }
        if heads.is_empty() {
            self.heads.remove(&lane.backend);
        }
        result
    }
}
