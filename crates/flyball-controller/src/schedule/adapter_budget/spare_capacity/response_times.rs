//! How much an adapter's responses are delayed. Each metric is compared with its own best time, because KEDA's scalers differ.
//!
//! **Bound:** one entry for each metric that was read in the last two hours.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use flyball_api::time::UnixMs;

/// How much the newest response counts in the means. With more, a few slow responses of a hosted source would look like a queue.
const WEIGHT: f64 = 0.125;
/// The same for the present response time, which has to follow quickly.
const WEIGHT_IN_USUAL: f64 = 0.25;
/// One response counts with at most this many harmless delays.
const OUTLIER: f64 = 4.0;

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
#[expect(clippy::struct_field_names, reason = "the names say the unit")]
struct MetricTimes {
    best_ms: i64,
    /// The best time since `renewed_ms`, which replaces `best_ms` later.
    recent_best_ms: i64,
    renewed_ms: UnixMs,
    read_ms: UnixMs,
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
}

#[derive(Debug, Default)]
pub(super) struct ResponseTimes {
    metrics: BTreeMap<MetricId, MetricTimes>,
    /// The best time of any metric.
    fastest_ms: Option<i64>,
    usual_best_ms: Option<f64>,
    delay_ms: f64,
    /// A mean in which outliers count in full.
    whole_delay_ms: f64,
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
        self.usual_best_ms() + self.whole_delay_ms
    }

    pub(super) fn last_read_ms(&self, metric: MetricId) -> Option<UnixMs> {
        self.metrics.get(&metric).map(|times| times.read_ms)
    }

    /// Starts again without any best time.
    pub(super) fn forget(&mut self) {
        *self = Self::default();
    }

    /// Returns how much slower this response is than the best one before it; `None` for the first one of a metric.
    pub(super) fn add(
        &mut self,
        metric: MetricId,
        took_ms: i64,
        harmless_ms: f64,
        now_ms: UnixMs,
    ) -> Option<f64> {
        self.sweep(now_ms);
        let fastest_ms = self.fastest_ms.map_or(took_ms, |ms| ms.min(took_ms));
        self.fastest_ms = Some(fastest_ms);

        let Some(times) = self.metrics.get_mut(&metric) else {
            // It is probably delayed like the others.
            let best_ms = fastest_ms.max(took_ms - self.delay_ms as i64);
            let times = MetricTimes {
                best_ms,
                recent_best_ms: took_ms,
                renewed_ms: now_ms,
                read_ms: now_ms,
            };
            self.metrics.insert(metric, times);
            self.add_best(best_ms);
            return None;
        };

        let slower_ms = (took_ms - times.best_ms) as f64;
        times.add(took_ms, now_ms);
        let best_ms = times.best_ms;
        self.add_best(best_ms);

        let delay_ms = (took_ms - best_ms) as f64;
        self.delay_ms += WEIGHT * (delay_ms.min(OUTLIER * harmless_ms) - self.delay_ms);
        self.whole_delay_ms += WEIGHT_IN_USUAL * (delay_ms - self.whole_delay_ms);
        Some(slower_ms.min(delay_ms))
    }

    fn add_best(&mut self, best_ms: i64) {
        let usual_ms = self.usual_best_ms.get_or_insert(best_ms as f64);
        *usual_ms += WEIGHT * (best_ms as f64 - *usual_ms);
    }

    fn sweep(&mut self, now_ms: UnixMs) {
        if now_ms - self.swept_ms >= FORGET_MS {
            self.metrics
                .retain(|_, times| now_ms - times.read_ms < FORGET_MS);
            self.swept_ms = now_ms;
        }
    }
}
