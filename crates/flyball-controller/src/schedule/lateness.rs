//! Reports HPAs whose syncs are further apart than their sync period: in a metric, and with an event if it stays so.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use flyball_clock::UnixMs;
use flyball_core::message::Reason;

use crate::events::event::{Event, EventType};
use crate::key::ObjectKey;
use crate::schedule::limit::{RateLimit, Throttled};
use crate::schedule::overdue::Due;
use crate::schedule::queue_metrics::QueueMetrics;

/// A sync is late if it is behind by both this share of its period and this time. A rate limit is no jitter, so behind
/// one the share is enough.
const LATE_SHARE: f64 = 0.25;
const LATE_MS: i64 = 1_000;
/// So many late syncs in a row cause an event. Fewer are usual after a start.
const IN_A_ROW: u32 = 3;
/// The event is repeated after this time, so that `flyball doctor` can tell a current problem from a solved one.
const REPEAT_MS: i64 = 900_000;

/// The late syncs of one HPA since its last sync on time.
#[derive(Default)]
struct Streak {
    syncs: u32,
    reported_ms: Option<UnixMs>,
}

/// **Bound:** one entry for each HPA whose last sync was late.
pub(crate) struct Lateness {
    metrics: QueueMetrics,
    streaks: Mutex<BTreeMap<ObjectKey, Streak>>,
}

impl Lateness {
    pub(crate) fn new(metrics: QueueMetrics) -> Self {
        let streaks = Mutex::default();
        Self { metrics, streaks }
    }

    /// Counts a periodic sync that has just ended. Returns the event that is due for it, if any.
    pub(crate) fn ended(
        &self,
        hpa: &ObjectKey,
        due: Due,
        throttled: Throttled,
        now_ms: UnixMs,
    ) -> Option<Event> {
        let share = due.lateness(now_ms);
        let late_ms = now_ms - due.at_ms;
        self.metrics.interval_ratio.observe(1.0 + share);

        let limit = throttled.cause_of(late_ms);
        if share < LATE_SHARE || (late_ms < LATE_MS && limit.is_none()) {
            self.forget(hpa);
            return None;
        }

        self.metrics.late_syncs(limit).inc();

        let mut all = self.streaks.lock().unwrap_or_else(PoisonError::into_inner);
        let streak = all.entry(hpa.clone()).or_default();
        streak.syncs = streak.syncs.saturating_add(1);
        let is_reported = (streak.reported_ms).is_some_and(|at_ms| now_ms - at_ms < REPEAT_MS);
        if streak.syncs < IN_A_ROW || is_reported {
            return None;
        }
        streak.reported_ms = Some(now_ms);

        let period = due.period_ms as f64 / 1000.0;
        let interval = period * (1.0 + share);
        let cause = cause(limit);
        Some(Event {
            event_type: EventType::Warning,
            reason: Reason::SyncsLate.name().to_owned(),
            message: format!(
                "synced every {interval:.0}s instead of every {period}s, because {cause}"
            ),
        })
    }

    pub(crate) fn forget(&self, hpa: &ObjectKey) {
        let mut all = self.streaks.lock().unwrap_or_else(PoisonError::into_inner);
        all.remove(hpa);
    }
}

fn cause(limit: Option<RateLimit>) -> String {
    match limit {
        Some(limit) => format!(
            "its requests wait for Flyball's own rate limit; raise --{} (in the Helm \
             chart: {})",
            limit.flag(),
            limit.chart_value()
        ),
        None => "the controller has more work than its limits allow or an API is slow; `flyball \
            capacity -A` prints the limits that it needs"
            .to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use prometheus::Registry;

    use super::*;

    /// The minutes in which an HPA gets an event, and its text, if each sync is 10 s late and has waited so long for the limit.
    fn events(limit: RateLimit, waited_ms: i64) -> (Vec<i64>, String) {
        let lateness = Lateness::new(QueueMetrics::register(&Registry::new()).unwrap());
        let mut throttled = Throttled::default();
        throttled.add(limit, waited_ms);
        let event = |minute: i64| {
            let due = Due {
                at_ms: minute * 60_000,
                period_ms: 15_000,
            };
            let hpa = ObjectKey::new("shop", "web");
            let event = lateness.ended(&hpa, due, throttled, due.at_ms + 10_000);
            Some((minute, event?.message))
        };
        let (minutes, mut texts): (_, Vec<_>) = (1..=40).filter_map(event).unzip();
        (minutes, texts.remove(0))
    }

    #[test]
    fn the_event_is_repeated_while_syncs_stay_late() {
        assert_eq!(events(RateLimit::Adapter, 0).0, [3, 18, 33]);
    }

    #[test]
    fn a_limit_is_named_only_if_it_explains_the_delay() {
        for (limit, waited_ms, named) in [
            (RateLimit::Adapter, 9_000, "requestsPerSecond.adapters"),
            (RateLimit::KubeApi, 9_000, "--kube-api-qps"),
            (RateLimit::Adapter, 4_000, "or an API is slow"),
        ] {
            let (_, text) = events(limit, waited_ms);
            assert!(text.contains(named), "{text}");
        }
    }
}
