//! All that is known about one workload: its autoscaler, its record, its loads and the user's goal. Each caller builds one [`Case`], and
//! searches and rules read nothing else.

pub mod backlog;
pub mod goal;
pub(crate) mod guess;
pub mod kept;
pub mod queue;
pub mod record;
pub mod scenarios;
mod use_of_load;

use std::sync::{Arc, OnceLock};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::defaults;
use flyball_api::metric_kind::kind::MetricKind;
use flyball_core::metric::Aim;
use flyball_core::policy::Policy;
use flyball_core::request::{PodLevel, RequestProblem};
use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_manifest::scaled_workload::container::WorkloadContainer;
use flyball_scenario::scenario::keda::with_shared_minimum;
use flyball_sim::figures;
use flyball_sim::figures::capacity::{Basis, Burst, Capacity, Line};
use flyball_sim::figures::measured_cpu::is_at_limit;
use flyball_sim::figures::usage::Usage;
use flyball_sim::pause;
use flyball_sim::world::{Autoscaler, Workload, World};
use serde_json::Value;

use self::backlog::FixedBacklog;
use self::goal::Goal;
use self::kept::FieldNames;
use self::queue::SimulatedQueue;
use self::record::Record;
use self::record::container::ContainerRecord;
use crate::candidate::{Candidate, Fields, MAXIMUM, MINIMUM};
use crate::error::{CaseError, TuneError};
use crate::evaluate::{Evaluator, Measured};
use crate::knob::{Knob, Part, Room, Way, knobs};
use crate::load::{Load, Loads};
use crate::propose::sizes::Choice;
use crate::selection::find;

/// One workload with its autoscaler, and the loads on which candidates are chosen and judged.
#[derive(Debug)]
pub struct Case {
    pub(crate) goal: Goal,
    pub(crate) workload: ScaledWorkload,
    pub(crate) record: Record,
    pub(crate) evaluator: Evaluator,
    /// Today's settings and sizes.
    pub(crate) unchanged: Candidate,
    /// The results of `unchanged` with the given load.
    today: Usage,
    pub(crate) knobs: Vec<Knob>,
    names: FieldNames,
    /// The kind of each metric.
    pub(crate) kinds: Vec<MetricKind>,
    /// A backlog that is given as a curve, with which no other settings are tried.
    pub(crate) backlog: Option<FixedBacklog>,
    /// The simulated queue that a metric reads. Its waits then decide, and not the overload.
    pub(crate) queue: Option<SimulatedQueue>,
    /// Whether a pause prevents scaling with today's settings and the given load.
    pub(crate) is_paused: bool,
    /// Whether the load was measured on pods at their CPU limit.
    pub(crate) is_at_limit: bool,
    /// Whether the CPU use of single pods is recorded. Otherwise the record has the load, shared evenly.
    pub(crate) knows_single_pods: bool,
    /// Today's settings with the maximum that they need. The search for other fields begins there.
    pub(crate) baseline: OnceLock<Candidate>,
    /// The whole advice, if a proposal has to be compared with it.
    pub(crate) advised: OnceLock<Choice>,
}

/// The worlds of a case, each with the index of the autoscaler.
pub(crate) struct Worlds {
    /// Each load has worlds that follow each other in time.
    pub loads: Vec<Vec<(World, usize)>>,
    /// The same loads with other seeds, which are only used for choosing.
    pub seeded: Vec<(World, usize)>,
}

impl Case {
    /// The case of one world.
    ///
    /// # Errors
    /// There is no such autoscaler, none of its metrics has a load, or the capacity does not fit.
    pub fn new(
        world: World,
        workload: ScaledWorkload,
        record: Record,
        goal: Goal,
    ) -> Result<Self, CaseError> {
        let worlds = Worlds {
            loads: vec![located(vec![world], &goal)?],
            seeded: Vec::new(),
        };
        Self::of_worlds(worlds, workload, record, goal)
    }

