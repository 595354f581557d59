//! The part of a sync that reads the metrics.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::selector::Selector;
use flyball_core::failure::ComputeError;
use flyball_core::policy::{Policy, Text};
use flyball_core::snapshot::ScaleView;

use super::Reconciler;
use crate::sync::all_metrics::read_all;
use crate::sync::gather::{TimedReading, failure, metric_count, needs_pods, unavailable};

impl Reconciler {
    /// Checks the selector of the scale, and reads the metrics.
    pub(super) async fn metrics(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &str,
        scale: ScaleView,
    ) -> (Result<(), ComputeError>, Vec<TimedReading>) {
        match self.gatherer.selector(hpa, selector) {
            Ok(selector) => (Ok(()), self.readings(hpa, policy, &selector, scale).await),
            Err(error) => (Err(error), Vec::new()),
        }
    }

    /// Reads the metrics one after the other, so that each waits only for its own API.
    pub(super) async fn readings(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
        scale: ScaleView,
    ) -> Vec<TimedReading> {
        let read = |index| self.reading(hpa, policy, selector, scale, index);
        read_all(metric_count(hpa, policy), read).await
    }

    /// Reads the metric with this `index` in the spec.
    async fn reading(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
        scale: ScaleView,
        index: usize,
    ) -> TimedReading {
        let gatherer = &self.gatherer;
        if let Some(why) = self.unlisted_pods(hpa)
            && needs_pods(&policy.metrics[index])
        {
            let text = format!("unable to get pods while calculating replica count: {why}");
            return unavailable(text);
        }

        if let Some(known) = self.observer.known_total(hpa, index) {
            return match known.value(&policy.metrics[index], scale) {
                Some(total) => gatherer.reading_of_total(hpa, policy, selector, index, total),
                None => unavailable("not requested, because the other controller can't read it"),
            };
        }

        // A reading that needs no request of its own doesn't wait for a rate limit.
        let started = self.clock.elapsed();
        let shared = gatherer.shared_reading_of(hpa, policy, selector, index);
        if let Some(gathered) = shared.await {
            let took = self.clock.elapsed().saturating_sub(started);
            return TimedReading { gathered, took };
        }

        if let Some(error) = self.repeated_error(hpa, index) {
            return unavailable(error);
        }

        let reading = gatherer.reading_in_lane(hpa, policy, selector, index).await;
        self.read_pauses
            .observe(hpa, index, failure(&reading), self.clock.now_ms());
        reading
    }

    /// With a short period, syncs repeat the error of a metric that has just failed, and go on with their other metrics.
    fn repeated_error(&self, hpa: &HorizontalPodAutoscaler, index: usize) -> Option<Text> {
        let read_pauses = &self.read_pauses;
        let error = read_pauses.recent_error(hpa, index, self.clock.now_ms())?;
        let period = self.cache.scaled_objects.sync_period(hpa, self.gates)?;

        read_pauses.is_short(period).then_some(error)
    }

    fn unlisted_pods(&self, hpa: &HorizontalPodAutoscaler) -> Option<String> {
        let pods = self.gatherer.pods.lock();
        pods.unlisted(&hpa.metadata.namespace).map(str::to_owned)
    }
}
