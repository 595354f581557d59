//! Reads what Prometheus has recorded about one autoscaler. It chooses among the series that exist, and fills in nothing.

mod clusters;
mod copies;
pub mod events;
pub(crate) mod inventory;
pub mod jobs;
pub(crate) mod missing;
mod names;
mod place;
mod probe;
pub(crate) mod query;
pub(crate) mod range;
mod replicas;
pub mod same_cluster;
mod samples;
pub mod scrapes;
pub(crate) mod sizing;
mod topics;

use std::collections::BTreeMap;

use flyball_api::pod::admitted::{AdmittedPod, ResourceBound};
use flyball_client::prometheus::QueryError;

use crate::metric::{Aim, Metric, MetricType};
use crate::pod::Amount;
use inventory::Inventory;
use missing::remedy;
use query::{
    CPU, CREATED, CURRENT, CpuRate, DESIRED, MAX, MEMORY, MIN, Queries, READY_TIME, STATUS, TARGET,
};
use range::{Column, Grid, Ranges};

/// Seconds between two values of bounds and targets.
const SETTINGS_EVERY: i64 = 60;
/// The same for requests, throttling and new pods.
const PODS_EVERY: i64 = 300;

/// The seconds after a pod has become ready until its load is recorded: a rate needs two scrapes.
pub(crate) const NEW_POD: i64 = 60;

/// The record of one autoscaler.
#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub grid: Grid,
    pub desired: Column,
    pub current: Column,
    /// The ready pods; `current` where they are not recorded.
    pub ready: Column,
    /// `minReplicas`, `maxReplicas`, and the target of each metric of the present autoscaler.
    pub settings: Vec<Column>,
    /// The total of each metric that was asked for; for memory, that of one pod.
    pub loads: Vec<Load>,
    /// The requests and limits by container.
    pub amounts: Vec<(Amount, BTreeMap<String, Column>)>,
    /// The part of the periods that was throttled; `None` if cpu is not used or has no limit.
    pub throttled: Option<Column>,
    /// The seconds that pods took to become ready.
    pub startups: Vec<f64>,
}

/// The recorded load of a metric.
#[derive(Clone, Debug)]
pub(crate) struct Load {
    pub metric: Metric,
    pub values: Column,
}

/// Why there is no record.
#[derive(Debug)]
pub(crate) enum Unread {
    Query(QueryError),
    /// A series is missing; the text names it.
    Missing(String),
}

impl From<QueryError> for Unread {
    fn from(error: QueryError) -> Self {
        Self::Query(error)
    }
}

/// Reads for one autoscaler.
pub(crate) struct Reader<'r> {
    pub ranges: Ranges<'r>,
    pub queries: Queries<'r>,
    pub inventory: &'r Inventory,
    pub cpu_rate: CpuRate,
}

