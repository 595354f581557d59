//! Notices that the controller has more work than it can do on time, so that less urgent requests can make room.
//!
//! A controller that keeps its periods is never overloaded. Once it has been late, it reacts to much shorter waits for a while.
//! Otherwise it would have to become late again before each reaction.

use flyball_clock::UnixMs;

use crate::schedule::batch;

/// A sync is late if it has waited for both this share of its period and this time. The event `SyncsLate` has a higher
/// limit, because users need not act if skipping statuses is enough.
const LATE_SHARE: f64 = 0.1;
const LATE_MS: i64 = 1_000;
/// After that, this wait is enough. The wait for a batch alone is no sign of overload.
const SHORT_WAIT_MS: i64 = batch::WAIT_MAX_MS + 100;
/// How long short waits count after a late sync.
const REMEMBERED_MS: i64 = 300_000;
/// How long overload lasts after a wait.
const LASTS_MS: i64 = 3_000;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Overload {
    /// When a sync was last late.
    late_ms: Option<UnixMs>,
    /// When a wait has last counted.
    noticed_ms: Option<UnixMs>,
}

impl Overload {
    /// A periodic sync has waited for a worker, or for the rate limit of status writes.
    pub(crate) fn waited(&mut self, waited_ms: i64, period_ms: i64, now_ms: UnixMs) {
        let is_late = waited_ms > LATE_MS && waited_ms as f64 > LATE_SHARE * period_ms as f64;

        if is_late && !self.was_late(now_ms) {
            tracing::info!(
                waited_ms,
                "Syncs are late; statuses with only new metric values are written less often"
            );
        }
        if is_late {
            self.late_ms = Some(now_ms);
        }

        if waited_ms > SHORT_WAIT_MS && self.was_late(now_ms) {
            self.noticed_ms = Some(now_ms);
        }
    }

    pub(crate) fn is_present(&self, now_ms: UnixMs) -> bool {
        self.noticed_ms
            .is_some_and(|at_ms| now_ms - at_ms < LASTS_MS)
    }

    pub(crate) fn was_late(&self, now_ms: UnixMs) -> bool {
        self.late_ms
            .is_some_and(|at_ms| now_ms - at_ms < REMEMBERED_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_waits_only_count_after_a_late_sync() {
        let mut overload = Overload::default();

        for (second, waited_ms, period_ms, expected) in [
            (0, 1_500, 15_000, false),
            (1, 900, 3_000, false),
            (2, 1_600, 15_000, true),
            (4, 0, 15_000, true),
            (5, 200, 15_000, false),
            (200, 300, 15_000, true),
            (301, 300, 15_000, true),
            (305, 300, 15_000, false),
        ] {
            overload.waited(waited_ms, period_ms, second * 1000);
            assert_eq!(overload.is_present(second * 1000), expected, "{second}");
        }
    }
}
