//! Estimates how many reads an adapter can take on top of those that Kubernetes would make. Time is passed in.
//!
//! The rule is that of LEDBAT (RFC 6817). A *window* says how many such reads may be in progress. It grows while responses are about as
//! fast as they have ever been, and shrinks when they are delayed. Unlike in LEDBAT, it can fall below one: a window of 0.1 is one read, and then
//! a pause of nine times its duration. That is needed, because one read next to the built-in controller's five already takes a sixth of an
//! adapter.
//!
//! If responses stay slow although hardly any reads are left, Flyball is not the cause. It then takes their times as the new best ones.

mod built_in;
mod response_times;

use flyball_clock::UnixMs;

use built_in::BuiltInController;
pub(crate) use response_times::MetricId;
use response_times::ResponseTimes;

/// Even an adapter that is full loses only a twentieth to this window.
const FIRST_WINDOW: f64 = 0.25;
/// The share by which a response without delay enlarges a window below one, or any window before the first delay.
const GROWTH: f64 = 0.35;
/// Otherwise, this is what a whole window of such responses adds. A whole read would take too much from the built-in controller.
const STEADY_GROWTH: f64 = 0.5;
/// The share that the window loses for each tolerated delay too many, and its limits. Halving it would leave too much capacity unused.
const SHRINKING: f64 = 0.3;
const SHRINKING_MIN: f64 = 0.1;
const SHRINKING_MAX: f64 = 0.4;

/// How long only probes are sent before slow responses count as normal.
const RELEARN_AFTER_MS: i64 = 60_000;
/// How long an adapter counts as busy after a delay. The window needs a part of that to recover.
const BUSY_FOR_MS: i64 = 300_000;

/// A read that has ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct Response {
    pub(super) metric: MetricId,
    pub(super) sent_ms: UnixMs,
    pub(super) has_value: bool,
}

/// What is known about one adapter.
#[derive(Debug)]
pub(super) struct SpareCapacity {
    built_in: BuiltInController,
    times: ResponseTimes,
    window: f64,
    paused_until_ms: UnixMs,
    /// How long the last response took.
    last_ms: i64,
    /// When the delay was last more than tolerated, and when the window last shrank.
    delayed_ms: Option<UnixMs>,
    shrunk_ms: Option<UnixMs>,
    probing_since_ms: Option<UnixMs>,
    /// After slow responses have become the best ones: the longest time that was acceptable before.
    former_limit_ms: Option<f64>,
}

impl SpareCapacity {
    pub(super) fn new(global_period_ms: i64) -> Self {
        Self {
            built_in: BuiltInController::new(global_period_ms),
            times: ResponseTimes::default(),
            window: FIRST_WINDOW,
            paused_until_ms: 0,
            last_ms: 0,
            delayed_ms: None,
            shrunk_ms: None,
            probing_since_ms: None,
            former_limit_ms: None,
        }
    }

    /// Sets the number of reads that the built-in controller sends to this adapter in each period.
    pub(super) fn set_built_in_reads(&mut self, reads: usize) {
        self.built_in.reads = reads;
    }

    /// Whether one more read may join `in_progress` others.
    pub(super) fn has_room(&self, in_progress: usize, now_ms: UnixMs) -> bool {
        now_ms >= self.paused_until_ms && in_progress < (self.window as usize).max(1)
    }

    pub(super) const fn paused_until_ms(&self) -> UnixMs {
        self.paused_until_ms
    }

    /// When a metric last had a value; `None` if its best time is unknown.
    pub(super) fn last_read_ms(&self, metric: MetricId) -> Option<UnixMs> {
        self.times.last_read_ms(metric)
    }

    /// Whether responses were delayed lately, or are still as slow as they were then.
    pub(super) fn is_busy(&self, now_ms: UnixMs) -> bool {
        let was_delayed = self
            .delayed_ms
            .is_some_and(|at_ms| now_ms - at_ms < BUSY_FOR_MS);
        let is_slower = |limit_ms| self.times.usual_best_ms() > limit_ms;

        was_delayed || self.former_limit_ms.is_some_and(is_slower)
    }

