//! The members of rounds. Only a round schedules their periodic runs: at once, or later if the last one is too recent.

use std::collections::BTreeSet;
use std::time::Duration;

use flyball_api::time::UnixMs;

use super::{Origin, PendingRun, PeriodSource, Queue, millis};

/// The time for the runs of a round, in percent of the period. The last one must have ended when the next round begins.
const ROUND_PERCENT: i64 = 90;

impl<K: Ord + Clone> Queue<K> {
    /// From now on, these keys run periodically only in rounds. Those that are no members any more run as in a round that begins
    /// now. Returns how many have become ready.
    pub(crate) fn set_members(&mut self, members: &BTreeSet<K>, now_ms: UnixMs) -> usize {
        if self.members == *members {
            return 0;
        }
        let before = std::mem::replace(&mut self.members, members.clone());

        for key in members.difference(&before) {
            self.cancel_delay(key);
        }

        let run = PendingRun::new(self.global_period(), now_ms);
        let left = before.difference(members);
        left.filter(|key| self.needs_round(key) && self.add_in_turn(key, run, now_ms))
            .count()
    }

    /// Drops the ready entries of members, so that they first run in a round.
    pub(crate) fn leave_pending_runs_to_round(&mut self) {
        self.ready.retain(|key| !self.members.contains(key));

        for key in &self.members {
            if let Some(item) = self.items.get_mut(key) {
                item.wanted = None;
            }
        }
    }

    /// Whether a key takes part in a round that begins now.
    pub(crate) fn is_due_in_round(&self, key: &K) -> bool {
        self.members.contains(key) && self.needs_round(key)
    }

    /// A key with its own interval has a timer, and one whose turn is still running needs no second one.
    fn needs_round(&self, key: &K) -> bool {
        let item = self.items.get(key);
        !self.has_own_interval(key) && !item.is_some_and(|item| item.running && item.is_turn)
    }

    /// Whether a key's last turn was at `since_ms` or later, and less than half a period ago.
    pub(crate) fn has_just_had_turn(&self, key: &K, since_ms: UnixMs, now_ms: UnixMs) -> bool {
        self.last_turn_ms(key)
            .is_some_and(|at_ms| at_ms >= since_ms && now_ms - at_ms < self.period_ms / 2)
    }

    /// `wanted_ms`, but not before the key's earliest turn, and at least half a period after its last one.
    fn next_turn_ms(&self, key: &K, wanted_ms: UnixMs) -> UnixMs {
        let after_last_ms = self
            .last_turn_ms(key)
            .map(|at_ms| at_ms.saturating_add(self.period_ms / 2));
        let earliest_ms = self.items.get(key).and_then(|item| item.earliest_turn_ms);

        let limits = [after_last_ms, earliest_ms].into_iter().flatten();
        limits.fold(wanted_ms, UnixMs::max)
    }

    fn last_turn_ms(&self, key: &K) -> Option<UnixMs> {
        self.items.get(key)?.turn_ms
    }

    /// After its present run, no round runs a key before `earliest_ms`. As upstream, a run for an event between two turns doesn't
    /// move the next one.
    pub(crate) fn set_earliest_turn(&mut self, key: &K, earliest_ms: Option<UnixMs>) {
        if let Some(item) = self.items.get_mut(key).filter(|item| item.is_turn) {
            item.earliest_turn_ms = earliest_ms;
        }
    }

    pub(crate) fn waits_over_half_a_period(&self, key: &K, now_ms: UnixMs) -> bool {
        self.next_turn_ms(key, now_ms) - now_ms > self.period_ms / 2
    }

    /// Lets these members run, and returns how many have become ready. Other keys go first while the round is fast enough to end in time.
    pub(crate) fn add_round(&mut self, keys: &BTreeSet<K>, now_ms: UnixMs) -> usize {
        let length_ms = self.period_ms / 100 * ROUND_PERCENT;
        let mut added = 0;

        for (place, key) in (1..).zip(keys) {
            let offset_ms = length_ms.saturating_mul(place) / keys.len() as i64;
            let run = PendingRun {
                late_from_ms: now_ms.saturating_add(offset_ms),
                ..PendingRun::new(self.global_period(), now_ms)
            };
            added += usize::from(self.add_in_turn(key, run, now_ms));
        }
        added
    }

    /// Lets a key run now, or when it is its turn. Returns whether it has become ready.
    fn add_in_turn(&mut self, key: &K, run: PendingRun, now_ms: UnixMs) -> bool {
        self.cancel_delay(key);

        let due_ms = self.next_turn_ms(key, now_ms);
        if due_ms > now_ms {
            self.wait_until(key, due_ms, self.period_ms, PeriodSource::Global);
            return false;
        }
        self.want(key, run)
    }

    /// Lets these members run one after the other, the one with the oldest turn first. The next round takes over those that still wait.
    pub(crate) fn add_slow_round(&mut self, keys: &BTreeSet<K>, gap: Duration, now_ms: UnixMs) {
        let mut keys: Vec<_> = keys.iter().collect();
        keys.sort_by_cached_key(|key| self.last_turn_ms(key));

        for (place, key) in (0..).zip(keys) {
            let due_ms = now_ms.saturating_add(millis(gap.saturating_mul(place)));
            let due_ms = self.next_turn_ms(key, due_ms);

            self.cancel_delay(key);
            self.wait_until(key, due_ms, self.period_ms, PeriodSource::Global);
        }
    }

