//! Decides which sync may send a request and which has to wait. Time is passed in; nothing waits here.
//!
//! Rules, in this order:
//! 1. Syncs whose backend is fast go first, the oldest sync first.
//! 2. Slow backends together get half of the seats, or all but one if nobody else is waiting. Among them, the backend with the
//!    fewest pending requests goes first. A sync with a short period waits there as if it had the global one. If a backend is slow only in some
//!    namespaces, they get equal shares of its seats.
//! 3. A request that has taken a second loses its seat if a request to a fast backend needs it, or one to a slow backend with
//!    fewer pending requests. When it is sent again, it may keep its seat twice as long. The oldest requests, up to half of the
//!    seats, never make room for a fast backend. A request that only waits in its backend's queue isn't cancelled for the next one,
//!    because the backend would do its work twice.
//! 4. A backend without any response for 15 seconds gets only one request at a time. Other requests to it fail at once, so that
//!    their syncs can use their other metrics.
//!
//! Before all that, a request waits for the rate limit of its backend, without a seat and in the order of [`crate::schedule::overdue`].
//! And before that, a read that yields waits for the spare capacity of its adapter, also without a seat.
//!
//! **Bound:** one entry for each sync, [`LANES_MAX`] records of namespaces, and one of each backend that was used in the last ten minutes.

mod rate;
mod turn;
mod yielding;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::time::UnixMs;
use flyball_client::token_bucket::TokenBucket;
use tokio::sync::Notify;

use super::adapter::Adapter;
use super::line::{Line, Position};
use super::place::Place;
use super::record::{PROMPT_MS, Promptness, Record, Whole};
use super::{Backend, Lane, MetricRead, MetricsApi};
use crate::schedule::limit::Rates;
use crate::schedule::overdue::{Due, Overdue};
use crate::schedule::waits::Waits;
use yielding::Admission;

/// How long only one request tries a backend that is down, before another may try.
const PROBE_MS: i64 = 5_000;
/// How soon to check again while a sync is waiting.
const LOOK_AGAIN_MS: i64 = 250;

/// Records of namespaces; when there are more, all of them are removed.
const LANES_MAX: usize = 10_000;

/// The number of a sync; older syncs have lower numbers.
pub(super) type SyncId = u64;

/// How a request has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    Value,
    Failure,
    None,
}

#[derive(Debug)]
struct Sync {
    bell: Arc<Notify>,
    place: Place,
    /// The lane of its request; `None` between requests.
    lane: Option<Arc<Lane>>,
    /// Set if that request reads a metric.
    read: Option<MetricRead>,
    admissions: BTreeMap<MetricsApi, Admission>,
    /// Its position in the queue.
    order: Position,
    waits: Waits,
    /// When the request was sent.
    sent_ms: UnixMs,
    /// How often the request was cancelled for others.
    displaced: u32,
    /// Whether the request was sent again because its backend had recovered.
    is_repeated: bool,
}

#[derive(Debug)]
struct BackendState {
    bucket: TokenBucket,
    /// The syncs that wait for the rate limit, and since when.
    throttled: Overdue<(SyncId, UnixMs)>,
    whole: Whole,
    asked_ms: UnixMs,
    /// When the request that got the last response was sent, and when that response came.
    last_response: Option<(UnixMs, UnixMs)>,
}

/// The state of all syncs and backends.
#[derive(Debug)]
pub(super) struct Schedule {
    seats: usize,
    rates: Rates,
    global_period_ms: i64,
    syncs: BTreeMap<SyncId, Sync>,
    seated: BTreeSet<SyncId>,
    line: Line,
    backends: BTreeMap<Backend, BackendState>,
    /// Empty if reads never yield.
    pub(super) adapters: BTreeMap<MetricsApi, Adapter>,
    /// Lanes without a fast response since they were last used.
    lanes: BTreeMap<Arc<Lane>, Record>,
    last_order: u64,
    closed: bool,
}

impl Schedule {
    pub(super) fn new(seats: usize, rates: Rates, global_period_ms: i64) -> Self {
        Self {
            seats: seats.max(1),
            rates,
            global_period_ms,
            syncs: BTreeMap::new(),
            seated: BTreeSet::new(),
            line: Line::default(),
            backends: BTreeMap::new(),
            adapters: MetricsApi::ADAPTERS
                .map(|api| (api, Adapter::new(global_period_ms)))
                .into(),
            lanes: BTreeMap::new(),
            last_order: 0,
            closed: false,
        }
    }

