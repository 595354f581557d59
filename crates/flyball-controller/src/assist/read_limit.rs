//! The rate limit of `--assist`: each time that Flyball reads the metrics of an HPA, it first waits for its turn.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_clock::Clock;
use flyball_core::time::{Instant, Span};

use crate::cache::hpa_cache::key_of;
use crate::client::token_bucket::TokenBucket;
use crate::events::event::Event;
use crate::key::ObjectKey;
use crate::schedule::lanes::{Backend, MetricsApi};
use crate::schedule::lateness::Lateness;
use crate::schedule::limit::{RateLimit, Rates, Throttled};
use crate::schedule::overdue::Due;

pub(crate) struct ReadRateLimit {
    rates: Rates,
    /// One for each [`MetricsApi`]. That of resource metrics is also for all other requests.
    buckets: Mutex<[Option<TokenBucket>; 3]>,
    lateness: Lateness,
    clock: Clock,
}

impl ReadRateLimit {
    pub(crate) fn new(rates: Rates, lateness: Lateness, clock: Clock) -> Self {
        Self {
            rates,
            buckets: Mutex::default(),
            lateness,
            clock,
        }
    }

    /// Waits until the metrics of an HPA may be read. Returns which limit it has waited for.
    pub(super) async fn wait(&self, hpa: &HorizontalPodAutoscaler) -> Throttled {
        let apis = (hpa.spec.metrics.iter()).map(|metric| MetricsApi::of_type(&metric.r#type));
        // Without a limit of their own, the reads of one HPA count as one.
        let of_adapters =
            apis.filter(|api| *api != MetricsApi::Resource && self.rates.adapter.is_some());
        let waits = of_adapters.map(|api| self.reserve(api));
        let longest = waits.max_by_key(|(_, wait)| *wait);
        let (limit, wait) = longest.unwrap_or_else(|| self.reserve(MetricsApi::Resource));
        if !wait.is_zero() {
            self.clock.sleep(wait).await;
        }
        let mut throttled = Throttled::default();
        throttled.add(limit, wait.as_millis() as i64);
        throttled
    }

    /// Counts a read that has waited and run since the time `began`. Returns an event if the HPA can't keep its period.
    pub(super) fn ended(
        &self,
        hpa: &HorizontalPodAutoscaler,
        period: Span,
        began: Instant,
        throttled: Throttled,
    ) -> Option<Event> {
        // A time that is shorter than the period only shifts the reads. A longer one is the time between two of them.
        let due = Due {
            at_ms: began.0 + period.0,
            period_ms: period.0,
        };
        (self.lateness).ended(&key_of(hpa), due, throttled, self.clock.now_ms())
    }

    /// Waits for a turn that reads no metrics.
    pub(super) async fn wait_for_api_server(&self) {
        let (_, wait) = self.reserve(MetricsApi::Resource);
        if !wait.is_zero() {
            self.clock.sleep(wait).await;
        }
    }

    /// An HPA is no longer assisted.
    pub(super) fn forget(&self, hpa: &ObjectKey) {
        self.lateness.forget(hpa);
    }

    fn reserve(&self, api: MetricsApi) -> (RateLimit, Duration) {
        let (limit, rate) = self.rates.of(&Backend::Metrics(api));
        let now_ms = self.clock.now_ms();
        let mut buckets = self.buckets.lock().unwrap_or_else(PoisonError::into_inner);
        let bucket = buckets[api as usize]
            .get_or_insert_with(|| TokenBucket::new(rate.per_second, rate.burst, now_ms));
        (limit, bucket.reserve(now_ms))
    }
}
