//! The advice for a simulated queue: the cheapest settings with which at most 5% of the jobs wait too long.
//!
//! `facts` says what is only guessed, and `runs` simulates settings. `choices` has the values to try, `search` finds the best of them, and
//! `maximum` the room for more load. `notes` and `text` have the words.

mod choices;
mod facts;
mod maximum;
mod notes;
mod runs;
mod search;
pub(super) mod text;

use std::sync::Arc;

use flyball_api::metric_kind::jobs::QueueObstacle;
use flyball_api::metric_kind::kind::MetricKind;
use flyball_sim::Second;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::waits::USUAL_WAIT;
use flyball_sim::number::float;
use flyball_sim::queue::needed_pods;
use flyball_sim::queue::{ReadQueue, tabulate};
use flyball_sim::world::World;
use flyball_text::words::harmless;
use flyball_workloads::load::jobs::JobVariation;
use serde::Serialize;
use serde_json::Value;

use self::choices::Choices;
use self::facts::{Guess, Origins};
use self::runs::{Runs, with_twice_the_jobs};
use self::search::{Advice, Search};
use super::trials::ALMOST_A_DAY;
use super::{Fields, Goal, MINIMUM, Study, Tradeoff};
use crate::study::verdict::{Changed, Judged, Verdict};

/// A short load of random jobs is also tried with other random numbers, until it has about this many seconds...
const REDRAWN_SECONDS: i64 = 8 * 3600;
/// ...but at most this often.
const REDRAWN_MAX: i64 = 6;

/// What a study knows about the queue of its autoscaler. If that reads several, this is the first.
#[derive(Clone, Debug)]
pub(super) struct QueueStudy {
    summary: QueueSummary,
    /// The index of the metric that reads it.
    metric: usize,
    /// The seconds that a job may wait, if the user has said that.
    given_wait: Option<Second>,
    /// The seconds of all loads.
    seconds: i64,
    grace_seconds: i64,
    /// `None` if that is guessed.
    variation: Option<JobVariation>,
    guesses: Vec<Guess>,
    obstacle: Option<QueueObstacle>,
    /// The pods that keep up with the mean arrivals, and with those of the busiest minute.
    mean_pods: f64,
    peak_pods: f64,
    /// The loads with other random arrivals, each with the index of the autoscaler.
    redrawn: Vec<(World, usize)>,
    /// The given loads with twice the jobs.
    doubled: Vec<(World, usize)>,
}

/// The queue that a verdict is about.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct QueueSummary {
    metric: String,
    job_seconds: f64,
    jobs_per_pod: i64,
    counts_running: bool,
    origins: Origins,
    #[serde(skip)]
    has_a_day: bool,
    /// The part of the jobs that scale-downs kill with the advised settings, if a job takes longer than the grace period.
    #[serde(skip_serializing_if = "Option::is_none")]
    killed_percent: Option<f64>,
    /// Why there is no advice, as a clause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub obstacle: Option<String>,
}

impl QueueSummary {
    /// That of a verdict, if it is about a simulated queue.
    pub const fn of_verdict(verdict: &Verdict) -> Option<&Self> {
        verdict.queue.as_ref()
    }
}

impl QueueStudy {
    /// `None` unless the autoscaler reads a queue.
    pub(super) fn of(worlds: &[(World, usize)], goal: &Goal) -> Option<Self> {
        let (world, at) = worlds.first()?;
        let autoscaler = &world.autoscalers[*at];
        let queue = *ReadQueue::all(world, *at).first()?;

        let seconds = worlds.iter().map(|(it, _)| i64::from(it.end) + 1).sum();
        let needs: Vec<_> = worlds
            .iter()
            .flat_map(|(world, at)| needed_pods(world, *at))
            .collect();
        let origins = Origins::of(&queue, &world.workloads[autoscaler.target], &goal.manifest);
        let obstacle = obstacle(&queue, &goal.manifest);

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
            mean_pods: needs.iter().sum::<f64>()
                / float(flyball_sim::number::signed(needs.len().max(1))),
            peak_pods: needs.iter().copied().fold(0.0, f64::max),
            redrawn: redrawn(worlds, seconds)
                .filter(|_| queue.jobs.has_whole_jobs)
                .collect(),
            doubled: worlds.iter().map(with_twice_the_jobs).collect(),
        })
    }

    /// The seconds that a job may wait.
    fn wait(&self) -> Second {
        self.given_wait.unwrap_or(USUAL_WAIT)
    }

    /// The part of the wait that the search uses. The cheapest settings let the typical job wait nearly that long.
    fn reserved_wait(&self) -> Second {
        self.wait() - self.wait() / 4
    }

    const fn has_a_day(&self) -> bool {
        self.summary.has_a_day
    }

    fn outlasts_grace(&self) -> bool {
        self.summary.job_seconds > float(self.grace_seconds)
    }
}

