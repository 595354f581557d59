//! The CPU counters of each container in each pod, and the cores that they show.
//!
//! A container's life begins where its counter does: with a new series, or with a reset. So it needs neither of the labels `id` and `name`.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_client::prometheus::Series;

use super::need::{Point, rate};
use super::query::CpuRate;
use super::range::Grid;
use super::samples::container_and_pod;
use super::steps::{LOOKBACK, StepValue};

/// The samples of one life of a container, in one copy of its series. It has at least one.
#[derive(Clone, Copy, Debug)]
pub(super) struct Counter<'s>(pub &'s [Point]);

/// The counters by container, and then by pod.
pub(super) type Counters<'s> = BTreeMap<&'s str, BTreeMap<&'s str, Vec<Counter<'s>>>>;

pub(super) fn counters(series: &[Series]) -> Counters<'_> {
    let mut all = Counters::new();
    for one in series {
        let (container, pod) = container_and_pod(&one.labels);
        let lives = one.points.chunk_by(|one, next| next.1 >= one.1);
        let own = all.entry(container).or_default().entry(pod).or_default();
        own.extend(lives.map(Counter));
    }
    all
}

impl Counter<'_> {
    /// The time of its first sample.
    pub(super) const fn begin(self) -> f64 {
        self.0[0].0
    }

    pub(super) const fn end(self) -> f64 {
        self.0[self.0.len() - 1].0
    }

    /// The cores at each of these steps, unless they would include time before `ready`.
    pub(super) fn cores(
        self,
        grid: Grid,
        steps: Range<usize>,
        kind: CpuRate,
        ready: f64,
    ) -> impl Iterator<Item = StepValue> {
        let window = kind.window(grid.step) as f64;
        let first = steps.start.max(grid.first_from(self.begin()));
        let end = steps.end.min(grid.first_from(self.end() + window));

        let mut inside = 0..0;
        (first..end).filter_map(move |step| {
            let at = grid.time(step) as f64;
            let is_until = |index: usize, at: f64| self.0.get(index).is_some_and(|it| it.0 <= at);
            while is_until(inside.end, at) {
                inside.end += 1;
            }
            while is_until(inside.start, at - window) {
                inside.start += 1;
            }

            let cores = match (kind, &self.0[inside.clone()]) {
                (CpuRate::Latest, [.., one, next]) if one.0 >= ready => {
                    (next.1 - one.1) / (next.0 - one.0)
                }
                (CpuRate::Smoothed, all @ [one, ..]) if one.0 >= ready => rate(all, at, window)?,
                _ => return None,
            };
            Some((step, cores))
        })
    }

    /// The mean cores in the time before each of these steps. Only samples `since` that time count, and they must cover half of the step.
    pub(super) fn means(
        self,
        grid: Grid,
        steps: Range<usize>,
        since: f64,
    ) -> impl Iterator<Item = StepValue> {
        let samples = &self.0[self.0.partition_point(|it| it.0 < since)..];
        let length = grid.step as f64;
        let first = steps.start.max(grid.first_from(self.begin()));
        let end = steps.end.min(grid.first_from(self.end() + length));

        (first..end).filter_map(move |step| {
            let to = grid.time(step) as f64;
            let from = to - length;
            let before = samples.partition_point(|it| it.0 <= from).saturating_sub(1);

            let mut seconds = 0.0;
            let mut used = 0.0;
            for pair in samples[before..].windows(2).take_while(|it| it[0].0 < to) {
                let pause = pair[1].0 - pair[0].0;
                if pause <= 2.0 * LOOKBACK as f64 {
                    let inside = pair[1].0.min(to) - pair[0].0.max(from);
                    seconds += inside;
                    used += (pair[1].1 - pair[0].1) * inside / pause;
                }
            }
            (seconds >= length / 2.0).then(|| (step, used / seconds))
        })
    }

    /// The mean cores between the first and the last sample in this time.
    pub(super) fn cores_between(self, from: f64, to: f64) -> Option<f64> {
        let first = self.0.partition_point(|it| it.0 < from);
        let end = self.0.partition_point(|it| it.0 <= to);
        match self.0.get(first..end)? {
            [first, .., last] => Some((last.1 - first.1) / (last.0 - first.0)),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GRID: Grid = Grid {
        start: 0,
        step: 60,
        count: 6,
    };

    #[test]
    fn a_reset_begins_a_life_and_only_the_time_after_ready_is_load() {
        let values = [0.0, 120.0, 180.0, 6.0, 36.0, 66.0];
        let series = [Series {
            points: (0..).map(|it| f64::from(it) * 60.0).zip(values).collect(),
            ..Series::default()
        }];

        let lives = &counters(&series)[""][""];
        let cores =
            |life: &Counter<'_>| Vec::from_iter(life.cores(GRID, 0..6, CpuRate::Latest, 50.0));
        assert_eq!(
            Vec::from_iter(lives.iter().map(cores)),
            [vec![(2, 1.0), (3, 1.0)], vec![(4, 0.5), (5, 0.5)]]
        );
    }

    #[test]
    fn a_mean_needs_samples_for_half_of_its_step() {
        let samples = [(10.0, 0.0), (40.0, 90.0), (80.0, 130.0), (140.0, 250.0)];
        let means = |since| Vec::from_iter(Counter(&samples).means(GRID, 0..6, since));

        assert_eq!(means(0.0), [(1, 2.2), (2, 100.0 / 60.0)]);
        assert_eq!(means(40.0), [(2, 100.0 / 60.0)]);
    }
}
