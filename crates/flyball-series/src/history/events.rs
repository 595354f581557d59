//! Finds a window with enough events for a rate.
//!
//! Requests arrive at random, and an autoscaler keeps its highest recommendation for minutes. So a window with a dozen requests adds
//! pods by chance. What counts is the number of events in all pods together, because the autoscaler adds their rates up.

use super::History;
use super::rate::Point;
use crate::source::WINDOW_PERIODS;

/// With this many random events, a rate has a standard deviation of 10%, which is the usual tolerance of an autoscaler.
pub const ENOUGH_EVENTS: f64 = 100.0;
/// **Bound:** a window is not lengthened beyond this.
pub const LONGEST_WINDOW_MS: i64 = 120_000;
/// The difference between two windows that are tried.
const STEP_MS: i64 = 3000;
/// A rise of more standard deviations than this is a jump of the load. Many windows are tested in each period, so chance would often
/// pass a lower limit. `tests/series/jumps.rs` measures both effects.
const JUMP_DEVIATIONS: f64 = 4.0;
/// A load is even if this many usual windows in a row have nearly the same number of events.
const EVEN_WINDOWS: i64 = 12;

/// When the events of one counter in one pod have happened.
#[derive(Clone, Copy, Debug)]
pub struct Events<'h> {
    points: &'h [Point],
    end_ms: i64,
}

impl<'h> Events<'h> {
    /// Those of the rate at `index`, until its last scrape. `None` if the counter does not show single events: it counts fractions,
    /// moves in steps, or has its own timestamps.
    pub fn of(history: &'h History, index: usize) -> Option<Self> {
        let points = history.counters.get(index)?.as_ref()?.event_points()?;
        let end_ms = points.last()?.middle_ms();
        Some(Self { points, end_ms })
    }

    /// The same events, for a pod that has had no more until `end_ms`.
    #[must_use]
    pub const fn until(self, end_ms: i64) -> Self {
        Self { end_ms, ..self }
    }

    /// The time for which they are known.
    pub const fn span_ms(self) -> i64 {
        self.end_ms - self.points[0].middle_ms()
    }

    /// The number of events in a window at the end of that time.
    pub fn count(self, window_ms: i64) -> f64 {
        self.total_at(self.end_ms) - self.total_at(self.end_ms - window_ms)
    }

    fn total_at(self, at_ms: i64) -> f64 {
        let next = self
            .points
            .partition_point(|point| point.middle_ms() <= at_ms);
        let before = self.points[next.saturating_sub(1)];
        let after = self.points.get(next).copied().unwrap_or(before);
        before.total + before.rate_until(after) * (at_ms - before.middle_ms()) as f64 / 1000.0
    }
}

/// The shortest window with enough events, up to `known_ms`. It does not reach back before a jump of the load. `count` returns the
/// events of all pods in a window. `None` if the usual window is the right one.
pub fn longer_window_ms(usual_ms: i64, known_ms: i64, count: impl Fn(i64) -> f64) -> Option<i64> {
    let longest_ms = known_ms.min(LONGEST_WINDOW_MS);
    let mut windows = (usual_ms..longest_ms).step_by(STEP_MS as usize);
    let long_ms = windows
        .find(|window_ms| count(*window_ms) >= ENOUGH_EVENTS)
        .unwrap_or(longest_ms);
    if long_ms <= usual_ms {
        return None;
    }

    // All that is known shows the earlier rate best, but it hides a jump that follows a fall.
    let jumps = [
        since_jump_ms(longest_ms, &count),
        since_jump_ms(long_ms, &count),
        since_even_load_ms(usual_ms, longest_ms, &count),
    ];
    let window_ms = jumps.into_iter().flatten().fold(long_ms, i64::min);
    (window_ms > usual_ms).then_some(window_ms)
}

/// The time since the clearest rise in a window that random arrivals can't explain.
fn since_jump_ms(window_ms: i64, count: impl Fn(i64) -> f64) -> Option<i64> {
    let all = count(window_ms);
    let rises = (STEP_MS..window_ms)
        .step_by(STEP_MS as usize)
        .map(|recent_ms| {
            let expected = all * recent_ms as f64 / window_ms as f64;
            (recent_ms, rise(count(recent_ms), expected, all))
        });

    let jumps = rises.filter(|(_, rise)| *rise > JUMP_DEVIATIONS);
    let (recent_ms, _) = jumps.max_by(|one, other| one.1.total_cmp(&other.1))?;
    Some(recent_ms)
}

/// The time since a load has risen that was too even to be random, like that of a timer or a load test. A small rise is no chance then.
fn since_even_load_ms(usual_ms: i64, known_ms: i64, count: impl Fn(i64) -> f64) -> Option<i64> {
    let period_ms = usual_ms / i64::from(WINDOW_PERIODS);
    let oldest = (known_ms - usual_ms).checked_div(period_ms)?;
    let mut lowest = f64::INFINITY;
    let mut highest = 0.0;

    for periods_ago in (0..=oldest).rev() {
        let age_ms = periods_ago * period_ms;
        let events = count(age_ms + usual_ms) - count(age_ms);
        let has_risen = events > highest;
        lowest = events.min(lowest);
        highest = events.max(highest);

        // Random counts soon differ by more than their standard deviation. Whole numbers can hide a difference of one.
        if highest - lowest + 1.0 > lowest.sqrt() {
            let was_even = oldest - periods_ago >= EVEN_WINDOWS;
            return (was_even && has_risen).then_some(age_ms + period_ms);
        }
    }
    None
}

/// By how many standard deviations the `recent` ones of `all` events exceed the number that a steady load would have. This is the
/// G-test, which also works for a few events.
fn rise(recent: f64, expected: f64, all: f64) -> f64 {
    if recent <= expected {
        return 0.0;
    }
    let term = |seen: f64, expected: f64| {
        if seen > 0.0 {
            seen * (seen / expected).ln()
        } else {
            0.0
        }
    };
    (2.0 * (term(recent, expected) + term(all - recent, all - expected))).sqrt()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_window_grows_until_it_has_enough_events_but_not_across_a_jump() {
        // Events per second before and after a change, the seconds since then, and the window.
        for (before, after, seconds, expected) in [
            (10.0, 10.0, 0.0, None),
            (2.0, 2.0, 0.0, Some(51)),
            (0.5, 0.5, 0.0, Some(120)),
            (0.5, 0.6, 15.0, Some(120)),
            (0.5, 0.8, 15.0, None),
            (0.0, 1.0, 3.0, None),
            (0.5, 4.0, 3.0, None),
            (0.5, 2.0, 30.0, Some(30)),
        ] {
            let count = |window_ms: i64| {
                let window = window_ms as f64 / 1000.0;
                before * window + (after - before) * window.min(seconds)
            };
            let found = longer_window_ms(15_000, i64::MAX, count);
            assert_eq!(found.map(|ms| ms / 1000), expected, "{before} to {after}");
        }
    }
}