/// Why the model can't judge a queue. A scenario that says which jobs its metric counts has also said that it is a number of jobs.
fn obstacle(queue: &ReadQueue<'_>, manifest: &Value) -> Option<QueueObstacle> {
    let obstacle = MetricKind::unlike_a_queue(&queue.metric_spec(), manifest)?;
    (obstacle.is_certain() || queue.jobs.counts_running.is_none()).then_some(obstacle)
}

fn redrawn(worlds: &[(World, usize)], seconds: i64) -> impl Iterator<Item = (World, usize)> {
    let times = (REDRAWN_SECONDS / seconds.max(1))
        .min(REDRAWN_MAX)
        .unsigned_abs();

    (1..=times).flat_map(move |time| {
        worlds.iter().map(move |(world, at)| {
            let mut world = world.clone();
            let workload = Arc::make_mut(&mut world.workloads[world.autoscalers[*at].target]);

            if let Some(load) = workload.carries.as_mut().map(Arc::make_mut) {
                let seed = load.rules().seed.wrapping_add(time);
                tabulate(load, world.end, seed);
            }
            (world, *at)
        })
    })
}

impl Study {
    /// Searches for at most `candidates` settings. `points` replace the trade-offs that the search has found.
    pub(super) fn search_queue(
        &self,
        queue: &QueueStudy,
        points: Option<Vec<Fields>>,
        candidates: usize,
        go_on: &mut dyn FnMut(usize) -> bool,
    ) -> Verdict {
        if queue.summary.obstacle.is_some() {
            return self.queue_verdict(queue, Fields::new());
        }

        let choices = Choices::of(self, queue);
        let runs = Runs { study: self, queue };
        let mut search = Search::new(runs, &choices, candidates, go_on);

        let advice = search.run();
        let points = points.unwrap_or_else(|| search.tradeoffs(&advice.set));

        Verdict {
            tried: search.tried(),
            points: points
                .into_iter()
                .map(|set| self.queue_tradeoff(set))
                .collect(),
            ..self.verdict_of_advice(queue, advice)
        }
    }

    pub(super) fn queue_verdict(&self, queue: &QueueStudy, set: Fields) -> Verdict {
        let advice = Advice {
            set,
            limited_by: None,
        };
        self.verdict_of_advice(queue, advice)
    }

    fn verdict_of_advice(&self, queue: &QueueStudy, advice: Advice) -> Verdict {
        let Advice { set, limited_by } = advice;
        let today = self.today();
        let advised = self.queue_usage(&set);

        let changed = self.knobs.iter().filter_map(|knob| {
            let mut others = set.clone();
            let to = others.remove(&knob.field)?;

            let gain = text::difference(&advised, &self.queue_usage(&others));
            let is_from_zero = knob.field == MINIMUM && self.scales_to_zero();
            Some(Changed {
                gain: if others.is_empty() {
                    gain
                } else {
                    format!("{gain}, compared with the patch without this field")
                },
                field: knob.field.clone(),
                field_in_manifest: None,
                from: if is_from_zero {
                    0.into()
                } else {
                    knob.today.clone()
                },
                to,
            })
        });

        let runs = Runs { study: self, queue };
        let killed_percent = runs.killed_percent(&set);
        let notes = runs.notes(&set, &advised, limited_by);

        let saving = 1.0 - float(advised.pod_seconds) / float(today.pod_seconds.max(1));
        let fewer_late = (text::late_percent(today) - text::late_percent(&advised)) / 100.0;

        Verdict {
            changes: changed.collect(),
            judged: Judged {
                on: "the same load".to_owned(),
                today: today.clone(),
                advised: advised.clone(),
            },
            gain: saving.max(fewer_late).max(0.0),
            notes: notes.iter().map(|note| note.text.clone()).collect(),
            placed_notes: notes,
            pods_at_lowest_load: self.pods_at_lowest_load(&set),
            queue: Some(QueueSummary {
                killed_percent,
                ..queue.summary.clone()
            }),
            advised,
            set,
            ..self.verdict_of_today()
        }
    }

    fn queue_usage(&self, set: &Fields) -> Usage {
        if set.is_empty() {
            self.today().clone()
        } else {
            self.usage_of(&self.with(set))
        }
    }

    fn queue_tradeoff(&self, set: Fields) -> Tradeoff {
        Tradeoff {
            usage: self.queue_usage(&set),
            rule: None,
            scale_up_delay_seconds: None,
            pods_at_lowest_load: self.pods_at_lowest_load(&set),
            set,
        }
    }

    /// Whether KEDA scales to zero because `minReplicaCount` is 0. Its HPA then has a minimum of 1.
    fn scales_to_zero(&self) -> bool {
        let plan = self.autoscaler.keda.as_deref();
        plan.is_some_and(|plan| plan.operator.min == 0)
    }
}
