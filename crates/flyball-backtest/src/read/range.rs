//! The steps of a time, and a reader of PromQL for them: for the inventory, and for a timeline's surveys. It reads in parts that get smaller
//! when the server refuses them, and sends one request at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use flyball_client::prometheus::{Prometheus, QueryError, Series};

use super::replicas::Replicas;
use super::samples::Labels;
use super::steps::{StepValue, highest_of_copies};
use crate::BacktestError;

/// **Bound:** the steps of one request. Servers refuse more than 11,000.
const STEPS_MAX: usize = 10_100;
/// **Bound:** the seconds of one request. Azure refuses more than 32 days.
const SECONDS_MAX: i64 = 31 * 86_400;
/// The same for steps of less than a minute, which Azure refuses from 48 hours on.
const FINE_SECONDS_MAX: i64 = 47 * 3600;
/// A request with so few steps is not made smaller, unless it covers more than an hour.
const STEPS_MIN: usize = 10;

/// The times of a backtest: `count` steps from `start`, in Unix seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Grid {
    pub start: i64,
    pub step: i64,
    pub count: usize,
}

/// A value for each step; NaN where there is none.
pub(crate) type Column = Vec<f64>;

impl Grid {
    /// The multiples of `step` that enclose this time.
    pub(crate) fn around(time: &Range<i64>, step: i64) -> Self {
        let first = time.start.div_euclid(step);
        let last = (time.end + step - 1).div_euclid(step);
        Self {
            start: first * step,
            step,
            count: (last - first + 1).max(0) as usize,
        }
    }

    /// The step nearest to a time. A query frontend may move the times to multiples of the step.
    fn index(self, at: f64) -> usize {
        ((at - self.start as f64) / self.step as f64).round() as usize
    }

    /// The steps at which an answer has any value.
    fn covered(self, answer: &[Series]) -> BTreeSet<usize> {
        let points = answer.iter().flat_map(|series| &series.points);
        points.map(|(at, _)| self.index(*at)).collect()
    }

    /// The time of a step.
    pub(crate) const fn time(self, index: usize) -> i64 {
        self.start + self.step * index as i64
    }

    /// The time after its last step.
    pub(crate) const fn end(self) -> i64 {
        self.time(self.count)
    }

    pub(super) fn empty_column(self) -> Column {
        vec![f64::NAN; self.count]
    }

    /// The first step at or after a time; `count` if there is none.
    pub(super) fn first_from(self, at: f64) -> usize {
        let steps = (at - self.start as f64) / self.step as f64;
        (steps.ceil() as usize).min(self.count)
    }

    /// The steps after the start of a time, and up to its end.
    pub(super) fn within(self, time: &Range<i64>) -> Range<usize> {
        self.first_from((time.start + 1) as f64)..self.first_from((time.end + 1) as f64)
    }

    /// For each step that has one, the highest point of these series in the time that ends with it.
    pub(super) fn highest<'s>(
        self,
        series: impl IntoIterator<Item = &'s Series>,
    ) -> Vec<StepValue> {
        highest_of_copies(self.at_steps(series))
    }

    /// The same with the lowest.
    pub(super) fn lowest<'s>(self, series: impl IntoIterator<Item = &'s Series>) -> Vec<StepValue> {
        let negated = |(step, value): StepValue| (step, -value);
        let highest = highest_of_copies(self.at_steps(series).map(negated));
        highest.into_iter().map(negated).collect()
    }

    fn at_steps<'s>(
        self,
        series: impl IntoIterator<Item = &'s Series>,
    ) -> impl Iterator<Item = StepValue> {
        let points = series.into_iter().flat_map(|it| &it.points);
        let values = points.map(move |(at, value)| (self.first_from(*at), *value));
        values.filter(move |(step, _)| *step < self.count)
    }

    /// The number of steps in this time, at least one.
    pub(crate) fn steps(self, seconds: i64) -> usize {
        (seconds / self.step).max(1) as usize
    }
}

/// Evaluates queries at the steps of a grid.
pub(crate) struct Ranges<'c> {
    client: &'c Prometheus,
    replicas: Replicas,
    pub grid: Grid,
    /// The steps of the grid that a request may cover. What a query needs depends on its time, even if it has few steps.
    span: usize,
}

impl<'c> Ranges<'c> {
    pub(crate) const fn new(client: &'c Prometheus, replicas: Replicas, grid: Grid) -> Self {
        let span = grid.count;
        Self {
            client,
            replicas,
            grid,
            span,
        }
    }

    /// The only series of a query, evaluated about every `seconds`. A value holds until the next evaluation.
    pub(crate) async fn column(&mut self, query: &str, seconds: i64) -> Result<Column, QueryError> {
        let found = self.columns(query, seconds).await?.pop_first();
        Ok(found.map_or_else(|| vec![f64::NAN; self.grid.count], |(_, column)| column))
    }

