//! Advice in seconds: a short search on a part of the load, whose result is checked on another part.
//!
//! ```text
//! worlds ──► Trials ──► descent ─────────────────► Verdict ──► text
//!            split      choices, score, limits     with notes, alternative, trade-offs and surge
//! ```
//!
//! It reads no clock, and gives the same result with any number of threads.
//!
//! `maximum` comes first. `choices` has the settings to try, `score` ranks them, and `limits` says which must not be advised. `sim/figures/usage.rs`
//! has the results by which they are compared. `sizes` adds the requests and a lower minimum. A simulated queue has its own search and words, in `queue`. After a change here, run `tools/measure-advice.py`.

mod alternative;
pub mod backlog;
mod choices;
mod descent;
mod difference;
pub mod kept;
pub mod levers;
mod limits;
mod lowest_load;
mod maximum;
pub mod minimum;
mod notes;
pub mod queue;
pub mod score;
pub mod sizes;
mod speed;
pub mod start;
mod surge;
pub mod text;
mod tradeoffs;
pub mod trials;
pub mod verdict;

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::{InputError, defaults};
use flyball_core::metric::Aim;
use flyball_core::request::{PodLevel, RequestProblem};
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::keda::with_shared_minimum;
use flyball_sim::figures::EmptyQueue;
use flyball_sim::figures::capacity::{Burst, Capacity};
use flyball_sim::figures::measured_cpu::is_at_limit;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::number::index;
use flyball_sim::pause;
use flyball_sim::world::{Autoscaler, World};
use flyball_text::words::harmless;
use serde_json::Value;
use thiserror::Error;

use self::backlog::FixedBacklog;
use self::kept::FieldNames;
use self::queue::QueueStudy;
use self::start::Start;
use self::trials::{Results, Trials};
use super::knob::{Knob, Room, knobs};
use super::selection::find;
use crate::error::TuneError;
use crate::seeds::{depends_on_seed, seeded};
use crate::selection::check_alike;

pub(crate) use alternative::Alternative;
pub use limits::Rule;
pub use surge::Surge;
pub(crate) use tradeoffs::Tradeoff;

const MINIMUM: &str = "spec.minReplicas";
const MAXIMUM: &str = "spec.maxReplicas";

/// Fields of an autoscaler with new values, by their paths.
pub type Fields = BTreeMap<String, Value>;

/// The seeds with which `flyball tune` and the web UI search, unless the user gives a number.
pub const SEEDS: u64 = 5;

/// What a study is about.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Goal {
    /// The autoscaler, as `NAME` or `NAMESPACE/NAME`. Required if there are several.
    pub autoscaler: Option<String>,
    /// What overload is, and what pods cost.
    pub yardstick: Yardstick,
    /// Whether the cluster supports `spec.syncPeriodSeconds`, even if the autoscaler doesn't have
    /// the field.
    pub has_period: bool,
    /// Whether the cluster supports a tolerance in `spec.behavior`. Default: true
    pub has_tolerance: bool,
    /// False if the real load may be higher than the given one. The advice then never costs less. Default: true
    pub may_save: bool,
    /// The highest load that a saving may give a pod, in percent of its request, or of its capacity if it
    /// requests nothing. With it, the target is also advised for a load of less than a day, and above 75%. Above 100, it also
    /// raises the capacity, up to the CPU limit.
    pub peak_percent: Option<i64>,
    /// The number of seeds for each short scenario that depends on the seed. Default: 1
    pub seeds: u64,
    /// Fields that must stay as they are, with all below them, such as `spec.metrics[1]`.
    pub fixed: Vec<String>,
    /// Fields of which the load can't show what other values would do, in the same form. They stay
    /// as they are, too, and no alternative changes them.
    pub unknown: Vec<String>,
    /// Whether the load was recorded until the end of the run. Otherwise a constant one may only repeat its last value.
    pub is_whole_record: bool,
    /// What decides the replicas at second 0.
    pub start: Start,
    /// The HPA or ScaledObject that the user has written; null if that is not known.
    manifest: Value,
    names: FieldNames,
}

impl Goal {
    /// Lets a study take the paths and the triggers of the HPA or ScaledObject that the user has written.
    pub fn set_manifest(&mut self, manifest: &Value) {
        self.manifest = manifest.clone();
        self.names = FieldNames::of(manifest);
    }

    /// Whether a field must stay as it is.
    fn keeps(&self, field: &str) -> bool {
        self.keeping(field).is_some() || self.is_unknown(field)
    }

    /// The user's path that keeps a field.
    fn keeping(&self, field: &str) -> Option<&String> {
        self.fixed
            .iter()
            .find(|path| self.names.covers(path, field))
    }

    /// Whether the load can't show what another value of a field would do.
    fn is_unknown(&self, field: &str) -> bool {
        self.unknown.iter().any(|path| kept::contains(path, field))
    }
}

