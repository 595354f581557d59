//! Whether the built-in controller is seen to wait for a worker, and how much slower an adapter may respond before its workers are all busy.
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
/// Its workers have time to spare if the responses need at most this share of it.
const SPARE_BELOW: f64 = 0.85;
/// Delays may fill its workers up to this share. Best times can already contain a queue, so they understate the delay.
const FILLED_UP_TO: f64 = 0.7;
/// A wait of this share of the period is all that Flyball may add to it.
const LONG_WAIT_SHARE: f64 = 0.1;

#[derive(Debug)]
pub(super) struct BuiltInController {
    pub(super) period_ms: i64,
    /// Its reads of the adapter in each period; zero if it is off.
    pub(super) reads: usize,
    /// The newest waits for a worker, each with the time at which it was seen.
    waits_ms: VecDeque<(UnixMs, f64)>,
    late_ms: Option<UnixMs>,
}

impl BuiltInController {
    pub(super) fn new(period_ms: i64) -> Self {
        Self {
            period_ms: period_ms.max(1),
            reads: 0,
            waits_ms: VecDeque::new(),
            late_ms: None,
        }
    }

    /// Takes the time between two syncs of an HPA that have changed its status. The reads of that HPA take `own_ms`.
    pub(super) fn add_interval(&mut self, interval_ms: i64, own_ms: f64, now_ms: UnixMs) {
        // There may have been a sync in between that has changed nothing.
        if interval_ms >= 2 * self.period_ms {
            return;
        }

        let wait_ms = ((interval_ms - self.period_ms) as f64 - own_ms).max(0.0);
        self.waits_ms.push_front((now_ms, wait_ms));
        self.waits_ms.truncate(INTERVALS);
        self.waits_ms
            .retain(|(at_ms, _)| now_ms - at_ms < self.period_ms);

        if self.lateness_ms(now_ms) > Some(PRECISION_MS) {
            self.late_ms = Some(now_ms);
        }
    }

    /// How long its syncs were seen to wait for a worker; `None` if that is unknown.
    pub(super) fn lateness_ms(&self, now_ms: UnixMs) -> Option<f64> {
        self.waits_within(SEEN_FOR_MS, now_ms).reduce(f64::min)
    }

    /// Whether several HPAs have waited in the last period. One or two may only have a slow scaler that Flyball doesn't read.
    pub(super) fn waits_for_workers(&self, now_ms: UnixMs) -> bool {
        let waits = self.waits_within(self.period_ms, now_ms);
        waits
            .filter(|wait_ms| *wait_ms > LONG_WAIT_SHARE * self.period_ms as f64)
            .count()
            == INTERVALS
    }

    /// Whether it is seen to be late, and responses of `response_ms` can be the reason.
    pub(super) fn waits_for_adapter(&self, response_ms: f64, now_ms: UnixMs) -> bool {
        self.was_late(now_ms) && self.busy_share(response_ms) >= 1.0
    }

    /// Whether it is seen to be on time, or else not seen while responses of `response_ms` leave its workers enough time.
    pub(super) fn has_spare_workers(&self, response_ms: f64, now_ms: UnixMs) -> bool {
        let has_time = self.busy_share(response_ms) < SPARE_BELOW;
        !self.was_late(now_ms) && (self.is_seen(now_ms) || has_time)
    }

    /// The share of a period that its workers need for responses of `response_ms`.
    fn busy_share(&self, response_ms: f64) -> f64 {
        response_ms * self.reads as f64 / WORKERS / self.period_ms as f64
    }

    fn waits_within(&self, time_ms: i64, now_ms: UnixMs) -> impl Iterator<Item = f64> {
        let waits = self.waits_ms.iter();
        let recent = waits.filter(move |(at_ms, _)| now_ms - at_ms < time_ms);
        recent.map(|(_, wait_ms)| *wait_ms)
    }

    /// The longest mean delay that leaves it enough workers, if all its reads take `best_ms` without a delay. Other metrics may be
    /// quicker than those that Flyball reads, so there is no such limit while it is seen to be on time.
    pub(super) fn tolerated_delay_ms(&self, best_ms: f64, now_ms: UnixMs) -> Option<f64> {
        if self.reads == 0 || self.is_on_time(now_ms) {
            return None;
        }

        let reads_of_worker = self.reads as f64 / WORKERS;
        let allowed_ms = FILLED_UP_TO * (self.period_ms as f64 + best_ms);
        let work_ms = allowed_ms.max(reads_of_worker * best_ms);
        let longest_response_ms = work_ms * (1.0 + LONGER_BY) / reads_of_worker;

        Some((longest_response_ms - best_ms).max(TOLERATED_MIN_MS))
    }

    fn is_on_time(&self, now_ms: UnixMs) -> bool {
        self.is_seen(now_ms) && !self.was_late(now_ms)
    }

    fn is_seen(&self, now_ms: UnixMs) -> bool {
        self.lateness_ms(now_ms).is_some()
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
            (90, 100.0, Some(502)),
            (1000, 10.0, Some(44)),
            (60, 1200.0, Some(31)),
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

            assert_eq!(built_in.lateness_ms(0), lateness_ms, "{seconds:?}");
            assert_eq!(built_in.is_on_time(0), lateness_ms == Some(0.0));
        }
    }

    #[test]
    fn it_waits_for_workers_while_three_intervals_exceed_their_own_reads_by_a_tenth_of_the_period()
    {
        for (seconds, own_ms, now_ms, waits) in [
            (&[18, 19, 18][..], 900.0, 0, true),
            (&[18, 19, 18], 900.0, 15_000, false),
            (&[18, 19, 18], 2_700.0, 0, false),
            (&[18, 19, 16], 900.0, 0, false),
            (&[25, 25], 900.0, 0, false),
        ] {
            let mut built_in = with_reads(180);
            for seconds in seconds {
                built_in.add_interval(seconds * 1000, own_ms, 0);
            }

            assert_eq!(built_in.waits_for_workers(now_ms), waits, "{seconds:?}");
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
