//! Which sync gets the next free seat, and which request makes room for it.

use flyball_api::time::UnixMs;

use super::super::line::Position;
use super::super::place::Place;
use super::super::record::PROMPT_MS;
use super::{Backend, PROBE_MS, Schedule, SyncId};

/// How often a cancelled request gets twice the time: if a fast backend needs the seat, and if
/// another slow one does.
const DOUBLINGS_MAX: (u32, u32) = (2, 4);

/// The first waiting sync of a lane.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Head {
    /// Pending requests to the backend, and those of this namespace if only some namespaces are slow; zero for a fast backend.
    in_flight: (usize, usize),
    order: Position,
    id: SyncId,
}

#[derive(Default)]
pub(super) struct Heads {
    prompt: Option<Head>,
    slow: Option<Head>,
}

impl Head {
    const fn prompt(order: Position, id: SyncId) -> Self {
        Self {
            in_flight: (0, 0),
            order,
            id,
        }
    }

    /// Replaces `first` if this one goes before it.
    fn compete(self, first: &mut Option<Self>) {
        *first = Some(first.map_or(self, |other| other.min(self)));
    }
}

impl Schedule {
    /// The syncs that go first: among those with a fast backend, and among the others.
    pub(super) fn heads(&self, now_ms: UnixMs) -> Heads {
        let first = self.line.first_without_request();
        let mut heads = Heads {
            prompt: first.map(|(order, id)| Head::prompt(order, id)),
            slow: None,
        };

        for backend in self.line.backends() {
            self.add_heads(backend, &mut heads, now_ms);
        }
        heads
    }

    /// Looks at the lanes of a backend, the oldest first, until no later one can get the next seat.
    fn add_heads(&self, backend: &Backend, heads: &mut Heads, now_ms: UnixMs) {
        let is_all_slow = self.is_all_slow(backend, now_ms);
        let mut has_idle_lane = false;

        for (order, id, lane) in self.line.heads(backend) {
            if !self.is_slow(lane, now_ms) {
                return Head::prompt(order, id).compete(&mut heads.prompt);
            }

            if !has_idle_lane {
                // With shares in a backend that is slow for all, many small namespaces would outvote a large one.
                let (of_backend, of_namespace) = self.in_flight(lane);
                let share = if is_all_slow { 0 } else { of_namespace };
                has_idle_lane = share == 0;

                let head = Head {
                    in_flight: (of_backend, share),
                    order,
                    id,
                };
                head.compete(&mut heads.slow);
            }
            if is_all_slow {
                return;
            }
        }
    }

    /// The sync that gets a free seat.
    pub(super) fn next(&self, heads: &Heads, slow: usize) -> Option<SyncId> {
        if self.seated.len() >= self.seats {
            return None;
        }
        let slow = heads.slow.filter(|_| slow < self.share_of_slow(heads));
        let first = [heads.prompt, slow].into_iter().flatten();
        first.min_by_key(|head| head.order).map(|head| head.id)
    }

    /// How many seats slow backends may have now. If no other sync is waiting, one stays free for
    /// the next sync.
    fn share_of_slow(&self, heads: &Heads) -> usize {
        if heads.prompt.is_none() {
            self.seats.saturating_sub(1).max(1)
        } else {
            self.seats / 2
        }
    }

    /// The slowest request that must make room for a waiting sync.
    pub(super) fn in_the_way(&self, heads: &Heads, slow: usize, now_ms: UnixMs) -> Option<SyncId> {
        let for_prompt = heads.prompt.is_some() && slow > self.seats / 2;
        let rival = heads.slow.filter(|_| slow >= self.share_of_slow(heads));

        let mut slowest = None;
        for id in &self.seated {
            let Some(sync) = self.syncs.get(id) else {
                continue;
            };
            if sync.place == Place::Displaced {
                // Cancel only one at a time: its seat may be enough.
                return None;
            }
            let Some(lane) = sync.lane.as_deref() else {
                continue;
            };

            let taken_ms = now_ms - sync.sent_ms;
            let for_rival = rival.is_some_and(|rival| {
                self.in_flight(lane).0 > rival.in_flight.0 + 1
                    || (taken_ms >= PROBE_MS
                        && !self.is_queued(&lane.backend, sync.sent_ms, now_ms))
            });
            let is_overdue = |max| taken_ms >= PROMPT_MS << sync.displaced.min(max);
            let (before_prompt, before_slow) = DOUBLINGS_MAX;
            if for_prompt && !self.is_among_oldest(*id, sync.sent_ms) && is_overdue(before_prompt)
                || for_rival && is_overdue(before_slow)
            {
                let slower = (sync.sent_ms, *id);
                slowest = Some(slowest.map_or(slower, |slowest: (_, _)| slowest.min(slower)));
            }
        }
        slowest.map(|(_, id)| id)
    }

    /// Whether a backend is still responding to requests that are older than the one from `sent_ms`.
    fn is_queued(&self, backend: &Backend, sent_ms: UnixMs, now_ms: UnixMs) -> bool {
        let served = self.backends.get(backend);
        let last = served.and_then(|served| served.last_response);

        last.is_some_and(|(other_ms, at_ms)| other_ms <= sent_ms && now_ms - at_ms < PROBE_MS)
    }

    /// Whether a request is within the half of the seats that slow backends keep. If the oldest requests had to make room, none
    /// would ever get its response.
    fn is_among_oldest(&self, id: SyncId, sent_ms: UnixMs) -> bool {
        let is_older = |other: &&SyncId| {
            let sync = self.syncs.get(other).filter(|sync| sync.lane.is_some());
            sync.is_some_and(|sync| (sync.sent_ms, **other) < (sent_ms, id))
        };
        self.seated.iter().filter(is_older).count() < self.seats / 2
    }
}
