//! The work queue as a pure state machine: which key runs next, and when. Time is passed in; [`crate::schedule::workqueue`] waits.
//!
//! Follows client-go's util/workqueue (queue, delaying_queue, rate_limiting_queue). The delay is a
//! fixed interval, as in pkg/controller/podautoscaler/rate_limiters.go, and each item can have its
//! own (KEP-6003).
//!
//! Invariant: a key has at most one waiting entry, at most one ready entry, and is run by at most
//! one worker. So the queue holds at most three entries for each key.

mod rounds;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use flyball_api::time::UnixMs;

use crate::config::spread::WHOLE_PPM;
use crate::schedule::overdue::{Due, Overdue};

/// Where the interval of a periodic run comes from (the `period_source` label of KEP-6003).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PeriodSource {
    /// The flag of the process.
    Global,
    /// `spec.syncPeriodSeconds` of the object.
    Spec,
}

impl PeriodSource {
    /// The label value.
    pub fn label(self) -> &'static str {
        match self {
            Self::Global => "global",
            Self::Spec => "spec",
        }
    }
}

/// Why a key is ready to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// An event: the object appeared or its spec changed.
    Event,
    /// A delay has passed; there may have been an event as well.
    Period {
        /// The delay.
        delay_ms: i64,
        /// Who set it.
        source: PeriodSource,
    },
}

/// One run handed to a worker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run<K> {
    /// What to work on.
    pub key: K,
    /// Why it runs now.
    pub origin: Origin,
    /// When it became ready, in milliseconds since the Unix epoch.
    pub ready_ms: UnixMs,
    /// How punctual this periodic run is. KEP-6003 says which runs are measured.
    pub delay: Option<DelaySample>,
}

/// The actual and the configured delay of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DelaySample {
    /// From the end of the run that scheduled this one to its start.
    pub observed_ms: i64,
    /// The delay that was configured at that time.
    pub asked_ms: i64,
    /// Who set it.
    pub source: PeriodSource,
}

/// A delayed entry.
#[derive(Clone, Copy, Debug)]
struct DelayedEntry {
    due_ms: UnixMs,
    order: u64,
    delay_ms: i64,
    source: PeriodSource,
}

/// The next periodic run, as a worker scheduled it at the end of a run.
#[derive(Clone, Copy, Debug)]
struct ScheduledRun {
    at_ms: UnixMs,
    delay_ms: i64,
    source: PeriodSource,
}

impl ScheduledRun {
    fn due_ms(self) -> UnixMs {
        self.at_ms.saturating_add(self.delay_ms)
    }
}

/// What the queue knows about a key.
#[derive(Clone, Debug, Default)]
struct Item {
    interval_ms: Option<i64>,
    /// How much longer the delays are until the first periodic run has started, in millionths of
    /// the interval.
    lateness_ppm: u32,
    waiting: Option<DelayedEntry>,
    /// It should run: it is in the ready list, or it is running and has to run again ("dirty"
    /// upstream).
    wanted: Option<PendingRun>,
    /// Being run by a worker.
    running: bool,
    /// The delay that the next periodic run is compared with.
    scheduled: Option<ScheduledRun>,
    /// Whether a periodic run has started since the key was first added.
    ran_periodically: bool,
    /// One delay after the end of its last run.
    next_ms: Option<UnixMs>,
    /// How long its last run has waited after its start.
    throttled_ms: i64,
    /// Whether its last run was a turn: a periodic run, or its first one.
    is_turn: bool,
    /// When its last turn became ready.
    turn_ms: Option<UnixMs>,
    /// No round runs it before this time.
    earliest_turn_ms: Option<UnixMs>,
}

#[derive(Clone, Copy, Debug)]
struct PendingRun {
    origin: Origin,
    since_ms: UnixMs,
    /// From when its wait counts for the order of the ready keys.
    late_from_ms: UnixMs,
    /// There was an event, before or after the delay had passed.
    by_event: bool,
}

impl PendingRun {
    fn new(origin: Origin, since_ms: UnixMs) -> Self {
        Self {
            origin,
            since_ms,
            late_from_ms: since_ms,
            by_event: origin == Origin::Event,
        }
    }
}

impl Item {
    fn idle(&self) -> bool {
        self.interval_ms.is_none()
            && self.lateness_ppm == 0
            && self.waiting.is_none()
            && self.wanted.is_none()
            && !self.running
            && self.scheduled.is_none()
    }
}

