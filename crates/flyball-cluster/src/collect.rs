//! Reads what decides autoscalers from a cluster, as objects that `flyball-explain` understands: the autoscalers with their
//! targets, the pods, and the answers of the metrics APIs. A viewer's rights are enough. It explains nothing itself.
//!
//! Start reading at `reader.rs` and `collected.rs`.

pub mod all_autoscalers;
pub mod collected;
pub(crate) mod failure;
mod kind;
mod list;
mod metric_servers;
pub(crate) mod metrics;
mod pods;
pub mod reader;
mod related;
mod requests;
mod revisions;
pub mod scaled_objects;
mod selectors;
pub(crate) mod sources;
mod targets;
mod trimmed;
mod watch;

use flyball_api::object;
use flyball_api::selector::Selector;
use serde_json::Value;

use crate::client::{Cluster, ClusterError};
use reader::Reader;
use trimmed::Trimming;

/// Everything that decides an autoscaler, beginning with itself.
pub async fn around(cluster: &Cluster, own: &Value) -> Vec<Value> {
    let mut reader = Reader::new(cluster);
    reader.trimming = Trimming::Nothing;

    let collected = reader.named(std::slice::from_ref(own)).await;
    collected.each().flatten().collect()
}

/// Calls `reduce` for each autoscaler of a namespace, or of the cluster, with its name and everything that decides it. Only the
/// results are kept. Without `whole_pods`, pods have only the fields that an explanation reads, which saves memory.
///
/// # Errors
/// The autoscalers can't be listed.
pub async fn all<T>(
    cluster: &Cluster,
    namespace: Option<&str>,
    whole_pods: bool,
    reduce: impl Fn(&str, Vec<Value>) -> T,
) -> Result<Vec<T>, ClusterError> {
    let mut reader = Reader::new(cluster);
    reader.trimming = if whole_pods {
        Trimming::Nothing
    } else {
        Trimming::Pods
    };

    let collected = reader.overview(namespace, &Selector::everything()).await?;
    let names = collected.autoscalers().iter().map(object::name);
    Ok(names
        .zip(collected.each())
        .map(|(name, objects)| reduce(name, objects))
        .collect())
}

#[cfg(test)]
mod tests;
