//! The loads of a study: which parts of them a search sees, and which are kept to judge its result.
//!
//! Of a load of two days or more, every third day is kept. A shorter one is judged on variations of
//! it.

use std::ops::Range;
use std::sync::Arc;

use flyball_api::InputError;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::ratio::Band;
use flyball_manifest::keda::COMPOSITE_METRIC;
use flyball_sim::Second;
use flyball_sim::demand::Demand;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::number::{second, signed};
use flyball_sim::run::Replay;
use flyball_sim::table::{Table, Variation};
use flyball_sim::timing::{TIMINGS, has_means, needs_timings, timings};
use flyball_sim::world::{Container, Workload, World};

use super::Goal;
use super::start::Start;

const DAY: i64 = 86_400;

/// An export may lack its last samples, so a load that is this many seconds short still counts as whole days.
const MISSING: i64 = 3600;

/// The seconds from which a load counts as a day.
pub const ALMOST_A_DAY: i64 = DAY - MISSING;

/// The length from which a load is split.
const LONG: i64 = 2 * DAY - MISSING;

/// The seconds within which a load in short form, such as `x3`, has usually reached its last value.
const FIRST_HOUR: Second = 3600;

/// Scenarios from this length on have enough random values with one seed.
pub(super) const SEEDED: Second = 6 * 3600;

/// The variations of a short load. A search sees the first, so that it does not rely on the exact
/// second of a rise.
const VARIATIONS: [(Variation, Use); 3] = [
    (Variation::new(1.0, 7), Use::Choosing),
    (Variation::new(1.1, 4), Use::Judging),
    (Variation::new(0.9, 11), Use::Judging),
];

/// What a part of a load is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Use {
    Choosing,
    Judging,
}

/// One world.
#[derive(Clone, Debug)]
struct Trial {
    world: World,
    at: usize,
    capacity: Capacity,
    /// All its seconds, in order.
    parts: Vec<(Range<Second>, Use)>,
    /// Whether it is the user's load, and not a variation.
    is_given: bool,
    start: Start,
    /// The scaled workload with the user's load, also in a variation.
    target: Arc<Workload>,
}

#[derive(Clone, Debug)]
pub(super) struct Trials {
    all: Vec<Trial>,
    /// What the judged parts are, in words.
    pub judged_on: String,
    has_other_days: bool,
    has_a_day: bool,
    /// Whether settings with different sync periods are tried.
    pub compares_periods: bool,
}

/// The results of one autoscaler on all parts.
#[derive(Clone, Debug, Default)]
pub(super) struct Results {
    pub given: Usage,
    pub chosen: Usage,
    pub judged: Usage,
    /// The highest replica count with the given load.
    pub replicas_max: i32,
    /// The most pods that were ready at one time.
    pub ready_max: i32,
    /// The time with at most one replica.
    pub single_pod_seconds: i64,
    /// The CPU usage at which the autoscaler scales up, in thousandths of a core: that of a pod, and then that of each container.
    /// Empty without a CPU metric.
    pub scale_up_milli: Vec<f64>,
    /// The pod-seconds of each whole day of the given load; empty if that is shorter than two days.
    pub daily_pod_seconds: Vec<i64>,
}

impl Results {
    /// Adds one of so many runs of the same load.
    fn add_replicas(&mut self, replay: &Replay, end: Second, runs: usize) {
        let sizes = replay.sizes();
        let ends = sizes.iter().skip(1).map(|(at, _)| *at).chain([end + 1]);

        for (&(from, size), until) in sizes.iter().zip(ends) {
            self.replicas_max = self.replicas_max.max(size);

            let seconds = i64::from(until - from) / signed(runs);
            if size <= 1 {
                self.single_pod_seconds += seconds;
            }
        }

        let ready = replay.pods().iter().map(|(_, pods)| pods.ready);
        self.ready_max = ready.fold(self.ready_max, i32::max);
    }
}

/// The lowest CPU target of the autoscaler with this index, in thousandths of a core for each pod.
pub(super) fn cpu_target_milli(world: &World, at: usize) -> Option<f64> {
    let autoscaler = &world.autoscalers[at];
    let is_cpu = |index: usize| {
        autoscaler.policy.metrics[index]
            .resource()
            .is_some_and(|it| &**it == "cpu")
    };

    let demands = Demand::all(autoscaler, &world.workloads[autoscaler.target]).into_iter();
    let of_cpu = demands.filter(|(index, _)| is_cpu(*index));
    of_cpu.map(|(_, demand)| demand.limit(1)).reduce(f64::min)
}

fn scale_up_milli(world: &World, at: usize) -> Vec<f64> {
    let Some(target) = cpu_target_milli(world, at) else {
        return Vec::new();
    };

    let autoscaler = &world.autoscalers[at];
    let of_pod = target * (1.0 + Band::of(&autoscaler.policy).up);
    let containers = &world.workloads[autoscaler.target].containers;

    let names = [None]
        .into_iter()
        .chain(containers.iter().map(|it| Some(&*it.name)));
    names
        .map(|name| of_pod / Container::pod_factor(containers, name))
        .collect()
}

