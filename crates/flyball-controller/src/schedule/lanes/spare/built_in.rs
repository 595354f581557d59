//! Whether the built-in controller is seen to be late, and how much slower an adapter may respond before its workers are all busy.
//!
//! That controller waits one period after the end of each sync. So a slower response adds only its own delay, until all workers are
//! busy. From then on the period of every HPA grows with the mean response time.

use std::collections::VecDeque;

use flyball_api::time::UnixMs;

/// The default of `--concurrent-horizontal-pod-autoscaler-syncs` in kube-controller-manager.
const WORKERS: f64 = 5.0;
/// How much longer Flyball may make the period of busy workers. The window overshoots, and the promise is a tenth.
const LONGER_BY: f64 = 0.026;
/// A shorter delay is within the error of measuring it.
const TOLERATED_MIN_MS: f64 = 2.0;

/// A wait for a worker delays all HPAs, and a slow scaler only one. So the shortest of this many intervals counts.
const INTERVALS: usize = 3;
/// The times of status writes are in whole seconds.
const PRECISION_MS: f64 = 1_000.0;
/// How long an interval says something about the present.
const SEEN_FOR_MS: i64 = 120_000;
/// After it was late, it may only be on time because Flyball yields.
const DOUBTED_FOR_MS: i64 = 300_000;
/// How much the newest interval counts in their mean.
const WEIGHT_OF_INTERVAL: f64 = 0.125;

#[derive(Debug)]
pub(super) struct BuiltInController {
    pub(super) period_ms: i64,
    /// Its reads of the adapter in each period; zero if it is off.
    pub(super) reads: usize,
    /// The newest intervals between two syncs of an HPA, each with the time at which it has ended.
    intervals_ms: VecDeque<(UnixMs, i64)>,
    /// By how much the recent intervals exceed the period, on average.
    excess_ms: f64,
    late_ms: Option<UnixMs>,
}

impl BuiltInController {
    pub(super) fn new(period_ms: i64) -> Self {
        Self {
            period_ms: period_ms.max(1),
            reads: 0,
            intervals_ms: VecDeque::new(),
            excess_ms: 0.0,
            late_ms: None,
        }
    }

    /// Takes the time between two syncs of an HPA that have changed its status. Responses take `best_ms` without a delay.
    pub(super) fn add_interval(&mut self, interval_ms: i64, best_ms: f64, now_ms: UnixMs) {
        // There may have been a sync in between that has changed nothing.
        if interval_ms >= 2 * self.period_ms {
            return;
        }

        let excess_ms = (interval_ms - self.period_ms).max(0) as f64;
        self.excess_ms += WEIGHT_OF_INTERVAL * (excess_ms - self.excess_ms);

        self.intervals_ms.push_front((now_ms, interval_ms));
        self.intervals_ms.truncate(INTERVALS);
        self.intervals_ms
            .retain(|(at_ms, _)| now_ms - at_ms < self.period_ms);

        if self.lateness_ms(best_ms, now_ms) > Some(PRECISION_MS) {
            self.late_ms = Some(now_ms);
        }
    }

    /// How much later it was seen to sync than its period and a response of `response_ms` explain; `None` if that is unknown.
    pub(super) fn lateness_ms(&self, response_ms: f64, now_ms: UnixMs) -> Option<f64> {
        let intervals = self.intervals_ms.iter();
        let recent = intervals.filter(|(at_ms, _)| now_ms - at_ms < SEEN_FOR_MS);
        let shortest_ms = recent.map(|(_, interval_ms)| *interval_ms).min()?;

        Some(((shortest_ms - self.period_ms) as f64 - response_ms).max(0.0))
    }

    /// By how much its intervals exceed its period on average, if it is seen to be late. A source that is only slow lengthens them, too,
    /// and that is no reason to yield.
    pub(super) fn excess_ms(&self, now_ms: UnixMs) -> f64 {
        if self.was_late(now_ms) && self.is_seen(now_ms) {
            self.excess_ms
        } else {
            0.0
        }
    }

