//! The loads on which a candidate can be replayed, and the worlds that each of them has. It replays nothing.
//!
//! Of a load of two days or more, every third day is held out from the search. A shorter one is judged on variations of it.

pub(crate) mod invented;
pub(crate) mod jobs;
pub(crate) mod lever;
pub(crate) mod start;
pub(crate) mod trial;

use std::borrow::Cow;
use std::sync::OnceLock;

use flyball_api::InputError;
use flyball_sim::Second;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::idle_usage::make_lowest_usage_idle;
use flyball_sim::run::Replay;
use flyball_sim::timing::TIMINGS;
use flyball_sim::world::World;

use self::jobs::JobLoad;
use self::lever::LeverChange;
use self::trial::{Trial, is_a_day, keep_days};
use crate::case::Worlds;
use crate::case::goal::Goal;

const DAY: i64 = 86_400;

/// An export may lack its last samples, so a load that is this many seconds short still counts as whole days.
const MISSING: i64 = 3600;

/// The seconds from which a load counts as a day.
pub(crate) const ALMOST_A_DAY: i64 = DAY - MISSING;

/// The seconds before the start for which an invented load has values, because samples look back.
const BEFORE: Second = 600;

/// [`Load::WithReserve`] is this many times the given load.
pub(crate) const RESERVE_FACTOR: f64 = 1.2;

/// The one standard for sizes: the pods hold this many times their load.
pub(crate) const HELD_LOAD: f64 = 2.0;
/// A cut has worn out if the pods no longer hold this many times their load.
pub(crate) const WORN_LOAD: f64 = 1.5;

/// What a candidate is replayed on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Load {
    /// The given load.
    Recorded,
    /// The variations and other seeds of a short load. A long load has none.
    Varied,
    /// A somewhat higher load, which a new maximum must also serve.
    WithReserve,
    /// The given load on crowded nodes, where a starting pod gets no more CPU than it requests.
    Crowded,
    /// Twice the highest load of the record, on crowded nodes.
    Doubled,
    /// The same with one and a half times that load.
    HalfMore,
    /// The given load on crowded nodes, if each pod uses by itself what today's pods use at their lowest.
    AllIdle,
    /// The given load, if the autoscaler had no memory metric.
    WithoutMemoryMetric,
    /// The highest load doubles within a minute.
    Surge,
    /// Each load stays at its lowest value.
    Lowest,
    /// The given load after a change that is no setting. With the flag, a result is the mean of several timings of the syncs.
    Lever(LeverChange, bool),
    /// The jobs of a simulated queue.
    Jobs(JobLoad),
}

/// The worlds of all loads, with today's settings and pods. Those that take long to compute are made once, when they are needed.
#[derive(Debug, Default)]
pub(crate) struct Loads {
    given: Vec<Trial>,
    varied: Vec<Trial>,
    with_reserve: OnceLock<Vec<Trial>>,
    doubled: OnceLock<Vec<Trial>>,
    half_more: OnceLock<Vec<Trial>>,
    all_idle: OnceLock<Vec<Trial>>,
    redrawn_jobs: OnceLock<Vec<Trial>>,
    doubled_jobs: OnceLock<Vec<Trial>>,
    /// The highest load of the whole record, as a multiple of that of the replayed time.
    pub earlier_peak: Option<f64>,
    /// What the held-out parts are, in words.
    pub judged_on: String,
    /// Whether each load is judged on real days.
    pub has_other_days: bool,
    /// Whether a load shows a whole day, with its quiet hours.
    pub has_a_day: bool,
    /// Whether settings with different sync periods are tried.
    pub compares_periods: bool,
}

impl Loads {
    /// The percentile of a queue's waits is only exact if its load is not cut into days.
    pub(crate) fn new(
        worlds: Worlds,
        goal: &Goal,
        compares_periods: bool,
        is_queue: bool,
    ) -> Result<Self, InputError> {
        let trial = |(world, at): (World, usize), is_given| {
            let capacity = Capacity::of(&world, at, &goal.yardstick)?;
            Ok::<_, InputError>(
                Trial::new(world, at, capacity, goal.start).timed(compares_periods, is_given),
            )
        };

        let mut given = Vec::new();
        let mut varied = Vec::new();
        let mut days = 0;
        let mut has_a_day = false;
        for load in worlds.loads {
            let load = load.into_iter().map(|world| trial(world, true));
            let load = load.collect::<Result<Vec<_>, _>>()?;
            has_a_day |= is_a_day(&load, goal.is_whole_record);

            let mut by_days = load.clone();
            if let Some(kept) = keep_days(&mut by_days) {
                days += kept;
            } else {
                let variations = load.iter().flat_map(Trial::variations);
                varied.extend(variations.map(|trial| trial.timed(compares_periods, false)));
            }
            given.extend(if is_queue { load } else { by_days });
        }

        let judged_on = match (days, varied.iter().any(Trial::can_vary)) {
            (0, false) => "the same load, since queues and retries are not varied".to_owned(),
            (0, true) => "the load with noise, 10% higher and lower".to_owned(),
            (1, _) => "the last day".to_owned(),
            (days, _) => format!("{days} days that the search has not seen"),
        };
        let has_other_days = varied.is_empty();
        for world in worlds.seeded {
            varied.push(trial(world, false)?);
        }

        Ok(Self {
            given,
            varied,
            judged_on,
            has_other_days,
            has_a_day,
            compares_periods,
            ..Self::default()
        })
    }

