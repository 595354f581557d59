//! Estimates how many reads an adapter can take on top of those that Kubernetes would make. Time is passed in.
//!
//! As in LEDBAT (RFC 6817), a *window* says how many such reads may be in progress. It can fall below one: a window of 0.1 is one read, and
//! then a pause of nine times its duration. That is needed, because one read next to the built-in controller's five already takes a sixth
//! of an adapter.
//!
//! The window grows with each response that is not delayed, and is halved in two cases:
//! - All responses are delayed for a while. That shows a queue, because times that only vary have quick ones in between.
//! - The mean delay makes Kubernetes' syncs late. That also finds a queue in front of only some metrics.
//!
//! It doesn't grow beyond its first size while all workers of the built-in controller are seen to wait for the adapter.
//!
//! If responses stay slow although hardly any reads are left, Flyball is not the cause. It then takes their times as the new best ones.

mod built_in;
mod response_times;

use flyball_api::time::UnixMs;

use built_in::BuiltInController;
pub(crate) use response_times::MetricId;
use response_times::ResponseTimes;

/// Even an adapter that is full loses only a twentieth to this window.
const FIRST_WINDOW: f64 = 0.25;
/// The share by which a whole window of responses without delay enlarges it.
const GROWTH: f64 = 0.35;
/// For this time after it was halved, they only add this much to a window above one. Otherwise a queue would be back at once.
const STEADY_FOR_MS: i64 = 30_000;
const STEADY_GROWTH: f64 = 0.1;

/// A response is delayed if it exceeds its best time by this share of the global period.
const DELAYED_SHARE: f64 = 0.045;
/// So many delayed responses in a row, which also span this time, show a queue.
const QUEUE_RESPONSES: u32 = 5;
const QUEUE_MS: i64 = 3_000;
/// Times count as equal if they differ by this share of a harmless delay.
const NOISE_SHARE: f64 = 0.1;
/// The mean delay that is never tolerated, as a share of the global period.
const MEAN_DELAY_SHARE: f64 = 0.065;

/// How long only probes are sent before slow responses count as normal.
const RELEARN_AFTER_MS: i64 = 60_000;
/// How long a slowdown explains late syncs. The window needs a part of that to recover.
const BUSY_FOR_MS: i64 = 300_000;

/// A read that has ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Response {
    pub(crate) metric: MetricId,
    pub(crate) sent_ms: UnixMs,
    pub(crate) has_value: bool,
}

/// The mean times of an adapter's responses, when they were last too slow.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Slowdown {
    pub(crate) usual_ms: f64,
    pub(crate) best_ms: f64,
}

/// The newest responses, as long as all of them are delayed.
#[derive(Clone, Copy, Debug)]
struct DelayedResponses {
    count: u32,
    since_ms: UnixMs,
}

/// What is known about one adapter.
#[derive(Debug)]
pub(crate) struct SpareCapacity {
    built_in: BuiltInController,
    times: ResponseTimes,
    delayed: Option<DelayedResponses>,
    window: f64,
    paused_until_ms: UnixMs,
    /// How long the last response took.
    last_ms: i64,
    slowdown: Option<(Slowdown, UnixMs)>,
    halved_ms: Option<UnixMs>,
    /// Since when only probes are sent, and the window at that time.
    probing: Option<(UnixMs, f64)>,
}

impl SpareCapacity {
    pub(crate) fn new(global_period_ms: i64) -> Self {
        Self {
            built_in: BuiltInController::new(global_period_ms),
            times: ResponseTimes::default(),
            delayed: None,
            window: FIRST_WINDOW,
            paused_until_ms: 0,
            last_ms: 0,
            slowdown: None,
            halved_ms: None,
            probing: None,
        }
    }

    /// Sets the number of reads that the built-in controller sends to this adapter in each period.
    pub(crate) fn set_built_in_reads(&mut self, reads: usize) {
        self.built_in.reads = reads;
    }

    /// Takes the time between two syncs of an HPA by the built-in controller, without the time of that HPA's own reads.
    pub(crate) fn add_built_in_interval(&mut self, interval_ms: i64, own_ms: f64, now_ms: UnixMs) {
        self.built_in.add_interval(interval_ms, own_ms, now_ms);
    }

