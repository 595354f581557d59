//! Reads the pods of the targets, and finds the other targets that select them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::selector::Selector;
use futures::future::join_all;
use serde_json::{Value, json};

use super::failure::Failure;
use super::kind::PODS;
use super::list::{Metadata, Object};
use super::requests::Requests;
use super::selectors::SelectorIndex;
use super::targets::{Reference, Targets};

pub(super) struct Pods {
    /// Of the wanted targets that have a selector.
    pub(super) by_target: BTreeMap<Reference, TargetPods>,
    /// Whether all pods of the scope were listed.
    pub(super) are_all_listed: bool,
}

/// The pods of one target.
pub(super) struct TargetPods {
    pub(super) selector: Selector,
    pods: Vec<Arc<Object>>,
    /// Why they were not read.
    pub(super) failure: Option<Failure>,
    /// All targets that select one of them.
    pub(super) claimants: BTreeSet<Reference>,
}

impl Pods {
    pub(super) async fn read(
        requests: &Requests<'_>,
        targets: &Targets,
        wanted: &BTreeSet<Reference>,
    ) -> Self {
        let mut indexes = BTreeMap::new();
        let mut by_target = BTreeMap::new();
        for (reference, target) in targets {
            let Some(selector) = &target.selector else {
                continue;
            };

            let index = indexes
                .entry(&reference.namespace)
                .or_insert_with(SelectorIndex::new);
            index.insert(reference, selector);
            if wanted.contains(reference) {
                by_target.insert(reference.clone(), TargetPods::new(selector));
            }
        }

        let claimants = |pod: &Metadata| {
            let index = indexes.get(&pod.namespace);
            index.map_or_default(|index| index.matching(&pod.labels))
        };
        let is_needed =
            |pod: &Metadata| claimants(pod).iter().any(|target| wanted.contains(target));
        let whole = requests
            .list_if_cheaper(&PODS, by_target.len(), &is_needed)
            .await;

        if let Some(whole) = &whole {
            for pod in whole.all() {
                for reference in claimants(&pod.metadata) {
                    if let Some(own) = by_target.get_mut(reference) {
                        own.pods.push(pod.clone());
                    }
                }
            }
        } else {
            join_all(
                by_target
                    .iter_mut()
                    .map(|(reference, own)| own.request(requests, &reference.namespace)),
            )
            .await;
        }

        for own in by_target.values_mut() {
            own.claimants = own
                .pods
                .iter()
                .flat_map(|pod| claimants(&pod.metadata))
                .cloned()
                .collect();
        }
        Self {
            by_target,
            are_all_listed: whole.is_some(),
        }
    }
}

impl TargetPods {
    fn new(selector: &Selector) -> Self {
        Self {
            selector: selector.clone(),
            pods: Vec::new(),
            failure: None,
            claimants: BTreeSet::new(),
        }
    }

    async fn request(&mut self, requests: &Requests<'_>, namespace: &str) {
        match requests.list(&PODS, namespace, &self.selector).await {
            Ok(list) => self.pods.extend(list.objects(namespace).cloned()),
            Err(failure) => self.failure = Some(failure),
        }
    }

    /// Whether the scheduler has found no node for one of them.
    pub(super) fn lack_a_node(&self) -> bool {
        self.pods
            .iter()
            .any(|pod| pod.has_text("\"Unschedulable\""))
    }

    /// Whether a container of one of them has ended.
    pub(super) fn have_restarted(&self) -> bool {
        self.pods.iter().any(|pod| pod.has_text("\"terminated\""))
    }

    /// All of them if they are of several revisions, and else none, which saves parsing them.
    pub(super) fn if_in_rollout(&self) -> impl Iterator<Item = Value> {
        let hashes = self
            .pods
            .iter()
            .map(|pod| pod.metadata.labels.get("pod-template-hash"));
        let is_rollout = hashes.collect::<BTreeSet<_>>().len() > 1;

        let pods = self.pods.iter().filter(move |_| is_rollout);
        pods.map(|pod| pod.value())
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.pods.iter().map(|pod| pod.metadata.name.as_str())
    }

    /// The list of the pods, or the mark that they were not read.
    pub(super) fn object(&self) -> Option<Value> {
        if let Some(failure) = &self.failure {
            return failure.mark(&PODS);
        }

        let mut list = json!({"apiVersion": "v1", "kind": "PodList"});
        list["items"] = self.pods.iter().map(|pod| pod.value()).collect();
        Some(list)
    }
}
