//! The searches. They only propose candidates: `cost` ranks those, and the table in `rules` accepts them.
//!
//! A week's replay is too slow for a grid of all values. So `maximum` comes first, then `settings` or `queue`, and then `sizes`. A
//! workload without an autoscaler only has `sizes`, and then `first_autoscaler`.

pub(crate) mod first_autoscaler;
pub(crate) mod maximum;
pub(crate) mod queue;
pub(crate) mod settings;
pub(crate) mod sizes;

use flyball_sim::number::index;

use self::queue::QueueSearch;
use self::settings::SettingsSearch;
use crate::case::Case;

/// The syncs that all candidates of a usual search may simulate together, for a short load.
const SYNCS_OF_SHORT_LOAD: i64 = 6_000_000;
/// The syncs that all candidates of a usual search may simulate together, for a load of several days.
const SYNCS_OF_LONG_LOAD: i64 = 25_000_000;

/// The number of candidates of a usual search is in this range.
const CANDIDATES: (usize, usize) = (100, 1500);

/// How long a search for settings goes on.
pub(crate) struct Budget<'b> {
    /// The most settings that it tries.
    pub candidates: usize,
    /// It gets the number so far after each few. If it returns false, the search ends with the best until then.
    pub go_on: &'b mut dyn FnMut(usize) -> bool,
}

impl Case {
    /// The number of candidates that take at most about 4 s of one core for a day, and 20 s for a
    /// week or more. Most searches end sooner.
    pub fn usual_candidates(&self) -> usize {
        let syncs = self.loads().seconds() / i64::from(self.unchanged.autoscaler.period.max(1));
        let all = if self.loads().has_other_days {
            SYNCS_OF_LONG_LOAD
        } else {
            SYNCS_OF_SHORT_LOAD
        };
        index(all / syncs.max(1)).clamp(CANDIDATES.0, CANDIDATES.1)
    }

    /// Whether other settings may be searched.
    pub(crate) fn can_tune(&self) -> bool {
        self.goal.wants_settings
            && self
                .queue
                .as_ref()
                .is_none_or(|queue| queue.obstacle.is_none())
    }

    /// What a usual search advises.
    pub(crate) fn usual_choice(&self) -> &sizes::Choice {
        self.advised.get_or_init(|| {
            let budget = Budget {
                candidates: self.usual_candidates(),
                go_on: &mut |_| true,
            };
            let settings = match &self.queue {
                _ if !self.can_tune() => self.unchanged.clone(),
                Some(queue) => QueueSearch::new(self, queue, budget).run().candidate,
                None => SettingsSearch::new(self, budget).run(),
            };
            sizes::choose(self, &settings, false)
        })
    }
}
