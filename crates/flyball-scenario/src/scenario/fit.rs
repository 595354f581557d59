//! How well a simulation matches the replicas of a load file, and when they contradict it.

use std::fmt;

use flyball_sim::demand::Demand;
use flyball_sim::number::{float, integer};
use flyball_sim::recorded_pods::{Agreement, RecordedPods};
use flyball_sim::run::Replay;
use flyball_sim::world::World;

/// A recording contradicts a simulation whose replicas are near its own for a smaller percentage of the time,
const NEAR_MIN: f64 = 50.0;

/// or whose pod-hours differ by a larger percentage. Most real load tests miss the stricter limits of a backtest.
const POD_HOURS_MAX: i64 = 25;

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
        let recorded = pods.replicas.as_ref().filter(|it| !it.is_empty())?;
        let autoscaler = world.autoscalers.first()?;

        let replay = Replay::of(world, 0, &[]);
        let sizes = replay.sizes();

        let Agreement {
            seconds,
            near,
            simulated_sum,
            recorded_sum,
            recorded_peak,
        } = Agreement::of(sizes, recorded, world.end);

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
