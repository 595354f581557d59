//! Reports HPAs whose syncs are further apart than their sync period: in a metric, and with an event if it stays so.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use flyball_bridge::internal::LateSyncsMessage;
use flyball_clock::UnixMs;
use flyball_core::message::Reason;

use crate::events::event::{Event, EventType};
use crate::key::ObjectKey;
use crate::schedule::lanes::MetricsApi;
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
    /// Whether the last one was skipped. Then the next one is not on time, however short its own wait is.
    has_gap: bool,
}

/// Why a sync is late.
#[derive(Clone, Copy)]
enum Cause {
    RateLimit(RateLimit),
    BusyAdapter(MetricsApi),
    Unknown,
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

        // A higher rate limit can't help while reads also wait for the adapter.
        let has_yielded = throttled.has_yielded_for(late_ms);
        let limit = throttled.cause_of(late_ms).filter(|_| !has_yielded);
        if share < LATE_SHARE || (late_ms < LATE_MS && limit.is_none()) {
            self.end_streak(hpa);
            return None;
        }

        let cause = match (limit, throttled.busy_adapter()) {
            (Some(limit), _) => Cause::RateLimit(limit),
            (None, Some(api)) => Cause::BusyAdapter(api),
            // After a start, Flyball still finds out how much the adapter can take.
            (None, None) if has_yielded => return None,
            (None, None) => Cause::Unknown,
        };
        self.metrics.late_syncs(limit).inc();

        self.extend_streak(hpa, false, now_ms).then(|| {
            let period = period_seconds(due);
            let interval = period * (1.0 + share);
            let delay = format!("synced every {interval:.0}s instead of every {period}s");
            event(&delay, cause)
        })
    }

    /// Counts a sync that was skipped, because its adapter had no capacity to spare. Returns the event that is due for it, if any.
    pub(crate) fn skipped(
        &self,
        hpa: &ObjectKey,
        due: Due,
        throttled: Throttled,
        now_ms: UnixMs,
    ) -> Option<Event> {
        let cause = Cause::BusyAdapter(throttled.busy_adapter()?);
        self.metrics.late_syncs(None).inc();

        self.extend_streak(hpa, true, now_ms).then(|| {
            let period = period_seconds(due);
            let delay = format!("skipped syncs instead of syncing every {period}s");
            event(&delay, cause)
        })
    }

    pub(crate) fn forget(&self, hpa: &ObjectKey) {
        self.streaks().remove(hpa);
    }

    /// Adds a late sync, and returns whether an event is due.
    fn extend_streak(&self, hpa: &ObjectKey, is_skipped: bool, now_ms: UnixMs) -> bool {
        let mut streaks = self.streaks();
        let streak = streaks.entry(hpa.clone()).or_default();
        streak.syncs = streak.syncs.saturating_add(1);
        streak.has_gap = is_skipped;

        let is_reported = (streak.reported_ms).is_some_and(|at_ms| now_ms - at_ms < REPEAT_MS);
        let is_due = streak.syncs >= IN_A_ROW && !is_reported;
        if is_due {
            streak.reported_ms = Some(now_ms);
        }
        is_due
    }

    fn end_streak(&self, hpa: &ObjectKey) {
        let mut streaks = self.streaks();

        match streaks.get_mut(hpa) {
            Some(streak) if streak.has_gap => streak.has_gap = false,
            _ => drop(streaks.remove(hpa)),
        }
    }

    fn streaks(&self) -> MutexGuard<'_, BTreeMap<ObjectKey, Streak>> {
        self.streaks.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn period_seconds(due: Due) -> f64 {
    due.period_ms as f64 / 1000.0
}

fn event(delay: &str, cause: Cause) -> Event {
    let message = LateSyncsMessage {
        delay,
        cause: &cause.text(),
        remedy: &cause.remedy(),
    };

    Event {
        event_type: EventType::Warning,
        reason: Reason::SyncsLate.name().to_owned(),
        message: message.to_string(),
    }
}

