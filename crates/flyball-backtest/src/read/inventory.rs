//! Finds out which series Prometheus has, and how often it scrapes them, before any range is read.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use flyball_api::internal::CommandLine;
use flyball_api::words::harmless;
use flyball_controller::promql::{Prometheus, Series};
use serde::Serialize;

use super::query::{
    self, CPU, CREATED, CURRENT, DESIRED, MAX, MEMORY, MIN, POD_READY, READY, READY_TIME, REQUESTS,
    STATUS, TARGET,
};
use super::range::{Grid, Ranges};
use crate::metric::{Metric, MetricKind};
use crate::{BacktestError, Subject};

/// The usual times between two scrapes, in seconds. Shorter ones show nothing that an autoscaler would see.
const INTERVALS: [i64; 7] = [15, 20, 30, 45, 60, 120, 300];
/// The seconds in which samples are counted.
const COUNTED: i64 = 600;

/// The seconds between two times at which the end of the record is looked for. Prometheus looks back as far.
const LOOKBACK: i64 = 300;

/// The labels by which a series differs from its copy of another scrape, or of another replica of Prometheus.
const OF_COPIES: [&str; 9] = [
    "instance",
    "job",
    "pod",
    "container",
    "service",
    "endpoint",
    "node",
    "uid",
    "replica",
];

const NO_STARTUP: &str = "start-up times are those of the present pods, or follow from the probes";

/// The series that a backtest can do without, and what it does then.
const OPTIONAL: [(&str, &str); 11] = [
    (MIN, "minReplicas is assumed unchanged"),
    (MAX, "maxReplicas is assumed unchanged"),
    (TARGET, "targets are assumed unchanged"),
    (STATUS, "only cpu and memory can be replayed"),
    (CPU, "cpu is taken from the status of autoscalers"),
    (MEMORY, "memory is taken from the status of autoscalers"),
    (POD_READY, "the CPU usage of starting pods counts as load"),
    (REQUESTS, "requests are those of the manifests"),
    (READY, "available pods count as ready"),
    (CREATED, NO_STARTUP),
    (READY_TIME, NO_STARTUP),
];

/// A series that Prometheus does not have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Missing {
    /// Its name.
    pub series: &'static str,
    /// What follows for the backtest.
    pub effect: &'static str,
    /// How to get it.
    pub remedy: &'static str,
}

/// What Prometheus has.
#[derive(Clone, Debug)]
pub(crate) struct Inventory {
    /// The seconds between two samples of the load.
    pub step: i64,
    pub missing: Vec<Missing>,
    /// Other labels with which an autoscaler is recorded several times. They may tell clusters apart.
    pub doubled_by: Vec<String>,
}

struct Probe<'p> {
    client: &'p Prometheus,
    /// The matchers to try, the cheapest first.
    places: [String; 2],
    at: i64,
}

impl Inventory {
    /// Looks at the last time with a record in the `length` seconds until `until`, which is in Unix seconds.
    pub(crate) async fn take(
        client: &Prometheus,
        labels: &[(String, String)],
        subjects: &[Subject],
        length: i64,
        until: i64,
    ) -> Result<Self, BacktestError> {
        let namespace = subjects.first().map(Subject::namespace);
        let probe =
            Probe::at_last_sample(client, labels, namespace, &(until - length..until)).await?;
        let doubled_by = probe.check_cluster(labels).await?;

        let mut missing = Vec::new();
        for (series, effect) in OPTIONAL {
            if probe.ask(series, "count(", ")").await?.is_empty() {
                let remedy = remedy(series);
                missing.push(Missing {
                    series,
                    effect,
                    remedy,
                });
            }
        }

        let step = probe.interval(DESIRED).await?;
        let step = step.max(probe.interval(CPU).await?);
        let mut inventory = Self {
            step,
            missing,
            doubled_by,
        };
        inventory.forget_unneeded(subjects);
        Ok(inventory)
    }

    pub(crate) fn has(&self, series: &str) -> bool {
        self.missing.iter().all(|one| one.series != series)
    }

