//! Reports HPAs whose syncs are further apart than their sync period: in a metric, and with an event if it stays so.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use flyball_clock::UnixMs;
use flyball_core::message::Reason;
use prometheus::Histogram;

use crate::events::event::{Event, EventType};
use crate::key::ObjectKey;
use crate::schedule::overdue::Due;

/// A sync is late if it is behind by both this share of its period and this time.
const LATE_SHARE: f64 = 0.25;
const LATE_MS: i64 = 1_000;
/// So many late syncs in a row cause an event. Fewer are usual after a start.
const IN_A_ROW: u32 = 3;

/// **Bound:** one entry for each HPA whose last sync was late.
pub(crate) struct Lateness {
    ratios: Histogram,
    in_a_row: Mutex<BTreeMap<ObjectKey, u32>>,
}

impl Lateness {
    pub(crate) fn new(ratios: Histogram) -> Self {
        let in_a_row = Mutex::default();
        Self { ratios, in_a_row }
    }

    /// Counts a periodic sync that has just ended. Returns an event once, until the HPA is on time again.
    pub(crate) fn ended(&self, hpa: &ObjectKey, due: Due, now_ms: UnixMs) -> Option<Event> {
        let share = due.lateness(now_ms);
        self.ratios.observe(1.0 + share);
        if share < LATE_SHARE || now_ms - due.at_ms < LATE_MS {
            self.forget(hpa);
            return None;
        }
        let mut all = self.in_a_row.lock().unwrap_or_else(PoisonError::into_inner);
        let count = all.entry(hpa.clone()).or_default();
        *count = count.saturating_add(1);
        let period = due.period_ms as f64 / 1000.0;
        (*count == IN_A_ROW).then(|| Event {
            event_type: EventType::Warning,
            reason: Reason::SyncsLate.name().to_owned(),
            message: format!(
                "synced every {:.0}s instead of every {period}s, because the controller has more work than its limits allow or an API \
                 is slow; `flyball capacity -A` prints the limits that it needs",
                period * (1.0 + share)
            ),
        })
    }

    pub(crate) fn forget(&self, hpa: &ObjectKey) {
        let mut all = self.in_a_row.lock().unwrap_or_else(PoisonError::into_inner);
        all.remove(hpa);
    }
}
