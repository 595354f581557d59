//! Reports HPAs whose syncs are further apart than their sync period: in a metric, and with an event if it stays so.

mod cause;

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use flyball_api::time::UnixMs;
use flyball_core::message::Reason;
use flyball_hpa::messages::late_syncs::LateSyncsMessage;

use crate::config::Mode;
use crate::events::event::{Event, EventType};
use crate::key::ObjectKey;
use crate::schedule::overdue::Due;
use crate::schedule::queue_metrics::QueueMetrics;
use crate::schedule::waits::Waits;
use cause::Cause;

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

/// **Bound:** one entry for each HPA whose last sync was late.
pub(crate) struct Lateness {
    metrics: QueueMetrics,
    mode: Mode,
    streaks: Mutex<BTreeMap<ObjectKey, Streak>>,
}

impl Lateness {
    pub(crate) fn new(metrics: QueueMetrics, mode: Mode) -> Self {
        Self {
            metrics,
            mode,
            streaks: Mutex::default(),
        }
    }

    /// Counts a periodic sync that has just ended. Returns the event that is due for it, if any.
    pub(crate) fn ended(
        &self,
        hpa: &ObjectKey,
        due: Due,
        waits: Waits,
        now_ms: UnixMs,
    ) -> Option<Event> {
        let share = due.lateness(now_ms);
        let late_ms = now_ms - due.at_ms;
        self.metrics.interval_ratio.observe(1.0 + share);

        let cause = Cause::of_late_sync(waits, late_ms);
        let is_limited = matches!(cause, Some(Cause::RateLimit(_)));
        if share < LATE_SHARE || (late_ms < LATE_MS && !is_limited) {
            self.end_streak(hpa);
            return None;
        }

        let cause = cause?;
        self.count(cause);

        self.extend_streak(hpa, false, now_ms).then(|| {
            let period = period_seconds(due);
            let interval = period * (1.0 + share);
            let delay = format!("synced every {interval:.0}s instead of every {period}s");
            event(&delay, cause)
        })
    }

    /// Counts a sync that was skipped to spare its adapter. Returns the event that is due for it, if any.
    pub(crate) fn skipped(
        &self,
        hpa: &ObjectKey,
        due: Due,
        waits: Waits,
        now_ms: UnixMs,
    ) -> Option<Event> {
        let cause = Cause::of_holding_back(waits)?;
        self.count(cause);

        self.extend_streak(hpa, true, now_ms).then(|| {
            let period = period_seconds(due);
            let delay = format!("skipped syncs instead of syncing every {period}s");
            event(&delay, cause)
        })
    }

    pub(crate) fn forget(&self, hpa: &ObjectKey) {
        self.streaks().remove(hpa);
    }

