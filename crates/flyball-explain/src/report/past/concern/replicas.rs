//! Finds the times at which the replicas were at their maximum, flapped, or jumped in a rollout.

use flyball_core::time::Span;

use super::{Concern, Episode};
use crate::evidence::symptom::{FLAP_MIN, JUMP_MIN};
use crate::input::rescales::{LATELY, OFTEN};
use crate::report::past::history::History;
use crate::report::past::moment::{Moment, since};
use crate::report::past::period::{self, Period};

/// The controller sees what the last pods of a rollout use about this much later.
const AFTER_ROLLOUT: Span = Span::seconds(120);
/// A workload that sleeps between jobs doesn't flap, unless it is back from zero within this time.
const SHORT_SLEEP: Span = Span::seconds(120);

pub(super) fn episodes(history: &History<'_>) -> impl Iterator<Item = Episode> {
    let rollouts = history.rollouts(AFTER_ROLLOUT).into_iter();
    let jumps = rollouts.filter_map(|rollout| jump(history, rollout));

    Concern::AtMax
        .during(history.periods(|moment| is_at_max(history, moment)))
        .chain(Concern::Flapping.during(flapping(history)))
        .chain(Concern::JumpInRollout.during(jumps.collect()))
}

/// With equal bounds, the count is fixed on purpose.
fn is_at_max(history: &History<'_>, moment: &Moment<'_>) -> bool {
    let (min, max) = history.bounds(moment);
    min < max && moment.replicas() >= Some(max)
}

/// As for events, that is three rises and three falls in an hour.
fn flapping(history: &History<'_>) -> Vec<Period> {
    let turns = turns(history);
    let series = turns.windows(2 * OFTEN as usize);
    let periods = series.filter_map(|turns| turns.iter().copied().reduce(Period::with));

    period::joined(periods.filter(|one| one.length() <= LATELY), Span(0))
}

/// Returns the changes with which a rise or a fall became large enough to count. Rises and falls alternate.
fn turns(history: &History<'_>) -> Vec<Period> {
    let is_far = |low: i32, high: i32| f64::from(high - low) > FLAP_MIN * f64::from(high);

    let mut short_sleeps = history.periods(|moment| moment.replicas() == Some(0));
    short_sleeps.retain(|sleep| sleep.length() <= SHORT_SLEEP);

    let mut turns = Vec::new();
    let mut is_rising = None;
    let mut lowest = i32::MAX;
    let mut highest = 1;

    for (period, from, to) in history.changes() {
        let is_at_short_sleep = period::covers(&short_sleeps, period.since_ms);
        let least = i32::from(!is_at_short_sleep);
        let [from, to] = [from, to].map(|count| count.max(least));

        lowest = lowest.min(from);
        highest = highest.max(from);

        let rises = is_rising != Some(true) && is_far(lowest, to);
        let falls = is_rising != Some(false) && is_far(to, highest);
        if rises || falls {
            turns.push(period);
            is_rising = Some(rises);
            lowest = to;
            highest = to;
        }
    }
    turns
}

/// Returns the time with at least twice the replicas from before a rollout, if it began in that rollout.
fn jump(history: &History<'_>, rollout: Period) -> Option<Period> {
    let moments = since(&history.moments, rollout.since_ms);
    let before = moments.first()?.replicas()?;
    let high = before.saturating_add(before.max(JUMP_MIN));
    let is_high = |moment: &Moment<'_>| moment.replicas() >= Some(high);

    let mut during = moments
        .iter()
        .take_while(|moment| rollout.contains(moment.scrape.at_ms));
    let first = during.position(is_high)?;

    let high_moments = moments[first..].iter().take_while(|one| is_high(one));
    high_moments.map(|one| one.period).reduce(Period::with)
}
