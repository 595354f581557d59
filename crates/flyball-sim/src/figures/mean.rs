//! The mean of the results of runs that only differ in the timing of their syncs. Counts are rounded, because they are released as integers.

use super::Figures;
use crate::number::{float, integer, second, signed};
use crate::run;
use crate::timing::timings;
use crate::world::World;

/// The mean of one value of each item; 0 if there is none.
pub fn mean<T>(all: &[T], value: impl Fn(&T) -> f64) -> f64 {
    all.iter().map(value).sum::<f64>() / float(signed(all.len().max(1)))
}

/// The same for a count.
pub fn mean_count<T>(all: &[T], value: impl Fn(&T) -> i64) -> i64 {
    integer(mean(all, |one| float(value(one))).round())
}

/// The same for a time or a number of replicas.
pub fn mean_size<T>(all: &[T], value: impl Fn(&T) -> i32) -> i32 {
    second(mean_count(all, |one| value(one).into()))
}

/// The mean results of each autoscaler over all timings.
pub fn mean_figures(world: &World) -> Vec<Figures> {
    let runs: Vec<_> = timings(world).iter().map(run::results).collect();

    let of_autoscaler = |at: usize| {
        let all: Vec<_> = runs.iter().map(|run| &run[at]).collect();
        Figures::mean(&all)
    };
    (0..world.autoscalers.len()).map(of_autoscaler).collect()
}

impl Figures {
    fn mean(all: &[&Self]) -> Self {
        let mut metrics = all.first().map_or_default(|first| first.metrics.clone());
        for (at, metric) in metrics.iter_mut().enumerate() {
            metric.seconds_above_target = mean_count(all, |it| it.metrics[at].seconds_above_target);
            metric.peak_percent = mean(all, |it| it.metrics[at].peak_percent);
        }

        Self {
            seconds_above_target: mean_count(all, |it| it.seconds_above_target),
            peak_percent: mean(all, |it| it.peak_percent),
            metrics,
            pod_seconds: mean_count(all, |it| it.pod_seconds),
            unserved_milli: mean_count(all, |it| it.unserved_milli),
            actions: mean_count(all, |it| it.actions),
            flaps: mean_count(all, |it| it.flaps),
            reaction_seconds: mean_size(all, |it| it.reaction_seconds),
            replicas_max: mean_size(all, |it| it.replicas_max),
            replicas_final: mean_size(all, |it| it.replicas_final),
            holds: std::array::from_fn(|hold| mean_count(all, |it| it.holds[hold])),
        }
    }
}