    pub(crate) fn has_own_interval(&self, key: &K) -> bool {
        let item = self.items.get(key);
        item.is_some_and(|item| item.interval_ms.is_some())
    }

    pub(super) fn is_member(&self, key: &K) -> bool {
        self.members.contains(key) && !self.has_own_interval(key)
    }

    pub(super) fn cancel_delay(&mut self, key: &K) {
        let waiting = self.items.get_mut(key).and_then(|item| item.waiting.take());
        if let Some(waiting) = waiting {
            self.waiting.remove(&(waiting.due_ms, waiting.order));
        }
    }

    const fn global_period(&self) -> Origin {
        Origin::Period {
            delay_ms: self.period_ms,
            source: PeriodSource::Global,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A queue with a period of 10 s whose members are 1, 2 and 3.
    fn queue() -> (Queue<u8>, BTreeSet<u8>) {
        let members = BTreeSet::from([1, 2, 3]);
        let mut queue = Queue::new(Duration::from_secs(10));
        queue.set_members(&members, 0);
        (queue, members)
    }

    fn run_all(queue: &mut Queue<u8>, now_ms: UnixMs) -> Vec<u8> {
        let keys: Vec<_> = std::iter::from_fn(|| Some(queue.get(now_ms)?.key)).collect();
        for key in &keys {
            queue.requeue(key, now_ms);
            queue.done(key, now_ms);
        }
        keys
    }

    fn run_one(queue: &mut Queue<u8>, now_ms: UnixMs, earliest_turn_ms: Option<UnixMs>) {
        let run = queue.get(now_ms).unwrap();
        queue.set_earliest_turn(&run.key, earliest_turn_ms);
        queue.requeue(&run.key, now_ms);
        queue.done(&run.key, now_ms);
    }

    #[test]
    fn other_keys_and_changed_members_go_before_the_rest_of_a_round() {
        let (mut queue, members) = queue();

        queue.add_round(&members, 0);
        queue.add(&9, 2000);
        queue.add(&3, 2001);

        assert_eq!(run_all(&mut queue, 2002), [9, 3, 1, 2]);
        assert_eq!(run_all(&mut queue, 60_000), [9]);
    }

    #[test]
    fn a_round_right_after_another_waits_for_half_a_period() {
        let (mut queue, members) = queue();

        queue.add_round(&members, 0);
        run_all(&mut queue, 4000);

        queue.add_round(&members, 4500);
        assert_eq!(run_all(&mut queue, 4999), [] as [u8; 0]);
        assert_eq!(run_all(&mut queue, 5000), [1, 2, 3]);
    }

    #[test]
    fn neither_a_round_nor_the_end_of_rounds_runs_a_key_before_its_earliest_turn() {
        type Start = fn(&mut Queue<u8>, &BTreeSet<u8>);
        let starts: [Start; 3] = [
            |queue, members| _ = queue.add_round(members, 10_000),
            |queue, members| queue.add_slow_round(members, Duration::ZERO, 10_000),
            |queue, _| _ = queue.set_members(&BTreeSet::new(), 10_000),
        ];

        for start in starts {
            let (mut queue, members) = queue();
            queue.add_round(&members, 0);
            run_one(&mut queue, 0, Some(13_000));
            run_all(&mut queue, 0);

            start(&mut queue, &members);

            assert_eq!(run_all(&mut queue, 12_999), [2, 3]);
            assert_eq!(run_all(&mut queue, 13_000), [1]);
        }
    }

    #[test]
    fn only_the_first_run_for_an_event_sets_the_earliest_turn() {
        for earliest_ms in [None, Some(19_000)] {
            let (mut queue, members) = queue();
            queue.add(&1, 3000);
            run_one(&mut queue, 3000, Some(13_000));

            queue.add(&1, 9000);
            run_one(&mut queue, 9000, earliest_ms);
            queue.add_round(&members, 10_000);

            assert_eq!(run_all(&mut queue, 12_999), [2, 3]);
            assert_eq!(run_all(&mut queue, 13_000), [1]);
        }
    }

    #[test]
    fn a_turn_that_starts_late_also_counts_for_the_slow_round_that_has_begun() {
        let (mut queue, members) = queue();
        queue.add_round(&members, 0);
        queue.add_slow_round(&members, Duration::from_secs(1), 10_000);

        assert_eq!(run_all(&mut queue, 10_500), [1, 2, 3]);
        assert_eq!(queue.next_due(), None);
    }

    #[test]
    fn slow_rounds_starve_no_member_and_the_next_round_takes_over() {
        let (mut queue, members) = queue();
        let gap = Duration::from_secs(6);

        queue.add_slow_round(&members, gap, 0);
        assert_eq!(run_all(&mut queue, 9000), [1, 2]);

        queue.add_slow_round(&members, gap, 10_000);
        assert_eq!(run_all(&mut queue, 10_000), [3]);

        queue.add_round(&members, 15_000);
        assert_eq!(run_all(&mut queue, 15_000), [1, 2, 3]);
        assert_eq!(queue.next_due(), None);
    }
}