    fn forget_unneeded(&mut self, subjects: &[Subject]) {
        let proposals = subjects.iter().filter_map(|one| one.proposal.as_deref());
        let all = subjects.iter().chain(proposals);
        let metrics: Vec<_> = all
            .flat_map(|one| Metric::all(&one.hpa))
            .flatten()
            .collect();
        let uses = |source| metrics.iter().any(|metric| metric.source == source);
        let cpu = uses(MetricKind::Cpu);
        let memory = uses(MetricKind::Memory);
        let lacks_cpu = cpu && !self.has(CPU);
        let needs_status = lacks_cpu
            || memory && !self.has(MEMORY)
            || metrics.iter().any(|metric| !metric.is_resource());
        self.missing.retain(|one| match one.series {
            CPU => cpu,
            POD_READY => cpu && !lacks_cpu,
            MEMORY => memory,
            REQUESTS => cpu || memory,
            STATUS => needs_status,
            READY => lacks_cpu || uses(MetricKind::Pods),
            _ => true,
        });
    }
}

/// Fails unless Prometheus has the autoscalers of one cluster in this time. Returns [`Inventory::doubled_by`].
pub(crate) async fn check_place(
    client: &Prometheus,
    labels: &[(String, String)],
    namespace: &str,
    time: &Range<i64>,
) -> Result<Vec<String>, BacktestError> {
    let probe = Probe::at_last_sample(client, labels, Some(namespace), time).await?;
    probe.check_cluster(labels).await
}

impl<'p> Probe<'p> {
    /// Returns a probe for the last time with a record, or for the end of `time` if there is none.
    async fn at_last_sample(
        client: &'p Prometheus,
        labels: &[(String, String)],
        namespace: Option<&str>,
        time: &Range<i64>,
    ) -> Result<Self, BacktestError> {
        let mut probe = Self {
            client,
            places: [namespace, None].map(|namespace| query::place(labels, namespace)),
            at: time.end,
        };

        if let Some(at) = probe.last_sample(time.end - time.start).await? {
            probe.at = at.min(time.end);
        }
        Ok(probe)
    }

    /// The first answer that is not empty, to a query that has the series between two texts.
    async fn ask(
        &self,
        series: &str,
        before: &str,
        after: &str,
    ) -> Result<Vec<Series>, BacktestError> {
        for place in &self.places {
            let query = format!("{before}{series}{{{place}}}{after}");
            let found = self.client.instant(&query, Some(self.at)).await?;
            if !found.is_empty() {
                return Ok(found);
            }
        }
        Ok(Vec::new())
    }

    /// The time of the last recorded replica count in the `length` seconds before the probe's time.
    async fn last_sample(&self, length: i64) -> Result<Option<i64>, BacktestError> {
        let found = self.ask(DESIRED, "max(timestamp(", "))").await?;
        let mut last = found
            .first()
            .and_then(|it| it.points.first())
            .map(|(_, at)| *at);
        if last.is_none() {
            let steps = length / LOOKBACK + 1;
            let grid = Grid {
                start: self.at - steps * LOOKBACK,
                step: LOOKBACK,
                count: steps as usize,
            };
            let query = format!("max(timestamp({DESIRED}{{{}}}))", self.places[1]);
            let times = Ranges::new(self.client, grid).column(&query, 0).await?;
            last = times.into_iter().rfind(|at| !at.is_nan());
        }
        Ok(last.map(|at| at.ceil() as i64))
    }

