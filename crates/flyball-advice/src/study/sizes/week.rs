//! One replay of the recorded load, measured against the main container's own request and limit. An idle sidecar's request would hide
//! a busy main container.

use flyball_sim::demand::Demand;
use flyball_sim::figures::larger;
use flyball_sim::number::{float, signed};
use flyball_sim::run::Replay;
use flyball_sim::world::World;
use flyball_text::screen::duration::duration_in_words;

use super::{Hold, Reason};
use crate::study::score::SLIGHT;

pub(super) const WEEK: f64 = 7.0 * 86_400.0;

/// The seconds in a week that a change may add above the request: with the recorded load, and with twice as much. With ten minutes for
/// the second, a later week was harmed.
const SLACK: f64 = 60.0;
const SLACK_WITH_TWICE: f64 = 300.0;

/// The results of a replay.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Week {
    pub seconds: f64,
    pub pod_seconds: f64,
    /// The seconds above the request, and those at the limit.
    pub above: i64,
    pub at_limit: i64,
    /// Those of the seconds above the request in which more pods could still come.
    pub above_before_maximum: i64,
    /// The pods that would have been needed for the load above the request, summed over all seconds.
    pub missing: f64,
    /// The highest load of a pod, in thousandths of a core.
    pub peak: f64,
    pub fewest: i32,
    pub most: i32,
}

impl Week {
    /// The `request` and the `limit` are the loads of a whole pod with which its main container reaches them.
    pub(super) fn of(world: &World, at: usize, request: f64, limit: f64) -> Self {
        let replay = Replay::of(world, at, &[]);
        let demand = Demand::of_resource("cpu", &world.workloads[world.autoscalers[at].target]);
        let maximum = world.autoscalers[at].policy.replicas_max;
        let sizes = replay.sizes().iter().map(|(_, size)| *size);

        let mut week = Self {
            seconds: f64::from(world.end) + 1.0,
            fewest: sizes.clone().min().unwrap_or(0),
            most: sizes.max().unwrap_or(0),
            ..Self::default()
        };
        for (time, pods) in replay.pods() {
            week.pod_seconds +=
                f64::from(pods.existing + pods.leaving) * f64::from(time.end - time.start);

            let Some(demand) = &demand else {
                continue;
            };
            let ready = f64::from(pods.ready.max(1));
            let loads = demand.between(replay.carried(), pods.ready, time.start, time.end);
            let most = loads.iter().fold(0.0, |most, load| larger(*load, most));
            let seconds_above = |line: f64| {
                let all = line * ready;
                let loads = if most > all { &*loads } else { &[] };
                signed(loads.iter().filter(|load| **load > all).count())
            };

            week.peak = week.peak.max(most / ready);
            let above = seconds_above(request);
            week.above += above;
            if pods.ready < maximum {
                week.above_before_maximum += above;
            }
            if request > 0.0 && most > request * ready {
                let missing = loads.iter().map(|load| (load / request - ready).max(0.0));
                week.missing += missing.sum::<f64>();
            }
            week.at_limit += seconds_above(limit);
        }
        week
    }

    /// Whether so many seconds of it are more than `weekly` in a week.
    pub(super) fn exceeds(self, seconds: i64, weekly: f64) -> bool {
        float(seconds) > weekly * self.seconds / WEEK
    }

    /// Fails if it adds overload to the recorded load.
    pub(super) fn check_recorded(self, old: Self) -> Result<(), Reason> {
        let added = self.above - old.above;

        Hold::Overload.refuse_if(self.exceeds(added, SLACK), || {
            format!(
                "pods would be above their CPU request for {} longer",
                duration_in_words(added)
            )
        })
    }

    /// Fails if twice the load finds many pods missing, however short that is. A minimum is often there for one burst.
    pub(super) fn check_bursts(self, old: Self) -> Result<(), Reason> {
        Hold::TwiceTheLoad.refuse_if(
            self.missing - old.missing > SLIGHT * self.pod_seconds,
            || "with twice the load, a burst would find too few pods".to_owned(),
        )
    }

    /// The same for twice the load. What only fits the recorded week adds overload in a third of the later ones.
    pub(super) fn check_doubled(self, old: Self) -> Result<(), Reason> {
        // A maximum that is rounded up can remove hours of overload, which would hide a slower reaction to each burst.
        let before_maximum = self.above_before_maximum - old.above_before_maximum;

        for (added, slack, place) in [
            (
                self.above - old.above,
                SLACK_WITH_TWICE,
                "above their CPU request",
            ),
            (
                before_maximum,
                SLACK_WITH_TWICE,
                "above their CPU request during scale-ups",
            ),
            (self.at_limit - old.at_limit, 0.0, "at their CPU limit"),
        ] {
            Hold::TwiceTheLoad.refuse_if(self.exceeds(added, slack), || {
                format!(
                    "with twice the load, pods would be {place} for {} longer",
                    duration_in_words(added)
                )
            })?;
        }
        Ok(())
    }
}
