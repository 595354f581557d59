//! When to leave an HPA to the built-in controller: after a useless wake, and if wakes cause no sync.

use flyball_core::time::{Instant, Span};

/// The longest wait after useless wakes.
const REST_MAX: Span = Span::seconds(300);
/// After this number of wakes in a row without a sync, there is none for [`GIVEN_UP`].
const MISSES_MAX: u32 = 3;
const GIVEN_UP: Span = Span::seconds(3600);

/// The pause of one HPA after useless wakes.
#[derive(Debug, Default)]
pub(crate) struct RetryBackoff {
    no_wake_until: Instant,
    /// The last wait after a useless wake; zero if there was none lately.
    rest: Span,
}

impl RetryBackoff {
    pub(crate) fn admits(&self, now: Instant) -> bool {
        now >= self.no_wake_until
    }

    /// A wake has added no pod. The wait doubles with each one.
    pub(crate) fn useless(&mut self, period: Span, now: Instant) {
        self.rest = Span(2 * self.rest.max(period).0).min(REST_MAX);
        self.no_wake_until = now.plus(self.rest);
    }

    /// No scale-up is due. If that lasts beyond the wait, earlier useless wakes are forgotten.
    pub(crate) fn calm(&mut self, now: Instant) {
        if now >= self.no_wake_until.plus(self.rest) {
            self.rest = Span(0);
        }
    }

    /// The workload was scaled up, so whatever prevented that has ended.
    pub(crate) fn grown(&mut self) {
        *self = Self::default();
    }
}

/// Whether wakes cause syncs of one HPA. Others may be fine, as when only this one has a slow metric.
#[derive(Debug, Default)]
pub(crate) struct UnansweredWakes {
    misses: u32,
    last_miss: Instant,
}

impl UnansweredWakes {
    pub(crate) fn allow_more(&self, now: Instant) -> bool {
        self.misses < MISSES_MAX || now >= self.last_miss.plus(GIVEN_UP)
    }

    pub(crate) fn synced(&mut self) {
        self.misses = 0;
    }

    /// A wake has caused no sync. Those within one period of the built-in controller count as one, since it may just be restarting.
    pub(crate) fn missed(&mut self, built_in: Span, now: Instant) {
        if self.misses == 0 || now >= self.last_miss.plus(built_in) {
            self.misses = self.misses.saturating_add(1);
            self.last_miss = now;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BUILT_IN: Span = Span::seconds(15);

    fn at(seconds: i64) -> Instant {
        Instant(seconds * 1000)
    }

    #[test]
    fn useless_wakes_become_rarer_even_if_the_load_comes_and_goes() {
        let mut backoff = RetryBackoff::default();
        let mut wakes = Vec::new();
        for second in (0..1000).step_by(3) {
            if second % 2 == 1 {
                backoff.calm(at(second));
            } else if backoff.admits(at(second)) {
                wakes.push(second);
                backoff.useless(Span::seconds(3), at(second));
            }
        }
        assert_eq!(wakes, [0, 6, 18, 42, 90, 186, 378, 678, 978]);
        backoff.grown();
        assert!(backoff.admits(at(1000)));
    }

    #[test]
    fn wakes_stop_for_an_hour_after_three_periods_without_a_sync() {
        let mut unanswered = UnansweredWakes::default();
        for second in 0..30 {
            unanswered.missed(BUILT_IN, at(second));
        }
        assert!(unanswered.allow_more(at(30)));
        unanswered.missed(BUILT_IN, at(30));
        assert!(!unanswered.allow_more(at(3629)) && unanswered.allow_more(at(3630)));
        unanswered.missed(BUILT_IN, at(3630));
        assert!(!unanswered.allow_more(at(3631)));
    }
}