    fn count(&self, cause: Cause) {
        self.metrics.late_syncs(cause.rate_limit()).inc();

        // A shadow that holds back delays no workload.
        if let Some(held_back) = cause.held_back().filter(|_| self.mode.acts()) {
            self.metrics.held_back_syncs(held_back).inc();
        }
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

#[cfg(test)]
mod tests {
    use prometheus::Registry;

    use super::*;
    use crate::schedule::lanes::{MetricsApi, Slowdown};
    use crate::schedule::limit::RateLimit;
    use crate::schedule::queue_metrics::HeldBack;

    /// Half of the delay of each sync in these tests.
    const HALF_MS: i64 = 5_000;

    fn waits(change: impl Fn(&mut Waits)) -> Waits {
        let mut waits = Waits::default();
        change(&mut waits);
        waits
    }

    fn yield_to_slow_adapter(waits: &mut Waits) {
        let slowdown = Slowdown {
            usual_ms: 1_132.0,
            best_ms: 401.0,
        };
        waits.yielding_ms = HALF_MS;
        waits.note_adapter(MetricsApi::External, Some(slowdown));
    }

    fn pause_for(left_ms: i64) -> Waits {
        waits(|waits| {
            waits.paused_ms = HALF_MS;
            waits.pause_left_ms = left_ms;
        })
    }

    fn lateness(mode: Mode) -> Lateness {
        Lateness::new(QueueMetrics::register(&Registry::new()).unwrap(), mode)
    }

    fn due_in(minute: i64) -> Due {
        Due {
            at_ms: minute * 60_000,
            period_ms: 15_000,
        }
    }

    /// The minutes in which an HPA gets an event, and their texts, if each sync is 10 s late.
    fn events(waits: Waits) -> (Vec<i64>, Vec<String>) {
        let lateness = lateness(Mode::Act);
        let event = |minute: i64| {
            let due = due_in(minute);
            let hpa = ObjectKey::new("shop", "web");
            let event = lateness.ended(&hpa, due, waits, due.at_ms + 2 * HALF_MS);
            Some((minute, event?.message))
        };
        (1..=40).filter_map(event).unzip()
    }

    #[test]
    fn the_event_is_repeated_while_syncs_stay_late() {
        assert_eq!(events(Waits::default()).0, [3, 18, 33]);
    }

    #[test]
    fn the_event_says_what_the_sync_has_mostly_waited_for() {
        use RateLimit::{Adapter, KubeApi};
        let slow = "because responses of the adapter for external metrics take 1.1 s, and took 0.4 s at best; check";

        for (waits, named) in [
            (
                waits(|waits| waits.add(Adapter, 9_000)),
                "requestsPerSecond.adapters",
            ),
            (waits(|waits| waits.add(KubeApi, 9_000)), "--kube-api-qps"),
            (
                waits(|waits| waits.add(Adapter, 4_000)),
                "because it waits for a free worker;",
            ),
            (
                waits(|waits| {
                    waits.add(Adapter, 4_000);
                    waits.working_ms = 4_000;
                }),
                "because several shorter waits add up;",
            ),
            (
                waits(|waits| waits.working_ms = 6_240),
                "because a sync takes 6.2 s with the responses to its requests;",
            ),
            (waits(yield_to_slow_adapter), slow),
            (
                waits(|waits| {
                    yield_to_slow_adapter(waits);
                    waits.add(Adapter, HALF_MS);
                }),
                slow,
            ),
            (
                pause_for(200_000),
                "reads it only as often as Kubernetes would for another 4 min;",
            ),
        ] {
            let (_, texts) = events(waits);

            assert!(texts[0].contains(named), "{}", texts[0]);
            assert!(LateSyncsMessage::parse(&texts[0]).is_some());
        }
    }

    #[test]
    fn a_short_pause_and_yielding_to_an_adapter_that_was_never_slow_are_not_reported() {
        for waits in [
            pause_for(20_000),
            waits(|waits| waits.yielding_ms = HALF_MS),
        ] {
            assert_eq!(events(waits).0, [0; 0]);
        }
    }

    #[test]
    fn only_a_shadow_does_not_count_the_syncs_that_it_holds_back() {
        for (mode, count) in [(Mode::Act, 1), (Mode::Shadow, 0)] {
            let lateness = lateness(mode);
            let hpa = ObjectKey::new("shop", "web");

            lateness.ended(&hpa, due_in(0), waits(yield_to_slow_adapter), 2 * HALF_MS);

            let counter = lateness.metrics.held_back_syncs(HeldBack::SlowResponses);
            assert_eq!(counter.get(), count);
        }
    }

    #[test]
    fn skipping_every_second_sync_is_reported() {
        let lateness = lateness(Mode::Act);
        let hpa = ObjectKey::new("shop", "web");
        let waits = waits(yield_to_slow_adapter);

        let messages = [1, 2, 3].map(|minute| {
            let due = due_in(minute);
            assert!(lateness.ended(&hpa, due, waits, due.at_ms).is_none());

            let event = lateness.skipped(&hpa, due, waits, due.at_ms);
            event.map_or_default(|event| event.message)
        });

        assert_eq!(messages[..2], ["", ""]);
        assert!(messages[2].starts_with("skipped syncs instead of syncing every 15s, because"));
    }
}
