//! Tells an idle histogram from one whose requests take long. A request is only observed when it ends, so the slowest pods have the
//! most windows without an observation.

use super::events::LONGEST_WINDOW_MS;

/// A pod is idle after this many times its last pause between two observations.
const PAUSES_UNTIL_IDLE: i64 = 3;
/// **Bound:** the time for which the next observation is waited for.
pub const LONGEST_PAUSE_MS: i64 = 600_000;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Pauses {
    /// The time of the last observation, or else of the first scrape.
    since_ms: Option<i64>,
    last_pause_ms: i64,
}

impl Pauses {
    /// Takes note of a scrape.
    pub(super) fn add(&mut self, at_ms: i64, has_observations: bool) {
        let since_ms = *self.since_ms.get_or_insert(at_ms);
        if has_observations {
            self.last_pause_ms = at_ms - since_ms;
            self.since_ms = Some(at_ms);
        }
    }

    /// The length of the current pause; `None` if it is so long that the pod is idle.
    pub(super) fn current_ms(self, now_ms: i64) -> Option<i64> {
        let wait_ms =
            (PAUSES_UNTIL_IDLE * self.last_pause_ms).clamp(LONGEST_WINDOW_MS, LONGEST_PAUSE_MS);
        Some(now_ms - self.since_ms?).filter(|pause_ms| *pause_ms < wait_ms)
    }
}
