//! Chooses the events of a timeline: those of the autoscaler, and the warnings about its ScaledObject, its workload and its pods.

use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::timeline::{events_of_autoscaler, warnings_of_namespace};
use flyball_manifest::keda::SCALED_OBJECT;
use flyball_manifest::objects::AUTOSCALER;
use flyball_workloads::object::text;
use regex::Regex;
use serde_json::Value;

use super::names;
use crate::subject::Subject;

/// `hpa` is the subject's HPA as the cluster has it.
pub async fn read_events(
    cluster: &Cluster,
    subject: &Subject,
    hpa: &Value,
) -> Result<Vec<Value>, ClusterError> {
    let mut events = events_of_autoscaler(cluster, hpa).await?;
    events.retain(|event| object_of(event) == (AUTOSCALER, subject.name()));

    let (target_kind, target) = subject.target();
    let whole = |pattern: String| Regex::new(&format!("^(?:{pattern})$")).ok();
    let pods = whole(names::pods(&target_kind, target)).filter(|_| !names::is_cut(target));
    let replica_sets = whole(names::replica_sets(target));

    let is_related = |event: &Value| match object_of(event) {
        (kind, name) if kind.to_lowercase() == target_kind => name == target,
        ("Pod", name) => pods.as_ref().is_some_and(|own| own.is_match(name)),
        ("ReplicaSet", name) => replica_sets.as_ref().is_some_and(|own| own.is_match(name)),
        (SCALED_OBJECT, name) => flyball_api::keda::owner_of_object(hpa) == Some(name),
        _ => false,
    };
    events.extend(warnings_of_namespace(cluster, subject.namespace(), is_related).await?);
    Ok(events)
}

/// Returns its kind and name.
fn object_of(event: &Value) -> (&str, &str) {
    (
        text(event, "/involvedObject/kind"),
        text(event, "/involvedObject/name"),
    )
}