/// The queue. `K` is the key; ready keys run in the order of [`crate::schedule::overdue`].
#[derive(Debug)]
pub struct Queue<K> {
    period_ms: i64,
    items: BTreeMap<K, Item>,
    ready: Overdue<K>,
    waiting: BTreeMap<(UnixMs, u64), K>,
    order: u64,
    /// The keys whose periodic runs are those of rounds, unless they have their own interval.
    members: BTreeSet<K>,
}

impl<K: Ord + Clone> Queue<K> {
    /// An empty queue whose rate-limited adds wait `period`.
    pub fn new(period: Duration) -> Self {
        Self {
            period_ms: millis(period),
            items: BTreeMap::new(),
            ready: Overdue::new(millis(period)),
            waiting: BTreeMap::new(),
            order: 0,
            members: BTreeSet::new(),
        }
    }

    /// Sets an interval for `key`, for later calls of `add_rate_limited`.
    pub fn set_interval(&mut self, key: &K, interval: Duration) {
        self.items.entry(key.clone()).or_default().interval_ms = Some(millis(interval));
    }

    /// `key` uses the global period again.
    pub fn clear_interval(&mut self, key: &K) {
        self.edit(key, |item| item.interval_ms = None);
    }

    /// Makes the delays of `key` longer by `lateness_ppm` millionths of its interval, until its
    /// first periodic run has started. A long interval is only prolonged by that share of the global period.
    ///
    /// Note: all delays until then, because each status write adds a delay of its own, and the
    /// earliest counts.
    pub(crate) fn delay_first(&mut self, key: &K, lateness_ppm: u32) {
        self.items.entry(key.clone()).or_default().lateness_ppm = lateness_ppm;
    }

    /// Removes the interval and timing of a deleted object.
    ///
    /// Note: a waiting or ready entry stays, as upstream; when it runs, the object does not exist any more.
    pub fn remove(&mut self, key: &K) {
        self.edit(key, |item| {
            item.interval_ms = None;
            item.lateness_ppm = 0;
            item.scheduled = None;
            item.ran_periodically = false;
        });
    }

    /// Shortens the wait of `key` to the global period, if it is longer. It adds no run.
    pub(crate) fn limit_wait(&mut self, key: &K, now_ms: UnixMs) {
        let is_waiting = self
            .items
            .get(key)
            .is_some_and(|item| item.waiting.is_some());
        if is_waiting {
            let due_ms = now_ms.saturating_add(self.period_ms);
            self.wait_until(key, due_ms, self.period_ms, PeriodSource::Global);
        }
    }

    /// The delay that `add_rate_limited` uses for `key`, in milliseconds, and who set it.
    pub fn delay(&self, key: &K) -> (i64, PeriodSource) {
        let item = self.items.get(key);
        let (interval_ms, source) = match item.and_then(|item| item.interval_ms) {
            Some(interval_ms) => (interval_ms, PeriodSource::Spec),
            None => (self.period_ms, PeriodSource::Global),
        };
        let spread = item.filter(|item| item.lateness_ppm > 0 && !self.is_member(key));
        let lateness_ppm = spread.map_or(0, |item| i64::from(item.lateness_ppm));
        let spread_over_ms = interval_ms.min(self.period_ms);
        let late_ms = spread_over_ms.saturating_mul(lateness_ppm) / i64::from(WHOLE_PPM);
        (interval_ms.saturating_add(late_ms), source)
    }

    /// Makes `key` ready now. If it is ready already, nothing changes; if it is running, it runs
    /// again afterwards.
    ///
    /// Note: a waiting entry stays, so the scheduled run still follows. Returns false if the key
    /// was already going to run.
    pub fn add(&mut self, key: &K, now_ms: UnixMs) -> bool {
        self.want(key, PendingRun::new(Origin::Event, now_ms))
    }

    /// Makes `key` ready after `delay`; if this is called several times, the earliest time counts.
    /// Without a delay it is [`Queue::add`].
    pub(crate) fn add_after(&mut self, key: &K, delay: Duration, now_ms: UnixMs) {
        self.wait(key, millis(delay), PeriodSource::Global, now_ms);
    }

    /// Makes `key` ready after its interval.
    pub fn add_rate_limited(&mut self, key: &K, now_ms: UnixMs) {
        let (delay_ms, source) = self.delay(key);
        self.wait(key, delay_ms, source, now_ms);
    }

