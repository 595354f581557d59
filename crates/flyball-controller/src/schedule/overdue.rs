//! The order of syncs that wait. If there is more work than capacity, short sync periods stretch first.
//!
//! Each sync has a deadline, shortly after it would be due with at least the global period. Syncs that have reached it go first, the
//! earliest first. So a short period only uses capacity that is left over, and no sync starves. Among the other syncs, the one that is
//! late by the largest share of its period goes first. With equal periods, all this is the order in which they became due.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use flyball_api::time::UnixMs;

/// How long a sync lets those with short periods go first, in percent of the global period. Otherwise a burst of syncs would stop all
/// short periods, and return in each period, because nothing would spread it.
const GRACE_PERCENT: i64 = 5;

/// When a sync should take place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Due {
    /// The time, in milliseconds since the Unix epoch.
    pub at_ms: UnixMs,
    /// The sync period of its HPA.
    pub period_ms: i64,
}

impl Due {
    /// How late the sync is, in sync periods.
    pub(crate) fn lateness(self, now_ms: UnixMs) -> f64 {
        now_ms.saturating_sub(self.at_ms).max(0) as f64 / self.period_ms.max(1) as f64
    }

    /// When the sync would be due if its period were at least the global one.
    pub(crate) fn stretched_ms(self, global_period_ms: i64) -> UnixMs {
        let stretch_ms = global_period_ms.saturating_sub(self.period_ms).max(0);
        self.at_ms.saturating_add(stretch_ms)
    }

    fn urgency(self, global_period_ms: i64, now_ms: UnixMs) -> Urgency {
        let grace_ms = global_period_ms / 100 * GRACE_PERCENT;
        let deadline_ms = self.stretched_ms(global_period_ms).saturating_add(grace_ms);

        if now_ms >= deadline_ms {
            Urgency::PastDeadline(Reverse(deadline_ms))
        } else {
            Urgency::LateBy(self.lateness(now_ms).to_bits())
        }
    }
}

/// The greatest goes first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    /// The bits of [`Due::lateness`]. Numbers that are not negative have the order of their bits.
    LateBy(u64),
    PastDeadline(Reverse<UnixMs>),
}

/// Items that are due. Taking one costs a step for each different period among them.
#[derive(Debug)]
pub(crate) struct Overdue<T> {
    global_period_ms: i64,
    by_period: BTreeMap<i64, BTreeMap<(UnixMs, u64), T>>,
    added: u64,
}

impl<T> Overdue<T> {
    pub(crate) const fn new(global_period_ms: i64) -> Self {
        Self {
            global_period_ms,
            by_period: BTreeMap::new(),
            added: 0,
        }
    }

    pub(crate) fn push(&mut self, item: T, due: Due) {
        self.added += 1;
        let items = self.by_period.entry(due.period_ms).or_default();
        items.insert((due.at_ms, self.added), item);
    }

    /// Takes the most urgent item; of equally urgent ones, the one that was added first.
    pub(crate) fn pop(&mut self, now_ms: UnixMs) -> Option<T> {
        let periods = self.by_period.iter_mut();
        let (&period_ms, items) = periods.max_by_key(|&(&period_ms, ref items)| {
            let &(at_ms, added) = items.keys().next()?;
            let urgency = Due { at_ms, period_ms }.urgency(self.global_period_ms, now_ms);
            Some((urgency, Reverse(added)))
        })?;

        let (_, item) = items.pop_first()?;
        if items.is_empty() {
            self.by_period.remove(&period_ms);
        }
        Some(item)
    }

    pub(crate) fn retain(&mut self, keep: impl Fn(&T) -> bool) {
        self.by_period.retain(|_, items| {
            items.retain(|_, item| keep(item));
            !items.is_empty()
        });
    }

    pub(crate) fn len(&self) -> usize {
        self.by_period.values().map(BTreeMap::len).sum()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.by_period.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn deadlines_go_first_and_then_the_largest_share_of_a_period() {
        let expected = [
            ("short, last synced 20 s ago", 17_000, 3_000),
            ("long", 2_000, 3_600_000),
            ("global", 1_000, 15_000),
            ("short, two periods late", 6_000, 3_000),
            ("short, half a period late", 5_000, 10_000),
            ("global, within its grace", 700, 15_000),
        ];

        let mut all = Overdue::new(15_000);
        for (name, late_ms, period_ms) in expected.into_iter().rev() {
            let at_ms = 60_000 - late_ms;
            all.push(name, Due { at_ms, period_ms });
        }

        let order: Vec<_> = std::iter::from_fn(|| all.pop(60_000)).collect();
        assert_eq!(order, expected.map(|(name, ..)| name));
        assert!(all.is_empty());
    }
}
