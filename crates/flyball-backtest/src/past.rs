//! The record of an autoscaler as the steps that can be replayed: those in which the workload had pods, and size and loads are known.
//! They follow each other without the times between them. It simulates nothing.

use flyball_advice::case::record::RecordGap;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_sim::run::Replay;

use crate::metric::{Metric, MetricType};
use crate::pod::Amount;
use crate::read::range::{Column, Grid};
use crate::read::troubles::Troubles;
use crate::read::{Load, NEW_POD, Record, is_empty};

/// A value that is missing for at most so many seconds is taken to be the previous one. Prometheus looks back as far.
const HOLE_MAX: i64 = 300;
/// So many seconds before and after a gap belong to the same rise or fall of the load.
const GAP_EDGE: i64 = 1800;
/// Pods are throttled if this part of their periods is, as in the usual alert...
const THROTTLED_PERIODS: f64 = 0.25;
/// ...and that matters from this part of the time on.
const THROTTLED_TIME: f64 = 0.01;

/// An autoscaler is stuck if it is at its maximum for this part of the time.
const STUCK_TIME: f64 = 0.1;
/// The percentage of its request that a pod of such a workload is assumed to use without any load.
pub(crate) const IDLE_PERCENT: f64 = 5.0;

/// The steps of a replay. All lists have one entry for each.
#[derive(Clone, Debug)]
pub(crate) struct Past {
    pub grid: Grid,
    /// The place of each step in the grid.
    pub places: Vec<usize>,
    /// The size that the autoscaler has chosen, and the size that it has found.
    pub desired: Column,
    pub current: Column,
    /// The ready pods; `current` where they are not recorded.
    pub ready: Column,
    /// As in [`Record`]; NaN if a setting was never recorded.
    pub settings: Vec<Column>,
    pub loads: Vec<(Metric, Column)>,
    /// The pod as it was last recorded.
    pub pod: AdmittedPod,
    /// The pod from each step on at which it has changed, beginning at 0.
    pub pods: Vec<(usize, AdmittedPod)>,
    /// The steps from the first recorded size on, and those of them without pods.
    pub recorded: usize,
    pub asleep: usize,
    /// The times in which it had pods or may have had some, but no recorded load.
    pub gaps: Vec<RecordGap>,
    pub throttling: Throttling,
    /// The seconds that pods took to become ready.
    pub startups: Vec<f64>,
    /// They are only read if the settings have changed.
    pub troubles: Troubles,
}

/// Whether limits have cut off the load.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Throttling {
    Rare,
    /// The part of the time, from 0 to 1.
    Often(f64),
    Unknown,
}

impl Past {
    /// Requests and limits that were not recorded are taken from `template`.
    pub(crate) fn of(record: Record, template: &AdmittedPod) -> Self {
        Self::of_steps(record, template, false)
    }

    /// The past of a queue, with the `finished` jobs of each of its steps. If KEDA `wakes` the workload, the time without pods is
    /// replayed, too. Its queue was then empty, apart from jobs that waited for the next poll.
    pub(crate) fn of_queue(
        mut record: Record,
        template: &AdmittedPod,
        mut finished: Column,
        wakes: bool,
    ) -> (Self, Column) {
        // Without pods, their counters have no series.
        for (jobs, ready) in finished.iter_mut().zip(&record.ready) {
            if *ready == 0.0 && jobs.is_nan() {
                *jobs = 0.0;
            }
        }
        record.loads.push(Load {
            metric: Metric::external(""),
            values: finished,
            smoothed: None,
        });

        let is_asleep =
            |step: &usize| wakes && record.desired[*step].max(record.current[*step]) == 0.0;
        for step in (0..record.grid.count).filter(is_asleep) {
            for load in record
                .loads
                .iter_mut()
                .filter(|it| it.values[step].is_nan())
            {
                load.values[step] = 0.0;
            }
        }

        let mut past = Self::of_steps(record, template, wakes);
        let finished = past.loads.pop().map(|(_, jobs)| jobs);
        (past, finished.unwrap_or_default())
    }

