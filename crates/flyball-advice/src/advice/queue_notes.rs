//! What the user should know besides the advice for a queue.

use flyball_sim::figures::EmptyQueue;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::waits::{USUAL_WAIT, Waits};
use flyball_sim::queue::assumed_count;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;
use flyball_workloads::load::jobs::JobVariation;

use super::notes::{Place, PossibleNote, room_of_maximum};
use super::outcome::Outcome;
use crate::candidate::{Candidate, MAXIMUM, MINIMUM};
use crate::case::Case;
use crate::case::guess::Guess;
use crate::case::queue::{QueueSummary, SimulatedQueue};
use crate::load::Load;
use crate::load::jobs::JobLoad;

impl Case {
    /// The queue, with what these settings do to its running jobs.
    pub(super) fn queue_summary(&self, settings: &Candidate) -> Option<QueueSummary> {
        let queue = self.queue.as_ref()?;
        let variation = Guess::Variation(queue.variation.unwrap_or(JobVariation::None));
        let waits = queue
            .outlasts_grace()
            .then(|| self.waits_if(settings, variation))
            .flatten();

        Some(QueueSummary {
            killed_percent: waits.map(|waits| waits.killed_percent),
            ..queue.summary.clone()
        })
    }

    pub(super) fn notes_on_waits(
        &self,
        queue: &SimulatedQueue,
        outcome: &Outcome,
    ) -> Vec<PossibleNote> {
        if let Some(obstacle) = queue.obstacle {
            return vec![(Place::AfterResults, Some(obstacle.remedy()))];
        }

        let new = &outcome.choice.settings;
        let usage = &self.usage(new);
        let (world, at) = self.loads().first();
        let empty_queue = self
            .loads()
            .given()
            .iter()
            .find_map(|trial| EmptyQueue::of(&trial.world, trial.at));
        let lowest_load = || match self.pods_at_lowest_load(new).difference() {
            Some(cost) => format!("These settings have {cost}."),
            None => "Even the lowest load keeps the pods of the new minimum busy.".to_owned(),
        };
        let may_scale_down = !new.set.is_empty() || usage.changes > 0;
        let grace = self.grace_note(queue).filter(|_| may_scale_down);

        // Killed jobs are late with every guess.
        let guess = match grace {
            None => self.guess_note(queue, new, outcome.limited_by),
            Some(_) => None,
        };

        vec![
            (Place::BeforeChanges, self.pause_note()),
            (
                Place::BeforeChanges,
                empty_queue.map(|empty| empty.to_string()),
            ),
            (Place::BeforeChanges, self.quota_note(&self.unchanged)),
            (Place::AfterResults, self.missed_note(usage)),
            (Place::AfterResults, grace),
            (Place::AfterResults, guess),
            (Place::AfterResults, self.room_for_jobs_note(queue, new)),
            (
                Place::AfterResults,
                new.set.contains_key(MINIMUM).then(lowest_load),
            ),
            (Place::AfterResults, self.timings_note()),
            (Place::AfterResults, other_metric_note(usage)),
            (Place::AfterResults, self.flaps_note(usage)),
            (Place::AfterResults, queue.wait_note()),
            (Place::AfterResults, assumed_count(world, at)),
        ]
    }

    fn waits_if(&self, settings: &Candidate, guess: Guess) -> Option<Waits> {
        self.evaluator
            .run(settings, Load::Jobs(JobLoad::Guessed(guess)))
            .usage
            .waits
    }

    fn missed_note(&self, usage: &Usage) -> Option<String> {
        usage.waits.filter(|waits| !waits.is_met())?;

        let kept = match &self.goal.fixed[..] {
            [] => String::new(),
            paths => format!(" and that leaves {} alone", harmless(&paths.join(", "))),
        };
        Some(format!(
            "Jobs wait too long with each setting that was tried{kept}."
        ))
    }

