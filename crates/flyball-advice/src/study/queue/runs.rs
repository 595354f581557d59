//! Simulates settings for a queue: with the given load, with other random jobs, with a guess, or with twice the load.

use std::sync::Arc;

use flyball_sim::Second;
use flyball_sim::figures::capacity::{Capacity, without_queues};
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::waits::Waits;
use flyball_sim::queue::double_arrivals;
use flyball_sim::run::Replay;
use flyball_sim::timing::timings;
use flyball_sim::world::World;
use flyball_workloads::load::jobs::{JobQueue, JobVariation};

use super::QueueStudy;
use super::facts::Guess;
use crate::study::{Fields, Study};

#[derive(Clone, Copy)]
pub(super) struct Runs<'s> {
    pub study: &'s Study,
    pub queue: &'s QueueStudy,
}

impl Runs<'_> {
    /// The results with the given load, if a job may wait so long.
    pub(super) fn given(self, set: &Fields, wait: Second) -> Usage {
        let hpa = self.study.with(set);
        self.usage(self.study.trials.given_worlds(&hpa), wait)
    }

    /// The same with other random jobs. A long load has none.
    pub(super) fn redrawn(self, set: &Fields, wait: Second) -> Usage {
        self.usage(self.with(set, &self.queue.redrawn), wait)
    }

    /// The waits of all loads if a guess is true.
    pub(super) fn guessed(self, set: &Fields, guess: Guess) -> Option<Waits> {
        let hpa = self.study.with(set);
        let given = self.study.trials.given_worlds(&hpa);

        let worlds = given.chain(self.with(set, &self.queue.redrawn));
        let worlds = worlds.map(|(mut world, at)| {
            guess.apply(&mut world, at);
            (world, at)
        });
        self.usage(worlds, self.queue.wait()).waits
    }

    /// The percentage of late jobs if a guess is true.
    pub(super) fn late_percent_if(self, set: &Fields, guess: Guess) -> f64 {
        let late = |waits: Option<Waits>| waits.map_or(0.0, |it| it.late_percent);
        let of_all = late(self.guessed(set, guess));
        if !matches!(guess, Guess::Delay(_)) {
            return of_all;
        }

        // An old value makes the replicas swing, and how far depends on where the syncs fall between its samples.
        let hpa = self.study.with(set);
        let given = self.study.trials.given_worlds(&hpa);
        let timed = given.flat_map(|(mut world, at)| {
            guess.apply(&mut world, at);
            timings(&world).into_iter().map(move |world| (world, at))
        });
        of_all.max(late(self.usage(timed, self.queue.wait()).waits))
    }

    /// The percentage of the jobs that scale-downs kill; `None` unless the usual job takes longer than the grace period.
    pub(super) fn killed_percent(self, set: &Fields) -> Option<f64> {
        let variation = self.queue.variation.unwrap_or(JobVariation::None);
        let waits = || self.guessed(set, Guess::Variation(variation));

        Some(self.queue.outlasts_grace().then(waits)??.killed_percent)
    }

    /// The waits with twice the load.
    pub(super) fn doubled(self, set: &Fields) -> Option<Waits> {
        let worlds = self.with(set, &self.queue.doubled).map(|(mut world, at)| {
            let autoscaler = &world.autoscalers[at];
            let target = Arc::make_mut(&mut world.workloads[autoscaler.target]);

            target.replicas = (2 * target.replicas).min(autoscaler.policy.replicas_max);
            (world, at)
        });
        self.usage(worlds, self.queue.wait()).waits
    }

    /// These worlds with other settings.
    fn with(self, set: &Fields, worlds: &[(World, usize)]) -> impl Iterator<Item = (World, usize)> {
        let hpa = self.study.with(set);
        let start = self.study.goal.start;

        worlds.iter().cloned().map(move |(mut world, at)| {
            let autoscaler = world.autoscalers[at].with(hpa.clone());
            let target = Arc::make_mut(&mut world.workloads[autoscaler.target]);

            target.replicas = start.replicas(target, &world.autoscalers[at], &autoscaler);
            world.autoscalers[at] = autoscaler;
            (world, at)
        })
    }

    /// The waits and the cost, and the overload of the other metrics.
    fn usage(self, worlds: impl Iterator<Item = (World, usize)>, wait: Second) -> Usage {
        let mut yardstick = self.study.goal.yardstick.clone();
        yardstick.wait = Some(wait);

        let mut usage = Usage::default();
        for (world, at) in worlds {
            if let Ok(capacity) = Capacity::of(&world, at, &yardstick).map(without_queues) {
                usage.add(&Replay::of(&world, at, &[]).usage(&world, &capacity, 0..world.end + 1));
            }
        }
        usage
    }
}

/// Changes each queue of the target of the autoscaler with this index.
pub(super) fn change_queues(world: &mut World, at: usize, change: impl Fn(&mut JobQueue)) {
    let target = Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]);

    if let Some(load) = target.carries.as_mut().map(Arc::make_mut) {
        load.queues.iter_mut().for_each(|(_, queue)| change(queue));
    }
}

/// The world with as many jobs again, which arrive independently of its own.
pub(super) fn with_twice_the_jobs((world, at): &(World, usize)) -> (World, usize) {
    let mut doubled = world.clone();

    change_queues(&mut doubled, *at, |queue| double_arrivals(queue, world.end));
    (doubled, *at)
}