    fn of_steps(mut record: Record, template: &AdmittedPod, keeps_sleep: bool) -> Self {
        let grid = record.grid;
        let hole = record.grid.steps(HOLE_MAX);
        for load in &mut record.loads {
            if matches!(load.metric.source, MetricType::Cpu | MetricType::Pods) {
                bridge(&mut load.values, &record.ready, grid.steps(NEW_POD));
            }
            // A query returns the average between the last two scrapes, which is one step old.
            load.values.copy_within(1.., 0);
            fill(&mut load.values, hole);
        }

        let is_known = |index: &usize| {
            let mut loads = record.loads.iter();
            let desired = record.desired[*index];
            (desired > 0.0 || keeps_sleep && desired == 0.0)
                && loads.all(|load| !load.values[*index].is_nan())
        };
        let places: Vec<usize> = (0..grid.count).filter(is_known).collect();

        let kept = |column: &Column| -> Column { places.iter().map(|at| column[*at]).collect() };
        let held = |column: &Column| {
            let mut column = kept(column);
            fill(&mut column, usize::MAX);
            column.reverse();
            fill(&mut column, usize::MAX);
            column.reverse();
            column
        };

        let pods = pods(&record, &places, template);
        let first = record.desired.iter().position(|size| !size.is_nan());
        // An autoscaler that has never had its metrics also reports a desired size of zero.
        let sizes = record.desired.iter().zip(&record.current);
        let asleep =
            sizes.filter(|(desired, current)| !keeps_sleep && desired.max(**current) == 0.0);
        let loads = record.loads.iter();

        Self {
            grid,
            desired: kept(&record.desired),
            current: kept(&record.current),
            ready: kept(&record.ready),
            settings: record.settings.iter().map(held).collect(),
            loads: loads
                .map(|it| (it.metric.clone(), kept(&it.values)))
                .collect(),
            pod: pods.last().map_or(template, |(_, pod)| pod).clone(),
            pods,
            recorded: grid.count - first.unwrap_or(grid.count),
            asleep: asleep.count(),
            gaps: gaps(grid, &record.desired, &places),
            throttling: record
                .throttled
                .as_ref()
                .map_or(Throttling::Rare, throttling),
            startups: record.startups,
            troubles: Troubles::default(),
            places,
        }
    }

    /// Whether time was left out before a step.
    pub(crate) fn is_seam(&self, step: usize) -> bool {
        step == 0 || self.places[step] != self.places[step - 1] + 1
    }

    /// The time of a step in Unix seconds.
    pub(crate) fn time(&self, step: usize) -> i64 {
        self.grid.time(self.places[step])
    }

    /// The cores that a pod is assumed to use without any load; `None` unless the autoscaler was stuck and this metric is CPU.
    ///
    /// The record can't tell that part from the load. It hardly matters as long as the replicas stay near the recorded ones. But a
    /// higher maximum may double them, and its cost would be too low if added pods used nothing of their own.
    pub(crate) fn idle(&self, metric: &Metric) -> Option<f64> {
        let mut loads = self.loads.iter();
        let (_, load) =
            loads.find(|(it, _)| it.source == MetricType::Cpu && it.shares_load(metric))?;
        let pairs = self.desired.iter().zip(&self.settings[1]);
        let stuck = pairs
            .filter(|(desired, maximum)| desired >= maximum)
            .count();
        let request = Amount::CpuRequest.of(&self.pod, &metric.container)?;
        let used = load
            .iter()
            .zip(&self.ready)
            .map(|(load, ready)| load / ready.max(1.0));
        let is_stuck = stuck as f64 >= STUCK_TIME * load.len() as f64;
        is_stuck.then(|| used.fold(request * IDLE_PERCENT / 100.0, f64::min))
    }

    /// The replicas of a simulation at the beginning of each step.
    pub(crate) fn replicas(&self, replay: &Replay) -> Vec<f64> {
        let replicas = |step| {
            let sizes = replay.sizes();
            let second = self.second(step);
            let after = sizes.partition_point(|(at, _)| *at <= second);
            f64::from(sizes[after - 1].1)
        };
        (0..self.places.len()).map(replicas).collect()
    }

    /// The second of the simulation at which a step begins.
    pub(crate) const fn second(&self, step: usize) -> i32 {
        (self.grid.step * step as i64) as i32
    }
}

/// The times of more than a few minutes that are not among the `places`. Those without pods are none, and neither is the time before the
/// first recorded size or after the last.
fn gaps(grid: Grid, desired: &[f64], places: &[usize]) -> Vec<RecordGap> {
    let Some((first, last)) = desired
        .iter()
        .position(|size| *size > 0.0)
        .zip(desired.iter().rposition(|size| *size > 0.0))
    else {
        return Vec::new();
    };
    let missing: Vec<_> = (first..=last)
        .filter(|step| desired[*step] != 0.0 && places.binary_search(step).is_err())
        .collect();
    let runs = missing
        .chunk_by(|one, next| next - one == 1)
        .filter(|run| run.len() > grid.steps(HOLE_MAX));

    let edge = grid.steps(GAP_EDGE);
    let gap = |run: &[usize]| {
        let (start, end) = (run[0], run[0] + run.len());
        let with_edges = start.saturating_sub(edge)..end + edge;
        let inside = desired[start.saturating_sub(1)..desired.len().min(end + 1)]
            .iter()
            .copied()
            .fold(0.0, f64::max);
        let elsewhere = places
            .iter()
            .filter(|step| !with_edges.contains(step))
            .map(|step| desired[*step]);

        RecordGap {
            start: grid.time(start),
            seconds: grid.step * run.len() as i64,
            is_busiest: elsewhere.reduce(f64::max).is_some_and(|most| inside > most),
        }
    };
    runs.map(gap).collect()
}