    pub(crate) fn of_worlds(
        worlds: Worlds,
        workload: ScaledWorkload,
        record: Record,
        mut goal: Goal,
    ) -> Result<Self, CaseError> {
        let given = worlds.loads.concat();
        let (world, at) = given.first().ok_or(TuneError::Nothing)?;
        let autoscaler = &world.autoscalers[*at];
        let manifest = workload.autoscaler.as_ref().unwrap_or(&Value::Null);
        let is_at_limit = given
            .iter()
            .any(|(world, at)| is_at_limit(world, *at, &goal.yardstick));

        if let (Some(percent @ 101..), Burst::Never) = (goal.peak_percent, goal.yardstick.burst) {
            goal.yardstick.burst = Burst::ToPercent(percent);
        }

        let backlog = given
            .iter()
            .find_map(|(world, at)| FixedBacklog::of(world, *at));
        goal.wants_settings &= backlog.is_none() && workload.has_autoscaler();
        goal.fixed_by_others.extend(kept::of_annotations(&workload));
        goal.fixed
            .extend(goal.fixed_by_others.iter().map(|(path, _)| path.clone()));
        for (index, _) in backlog::curves_of_kind(world, *at, MetricKind::Backlog) {
            goal.unknown.push(format!("spec.metrics[{index}]"));
        }

        let queue = SimulatedQueue::new(&given, &goal, manifest).filter(|_| backlog.is_none());
        if Capacity::of(world, *at, &goal.yardstick)?.main().is_none() && queue.is_none() {
            return Err(why_unmeasured(world, autoscaler));
        }

        let names = FieldNames::of(manifest);
        let options = flyball_api::options::Options::of(&autoscaler.hpa);
        let has_period = goal.has_period || options.sync_period_seconds.is_some();
        let compares_periods = has_period && names.keeping(&goal.fixed, kept::PERIOD).is_none();
        let room = Room {
            ceilings: &[],
            cpu_percent: 100,
            cpu_milli: 0,
            replicas_max: 0,
            has_period,
        };

        let unchanged = Candidate {
            set: Fields::new(),
            autoscaler: autoscaler.clone(),
            has_autoscaler: workload.has_autoscaler(),
            containers: workload.resources(),
            proposal: None,
        };
        let mut loads = Loads::new(worlds, &goal, compares_periods, queue.is_some())?;
        let cpu_use = record.container(&unchanged.main().name).cpu.read();
        loads.earlier_peak = cpu_use
            .map(|cpu| cpu.highest_total(i64::MAX) / cpu.highest_total(world.end.into()).max(1e-6));
        let evaluator = Evaluator::new(loads, unchanged.clone(), &record, &goal.yardstick);

        let case = Self {
            knows_single_pods: cpu_use.is_some(),
            today: evaluator.run(&unchanged, Load::Recorded).usage.clone(),
            knobs: knobs(autoscaler, room),
            kinds: backlog::kinds(autoscaler),
            is_paused: given
                .iter()
                .any(|(world, at)| pause::prevents_scaling(world, *at)),
            baseline: OnceLock::new(),
            advised: OnceLock::new(),
            goal,
            workload,
            record,
            evaluator,
            unchanged,
            names,
            backlog,
            queue,
            is_at_limit,
        };
        Ok(case.with_use_of_load())
    }

    /// Today's autoscaler, with defaults.
    pub fn hpa(&self) -> &HorizontalPodAutoscaler {
        &self.unchanged.autoscaler.hpa
    }

    /// The results of today's settings with the given load.
    pub const fn today(&self) -> &Usage {
        &self.today
    }

    /// The backlog because of which no other settings can be compared.
    pub const fn backlog(&self) -> Option<&FixedBacklog> {
        self.backlog.as_ref()
    }