    /// Adds a new sync, which needs a seat. `bell` is notified whenever its place changes.
    pub(super) fn begin(&mut self, bell: Arc<Notify>, now_ms: UnixMs) -> SyncId {
        let order = self.next_order(now_ms);
        let sync = Sync {
            bell,
            place: Place::InLine,
            lane: None,
            read: None,
            admissions: BTreeMap::new(),
            order,
            waits: Waits::default(),
            sent_ms: now_ms,
            displaced: 0,
            is_repeated: false,
        };
        let id = order.number;
        self.syncs.insert(id, sync);

        if self.line.is_empty() && self.seated.len() < self.seats {
            self.take_seat(id, now_ms);
        } else {
            self.stand_in_line(id);
            self.settle(now_ms);
        }
        id
    }

    /// A sync wants to send a request. If the backend is fast, it keeps its seat.
    pub(super) fn ask(
        &mut self,
        id: SyncId,
        lane: Lane,
        read: Option<MetricRead>,
        due: Due,
        now_ms: UnixMs,
    ) {
        let is_slow = self.is_slow(&lane, now_ms);
        let lane = Arc::new(lane);
        let verdict = is_slow.then(|| self.verdict(&lane, now_ms)).flatten();
        if let Some(verdict) = verdict {
            // It keeps its seat, and the rate limit is not used.
            self.put(id, verdict);
            return;
        }
        let Some(sync) = self.syncs.get_mut(&id) else {
            return;
        };
        sync.lane = Some(lane);
        sync.read = read;
        sync.displaced = 0;
        sync.is_repeated = false;
        if is_slow {
            let stretched_ms = due.stretched_ms(self.global_period_ms);
            sync.order.since_ms = sync.order.since_ms.max(stretched_ms);
        }

        if self.yield_to_others(id, now_ms) || self.throttle(id, due, now_ms) {
            self.settle(now_ms);
        } else if self.seated.contains(&id) && !is_slow {
            self.take_seat(id, now_ms);
        } else {
            self.stand_in_line(id);
            self.settle(now_ms);
        }
    }

    /// The request of a sync has ended, with a response or without one.
    pub(super) fn finish(&mut self, id: SyncId, answer: Answer, now_ms: UnixMs) {
        self.observe_response(id, answer == Answer::Value, now_ms);

        let Some(sync) = self.syncs.get_mut(&id) else {
            return;
        };
        let lane = sync.lane.take();
        let sent_ms = sync.sent_ms;
        // Even if it was about to lose its seat, it keeps it: its next request may go to a fast
        // backend.
        sync.place = Place::Seated;

        if let Some(lane) = lane.filter(|_| answer != Answer::None) {
            self.note_response(&lane, sent_ms, now_ms);
        }
        self.settle_if_any_waits(now_ms);
    }

    fn note_response(&mut self, lane: &Arc<Lane>, sent_ms: UnixMs, now_ms: UnixMs) {
        if Promptness::after(now_ms - sent_ms) == Promptness::Prompt
            && self.silence(lane, now_ms).is_some()
        {
            self.send_again(lane, now_ms);
        }

        if let Some(served) = self.backends.get_mut(&lane.backend) {
            served.whole.answered(lane, sent_ms, now_ms);
            served.last_response = Some((sent_ms, now_ms));
        }
        if let Some(record) = self.lanes.get_mut(lane) {
            record.answered(Promptness::after(now_ms - sent_ms));
            if !record.is_slow(now_ms) {
                self.lanes.remove(lane);
            }
        }
    }

    /// A backend that was down responds again. Requests it accepted earlier may never get a
    /// response, so they are sent again. Each is repeated only once, because one metric can hang while
    /// the others of its backend work.
    fn send_again(&mut self, lane: &Lane, now_ms: UnixMs) {
        let lost = self.seated.iter().copied().filter(|id| {
            let sync = self.syncs.get(id);
            sync.is_some_and(|sync| {
                let same = sync
                    .lane
                    .as_ref()
                    .is_some_and(|other| other.backend == lane.backend);
                same && !sync.is_repeated && now_ms - sync.sent_ms >= PROBE_MS
            })
        });
        for id in lost.collect::<Vec<_>>() {
            if let Some(sync) = self.syncs.get_mut(&id) {
                sync.is_repeated = true;
            }
            self.put(id, Place::Displaced);
        }
    }