    /// How much later than its period the built-in controller probably syncs, because its workers wait for this adapter.
    pub(super) fn built_in_lateness_ms(&self) -> i64 {
        self.built_in.lateness_ms(self.times.usual_ms()) as i64
    }

    /// Counts reads that Flyball has made the built-in controller send.
    pub(super) fn count_caused_reads(&mut self, reads: usize, now_ms: UnixMs) {
        let pause_ms = self.time_for_read_ms(self.last_ms) * reads as i64;
        let until_ms = self.paused_until_ms.max(now_ms) + pause_ms;

        self.paused_until_ms = until_ms.min(now_ms + self.built_in.period_ms);
    }

    /// Learns from the response to any read. For a spare read, `spare_reads` is the number of those in progress, including itself.
    pub(super) fn observe(
        &mut self,
        response: Response,
        spare_reads: Option<usize>,
        now_ms: UnixMs,
    ) {
        let took_ms = (now_ms - response.sent_ms).max(0);
        self.last_ms = took_ms;

        // A quick failure says nothing about the adapter's speed, but a slow one can be a timeout.
        let best_ms = self.times.best_ms(response.metric);
        let is_measured = response.has_value || best_ms.is_some_and(|best_ms| took_ms > best_ms);
        if is_measured {
            self.times
                .add(response.metric, took_ms, self.tolerated_ms(), now_ms);
        }
        if is_measured && self.headroom() < 0.0 {
            self.delayed_ms = Some(now_ms);
        }

        // Other reads don't depend on the window, so they would change it however small it is.
        let Some(spare_reads) = spare_reads else {
            return;
        };
        if is_measured {
            self.resize(response.sent_ms, best_ms.is_some(), spare_reads, now_ms);
            self.relearn_if_only_probing(now_ms);
        }

        // With a window of one or more, this pause is over already.
        let next_ms = response.sent_ms + self.time_for_read_ms(took_ms);
        self.paused_until_ms = self.paused_until_ms.max(next_ms);
    }

    /// `is_known` says whether the metric had a best time before this response.
    fn resize(&mut self, sent_ms: UnixMs, is_known: bool, spare_reads: usize, now_ms: UnixMs) {
        let headroom = self.headroom();

        if headroom < 0.0 {
            // Reads that were sent before the last change don't show its effect.
            if is_known && Some(sent_ms) > self.shrunk_ms {
                let loss = (-headroom * SHRINKING).clamp(SHRINKING_MIN, SHRINKING_MAX);
                self.window = (self.window * (1.0 - loss)).max(self.window_of_probes());
                self.shrunk_ms = Some(now_ms);
            }
            return;
        }

        // The first response of a metric can't show a delay, unless it is too fast to have one.
        let is_quick = self.last_ms as f64 <= self.built_in.tolerated_delay_ms(0.0) / 2.0;
        let is_used = self.window < (spare_reads + 1) as f64;
        if is_used && (is_known || is_quick) {
            self.window += headroom * self.growth(is_known);
        }
    }

    /// One without any delay, and below zero if the delay is more than tolerated.
    fn headroom(&self) -> f64 {
        1.0 - self.times.delay_ms() / self.tolerated_ms()
    }

    /// What a response without delay adds to the window.
    fn growth(&self, is_known: bool) -> f64 {
        if self.window < 1.0 {
            GROWTH * self.window
        } else if is_known && self.shrunk_ms.is_none() {
            GROWTH
        } else {
            STEADY_GROWTH / self.window
        }
    }

    fn relearn_if_only_probing(&mut self, now_ms: UnixMs) {
        if self.shrunk_ms.is_none() || self.window > 2.0 * self.window_of_probes() {
            self.probing_since_ms = None;
            return;
        }

        let since_ms = *self.probing_since_ms.get_or_insert(now_ms);
        if now_ms - since_ms >= RELEARN_AFTER_MS {
            let limit_ms = self.times.usual_best_ms() + self.tolerated_ms();
            self.former_limit_ms.get_or_insert(limit_ms);
            self.times.forget();
            self.probing_since_ms = None;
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

    fn tolerated_ms(&self) -> f64 {
        self.built_in.tolerated_delay_ms(self.times.usual_best_ms())
    }
}

#[cfg(test)]
mod tests;
