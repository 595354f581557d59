//! What smaller, fewer or busier pods must not add to the time above their CPU request: with the recorded load, with twice as much, and
//! with what a replay doesn't show.

use std::sync::Arc;

use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::float;
use flyball_text::screen::duration::duration_in_words;

use super::change::Change;
use super::finding::{Check, Finding, fail_if, named_if_absent};
use super::when;
use crate::candidate::Candidate;
use crate::case::record::spread::SpreadRecord;
use crate::cost::SLIGHT;
use crate::evaluate::Measured;
use crate::load::Load;

pub(super) const WEEK: f64 = 7.0 * 86_400.0;

/// The seconds in a week that a change may add above the request with the recorded load.
const SLACK: f64 = 60.0;
/// The seconds in a week that it may add with twice the load. With ten minutes, a later week was harmed.
const SLACK_WITH_TWICE: f64 = 300.0;

/// An earlier peak matters from this many times the replayed one. The rule for twice the load covers ordinary differences between weeks.
const HIGHER_PEAK: f64 = 1.5;

/// Whether so many seconds of a replay are more than `weekly` in a week.
pub(super) fn exceeds_weekly(replay: &Measured, seconds: i64, weekly: f64) -> bool {
    float(seconds) > weekly * float(replay.usage.seconds) / WEEK
}

impl Change<'_> {
    /// The results of the new candidate and of the reference.
    fn both_on(self, load: Load) -> (Arc<Measured>, Arc<Measured>) {
        let evaluator = &self.case.evaluator;
        (
            evaluator.run(self.new, load),
            evaluator.run(self.reference, load),
        )
    }

    /// The seconds that it adds above the request, with the recorded load and with twice as much; `None` unless it takes reserve.
    pub(crate) fn added_seconds_above_request(self) -> Option<(i64, i64)> {
        let added = |load| {
            let (new, old) = self.both_on(load);
            new.main.above - old.main.above
        };
        when::takes_reserve(self).then(|| (added(Load::Crowded), added(Load::Doubled)))
    }
}

pub(super) fn check_above_request(change: Change<'_>) -> Check {
    check_above_request_on(change, Load::Crowded)
}

fn check_above_request_on(change: Change<'_>, load: Load) -> Check {
    let (new, old) = change.both_on(load);
    let added = new.main.above - old.main.above;

    fail_if(exceeds_weekly(&new, added, SLACK), || {
        format!(
            "pods would be above their CPU request for {} longer",
            duration_in_words(added)
        )
    })
}

/// What only fits the recorded week adds overload in a third of the later ones.
pub(super) fn check_twice_the_load(change: Change<'_>) -> Check {
    let (new, old) = change.both_on(Load::Doubled);

    // A maximum that is rounded up can remove hours of overload, which would hide a slower reaction to each burst.
    let before_maximum = new.main.above_before_maximum - old.main.above_before_maximum;
    for (added, slack, place) in [
        (
            new.main.above - old.main.above,
            SLACK_WITH_TWICE,
            "above their CPU request",
        ),
        (
            before_maximum,
            SLACK_WITH_TWICE,
            "above their CPU request during scale-ups",
        ),
        (
            new.main.at_limit - old.main.at_limit,
            0.0,
            "at their CPU limit",
        ),
    ] {
        fail_if(exceeds_weekly(&new, added, slack), || {
            format!(
                "with twice the load, pods would be {place} for {} longer",
                duration_in_words(added)
            )
        })?;
    }

    // A minimum is often there for one burst, so many missing pods count however short that is.
    let misses_many_pods =
        new.main.missing - old.main.missing > SLIGHT * float(new.usage.pod_seconds);
    fail_if(
        when::lowers_minimum(change) && misses_many_pods,
        || "with twice the load, a burst would find too few pods",
    )
}

/// More pods don't lower idle usage. If that is near the target, the autoscaler runs away to its maximum.
pub(super) fn check_idle_usage(change: Change<'_>) -> Check {
    if !when::takes_reserve(change) {
        return Ok(());
    }

    let (new, old) = change.both_on(Load::AllIdle);
    let runs_away =
        new.most_replicas >= change.new.maximum() && old.most_replicas < change.reference.maximum();
    let saves = change.case.cost_of(change.new, &new.usage).pods
        < change.case.cost_of(change.reference, &old.usage).pods;

    fail_if(
        runs_away || !saves || check_above_request_on(change, Load::AllIdle).is_err(),
        || "a pod may use much of a smaller target without any load, and more pods don't lower that",
    )
}

/// The record of single pods, and the part of its request that the busiest pod reaches: with the new candidate, and with the reference.
fn busiest_pod(change: Change<'_>) -> Result<(SpreadRecord, f64, f64), Finding> {
    let record = *named_if_absent(&change.case.record.spread, "the load of single pods")?;
    let part = |candidate: &Candidate| {
        let peak = change
            .case
            .evaluator
            .run(candidate, Load::Crowded)
            .main
            .peak;
        (peak + 1000.0 * record.extra_cores) / float(candidate.main().cpu_request.max(1))
    };
    Ok((record, part(change.new), part(change.reference)))
}

/// A replay gives each pod the same load.
pub(super) fn check_busiest_pod(change: Change<'_>) -> Check {
    let (record, new, old) = busiest_pod(change)?;

    fail_if(record.extra_cores > 0.0 && new > old.max(1.0), || {
        let extra = written((1000.0 * record.extra_cores).round());
        format!(
            "one pod uses {extra} more CPU than the others, and could reach {:.0}% of its request",
            100.0 * new
        )
    })
}

pub(super) fn check_earlier_peak(change: Change<'_>) -> Check {
    let (record, new, old) = busiest_pod(change)?;

    fail_if(record.earlier_peak > HIGHER_PEAK && new > old, || {
        format!(
            "the load was {:.1} times as high before the replayed time; --since 14d replays that, too",
            record.earlier_peak
        )
    })
}
