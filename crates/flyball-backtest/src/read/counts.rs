//! Reads the replica counts of a workload, and the settings and the status of its autoscaler.

use std::ops::Range;

use flyball_client::prometheus::{QueryError, Series};

use super::need::{FIVE_MINUTES, Need};
use super::query::{CONDITION, CURRENT, DESIRED, MAX, MIN, Queries, READY, STATUS, TARGET};
use super::range::{Column, is_refusal};
use super::samples::{SampleReader, label};
use super::steps::{LOOKBACK, column, or_else};
use super::{NEW_POD, Reader};
use crate::metric::{Aim, Metric, MetricType};

/// The replicas at each step of the replay.
pub(super) struct Counts {
    pub desired: Column,
    pub current: Column,
    /// `current` where the ready pods are not recorded.
    pub ready: Column,
}

impl Reader<'_> {
    pub(super) async fn counts(&mut self) -> Result<Counts, QueryError> {
        if self.subject.has_autoscaler() {
            return Ok(self.counts_with(&[]).await?.0);
        }

        // No replay has to follow the decisions for a fixed number of pods, and that number rarely changes.
        let desired = match self.queries.of_workload("spec_replicas") {
            Some(selector) => self.setting(&selector).await?,
            None => self.grid.empty_column(),
        };
        Ok(Counts {
            current: desired.clone(),
            ready: desired.clone(),
            desired,
        })
    }

    /// Also returns `more` series of the HPA or the workload, from the same scrapes.
    async fn counts_with(&mut self, more: &[String]) -> Result<(Counts, Vec<Series>), QueryError> {
        let wanted = self.queries.wanted_series();
        let current = Some(CURRENT.to_owned());
        let [ready, available] = ["status_replicas_ready", "status_replicas_available"]
            .map(|field| self.queries.workload_series(field));
        let available = available.filter(|_| !self.inventory.has(READY));

        let all = [&wanted, &current, &ready, &available];
        let mut names: Vec<_> = all.into_iter().flatten().chain(more).cloned().collect();
        names.dedup();
        let time = self.grid.start - LOOKBACK..self.grid.end();
        let series = read_together(&mut self.samples, &self.queries, &names, time).await?;

        let [desired, current, ready, available] =
            all.map(|name| column(named(&series, name.as_deref()), self.grid));
        let ready = or_else(or_else(ready, &available), &current);
        let counts = Counts {
            desired,
            current,
            ready,
        };
        Ok((counts, series))
    }

    /// The load of a metric from the autoscaler's status. That has an average for utilization targets, too.
    pub(super) async fn load_of_status(&mut self, metric: &Metric) -> Result<Column, QueryError> {
        let aim = match metric.aim {
            Aim::Value => Aim::Value,
            _ => Aim::Average,
        };
        let existing = self.queries.workload_series("status_replicas");
        let more: Vec<_> = existing.iter().cloned().chain([STATUS.into()]).collect();
        let (counts, series) = self.counts_with(&more).await?;

        let own = named(&series, Some(STATUS)).filter(|it| {
            label(&it.labels, "metric_name") == metric.name
                && label(&it.labels, "metric_target_type") == aim.label()
        });
        let mut values = column(own, self.grid);
        if aim == Aim::Value || metric.source == MetricType::Memory {
            return Ok(values);
        }

        // An average only fits the pods of its own scrape.
        let pods = match metric.source {
            MetricType::Cpu => counts.sampled(0),
            MetricType::Pods => counts.sampled(self.grid.steps(NEW_POD)),
            _ => {
                let name = existing.as_deref().or(Some(CURRENT));
                counts.existing(&column(named(&series, name), self.grid))
            }
        };
        let both = values.iter_mut().zip(pods);
        both.for_each(|(value, pods)| *value *= pods);
        Ok(values)
    }

    /// `minReplicas`, `maxReplicas`, and the target of each metric.
    pub(super) async fn settings(&mut self, metrics: &[Metric]) -> Result<Vec<Column>, QueryError> {
        let bounds = [MIN, MAX].map(|series| self.queries.of_hpa(series, ""));
        let targets = metrics.iter().map(|it| self.queries.of_metric(TARGET, it));
        let selectors: Vec<_> = bounds.into_iter().chain(targets).collect();

        let mut settings = Vec::new();
        for selector in selectors {
            settings.push(if self.subject.has_autoscaler() {
                self.setting(&selector).await?
            } else {
                self.grid.empty_column()
            });
        }
        Ok(settings)
    }

    /// A series that rarely changes. Every sample is only read from its first change to its last.
    async fn setting(&mut self, selector: &str) -> Result<Column, QueryError> {
        let time = self.grid.start - LOOKBACK..self.grid.end();
        let need = Need::Last(FIVE_MINUTES);
        let coarse = column(&self.samples.read(selector, time, need).await?, self.grid);

        let known = coarse.iter().enumerate().filter(|(_, it)| !it.is_nan());
        let pairs = known.clone().zip(known.skip(1));
        let mut changes = pairs
            .filter(|(one, next)| one.1.to_bits() != next.1.to_bits())
            .map(|(_, (step, _))| self.grid.time(step));
        let Some(first) = changes.next() else {
            return Ok(coarse);
        };

        let time = first - 2 * FIVE_MINUTES..changes.last().unwrap_or(first);
        let fine = self.samples.read(selector, time, Need::Every).await?;
        Ok(or_else(column(&fine, self.grid), &coarse))
    }
}