impl Trials {
    /// Each of `loads` has worlds that follow each other in time. `others` are only used for
    /// choosing.
    pub(super) fn new(
        loads: Vec<Vec<(World, usize)>>,
        others: Vec<(World, usize)>,
        goal: &Goal,
        compares_periods: bool,
    ) -> Result<Self, InputError> {
        let trial = |(world, at): (World, usize), is_given| {
            Ok::<_, InputError>(Trial {
                capacity: Capacity::of(&world, at, &goal.yardstick)?,
                start: goal.start,
                target: world.workloads[world.autoscalers[at].target].clone(),
                parts: vec![(0..world.end + 1, Use::Choosing)],
                world,
                at,
                is_given,
            })
        };

        let mut all = Vec::new();
        let mut varied = Vec::new();
        let mut days = 0;
        let mut has_a_day = false;
        for load in loads {
            let load = load.into_iter().map(|world| trial(world, true));
            let mut load = load.collect::<Result<Vec<_>, _>>()?;
            has_a_day |= is_a_day(&load, goal);

            if let Some(kept) = keep_days(&mut load) {
                days += kept;
            } else {
                varied.extend(load.iter().flat_map(Trial::variations));
            }
            all.append(&mut load);
        }

        let judged_on = match (days, varied.iter().any(Trial::is_varied)) {
            (0, false) => "the same load, since queues and retries are not varied".to_owned(),
            (0, true) => "the load with noise, 10% higher and lower".to_owned(),
            (1, _) => "the last day".to_owned(),
            (days, _) => format!("{days} days that the search has not seen"),
        };
        let has_other_days = varied.is_empty();

        all.append(&mut varied);
        for world in others {
            all.push(trial(world, false)?);
        }

        Ok(Self {
            all,
            judged_on,
            has_other_days,
            has_a_day,
            compares_periods,
        })
    }

    /// Whether each load is judged on real days.
    pub(super) const fn has_other_days(&self) -> bool {
        self.has_other_days
    }

    /// Whether a load shows a whole day, with its quiet hours.
    pub(super) const fn has_a_day(&self) -> bool {
        self.has_a_day
    }

    /// Whether a load has a queue or retries.
    pub(super) fn has_feedback(&self) -> bool {
        !self.all.iter().all(Trial::is_varied)
    }

    /// Only the given worlds, with changed loads.
    pub(super) fn with_loads(&self, change: impl Fn(&Table) -> Table) -> Self {
        Self {
            all: self
                .given_trials()
                .map(|trial| trial.with_loads(&change))
                .collect(),
            ..self.clone()
        }
    }

    /// The same loads on other pods. `change` gets each world and the index of the autoscaler.
    pub(super) fn with_pods(
        &self,
        yardstick: &Yardstick,
        change: impl Fn(&mut World, usize),
    ) -> Result<Self, InputError> {
        let mut trials = self.clone();

        for trial in &mut trials.all {
            let world = &mut trial.world;
            change(world, trial.at);

            trial.capacity = Capacity::of(world, trial.at, yardstick)?;
            trial.target = world.workloads[world.autoscalers[trial.at].target].clone();
        }
        Ok(trials)
    }

    /// The given worlds with this autoscaler, each with its index.
    pub(super) fn given_worlds(
        &self,
        hpa: &HorizontalPodAutoscaler,
    ) -> impl Iterator<Item = (World, usize)> {
        self.given_trials().map(|trial| (trial.with(hpa), trial.at))
    }

    fn given_trials(&self) -> impl Iterator<Item = &Trial> {
        self.all.iter().filter(|trial| trial.is_given)
    }

    /// The first world, and the index of the autoscaler in it.
    pub(super) fn first(&self) -> (&World, usize) {
        (&self.all[0].world, self.all[0].at)
    }

    /// The given world with the highest load, the index of the autoscaler in it, and the capacity
    /// of its pods.
    pub(super) fn busiest(&self) -> (&World, usize, &Capacity) {
        let peak = |trial: &Trial| {
            let demands = trial.capacity.demands(&trial.world);
            demands.first().map_or(0.0, |(_, demand)| demand.most(0))
        };
        let found = self
            .given_trials()
            .max_by(|one, other| peak(one).total_cmp(&peak(other)));
        let trial = found.unwrap_or(&self.all[0]);
        (&trial.world, trial.at, &trial.capacity)
    }

    /// The seconds that one run of all parts simulates.
    pub(super) fn seconds(&self) -> i64 {
        let length = |trial: &Trial| {
            let runs = if self.has_timings(trial) { TIMINGS } else { 1 };
            i64::from(runs) * (i64::from(trial.world.end) + 1)
        };
        self.all.iter().map(length).sum()
    }

    /// Whether a result is the mean of several timings of the syncs.
    pub(super) fn has_means(&self) -> bool {
        self.given_trials().any(|trial| self.has_timings(trial))
    }

    fn has_timings(&self, trial: &Trial) -> bool {
        let compares_periods = self.compares_periods && needs_timings(&trial.world);
        compares_periods || trial.is_given && has_means(&trial.world)
    }

