//! When the pods of a source are scraped, or its queries sent: once in each period, all at the same time. That is a round.
//!
//! If rounds and syncs ran independently, a value could be a whole period old when it is read. So a reader may start a round early, and
//! the later rounds follow from there.

use std::sync::Mutex;

use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use tokio::sync::Notify;

use super::lock;

/// A value of this age is fresh enough.
const FRESH_MS: i64 = 300;
/// Readers wait for a round until it is this old. Pods that are slower count with their last value.
const WAIT_MS: i64 = 250;
/// A scale-down waits longer, because a pod without a fresh value delays it.
pub(super) const REFRESH_WAIT_MS: i64 = 5000;
/// **Bound:** one early round in this many periods, however many readers there are.
const EARLY_EVERY: i64 = 4;

#[derive(Clone, Copy, Debug)]
struct Pace {
    period_ms: i64,
    due_ms: UnixMs,
    /// When the last round began.
    begun_ms: UnixMs,
    /// When the last early round began.
    early_ms: UnixMs,
    rounds: u64,
    /// The requests of the last round that have not ended.
    pending: usize,
    /// Whether a scale-down waits for the next round.
    is_forced: bool,
}

impl Pace {
    /// Moves the next round if that is allowed. Returns the round to wait for, and until when.
    fn ask(&mut self, now_ms: UnixMs) -> Option<(u64, UnixMs)> {
        if now_ms <= self.begun_ms + FRESH_MS {
            let is_running = self.pending > 0 && now_ms < self.begun_ms + WAIT_MS;
            return is_running.then_some((self.rounds, self.begun_ms + WAIT_MS));
        }
        if now_ms < self.due_ms - FRESH_MS {
            if now_ms < self.early_ms + EARLY_EVERY * self.period_ms {
                return None;
            }
            self.early_ms = now_ms;
        }
        self.due_ms = self.due_ms.min(now_ms);
        Some((self.rounds + 1, now_ms + WAIT_MS))
    }

    /// Makes the next round due, and returns its number.
    fn force(&mut self, now_ms: UnixMs) -> u64 {
        self.due_ms = self.due_ms.min(now_ms);
        self.is_forced = true;
        self.rounds + 1
    }

    const fn begin(&mut self, now_ms: UnixMs, requests: usize) -> u64 {
        self.begun_ms = now_ms;
        self.due_ms = now_ms + self.period_ms;
        self.pending = requests;
        self.is_forced = false;
        self.rounds += 1;
        self.rounds
    }

    const fn has_ended(&self, round: u64) -> bool {
        self.rounds > round || self.rounds == round && self.pending == 0
    }
}

/// The pace of one source, shared by its loop and its readers.
#[derive(Debug)]
pub(super) struct Pacer {
    pace: Mutex<Pace>,
    moved: Notify,
    ended: Notify,
}

impl Pacer {
    pub(super) fn new(period_ms: i64, first_ms: UnixMs) -> Self {
        let pace = Pace {
            period_ms,
            due_ms: first_ms,
            begun_ms: UnixMs::MIN,
            early_ms: UnixMs::MIN,
            rounds: 0,
            pending: 0,
            is_forced: false,
        };
        Self {
            pace: Mutex::new(pace),
            moved: Notify::new(),
            ended: Notify::new(),
        }
    }

    /// For a reader: what to wait for, if anything.
    pub(super) fn ask<'a>(&'a self, clock: &'a Clock) -> Option<impl Future<Output = ()> + 'a> {
        let (round, until_ms) = lock(&self.pace).ask(clock.now_ms())?;
        self.moved.notify_one();
        Some(self.wait_for(round, until_ms, clock))
    }

    /// Begins a round at once, in which no pod rests, and waits for it. Only a scale-down may cause so much work.
    pub(super) async fn refresh(&self, clock: &Clock) {
        // A pod with a request in progress would be left out of the new round.
        let last = *lock(&self.pace);
        self.wait_for(last.rounds, last.begun_ms + REFRESH_WAIT_MS, clock)
            .await;

        let now_ms = clock.now_ms();
        let round = lock(&self.pace).force(now_ms);
        self.moved.notify_one();
        self.wait_for(round, now_ms + REFRESH_WAIT_MS, clock).await;
    }

    /// Whether [`Self::refresh`] has asked for the next round.
    pub(super) fn is_forced(&self) -> bool {
        lock(&self.pace).is_forced
    }

    async fn wait_for(&self, round: u64, until_ms: UnixMs, clock: &Clock) {
        loop {
            let ended = self.ended.notified();
            if lock(&self.pace).has_ended(round) {
                return;
            }
            tokio::select! {
                biased;
                () = ended => {}
                () = clock.sleep_until(until_ms) => return,
            }
        }
    }

    /// Waits until the next round is due.
    pub(super) async fn due(&self, clock: &Clock) {
        loop {
            let due_ms = lock(&self.pace).due_ms;
            if due_ms <= clock.now_ms() {
                return;
            }
            tokio::select! {
                biased;
                () = self.moved.notified() => {}
                () = clock.sleep_until(due_ms) => {}
            }
        }
    }

    /// A round with this many requests begins; returns its number.
    pub(super) fn begin(&self, now_ms: UnixMs, requests: usize) -> u64 {
        let round = lock(&self.pace).begin(now_ms, requests);
        self.ended.notify_waiters();
        round
    }

    /// One request of a round has ended.
    pub(super) fn finish(&self, round: u64) {
        let mut pace = lock(&self.pace);
        if pace.rounds == round {
            pace.pending = pace.pending.saturating_sub(1);
            if pace.pending == 0 {
                self.ended.notify_waiters();
            }
        }
    }

    /// Whether a round has ended, or has had the time that readers give it.
    pub(super) fn is_past(&self, round: u64, now_ms: UnixMs) -> bool {
        let pace = lock(&self.pace);
        pace.has_ended(round) || pace.rounds == round && now_ms >= pace.begun_ms + WAIT_MS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The rounds in 200 periods, and the age of the oldest value that was read, with a reader every `every_ms`.
    fn run(every_ms: i64) -> (u64, i64) {
        let mut pace = *lock(&Pacer::new(3000, 0).pace);
        let mut oldest_ms = 0;
        for now_ms in (0..600_000).step_by(10) {
            let reads = now_ms >= 1700 && (now_ms - 1700) % every_ms == 0;
            if reads {
                pace.ask(now_ms);
            }
            if now_ms >= pace.due_ms {
                pace.begin(now_ms, 0);
            }
            oldest_ms = oldest_ms.max(if reads { now_ms - pace.begun_ms } else { 0 });
        }
        (pace.rounds, oldest_ms)
    }

    #[test]
    fn a_regular_reader_always_gets_fresh_values_for_few_more_rounds() {
        for every_ms in [3000, 3010, 3050, 15_020] {
            let (rounds, oldest_ms) = run(every_ms);
            assert!(
                rounds <= 230 && oldest_ms <= FRESH_MS,
                "{every_ms}: {rounds}, {oldest_ms}"
            );
        }
    }

    #[test]
    fn many_readers_cause_at_most_two_fifths_more_rounds() {
        assert!((200..=280).contains(&run(10).0), "{:?}", run(10));
    }
}
