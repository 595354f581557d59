//! Finds out whether a store has the cluster that a command is connected to: its newest samples must fit the live HPAs, or without those the
//! live pods.
//!
//! Samples are always a little old. So a difference only counts if the HPA shows that it has not changed since then.

mod pods;
mod verdict;

use std::collections::BTreeSet;
use std::fmt;

use flyball_api::autoscaling::{self, TWIN};
use flyball_client::prometheus::{Prometheus, Series};
use flyball_cluster::client::Cluster;
use flyball_cluster::client::connect::server_time;
use flyball_hpa::kind::Kind;
use flyball_text::words::harmless;
use futures::future::join_all;

use self::verdict::{Agreement, Difference, NewestSamples, is_other_cluster};
use super::names;
use super::place::Place;
use super::query::{DEPLOYMENT_WANTED, DESIRED, MAX, MIN, quoted};
use super::range::unless_refused;
use super::samples::label;
use super::steps::LOOKBACK;
use crate::BacktestError;
use crate::subject::Subject;

/// Only recent releases of kube-state-metrics have it.
const HPA_CREATED: &str = "kube_horizontalpodautoscaler_created";
/// **Bound:** the workloads that are compared. Each needs a request.
const COMPARED_MAX: usize = 20;
/// Older samples are not compared.
const WINDOW: &str = "30m";
/// A copy of a series that has ended so many seconds before another is of an earlier pod of kube-state-metrics.
const COPIES_WITHIN: f64 = 120.0;

/// Most of the objects that can be compared differ from their samples.
#[derive(Debug)]
pub struct Mismatch {
    /// Such as `HPAs`.
    kinds: &'static str,
    differing: usize,
    compared: usize,
    example: String,
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            kinds,
            differing,
            compared,
            example,
        } = self;

        if *compared > 1 {
            write!(
                f,
                "{differing} of {compared} compared {kinds} differ from their newest samples. For example, "
            )?;
        }
        f.write_str(example)
    }
}

/// Returns how the store contradicts the cluster; `None` if it fits, or if nothing can be compared. `labels` choose the cluster's series.
pub async fn compare_with_cluster(
    client: &Prometheus,
    labels: &[(String, String)],
    cluster: &Cluster,
    subjects: &[Subject],
) -> Result<Option<Mismatch>, BacktestError> {
    // The series with a twin's name are those of an HPA.
    let hpas: Vec<_> = subjects
        .iter()
        .filter(|one| one.has_autoscaler() && one.hpa["apiVersion"] != TWIN)
        .collect();
    let chosen = some_of(hpas);
    if chosen.is_empty() {
        return compare_pods(client, labels, cluster, subjects).await;
    }

    let matchers = matchers(labels, &chosen);
    let now = server_time(cluster).0 / 1000;
    let read = async |series: &str| {
        let query = format!("{series}{{{matchers}}}[{WINDOW}]");
        unless_refused(client.instant(&query, Some(now)).await).map(Option::unwrap_or_default)
    };

    let desired = read(DESIRED).await?;
    if desired.is_empty() {
        return Ok(None);
    }
    let store = Store {
        desired,
        min: read(MIN).await?,
        max: read(MAX).await?,
        created: read(HPA_CREATED).await?,
    };

    let place = Place::new(labels, &store.desired);

    // They are read again, because they must be newer than the samples.
    let compare = async |subject: &Subject| {
        let samples = store.newest(subject)?;
        let live = cluster.autoscaler(Kind::Native, subject.namespace(), subject.name());
        let hpa = autoscaling::stored(&live.await.ok()?).ok()?;

        match samples.difference_if_pods_differ(&hpa) {
            Some(difference)
                if pods::are_others(client, &place, cluster, subject, &samples).await
                    == Some(true) =>
            {
                Some(Agreement::Differs(difference))
            }
            _ => samples.compare(&hpa),
        }
    };
    let agreements = join_all(chosen.into_iter().map(compare)).await;

    Ok(mismatch(agreements, "HPAs"))
}

