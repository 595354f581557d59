//! What today's settings would gain from changes that are no settings: a shorter period, fresh
//! metrics, a faster start, no CPU limit.

use std::sync::Arc;

use flyball_scenario::output::budget::Budget;
use flyball_sim::Second;
use flyball_sim::figures::usage::Usage;
use flyball_sim::timing::{TIMINGS, timings_note};
use flyball_sim::world::{Workload, World};
use flyball_workloads::pod_life::spread::{Readiness, Spread};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use serde::Serialize;

use super::minimum::reads;
use super::{MAXIMUM, Study};

/// The short period in seconds. Fresh metrics are also read that often, are that old, and are
/// averaged over that time.
const FAST: Second = 3;

/// The start-up time of a small program in seconds.
const STARTUP: Second = 5;

/// Changes a world for the autoscaler with an index.
type Change = fn(&mut World, usize);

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

impl Study {
    /// The changes that apply to this workload, with their results.
    pub fn levers(&self) -> Vec<Lever> {
        if self.backlog.is_some() {
            return Vec::new();
        }

        let (world, at) = self.trials.first();
        let budget = Budget::of(world, at);
        let mut levers: Vec<(String, Change)> = Vec::new();
        if budget.period_seconds > FAST {
            levers.push((format!("a sync every {FAST} s"), fast));
        }

        // There is no safe way to get fresher CPU and memory than metrics-server has.
        let mut metrics = world.autoscalers[at].policy.metrics.iter();
        let age_seconds = budget.scrape_seconds + 2 * budget.window_seconds + budget.lag_seconds;
        if age_seconds > 3 * FAST && metrics.all(|metric| metric.resource().is_none()) {
            levers.push((format!("metrics and syncs every {FAST} s"), fresh));
        }

        let mut trials = self.trials.clone();
        trials.compares_periods |= !levers.is_empty();

        if let Some(today) = budget.startup_seconds.filter(|today| *today > STARTUP) {
            levers.push((
                format!("pods that start in {STARTUP} s, not {today} s"),
                quick,
            ));
        }

        // A throttled pod reports no more than its limit, so each step of a scale-up is smaller than the load needs.
        let limit = world.workloads[world.autoscalers[at].target].cpu_limit();
        let mut metrics = world.autoscalers[at].policy.metrics.iter();
        let is_limited = limit.is_some() && metrics.any(|it| reads(it, "cpu"));
        if is_limited && self.today().overload_seconds > 0 {
            levers.push(("no CPU limit".to_owned(), unlimited));
        }

        // A mean can't be compared with the one run of today's settings.
        if trials.has_means() && !self.trials.has_means() {
            levers.push(("none of these".to_owned(), |_, _| {}));
        }

        // No lever helps an autoscaler that is stuck at its maximum.
        let hpa = self.with(&self.baseline.set);
        let run = |(what, change)| Lever {
            what: match self.baseline.set.get(MAXIMUM) {
                Some(maximum) => format!("max {maximum}, {what}"),
                None => what,
            },
            usage: trials.given(&hpa, change),
            timings: trials.has_means().then_some(TIMINGS),
        };
        levers.into_par_iter().map(run).collect()
    }
}

fn workload(world: &mut World, at: usize) -> &mut Workload {
    Arc::make_mut(&mut world.workloads[world.autoscalers[at].target])
}

fn fast(world: &mut World, at: usize) {
    let period = &mut world.autoscalers[at].period;
    *period = FAST.min(*period);
}

fn fresh(world: &mut World, at: usize) {
    fast(world, at);
    let scrape = &mut workload(world, at).scrape;
    for time_ms in [
        &mut scrape.interval_ms,
        &mut scrape.window_ms,
        &mut scrape.lag_ms,
    ] {
        *time_ms = (i64::from(FAST) * 1000).min(*time_ms);
    }
}

fn quick(world: &mut World, at: usize) {
    let fixed = |seconds: Second| Spread::new(vec![i64::from(seconds) * 1000]);
    if let Some((none, startup)) = fixed(0).zip(fixed(STARTUP)) {
        let pace = &mut workload(world, at).pace;
        pace.pending = none.clone();
        pace.start = none;
        pace.ready = Readiness::After(startup);
    }
}

fn unlimited(world: &mut World, at: usize) {
    for container in &mut workload(world, at).containers {
        container.cpu_limit = None;
    }
}
