//! What the user should know besides the advice for a queue.

use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::waits::{USUAL_WAIT, Waits};
use flyball_sim::queue::assumed_count;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use super::QueueStudy;
use super::facts::Guess;
use super::runs::Runs;
use crate::study::notes::{Note, Place, room_of_maximum};
use crate::study::{Fields, MAXIMUM, MINIMUM};

impl Runs<'_> {
    /// The notes for the settings `set`, whose results are `usage`. `limited_by` is the guess that rules out cheaper ones.
    pub(super) fn notes(self, set: &Fields, usage: &Usage, limited_by: Option<Guess>) -> Vec<Note> {
        let Self { study, queue } = self;
        let (world, at) = study.trials.first();

        let notes = if let Some(obstacle) = queue.obstacle {
            vec![(Place::AfterResults, Some(obstacle.remedy()))]
        } else {
            let empty_queue = study.empty_queue(&Fields::new());
            let lowest_load = || match study.pods_at_lowest_load(set).difference() {
                Some(cost) => format!("These settings have {cost}."),
                None => "Even the lowest load keeps the pods of the new minimum busy.".to_owned(),
            };
            let may_scale_down = !set.is_empty() || usage.changes > 0;
            let grace = self.grace_note().filter(|_| may_scale_down);

            // Killed jobs are late with every guess.
            let guess = match grace {
                None => self.guess_note(set, usage, limited_by),
                Some(_) => None,
            };

            vec![
                (Place::BeforeChanges, study.pause_note()),
                (Place::BeforeChanges, empty_queue.map(|it| it.to_string())),
                (
                    Place::BeforeChanges,
                    study.quota_note(study.today.results.replicas_max),
                ),
                (Place::AfterResults, self.missed_note(usage)),
                (Place::AfterResults, grace),
                (Place::AfterResults, guess),
                (Place::AfterResults, self.maximum_note(set)),
                (
                    Place::AfterResults,
                    set.contains_key(MINIMUM).then(lowest_load),
                ),
                (Place::AfterResults, study.timings_note()),
                (Place::AfterResults, other_metric_note(usage)),
                (Place::AfterResults, study.flaps_note(usage)),
                (Place::AfterResults, queue.wait_note()),
                (Place::AfterResults, assumed_count(world, at)),
            ]
        };

        let note = |(place, text): (Place, Option<String>)| Some(Note { place, text: text? });
        notes.into_iter().filter_map(note).collect()
    }

    fn missed_note(self, usage: &Usage) -> Option<String> {
        usage.waits.filter(|waits| !waits.is_met())?;

        let kept = match &self.study.goal.fixed[..] {
            [] => String::new(),
            paths => format!(" and that leaves {} alone", harmless(&paths.join(", "))),
        };
        Some(format!(
            "Jobs wait too long with each setting that was tried{kept}."
        ))
    }

    /// The guess with which these settings miss the wait most, or else the one that rules out cheaper settings.
    fn guess_note(self, set: &Fields, usage: &Usage, limited_by: Option<Guess>) -> Option<String> {
        usage.waits.filter(Waits::is_met)?;

        let guesses = self.queue.guesses.iter();
        let results = guesses.filter_map(|guess| Some((*guess, self.guessed(set, *guess)?)));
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
    fn maximum_note(self, set: &Fields) -> Option<String> {
        let maximum = self.study.with(set).spec.max_replicas;
        let quota = self.quota().filter(|quota| *quota <= maximum);
        if quota.is_none() && !set.contains_key(MAXIMUM) {
            return None;
        }

        let waits = self.doubled(set)?;
        let needed = quota.filter(|_| !waits.is_met());
        let needed = needed.map(|quota| (quota, self.pods_for_twice_the_load()));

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

    fn grace_note(self) -> Option<String> {
        let grace = duration_in_words(self.queue.grace_seconds);
        let zero = if self.study.scales_to_zero() && !self.queue.summary.counts_running {
            " A cooldownPeriod above that time only protects the last pod."
        } else {
            ""
        };

        self.queue.outlasts_grace().then(|| {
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

impl QueueStudy {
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
