//! The loads of a simulated queue: the given jobs, other random jobs, jobs with which a guess is true, and twice as many.

use std::sync::Arc;

use flyball_sim::Second;
use flyball_sim::figures::capacity::without_queues;
use flyball_sim::queue::{ReadQueue, double_arrivals, tabulate};
use flyball_sim::timing::timings;

use super::trial::Trial;
use crate::case::guess::{Guess, change_queues};

/// A short load of random jobs is also tried with other random numbers, until it has about this many seconds.
const REDRAWN_SECONDS: i64 = 8 * 3600;
/// **Bound:** how often a load is redrawn.
const REDRAWN_MAX: i64 = 6;

/// The results of these loads have the waits of the jobs, and only the overload of other metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JobLoad {
    /// The given jobs, if each may wait so many seconds.
    Given(Second),
    /// Other random jobs, if each may wait so many seconds. A long load has none.
    Redrawn(Second),
    /// The given and the redrawn jobs, if a guess is true.
    Guessed(Guess),
    /// The given jobs at each timing of the syncs, if a guess is true.
    GuessedAtEachTiming(Guess),
    /// Twice the jobs.
    Doubled,
}

impl JobLoad {
    pub(super) fn apply(self, trial: Trial) -> Vec<Trial> {
        let mut trial = Trial::new(
            trial.world,
            trial.at,
            without_queues(trial.capacity),
            crate::Start::Fixed,
        );

        match self {
            Self::Given(wait) | Self::Redrawn(wait) => {
                trial.capacity = trial.capacity.with_wait(wait);
            }
            Self::Guessed(guess) => guess.apply(&mut trial.world, trial.at),
            Self::GuessedAtEachTiming(guess) => {
                guess.apply(&mut trial.world, trial.at);
                return timings(&trial.world)
                    .into_iter()
                    .map(|world| trial.with_world(world))
                    .collect();
            }
            Self::Doubled => {
                let maximum = trial.world.autoscalers[trial.at].policy.replicas_max;
                let target = trial.target_mut();
                target.replicas = (2 * target.replicas).min(maximum);
            }
        }
        vec![trial]
    }
}

/// The given loads with other random arrivals. Work that is no whole jobs has none.
pub(super) fn redrawn(given: &[Trial]) -> Vec<Trial> {
    let queues = ReadQueue::all(&given[0].world, given[0].at);
    if !queues
        .first()
        .is_some_and(|queue| queue.jobs.has_whole_jobs)
    {
        return Vec::new();
    }

    let seconds: i64 = given.iter().map(Trial::seconds).sum();
    let times = (REDRAWN_SECONDS / seconds.max(1))
        .min(REDRAWN_MAX)
        .unsigned_abs();
    let redraw = |trial: &Trial, time: u64| {
        let mut redrawn = trial.clone();
        if let Some(load) = redrawn.target_mut().carries.as_mut().map(Arc::make_mut) {
            let seed = load.rules().seed.wrapping_add(time);
            tabulate(load, trial.world.end, seed);
        }
        trial.with_world(redrawn.world)
    };
    (1..=times)
        .flat_map(|time| given.iter().map(move |trial| redraw(trial, time)))
        .collect()
}

/// The trial with as many jobs again, which arrive independently of its own.
pub(super) fn doubled(trial: &Trial) -> Trial {
    let mut world = trial.world.clone();
    change_queues(&mut world, trial.at, |queue| {
        double_arrivals(queue, trial.world.end);
    });
    trial.with_world(world)
}
