//! How much an adapter's responses are delayed. Each metric is compared with its own best time, because KEDA's scalers differ.
//!
//! **Bound:** one entry for each metric that was read in the last two hours.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use flyball_clock::UnixMs;

/// How much the newest response counts in the mean of the delays, and in that of the best times.
const WEIGHT_OF_DELAY: f64 = 0.25;
const WEIGHT_OF_BEST: f64 = 0.125;
/// One response counts with at most this many tolerated delays.
const OUTLIER: f64 = 4.0;
/// After so many outliers in a row, a metric may be slow by itself. A busy adapter delays all metrics, and a slow scaler only one.
const OUTLIERS_OF_SLOW_METRIC: u32 = 3;
/// Its delay then counts with at most this many tolerated ones more than that of another metric.
const ABOVE_OTHER_METRIC: f64 = 1.5;

/// A best time is replaced after one or two such periods, because a metric can become slower for good.
const BEST_KEPT_MS: i64 = 600_000;
/// A metric that was not read for this time is forgotten.
const FORGET_MS: i64 = 3_600_000;

/// One metric of one autoscaler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct MetricId(u64);

impl MetricId {
    pub(crate) fn new(namespace: &str, autoscaler: &str, metric: &str) -> Self {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        Self(hasher.hash_one((namespace, autoscaler, metric)))
    }
}

#[derive(Debug)]
struct MetricTimes {
    best_ms: i64,
    /// The best time since `renewed_ms`, which replaces `best_ms` later.
    recent_best_ms: i64,
    renewed_ms: UnixMs,
    read_ms: UnixMs,
    outliers_in_a_row: u32,
}

impl MetricTimes {
    fn add(&mut self, took_ms: i64, now_ms: UnixMs) {
        if now_ms - self.renewed_ms >= BEST_KEPT_MS {
            self.best_ms = std::mem::replace(&mut self.recent_best_ms, took_ms);
            self.renewed_ms = now_ms;
        }

        self.best_ms = self.best_ms.min(took_ms);
        self.recent_best_ms = self.recent_best_ms.min(took_ms);
        self.read_ms = now_ms;
    }

    /// Returns whether the metric may be slow by itself.
    const fn count_outlier(&mut self, is_outlier: bool) -> bool {
        self.outliers_in_a_row = if is_outlier {
            self.outliers_in_a_row.saturating_add(1)
        } else {
            0
        };
        self.outliers_in_a_row > OUTLIERS_OF_SLOW_METRIC
    }
}

#[derive(Debug, Default)]
pub(super) struct ResponseTimes {
    metrics: BTreeMap<MetricId, MetricTimes>,
    /// The best time of any metric.
    fastest_ms: Option<i64>,
    usual_best_ms: Option<f64>,
    delay_ms: f64,
    /// The newest delay with its metric, and the newest one of any other metric.
    last_delay_ms: Option<(MetricId, f64)>,
    other_delay_ms: Option<f64>,
    swept_ms: UnixMs,
}

impl ResponseTimes {
    /// The mean of the recent delays.
    pub(super) const fn delay_ms(&self) -> f64 {
        self.delay_ms
    }

    /// The mean of the best times of the metrics that were read lately.
    pub(super) fn usual_best_ms(&self) -> f64 {
        self.usual_best_ms.unwrap_or_default()
    }

    /// How long a response takes at present.
    pub(super) fn usual_ms(&self) -> f64 {
        self.usual_best_ms() + self.delay_ms
    }

    pub(super) fn best_ms(&self, metric: MetricId) -> Option<i64> {
        self.metrics.get(&metric).map(|times| times.best_ms)
    }

    pub(super) fn last_read_ms(&self, metric: MetricId) -> Option<UnixMs> {
        self.metrics.get(&metric).map(|times| times.read_ms)
    }

    /// Starts again without any best time.
    pub(super) fn forget(&mut self) {
        *self = Self::default();
    }

    pub(super) fn add(
        &mut self,
        metric: MetricId,
        took_ms: i64,
        tolerated_ms: f64,
        now_ms: UnixMs,
    ) {
        self.sweep(now_ms);
        let fastest_ms = self.fastest_ms.map_or(took_ms, |ms| ms.min(took_ms));
        self.fastest_ms = Some(fastest_ms);

        let best_ms = if let Some(times) = self.metrics.get_mut(&metric) {
            times.add(took_ms, now_ms);

            let best_ms = times.best_ms;
            let delay_ms = (took_ms - best_ms) as f64;
            let is_slow = times.count_outlier(delay_ms > OUTLIER * tolerated_ms);
            self.add_delay(metric, delay_ms, is_slow, tolerated_ms);
            best_ms
        } else {
            // The first response is probably delayed like the others. A guess that is too low would look like a lasting delay.
            let best_ms = fastest_ms.max(took_ms - (self.delay_ms / 2.0) as i64);
            let times = MetricTimes {
                best_ms,
                recent_best_ms: took_ms,
                renewed_ms: now_ms,
                read_ms: now_ms,
                outliers_in_a_row: 0,
            };
            self.metrics.insert(metric, times);
            best_ms
        };

        let usual_ms = self.usual_best_ms.get_or_insert(best_ms as f64);
        *usual_ms += WEIGHT_OF_BEST * (best_ms as f64 - *usual_ms);
    }

    fn add_delay(&mut self, metric: MetricId, delay_ms: f64, is_slow: bool, tolerated_ms: f64) {
        if let Some((last, last_ms)) = self.last_delay_ms
            && last != metric
        {
            self.other_delay_ms = Some(last_ms);
        }

        let mut delay_ms = delay_ms.min(OUTLIER * tolerated_ms);
        if is_slow && let Some(other_ms) = self.other_delay_ms {
            delay_ms = delay_ms.min(other_ms + ABOVE_OTHER_METRIC * tolerated_ms);
        }

        self.last_delay_ms = Some((metric, delay_ms));
        self.delay_ms += WEIGHT_OF_DELAY * (delay_ms - self.delay_ms);
    }

    fn sweep(&mut self, now_ms: UnixMs) {
        if now_ms - self.swept_ms >= FORGET_MS {
            self.metrics
                .retain(|_, times| now_ms - times.read_ms < FORGET_MS);
            self.swept_ms = now_ms;
        }
    }
}
