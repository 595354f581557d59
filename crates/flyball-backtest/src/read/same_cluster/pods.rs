//! Compares the random names of a workload's pods with those in a store.

use std::collections::BTreeSet;

use flyball_api::selector::LabelSelector;
use flyball_api::{object, time};
use flyball_client::path::{collection, segment, with_query};
use flyball_client::prometheus::{Prometheus, Series};
use flyball_cluster::client::Cluster;
use serde::Deserialize as _;
use serde_json::Value;

use super::verdict::NewestSamples;
use crate::read::names;
use crate::read::place::Place;
use crate::read::query::{PHASE, quoted};
use crate::read::samples::label;
use crate::subject::Subject;

/// Whether the store lists none of the workload's pods that ran at the time of its samples; `None` if either has no pods, or can't be read.
pub(super) async fn are_others(
    client: &Prometheus,
    place: &Place,
    cluster: &Cluster,
    subject: &Subject,
    samples: &NewestSamples,
) -> Option<bool> {
    let (kind, name) = subject.target();
    let pod = place.label("pod");
    let query = format!(
        "{PHASE}{{{},{pod}=~{},phase=\"Running\"}}",
        place.of_objects(subject.namespace()),
        quoted(&names::pods(&kind, name))
    );

    let stored = client.instant(&query, Some(samples.at_ms / 1000)).await;
    let stored = stored.unwrap_or_default();
    if stored.is_empty() {
        return None;
    }

    let live = running_since(cluster, subject, samples).await?;
    let is_known = |one: &Series| live.contains(label(&one.labels, &pod));
    (!live.is_empty()).then(|| !stored.iter().any(is_known))
}

/// The names of the pods that have run since before the samples.
async fn running_since(
    cluster: &Cluster,
    subject: &Subject,
    samples: &NewestSamples,
) -> Option<BTreeSet<String>> {
    let selector = selector(cluster, subject).await?;
    let path = collection("", "v1", subject.namespace(), "pods");
    let path = with_query(path, &[("labelSelector", &selector)]);

    let has_run = |pod: &&Value| {
        let started = pod["status"]["startTime"].as_str().and_then(time::parse);
        pod["status"]["phase"] == "Running" && started.is_some_and(|at| samples.is_after(at))
    };

    let mut names = BTreeSet::new();
    let add = |page: &Value| {
        let pods = page["items"].as_array().into_iter().flatten();
        names.extend(pods.filter(has_run).map(|pod| object::name(pod).to_owned()));
    };
    cluster.pages(&path, add).await.ok()?;
    Some(names)
}

/// The selector of the workload's pods. A timeline has not read the workload, so a Deployment is read here.
async fn selector(cluster: &Cluster, subject: &Subject) -> Option<String> {
    let (kind, name) = subject.target();
    let mut written = subject.workload["selector"].clone();
    if written.is_null() && kind == "deployment" {
        let all = collection("apps", "v1", subject.namespace(), "deployments");
        let target = cluster
            .read(&format!("{all}/{}", segment(name)))
            .await
            .ok()?;
        written = target["spec"]["selector"].clone();
    }

    let selector = LabelSelector::deserialize(&written).ok()?;
    Some(LabelSelector::compile(Some(&selector)).ok()?.to_string())
}