/// A pod already serves for `steps` before its share is in the recorded total. So in that time after pods became ready, the total is
/// taken to be at least the lower of those before and after.
fn bridge(totals: &mut [f64], ready: &[f64], steps: usize) {
    let has_new =
        |step: usize| (step.saturating_sub(steps)..step).any(|at| ready[at + 1] > ready[at]);
    let mut before = 0;
    for step in (1..totals.len()).filter(|step| !has_new(*step)) {
        let first = totals[before];
        let last = totals[step];
        if !first.is_nan() && !last.is_nan() {
            let between = totals[before + 1..step].iter_mut();
            between.for_each(|total| *total = total.max(first.min(last)));
        }
        before = step;
    }
}

/// Continues each value into a following hole of at most `most` steps.
fn fill(column: &mut [f64], most: usize) {
    let mut last = f64::NAN;
    for run in column.chunk_by_mut(|one, next| one.is_nan() == next.is_nan()) {
        if !is_empty(run) {
            last = run[run.len() - 1];
        } else if run.len() <= most {
            run.fill(last);
        }
    }
}

/// The pod at the first step, and at each step at which its recorded amounts change.
fn pods(record: &Record, places: &[usize], template: &AdmittedPod) -> Vec<(usize, AdmittedPod)> {
    let mut columns: Vec<(Amount, &str, &Column)> = Vec::new();
    for (which, containers) in &record.amounts {
        columns.extend(containers.iter().map(|(name, it)| (*which, &**name, it)));
    }
    let mut pods: Vec<(usize, AdmittedPod)> = Vec::new();
    let mut before = None;
    for (step, place) in places.iter().enumerate() {
        let known = columns.iter().filter(|(.., it)| !it[*place].is_nan());
        let is_same = |before: usize| {
            let mut all = columns.iter();
            all.all(|(.., it)| it[before].to_bits() == it[*place].to_bits())
        };
        if known.clone().next().is_none() || before.is_some_and(is_same) {
            continue;
        }
        let mut pod = template.clone();
        known.for_each(|(which, name, it)| which.set(&mut pod, name, it[*place]));
        pods.push((before.map_or(0, |_| step), pod));
        before = Some(*place);
    }
    pods
}

fn throttling(parts: &Column) -> Throttling {
    let known = parts.iter().filter(|part| !part.is_nan()).count();
    let often = parts.iter().filter(|part| **part > THROTTLED_PERIODS);
    match often.count() as f64 / known as f64 {
        _ if known == 0 => Throttling::Unknown,
        part if part >= THROTTLED_TIME => Throttling::Often(part),
        _ => Throttling::Rare,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Past {
        /// A record of nothing but replicas, with a minimum of 2.
        pub(crate) fn of_replicas(current: Column, desired: Column) -> Self {
            let count = desired.len();
            let record = Record {
                grid: Grid {
                    start: 0,
                    step: 30,
                    count,
                },
                settings: vec![vec![2.0; count]],
                ready: current.clone(),
                desired,
                current,
                loads: Vec::new(),
                amounts: std::collections::BTreeMap::new(),
                throttled: None,
                startups: Vec::new(),
            };
            Self::of(record, &AdmittedPod::default())
        }
    }

    #[test]
    fn the_load_does_not_dip_while_new_pods_are_not_counted() {
        let ready = [2.0, 2.0, 4.0, 4.0, 4.0, 4.0, 4.0];
        let mut totals = [3.0, 4.0, 2.0, 6.0, 5.0, 1.0, 5.0];
        bridge(&mut totals, &ready, 2);
        assert_eq!(format!("{totals:?}"), "[3.0, 4.0, 4.0, 6.0, 5.0, 1.0, 5.0]");
    }

    #[test]
    fn a_gap_is_the_busiest_time_if_it_or_its_edges_have_the_most_replicas() {
        let grid = Grid {
            start: 0,
            step: 60,
            count: 300,
        };
        let places: Vec<_> = (0..100).chain(130..300).collect();

        for (inside, at_edge, elsewhere, is_busiest) in [
            (14.0, 6.0, 6.0, Some(true)),
            (f64::NAN, 14.0, 6.0, Some(true)),
            (14.0, 6.0, 14.0, Some(false)),
            (f64::NAN, 6.0, 6.0, Some(false)),
            (0.0, 6.0, 6.0, None),
        ] {
            let mut desired = vec![6.0; grid.count];
            desired[100..130].fill(inside);
            desired[130..135].fill(at_edge);
            desired[250] = elsewhere;

            let expected = is_busiest.map(|is_busiest| RecordGap {
                start: 6000,
                seconds: 1800,
                is_busiest,
            });
            assert_eq!(
                gaps(grid, &desired, &places),
                Vec::from_iter(expected),
                "{inside} {at_edge} {elsewhere}"
            );
        }
    }

    #[test]
    fn only_short_holes_are_filled() {
        let none = f64::NAN;
        let mut column = [none, 1.0, none, none, 2.0, none, none, none, 3.0];
        fill(&mut column, 2);
        let filled = "[NaN, 1.0, 1.0, 1.0, 2.0, NaN, NaN, NaN, 3.0]";
        assert_eq!(format!("{column:?}"), filled);
    }
}
