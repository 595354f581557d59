//! What today's settings would gain from changes that are no settings: a shorter period, fresh
//! metrics, a faster start, no CPU limit.

use flyball_scenario::output::budget::Budget;
use flyball_sim::Second;
use flyball_sim::figures::usage::Usage;
use flyball_sim::timing::{TIMINGS, timings_note};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use serde::Serialize;

use crate::candidate::MAXIMUM;
use crate::case::Case;
use crate::load::Load;
use crate::load::lever::{FAST, LeverChange, STARTUP};

/// The results of today's settings after one such change.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Lever {
    /// The change in a few words.
    pub what: String,
    /// The results with the given load.
    pub usage: Usage,
    /// The number of timings of the syncs, if the results are means.
    #[serde(skip_serializing_if = "Option::is_none")]
    timings: Option<Second>,
}

/// What the results of these levers are, if they are means.
pub fn note_on_levers(levers: &[Lever]) -> Option<String> {
    levers.first()?.timings.map(|_| timings_note())
}

impl Case {
    /// The changes that apply to this workload, with their results.
    pub(super) fn levers(&self) -> Vec<Lever> {
        if self.backlog.is_some() {
            return Vec::new();
        }

        let (world, at) = self.loads().first();
        let budget = Budget::of(world, at);
        let mut levers = Vec::new();
        if budget.period_seconds > FAST {
            levers.push((format!("a sync every {FAST} s"), LeverChange::FastSyncs));
        }

        // There is no safe way to get fresher CPU and memory than metrics-server has.
        let age_seconds = budget.scrape_seconds + 2 * budget.window_seconds + budget.lag_seconds;
        if age_seconds > 3 * FAST
            && self
                .policy()
                .metrics
                .iter()
                .all(|metric| metric.resource().is_none())
        {
            levers.push((
                format!("metrics and syncs every {FAST} s"),
                LeverChange::FreshMetrics,
            ));
        }
        let compares_periods = self.loads().compares_periods || !levers.is_empty();

        if let Some(today) = budget.startup_seconds.filter(|today| *today > STARTUP) {
            levers.push((
                format!("pods that start in {STARTUP} s, not {today} s"),
                LeverChange::QuickStart,
            ));
        }

        // A throttled pod reports no more than its limit, so each step of a scale-up is smaller than the load needs.
        let is_limited = self.simulated_target(&self.unchanged).cpu_limit().is_some()
            && self.unchanged.scales_on("cpu");
        if is_limited && self.today().overload_seconds > 0 {
            levers.push(("no CPU limit".to_owned(), LeverChange::NoCpuLimit));
        }

        // No lever helps an autoscaler that is stuck at its maximum.
        let settings = self.baseline();

        // A mean can't be compared with the one run of today's settings.
        let trials = self.evaluator.trials(
            settings,
            Load::Lever(LeverChange::Nothing, compares_periods),
        );
        let has_means = trials.iter().any(|trial| trial.has_timings);
        if has_means && !self.loads().has_means() {
            levers.push(("none of these".to_owned(), LeverChange::Nothing));
        }

        let run = |(what, change)| Lever {
            what: match settings.set.get(MAXIMUM) {
                Some(maximum) => format!("max {maximum}, {what}"),
                None => what,
            },
            usage: self
                .evaluator
                .run(settings, Load::Lever(change, compares_periods))
                .usage
                .clone(),
            timings: has_means.then_some(TIMINGS),
        };
        levers.into_par_iter().map(run).collect()
    }
}
