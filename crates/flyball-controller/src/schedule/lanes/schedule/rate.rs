//! The rate limit of each backend, and the syncs that wait for it.

use flyball_api::time::UnixMs;
use flyball_client::token_bucket::TokenBucket;

use super::super::place::Place;
use super::super::record::Whole;
use super::{BackendState, Schedule, SyncId};
use crate::schedule::overdue::{Due, Overdue};
use crate::schedule::waits::Waits;

/// A backend that has not been used for this time is forgotten.
const FORGET_MS: i64 = 600_000;

impl Schedule {
    /// Uses the rate limit for the request of a sync. Returns whether the sync has to wait for it.
    pub(super) fn throttle(&mut self, id: SyncId, due: Due, now_ms: UnixMs) -> bool {
        let Some(lane) = self.syncs.get(&id).and_then(|sync| sync.lane.as_ref()) else {
            return false;
        };
        if !self.backends.contains_key(&lane.backend) {
            self.backends.retain(|_, served| {
                now_ms - served.asked_ms < FORGET_MS || !served.throttled.is_empty()
            });
        }

        let (_, rate) = self.rates.of(&lane.backend);
        let served = self
            .backends
            .entry(lane.backend.clone())
            .or_insert_with(|| BackendState {
                bucket: TokenBucket::new(rate.per_second, rate.burst.max(1), now_ms),
                throttled: Overdue::new(self.global_period_ms),
                whole: Whole::default(),
                asked_ms: now_ms,
                last_response: None,
            });
        served.asked_ms = now_ms;

        let has_no_limit = rate.per_second <= 0.0;
        if has_no_limit || served.throttled.is_empty() && served.bucket.try_take(now_ms) {
            return false;
        }

        served.throttled.push((id, now_ms), due);
        self.seated.remove(&id);
        self.put(id, Place::InLine);
        true
    }

    /// Lets as many syncs continue as the rate limits allow now.
    pub(super) fn release(&mut self, now_ms: UnixMs) {
        let mut released = Vec::new();
        for (backend, served) in &mut self.backends {
            let (limit, _) = self.rates.of(backend);
            while !served.throttled.is_empty() && (self.closed || served.bucket.try_take(now_ms)) {
                released.extend(served.throttled.pop(now_ms).map(|sync| (sync, limit)));
            }
        }
        for ((id, since_ms), limit) in released {
            if let Some(sync) = self.syncs.get_mut(&id) {
                sync.waits.add(limit, now_ms - since_ms);
            }
            if self.closed {
                self.put(id, Place::Abandoned);
            } else {
                self.stand_in_line(id);
            }
        }
    }

    pub(in crate::schedule::lanes) fn waits_of(&self, id: SyncId) -> Waits {
        let sync = self.syncs.get(&id);
        sync.map_or_default(|sync| sync.waits)
    }

    /// The backends for whose rate limit a sync waits.
    pub(super) fn throttling(&self) -> impl Iterator<Item = &BackendState> {
        self.backends
            .values()
            .filter(|served| !served.throttled.is_empty())
    }
}