    /// The runs of the world of a trial: one, or one for each timing.
    fn replays(&self, trial: &Trial, world: &World) -> Vec<Replay> {
        let replay = |world: &World| Replay::of(world, trial.at, &[]);

        if self.has_timings(trial) {
            timings(world).iter().map(replay).collect()
        } else {
            vec![replay(world)]
        }
    }

    /// Runs an autoscaler on all parts.
    pub(super) fn all(&self, hpa: &HorizontalPodAutoscaler) -> Results {
        let mut results = Results::default();
        for trial in &self.all {
            let world = trial.with(hpa);
            let replays = self.replays(trial, &world);
            for (time, purpose) in &trial.parts {
                let usage = trial.usage(&world, &replays, time);
                match purpose {
                    Use::Choosing => results.chosen.add(&usage),
                    Use::Judging => results.judged.add(&usage),
                }
                if trial.is_given {
                    results.given.add(&usage);
                }
                if trial.is_given && self.has_other_days && usage.seconds >= ALMOST_A_DAY {
                    results.daily_pod_seconds.push(usage.pod_seconds);
                }
            }
            if trial.is_given {
                for replay in &replays {
                    results.add_replicas(replay, world.end, replays.len());
                }
                results.scale_up_milli = scale_up_milli(&world, trial.at);
            }
        }
        results
    }

    /// Runs an autoscaler with the given load. `change` gets each world and the index of the
    /// autoscaler before.
    pub(super) fn given(
        &self,
        hpa: &HorizontalPodAutoscaler,
        change: impl Fn(&mut World, usize),
    ) -> Usage {
        let mut usage = Usage::default();
        for trial in self.given_trials() {
            let mut world = trial.with(hpa);
            change(&mut world, trial.at);
            let replays = self.replays(trial, &world);
            usage.add(&trial.usage(&world, &replays, &(0..world.end + 1)));
        }
        usage
    }
}

impl Trial {
    /// The mean of these runs of its world.
    fn usage(&self, world: &World, replays: &[Replay], time: &Range<Second>) -> Usage {
        let usage = |replay: &Replay| replay.usage(world, &self.capacity, time.clone());
        let all: Vec<_> = replays.iter().map(usage).collect();
        Usage::mean(&all)
    }

    fn with(&self, hpa: &HorizontalPodAutoscaler) -> World {
        let mut world = self.world.unshared();
        let old = &self.world.autoscalers[self.at];
        let new = old.with(hpa.clone());

        let replicas = self.start.replicas(&self.target, old, &new);
        if replicas != self.target.replicas {
            Arc::make_mut(&mut world.workloads[old.target]).replicas = replicas;
        }

        world.autoscalers[self.at] = new;
        world
    }

    /// Queues and retries are computed from the original load, so their workloads stay the same.
    fn is_varied(&self) -> bool {
        self.target.carries.is_none()
    }

    fn with_loads(&self, change: impl Fn(&Table) -> Table) -> Self {
        let mut trial = self.clone();
        for workload in trial
            .world
            .workloads
            .iter_mut()
            .filter(|it| it.carries.is_none())
        {
            Arc::make_mut(workload).loads.change(&change);
        }
        trial
    }

    fn variations(&self) -> [Self; 3] {
        VARIATIONS.map(|(variation, purpose)| Self {
            parts: vec![(0..self.world.end + 1, purpose)],
            is_given: false,
            ..self.with_loads(|table| table.like(variation))
        })
    }
}

/// Whether these worlds last a day together. A short load that is only continued with its last value, as it is for a schedule, is no day.
fn is_a_day(load: &[Trial], goal: &Goal) -> bool {
    let goes_on = |trial: &Trial| {
        let mut loads = trial.target.loads.clone();
        // The result of KEDA's formula is no load: it also changes with a cron trigger.
        loads.external.remove(COMPOSITE_METRIC);

        !trial.is_varied() || loads.tables().any(|table| table.changes_after(FIRST_HOUR))
    };

    let seconds: i64 = load.iter().map(|it| i64::from(it.world.end) + 1).sum();
    seconds >= ALMOST_A_DAY && (goal.is_whole_record || load.len() > 1 || load.iter().any(goes_on))
}

/// Cuts a long load into days, and keeps the last one and every third before it for judging; never
/// the first. So both parts have weekdays and weekends. Returns the number of kept days; `None` if
/// the load is short.
fn keep_days(load: &mut [Trial]) -> Option<i64> {
    let mut left: i64 = load.iter().map(|it| i64::from(it.world.end) + 1).sum();
    if left < LONG {
        return None;
    }
    let days = (left + DAY / 2) / DAY;
    for trial in load {
        trial.parts.clear();
        let mut from = 0;
        while from <= trial.world.end {
            // Days are counted from the end.
            let day = (left - 1) / DAY;
            let rest = (left - 1) % DAY + 1;
            let to = (from + second(rest)).min(trial.world.end + 1);
            let is_kept = day % 3 == 0 && day < days - 1;
            trial
                .parts
                .push((from..to, if is_kept { Use::Judging } else { Use::Choosing }));
            left -= i64::from(to - from);
            from = to;
        }
    }
    Some((days + 1) / 3)
}
