//! Checks in a run whether a higher maximum brings each metric to its target. A policy, a quota or another metric can prevent that.

use flyball_sim::figures;
use flyball_sim::recommendations::count_beyond_tolerance;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use crate::study::{Fields, MAXIMUM, Study, Tested};

/// Each scale-up takes time, so a target counts as reached if the time beyond its tolerance is this many times shorter than today.
const SHORTER: i64 = 4;

/// What a higher maximum does, in a few words each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::study) struct MaximumOutcome {
    pub gain: String,
    pub missed_target: Option<String>,
}

impl Study {
    /// `None` if these settings keep the maximum.
    pub(in crate::study) fn maximum_outcome(&self, new: &Tested) -> Option<MaximumOutcome> {
        new.set.get(MAXIMUM)?;
        let before = self.seconds_beyond_tolerance(&self.today.set);
        let after = self.seconds_beyond_tolerance(&new.set);
        let lacks_pods = new.results.ready_max < new.results.replicas_max;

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

        let [pods, today] = [new, &self.today].map(|it| it.results.ready_max);
        let name = harmless(&figures::name(&self.autoscaler.policy.metrics[worst]));
        let time = duration_in_words(after[worst]);
        Some(MaximumOutcome {
            gain: format!("{pods} pods instead of {today}"),
            missed_target: Some(format!("{name} still above its target for {time}")),
        })
    }

    /// For each metric, the seconds in which the load of the ready pods calls for a scale-up.
    fn seconds_beyond_tolerance(&self, set: &Fields) -> Vec<i64> {
        let mut seconds = vec![0; self.autoscaler.policy.metrics.len()];

        for (world, at) in self.trials.given_worlds(&self.with(set)) {
            count_beyond_tolerance(&world, at, &mut seconds);
        }
        seconds
    }
}
