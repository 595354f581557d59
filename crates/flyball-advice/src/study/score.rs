//! The one score by which settings are compared: the time of the pods, plus a weight times the time of the pods that were missing.
//!
//! Only the four basic operations are used, because others may round differently on another machine.

use flyball_sim::figures::usage::Usage;
use flyball_sim::number::float;

use super::Study;

/// A missing pod counts as much as this many pods that run, unless the user gives another weight.
pub const OVERLOAD_WEIGHT: f64 = 50.0;

/// The part by which each field of the advice must lower the score.
pub(super) const WORTH: f64 = 0.03;

/// Overload is slight up to this many missing pods for each pod that runs. That is a minute of one pod in a week.
pub(super) const SLIGHT: f64 = 1e-4;

/// Whether there is too little overload to matter.
pub(super) fn is_slight(usage: &Usage) -> bool {
    usage.missing_pod_seconds <= SLIGHT * float(usage.pod_seconds)
}

impl Study {
    /// The score in pod-seconds. Lower is better.
    pub(super) fn score(&self, usage: &Usage) -> f64 {
        float(usage.pod_seconds) + self.overload_score(usage)
    }

    /// The part by which the score of `new` is lower than that of `old`; negative if it is higher.
    pub(super) fn gain(&self, new: &Usage, old: &Usage) -> f64 {
        (self.score(old) - self.score(new)) / self.score(old).max(1.0)
    }

    /// Whether `new` gains more by fewer pods than by less overload.
    pub(super) fn is_saving(&self, new: &Usage, old: &Usage) -> bool {
        let saved = float(old.pod_seconds - new.pod_seconds);
        let relief = self.overload_score(old) - self.overload_score(new);

        saved > relief.max(0.0)
    }

    /// Whether removing all the overload would be worth a change.
    pub(super) fn is_worth_relief(&self, usage: &Usage) -> bool {
        self.overload_score(usage) >= WORTH * self.score(usage)
    }

    fn overload_score(&self, usage: &Usage) -> f64 {
        self.weight() * usage.missing_pod_seconds
    }

    pub(super) fn weight(&self) -> f64 {
        let given = self.goal.yardstick.overload_weight;
        given.unwrap_or(OVERLOAD_WEIGHT)
    }
}
