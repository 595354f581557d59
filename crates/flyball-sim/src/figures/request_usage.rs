//! One replay of the recorded load, measured against the main container's own request and limit. An idle sidecar's request would hide
//! a busy main container.

use super::larger;
use crate::demand::Demand;
use crate::number::signed;
use crate::run::Replay;
use crate::world::World;

/// The results of a replay.
#[derive(Clone, Copy, Debug, Default)]
pub struct RequestUsage {
    /// The seconds above the request.
    pub above: i64,
    /// The seconds at the limit.
    pub at_limit: i64,
    /// The pods that would have been needed for the load above the request, summed over all seconds.
    pub missing: f64,
    /// The highest load of a pod, in thousandths of a core.
    pub peak: f64,
}

impl RequestUsage {
    /// The `request` and the `limit` are the loads of a whole pod with which its main container reaches them.
    pub fn of(world: &World, at: usize, replay: &Replay, request: f64, limit: f64) -> Self {
        let demand = Demand::of_resource("cpu", &world.workloads[world.autoscalers[at].target]);

        let mut usage = Self::default();
        let Some(demand) = demand else {
            return usage;
        };
        for (time, pods) in replay.pods() {
            let ready = f64::from(pods.ready.max(1));
            let loads = demand.between(replay.carried(), pods.ready, time.start, time.end);
            let most = loads.iter().fold(0.0, |most, load| larger(*load, most));
            let seconds_above = |line: f64| {
                let all = line * ready;
                let loads = if most > all { &*loads } else { &[] };
                signed(loads.iter().filter(|load| **load > all).count())
            };

            usage.peak = usage.peak.max(most / ready);
            usage.above += seconds_above(request);
            if request > 0.0 && most > request * ready {
                let missing = loads.iter().map(|load| (load / request - ready).max(0.0));
                usage.missing += missing.sum::<f64>();
            }
            usage.at_limit += seconds_above(limit);
        }
        usage
    }
}
