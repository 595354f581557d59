//! How well a simulation matches the replicas of a load file, and when they contradict it.

use std::fmt;

use flyball_sim::demand::Demand;
use flyball_sim::number::{float, integer};
use flyball_sim::recorded_pods::{RecordedPods, value_at};
use flyball_sim::run::Replay;
use flyball_sim::world::World;

use super::scaled::thousandths;

/// A recording contradicts a simulation whose replicas are near its own for a smaller percentage of the time,
const NEAR_MIN: f64 = 50.0;

/// or whose pod-hours differ by a larger percentage. Most real load tests miss the stricter limits of a backtest.
const POD_HOURS_MAX: i64 = 25;

/// Whether a replica count is within one pod or 10% of the recorded one.
pub fn is_near(replicas: f64, recorded: f64) -> bool {
    (replicas - recorded).abs() <= (recorded / 10.0).max(1.0)
}

/// A simulation next to its recording.
#[derive(Clone, Copy, Debug)]
pub struct RecordingFit {
    near_percent: f64,
    /// Negative if the simulation has fewer.
    more_pod_hours_percent: i64,
    recorded_peak: f64,
    /// `maxReplicas`, if the simulation reaches it and needs more.
    stuck_at: Option<i32>,
}

impl RecordingFit {
    /// The fit of the first autoscaler of a world; `None` if the replicas can't be compared.
    pub fn of(pods: &RecordedPods, world: &World) -> Option<Self> {
        let recorded = pods.replicas.as_ref()?;
        let last_ms = recorded.last()?.at_ms;
        let autoscaler = world.autoscalers.first()?;

        let replay = Replay::of(world, 0, &[]);
        let sizes = replay.sizes();

        let mut seconds = 0;
        let mut near = 0;
        let mut simulated_sum = 0.0;
        let mut recorded_sum = 0.0;
        let mut recorded_peak = 0.0;
        for second in (0..=world.end).take_while(|at| i64::from(*at) * 1000 <= last_ms) {
            let simulated = f64::from(sizes[sizes.partition_point(|(at, _)| *at <= second) - 1].1);
            let real = thousandths(value_at(recorded, i64::from(second) * 1000)) / 1000.0;

            seconds += 1;
            near += i64::from(is_near(simulated, real));
            simulated_sum += simulated;
            recorded_sum += real;
            recorded_peak = real.max(recorded_peak);
        }

        let maximum = autoscaler.policy.replicas_max;
        let demands = Demand::all(autoscaler, &world.workloads[autoscaler.target]);
        let needs_more = demands
            .iter()
            .any(|(_, it)| it.most(maximum.into()) > it.limit(maximum.into()));
        let reaches_maximum = sizes.iter().any(|(_, replicas)| *replicas >= maximum);

        (recorded_sum > 0.0).then(|| Self {
            near_percent: float(near) * 100.0 / float(seconds),
            more_pod_hours_percent: integer(((simulated_sum / recorded_sum - 1.0) * 100.0).round()),
            recorded_peak,
            stuck_at: (needs_more && reaches_maximum).then_some(maximum),
        })
    }

    /// Why advice from this simulation can't be trusted, in whole sentences.
    pub fn contradiction(self) -> Option<String> {
        let peak = self.recorded_peak;
        let is_far =
            self.near_percent < NEAR_MIN || self.more_pod_hours_percent.abs() > POD_HOURS_MAX;

        let why = match self.stuck_at {
            Some(maximum) if peak < f64::from(maximum) => {
                format!(
                    "it has at most {peak} replicas, but the simulation reaches the maximum of {maximum}"
                )
            }
            _ if is_far => self.to_string(),
            _ => return None,
        };
        Some(format!(
            "The recording contradicts these results: {why}. Check the unit, the pods' start-up \
             time, and that the manifests are those of the recording."
        ))
    }
}

impl fmt::Display for RecordingFit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let hours = match self.more_pod_hours_percent {
            0 => "the same".to_owned(),
            fewer @ ..0 => format!("{}% fewer", -fewer),
            more => format!("{more}% more"),
        };

        write!(
            f,
            "the simulation is within one pod or 10% of the recorded replicas for {:.0}% of the \
             time, with {hours} pod-hours",
            self.near_percent
        )
    }
}