    /// How long so many reads take at present, one after the other.
    pub(crate) fn usual_time_ms(&self, reads: usize) -> f64 {
        reads as f64 * self.times.usual_ms()
    }

    pub(crate) fn built_in_waits_for_workers(&self, now_ms: UnixMs) -> bool {
        self.built_in.waits_for_workers(now_ms)
    }

    /// Whether one more read may join `in_progress` others.
    pub(crate) fn admits(&self, in_progress: usize, now_ms: UnixMs) -> bool {
        now_ms >= self.paused_until_ms && in_progress < (self.window as usize).max(1)
    }

    pub(crate) const fn paused_until_ms(&self) -> UnixMs {
        self.paused_until_ms
    }

    /// When a metric last had a value; `None` if its best time is unknown.
    pub(crate) fn last_read_ms(&self, metric: MetricId) -> Option<UnixMs> {
        self.times.last_read_ms(metric)
    }

    /// `None` unless responses were too slow lately.
    pub(crate) fn slowdown(&self, now_ms: UnixMs) -> Option<Slowdown> {
        let (slowdown, at_ms) = self.slowdown?;
        (now_ms - at_ms < BUSY_FOR_MS).then_some(slowdown)
    }

    /// How long the syncs of the built-in controller are seen to wait for a worker; at most one global period.
    pub(crate) fn built_in_lateness_ms(&self, now_ms: UnixMs) -> i64 {
        self.built_in.lateness_ms(now_ms).unwrap_or_default() as i64
    }

    /// Counts reads that Flyball has made the built-in controller send.
    pub(crate) fn count_caused_reads(&mut self, reads: usize, now_ms: UnixMs) {
        let pause_ms = self.time_for_read_ms(self.last_ms) * reads as i64;
        let until_ms = self.paused_until_ms.max(now_ms) + pause_ms;

        self.paused_until_ms = until_ms.min(now_ms + self.built_in.period_ms);
    }

    /// Learns from the response to any read. For a spare read, `spare_reads` is the number of those in progress, including itself.
    pub(crate) fn observe(
        &mut self,
        response: Response,
        spare_reads: Option<usize>,
        now_ms: UnixMs,
    ) {
        self.last_ms = (now_ms - response.sent_ms).max(0);

        // A failure pauses only its own autoscaler, or else one broken scaler would stop all others.
        if response.has_value {
            let is_known = self.measure(response.metric, now_ms);

            // Other reads don't depend on the window, so they would change it however small it is.
            if let Some(spare_reads) = spare_reads {
                self.resize(response.sent_ms, is_known, spare_reads, now_ms);
                self.relearn_if_only_probing(now_ms);
            }
        }

        // With a window of one or more, this pause is over already.
        if spare_reads.is_some() {
            let next_ms = response.sent_ms + self.time_for_read_ms(self.last_ms);
            self.paused_until_ms = self.paused_until_ms.max(next_ms);
        }
    }

    /// Compares the last response with the best one of its metric. Returns false if that can't show a delay: the response is the first,
    /// or it is so much quicker that the best one must have waited in a queue, as after a start.
    fn measure(&mut self, metric: MetricId, now_ms: UnixMs) -> bool {
        let harmless_ms = self.harmless_ms(self.times.usual_best_ms(), now_ms);
        let Some(delay_ms) = self.times.add(metric, self.last_ms, harmless_ms, now_ms) else {
            return false;
        };

        self.delayed = (delay_ms > self.delayed_above_ms()).then(|| DelayedResponses {
            count: self.delayed.map_or(1, |last| last.count.saturating_add(1)),
            since_ms: self.delayed.map_or(now_ms, |last| last.since_ms),
        });

        if self.is_too_slow(now_ms) {
            let slowdown = Slowdown {
                usual_ms: self.times.usual_ms(),
                best_ms: self.times.usual_best_ms(),
            };
            self.slowdown = Some((slowdown, now_ms));
        }
        delay_ms >= -NOISE_SHARE * harmless_ms
    }