/// The same for Deployments without an autoscaler, whose pods have random names.
async fn compare_pods(
    client: &Prometheus,
    labels: &[(String, String)],
    cluster: &Cluster,
    subjects: &[Subject],
) -> Result<Option<Mismatch>, BacktestError> {
    let fixed = subjects
        .iter()
        .filter(|one| !one.has_autoscaler() && one.target().0 == "deployment");
    let chosen = some_of(fixed.collect());
    let Some(first) = chosen.first() else {
        return Ok(None);
    };

    let now_ms = server_time(cluster).0;
    let matchers = Place::new(labels, &[]).with(&[("deployment", first.target().1)]);
    let query = format!("{DEPLOYMENT_WANTED}{{{matchers}}}");
    let objects = unless_refused(client.instant(&query, Some(now_ms / 1000)).await)?;
    let place = Place::new(labels, &objects.unwrap_or_default());

    // The newest samples may still be on their way to the store.
    let samples = NewestSamples {
        at_ms: now_ms - LOOKBACK * 1000,
        ..NewestSamples::default()
    };
    let compare = async |subject: &Subject| {
        let name = format!("{}/{}", subject.namespace(), subject.target().1);
        Some(
            if pods::are_others(client, &place, cluster, subject, &samples).await? {
                Agreement::Differs(Difference {
                    is_certain: true,
                    text: format!("{name} has other pods in the cluster than in Prometheus"),
                })
            } else {
                Agreement::Same
            },
        )
    };
    Ok(mismatch(
        join_all(chosen.into_iter().map(compare)).await,
        "Deployments",
    ))
}

/// At most [`COMPARED_MAX`], from all parts of the list.
fn some_of(subjects: Vec<&Subject>) -> Vec<&Subject> {
    let stride = subjects.len().div_ceil(COMPARED_MAX).max(1);
    subjects.into_iter().step_by(stride).collect()
}

fn mismatch(agreements: Vec<Option<Agreement>>, kinds: &'static str) -> Option<Mismatch> {
    let all: Vec<_> = agreements.into_iter().flatten().collect();
    let differences: Vec<_> = all.iter().filter_map(Agreement::difference).collect();
    let example = differences.iter().min_by_key(|one| !one.is_certain)?;

    is_other_cluster(&all).then(|| Mismatch {
        kinds,
        differing: differences.len(),
        compared: all.len(),
        example: harmless(&example.text),
    })
}

/// It is not known yet which label has the namespace, so they select namesakes, too.
fn matchers(labels: &[(String, String)], subjects: &[&Subject]) -> String {
    let names: BTreeSet<_> = subjects
        .iter()
        .map(|one| names::literal(one.name().chars()))
        .collect();
    let own = format!(
        "horizontalpodautoscaler=~{}",
        quoted(&Vec::from_iter(names).join("|"))
    );

    match &*Place::new(labels, &[]).with(&[]) {
        "" => own,
        cluster => format!("{cluster},{own}"),
    }
}

/// The recent samples of some autoscalers.
struct Store {
    desired: Vec<Series>,
    min: Vec<Series>,
    max: Vec<Series>,
    created: Vec<Series>,
}

impl Store {
    fn newest(&self, subject: &Subject) -> Option<NewestSamples> {
        let all = [&self.desired, &self.min, &self.max, &self.created];
        let [desired, min, max, created] = all.map(|series| last_points(series, subject));

        let times = [&desired, &min, &max, &created].into_iter().flatten();
        let oldest = times.map(|(at, _)| *at).reduce(f64::min)?;
        let values = |points: Vec<(f64, f64)>| points.iter().map(|(_, it)| *it as i64).collect();

        Some(NewestSamples {
            at_ms: (oldest * 1000.0) as i64,
            desired: values(desired),
            min: values(min),
            max: values(max),
            created: values(created),
        })
    }
}

/// The time and the value of the last sample in each copy of a subject's series that goes on.
fn last_points(all: &[Series], subject: &Subject) -> Vec<(f64, f64)> {
    let is_own = |series: &&Series| {
        let namespace = match label(&series.labels, "exported_namespace") {
            "" => label(&series.labels, "namespace"),
            exported => exported,
        };
        namespace == subject.namespace()
            && label(&series.labels, "horizontalpodautoscaler") == subject.name()
    };

    let last = |series: &Series| {
        series
            .points
            .iter()
            .copied()
            .rfind(|(_, it)| it.is_finite())
    };
    let mut points: Vec<_> = all.iter().filter(is_own).filter_map(last).collect();

    let newest = points.iter().map(|(at, _)| *at).fold(0.0, f64::max);
    points.retain(|(at, _)| newest - at <= COPIES_WITHIN);
    points
}
