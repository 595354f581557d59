//! Where each fact about a queue comes from, and the other values that are plausible for a guessed one.

use std::sync::Arc;

use flyball_api::metric_kind::age::{METRIC_DELAY, MetricAge};
use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_sim::queue::ReadQueue;
use flyball_sim::world::{Workload, World};
use flyball_text::screen::duration::duration_in_words;
use flyball_workloads::load::jobs::{JobQueue, JobVariation};
use flyball_workloads::pod_life::pace::Pace;
use flyball_workloads::pod_life::probes;
use flyball_workloads::pod_life::spread::{Readiness, Spread};
use serde::Serialize;
use serde_json::Value;

/// A worker that loads its libraries and connects can take so many seconds to start.
const SLOW_START: i64 = 30;

/// For each of its processes, Celery by default holds the running job and four more.
const USUAL_PREFETCH: i64 = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Origin {
    /// From a flag, an annotation, a scenario or a record.
    Given,
    /// From the trigger or the probes.
    Read,
    Guessed,
}

/// The origin of each fact that the user may leave out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Origins {
    counted_jobs: Origin,
    job_variation: Origin,
    startup: Origin,
    prefetch: Origin,
    /// A plausible age of the metric, if its own is not known and this one is longer than the simulated one.
    #[serde(skip)]
    guessed_age: Option<MetricAge>,
}

/// Another value for a guessed fact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Guess {
    /// The metric also counts the running jobs.
    CountsRunning,
    Variation(JobVariation),
    /// A pod takes so many seconds to start.
    Startup(i64),
    /// A pod holds so many jobs.
    Prefetch(i64),
    /// The metric is so old.
    Delay(MetricAge),
}

impl Origins {
    /// `manifest` is the autoscaler that the user has written.
    pub(crate) fn of(queue: &ReadQueue<'_>, workload: &Workload, manifest: &Value) -> Self {
        let jobs = queue.jobs;
        let is_annotated = manifest["metadata"]["annotations"][METRIC_KIND].is_string();
        let metric = queue.metric_spec();
        let is_prefetch_usual = MetricKind::has_usual_prefetch(&metric, manifest);

        let scrape = &workload.scrape;
        let simulated = (scrape.interval_ms + scrape.lag_ms) / 1000;
        let guessed_age = MetricKind::guessed_age(&metric, manifest)
            .filter(|age| jobs.has_whole_jobs && age.seconds() > simulated);

        Self {
            counted_jobs: match jobs.counts_running {
                None if !jobs.shows_running() => Origin::Guessed,
                _ if is_annotated => Origin::Given,
                _ if MetricKind::counts_all_when_long(&metric, manifest) => Origin::Guessed,
                _ => Origin::Read,
            },
            // A scenario with `serves` states that its work is even.
            job_variation: match jobs.variation {
                None if jobs.has_whole_jobs => Origin::Guessed,
                _ => Origin::Given,
            },
            startup: of_startup(workload),
            prefetch: match jobs.prefetch {
                Some(_) => Origin::Given,
                None if is_prefetch_usual && jobs.has_whole_jobs => Origin::Guessed,
                None => Origin::Read,
            },
            guessed_age,
        }
    }

    /// The plausible values besides the simulated ones. Those that most often make jobs late are first.
    pub(crate) fn guesses(self, jobs: &JobQueue) -> Vec<Guess> {
        let all = [
            (self.job_variation, Guess::Variation(JobVariation::High)),
            (
                self.prefetch,
                Guess::Prefetch(USUAL_PREFETCH * jobs.jobs_per_pod),
            ),
            (self.startup, Guess::Startup(SLOW_START)),
            (self.job_variation, Guess::Variation(JobVariation::Moderate)),
            (self.counted_jobs, Guess::CountsRunning),
        ];

        let open = all.into_iter().filter(|(it, _)| *it == Origin::Guessed);
        let guesses = open.map(|(_, guess)| guess);
        guesses.chain(self.guessed_age.map(Guess::Delay)).collect()
    }
}

fn of_startup(workload: &Workload) -> Origin {
    let pod = &workload.manifest["spec"]["template"]["spec"];
    let unstated = Pace::of(|_| None, pod);

    if workload.pace.start != unstated.start || workload.pace.ready != unstated.ready {
        Origin::Given
    } else if probes::ready_seconds(pod).is_some() {
        Origin::Read
    } else {
        Origin::Guessed
    }
}

impl Guess {
    /// Makes it true for the target of the autoscaler with this index.
    pub(crate) fn apply(self, world: &mut World, at: usize) {
        match self {
            Self::CountsRunning => change_queues(world, at, |it| it.counts_running = Some(true)),
            Self::Variation(value) => change_queues(world, at, |it| it.variation = Some(value)),
            Self::Prefetch(held) => change_queues(world, at, |queue| {
                queue.prefetch = Some(held.max(queue.jobs_per_pod));
                // Prefetch does most harm when a job waits behind a longer one.
                queue.variation.get_or_insert(JobVariation::Moderate);
            }),
            Self::Delay(age) => {
                let target = Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]);
                target.scrape.interval_ms = age.interval * 1000;
                target.scrape.lag_ms = age.lag * 1000;
            }
            Self::Startup(seconds) => {
                let target = Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]);

                // The containers take the first second.
                if let Some(time) = Spread::new(vec![(seconds - 1) * 1000]) {
                    target.pace.ready = Readiness::After(time);
                }
            }
        }
    }

    /// It as a condition, such as `a pod takes 30 s to start`.
    pub(crate) fn condition(self) -> String {
        match self {
            Self::CountsRunning => "the metric also counts the running jobs".to_owned(),
            Self::Variation(JobVariation::High) => "a few jobs take ten times the mean".to_owned(),
            Self::Variation(_) => "the jobs differ in length".to_owned(),
            Self::Startup(seconds) => {
                format!("a pod takes {} to start", duration_in_words(seconds))
            }
            Self::Prefetch(held) => format!("a pod holds {held} jobs"),
            Self::Delay(age) => {
                format!(
                    "the metric is up to {} old",
                    duration_in_words(age.seconds())
                )
            }
        }
    }

    /// How the user states the fact, as a sentence.
    pub(crate) fn remedy(self) -> String {
        match self {
            Self::CountsRunning => format!("The annotation {METRIC_KIND} says what it counts."),
            Self::Variation(_) => {
                "--job-variation says how much yours differ: none, moderate or high.".to_owned()
            }
            Self::Startup(_) => {
                "A readiness probe or --set startup=10s gives the real time.".to_owned()
            }
            Self::Prefetch(_) => "--prefetch gives the jobs that your pods hold.".to_owned(),
            Self::Delay(_) => {
                format!("The annotation {METRIC_DELAY} gives the real delay, such as interval=10s.")
            }
        }
    }
}

/// Changes each queue of the target of the autoscaler with this index.
pub(crate) fn change_queues(world: &mut World, at: usize, change: impl Fn(&mut JobQueue)) {
    let target = Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]);

    if let Some(load) = target.carries.as_mut().map(Arc::make_mut) {
        load.queues.iter_mut().for_each(|(_, queue)| change(queue));
    }
}
