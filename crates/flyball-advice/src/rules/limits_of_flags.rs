//! The limits that `--allow-overload`, `--allow-cost` and `--wait` set for the recorded load. A proposal that does what Flyball would
//! advise keeps all of them.

use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::waits::LATE_PERCENT_MAX;
use flyball_text::screen::duration::duration_in_words;

use super::change::Change;
use super::finding::{Check, fail_for, fail_if};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::cost::{SAME_LATE_PERCENT, Sample, late_percent};
use crate::load::Load;
use crate::load::jobs::JobLoad;

impl Case {
    /// The results by which a proposal is compared with today. For a queue, the overload is only that of other metrics.
    pub(crate) fn compared_usage(&self, candidate: &Candidate) -> Usage {
        let load = self.queue.as_ref().map_or(Load::Recorded, |queue| {
            Load::Jobs(JobLoad::Given(queue.wait()))
        });
        self.evaluator.run(candidate, load).usage.clone()
    }
}

pub(super) fn check_overload(change: Change<'_>) -> Check {
    let case = change.case;
    // The search for a queue has the same overload in the replays that it has made already.
    let seconds = |candidate| match (&case.queue, &change.new.proposal) {
        (Some(_), None) => case.usage_on(candidate, Sample::Chosen).overload_seconds,
        _ => case.compared_usage(candidate).overload_seconds,
    };
    let added = seconds(change.new) - seconds(change.today);

    fail_if(added > case.goal.allowed.overload_seconds, || {
        format!("it adds {} of overload", duration_in_words(added))
    })
}

/// If even the advice misses the wait, a proposal must only do as well.
pub(super) fn check_late_jobs(change: Change<'_>) -> Check {
    let waits = change.case.compared_usage(change.new).waits;
    fail_for(
        waits
            .filter(|_| has_more_late_jobs_than_advice(change))
            .map(|waits| waits.late_in_words()),
    )
}

fn has_more_late_jobs_than_advice(change: Change<'_>) -> bool {
    let late = |candidate| late_percent(&change.case.compared_usage(candidate));
    late(change.new) > LATE_PERCENT_MAX
        && late(change.new) > late(&change.case.usual_choice().whole) + SAME_LATE_PERCENT
}

pub(super) fn check_cost(change: Change<'_>) -> Check {
    let percent = extra_cost_percent(change, change.today);
    let is_too_high =
        percent > change.case.goal.allowed.cost_percent && !is_excused_by_advice(change);

    fail_if(is_too_high, || format!("it costs {percent:.0}% more"))
}

/// Whether a proposal costs too much for today's settings, but not for the advice, and does as well as that. Settings that are overloaded
/// are too cheap to be a measure.
pub(crate) fn is_excused_by_advice(change: Change<'_>) -> bool {
    let case = change.case;
    let allowed = &case.goal.allowed;
    if extra_cost_percent(change, change.today) <= allowed.cost_percent {
        return false;
    }

    // The settings are also advised without the sizes.
    let choice = case.usual_choice();
    let is_like = |advised| {
        let more_overload = case.compared_usage(change.new).overload_seconds
            - case.compared_usage(advised).overload_seconds;
        extra_cost_percent(change, advised) <= allowed.cost_percent
            && more_overload <= allowed.overload_seconds
    };
    (is_like(&choice.whole) || is_like(&choice.settings)) && !has_more_late_jobs_than_advice(change)
}

fn extra_cost_percent(change: Change<'_>, other: &Candidate) -> f64 {
    let pods = |candidate| {
        change
            .case
            .cost_of(candidate, &change.case.compared_usage(candidate))
            .pods
    };
    (pods(change.new) / pods(other) - 1.0) * 100.0
}
