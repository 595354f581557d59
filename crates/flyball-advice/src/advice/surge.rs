//! What settings do if the highest load doubles within a minute. A recorded load rarely has such an
//! incident.

use flyball_text::screen::duration::duration_in_words;
use serde::Serialize;

use crate::candidate::Candidate;
use crate::case::Case;
use crate::load::Load;
use crate::load::invented::{SURGE_LENGTH, SURGE_START};
use crate::rules::speed;
use crate::text::difference::overloaded;

/// The reactions to a peak load that doubles within a minute.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Surge {
    /// With today's settings.
    pub today: Reaction,
    /// With the advice.
    pub advised: Reaction,
}

/// What one autoscaler does in the 15 minutes after the load has begun to rise.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Reaction {
    /// The replicas for the peak load.
    pub replicas_before: i32,
    /// The replicas at the end.
    pub replicas_after: i32,
    /// The seconds until the last change of the replica count.
    pub scaling_seconds: i64,
    /// The seconds in which the pods had more load than their capacity.
    pub overload_seconds: i64,
    /// Whether they still had at the end.
    pub is_lasting: bool,
    /// The highest load of a pod, in percent of its capacity.
    pub peak_percent: f64,
    /// All that as a clause.
    pub summary: String,
}

impl Surge {
    /// The beginning of a sentence about it.
    pub const HEADING: &str = "If the peak load doubles within a minute";
}

impl Case {
    /// `None` if the load has a queue or retries, which can't be doubled, or if the pods don't share it.
    pub(super) fn surge(&self, settings: &Candidate) -> Option<Surge> {
        Some(Surge {
            today: self.reaction(&self.unchanged)?,
            advised: self.reaction(settings)?,
        })
    }

    /// The seconds by which these settings delay a scale-up; 0 if they only delay some. `None` if they are as fast as today's.
    pub(super) fn scale_up_delay(&self, settings: &Candidate) -> Option<i64> {
        let certain = speed::delay(&settings.autoscaler, &self.unchanged.autoscaler)?;

        // Another target would need another number of replicas.
        let mut alone = settings.set.clone();
        alone.retain(|field, _| field.contains("scaleUp"));
        let surge = self.surge(&self.candidate(alone)).filter(|_| certain == 0);
        Some(surge.map_or(certain, |surge| {
            (surge.advised.scaling_seconds - surge.today.scaling_seconds).max(0)
        }))
    }

    fn reaction(&self, settings: &Candidate) -> Option<Reaction> {
        let (trial, replays) = self.evaluator.replays(settings, Load::Surge).next()?;
        let replay = &replays[0];
        let end = trial.world.end;
        let usage = replay.usage(&trial.world, &trial.capacity, SURGE_START..end + 1);
        let last = replay.usage(&trial.world, &trial.capacity, end..end + 1);
        let (&(_, before), &(settled, after)) =
            replay.sizes().first().zip(replay.sizes().last())?;

        let words = overloaded(&usage);
        let is_lasting = last.overload_seconds > 0;
        let overload = match usage.overload_seconds {
            0 => format!("never {words}"),
            _ if is_lasting => format!("still {words} after {}", duration_in_words(SURGE_LENGTH)),
            seconds => format!("{words} for {}", duration_in_words(seconds)),
        };
        let is_stuck = after >= settings.maximum();
        let scaling = match (after == before, is_stuck) {
            (true, true) => format!("it stays at its maximum of {after} pods"),
            (true, false) => format!("it stays at {after} pods"),
            (false, true) => format!("it scales from {before} pods to its maximum of {after}"),
            (false, false) => format!("it scales from {before} to {after} pods"),
        };
        let peak = usage.peak();

        Some(Reaction {
            replicas_before: before,
            replicas_after: after,
            scaling_seconds: (settled - SURGE_START).max(0).into(),
            overload_seconds: usage.overload_seconds,
            is_lasting,
            peak_percent: usage.peak_percent,
            summary: format!("{scaling}, and is {overload}, with a peak of {peak:.0}%"),
        })
    }
}