impl Default for Goal {
    fn default() -> Self {
        Self {
            autoscaler: None,
            yardstick: Yardstick::default(),
            has_period: false,
            has_tolerance: true,
            may_save: true,
            peak_percent: None,
            seeds: 1,
            fixed: Vec::new(),
            unknown: Vec::new(),
            is_whole_record: false,
            start: Start::default(),
            manifest: Value::Null,
            names: FieldNames::default(),
        }
    }
}

/// Why there can be no study.
#[derive(Debug, Error)]
pub enum StudyError {
    /// The autoscaler can't be tuned.
    #[error(transparent)]
    Tune(#[from] TuneError),
    /// The given capacity does not fit the workload.
    #[error(transparent)]
    Capacity(#[from] InputError),
    /// A container lacks the request that a utilization target needs.
    #[error("container {} has no {resource} request, so the utilization can't be computed: add the request to the manifest, also if the cluster would add a default", harmless(.container))]
    MissingRequest {
        /// The name of the container.
        container: String,
        /// `cpu` or `memory`.
        resource: String,
    },
}

/// One autoscaler with the loads on which settings are chosen and judged.
#[derive(Clone, Debug)]
pub struct Study {
    goal: Goal,
    autoscaler: Autoscaler,
    trials: Trials,
    knobs: Vec<Knob>,
    today: Tested,
    /// Today's settings, with a higher maximum if that often limits them.
    baseline: Tested,
    /// The replicas that today's settings have at the lowest load.
    lowest_replicas: f64,
    /// Whether a pause prevents scaling with today's settings and the given load.
    is_paused: bool,
    /// Whether the pods were measured at their CPU limit.
    is_at_limit: bool,
    /// The kind of each metric.
    kinds: Vec<MetricKind>,
    /// With this, no other settings are tried.
    backlog: Option<FixedBacklog>,
    /// Set if a metric reads a simulated queue. The waits then decide, and not the overload.
    queue: Option<QueueStudy>,
}

/// Settings with their results on all loads.
#[derive(Clone, Debug)]
struct Tested {
    set: Fields,
    results: Results,
}

/// The syncs that all candidates of a usual search may simulate together, for a short load and for
/// a long one.
const SYNCS: [i64; 2] = [6_000_000, 25_000_000];

/// The number of candidates of a usual search is in this range.
const CANDIDATES: (usize, usize) = (100, 1500);

impl Study {
    /// A study of one world.
    ///
    /// # Errors
    /// There is no such autoscaler, none of its metrics has a load, or the capacity does not fit.
    pub fn new(world: World, goal: &Goal) -> Result<Self, StudyError> {
        Self::of_worlds(vec![world], goal)
    }

    /// A study of worlds with the same autoscaler that follow each other in time.
    ///
    /// # Errors
    /// As for [`Self::new`], or there is no world.
    pub(crate) fn of_worlds(worlds: Vec<World>, goal: &Goal) -> Result<Self, StudyError> {
        Self::of_loads(vec![located(worlds, goal)?], Vec::new(), goal)
    }

    /// A study of scenarios with the same autoscaler. Each is a load of its own.
    ///
    /// # Errors
    /// As for [`Self::new`], or a scenario can't be run, or the autoscalers differ.
    pub fn of_scenarios(scenarios: &[Scenario], goal: &Goal) -> Result<Self, StudyError> {
        let mut worlds = Vec::new();
        let mut others = Vec::new();
        for scenario in scenarios {
            worlds.push(scenario.world().map_err(TuneError::from)?);
            let is_short = scenario.duration.0 < trials::SEEDED;
            if goal.seeds > 1 && is_short && depends_on_seed(scenario)? {
                for later in 1..goal.seeds {
                    others.push(seeded(scenario, later).world().map_err(TuneError::from)?);
                }
            }
        }
        let worlds = located(worlds, goal)?;
        check_alike(scenarios, &worlds)?;
        let loads = worlds.into_iter().map(|world| vec![world]).collect();
        Self::of_loads(loads, located(others, goal)?, goal)
    }

    fn of_loads(
        loads: Vec<Vec<(World, usize)>>,
        others: Vec<(World, usize)>,
        goal: &Goal,
    ) -> Result<Self, StudyError> {
        let worlds = loads.concat();
        let (world, at) = worlds.first().ok_or(TuneError::Nothing)?;
        let autoscaler = world.autoscalers[*at].clone();
        let is_at_limit = worlds
            .iter()
            .any(|(world, at)| is_at_limit(world, *at, &goal.yardstick));

        let mut goal = goal.clone();
        goal.may_save &= !is_at_limit;
        if let (Some(percent @ 101..), Burst::Never) = (goal.peak_percent, goal.yardstick.burst) {
            goal.yardstick.burst = Burst::ToPercent(percent);
        }

        let backlog = worlds
            .iter()
            .find_map(|(world, at)| FixedBacklog::of(world, *at));
        goal.unknown
            .extend(backlog.as_ref().map(|_| "spec".to_owned()));
        for (index, _) in backlog::curves_of_kind(world, *at, MetricKind::Backlog) {
            goal.unknown.push(format!("spec.metrics[{index}]"));
        }

        let options = flyball_api::options::Options::of(&autoscaler.hpa);
        let has_period = goal.has_period || options.sync_period_seconds.is_some();
        let compares_periods = has_period && !goal.keeps("spec.syncPeriodSeconds");

        let trials = Trials::new(loads, others, &goal, compares_periods)?;
        let capacity = Capacity::of(world, *at, &goal.yardstick)?;
        let queue = QueueStudy::of(&worlds, &goal).filter(|_| backlog.is_none());
        if capacity.main().is_none() && queue.is_none() {
            return Err(why_unmeasured(world, &autoscaler));
        }

        let room = Room {
            ceilings: &[],
            cpu_percent: 100,
            cpu_milli: 0,
            replicas_max: 0,
            has_period,
        };

        let today = Tested {
            set: Fields::new(),
            results: trials.all(&autoscaler.hpa),
        };
        let mut study = Self {
            knobs: knobs(&autoscaler, room),
            baseline: today.clone(),
            today,
            lowest_replicas: 0.0,
            is_paused: worlds
                .iter()
                .any(|(world, at)| pause::prevents_scaling(world, *at)),
            is_at_limit,
            kinds: backlog::kinds(&autoscaler),
            backlog,
            queue,
            goal,
            autoscaler,
            trials,
        };
        study.lowest_replicas = study.replicas_at_lowest_load(&study.autoscaler.hpa);
        if study.queue.is_some() {
            // The percentile of the waits is only exact if the load is not cut into days.
            study.today.results.given = study.usage_of(&study.autoscaler.hpa);
        } else {
            study.baseline = study.find_baseline();
        }
        Ok(study)
    }

    /// The name of the autoscaler.
    pub fn name(&self) -> &str {
        &self.autoscaler.hpa.metadata.name
    }

    /// The results of today's settings with the given load.
    pub const fn today(&self) -> &Usage {
        &self.today.results.given
    }

    /// The number of candidates that take at most about 4 s of one core for a day, and 20 s for a
    /// week or more. Most searches end sooner.
    pub fn usual_candidates(&self) -> usize {
        let syncs = self.trials.seconds() / i64::from(self.autoscaler.period.max(1));
        let all = SYNCS[usize::from(self.trials.has_other_days())];
        index(all / syncs.max(1)).clamp(CANDIDATES.0, CANDIDATES.1)
    }

    /// The autoscaler with other values of fields. Fields that no search changes are ignored.
    pub fn with(&self, set: &Fields) -> HorizontalPodAutoscaler {
        let mut hpa = (*self.autoscaler.hpa).clone();
        for knob in &self.knobs {
            if let Some(value) = set.get(&knob.field) {
                knob.assign(&mut hpa.spec, value);
            }
        }
        defaults::apply(&mut hpa);

        if set.contains_key(MINIMUM) {
            with_shared_minimum(hpa)
        } else {
            hpa
        }
    }

    /// Runs these settings on all loads.
    fn test(&self, set: Fields) -> Tested {
        let results = self.trials.all(&self.with(&set));
        Tested { set, results }
    }

    /// A scale-down with these settings and the given load that only an empty queue has caused.
    fn empty_queue(&self, set: &Fields) -> Option<EmptyQueue> {
        let hpa = self.with(set);
        let mut worlds = self.trials.given_worlds(&hpa);

        worlds.find_map(|(world, at)| EmptyQueue::of(&world, at))
    }

    /// The results of another autoscaler with the given load, against today's capacity.
    pub fn usage_of(&self, hpa: &HorizontalPodAutoscaler) -> Usage {
        self.trials.given(hpa, |_, _| {})
    }
}

/// Why no metric of the autoscaler can show overload.
fn why_unmeasured(world: &World, autoscaler: &Autoscaler) -> StudyError {
    let requests = &world.workloads[autoscaler.target].requests;
    let mut metrics = autoscaler.policy.metrics.iter();
    let problem = metrics.find_map(|metric| {
        let resource = metric
            .resource()
            .filter(|_| matches!(metric.aim(), Aim::Utilization(_)))?;
        requests
            .of(resource, metric.container(), PodLevel::Honoured)
            .err()
    });

    match problem {
        Some(RequestProblem::Container {
            resource,
            container,
        }) => StudyError::MissingRequest {
            container: container.to_string(),
            resource: resource.to_string(),
        },
        _ => TuneError::Unmeasured.into(),
    }
}

/// Each world with the index of the autoscaler.
fn located(worlds: Vec<World>, goal: &Goal) -> Result<Vec<(World, usize)>, TuneError> {
    let locate = |world| find(&world, goal.autoscaler.as_deref()).map(|at| (world, at));
    worlds.into_iter().map(locate).collect()
}

#[cfg(test)]
mod tests;