    /// `is_known` says whether the response can show a delay.
    fn resize(&mut self, sent_ms: UnixMs, is_known: bool, spare_reads: usize, now_ms: UnixMs) {
        if self.is_too_slow(now_ms) {
            // Reads don't show the effect of the last change until the queue has had time to drain.
            if is_known && Some(sent_ms - QUEUE_MS) > self.halved_ms {
                self.halve(now_ms);
            }
            return;
        }

        // Any other response counts if it is too fast to have a delay, or if the built-in controller has workers to spare.
        let is_quick = self.last_ms as f64 <= self.harmless_ms(0.0, now_ms) / 2.0;
        let has_workers = self
            .built_in
            .has_spare_workers(self.times.usual_ms(), now_ms);
        let is_used = self.window < (spare_reads + 1) as f64;
        if is_used && self.delayed.is_none() && (is_known || is_quick || has_workers) {
            self.window += self.growth(is_known, now_ms);
        }

        // Among the reads of busy workers, one more makes each response hardly slower, but their period a fifth longer.
        let best_ms = self.times.usual_best_ms();
        if self.built_in.waits_for_adapter(best_ms, now_ms) {
            self.window = self.window.min(FIRST_WINDOW);
        }
    }

    fn is_too_slow(&self, now_ms: UnixMs) -> bool {
        let has_queue = self.delayed.is_some_and(|delayed| {
            delayed.count >= QUEUE_RESPONSES && now_ms - delayed.since_ms >= QUEUE_MS
        });
        let tolerated_ms = self.tolerated_mean_ms(self.times.usual_best_ms(), now_ms);

        has_queue || self.times.delay_ms() > tolerated_ms
    }

    /// What a response without delay adds to the window.
    fn growth(&self, is_known: bool, now_ms: UnixMs) -> f64 {
        let is_steady = (self.halved_ms).is_some_and(|at_ms| now_ms - at_ms < STEADY_FOR_MS);

        if self.window < 1.0 {
            GROWTH * self.window
        } else if is_known && !is_steady {
            GROWTH
        } else {
            STEADY_GROWTH / self.window
        }
    }

    fn halve(&mut self, now_ms: UnixMs) {
        let smallest = self.window_of_probes();
        self.window = (self.window / 2.0).max(smallest);
        self.halved_ms = Some(now_ms);

        if self.window <= smallest {
            self.probing.get_or_insert((now_ms, smallest));
        }
    }

    fn relearn_if_only_probing(&mut self, now_ms: UnixMs) {
        let Some((since_ms, window)) = self.probing else {
            return;
        };

        if self.window > 2.0 * window {
            self.probing = None;
        } else if now_ms - since_ms >= RELEARN_AFTER_MS {
            self.times.forget();
            self.delayed = None;
            self.probing = None;
        }
    }

    /// The window that allows one read in each global period.
    fn window_of_probes(&self) -> f64 {
        let window = self.times.usual_ms().max(1.0) / self.built_in.period_ms as f64;
        window.min(FIRST_WINDOW)
    }

    /// The time from one read to the next that the window allows, if they take `took_ms`.
    fn time_for_read_ms(&self, took_ms: i64) -> i64 {
        ((took_ms as f64 / self.window) as i64).min(self.built_in.period_ms)
    }

    /// A delay that all responses could have without making the window smaller.
    fn harmless_ms(&self, best_ms: f64, now_ms: UnixMs) -> f64 {
        let tolerated_ms = self.tolerated_mean_ms(best_ms, now_ms);
        tolerated_ms.min(self.delayed_above_ms())
    }

    fn delayed_above_ms(&self) -> f64 {
        DELAYED_SHARE * self.built_in.period_ms as f64
    }

    /// The longest mean delay that does no harm, if responses take `best_ms` without it.
    fn tolerated_mean_ms(&self, best_ms: f64, now_ms: UnixMs) -> f64 {
        let longest_ms = MEAN_DELAY_SHARE * self.built_in.period_ms as f64;
        let for_workers_ms = self.built_in.tolerated_delay_ms(best_ms, now_ms);

        for_workers_ms.map_or(longest_ms, |ms| ms.min(longest_ms))
    }
}

#[cfg(test)]
mod tests;
