//! How the response time of an adapter affects the period of the built-in controller.
//!
//! That controller waits one period after the end of each sync. So a slower response adds only its own delay, until all workers are
//! busy. From then on the period grows with the number of reads.

/// The default of `--concurrent-horizontal-pod-autoscaler-syncs` in kube-controller-manager.
const WORKERS: f64 = 5.0;

/// How much longer Flyball may make the period. The window overshoots, and the promise is a tenth.
const LONGER_BY: f64 = 0.026;

/// A shorter delay is within the error of measuring it.
const TOLERATED_MIN_MS: f64 = 2.0;

#[derive(Debug)]
pub(super) struct BuiltInController {
    pub(super) period_ms: i64,
    /// Its reads of the adapter in each period; zero if it is off.
    pub(super) reads: usize,
}

impl BuiltInController {
    pub(super) fn new(period_ms: i64) -> Self {
        Self {
            period_ms: period_ms.max(1),
            reads: 0,
        }
    }

    /// How long a sync waits for a worker if each response takes `response_ms`.
    pub(super) fn lateness_ms(&self, response_ms: f64) -> f64 {
        let on_time_ms = self.period_ms as f64 + response_ms;
        (self.reads_of_worker() * response_ms - on_time_ms).max(0.0)
    }

    /// The longest delay of responses that does no harm, if they take `best_ms` without it.
    pub(super) fn tolerated_delay_ms(&self, best_ms: f64) -> f64 {
        let period_ms = self.period_ms as f64;
        let interval_ms = period_ms + best_ms + self.lateness_ms(best_ms);
        let longest_interval_ms = interval_ms * (1.0 + LONGER_BY);

        let with_free_workers_ms = longest_interval_ms - period_ms;
        let with_busy_workers_ms = longest_interval_ms / self.reads_of_worker();
        let longest_response_ms = with_free_workers_ms.min(with_busy_workers_ms);

        (longest_response_ms - best_ms).max(TOLERATED_MIN_MS)
    }

    fn reads_of_worker(&self) -> f64 {
        self.reads as f64 / WORKERS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_busier_the_workers_are_the_less_delay_is_tolerated() {
        for (reads, best_ms, lateness_ms, tolerated_ms) in [
            (0, 100.0, 0, 393),
            (90, 100.0, 0, 393),
            (1000, 10.0, 0, 67),
            (60, 1200.0, 0, 185),
            (180, 500.0, 2500, 13),
        ] {
            let mut built_in = BuiltInController::new(15_000);
            built_in.reads = reads;

            let found = [
                built_in.lateness_ms(best_ms),
                built_in.tolerated_delay_ms(best_ms),
            ];

            assert_eq!(
                found.map(|ms| ms.round() as i64),
                [lateness_ms, tolerated_ms]
            );
        }
    }
}