impl Cause {
    fn text(self) -> String {
        match self {
            Self::RateLimit(_) => "its requests wait for Flyball's own rate limit".to_owned(),
            Self::BusyAdapter(api) => format!("the adapter for {api} metrics is at its limit"),
            Self::Unknown => {
                "the controller has more work than its limits allow or an API is slow".to_owned()
            }
        }
    }

    fn remedy(self) -> String {
        match self {
            Self::RateLimit(limit) => format!(
                "raise --{} (in the Helm chart: {})",
                limit.flag(),
                limit.chart_value()
            ),
            Self::BusyAdapter(_) => {
                "give that adapter more capacity, or use a short sync period for fewer autoscalers"
                    .to_owned()
            }
            Self::Unknown => "`flyball capacity -A` prints the limits that it needs".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use prometheus::Registry;

    use super::*;

    /// Half of the delay of each sync in these tests.
    const HALF_MS: i64 = 5_000;

    fn waits(limit: RateLimit, limit_ms: i64, yielding_ms: i64, is_busy: bool) -> Throttled {
        let mut throttled = Throttled::default();
        throttled.add(limit, limit_ms);
        throttled.add_yielding(yielding_ms);
        throttled.note_adapter(MetricsApi::External, is_busy);
        throttled
    }

    fn lateness() -> Lateness {
        Lateness::new(QueueMetrics::register(&Registry::new()).unwrap())
    }

    fn due_in(minute: i64) -> Due {
        Due {
            at_ms: minute * 60_000,
            period_ms: 15_000,
        }
    }

    /// The minutes in which an HPA gets an event, and their texts, if each sync is 10 s late.
    fn events(throttled: Throttled) -> (Vec<i64>, Vec<String>) {
        let lateness = lateness();
        let event = |minute: i64| {
            let due = due_in(minute);
            let hpa = ObjectKey::new("shop", "web");
            let event = lateness.ended(&hpa, due, throttled, due.at_ms + 2 * HALF_MS);
            Some((minute, event?.message))
        };
        (1..=40).filter_map(event).unzip()
    }

    #[test]
    fn the_event_is_repeated_while_syncs_stay_late() {
        assert_eq!(events(Throttled::default()).0, [3, 18, 33]);
    }

    #[test]
    fn a_limit_is_named_only_if_it_explains_the_delay() {
        use RateLimit::{Adapter, KubeApi};
        let busy = "because the adapter for external metrics is at its limit; give";

        for (throttled, named) in [
            (
                waits(Adapter, 9_000, 0, false),
                "requestsPerSecond.adapters",
            ),
            (waits(KubeApi, 9_000, 0, true), "--kube-api-qps"),
            (waits(Adapter, 4_000, 0, false), "or an API is slow"),
            (waits(Adapter, 4_000, 0, true), busy),
            (waits(Adapter, HALF_MS, HALF_MS, true), busy),
        ] {
            let (_, texts) = events(throttled);
            assert!(texts[0].contains(named), "{}", texts[0]);
        }
    }

    #[test]
    fn yielding_to_an_adapter_that_was_never_busy_is_not_reported() {
        let (minutes, _) = events(waits(RateLimit::Adapter, 0, HALF_MS, false));

        assert_eq!(minutes, [0; 0]);
    }

    #[test]
    fn skipping_every_second_sync_is_reported() {
        let lateness = lateness();
        let hpa = ObjectKey::new("shop", "web");
        let throttled = waits(RateLimit::Adapter, 0, 0, true);

        let messages = [1, 2, 3].map(|minute| {
            let due = due_in(minute);
            assert!(lateness.ended(&hpa, due, throttled, due.at_ms).is_none());

            let event = lateness.skipped(&hpa, due, throttled, due.at_ms);
            event.map(|event| event.message).unwrap_or_default()
        });

        assert_eq!(messages[..2], ["", ""]);
        assert!(messages[2].starts_with("skipped syncs instead of syncing every 15s, because"));
    }
}
