//! Puts samples on the steps of a grid, and makes one value of a series' copies. A series is often recorded twice: by two replicas of
//! kube-state-metrics or Prometheus, or by two jobs.

use std::ops::Range;

use flyball_client::prometheus::Series;

use super::need::Point;
use super::range::{Column, Grid};
use super::samples::SECOND_REPLICA;

/// A sample holds for at most so many seconds, as in Prometheus.
pub(super) const LOOKBACK: i64 = 300;

/// The index of a step, and its value.
pub(super) type StepValue = (usize, f64);

/// The value that a series has at each of these steps. A sample holds until the next one. Before a gap and at the end, it only holds until the
/// next scrape is overdue, which is when Prometheus would mark the series as stale.
pub(super) fn held(
    samples: &[Point],
    grid: Grid,
    steps: Range<usize>,
) -> impl Iterator<Item = StepValue> {
    let lookback = LOOKBACK as f64;

    samples.iter().enumerate().flat_map(move |(index, sample)| {
        let (at, value) = *sample;
        let end = match (samples.get(index + 1), index.checked_sub(1)) {
            (Some((next, _)), _) if next - at <= lookback => *next,
            (_, Some(before)) => at + lookback.min(1.5 * (at - samples[before].0)),
            _ => at + lookback,
        };

        let own = grid.first_from(at).max(steps.start)..grid.first_from(end).min(steps.end);
        own.map(move |step| (step, value))
    })
}

/// The highest value of some copies at each step. A second replica of Prometheus only fills the holes of the first, so that the columns of
/// one read are of the same scrapes.
pub(super) fn column<'s>(copies: impl IntoIterator<Item = &'s Series>, grid: Grid) -> Column {
    let mut columns = [grid.empty_column(), grid.empty_column()];
    for series in copies {
        let column = &mut columns[usize::from(series.labels.contains_key(SECOND_REPLICA))];
        for (step, value) in held(&series.points, grid, 0..grid.count) {
            if value >= 0.0 {
                raise(&mut column[step], value);
            }
        }
    }

    let [first, second] = columns;
    or_else(first, &second)
}

/// Fills the holes of a column from another one.
pub(super) fn or_else(mut column: Column, other: &[f64]) -> Column {
    for (value, other) in column.iter_mut().zip(other) {
        if value.is_nan() {
            *value = *other;
        }
    }
    column
}

/// For each step that any copy has, the highest value.
pub(super) fn highest_of_copies(values: impl Iterator<Item = StepValue>) -> Vec<StepValue> {
    merged(values, |same| {
        same.iter().map(|it| it.1).fold(f64::NAN, f64::max)
    })
}

/// The same with the mean. The highest of two noisy copies would be too high.
pub(super) fn mean_of_copies(values: impl Iterator<Item = StepValue>) -> Vec<StepValue> {
    merged(values, |same| {
        same.iter().map(|it| it.1).sum::<f64>() / same.len() as f64
    })
}

fn merged(
    values: impl Iterator<Item = StepValue>,
    merge: impl Fn(&[StepValue]) -> f64,
) -> Vec<StepValue> {
    let mut values: Vec<_> = values.collect();
    if values.is_sorted_by(|one, next| one.0 < next.0) {
        return values;
    }

    values.sort_by_key(|(step, _)| *step);
    let steps = values.chunk_by(|one, next| one.0 == next.0);
    steps.map(|same| (same[0].0, merge(same))).collect()
}

/// NaN is lower than any value.
pub(super) const fn raise(highest: &mut f64, value: f64) {
    *highest = highest.max(value);
}

/// Adds to a sum, which is NaN until then.
pub(super) const fn add(sum: &mut f64, value: f64) {
    *sum = if sum.is_nan() { value } else { *sum + value };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sample_holds_until_the_next_one_or_until_that_is_overdue() {
        let grid = Grid {
            start: 0,
            step: 60,
            count: 14,
        };
        let series = Series {
            points: vec![(10.0, 1.0), (190.0, 2.0), (250.0, 3.0), (720.0, 4.0)],
            ..Series::default()
        };

        assert_eq!(
            format!("{:?}", column([&series], grid)),
            "[NaN, 1.0, 1.0, 1.0, 2.0, 3.0, NaN, NaN, NaN, NaN, NaN, NaN, 4.0, 4.0]"
        );
    }
}