    /// Adds `key` with its interval at the end of a run. The next delay is measured from this time.
    pub fn requeue(&mut self, key: &K, now_ms: UnixMs) {
        let (delay_ms, source) = self.delay(key);
        self.wait(key, delay_ms, source, now_ms);
        let next = ScheduledRun {
            at_ms: now_ms,
            delay_ms,
            source,
        };
        if let Some(item) = self.items.get_mut(key) {
            item.next_ms = Some(next.due_ms());
            // Of several delays the earliest counts, so keep what was configured for that one.
            let earlier = item
                .scheduled
                .filter(|earlier| earlier.due_ms() < next.due_ms());
            item.scheduled = earlier.or(Some(next));
        }
    }

    /// How often a key was requeued: always 1, there is no backoff (rate_limiters.go NumRequeues).
    pub fn num_requeues(&self, _key: &K) -> u32 {
        1
    }

    /// Does nothing: there is no backoff to forget (rate_limiters.go Forget).
    pub fn forget(&self, _key: &K) {}

    /// Takes the next ready key, after moving due entries to the ready list.
    pub fn get(&mut self, now_ms: UnixMs) -> Option<Run<K>> {
        self.advance(now_ms);
        let key = self.ready.pop(now_ms)?;
        // Invariant: a ready key has an item with `wanted` set, so both exist.
        let item = self.items.get_mut(&key)?;
        let wanted = item.wanted.take()?;
        let delay = item.delay_sample(wanted, now_ms);
        item.running = true;
        item.is_turn = wanted.origin != Origin::Event || item.turn_ms.is_none();
        if item.is_turn {
            item.turn_ms = Some(wanted.since_ms);
        }
        if wanted.origin != Origin::Event {
            item.ran_periodically = true;
            item.lateness_ppm = 0;
        }

        // A round that began while this turn waited for a worker must not add a second one.
        if item.is_turn && self.is_member(&key) {
            self.cancel_delay(&key);
        }

        Some(Run {
            key,
            origin: wanted.origin,
            ready_ms: wanted.since_ms,
            delay,
        })
    }

    /// When a run should have taken place. A periodic run can start before that, because resyncs also add keys.
    pub(crate) fn due(&self, run: &Run<K>) -> Due {
        let item = self.items.get(&run.key);
        let periodic = item.filter(|_| run.origin != Origin::Event);
        Due {
            at_ms: periodic
                .and_then(|item| item.next_ms)
                .unwrap_or(run.ready_ms),
            period_ms: item
                .and_then(|item| item.interval_ms)
                .unwrap_or(self.period_ms),
        }
    }

    /// What decides the turn of a run under overload. Only periodic runs stretch: a new or changed HPA must not wait longer because
    /// its period is short. A periodic run that already waits keeps its place after a change.
    pub(crate) fn place_in_line(&self, due: Due, origin: Origin) -> Due {
        match origin {
            Origin::Period { .. } => due,
            Origin::Event => Due {
                period_ms: due.period_ms.max(self.period_ms),
                ..due
            },
        }
    }

    /// Adds the time that a run has waited, such as for a rate limit, to its next measured delay. In upstream,
    /// such a wait blocks a worker and so shows in the delays; here it blocks no other sync.
    pub fn throttled(&mut self, key: &K, waited_ms: i64) {
        self.edit(key, |item| item.throttled_ms = waited_ms);
    }

    /// If `key` has to run again after its present run, the wait for that begins now.
    pub(crate) fn restart_wait(&mut self, key: &K, now_ms: UnixMs) {
        self.edit(key, |item| {
            if let Some(wanted) = &mut item.wanted {
                wanted.since_ms = now_ms;
            }
        });
    }

    /// Ends the run of `key`; returns when the next entry is due.
    pub fn done(&mut self, key: &K, now_ms: UnixMs) -> Option<UnixMs> {
        let mut again = false;
        self.edit(key, |item| {
            item.running = false;
            again = item.wanted.is_some();
        });
        if again {
            self.make_ready(key, now_ms);
        }
        if self.ready.is_empty() {
            self.next_due()
        } else {
            Some(now_ms)
        }
    }

    /// Whether `key` is running, or waits for a worker.
    pub(crate) fn is_in_progress(&self, key: &K) -> bool {
        let item = self.items.get(key);
        item.is_some_and(|item| item.running || item.wanted.is_some())
    }

