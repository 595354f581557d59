//! Finds out whether a store has several clusters. Their pods can have the same names, so no query could keep them apart.
//!
//! A label identifies the cluster if its name contains `cluster`, or if one object has series with several of its values at the same time.

use std::collections::{BTreeMap, BTreeSet};

use flyball_client::prometheus::QueryError;
use flyball_text::command_line::CommandLine;
use flyball_text::words::harmless;

use super::place::Place;
use super::query::{DEPLOYMENT_WANTED, DESIRED, STATEFUL_SET_READY};
use super::range::{Ranges, unless_refused};
use super::samples::{Labels, label};
use crate::BacktestError;

/// For each kind of object, a series that all stacks keep, and the label with its name. Another cluster may have no autoscaler,
/// so the others are only left out if the store refuses them.
const OBJECTS: [(&str, &str); 3] = [
    (DESIRED, "horizontalpodautoscaler"),
    (DEPLOYMENT_WANTED, "deployment"),
    (STATEFUL_SET_READY, "statefulset"),
];

/// Words in the labels by which a series differs from its copy of another scrape, or of another replica of Prometheus.
const OF_COPIES: [&str; 11] = [
    "instance",
    "job",
    "pod",
    "container",
    "service",
    "endpoint",
    "node",
    "uid",
    "replica",
    "app",
    "helm",
];

/// Fails with the values to choose from, if the series of this place are of several clusters.
pub(super) async fn refuse_several(
    mut ranges: Ranges<'_>,
    place: &Place,
) -> Result<(), BacktestError> {
    let matchers = place.with(&[]);

    match unless_refused(refuse_by(&OBJECTS, &mut ranges, &matchers).await)? {
        Some(()) => Ok(()),
        None => refuse_by(&OBJECTS[..1], &mut ranges, &matchers).await,
    }
}

/// The same by these kinds of objects.
async fn refuse_by(
    objects: &[(&str, &str)],
    ranges: &mut Ranges<'_>,
    matchers: &str,
) -> Result<(), BacktestError> {
    let varying = varying(&scrapes(objects, ranges, matchers).await?);

    let mut by_name = varying.iter();
    if let Some((name, values)) = by_name.find(|(name, _)| name.to_lowercase().contains("cluster"))
    {
        return Err(several(name, values));
    }

    for (name, values) in varying.iter().filter(|(name, _)| may_name_clusters(name)) {
        if doubles_an_object(objects, ranges, matchers, name).await? {
            return Err(several(name, values));
        }
    }
    Ok(())
}

/// Returns the labels that each scrape of kube-state-metrics has added to its series.
async fn scrapes(
    objects: &[(&str, &str)],
    ranges: &mut Ranges<'_>,
    matchers: &str,
) -> Result<BTreeSet<Labels>, QueryError> {
    let queries = objects.iter().map(|(series, object)| {
        format!("count without (namespace, exported_namespace, {object}) ({series}{{{matchers}}})")
    });

    let mut scrapes = BTreeSet::new();
    let take = |labels: &Labels, _, _| {
        scrapes.insert(labels.clone());
    };
    ranges
        .each(&queries.collect::<Vec<_>>().join(" or "), 1, take)
        .await?;
    Ok(scrapes)
}

/// Returns the labels with several values. The value is empty if a scrape lacks the label, as that of the local cluster often does.
fn varying(scrapes: &BTreeSet<Labels>) -> BTreeMap<String, BTreeSet<String>> {
    let names: BTreeSet<_> = scrapes.iter().flat_map(Labels::keys).collect();
    let values = |name: &str| -> BTreeSet<_> {
        scrapes
            .iter()
            .map(|one| harmless(label(one, name)))
            .collect()
    };

    let all = names.into_iter().map(|name| (harmless(name), values(name)));
    all.filter(|(_, values)| values.len() > 1).collect()
}

/// Only a plain name may become a part of a query.
fn may_name_clusters(name: &str) -> bool {
    name.split('_').all(|word| {
        word.chars().all(|letter| letter.is_ascii_alphanumeric()) && !OF_COPIES.contains(&word)
    })
}

async fn doubles_an_object(
    objects: &[(&str, &str)],
    ranges: &mut Ranges<'_>,
    matchers: &str,
    name: &str,
) -> Result<bool, QueryError> {
    let queries = objects.iter().map(|(series, object)| {
        // Only one of the clusters may honour labels.
        let series = format!(
            r#"label_replace({series}{{{matchers}}},"namespace","$1","exported_namespace","(.+)")"#
        );
        let each_value = format!("count by (namespace, {object}, {name}) ({series})");
        format!("count(count by (namespace, {object}) ({each_value}) > 1)")
    });
    let doubled = ranges
        .column(&queries.collect::<Vec<_>>().join(" or "), 0)
        .await?;

    // After a label has changed, its old value can linger for one step. At the last step, it is unknown whether it ends.
    let steps = doubled.iter().filter(|count| !count.is_nan()).count();
    Ok(steps > 1 || doubled.last().is_some_and(|count| !count.is_nan()))
}

fn several(name: &str, values: &BTreeSet<String>) -> BacktestError {
    let clusters: Vec<_> = values.iter().filter(|it| !it.is_empty()).cloned().collect();
    let listed = clusters.join(", ");
    let [named, unnamed] = ["NAME", ""]
        .map(|value| CommandLine::new("--cluster-label").arg(format!("{name}={value}")));

    let choice = if values.contains("") {
        format!(
            "({listed}, and one without the label {name}): choose one with {named}, or the last with {unnamed}"
        )
    } else if name == "cluster" {
        return BacktestError::Clusters(clusters);
    } else {
        format!("({listed}): choose one with {named}")
    };
    BacktestError::Series(format!(
        "Prometheus has series of several clusters {choice}"
    ))
}
