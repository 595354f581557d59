//! Reads what Prometheus has recorded about one workload. It chooses among the series that exist, and fills in nothing.
//!
//! `samples.rs` sends each request, for a selector of `query.rs`. The other files do the arithmetic for one subject each.

mod amounts;
mod clusters;
mod copies;
mod counters;
mod counts;
mod cpu;
pub mod events;
pub(crate) mod inventory;
pub mod jobs;
mod memory;
pub(crate) mod missing;
mod names;
mod need;
mod place;
mod pods;
mod probe;
pub(crate) mod query;
pub(crate) mod range;
mod replicas;
pub mod same_cluster;
mod samples;
pub mod scrapes;
mod sizing;
mod starts;
mod steps;
mod topics;
pub(crate) mod troubles;

use std::collections::BTreeSet;
use std::ops::Range;

use flyball_advice::case::record::cpu_use::STEP_SECONDS;
use flyball_advice::case::record::memory::RECORD_HOURS;
use flyball_api::pod::admitted::{AdmittedPod, ResourceBound};
use flyball_client::prometheus::{Prometheus, QueryError};

use crate::metric::{Metric, MetricType};
use crate::pod::Amount;
use crate::subject::Subject;
use amounts::Amounts;
use cpu::CpuUsage;
use inventory::Inventory;
use missing::remedy;
use need::{FIVE_MINUTES, HOUR, Need};
use pods::Pods;
use query::{CPU, CpuRate, DESIRED, MEMORY, Queries, STATUS};
use range::{Column, Grid};
use samples::SampleReader;

const DAY: i64 = 86_400;
/// The times at which a run is compared with an interrupted one.
const FINGERPRINT_TIMES: usize = 4;

/// The seconds after a pod has become ready until its load is recorded: a rate needs two scrapes.
pub(crate) const NEW_POD: i64 = 60;

/// The record of one workload during the replay.
#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub grid: Grid,
    /// Without an autoscaler, both are the replicas that the workload should have had.
    pub desired: Column,
    pub current: Column,
    /// The ready pods; `current` where they are not recorded.
    pub ready: Column,
    /// `minReplicas`, `maxReplicas`, and the target of each metric of the present autoscaler.
    pub settings: Vec<Column>,
    /// The total of each metric that was asked for; for memory, that of one pod.
    pub loads: Vec<Load>,
    /// The requests and limits by container.
    pub amounts: Amounts,
    /// For each five minutes, the part of the periods that was throttled; `None` if cpu is not used or has no limit.
    pub throttled: Option<Column>,
    /// The seconds that pods took to become ready.
    pub startups: Vec<f64>,
}

/// The recorded load of a metric.
#[derive(Clone, Debug)]
pub(crate) struct Load {
    pub metric: Metric,
    pub values: Column,
    /// The same with [`CpuRate::Smoothed`], if it is from the counters of cAdvisor.
    pub smoothed: Option<Column>,
}

/// What was read for the replay, and what the sizes need again.
pub(crate) struct Usage {
    pods: Pods,
    /// A load that is not CPU can do without it.
    cpu: Result<CpuUsage, QueryError>,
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

/// Reads for one workload.
pub(crate) struct Reader<'r> {
    samples: SampleReader<'r>,
    subject: &'r Subject,
    queries: Queries<'r>,
    inventory: &'r Inventory,
    /// The steps of the replay.
    grid: Grid,
    /// The names of its native sidecars, once the replay is read. kube-state-metrics has their series among those of init containers.
    sidecars: BTreeSet<String>,
}

impl<'r> Reader<'r> {
    pub(crate) const fn new(
        client: &'r Prometheus,
        inventory: &'r Inventory,
        grid: Grid,
        subject: &'r Subject,
    ) -> Self {
        Self {
            samples: SampleReader::new(client, inventory.replicas),
            subject,
            queries: Queries::new(subject, &inventory.place),
            inventory,
            grid,
            sidecars: BTreeSet::new(),
        }
    }