fn named<'s>(series: &'s [Series], name: Option<&str>) -> impl Iterator<Item = &'s Series> {
    let has_name = move |it: &&Series| Some(label(&it.labels, "__name__")) == name;
    series.iter().filter(has_name)
}

/// Reads every sample of these series of an HPA and its workload in one request, so that they come from one replica of Prometheus.
///
/// Managed stores may refuse its pattern for the name, and a label of the scrape can hide series from it. So if the first one is missing, each
/// gets a request. Only the HPA's own replica counts can't be left out if the store refuses them.
pub(super) async fn read_together(
    reader: &mut SampleReader<'_>,
    queries: &Queries<'_>,
    names: &[String],
    time: Range<i64>,
) -> Result<Vec<Series>, QueryError> {
    let Some(first) = names.first() else {
        return Ok(Vec::new());
    };

    let selector = queries.of_hpa_and_workload(names);
    match reader.read(&selector, time.clone(), Need::Every).await {
        Ok(series) if named(&series, Some(first)).next().is_some() => return Ok(series),
        Ok(_) | Err(QueryError::Invalid(_) | QueryError::Failed(_) | QueryError::TooLarge(_)) => {}
        Err(error) => return Err(error),
    }

    let mut series = Vec::new();
    for name in names {
        let selector = match name.as_str() {
            CONDITION => queries.of_hpa(name, ",status=\"true\""),
            _ if name.starts_with("kube_horizontalpodautoscaler") => queries.of_hpa(name, ""),
            _ => queries.of_target(name, ""),
        };
        match reader.read(&selector, time.clone(), Need::Every).await {
            Err(error) if is_refusal(&error) && ![CURRENT, DESIRED].contains(&name.as_str()) => {}
            found => series.extend(found?),
        }
    }
    Ok(series)
}

impl Counts {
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

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(current: &[f64], desired: &[f64], ready: &[f64]) -> Counts {
        Counts {
            desired: desired.into(),
            current: current.into(),
            ready: ready.into(),
        }
    }

    #[test]
    fn the_average_of_an_external_metric_covers_the_surge_but_not_a_later_scale_up() {
        let counts = counts(&[4., 4., 8., 8., 8.], &[4., 8., 8., 6., 8.], &[]);
        let replicas = [5., 8., 7., 6., f64::NAN];
        assert_eq!(counts.existing(&replicas), vec![5., 4., 7., 8., 8.]);
    }

    #[test]
    fn the_average_of_a_pods_metric_does_not_cover_pods_that_have_just_become_ready() {
        let counts = counts(&[2., 4., 4., 4., 3.], &[], &[2., 4., 4., 4., 4.]);
        assert_eq!(counts.sampled(2), vec![2., 2., 2., 4., 3.]);
    }
}
