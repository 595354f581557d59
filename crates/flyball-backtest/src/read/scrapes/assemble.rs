//! Puts the samples of an HPA and its workload together into scrapes, and finds the series that they lack. It sends no query.

use std::collections::BTreeMap;

use flyball_explain::report::past::scrape::{Scrape, ScrapedMetric, Scrapes, TARGET_TYPES};
use flyball_explain::report::past::topic::Topic;

use crate::read::copies::Samples;
use crate::read::copies::{Copies, count};
use crate::read::query::{
    self, CONDITION, CURRENT, DESIRED, MAX, MIN, Queries, STATUS, TARGET, TOLERANCE_DOWN,
    TOLERANCE_UP,
};
use crate::read::samples::{Labels, label};
use crate::subject::Subject;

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

pub(super) fn scrapes(mut samples: Samples, subject: &Subject, queries: &Queries<'_>) -> Scrapes {
    let mut scrapes = of_autoscaler(&mut samples, queries);
    add_pods(&mut scrapes, samples, queries);

    scrapes.missing = missing(&scrapes.all, subject);
    scrapes.unchecked = Vec::from_iter(missing_count(&scrapes.all, queries));
    scrapes
}

/// Takes the series with this name out of the samples.
fn take(samples: &mut Samples, name: &str) -> Samples {
    let (named, others) = std::mem::take(samples)
        .into_iter()
        .partition(|(labels, _)| label(labels, "__name__") == name);
    *samples = others;
    named
}

fn of_autoscaler(samples: &mut Samples, queries: &Queries<'_>) -> Scrapes {
    let current = take(samples, CURRENT);
    let mut copies = Copies::new(&current, &take(samples, DESIRED));

    for (series, set) in SETTINGS {
        copies.fill(&take(samples, series), |scrape, _, value| {
            set(scrape, value);
        });
    }
    copies.fill(&take(samples, CONDITION), set_condition);

    // The Prometheus Operator gives each series without a container that of kube-state-metrics.
    let exporters: Vec<_> = current.keys().map(|one| label(one, "container")).collect();
    for series in [TARGET, STATUS] {
        copies.fill(&take(samples, series), |scrape, labels, value| {
            let kind = label(labels, "metric_target_type");
            let Some(kind) = TARGET_TYPES.iter().position(|known| *known == kind) else {
                return;
            };

            let container = match label(labels, "container") {
                name if exporters.contains(&name) => label(labels, "exported_container"),
                name => name,
            };
            let metric = metric(scrape, label(labels, "metric_name"), container);
            match series {
                TARGET => metric.targets[kind] = Some(value),
                _ => metric.values[kind] = Some(value),
            }
        });
    }

    if let Some(series) = queries.workload_series("spec_replicas") {
        copies.fill(&take(samples, &series), |scrape, _, value| {
            scrape.replicas = Some(count(value));
        });
    }
    copies.into_scrapes()
}

/// Another shard of kube-state-metrics may report the workload, so each scrape gets the nearest samples.
fn add_pods(scrapes: &mut Scrapes, mut samples: Samples, queries: &Queries<'_>) {
    let mut read = |field: &str| -> BTreeMap<i64, f64> {
        let series = queries.workload_series(field).unwrap_or_default();
        take(&mut samples, &series)
            .into_values()
            .flatten()
            .collect()
    };

    let pods = read("status_replicas");
    let mut ready = read("status_replicas_ready");
    if ready.is_empty() {
        ready = read("status_replicas_available");
    }

    for index in 0..scrapes.all.len() {
        let at_ms = scrapes.all[index].at_ms;
        scrapes.all[index].pods = scrapes.nearest(&pods, at_ms).map(count);
        scrapes.all[index].ready = scrapes.nearest(&ready, at_ms).map(count);
    }
}

fn set_condition(scrape: &mut Scrape, labels: &Labels, value: f64) {
    // Azure may return the values of labels in any case.
    let condition = match &*label(labels, "condition").to_ascii_lowercase() {
        "abletoscale" => &mut scrape.is_able,
        "scalingactive" => &mut scrape.is_active,
        "scalinglimited" => &mut scrape.is_limited,
        "scaledtozero" => &mut scrape.is_scaled_to_zero,
        _ => return,
    };
    *condition = Some(value > 0.0);
}

/// Returns the scrape's metric with these labels, which is added if it is new.
pub(super) fn metric<'s>(
    scrape: &'s mut Scrape,
    name: &str,
    container: &str,
) -> &'s mut ScrapedMetric {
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

/// Returns the series with the number of pods, if the workload should have it and has not.
fn missing_count(scrapes: &[Scrape], queries: &Queries<'_>) -> Option<(Topic, &'static str)> {
    let series = match queries.kind().as_str() {
        "deployment" => query::PODS,
        "statefulset" => "kube_statefulset_status_replicas",
        _ => return None,
    };
    scrapes
        .iter()
        .all(|scrape| scrape.pods.is_none())
        .then_some((Topic::UncreatedPods, series))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_condition_is_recognized_in_any_case() {
        for name in ["ScalingLimited", "scalinglimited", "SCALINGLIMITED"] {
            let mut scrape = Scrape::default();

            set_condition(
                &mut scrape,
                &[("condition".into(), name.into())].into(),
                1.0,
            );

            assert_eq!(scrape.is_limited, Some(true), "{name}");
        }
    }
}
