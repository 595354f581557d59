//! One reader and an adapter whose response times are given.

use super::*;

const PERIOD_MS: i64 = 15_000;

/// One read after the other, each as soon as the window allows it.
struct Reader {
    capacity: SpareCapacity,
    now_ms: UnixMs,
    reads: usize,
}

impl Reader {
    fn new() -> Self {
        Self {
            capacity: SpareCapacity::new(PERIOD_MS),
            now_ms: 0,
            reads: 0,
        }
    }

    fn read(&mut self, metric: usize, took_ms: i64, has_value: bool) {
        let response = Response {
            metric: MetricId::new("shop", "web", &metric.to_string()),
            sent_ms: self.now_ms.max(self.capacity.paused_until_ms()) + 1,
            has_value,
        };

        self.now_ms = response.sent_ms + took_ms;
        self.capacity.observe(response, Some(1), self.now_ms);
        self.reads += 1;
    }

    /// The number of reads in the next `seconds`. The metrics take turns, and each has its time in `times_ms`.
    fn pass(&mut self, seconds: i64, times_ms: &[i64]) -> usize {
        let end_ms = self.now_ms + seconds * 1000;
        let before = self.reads;

        while self.now_ms < end_ms {
            let metric = self.reads % times_ms.len();
            self.read(metric, times_ms[metric], true);
        }
        self.reads - before
    }

    fn is_paused(&self) -> bool {
        !self.capacity.admits(0, self.now_ms)
    }

    fn is_busy(&self) -> bool {
        self.capacity.slowdown(self.now_ms).is_some()
    }
}

#[test]
fn slower_responses_leave_one_probe_in_each_period_until_they_are_fast_again() {
    let mut reader = Reader::new();
    reader.pass(60, &[100]);
    assert!(!reader.is_paused() && !reader.is_busy());

    reader.pass(60, &[1000]);
    assert_eq!(reader.pass(29, &[1000]), 2);
    let slowdown = reader.capacity.slowdown(reader.now_ms).unwrap();
    assert_eq!(
        [slowdown.usual_ms, slowdown.best_ms].map(|ms| (ms / 100.0).round() as i64),
        [10, 1]
    );

    reader.pass(90, &[100]);
    assert!(!reader.is_paused());

    reader.pass(300, &[100]);
    assert!(!reader.is_busy());
}

#[test]
fn a_metric_that_is_always_slow_is_no_delay() {
    let mut reader = Reader::new();

    reader.pass(120, &[5, 3000, 200, 1200]);

    assert!(!reader.is_paused() && !reader.is_busy());
}

#[test]
fn a_queue_in_front_of_only_some_metrics_shows_in_the_mean() {
    let mut reader = Reader::new();
    reader.pass(10, &[20; 4]);

    reader.pass(40, &[20, 2900, 2900, 2900]);

    assert!(reader.is_paused() && reader.is_busy());
}

#[test]
fn one_metric_that_becomes_very_slow_does_not_stop_the_others() {
    let mut reader = Reader::new();
    let mut times_ms = [20; 20];
    reader.pass(10, &times_ms);

    times_ms[0] = 10_000;

    assert!(reader.pass(104, &times_ms) >= 180);
}

#[test]
fn one_slow_metric_among_few_does_not_keep_the_adapter_busy() {
    let mut reader = Reader::new();
    reader.pass(10, &[20, 20, 20]);

    reader.pass(400, &[20, 20, 2500]);

    assert!(!reader.is_paused() && !reader.is_busy());
}

#[test]
fn several_metrics_that_stay_slower_give_the_others_their_reads_back() {
    let mut reader = Reader::new();
    reader.pass(10, &[20; 4]);

    reader.pass(400, &[20, 20, 2500, 2500]);

    assert!(!reader.is_paused());
}

#[test]
fn an_adapter_that_stays_slower_gets_its_reads_back() {
    let mut reader = Reader::new();
    reader.pass(60, &[100]);

    reader.pass(900, &[1000]);

    assert!(!reader.is_paused() && !reader.is_busy());
}

#[test]
fn a_quick_failure_does_not_become_the_best_time() {
    let mut reader = Reader::new();
    reader.pass(60, &[1000]);

    reader.read(0, 1, false);
    reader.pass(60, &[1000]);

    assert!(!reader.is_paused() && !reader.is_busy());
}

#[test]
fn slow_failures_are_no_delay() {
    let mut reader = Reader::new();
    reader.pass(60, &[100]);

    for _ in 0..8 {
        reader.read(0, 3000, false);
    }

    assert!(!reader.is_paused() && !reader.is_busy());
}

#[test]
fn reads_that_a_wake_causes_take_the_place_of_own_ones() {
    let mut reader = Reader::new();
    // With so many reads, a first response doesn't enlarge the window.
    reader.capacity.set_built_in_reads(100);
    reader.read(0, 1000, true);
    assert_eq!(reader.capacity.paused_until_ms(), 4001);

    reader.capacity.count_caused_reads(2, reader.now_ms);
    assert_eq!(reader.capacity.paused_until_ms(), 12_001);

    reader.capacity.count_caused_reads(100, reader.now_ms);
    assert_eq!(reader.capacity.paused_until_ms(), reader.now_ms + PERIOD_MS);
}
