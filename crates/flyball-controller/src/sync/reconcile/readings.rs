//! The part of a sync that reads the metrics.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::selector::Selector;
use flyball_bridge::keda;
use flyball_core::Policy;
use flyball_core::failure::ComputeError;

use super::Reconciler;
use crate::schedule::lanes::MetricId;
use crate::sync::adapter_reads::metric_id;
use crate::sync::all_metrics::read_all;
use crate::sync::gather::{TimedReading, first_failure, needs_pods, unavailable};

impl Reconciler {
    /// Checks the selector of the scale, and reads the metrics.
    pub(super) async fn metrics(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &str,
    ) -> (Result<(), ComputeError>, Vec<TimedReading>) {
        match self.gatherer.selector(hpa, selector) {
            Ok(selector) => (Ok(()), self.readings(hpa, policy, &selector).await),
            Err(error) => (Err(error), Vec::new()),
        }
    }

    /// Reads the metrics one after the other, so that each waits only for its own API.
    pub(super) async fn readings(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
    ) -> Vec<TimedReading> {
        if hpa.spec.metrics.len() == 1 {
            return self.reading(hpa, policy, selector).await;
        }

        let mut hpa = Box::new(hpa.clone());
        let mut policy = Box::new(policy.clone());
        let specs = std::mem::take(&mut hpa.spec.metrics);
        let metrics = std::mem::take(&mut policy.metrics);

        let read_alone = |index: usize| {
            let mut hpa = hpa.clone();
            let mut policy = policy.clone();
            hpa.spec.metrics = vec![specs[index].clone()];
            policy.metrics = vec![metrics[index].clone()];

            async move { self.reading(&hpa, &policy, selector).await }
        };

        let readings = read_all(specs.len().min(metrics.len()), read_alone).await;
        readings.into_iter().flatten().collect()
    }

    /// Reads the metric of an HPA that has only one.
    async fn reading(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
    ) -> Vec<TimedReading> {
        let needs_pods = policy.metrics.iter().any(|metric| needs_pods(metric));
        if let Some(why) = self.unlisted_pods(hpa).filter(|_| needs_pods) {
            let text = format!("unable to get pods while calculating replica count: {why}");
            return vec![unavailable(text)];
        }

        // A reading that needs no request of its own doesn't wait for a rate limit.
        let started = self.clock.elapsed();
        if let Some(gathered) = self.gatherer.shared_reading(hpa, policy, selector).await {
            let took = self.clock.elapsed().saturating_sub(started);
            return vec![TimedReading { gathered, took }];
        }

        match keda_metric(hpa) {
            Some(metric) => Box::pin(self.keda_reading(metric, hpa, policy, selector)).await,
            None => self.gatherer.readings(hpa, policy, selector).await,
        }
    }

    /// Reads a metric from KEDA, unless that has just failed.
    async fn keda_reading(
        &self,
        metric: MetricId,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
    ) -> Vec<TimedReading> {
        if let Some(error) = self.failed_reads.recent(metric, self.clock.elapsed()) {
            return vec![unavailable(error)];
        }

        let readings = self.gatherer.readings(hpa, policy, selector).await;

        if let Some(error) = first_failure(&readings)
            && let Some(period) = self.cache.scaled_objects.sync_period(hpa, self.gates)
        {
            self.failed_reads
                .add(metric, error.clone(), period, self.clock.elapsed());
        }
        readings
    }

    fn unlisted_pods(&self, hpa: &HorizontalPodAutoscaler) -> Option<String> {
        let pods = self.gatherer.pods.lock();
        pods.unlisted(&hpa.metadata.namespace).map(str::to_owned)
    }
}

/// The only metric of an HPA, if KEDA serves it.
fn keda_metric(hpa: &HorizontalPodAutoscaler) -> Option<MetricId> {
    let metric = hpa.spec.metrics.first()?;
    let is_of_keda = metric.external.is_some() && keda::owner(hpa).is_some();

    is_of_keda.then(|| metric_id(hpa, metric))?
}