    /// The loads of a proposal, which has one world.
    pub(crate) fn of_proposal(&self, trial: Trial) -> Self {
        Self {
            given: vec![trial],
            earlier_peak: self.earlier_peak,
            ..Self::default()
        }
    }

    /// The trials from which a load is made. `todays_replay` is only called for a load that depends on today's pods.
    pub(crate) fn trials(
        &self,
        load: Load,
        todays_replay: impl Fn() -> Replay,
    ) -> Cow<'_, [Trial]> {
        let each = |change: &dyn Fn(&Trial) -> Trial| self.given.iter().map(change).collect();
        let times = |factor: f64| {
            let factor = factor * self.earlier_peak.unwrap_or(1.0);
            each(&|trial| trial.with_world(trial.world.with_load_times(factor)))
        };
        let all_idle = |trial: &Trial| {
            let mut world = trial.world.clone();
            make_lowest_usage_idle(&mut world, trial.at, &todays_replay(), BEFORE);
            trial.with_world(world)
        };
        let redrawn_jobs = || self.redrawn_jobs.get_or_init(|| jobs::redrawn(&self.given));

        Cow::Borrowed(match load {
            Load::Varied => &self.varied,
            Load::WithReserve => self.with_reserve.get_or_init(|| {
                each(&|trial| trial.with_loads(|table| table.times(RESERVE_FACTOR)))
            }),
            Load::Doubled => self.doubled.get_or_init(|| times(HELD_LOAD)),
            Load::HalfMore => self.half_more.get_or_init(|| times(WORN_LOAD)),
            Load::AllIdle => self.all_idle.get_or_init(|| each(&all_idle)),
            Load::Surge => std::slice::from_ref(self.busiest()),
            Load::Jobs(JobLoad::Redrawn(_)) => redrawn_jobs(),
            Load::Jobs(JobLoad::Guessed(_)) => {
                return Cow::Owned([&self.given[..], redrawn_jobs()].concat());
            }
            Load::Jobs(JobLoad::Doubled) => self.doubled_jobs.get_or_init(|| each(&jobs::doubled)),
            Load::Recorded
            | Load::Crowded
            | Load::WithoutMemoryMetric
            | Load::Lowest
            | Load::Lever(..)
            | Load::Jobs(JobLoad::Given(_) | JobLoad::GuessedAtEachTiming(_)) => &self.given,
        })
    }

    /// The worlds with the given load.
    pub(crate) fn given(&self) -> &[Trial] {
        &self.given
    }

    /// The first world, and the index of the autoscaler in it.
    pub(crate) fn first(&self) -> (&World, usize) {
        (&self.given[0].world, self.given[0].at)
    }

    pub(crate) const fn has_one_world(&self) -> bool {
        self.given.len() == 1
    }

    /// Whether a load has a queue or retries.
    pub(crate) fn has_feedback(&self) -> bool {
        !self.given.iter().all(Trial::can_vary)
    }

    /// The given world with the highest load.
    pub(crate) fn busiest(&self) -> &Trial {
        let peak = |trial: &Trial| {
            let demands = trial.capacity.demands(&trial.world);
            demands.first().map_or(0.0, |(_, demand)| demand.most(0))
        };
        let found = self
            .given
            .iter()
            .max_by(|one, other| peak(one).total_cmp(&peak(other)));
        found.unwrap_or(&self.given[0])
    }

    /// The seconds that the given and the varied loads simulate for one candidate.
    pub(crate) fn seconds(&self) -> i64 {
        let length = |trial: &Trial| {
            i64::from(if trial.has_timings { TIMINGS } else { 1 }) * trial.seconds()
        };
        self.given.iter().chain(&self.varied).map(length).sum()
    }

    /// Whether a result is the mean of several timings of the syncs.
    pub(crate) fn has_means(&self) -> bool {
        self.given.iter().any(|trial| trial.has_timings)
    }
}

impl Load {
    /// Whether a starting pod gets no more CPU than it requests.
    pub(crate) const fn is_crowded(self) -> bool {
        matches!(
            self,
            Self::Crowded | Self::Doubled | Self::HalfMore | Self::AllIdle
        )
    }

    /// Finishes a trial that has the settings and the pods of a candidate. It can become none, or several.
    pub(crate) fn apply(self, mut trial: Trial) -> Vec<Trial> {
        match self {
            Self::Recorded | Self::Varied | Self::WithReserve | Self::Crowded => {}
            Self::Doubled | Self::HalfMore | Self::AllIdle => trial.start_at_target(),
            Self::WithoutMemoryMetric => invented::remove_memory_metrics(&mut trial),
            Self::Surge => return Vec::from_iter(invented::surge(&trial)),
            Self::Lowest => trial = invented::lowest(&trial),
            Self::Lever(change, compares_periods) => {
                trial = trial.timed(compares_periods, true);
                change.apply(&mut trial.world, trial.at);
            }
            Self::Jobs(load) => return load.apply(trial),
        }
        vec![trial]
    }
}