    /// A sync has ended.
    pub(super) fn end(&mut self, id: SyncId, now_ms: UnixMs) {
        self.seated.remove(&id);
        if let Some(sync) = self.syncs.remove(&id) {
            self.line.remove(sync.lane.as_ref(), sync.order);
        }
        self.leave_adapters(id);
        self.settle_if_any_waits(now_ms);
    }

    fn settle_if_any_waits(&mut self, now_ms: UnixMs) {
        if !self.line.is_empty() || self.next_release_ms(now_ms).is_some() {
            self.settle(now_ms);
        }
    }

    /// The controller stops: syncs no longer wait for slow backends or for rate limits.
    pub(super) fn close(&mut self, now_ms: UnixMs) {
        self.closed = true;
        self.settle(now_ms);
    }

    pub(super) fn place(&self, id: SyncId) -> Place {
        self.syncs
            .get(&id)
            .map_or(Place::Abandoned, |sync| sync.place)
    }

    /// The number of things that syncs wait for: a seat, and the rate limit of each backend.
    pub(super) fn waits(&self) -> usize {
        usize::from(!self.line.is_empty()) + self.throttling().count()
    }

    /// A sync gives up its seat while it waits for something that is not its own request.
    pub(super) fn step_aside(&mut self, id: SyncId, now_ms: UnixMs) {
        self.seated.remove(&id);
        self.settle(now_ms);
    }

    /// It needs a seat again.
    pub(super) fn come_back(&mut self, id: SyncId, now_ms: UnixMs) {
        if let Some(sync) = self.syncs.get_mut(&id) {
            sync.lane = None;
        }
        self.stand_in_line(id);
        self.settle(now_ms);
    }

    /// Applies the rules until nothing changes. Returns when to check again, if a sync is waiting.
    pub(super) fn settle(&mut self, now_ms: UnixMs) -> Option<UnixMs> {
        self.release_yielding(now_ms);
        self.release(now_ms);
        while !self.line.is_empty() {
            self.dismiss(now_ms);
            let heads = self.heads(now_ms);
            let slow = self.slow_in_flight(now_ms);
            if let Some(next) = self.next(&heads, slow) {
                self.take_seat(next, now_ms);
            } else if let Some(slowest) = self.in_the_way(&heads, slow, now_ms) {
                self.put(slowest, Place::Displaced);
            } else {
                break;
            }
        }
        let tokens = self.throttling().map(|served| served.bucket.next_ms());
        let again = (!self.line.is_empty()).then_some(now_ms + LOOK_AGAIN_MS);
        let times = tokens.chain(again).chain(self.next_release_ms(now_ms));
        times.min().map(|at_ms| at_ms.max(now_ms + 1))
    }

    /// A sync has cancelled its request to make room, and now waits behind the others of its lane.
    pub(super) fn leave(&mut self, id: SyncId, due: Due, now_ms: UnixMs) {
        let order = self.next_order(now_ms);
        let Some(sync) = self.syncs.get_mut(&id) else {
            return;
        };
        sync.order = order;
        sync.displaced += 1;
        if !self.throttle(id, due, now_ms) {
            self.stand_in_line(id);
        }
        self.settle(now_ms);
    }

    /// Refuses waiting requests that have no chance now: their backend is down and another request
    /// is already trying it, or the controller is stopping.
    fn dismiss(&mut self, now_ms: UnixMs) {
        for lane in self.doubtful_lanes(now_ms) {
            if let Some(verdict) = self.verdict(&lane, now_ms) {
                for id in self.line.take(&lane) {
                    self.leave_adapters(id);
                    self.put(id, verdict);
                }
            }
        }
    }

    /// The lanes that can have a verdict. Thousands may wait, so this looks at the few pending requests instead.
    fn doubtful_lanes(&self, now_ms: UnixMs) -> Vec<Arc<Lane>> {
        let lanes_of = |backend| self.line.heads(backend).map(|(.., lane)| lane.clone());
        if self.closed {
            return self.line.backends().flat_map(lanes_of).collect();
        }

        let seated = self.seated.iter().filter_map(|id| self.syncs.get(id));
        let probes = seated.filter(|sync| now_ms - sync.sent_ms < PROBE_MS);

        let mut lanes = Vec::new();
        for lane in probes.filter_map(|sync| sync.lane.as_ref()) {
            match self.silence(lane, now_ms) {
                Some((_, true)) => lanes.extend(lanes_of(&lane.backend)),
                Some((_, false)) => lanes.push(lane.clone()),
                None => {}
            }
        }
        lanes
    }

