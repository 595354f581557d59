//! A report whose results are means of several timings of the syncs, for a comparison of periods.

use std::collections::BTreeSet;

use flyball_api::InputError;
use flyball_sim::figures::mean::{mean, mean_count, mean_size};
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::timing::{TIMINGS, needs_timings, timings};
use flyball_sim::world::World;

use super::Rated;
use crate::output::report::{AutoscalerReport, FiguresReport, tenths};

/// Like [`Rated::run`]. If the run is short, its results are the means of all timings.
///
/// # Errors
/// Those of [`Rated::run`].
pub fn rate_all_timings(world: &World, yardstick: &Yardstick) -> Result<Rated, InputError> {
    let mut rated = Rated::run(world, yardstick)?;
    if !needs_timings(world) {
        return Ok(rated);
    }

    let runs = timings(world)
        .into_iter()
        .map(|timed| Rated::run(&timed, yardstick));
    let runs = runs.collect::<Result<Vec<_>, _>>()?;

    for (at, results) in rated.results.iter_mut().enumerate() {
        let usages = runs.iter().map(|run| run.results[at].usage.clone());
        results.usage = Usage::mean(&usages.collect::<Vec<_>>());
        results.pod_hours = results.usage.pod_hours();
        results.cost = yardstick
            .price_of(results.size)
            .map(|price| price * results.pod_hours);
        results.timings = Some(TIMINGS);

        let reports = runs.iter().map(|run| &run.report.autoscalers[at]);
        rated.report.autoscalers[at].take_means(&reports.collect::<Vec<_>>());
    }
    Ok(rated)
}

impl AutoscalerReport {
    fn take_means(&mut self, all: &[&Self]) {
        let figures: Vec<_> = all.iter().map(|it| &it.figures).collect();
        self.figures = FiguresReport::mean(&figures);

        for (at, metric) in self.metrics.iter_mut().enumerate() {
            metric.seconds_above_target = mean_count(all, |it| it.metrics[at].seconds_above_target);
            metric.peak_percent = tenths(mean(all, |it| it.metrics[at].peak_percent));
        }
    }
}

impl FiguresReport {
    fn mean(all: &[&Self]) -> Self {
        let percentile = |value: fn(&Self) -> Option<f64>| {
            let values: Option<Vec<_>> = all.iter().map(|it| value(it)).collect();
            values.map(|values| tenths(mean(&values, |value| *value)))
        };

        let reasons: BTreeSet<_> = all.iter().flat_map(|it| it.holds.keys().copied()).collect();
        let held = |reason| mean_count(all, |it| it.holds.get(reason).copied().unwrap_or(0));
        let holds = reasons.into_iter().map(|reason| (reason, held(reason)));

        Self {
            seconds_above_target: mean_count(all, |it| it.seconds_above_target),
            peak_percent: tenths(mean(all, |it| it.peak_percent)),
            median_percent: percentile(|it| it.median_percent),
            p95_percent: percentile(|it| it.p95_percent),
            pod_seconds: mean_count(all, |it| it.pod_seconds),
            unserved_core_seconds: tenths(mean(all, |it| it.unserved_core_seconds)),
            scaling_actions: mean_count(all, |it| it.scaling_actions),
            flaps: mean_count(all, |it| it.flaps),
            reaction_seconds: mean_size(all, |it| it.reaction_seconds),
            max_replicas: mean_size(all, |it| it.max_replicas),
            final_replicas: mean_size(all, |it| it.final_replicas),
            holds: holds.filter(|(_, syncs)| *syncs > 0).collect(),
        }
    }
}
