//! The maximum that a given load needs, whatever that costs. It is the answer of `flyball backtest --load`.

use flyball_sim::figures::usage::Usage;
use flyball_sim::run::Replay;

use crate::candidate::{Candidate, Fields};
use crate::case::Case;

/// **Bound:** the multiple of a maximum that is tried if it causes no overload.
const FACTOR_MAX: i32 = 10;

/// The maximum for a load, with its run.
#[derive(Clone, Debug)]
pub struct MaximumForLoad {
    /// The new maximum as a field; empty if today's stays.
    pub set: Fields,
    /// Today's maximum, or the new one.
    pub maximum: i32,
    /// The results with that maximum.
    pub usage: Usage,
    /// The run with that maximum.
    pub replay: Replay,
}

impl Case {
    /// The maximum that the given load needs. If today's settings are overloaded, a higher one must shorten that: pods that start too
    /// slowly for a burst come too late with any maximum.
    pub fn maximum_for_load(&self, is_overloaded: bool) -> MaximumForLoad {
        let today = &self.unchanged;
        let helps = |higher: &Candidate| {
            !is_overloaded || self.usage(higher).overload_seconds < self.today().overload_seconds
        };

        let higher = Some(self.baseline().clone())
            .filter(|baseline| baseline != today)
            .or_else(|| {
                let maximum = self
                    .lowest_sufficient_maximum(today)
                    .or_else(|| self.most_wanted_pods())?;
                Some(self.with_maximum(today, maximum))
            });
        let chosen = higher.filter(helps).unwrap_or_else(|| today.clone());

        MaximumForLoad {
            maximum: chosen.maximum(),
            usage: self.usage(&chosen),
            replay: self.evaluator.first_replay(&chosen),
            set: chosen.set,
        }
    }

    /// The most pods that the targets call for, if the maximum withholds them without an overload. The target may know better than the
    /// capacity that is assumed.
    fn most_wanted_pods(&self) -> Option<i32> {
        let maximum = self.unchanged.maximum();
        let highest = maximum.saturating_mul(FACTOR_MAX);
        let pods = self
            .recorded(&self.with_maximum(&self.unchanged, highest))
            .most_replicas;

        // A metric that more pods don't lower runs to any maximum.
        (!self.is_single_pod() && maximum < pods && pods < highest).then_some(pods)
    }
}
