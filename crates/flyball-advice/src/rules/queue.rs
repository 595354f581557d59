//! What the settings for a queue must not do: overload another metric, or save on a guess.

use super::change::Change;
use super::finding::{Check, fail_if};
use super::steps::CHANCE;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::guess::Guess;
use crate::cost::{LATE_PERCENT_AIMED, Sample, late_percent};
use crate::knob::Part;
use crate::load::Load;
use crate::load::jobs::JobLoad;

pub(super) fn check_other_metrics(change: Change<'_>) -> Check {
    let missing_pods = |candidate| change.case.cost_on(candidate, Sample::Chosen).missing_pods;
    fail_if(
        missing_pods(change.new) > CHANCE * missing_pods(change.today),
        || "another metric has more overload",
    )
}

/// Settings must meet the wait with each guess. If they take no capacity away, it is enough that they are no worse than today's.
pub(super) fn check_guesses(change: Change<'_>) -> Check {
    let Change {
        case, today, new, ..
    } = change;

    change.guesses.iter().try_for_each(|guess| {
        let is_excused = || {
            !takes_capacity(change)
                && late_percent_if(case, new, *guess) <= late_percent_if(case, today, *guess)
        };
        fail_if(!meets_wait_if(case, new, *guess) && !is_excused(), || {
            format!("jobs would wait too long if {}", guess.condition())
        })
    })
}

/// Whether settings cost less than today's, or have a higher target.
fn takes_capacity(change: Change<'_>) -> bool {
    let Change {
        case, today, new, ..
    } = change;
    let mut targets = case
        .knobs
        .iter()
        .filter(|knob| matches!(knob.part, Part::Target(_)));
    let pods = |candidate| case.cost_on(candidate, Sample::Chosen).pods;

    targets.any(|knob| knob.amount_in(&new.set) > knob.amount_in(&today.set))
        || pods(new) < pods(today)
}

/// Whether a candidate meets the wait with a reserve, if a guess is true.
pub(crate) fn meets_wait_if(case: &Case, candidate: &Candidate, guess: Guess) -> bool {
    late_percent_if(case, candidate, guess) <= LATE_PERCENT_AIMED
}

fn late_percent_if(case: &Case, candidate: &Candidate, guess: Guess) -> f64 {
    let late = |load| late_percent(&case.evaluator.run(candidate, Load::Jobs(load)).usage);

    match guess {
        // An old value makes the replicas swing, and how far depends on where the syncs fall between its samples.
        Guess::Delay(_) => {
            late(JobLoad::Guessed(guess)).max(late(JobLoad::GuessedAtEachTiming(guess)))
        }
        _ => late(JobLoad::Guessed(guess)),
    }
}