    /// Whether it is seen to be late, and responses of `response_ms` can be the reason.
    pub(super) fn waits_for_adapter(&self, response_ms: f64, now_ms: UnixMs) -> bool {
        let round_ms = response_ms * self.reads as f64 / WORKERS;
        self.was_late(now_ms) && round_ms >= self.period_ms as f64
    }

    /// The longest mean delay that leaves it enough workers, if all its reads take `best_ms` without a delay. Other metrics may be
    /// quicker than those that Flyball reads, so there is no such limit while it is seen to be on time.
    pub(super) fn tolerated_delay_ms(&self, best_ms: f64, now_ms: UnixMs) -> Option<f64> {
        if self.reads == 0 || self.is_on_time(now_ms) {
            return None;
        }

        let reads_of_worker = self.reads as f64 / WORKERS;
        let interval_ms = (self.period_ms as f64 + best_ms).max(reads_of_worker * best_ms);
        let longest_response_ms = interval_ms * (1.0 + LONGER_BY) / reads_of_worker;

        Some((longest_response_ms - best_ms).max(TOLERATED_MIN_MS))
    }

    fn is_on_time(&self, now_ms: UnixMs) -> bool {
        self.is_seen(now_ms) && !self.was_late(now_ms)
    }

    fn is_seen(&self, now_ms: UnixMs) -> bool {
        self.lateness_ms(0.0, now_ms).is_some()
    }

    fn was_late(&self, now_ms: UnixMs) -> bool {
        self.late_ms
            .is_some_and(|at_ms| now_ms - at_ms < DOUBTED_FOR_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_reads(reads: usize) -> BuiltInController {
        let mut built_in = BuiltInController::new(15_000);
        built_in.reads = reads;
        built_in
    }

    #[test]
    fn the_busier_the_workers_may_be_the_less_delay_is_tolerated() {
        for (reads, best_ms, tolerated_ms) in [
            (0, 100.0, None),
            (90, 100.0, Some(761)),
            (1000, 10.0, Some(67)),
            (60, 1200.0, Some(185)),
            (180, 500.0, Some(13)),
        ] {
            let found = with_reads(reads).tolerated_delay_ms(best_ms, 0);

            assert_eq!(found.map(|ms| ms.round() as i64), tolerated_ms);
        }
    }

    #[test]
    fn only_intervals_that_are_all_too_long_show_that_it_is_late() {
        for (seconds, lateness_ms) in [
            (&[][..], None),
            (&[30, 45], None),
            (&[15, 24, 24], Some(0.0)),
            (&[15, 19, 18, 20], Some(2_500.0)),
        ] {
            let mut built_in = with_reads(180);
            for seconds in seconds {
                built_in.add_interval(seconds * 1000, 500.0, 0);
            }

            assert_eq!(built_in.lateness_ms(500.0, 0), lateness_ms, "{seconds:?}");
            assert_eq!(built_in.is_on_time(0), lateness_ms == Some(0.0));
        }
    }

    #[test]
    fn it_waits_for_an_adapter_only_if_it_is_late_and_that_is_slow_enough() {
        for (interval_ms, response_ms, waits) in [
            (20_000, 500.0, true),
            (20_000, 5.0, false),
            (15_000, 500.0, false),
        ] {
            let mut built_in = with_reads(180);
            built_in.add_interval(interval_ms, response_ms, 0);

            assert_eq!(built_in.waits_for_adapter(response_ms, 0), waits);
        }
    }

    #[test]
    fn it_is_doubted_for_a_while_after_it_was_late_and_while_no_status_changes() {
        let mut built_in = with_reads(180);
        built_in.add_interval(20_000, 500.0, 0);

        built_in.add_interval(15_000, 500.0, 290_000);

        let is_on_time = [290_000, 300_000, 410_000].map(|now_ms| built_in.is_on_time(now_ms));
        assert_eq!(is_on_time, [false, true, false]);
    }
}
