//! How one sync has spent its time, and which part of that is a delay in the sense of KEP-6003.

use crate::config::Mode;
use crate::schedule::lanes::{MetricsApi, Slowdown};
use crate::schedule::limit::RateLimit;

/// All times are in milliseconds.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Waits {
    /// Its own work, and the responses of servers.
    pub(crate) working_ms: i64,
    /// All other time. The next three are parts of it, and the rest was the wait for a seat.
    pub(crate) total_ms: i64,
    limits_ms: [i64; 2],
    pub(crate) yielding_ms: i64,
    pub(crate) paused_ms: i64,
    /// How much longer the pause after failed reads lasts.
    pub(crate) pause_left_ms: i64,
    /// An adapter that it has needed, if that was too slow lately.
    pub(crate) slow_adapter: Option<(MetricsApi, Slowdown)>,
}

impl Waits {
    pub(crate) fn add(&mut self, limit: RateLimit, waited_ms: i64) {
        self.limits_ms[limit as usize] += waited_ms;
    }

    pub(crate) fn note_adapter(&mut self, api: MetricsApi, slowdown: Option<Slowdown>) {
        self.slow_adapter = self.slow_adapter.or_else(|| Some((api, slowdown?)));
    }

    /// What the delay ratio counts: each wait, with two exceptions.
    pub(crate) fn delay_ms(self, mode: Mode) -> i64 {
        // A shadow that yields delays no workload, so that must not fire an alert.
        let of_shadow_ms = match mode {
            Mode::Shadow => self.yielding_ms,
            Mode::Act | Mode::Assist { .. } => 0,
        };

        (self.total_ms - self.paused_ms - of_shadow_ms).max(0)
    }

    /// The part of a delay of `late_ms` that it has spent in the queue or in line for a seat.
    pub(crate) fn for_worker_ms(self, late_ms: i64) -> i64 {
        let limits_ms: i64 = self.limits_ms.iter().sum();
        late_ms - self.working_ms - limits_ms - self.yielding_ms - self.paused_ms
    }

    /// The limit for which it has waited longest, and that time.
    pub(crate) fn longest_limit(self) -> (RateLimit, i64) {
        let limits = RateLimit::ALL.map(|limit| (limit, self.limits_ms[limit as usize]));
        let [first, second] = limits;

        std::cmp::max_by_key(first, second, |(_, waited_ms)| *waited_ms)
    }
}