    /// `present` are the metrics of the autoscaler, and `more` those of a proposal.
    pub(crate) async fn read(
        &mut self,
        present: &[Metric],
        more: &[Metric],
        template: &AdmittedPod,
    ) -> Result<(Record, Usage), Unread> {
        let mut counts = self.counts().await?;
        if self.subject.has_autoscaler() && is_empty(&counts.desired) {
            let why = format!("Prometheus has no {DESIRED} with its namespace and name");
            return Err(Unread::Missing(why));
        }

        let metrics = || present.iter().chain(more);
        let uses_cpu = metrics().any(|it| it.source == MetricType::Cpu);
        let pods = self.pods(self.replayed(), self.two_weeks().start).await?;
        let cpu = match self.cpu(&pods).await {
            Err(error) if uses_cpu && self.inventory.has(CPU) => return Err(error.into()),
            cpu => cpu,
        };
        let no_usage = CpuUsage::default();
        let usage = cpu.as_ref().unwrap_or(&no_usage);

        if is_empty(&counts.desired) {
            counts.desired = usage.pods(self.grid);
            counts.current.clone_from(&counts.desired);
            counts.ready = steps::or_else(counts.ready, &counts.desired);
        }

        let mut loads: Vec<Load> = Vec::new();
        for metric in metrics() {
            if !loads.iter().any(|it| it.metric.shares_load(metric)) {
                loads.push(self.load(metric, usage).await?);
            }
        }

        self.sidecars = self.native_sidecars().await?;
        let mut amounts = self.amounts(&pods, usage).await?;
        let mut throttled = None;
        if !uses_cpu {
            amounts.remove(&Amount::CpuLimit);
        } else if amounts.contains_key(&Amount::CpuLimit)
            || template.total(ResourceBound::Limit, "cpu").is_some()
        {
            throttled = Some(self.throttled().await?);
        }

        let record = Record {
            grid: self.grid,
            desired: counts.desired,
            current: counts.current,
            ready: counts.ready,
            settings: self.settings(present).await?,
            loads,
            amounts,
            throttled,
            startups: pods.startups(),
        };
        Ok((record, Usage { pods, cpu }))
    }

    /// The load from cAdvisor if it has one, else from the status of the autoscaler.
    async fn load(&mut self, metric: &Metric, cpu: &CpuUsage) -> Result<Load, Unread> {
        let container = &metric.container;
        let (series, mut values) = match metric.source {
            MetricType::Cpu => (CPU, cpu.load(container, CpuRate::Latest)),
            MetricType::Memory if self.inventory.has(MEMORY) => {
                (MEMORY, self.memory_load(container).await?)
            }
            MetricType::Memory => (MEMORY, Column::new()),
            _ => (STATUS, Column::new()),
        };

        let has_counters = series == CPU && !is_empty(&values);
        if is_empty(&values) && self.subject.has_autoscaler() {
            values = self.load_of_status(metric).await?;
        }

        if is_empty(&values) {
            let advice = if !self.inventory.has(series) {
                remedy(series)
            } else if self.subject.has_autoscaler() {
                "check with `flyball explain` that the autoscaler gets this metric"
            } else {
                "check that the workload had ready pods in this time, with the names that Kubernetes gives them"
            };
            let why = format!("Prometheus has no {series} for {}: {advice}", metric.name);
            return Err(Unread::Missing(why));
        }

        Ok(Load {
            metric: metric.clone(),
            values,
            smoothed: has_counters.then(|| cpu.load(container, CpuRate::Smoothed)),
        })
    }

    /// A few values that hardly ever are the same in two clusters. They leave out the end, where late samples can still arrive.
    pub(crate) async fn fingerprint(&mut self) -> Result<String, QueryError> {
        let selectors = [
            self.queries.wanted(),
            Some(self.queries.of_containers(CPU, "")),
        ];
        let need = Need::Highest(FIVE_MINUTES);

        let mut values = Vec::new();
        for index in 0..FINGERPRINT_TIMES {
            let at = self.grid.time(self.grid.count * index / FINGERPRINT_TIMES);
            let end = at - at % FIVE_MINUTES;
            for selector in selectors.iter().flatten() {
                let series = self.samples.read(selector, end - 1..end, need).await?;
                let points = series.iter().flat_map(|it| &it.points);
                values.push(points.map(|it| it.1).reduce(f64::max));
            }
        }
        Ok(format!("{values:?}"))
    }

    /// The time of the replay, from the last multiple of five minutes before it.
    const fn replayed(&self) -> Range<i64> {
        let before = self.grid.start - 1;
        before - before.rem_euclid(FIVE_MINUTES)..self.grid.end()
    }

    /// The two weeks that end with the replay. They begin at a full hour, so that a run a minute later gives the same sizes.
    const fn two_weeks(&self) -> Range<i64> {
        self.hours().start - HOUR..self.grid.end()
    }

    /// The end of each of their hours.
    const fn hours(&self) -> Grid {
        let last = (self.grid.end() + HOUR - 1) / HOUR;
        Grid {
            start: (last + 1 - RECORD_HOURS as i64) * HOUR,
            step: HOUR,
            count: RECORD_HOURS,
        }
    }

    /// The end of each of their whole five minutes.
    const fn weeks(&self) -> Grid {
        let time = self.two_weeks();
        Grid {
            start: time.start + STEP_SECONDS,
            step: STEP_SECONDS,
            count: ((time.end - time.start) / STEP_SECONDS) as usize,
        }
    }
}

/// A time in parts of a day.
fn days(time: Range<i64>) -> impl Iterator<Item = Range<i64>> {
    let end = time.end;
    time.step_by(DAY as usize)
        .map(move |start| start..end.min(start + DAY))
}

/// Whether a column has no value.
pub(crate) fn is_empty(column: &[f64]) -> bool {
    column.iter().all(|value| value.is_nan())
}