impl Reader<'_> {
    /// `present` are the metrics of the autoscaler, and `more` those of a proposal.
    pub(crate) async fn read(
        &mut self,
        present: &[Metric],
        more: &[Metric],
        template: &AdmittedPod,
    ) -> Result<Record, Unread> {
        let (mut record, _) = self.counts_with(Vec::new()).await?;
        if is_empty(&record.desired) {
            let why = format!("Prometheus has no {DESIRED} with its namespace and name");
            return Err(Unread::Missing(why));
        }

        for metric in present.iter().chain(more) {
            if !record.loads.iter().any(|it| it.metric.shares_load(metric)) {
                let load = self.load(metric).await?;
                record.loads.push(load);
            }
        }

        let bounds = [MIN, MAX].map(|series| self.queries.size(series));
        let target = |metric| self.queries.value(TARGET, metric, metric.aim.label());
        let queries: Vec<_> = bounds
            .into_iter()
            .chain(present.iter().map(target))
            .collect();
        for query in queries {
            let column = self.ranges.column(&query, SETTINGS_EVERY).await?;
            record.settings.push(column);
        }

        self.add_pods(&mut record, template).await?;
        Ok(record)
    }

    /// Returns a record with only the replica counts, and a column of the same scrapes for each of `queries`.
    async fn counts_with(
        &mut self,
        mut queries: Vec<String>,
    ) -> Result<(Record, Vec<Column>), QueryError> {
        let [desired, current] = [DESIRED, CURRENT].map(|series| self.queries.size(series));

        // Where the number of ready pods is not recorded, all replicas count as ready.
        let ready = match self.queries.ready() {
            Some(ready) => format!("{ready} or {current}"),
            None => current.clone(),
        };
        queries.extend([ready, current, desired]);

        let mut columns = self.ranges.together(&queries).await?;
        let record = Record {
            grid: self.ranges.grid,
            desired: columns.pop().unwrap_or_default(),
            current: columns.pop().unwrap_or_default(),
            ready: columns.pop().unwrap_or_default(),
            settings: Vec::new(),
            loads: Vec::new(),
            amounts: Vec::new(),
            throttled: None,
            startups: Vec::new(),
        };
        Ok((record, columns))
    }

    async fn add_pods(
        &mut self,
        record: &mut Record,
        template: &AdmittedPod,
    ) -> Result<(), QueryError> {
        let mut has_limit = template.total(ResourceBound::Limit, "cpu").is_some();
        let uses =
            |source: &MetricType| record.loads.iter().any(|one| one.metric.source == *source);
        for (which, source, part, resource) in [
            (Amount::CpuRequest, MetricType::Cpu, "requests", "cpu"),
            (Amount::CpuLimit, MetricType::Cpu, "limits", "cpu"),
            (
                Amount::MemoryRequest,
                MetricType::Memory,
                "requests",
                "memory",
            ),
        ] {
            // The cost of the pods depends on all requests.
            if uses(&source) || part == "requests" {
                let query = self.queries.amounts(part, resource);
                let columns = self.ranges.columns(&query, PODS_EVERY).await?;
                has_limit |= which == Amount::CpuLimit && !columns.is_empty();
                record.amounts.push((which, columns));
            }
        }

        if has_limit && uses(&MetricType::Cpu) {
            let query = self.queries.throttled(PODS_EVERY.max(3 * record.grid.step));
            record.throttled = Some(self.ranges.column(&query, PODS_EVERY).await?);
        }

        if self.inventory.has(CREATED) && self.inventory.has(READY_TIME) {
            let query = self.queries.startups();
            record.startups = self.ranges.firsts(&query, PODS_EVERY).await?;
        }
        Ok(())
    }

    /// The load from cAdvisor if it has one, else from the status of the autoscaler.
    async fn load(&mut self, metric: &Metric) -> Result<Load, Unread> {
        let container = &metric.container;
        let step = self.ranges.grid.step;
        let direct = match metric.source {
            MetricType::Cpu => Some((CPU, self.queries.cpu(container, step, self.cpu_rate))),
            MetricType::Memory => Some((MEMORY, self.queries.memory(container))),
            _ => None,
        };

        let mut values = match &direct {
            Some((series, query)) if self.inventory.has(series) => self.fine(query).await?,
            _ => Vec::new(),
        };
        if is_empty(&values) {
            values = self.of_status(metric).await?;
        }

        if is_empty(&values) {
            let series = direct.map_or(STATUS, |(series, _)| series);
            let advice = if self.inventory.has(series) {
                "check with `flyball explain` that the autoscaler gets this metric"
            } else {
                remedy(series)
            };
            let why = format!("Prometheus has no {series} for {}: {advice}", metric.name);
            return Err(Unread::Missing(why));
        }

        let metric = metric.clone();
        Ok(Load { metric, values })
    }

    /// The status has an average for utilization targets, too.
    async fn of_status(&mut self, metric: &Metric) -> Result<Column, QueryError> {
        let aim = match metric.aim {
            Aim::Value => Aim::Value,
            _ => Aim::Average,
        };
        let query = self.queries.value(STATUS, metric, aim.label());
        if aim == Aim::Value || metric.source == MetricType::Memory {
            return self.fine(&query).await;
        }

        // An average only fits the pods of its own scrape.
        let replicas = self
            .queries
            .replicas()
            .unwrap_or_else(|| self.queries.size(CURRENT));
        let (record, mut columns) = self.counts_with(vec![replicas, query]).await?;
        let mut values = columns.pop().unwrap_or_default();

        let pods = match metric.source {
            MetricType::Cpu => record.sampled(0),
            MetricType::Pods => record.sampled(record.grid.steps(NEW_POD)),
            _ => record.existing(&columns[0]),
        };
        let both = values.iter_mut().zip(pods);
        both.for_each(|(value, pods)| *value *= pods);
        Ok(values)
    }

    /// A value for each step.
    async fn fine(&mut self, query: &str) -> Result<Column, QueryError> {
        self.ranges.column(query, 0).await
    }
}

impl Record {
    /// The pods that an average of the status covers, if a pod only has the metric once it has been ready for so many steps.
    fn sampled(&self, steps: usize) -> Column {
        let pods = |step: usize| {
            let ready = self.ready[step.saturating_sub(steps)..=step].iter();
            // `min` ignores NaN.
            ready.copied().fold(self.current[step], f64::min)
        };
        (0..self.ready.len()).map(pods).collect()
    }

    /// The pods by which the controller has divided an External or Object metric: the target's `status.replicas` at the sync, which
    /// includes the surge of a rollout. `replicas` were scraped after that sync, so they may already have followed its decision.
    fn existing(&self, replicas: &[f64]) -> Column {
        let steps = self.current.iter().zip(&self.desired).zip(replicas);
        let pods = |((current, desired), replicas): ((&f64, &f64), &f64)| {
            let expected = replicas
                .max(current.min(*desired))
                .min(current.max(*desired));
            let surge = replicas - expected;
            current + if surge.is_nan() { 0.0 } else { surge }
        };
        steps.map(pods).collect()
    }
}

/// Whether a column has no value.
pub(crate) fn is_empty(column: &[f64]) -> bool {
    column.iter().all(|value| value.is_nan())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(current: &[f64], desired: &[f64], ready: &[f64]) -> Record {
        Record {
            grid: Grid {
                start: 0,
                step: 30,
                count: current.len(),
            },
            desired: desired.into(),
            current: current.into(),
            ready: ready.into(),
            settings: Vec::new(),
            loads: Vec::new(),
            amounts: Vec::new(),
            throttled: None,
            startups: Vec::new(),
        }
    }

    #[test]
    fn the_average_of_an_external_metric_covers_the_surge_but_not_a_later_scale_up() {
        let record = record(&[4., 4., 8., 8., 8.], &[4., 8., 8., 6., 8.], &[]);
        let replicas = [5., 8., 7., 6., f64::NAN];
        assert_eq!(record.existing(&replicas), vec![5., 4., 7., 8., 8.]);
    }

    #[test]
    fn the_average_of_a_pods_metric_does_not_cover_pods_that_have_just_become_ready() {
        let record = record(&[2., 4., 4., 4., 3.], &[], &[2., 4., 4., 4., 4.]);
        assert_eq!(record.sampled(2), vec![2., 2., 2., 4., 3.]);
    }
}
