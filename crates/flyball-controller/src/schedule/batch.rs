//! With `--spread`, syncs that are due at nearly the same time start together.
//!
//! A sync that runs alone takes about twice the CPU time: it shares neither the processor's caches nor packets and system calls
//! with others.

use flyball_clock::UnixMs;

/// With fewer HPAs, most batches would have only one sync.
const HPAS_MIN: usize = 300;
const BATCHES_PER_PERIOD: i64 = 150;
/// **Bound:** a sync waits for its batch for less than this time.
pub(super) const WAIT_MAX_MS: i64 = 100;

/// When the batch of a sync starts, in a controller with so many `hpas`. That is never before the sync is due.
pub(super) fn start_ms(due_ms: UnixMs, period_ms: i64, hpas: usize) -> UnixMs {
    if hpas < HPAS_MIN {
        return due_ms;
    }

    let step_ms = (period_ms / BATCHES_PER_PERIOD).clamp(1, WAIT_MAX_MS);
    let wait_ms = (step_ms - due_ms.rem_euclid(step_ms)) % step_ms;
    due_ms.saturating_add(wait_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_many_hpas_wait_and_those_with_a_short_period_wait_less() {
        for (due_ms, period_ms, hpas, expected) in [
            (7_001, 15_000, 299, 7_001),
            (7_000, 15_000, 300, 7_000),
            (7_001, 15_000, 300, 7_100),
            (7_099, 15_000, 300, 7_100),
            (7_001, 3_000, 300, 7_020),
            (7_001, 3_600_000, 300, 7_100),
            (7_001, 10, 300, 7_001),
            (i64::MAX, i64::MAX, 300, i64::MAX),
        ] {
            assert_eq!(start_ms(due_ms, period_ms, hpas), expected);
        }
    }
}