    /// The autoscaler with other values of fields. Fields that no search changes are ignored.
    pub fn hpa_with(&self, set: &Fields) -> HorizontalPodAutoscaler {
        let mut hpa = self.hpa().clone();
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

    /// The results of other settings with the given load, against today's capacity.
    pub fn usage_with(&self, set: Fields) -> Usage {
        self.usage(&self.candidate(set))
    }

    /// The candidate with these settings and today's pods.
    pub(crate) fn candidate(&self, set: Fields) -> Candidate {
        Candidate {
            autoscaler: self.unchanged.autoscaler.with(self.hpa_with(&set)),
            set,
            ..self.unchanged.clone()
        }
    }

    /// A candidate with another minimum and maximum. Today's value of a bound is no change.
    pub(crate) fn with_bounds(
        &self,
        candidate: &Candidate,
        minimum: i32,
        maximum: i32,
    ) -> Candidate {
        let mut set = candidate.set.clone();
        for (field, new, old, today) in [
            (
                MINIMUM,
                minimum,
                candidate.minimum(),
                self.unchanged.minimum(),
            ),
            (
                MAXIMUM,
                maximum,
                candidate.maximum(),
                self.unchanged.maximum(),
            ),
        ] {
            if new != old {
                set.remove(field);
                set.extend((new != today).then(|| (field.to_owned(), new.into())));
            }
        }
        Candidate {
            containers: candidate.containers.clone(),
            ..self.candidate(set)
        }
    }

    pub(crate) fn with_maximum(&self, candidate: &Candidate, maximum: i32) -> Candidate {
        self.with_bounds(candidate, candidate.minimum(), maximum)
    }

    /// All results of a candidate with the given load.
    pub(crate) fn recorded(&self, candidate: &Candidate) -> Arc<Measured> {
        self.evaluator.run(candidate, Load::Recorded)
    }

    /// The cost and the overload of a candidate with the given load.
    pub(crate) fn usage(&self, candidate: &Candidate) -> Usage {
        self.recorded(candidate).usage.clone()
    }

    pub(crate) const fn loads(&self) -> &Loads {
        &self.evaluator.loads
    }

    /// Today's policy.
    pub(crate) const fn policy(&self) -> &Policy {
        &self.unchanged.autoscaler.policy
    }

    /// The HPA or ScaledObject that the user has written; null if that is not known.
    pub(crate) fn manifest(&self) -> &Value {
        self.workload.autoscaler.as_ref().unwrap_or(&Value::Null)
    }

    /// The workload whose manifests a candidate builds on: today's, or that of a proposal.
    pub(crate) fn workload_of<'c>(&'c self, candidate: &'c Candidate) -> &'c ScaledWorkload {
        candidate
            .proposal
            .as_ref()
            .map_or(&self.workload, |proposal| &proposal.workload)
    }

    /// The same workload as the simulator has it.
    pub(crate) fn simulated_target<'c>(&'c self, candidate: &'c Candidate) -> &'c Workload {
        let (world, at) = self.evaluator.loads_of(candidate).first();
        &world.workloads[world.autoscalers[at].target]
    }

    /// The containers whose resources advice can change: those of the template, with the main one first.
    pub(crate) fn declared_containers(&self) -> impl Iterator<Item = &WorkloadContainer> {
        self.workload
            .containers
            .iter()
            .filter(|container| !container.is_injected)
    }

    /// The past of the main container.
    pub(crate) fn main_record(&self) -> &ContainerRecord {
        self.record.container(&self.unchanged.main().name)
    }

    /// Whether the load stays the same with other pods, as a backlog and retries don't.
    pub(crate) fn has_plain_load(&self) -> bool {
        !self.loads().has_feedback() && self.backlog.is_none() && self.queue.is_none()
    }

    /// Whether there is a day of measured CPU usage that other pods would get, too.
    pub(crate) fn has_cpu_usage(&self) -> bool {
        let yardstick = &self.goal.yardstick;
        let is_measured = yardstick.is_recorded && !yardstick.is_from_status;
        let is_one_service = self.workload.main().is_some() && self.loads().has_one_world();

        is_measured
            && is_one_service
            && self.has_plain_load()
            && self.loads().has_a_day
            && self.unchanged.scales_on("cpu")
    }

    /// The fields in which a candidate leaves the pods less reserve than an `old` one: a higher target, and a shorter scale-down window.
    /// There are none if the user has set that limit with a peak or a capacity, or if no measured CPU usage can judge them.
    pub(crate) fn cheaper_fields<'c>(
        &'c self,
        new: &'c Candidate,
        old: &'c Candidate,
    ) -> impl Iterator<Item = &'c String> {
        let has_own_limit =
            self.goal.peak_percent.is_some() || !self.goal.yardstick.capacity.is_empty();
        let knobs = self.knobs.iter().filter(move |knob| {
            new.set.contains_key(&knob.field) && !has_own_limit && self.has_cpu_usage()
        });

        let cheaper = knobs.filter(|knob| match knob.part {
            Part::Target(_) => knob.amount_in(&new.set) > knob.amount_in(&old.set),
            Part::Window(Way::Down) => knob.amount_in(&new.set) < knob.amount_in(&old.set),
            _ => false,
        });
        cheaper.map(|knob| &knob.field)
    }

    /// Whether a field must stay as it is.
    pub(crate) fn keeps(&self, field: &str) -> bool {
        self.names.keeping(&self.goal.fixed, field).is_some() || self.is_unknown(field)
    }

    /// The user's path to keep that these settings change.
    pub(crate) fn kept_path(&self, set: &Fields) -> Option<&String> {
        set.keys()
            .find_map(|field| self.names.keeping(&self.goal.fixed, field))
    }

    /// Whether the load can't show what another value of a field would do.
    pub(crate) fn is_unknown(&self, field: &str) -> bool {
        self.goal
            .unknown
            .iter()
            .any(|path| kept::contains(path, field))
    }

    /// The capacity of a pod for the metric with this index, if more than its target is known.
    pub(crate) fn known_capacity(&self, metric: usize) -> Option<&Line> {
        let name = self.metric_name(metric)?;

        let mut lines = self.today().peaks().map(|(line, _)| line);
        lines.find(|line| line.metric == name && line.basis != Basis::Target)
    }

    /// The name that `--capacity` has for the metric with this index.
    pub(crate) fn metric_name(&self, metric: usize) -> Option<String> {
        let metric = self.policy().metrics.get(metric)?;

        Some(match metric.resource() {
            Some(resource) => resource.to_string(),
            None => figures::name(metric),
        })
    }
}

/// Why no metric of the autoscaler can show overload.
fn why_unmeasured(world: &World, autoscaler: &Autoscaler) -> CaseError {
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
        }) => CaseError::MissingRequest {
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