    /// When the earliest waiting entry becomes ready.
    pub(crate) fn next_due(&self) -> Option<UnixMs> {
        self.waiting.keys().next().map(|(due_ms, _)| *due_ms)
    }

    /// Number of ready keys, client-go's depth.
    pub fn depth(&self) -> usize {
        self.ready.len()
    }

    /// Moves every entry due at `now_ms` to the ready list; returns how many keys became ready.
    pub fn advance(&mut self, now_ms: UnixMs) -> usize {
        let mut added = 0;
        while let Some(entry) = self.waiting.first_entry() {
            if entry.key().0 > now_ms {
                break;
            }
            let key = entry.remove();
            let item = self.items.get_mut(&key);
            // Invariant: the index contains only waiting items.
            let Some(waiting) = item.and_then(|item| item.waiting.take()) else {
                continue;
            };
            let origin = Origin::Period {
                delay_ms: waiting.delay_ms,
                source: waiting.source,
            };
            added += usize::from(self.want(&key, PendingRun::new(origin, now_ms)));
        }
        added
    }

    fn want(&mut self, key: &K, wanted: PendingRun) -> bool {
        let item = match self.items.get_mut(key) {
            Some(item) => item,
            None => self.items.entry(key.clone()).or_default(),
        };
        if let Some(earlier) = &mut item.wanted {
            earlier.by_event |= wanted.by_event;
            if earlier.origin == Origin::Event {
                earlier.origin = wanted.origin;
            }

            // A changed spec doesn't wait for the rest of a round.
            if wanted.late_from_ms < earlier.late_from_ms && !item.running {
                earlier.late_from_ms = wanted.late_from_ms;
                self.ready.retain(|other| other != key);
                self.make_ready(key, wanted.late_from_ms);
            }
            return false;
        }
        item.wanted = Some(wanted);
        if !item.running {
            self.make_ready(key, wanted.late_from_ms);
        }
        true
    }

    fn make_ready(&mut self, key: &K, at_ms: UnixMs) {
        let (period_ms, _) = self.delay(key);
        let wanted = self.items.get(key).and_then(|item| item.wanted);
        let origin = wanted.map_or(Origin::Event, |wanted| wanted.origin);

        let due = self.place_in_line(Due { at_ms, period_ms }, origin);
        self.ready.push(key.clone(), due);
    }

    fn wait(&mut self, key: &K, delay_ms: i64, source: PeriodSource, now_ms: UnixMs) {
        if delay_ms <= 0 {
            self.add(key, now_ms);
            return;
        }

        if !self.is_member(key) {
            self.wait_until(key, now_ms.saturating_add(delay_ms), delay_ms, source);
        }
    }

    fn wait_until(&mut self, key: &K, due_ms: UnixMs, delay_ms: i64, source: PeriodSource) {
        let item = match self.items.get_mut(key) {
            Some(item) => item,
            None => self.items.entry(key.clone()).or_default(),
        };
        if let Some(earlier) = item.waiting {
            if earlier.due_ms <= due_ms {
                return;
            }
            self.waiting.remove(&(earlier.due_ms, earlier.order));
            if !item.running {
                // No run has scheduled this delay, so there is no time to measure it from.
                item.scheduled = None;
            }
        }

        let order = self.order;
        self.order += 1;
        item.waiting = Some(DelayedEntry {
            due_ms,
            order,
            delay_ms,
            source,
        });
        self.waiting.insert((due_ms, order), key.clone());
    }

    fn edit(&mut self, key: &K, change: impl FnOnce(&mut Item)) {
        if let Some(item) = self.items.get_mut(key) {
            change(item);
            if item.idle() {
                self.items.remove(key);
            }
        }
    }
}

impl Item {
    /// The sample of KEP-6003. There is none if an event caused the run, or if it is the first
    /// periodic run of the object.
    fn delay_sample(&mut self, wanted: PendingRun, now_ms: UnixMs) -> Option<DelaySample> {
        if wanted.origin == Origin::Event {
            // The scheduled run still follows, and is measured then.
            return None;
        }
        let throttled_ms = std::mem::take(&mut self.throttled_ms);
        let scheduled = self.scheduled.take()?;
        let counts = self.ran_periodically && !wanted.by_event;
        counts.then_some(DelaySample {
            observed_ms: now_ms - scheduled.at_ms + throttled_ms,
            asked_ms: scheduled.delay_ms,
            source: scheduled.source,
        })
    }
}

pub(crate) fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests;