    /// Fails unless the replicas of autoscalers are recorded, for one cluster and under their own namespaces. Returns the labels
    /// that may still tell clusters apart.
    async fn check_cluster(
        &self,
        labels: &[(String, String)],
    ) -> Result<Vec<String>, BacktestError> {
        let mut found = Vec::new();
        for series in [DESIRED, CURRENT] {
            found = self.ask(series, "", "").await?;
            if found.is_empty() {
                let place = harmless(&query::place(labels, None));
                let at = flyball_api::time::print(self.at * 1000);
                return Err(BacktestError::Series(format!(
                    "Prometheus has no {series}{{{place}}} up to {at}, so the past replica counts are unknown: {}",
                    remedy(series)
                )));
            }

            if found
                .iter()
                .any(|it| it.labels.contains_key("exported_namespace"))
            {
                return Err(BacktestError::Series(format!(
                    "{series} has the namespace of kube-state-metrics, and its own in exported_namespace: set honor_labels for that scrape"
                )));
            }
        }

        let mut several = varying(&found).into_iter();
        match several.find(|(label, _)| label.to_lowercase().contains("cluster")) {
            None => Ok(doubling_labels(&found)),
            Some((label, clusters)) if label == "cluster" => Err(BacktestError::Clusters(clusters)),
            Some((label, clusters)) => Err(BacktestError::Series(format!(
                "Prometheus has series of several clusters ({}): choose one with {}",
                clusters.join(", "),
                CommandLine::new("--cluster-label").arg(format!("{label}=NAME"))
            ))),
        }
    }

    /// The seconds between two scrapes of a series. Those of young pods have fewer samples, so a high quantile is taken.
    async fn interval(&self, series: &str) -> Result<i64, BacktestError> {
        let window = format!("[{COUNTED}s]))");
        let found = self.ask(series, "quantile(0.9, count_over_time(", &window);
        let found = found.await?;
        let count = found.first().and_then(|one| one.points.first());
        let seconds = count.map_or(0, |(_, count)| (COUNTED as f64 / count) as i64);
        let nearest = INTERVALS
            .into_iter()
            .min_by_key(|one| one.abs_diff(seconds));
        Ok(nearest.unwrap_or(INTERVALS[0]))
    }
}

/// The labels that have more than one value among these series, with their values.
fn varying<'s>(all: impl IntoIterator<Item = &'s Series>) -> Vec<(String, Vec<String>)> {
    let mut values: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (label, value) in all.into_iter().flat_map(|it| &it.labels) {
        values
            .entry(harmless(label))
            .or_default()
            .insert(harmless(value));
    }
    let several = values.into_iter().filter(|(_, values)| values.len() > 1);
    several
        .map(|(label, values)| (label, values.into_iter().collect()))
        .collect()
}

/// The labels in which the series of one autoscaler differ, apart from those of copies.
fn doubling_labels(all: &[Series]) -> Vec<String> {
    let mut by_autoscaler: BTreeMap<_, Vec<&Series>> = BTreeMap::new();
    for series in all {
        let key = ["namespace", "horizontalpodautoscaler"].map(|it| series.labels.get(it));
        by_autoscaler.entry(key).or_default().push(series);
    }
    let labels = by_autoscaler
        .into_values()
        .flat_map(varying)
        .map(|(label, _)| label);
    let is_of_copies = |label: &String| label.split('_').any(|part| OF_COPIES.contains(&part));
    let labels: BTreeSet<_> = labels.filter(|label| !is_of_copies(label)).collect();
    labels.into_iter().collect()
}

/// How to get a series.
pub(crate) fn remedy(series: &str) -> &'static str {
    match series {
        READY_TIME => "run kube-state-metrics 2.8 or later, and keep the series in its scrape",
        STATUS => "run kube-state-metrics 2.6 or later, and keep the series in its scrape",
        _ if series.starts_with("kube_") => {
            "scrape kube-state-metrics, and keep the series in that scrape"
        }
        _ => "scrape /metrics/cadvisor of the kubelets, and keep the series in that scrape",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_labels_that_double_one_autoscaler_and_are_not_of_a_copy_may_name_clusters() {
        let names = [
            "horizontalpodautoscaler",
            "team",
            "env",
            "prometheus_replica",
        ];
        let all = [
            ["web", "shop", "prod", "0"],
            ["web", "shop", "test", "1"],
            ["api", "pay", "prod", "0"],
        ];
        let all = all.map(|values| {
            let mut series = Series::default();
            let labels = names.into_iter().zip(values);
            series
                .labels
                .extend(labels.map(|(name, value)| (name.to_owned(), value.to_owned())));
            series
        });
        assert_eq!(doubling_labels(&all), ["env"]);
    }
}
