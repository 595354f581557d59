//! If only the usage in a status has changed, it is written less often with `--status-min-interval`, and while the controller is
//! overloaded. Every write costs the API server, etcd and all watchers much more than the sync itself.
//!
//! A twin's [`Heartbeat`] sets the opposite limit: its status is written now and then even without a change.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus as Status,
};
use flyball_bridge::internal::Heartbeat;
use flyball_clock::UnixMs;

use crate::config::Kind;
use crate::config::spread::{WHOLE_PPM, place_ppm};
use crate::gates::Gates;
use crate::key::{ObjectKey, kind_of};
use crate::schedule::lanes::{self, Backend};
use crate::schedule::period::sync_period;

/// **Bound:** under overload, a status waits for less than twice this time, or twice a longer `--status-min-interval`.
const OVERLOAD_INTERVAL: Duration = Duration::from_mins(1);

/// The pace of these writes. **Bound:** two times for each HPA, removed with it. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct StatusPace {
    interval: Duration,
    written: Arc<Mutex<BTreeMap<ObjectKey, Duration>>>,
    /// Since when overload has delayed the status of each HPA.
    delayed: Arc<Mutex<BTreeMap<ObjectKey, Duration>>>,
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

    /// Whether the write of `new` over `old` can wait; `now` is the time since the start. While other writes wait for the
    /// rate limit, the interval is twice as long, because this one would only make its sync late.
    pub(crate) fn can_wait(
        &self,
        hpa: &ObjectKey,
        old: &Status,
        new: &Status,
        now: Duration,
    ) -> bool {
        let written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        let last = written.get(hpa);
        let interval = self.interval
            * if lanes::is_busy(&Backend::WriteStatus) {
                2
            } else {
                1
            };
        let is_early = last.is_some_and(|last| now.saturating_sub(*last) < interval);
        if is_early {
            return differ_only_in_usage(old, new);
        }

        lanes::is_overloaded()
            && differ_only_in_usage(old, new)
            && have_same_metrics(old, new)
            && now < self.overload_deadline(hpa, last.copied().unwrap_or(now))
    }

    /// When a status is written despite overload. `since` counts only for the first delay after a write. Each HPA has its own
    /// limit, so that statuses which began to wait together are not written together.
    fn overload_deadline(&self, hpa: &ObjectKey, since: Duration) -> Duration {
        let mut delayed = self.delayed.lock().unwrap_or_else(PoisonError::into_inner);
        let since = *delayed.entry(hpa.clone()).or_insert(since);

        let interval = self.interval.max(OVERLOAD_INTERVAL);
        since + interval + interval / WHOLE_PPM * place_ppm(&hpa.to_string())
    }

    /// A write has succeeded. The interval begins now, so writes that a rate limit has spread out stay spread out.
    pub(crate) fn wrote(&self, hpa: ObjectKey, now: Duration) {
        self.end_delay(&hpa);

        if !self.interval.is_zero() {
            let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
            written.insert(hpa, now);
        }
    }

    /// The HPA is gone.
    pub(crate) fn forget(&self, hpa: &ObjectKey) {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.remove(hpa);
        self.end_delay(hpa);
    }

    fn end_delay(&self, hpa: &ObjectKey) {
        let mut delayed = self.delayed.lock().unwrap_or_else(PoisonError::into_inner);
        delayed.remove(hpa);
    }
}

fn differ_only_in_usage(old: &Status, new: &Status) -> bool {
    let of_old = Status {
        current_metrics: old.current_metrics.clone(),
        ..new.clone()
    };
    of_old == *old && old.current_metrics.len() == new.current_metrics.len()
}

/// A metric that has failed has an entry without a type.
fn have_same_metrics(old: &Status, new: &Status) -> bool {
    let mut pairs = old.current_metrics.iter().zip(&new.current_metrics);
    pairs.all(|(old, new)| old.r#type == new.r#type)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn status(usage: i32, replicas: i32) -> Status {
        let cpu = json!({"type": "Resource", "resource": {"name": "cpu", "current": {"averageUtilization": usage}}});
        let status =
            json!({"currentReplicas": 2, "desiredReplicas": replicas, "currentMetrics": [cpu]});
        serde_json::from_value(status).expect("a status")
    }

    #[test]
    fn only_a_changed_usage_can_wait_and_only_for_the_interval() {
        let hpa = ObjectKey::new("shop", "web");
        let second = Duration::from_secs;
        let pace = StatusPace::new(second(60));
        let old = status(50, 2);
        let can_wait = |new: &Status, now| pace.can_wait(&hpa, &old, new, second(now));
        assert!(!can_wait(&status(51, 2), 0));
        pace.wrote(hpa.clone(), second(0));
        assert!(can_wait(&status(52, 2), 59));
        assert!(!can_wait(&status(52, 3), 59));
        pace.wrote(hpa.clone(), second(59));
        assert!(can_wait(&status(52, 2), 118));
        assert!(!can_wait(&status(52, 2), 119));
        pace.forget(&hpa);
        assert!(!can_wait(&status(51, 2), 60));
        let always = StatusPace::default();
        assert!(!always.can_wait(&hpa, &old, &status(51, 2), second(1)));
    }
}