    fn verdict(&self, lane: &Arc<Lane>, now_ms: UnixMs) -> Option<Place> {
        if self.closed && self.is_slow(lane, now_ms) {
            return Some(Place::Abandoned);
        }
        let (silent_ms, is_whole) = self.silence(lane, now_ms)?;
        let is_asked = self.seated.iter().any(|id| {
            let sync = self.syncs.get(id);
            let asks = |sync: &Sync| {
                let other = sync.lane.as_ref();
                other
                    .is_some_and(|other| other == lane || is_whole && other.backend == lane.backend)
            };
            sync.is_some_and(|sync| asks(sync) && now_ms - sync.sent_ms < PROBE_MS)
        });
        let seconds = silent_ms / 1000;
        is_asked.then_some(Place::Refused { seconds })
    }

    /// How long a lane has been down, and whether its whole backend is.
    fn silence(&self, lane: &Lane, now_ms: UnixMs) -> Option<(i64, bool)> {
        let whole = self.backends.get(&lane.backend);
        let whole = whole.map(|served| (&served.whole.record, true));
        let lane = self.lanes.get(lane).map(|record| (record, false));
        let mut records = [whole, lane].into_iter().flatten();
        let (record, is_whole) = records.find(|(record, _)| record.is_down(now_ms))?;
        Some((record.silent_ms(now_ms), is_whole))
    }

    fn is_slow(&self, lane: &Lane, now_ms: UnixMs) -> bool {
        let record = || self.lanes.get(lane);
        self.is_all_slow(&lane.backend, now_ms) || record().is_some_and(|it| it.is_slow(now_ms))
    }

    /// Whether a backend is slow in all namespaces.
    fn is_all_slow(&self, backend: &Backend, now_ms: UnixMs) -> bool {
        let served = self.backends.get(backend);
        served.is_some_and(|served| served.whole.record.is_slow(now_ms))
    }

    /// Pending requests that are slow, or whose backend is.
    fn slow_in_flight(&self, now_ms: UnixMs) -> usize {
        let seated = self.seated.iter().filter_map(|id| self.syncs.get(id));
        let slow = seated.filter(|sync| {
            let lane = sync.lane.as_deref();
            lane.is_some_and(|lane| {
                now_ms - sync.sent_ms >= PROMPT_MS || self.is_slow(lane, now_ms)
            })
        });
        slow.count()
    }

    /// Pending requests to the backend, and those of this namespace.
    fn in_flight(&self, lane: &Lane) -> (usize, usize) {
        let seated = self.seated.iter();
        let others = seated.filter_map(|id| self.syncs.get(id)?.lane.as_deref());
        let same: Vec<_> = others
            .filter(|other| other.backend == lane.backend)
            .collect();
        let here = same.iter().filter(|other| **other == lane).count();
        (same.len(), here)
    }

    fn take_seat(&mut self, id: SyncId, now_ms: UnixMs) {
        let Some(sync) = self.syncs.get_mut(&id) else {
            return;
        };
        sync.sent_ms = now_ms;
        let lane = sync.lane.clone();
        let order = sync.order;
        self.line.remove(lane.as_ref(), order);
        self.seated.insert(id);
        if let Some(lane) = lane {
            if let Some(served) = self.backends.get_mut(&lane.backend) {
                served.whole.sent(&lane, now_ms);
            }
            if self.lanes.len() >= LANES_MAX {
                self.lanes.clear();
            }
            self.lanes.entry(lane).or_default().sent(now_ms);
        }
        self.put(id, Place::Seated);
    }

    fn stand_in_line(&mut self, id: SyncId) {
        self.seated.remove(&id);
        if let Some(sync) = self.syncs.get(&id) {
            self.line.insert(sync.lane.as_ref(), sync.order, id);
        }
        self.put(id, Place::InLine);
    }

    fn put(&mut self, id: SyncId, place: Place) {
        if let Some(sync) = self.syncs.get_mut(&id)
            && sync.place != place
        {
            sync.place = place;
            sync.bell.notify_one();
        }
    }

    fn next_order(&mut self, now_ms: UnixMs) -> Position {
        self.last_order += 1;
        Position {
            since_ms: now_ms,
            number: self.last_order,
        }
    }
}
