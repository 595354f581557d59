//! Checks in a run whether a higher maximum brings each metric to its target. A policy, a quota or another metric can prevent that.

use flyball_sim::figures;
use flyball_sim::recommendations::count_beyond_tolerance;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use crate::candidate::{Candidate, MAXIMUM};
use crate::case::Case;
use crate::load::Load;

/// Each scale-up takes time, so a target counts as reached if the time beyond its tolerance is this many times shorter than today.
const SHORTER: i64 = 4;

/// What a higher maximum does, in a few words each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MaximumOutcome {
    pub gain: String,
    pub missed_target: Option<String>,
}

impl Case {
    /// `None` if these settings keep the maximum.
    pub(super) fn maximum_outcome(&self, new: &Candidate) -> Option<MaximumOutcome> {
        new.set.get(MAXIMUM)?;
        let before = self.seconds_beyond_tolerance(&self.unchanged);
        let after = self.seconds_beyond_tolerance(new);
        let measured = self.recorded(new);
        let lacks_pods = measured.most_ready < measured.most_replicas;

        let allowed = |index: usize| {
            if lacks_pods {
                0
            } else {
                before[index] / SHORTER
            }
        };
        let missed = (0..after.len()).filter(|index| after[*index] > allowed(*index));
        let Some(worst) = missed.max_by_key(|index| after[*index]) else {
            return Some(MaximumOutcome {
                gain: "reaches its target".to_owned(),
                missed_target: None,
            });
        };

        let pods = measured.most_ready;
        let today = self.recorded(&self.unchanged).most_ready;
        let name = harmless(&figures::name(&self.policy().metrics[worst]));
        let time = duration_in_words(after[worst]);
        Some(MaximumOutcome {
            gain: format!("{pods} pods instead of {today}"),
            missed_target: Some(format!("{name} still above its target for {time}")),
        })
    }

    /// For each metric, the seconds in which the load of the ready pods calls for a scale-up.
    fn seconds_beyond_tolerance(&self, candidate: &Candidate) -> Vec<i64> {
        let mut seconds = vec![0; self.policy().metrics.len()];

        for (trial, replays) in self.evaluator.replays(candidate, Load::Recorded) {
            count_beyond_tolerance(&trial.world, trial.at, &replays[0], &mut seconds);
        }
        seconds
    }
}
