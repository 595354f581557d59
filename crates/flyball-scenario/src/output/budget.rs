//! The time from a rise in load until new pods take it, in its parts: metrics, sync period and pod
//! start-up. The longest part is reported, because no autoscaler setting shortens the start-up of a
//! pod.

use flyball_sim::Second;
use flyball_sim::number::second;
use flyball_sim::world::{Workload, World};
use serde::Serialize;

/// The number of pods whose median is taken.
const PODS: u64 = 100;

/// The parts of the delay, in the order in which they happen. All are upper limits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Budget {
    /// Time until the next scrape.
    pub scrape_seconds: Second,
    /// Time until the rise makes up half of the window that a sample covers.
    pub window_seconds: Second,
    /// Time until the sample is available from the metrics API.
    pub lag_seconds: Second,
    /// Time until the next sync.
    pub period_seconds: Second,
    /// Time until half of the new pods take load; `None` if they never do.
    pub startup_seconds: Option<Second>,
    /// The name of the longest part, as in [`Budget::parts`].
    pub dominant: &'static str,
}

impl Budget {
    /// The delay of an autoscaler, given its index in the world.
    pub fn of(world: &World, autoscaler: usize) -> Self {
        let autoscaler = &world.autoscalers[autoscaler];
        let workload = &world.workloads[autoscaler.target];
        let scrape = &workload.scrape;
        let mut budget = Self {
            scrape_seconds: second(scrape.interval_seconds()),
            window_seconds: second(scrape.window_seconds()) / 2,
            lag_seconds: second(scrape.lag_seconds()),
            period_seconds: autoscaler.period,
            startup_seconds: startup(workload),
            dominant: "start-up",
        };
        let parts = budget.parts();
        let longest = parts
            .iter()
            .rev()
            .max_by_key(|(_, seconds)| seconds.unwrap_or(Second::MAX));
        budget.dominant = longest.map_or("start-up", |(name, _)| name);
        budget
    }

    /// Names and lengths in seconds, in order.
    pub fn parts(&self) -> [(&'static str, Option<Second>); 5] {
        [
            ("scrape", Some(self.scrape_seconds)),
            ("window", Some(self.window_seconds)),
            ("lag", Some(self.lag_seconds)),
            ("sync period", Some(self.period_seconds)),
            ("start-up", self.startup_seconds),
        ]
    }

    /// The sum of all parts; `None` if the pods never take load.
    pub fn total(&self) -> Option<Second> {
        self.parts().into_iter().map(|(_, seconds)| seconds).sum()
    }
}

/// Time from the creation of a pod until it takes load: the median.
fn startup(workload: &Workload) -> Option<Second> {
    let wait = |number| {
        let waits = workload.pace.waits(number);
        let ready_ms = waits.ready_ms?;
        Some((waits.pending_ms + waits.start_ms + ready_ms) / 1000)
    };
    let mut waits: Vec<i64> = (0..PODS)
        .map(|number| wait(number).unwrap_or(i64::MAX))
        .collect();
    waits.sort_unstable();
    Second::try_from(waits[waits.len() / 2]).ok()
}
