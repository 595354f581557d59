//! What a case knows about the simulated queue of its autoscaler. If that reads several, this is the first.

use flyball_api::metric_kind::jobs::QueueObstacle;
use flyball_api::metric_kind::kind::MetricKind;
use flyball_sim::Second;
use flyball_sim::figures::waits::USUAL_WAIT;
use flyball_sim::number::{float, signed};
use flyball_sim::queue::{ReadQueue, needed_pods};
use flyball_sim::world::World;
use flyball_text::words::harmless;
use flyball_workloads::load::jobs::JobVariation;
use serde::Serialize;
use serde_json::Value;

use super::Case;
use super::goal::Goal;
use super::guess::{Guess, Origins};
use crate::load::ALMOST_A_DAY;

#[derive(Clone, Debug)]
pub(crate) struct SimulatedQueue {
    pub summary: QueueSummary,
    /// The index of the metric that reads it.
    pub metric: usize,
    /// The seconds that a job may wait, if the user has said that.
    pub given_wait: Option<Second>,
    /// The seconds of all loads.
    pub seconds: i64,
    pub grace_seconds: i64,
    /// How much the jobs differ in length; `None` if that is guessed.
    pub variation: Option<JobVariation>,
    pub guesses: Vec<Guess>,
    pub obstacle: Option<QueueObstacle>,
    /// The pods that keep up with the mean arrivals.
    pub mean_pods: f64,
    /// The pods that keep up with the arrivals of the busiest minute.
    pub peak_pods: f64,
}

/// The queue that advice is about.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct QueueSummary {
    pub(crate) metric: String,
    pub(crate) job_seconds: f64,
    pub(crate) jobs_per_pod: i64,
    pub(crate) counts_running: bool,
    pub(crate) origins: Origins,
    #[serde(skip)]
    pub(crate) has_a_day: bool,
    /// The part of the jobs that scale-downs kill with the advised settings, if a job takes longer than the grace period.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) killed_percent: Option<f64>,
    /// Why there is no advice, as a clause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub obstacle: Option<String>,
}

impl SimulatedQueue {
    /// `None` unless the autoscaler reads a queue.
    pub(super) fn new(worlds: &[(World, usize)], goal: &Goal, manifest: &Value) -> Option<Self> {
        let (world, at) = worlds.first()?;
        let autoscaler = &world.autoscalers[*at];
        let queue = *ReadQueue::all(world, *at).first()?;

        let seconds = worlds.iter().map(|(it, _)| i64::from(it.end) + 1).sum();
        let needs: Vec<_> = worlds
            .iter()
            .flat_map(|(world, at)| needed_pods(world, *at))
            .collect();
        let origins = Origins::of(&queue, &world.workloads[autoscaler.target], manifest);
        let obstacle = obstacle(&queue, manifest);

        Some(Self {
            summary: QueueSummary {
                metric: harmless(queue.name),
                job_seconds: float(queue.jobs.job_ms) / 1000.0,
                jobs_per_pod: queue.jobs.jobs_per_pod,
                counts_running: queue.jobs.shows_running(),
                origins,
                has_a_day: seconds >= ALMOST_A_DAY,
                killed_percent: None,
                obstacle: obstacle.map(|why| format!("{} {why}", harmless(queue.name))),
            },
            metric: queue.metric,
            given_wait: goal.yardstick.wait_of(autoscaler).ok().flatten(),
            seconds,
            grace_seconds: queue.grace_seconds,
            variation: queue.jobs.variation,
            guesses: origins.guesses(queue.jobs),
            obstacle,
            mean_pods: needs.iter().sum::<f64>() / float(signed(needs.len().max(1))),
            peak_pods: needs.iter().copied().fold(0.0, f64::max),
        })
    }

    /// The seconds that a job may wait.
    pub(crate) fn wait(&self) -> Second {
        self.given_wait.unwrap_or(USUAL_WAIT)
    }

    /// The part of the wait that the search uses. The cheapest settings let the typical job wait nearly that long.
    pub(crate) fn reserved_wait(&self) -> Second {
        self.wait() - self.wait() / 4
    }

    pub(crate) const fn has_a_day(&self) -> bool {
        self.summary.has_a_day
    }

    pub(crate) fn outlasts_grace(&self) -> bool {
        self.summary.job_seconds > float(self.grace_seconds)
    }
}

/// Why the model can't judge a queue. A scenario that says which jobs its metric counts has also said that it is a number of jobs.
fn obstacle(queue: &ReadQueue<'_>, manifest: &Value) -> Option<QueueObstacle> {
    let obstacle = MetricKind::unlike_a_queue(&queue.metric_spec(), manifest)?;
    (obstacle.is_certain() || queue.jobs.counts_running.is_none()).then_some(obstacle)
}

impl Case {
    /// Whether KEDA scales to zero because `minReplicaCount` is 0. Its HPA then has a minimum of 1.
    pub(crate) fn scales_to_zero(&self) -> bool {
        let plan = self.unchanged.autoscaler.keda.as_deref();
        plan.is_some_and(|plan| plan.operator.min == 0)
    }
}
