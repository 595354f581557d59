//! Reads what happened around an autoscaler. A survey with long steps shows which series exist, and when there is something to see.
//! Only the time from its first to its last finding is then read scrape by scrape, so a quiet night costs little.

mod table;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

use flyball_client::prometheus::QueryError;
use flyball_explain::report::past::PastQuestion;
use flyball_explain::report::past::scrape::{Scrape, Scrapes};
use flyball_explain::report::past::topic::{Topic, TopicSeries};

use super::query::Queries;
use super::range::{Column, Grid, unless_refused};
use super::samples::{Labels, label};
use super::scrapes::ScrapeReader;
use crate::BacktestError;
pub(super) use table::ROWS_MAX;
use table::{Row, SURVEY_STEP, Table};

/// So many surveys share a request, whose URL then stays below the 8 kB that proxies accept.
const SURVEYS_TOGETHER: usize = 4;
/// **Bound:** the times at which requests are read.
const REQUEST_STEPS_MAX: i64 = 1500;

pub(super) struct TopicReader<'r> {
    pub(super) source: &'r ScrapeReader,
    pub(super) queries: &'r Queries<'r>,
    pub(super) question: &'r PastQuestion,
}

impl TopicReader<'_> {
    /// Adds the topics to the scrapes. `done` counts the rows of the table.
    pub(super) async fn read(
        &self,
        scrapes: &mut Scrapes,
        done: &AtomicUsize,
    ) -> Result<(), BacktestError> {
        let table = Table {
            queries: self.queries,
            inventory: &self.source.inventory,
            step: ((scrapes.interval_ms + 500) / 1000).max(1),
        };
        let mut rows = table.rows(flyball_api::keda::owner(&self.question.hpa.metadata));
        if self.source.is_for_overview {
            rows.retain(|row| !matches!(row.topic, Topic::Requests | Topic::InactiveTrigger));
        }

        let time = self.question.since_ms / 1000..self.question.until_ms / 1000;
        let grid = Grid::around(&time, SURVEY_STEP);

        for rows in rows.chunks(SURVEYS_TOGETHER) {
            for (row, survey) in rows.iter().zip(self.surveys(rows, grid).await?) {
                done.fetch_add(1, Ordering::Relaxed);
                let Some(survey) = survey else {
                    scrapes.refused.push(row.topic);
                    continue;
                };

                let absent = self.absent_series(row, &survey, grid, scrapes);
                scrapes
                    .unchecked
                    .extend(absent.map(|series| (row.topic, series)));

                if let Some(time) = eventful_time(&survey, grid) {
                    match unless_refused(self.details(&table, row, time, scrapes).await)? {
                        Some(found) => scrapes.topics.extend(found),
                        None => scrapes.refused.push(row.topic),
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns the survey of each row; `None` for one that the store refuses.
    async fn surveys(
        &self,
        rows: &[Row],
        grid: Grid,
    ) -> Result<Vec<Option<Column>>, BacktestError> {
        let queries: Vec<_> = rows.iter().map(|row| row.survey.clone()).collect();
        let mut ranges = self.source.ranges(grid);

        if let Some(all) = unless_refused(ranges.together(&queries).await)? {
            return Ok(all.into_iter().map(Some).collect());
        }

        let mut surveys = Vec::new();
        for query in queries.chunks(1) {
            let one = unless_refused(ranges.together(query).await)?;
            surveys.push(one.and_then(|mut columns| columns.pop()));
        }
        Ok(surveys)
    }

    /// Returns a series that the row needs, and that has no samples at a time when it should.
    fn absent_series(
        &self,
        row: &Row,
        survey: &Column,
        grid: Grid,
        scrapes: &Scrapes,
    ) -> Option<&'static str> {
        let is_due =
            |scrape: &Scrape| row.topic.is_of_keda() || scrape.ready.unwrap_or(scrape.current) > 0;
        let between = |since: i64, until: i64| {
            let [start, end] = [since, until].map(|at| {
                let at_ms = self.question.since_ms.max(at * 1000);
                scrapes.all.partition_point(|scrape| scrape.at_ms <= at_ms)
            });
            &scrapes.all[start..end]
        };

        // The first samples of a new pod take a moment.
        let has_hole = |(index, value): (usize, &f64)| {
            let own = between(grid.time(index) - grid.step, grid.time(index));
            let due = own.iter().filter(|scrape| is_due(scrape)).count();
            value.is_nan() && due as i64 * scrapes.interval_ms > grid.step * 1000 / 2
        };
        let is_absent = if super::is_empty(survey) {
            between(grid.start, grid.time(grid.count))
                .iter()
                .any(is_due)
        } else {
            survey.iter().enumerate().any(has_hole)
        };

        let mut needed = row.needs.iter().copied().skip(1);
        let of_cluster = needed.find(|series| !self.source.inventory.has(series));
        let of_workload = row.needs.first().copied().filter(|_| is_absent);
        of_workload.or(of_cluster)
    }

    async fn details(
        &self,
        table: &Table<'_>,
        row: &Row,
        time: Range<i64>,
        scrapes: &Scrapes,
    ) -> Result<Vec<TopicSeries>, QueryError> {
        let step = match row.topic {
            Topic::Requests => table.step.max((time.end - time.start) / REQUEST_STEPS_MAX),
            _ => table.step,
        };
        let time = time.start..time.end.min(self.question.until_ms / 1000);

        // Halfway between two scrapes, a query sees exactly one, even if they are a little early or late.
        let last = scrapes.scrape_time(time.end * 1000) / 1000;
        let offset = (last + table.step / 2).rem_euclid(step);
        let mut grid = Grid::around(&(time.start - offset..time.end - offset), step);
        grid.start += offset;

        let mut found: BTreeMap<_, BTreeMap<i64, f64>> = BTreeMap::new();
        let take = |labels: &Labels, index: usize, value: f64| {
            let at_ms = scrapes.scrape_time(grid.time(index) * 1000);
            if labels.contains_key(table::RECORDED) || at_ms > self.question.until_ms {
                return;
            }

            let detail = ["reason", "condition", "resource", "metric"]
                .map(|name| label(labels, name))
                .concat();
            let [pod, container] = ["pod", "container"].map(|name| label(labels, name).to_owned());
            found
                .entry((pod, container, detail))
                .or_default()
                .insert(at_ms, value);
        };
        self.source
            .ranges(grid)
            .each(&table.with_recorded_times(&row.query), 1, take)
            .await?;

        let series = found
            .into_iter()
            .map(|((pod, container, detail), points)| TopicSeries {
                topic: row.topic,
                pod,
                container,
                detail,
                points: points.into_iter().collect(),
            });
        Ok(series.collect())
    }
}

/// Returns the time from the first to the last step of a survey that has found something.
fn eventful_time(survey: &Column, grid: Grid) -> Option<Range<i64>> {
    let first = survey.iter().position(|value| *value > 0.0)?;
    let last = survey.iter().rposition(|value| *value > 0.0)?;
    Some(grid.time(first) - grid.step..grid.time(last) + 1)
}
