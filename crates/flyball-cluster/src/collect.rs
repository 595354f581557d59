//! Reads what decides autoscalers from a cluster, as objects that `flyball-explain` understands: the autoscalers with their
//! targets, the pods, and the answers of the metrics APIs. A viewer's rights are enough. It explains nothing itself.
//!
//! Start reading at `reader.rs` and `collected.rs`.

pub mod all_autoscalers;
pub(crate) mod collected;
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

use serde_json::Value;

use crate::client::Cluster;
use reader::Reader;
use trimmed::Trimming;

/// Everything that decides an autoscaler, beginning with itself.
pub async fn around(cluster: &Cluster, own: &Value) -> Vec<Value> {
    let mut reader = Reader::new(cluster);
    reader.trimming = Trimming::Nothing;

    let collected = reader.named(std::slice::from_ref(own)).await;
    collected.each().flatten().collect()
}

#[cfg(test)]
mod tests;
