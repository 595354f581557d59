//! When a status is written that only has new values. Every write costs the API server, etcd and all watchers much more than the sync
//! itself. So with many HPAs, or with `--status-min-interval`, such a status waits for a background writer.
//!
//! A twin's [`Heartbeat`] sets the opposite limit: its status is written now and then even without a change.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus as Status, MetricStatus,
};
use flyball_api::gates::Gates;
use flyball_api::time::UnixMs;
use flyball_hpa::kind::{Kind, kind_of};
use flyball_hpa::messages::heartbeat::Heartbeat;
use flyball_hpa::period::sync_period;

use crate::config::spread::{WHOLE_PPM, place_ppm};
use crate::key::ObjectKey;
use crate::sync::act::waiting::WaitingStatuses;

/// The pace of these writes. **Bound:** one time and one status for each HPA, removed with it. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct StatusPace {
    interval: Duration,
    /// When a sync has last written the status of each HPA itself; empty without an interval.
    written: Arc<Mutex<BTreeMap<ObjectKey, Duration>>>,
    pub(crate) waiting: WaitingStatuses,
    /// The sync period of twins without their own; `None` if twins get no heartbeats.
    twin_period: Option<Duration>,
}

impl StatusPace {
    /// At least `interval` between two writes that only change the usage; zero for no limit.
    pub fn new(interval: Duration) -> Self {
        Self {
            interval,
            ..Self::default()
        }
    }

    /// Gives twins heartbeats. `period` is the controller's sync period.
    pub(crate) fn add_heartbeats(&mut self, period: Duration) {
        self.twin_period = Some(period);
    }

    /// The heartbeat of a sync that ends now, if `hpa` gets one.
    pub(crate) fn heartbeat(
        &self,
        hpa: &HorizontalPodAutoscaler,
        now_ms: UnixMs,
    ) -> Option<Heartbeat> {
        let default = self.twin_period.filter(|_| kind_of(hpa) == Kind::Twin)?;
        // The period of a twin depends on no feature gate.
        let period = sync_period(hpa, Gates::default()).unwrap_or(default);
        Some(Heartbeat::new(now_ms, period))
    }

    /// Says that a background writer runs. Without an interval, only a controller with many HPAs uses it.
    pub(crate) fn use_writer(&self, has_many_hpas: bool) {
        self.waiting
            .set_on(has_many_hpas || !self.interval.is_zero());
    }

    /// When a status that only has new values is due; all times count from the start. Each HPA has its own moment in each interval, so
    /// that statuses which have changed together are not written together.
    pub(crate) fn due(&self, hpa: &ObjectKey, now: Duration) -> Duration {
        if self.interval.is_zero() {
            return now;
        }

        let first = self.interval / WHOLE_PPM * place_ppm(&hpa.to_string());
        let earliest = now.max(self.end_of_interval(hpa));
        let intervals = earliest
            .saturating_sub(first)
            .as_nanos()
            .div_ceil(self.interval.as_nanos());

        let intervals = u32::try_from(intervals).unwrap_or(u32::MAX);
        first.saturating_add(self.interval.saturating_mul(intervals))
    }

    /// The end of the interval after the last status that a sync of this HPA has written itself.
    pub(crate) fn end_of_interval(&self, hpa: &ObjectKey) -> Duration {
        let last = self.written().get(hpa).copied();
        last.map_or(Duration::ZERO, |last| last.saturating_add(self.interval))
    }

    /// A sync has written a status.
    pub(crate) fn wrote(&self, hpa: ObjectKey, now: Duration) {
        if !self.interval.is_zero() {
            self.written().insert(hpa, now);
        }
    }

    /// The HPA is gone.
    pub(crate) fn forget(&self, hpa: &ObjectKey) {
        self.written().remove(hpa);
        self.waiting.forget(hpa);
    }

    fn written(&self) -> MutexGuard<'_, BTreeMap<ObjectKey, Duration>> {
        self.written.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whether `new` differs from `old` only in the values of its metrics.
pub(crate) fn has_only_new_values(old: &Status, new: &Status) -> bool {
    let Status {
        observed_generation,
        last_scale_time,
        current_replicas,
        desired_replicas,
        current_metrics,
        conditions,
        rest,
    } = new;

    let old_metrics = old.current_metrics.iter().map(identity);

    old_metrics.eq(current_metrics.iter().map(identity))
        && old.observed_generation == *observed_generation
        && old.last_scale_time == *last_scale_time
        && old.current_replicas == *current_replicas
        && old.desired_replicas == *desired_replicas
        && old.conditions == *conditions
        && old.rest == *rest
}

/// What a metric measures, without its value. A metric that has failed has no type.
fn identity(metric: &MetricStatus) -> impl PartialEq {
    let object = metric.object.as_ref();
    let container = metric.container_resource.as_ref();

    (
        &metric.r#type,
        object.map(|one| (&one.metric, &one.described_object)),
        metric.pods.as_ref().map(|one| &one.metric),
        metric.resource.as_ref().map(|one| &one.name),
        container.map(|one| (&one.name, &one.container)),
        metric.external.as_ref().map(|one| &one.metric),
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn status(usage: i32, replicas: i32) -> Status {
        let cpu = json!({"type": "Resource", "resource": {"name": "cpu", "current": {"averageUtilization": usage}}});
        let status =
            json!({"currentReplicas": 2, "desiredReplicas": replicas, "currentMetrics": [cpu]});
        serde_json::from_value(status).expect("a status")
    }

    #[test]
    fn a_new_replica_count_and_a_failed_or_other_metric_are_more_than_new_values() {
        let mut failed = status(50, 2);
        failed.current_metrics[0].r#type.clear();

        let mut other = status(50, 2);
        other.current_metrics[0].resource.as_mut().unwrap().name = "memory".to_owned();

        for (new, expected) in [
            (status(51, 2), true),
            (status(51, 3), false),
            (failed, false),
            (other, false),
        ] {
            assert_eq!(
                has_only_new_values(&status(50, 2), &new),
                expected,
                "{new:?}"
            );
        }
    }

    #[test]
    fn an_hpa_is_due_once_in_each_interval_and_not_within_one_of_its_last_write() {
        let hpa = ObjectKey::new("shop", "web");
        let minute = Duration::from_mins(1);
        let pace = StatusPace::new(minute);

        let first = pace.due(&hpa, Duration::ZERO);
        assert!(first < minute);
        assert_eq!(pace.due(&hpa, first + minute / 2), first + minute);

        pace.wrote(hpa.clone(), first + minute / 2);
        assert_eq!(pace.due(&hpa, first + minute / 2), first + 2 * minute);

        assert_eq!(StatusPace::default().due(&hpa, minute), minute);
    }
}
