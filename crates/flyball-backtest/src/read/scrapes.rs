//! Reads the scrapes of one autoscaler for `flyball timeline` and `flyball explain --at`. If any query fails, there is no result.

use std::collections::BTreeMap;

use flyball_api::internal::CommandLine;
use flyball_controller::promql::Prometheus;
use flyball_explain::internal::{PastQuestion, Scrape, ScrapedMetric, Scrapes, TARGET_TYPES};

use super::copies::{Copies, count};
use super::inventory::check_place;
use super::query::{
    self, CONDITION, CURRENT, DESIRED, KEDA_ACTIVE, KEDA_PAUSED, MAX, MIN, Queries, STATUS, TARGET,
    TOLERANCE_DOWN, TOLERANCE_UP,
};
use super::samples::{Labels, SampleReader, Samples};
use crate::{BacktestError, Subject};

type Setter = fn(&mut Scrape, f64);

/// The series with one number of the spec.
const SETTINGS: [(&str, Setter); 4] = [
    (MIN, |scrape, value| scrape.min = Some(count(value))),
    (MAX, |scrape, value| scrape.max = Some(count(value))),
    (TOLERANCE_UP, |scrape, value| {
        scrape.tolerance_up = Some(value);
    }),
    (TOLERANCE_DOWN, |scrape, value| {
        scrape.tolerance_down = Some(value);
    }),
];

/// Returns what Prometheus has about a question. `labels` are those that only the series of its cluster have.
pub async fn read_scrapes(
    client: &Prometheus,
    labels: &[(String, String)],
    subject: &Subject,
    question: &PastQuestion,
) -> Result<Scrapes, BacktestError> {
    let time = question.first_needed_ms() / 1000..question.until_ms / 1000;
    let doubled_by = check_place(client, labels, subject.namespace(), &time).await?;

    let queries = Queries::new(subject, labels);
    let mut reader = SampleReader::new(client, time);
    let mut scrapes = of_autoscaler(&mut reader, &queries, &doubled_by).await?;
    add_pods(&mut scrapes, &mut reader, &queries).await?;
    scrapes.missing = missing(&scrapes.all, subject);

    if let Some(owner) = flyball_api::keda::owner(&question.hpa.metadata) {
        for (series, flags) in [
            (KEDA_ACTIVE, &mut scrapes.keda_active),
            (KEDA_PAUSED, &mut scrapes.keda_paused),
        ] {
            for selector in query::of_scaled_object(series, labels, subject.namespace(), owner) {
                for (at_ms, value) in reader.read(&selector).await?.into_values().flatten() {
                    *flags.entry(at_ms).or_default() |= value > 0.0;
                }
            }
        }
    }
    Ok(scrapes)
}

async fn of_autoscaler(
    reader: &mut SampleReader<'_>,
    queries: &Queries<'_>,
    doubled_by: &[String],
) -> Result<Scrapes, BacktestError> {
    let current = reader.read(&queries.of_hpa(CURRENT, "")).await?;
    let desired = reader.read(&queries.of_hpa(DESIRED, "")).await?;
    refuse_doubles(&current, doubled_by)?;
    let mut copies = Copies::new(&current, &desired);

    for (series, set) in SETTINGS {
        let samples = reader.read(&queries.of_hpa(series, "")).await?;
        copies.fill(&samples, |scrape, _, value| set(scrape, value));
    }

    let conditions = queries.of_hpa(CONDITION, ",status=\"true\"");
    copies.fill(&reader.read(&conditions).await?, set_condition);

    // The Prometheus Operator gives each series without a container that of kube-state-metrics.
    let exporters: Vec<_> = current.keys().map(|one| label(one, "container")).collect();
    for series in [TARGET, STATUS] {
        let samples = reader.read(&queries.of_hpa(series, "")).await?;
        copies.fill(&samples, |scrape, labels, value| {
            let kind = label(labels, "metric_target_type");
            let Some(kind) = TARGET_TYPES.iter().position(|known| *known == kind) else {
                return;
            };

            let container = Some(label(labels, "container")).filter(|it| !exporters.contains(it));
            let metric = metric(
                scrape,
                label(labels, "metric_name"),
                container.unwrap_or_default(),
            );
            match series {
                TARGET => metric.targets[kind] = Some(value),
                _ => metric.values[kind] = Some(value),
            }
        });
    }

    if let Some(selector) = queries.of_workload("spec_replicas") {
        copies.fill(&reader.read(&selector).await?, |scrape, _, value| {
            scrape.replicas = Some(count(value));
        });
    }
    Ok(copies.into_scrapes())
}

