//! Finds the controllers of a pod: its ReplicaSet, and the Deployment of that.

use std::sync::Arc;

use flyball_api::object::uid;
use serde_json::Value;

use super::object::controller_of;
use super::view::View;

/// The maximum length of the chain, in case owners form a cycle: pod, ReplicaSet, Deployment and
/// two custom kinds.
const DEPTH: usize = 4;

/// The controllers above `object`, the nearest first.
pub(crate) fn workloads_of(view: &dyn View, object: &Arc<Value>) -> Vec<Arc<Value>> {
    let mut chain: Vec<Arc<Value>> = Vec::new();
    let mut current = object.clone();
    while chain.len() < DEPTH {
        let Some(reference) = controller_of(&current) else {
            break;
        };
        let key = &reference.key;
        let found = view.get(&key.kind, &key.namespace, &key.name);
        let Some(owner) = found.filter(|owner| uid(owner) == reference.uid) else {
            break;
        };
        chain.push(owner.clone());
        current = owner;
    }
    chain
}