    /// The only series of each query, for each step. They come in one answer, so they are of the same scrapes.
    pub(crate) async fn together(&mut self, queries: &[String]) -> Result<Vec<Column>, QueryError> {
        let numbered = queries
            .iter()
            .enumerate()
            .map(|(index, query)| format!(r#"label_replace({query},"query","{index}","","")"#));
        let query = numbered.collect::<Vec<_>>().join(" or ");

        let mut found = self.columns(&query, 0).await?;
        let columns = (0..queries.len()).map(|index| found.remove(&index.to_string()));
        let empty = || vec![f64::NAN; self.grid.count];
        Ok(columns.map(|column| column.unwrap_or_else(empty)).collect())
    }

    /// Like [`Self::column`], for a query with one label; the columns by its values.
    async fn columns(
        &mut self,
        query: &str,
        seconds: i64,
    ) -> Result<BTreeMap<String, Column>, QueryError> {
        let count = self.grid.count;
        let stride = self.grid.steps(seconds);
        let mut columns: BTreeMap<String, Column> = BTreeMap::new();
        let take = |labels: &Labels, index: usize, value| {
            let column = columns.entry(only_label(labels));
            let column = column.or_insert_with(|| vec![f64::NAN; count]);
            column[index..count.min(index + stride)].fill(value);
        };
        self.each(query, stride, take).await?;
        Ok(columns)
    }

    /// Calls `take` with labels, step and value of each usable point. The points that only a second replica has come later.
    pub(super) async fn each(
        &mut self,
        query: &str,
        stride: usize,
        mut take: impl FnMut(&Labels, usize, f64),
    ) -> Result<(), QueryError> {
        let grid = self.grid;
        let mut first = 0;
        while first < grid.count {
            let left = (grid.count - first).div_ceil(stride);
            let every = grid.step * stride as i64;
            let steps = self.span.div_ceil(stride).min(steps_max(every)).min(left);
            let start = grid.time(first);
            let end = grid.time(first + (steps - 1) * stride);

            let send = || self.client.range(query, start, end, every);
            let is_whole = |answer: &[Series]| grid.covered(answer).len() >= steps;
            let answers = match self.replicas.ask(send, is_whole).await {
                Err(QueryError::TooLarge(_) | QueryError::TimedOut(_))
                    if steps > 1 && (steps * stride > STEPS_MIN || end - start > 3600) =>
                {
                    self.span = steps / 2 * stride;
                    continue;
                }
                answers => answers?,
            };

            for (position, answer) in answers.iter().enumerate() {
                let earlier = answers[..position].iter();
                let taken: BTreeSet<_> = earlier.flat_map(|one| grid.covered(one)).collect();

                for series in answer {
                    for &(at, value) in &series.points {
                        let index = grid.index(at);
                        let is_usable = index < grid.count && value.is_finite() && value >= 0.0;
                        if is_usable && !taken.contains(&index) {
                            take(&series.labels, index, value);
                        }
                    }
                }
            }

            first += steps * stride;
        }
        Ok(())
    }
}

/// The most steps of so many seconds that each store accepts in one request.
fn steps_max(every: i64) -> usize {
    let seconds = if every < 60 {
        FINE_SECONDS_MAX
    } else {
        SECONDS_MAX
    };
    ((seconds / every) as usize).clamp(1, STEPS_MAX)
}

/// `None` if the store has refused this one query, as Grafana Cloud does for a series that it has aggregated. Others may still work.
pub(super) fn unless_refused<T>(
    result: Result<T, impl Into<BacktestError>>,
) -> Result<Option<T>, BacktestError> {
    match result.map_err(Into::into) {
        Err(BacktestError::Query(error)) if is_refusal(&error) => Ok(None),
        result => result.map(Some),
    }
}

pub(super) fn is_refusal(error: &QueryError) -> bool {
    match error {
        QueryError::Invalid(_) => true,
        QueryError::Failed(why) => !is_outage(why),
        _ => false,
    }
}

/// Whether the store or its gateway is broken. Their own error pages are quoted after the status code.
fn is_outage(why: &str) -> bool {
    let code = why.split(' ').next().and_then(|it| it.parse::<u16>().ok());
    code.is_some_and(|code| (500..600).contains(&code))
}

fn only_label(labels: &Labels) -> String {
    labels.values().next().cloned().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_request_breaks_a_limit_of_azure_or_of_prometheus() {
        for every in 1..=100_000 {
            let steps = steps_max(every);
            let hours = steps as i64 * every / 3600;

            assert!(steps <= 11_000 && hours < 32 * 24, "{every}");
            assert!(every >= 60 || hours < 48, "{every}");
        }
    }
}