/// Fails if the autoscaler has several series that differ in one of these labels, because they may be of different clusters.
fn refuse_doubles(samples: &Samples, doubled_by: &[String]) -> Result<(), BacktestError> {
    for name in doubled_by {
        let mut values: Vec<_> = samples.keys().map(|one| label(one, name)).collect();
        values.dedup();

        if let [first, _, ..] = values[..] {
            return Err(BacktestError::Series(format!(
                "Prometheus has this autoscaler with several values of the label {name}: choose one, as in {}",
                CommandLine::new("--cluster-label").arg(format!("{name}={first}"))
            )));
        }
    }
    Ok(())
}

/// Another shard of kube-state-metrics may report the workload, so each scrape gets the nearest samples.
async fn add_pods(
    scrapes: &mut Scrapes,
    reader: &mut SampleReader<'_>,
    queries: &Queries<'_>,
) -> Result<(), BacktestError> {
    let mut read = async |field: &str| -> Result<BTreeMap<i64, f64>, BacktestError> {
        match queries.of_workload(field) {
            Some(selector) => Ok(reader
                .read(&selector)
                .await?
                .into_values()
                .flatten()
                .collect()),
            None => Ok(BTreeMap::new()),
        }
    };

    let pods = read("status_replicas").await?;
    let mut ready = read("status_replicas_ready").await?;
    if ready.is_empty() {
        ready = read("status_replicas_available").await?;
    }

    for index in 0..scrapes.all.len() {
        let at_ms = scrapes.all[index].at_ms;
        scrapes.all[index].pods = scrapes.nearest(&pods, at_ms).map(count);
        scrapes.all[index].ready = scrapes.nearest(&ready, at_ms).map(count);
    }
    Ok(())
}

fn set_condition(scrape: &mut Scrape, labels: &Labels, value: f64) {
    let condition = match label(labels, "condition") {
        "AbleToScale" => &mut scrape.is_able,
        "ScalingActive" => &mut scrape.is_active,
        "ScalingLimited" => &mut scrape.is_limited,
        "ScaledToZero" => &mut scrape.is_scaled_to_zero,
        _ => return,
    };
    *condition = Some(value > 0.0);
}

/// Returns the scrape's metric with these labels, which is added if it is new.
fn metric<'s>(scrape: &'s mut Scrape, name: &str, container: &str) -> &'s mut ScrapedMetric {
    let metrics = &mut scrape.metrics;
    let found = metrics.binary_search_by_key(&(name, container), |one| (&one.name, &one.container));

    let index = found.unwrap_or_else(|index| {
        let metric = ScrapedMetric {
            name: name.into(),
            container: container.into(),
            ..ScrapedMetric::default()
        };
        metrics.reserve_exact(1);
        metrics.insert(index, metric);
        index
    });
    &mut metrics[index]
}

fn label<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}

/// Returns the series that several scrapes in a row should have, and lack.
fn missing(scrapes: &[Scrape], subject: &Subject) -> Vec<&'static str> {
    // A new autoscaler has no status until its first sync.
    let enough = scrapes.len().clamp(1, 10);
    let lacks = |is_lacking: fn(&Scrape) -> bool| {
        let mut runs = scrapes.windows(enough);
        runs.any(|run| run.iter().all(is_lacking))
    };

    // A sync that fails, or that only corrects the count to a bound, has no values.
    let lacks_values = lacks(|one| {
        let has_failed = one.is_able == Some(false) || one.is_active == Some(false);
        let is_clamped = one.is_able.is_some() && one.current != one.desired;
        !has_failed && !is_clamped && !one.has_values()
    });
    let lacks_targets = lacks(|one| one.metrics.iter().all(|it| it.targets == [None; 3]));
    let ready =
        query::ready_series(subject).filter(|_| scrapes.iter().all(|it| it.ready.is_none()));

    let all = [
        lacks_values.then_some(STATUS),
        lacks_targets.then_some(TARGET),
        lacks(|one| one.is_able.is_none()).then_some(CONDITION),
        lacks(|one| one.min.is_none()).then_some(MIN),
        lacks(|one| one.max.is_none()).then_some(MAX),
        ready.filter(|_| !scrapes.is_empty()),
    ];
    all.into_iter().flatten().collect()
}