    /// The guess with which these settings miss the wait most, or else the one that rules out cheaper settings.
    fn guess_note(
        &self,
        queue: &SimulatedQueue,
        new: &Candidate,
        limited_by: Option<Guess>,
    ) -> Option<String> {
        self.usage(new).waits.filter(Waits::is_met)?;

        let guesses = queue.guesses.iter();
        let results = guesses.filter_map(|guess| Some((*guess, self.waits_if(new, *guess)?)));
        let missed = results.filter(|(_, waits)| !waits.is_met());
        let worst = missed.max_by(|one, other| one.1.late_percent.total_cmp(&other.1.late_percent));

        let of_worst = worst.map(|(guess, waits)| {
            let late = waits.late();
            format!(
                "If {}, {late} of the jobs are late. {}",
                guess.condition(),
                guess.remedy()
            )
        });
        let of_limit = limited_by.map(|guess| {
            format!(
                "With cheaper settings, jobs would wait too long if {}. {}",
                guess.condition(),
                guess.remedy()
            )
        });
        of_worst.or(of_limit)
    }

    /// How much load the maximum takes, if it is new or if the quota keeps it too low.
    fn room_for_jobs_note(&self, queue: &SimulatedQueue, new: &Candidate) -> Option<String> {
        let set = &new.set;
        let maximum = new.maximum();
        let quota = self.simulated_target(new).quota.filter(|_| {
            self.highest_allowed_maximum(maximum + 1) <= maximum && !self.keeps(MAXIMUM)
        });
        if quota.is_none() && !set.contains_key(MAXIMUM) {
            return None;
        }

        let waits = self.waits_with_twice_the_jobs(new)?;
        let needed = quota.filter(|_| !waits.is_met());
        let needed = needed.map(|quota| (quota, self.pods_for_twice_the_jobs(queue)));

        let room = match needed {
            Some((quota, needed)) if needed > quota => {
                format!("Twice this load needs {needed} pods, but the quota allows only {quota}.")
            }
            _ if !set.contains_key(MAXIMUM) => return None,
            _ if waits.is_met() => room_of_maximum(2.0),
            _ => format!(
                "The new maximum has the pods for twice this load, but {} of the jobs are then late.",
                waits.late()
            ),
        };

        let behind = set
            .contains_key(MAXIMUM)
            .then(|| format!(" Databases and other backends must handle {maximum} pods."));
        Some(room + &behind.unwrap_or_default())
    }

    fn grace_note(&self, queue: &SimulatedQueue) -> Option<String> {
        let grace = duration_in_words(queue.grace_seconds);
        let zero = if self.scales_to_zero() && !queue.summary.counts_running {
            " A cooldownPeriod above that time only protects the last pod."
        } else {
            ""
        };

        queue.outlasts_grace().then(|| {
            format!(
                "A job takes longer than the grace period of {grace}, so a scale-down can kill it. Raise \
                 terminationGracePeriodSeconds above the time of your longest job.{zero}"
            )
        })
    }
}

fn other_metric_note(usage: &Usage) -> Option<String> {
    let line = usage
        .line
        .as_ref()
        .filter(|it| !it.is_queue && usage.overload_seconds > 0)?;

    Some(format!(
        "Only the waits were tuned. For {}, there is {}.",
        duration_in_words(usage.overload_seconds),
        line.describe()
    ))
}

impl SimulatedQueue {
    fn wait_note(&self) -> Option<String> {
        let usual = duration_in_words(USUAL_WAIT);

        match (self.given_wait, self.has_a_day()) {
            (Some(_), true) => None,
            (None, true) => Some(format!("This assumes that a job may wait {usual}; --wait sets another time.")),
            (None, false) => Some(
                "Advice on the target, the minimum and the scale-down window needs a day of load, or the time that a job \
                 may wait (--wait)."
                    .to_owned(),
            ),
            (Some(_), false) => Some(format!(
                "This advice only knows {} of load. With a day of load, it also covers the quiet hours.",
                duration_in_words(self.seconds / 60 * 60)
            )),
        }
    }
}
