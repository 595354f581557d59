//! Reads pods with their deletion cost from the API server, and changes it. Nothing but two annotations may be written here: the
//! admission policy of the chart refuses anything else.

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::selector::Selector;
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_core::pod::Phase;
use flyball_core::policy::TargetRef;
use http::Method;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use crate::cache::pod_index::IndexedPod;
use crate::cache::watch::Watched as _;

pub(super) const COST: &str = "controller.kubernetes.io/pod-deletion-cost";
/// Has the cost that Flyball has set. Others set negative costs, too, and may replace ours.
pub(super) const MARK: &str = "autoscaling.flyball.dev/deletion-cost";
/// A part of the message of the chart's admission policy.
pub(super) const POLICY_MESSAGE: &str = "Flyball may change only the deletion cost of a pod";
/// The kinds of targets whose pods are found by their owners.
const KINDS: [&str; 5] = [
    "Deployment",
    "Rollout",
    "ReplicaSet",
    "ReplicationController",
    "StatefulSet",
];
/// Attempts to write a pod that others change at the same time.
const ATTEMPTS: u32 = 3;

/// A pod as the choice and a write need it.
#[derive(Clone, Debug, Default)]
pub(super) struct Pod {
    pub(super) name: String,
    pub(super) version: String,
    pub(super) is_ready: bool,
    pub(super) is_terminating: bool,
    /// Kind and name.
    pub(super) owner: Option<(String, String)>,
    pub(super) node: Option<String>,
    pub(super) cost: Cost,
    /// Whether it has [`MARK`], even if the cost is not ours any more.
    pub(super) has_mark: bool,
}

/// The deletion cost of a pod, and who has set it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Cost {
    #[default]
    Unset,
    Ours(i32),
    Foreign(i32),
}

impl Cost {
    pub(super) fn value(self) -> i32 {
        match self {
            Self::Unset => 0,
            Self::Ours(cost) | Self::Foreign(cost) => cost,
        }
    }
}

/// The fields of a pod that the cache doesn't have.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Annotated {
    pub(super) metadata: Meta,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Meta {
    pub(super) namespace: String,
    pub(super) name: String,
    pub(super) resource_version: String,
    pub(super) annotations: BTreeMap<String, String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Scheduled {
    spec: Placement,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Placement {
    node_name: Option<String>,
}

#[derive(Deserialize)]
struct List {
    items: Option<Vec<Box<RawValue>>>,
}

impl Pod {
    fn decode(json: &str) -> serde_json::Result<(Self, IndexedPod)> {
        let indexed = IndexedPod::decode(json)?;
        let Annotated { metadata } = serde_json::from_str(json)?;
        let Scheduled { spec } = serde_json::from_str(json)?;

        let mark = metadata.annotations.get(MARK);
        let cost = metadata.annotations.get(COST).map_or(Cost::Unset, |text| {
            let cost = text.parse().unwrap_or(0);
            if mark == Some(text) {
                Cost::Ours(cost)
            } else {
                Cost::Foreign(cost)
            }
        });
        let pod = Self {
            has_mark: mark.is_some(),
            name: metadata.name,
            version: metadata.resource_version,
            is_ready: indexed.facts.is_running_and_ready(),
            is_terminating: indexed.facts.terminating,
            owner: indexed.detail.owner.clone(),
            node: spec.node_name,
            cost,
        };
        Ok((pod, indexed))
    }

    /// The annotations that give it this cost of ours, or none; `None` if no write is needed or allowed.
    fn annotations_for(&self, wanted: Option<i32>) -> Option<Value> {
        let text = wanted.map(|cost| cost.to_string());
        match self.cost {
            _ if self.is_terminating => None,
            Cost::Ours(cost) if wanted == Some(cost) => None,
            Cost::Ours(_) => Some(json!({COST: text, MARK: text})),
            Cost::Unset if wanted.is_some() => Some(json!({COST: text, MARK: text})),
            Cost::Unset | Cost::Foreign(_) => self.has_mark.then(|| json!({MARK: null})),
        }
    }
}

/// Whether a pod is one of the replicas of an HPA's target.
pub(super) fn is_active_in(hpa: &HorizontalPodAutoscaler) -> impl Fn(&IndexedPod) -> bool + use<> {
    let reference = &hpa.spec.scale_target_ref;
    // The controller accepts a kind in lower case, and owner references never have one.
    let mut known = KINDS.into_iter();
    let kind = known.find(|kind| kind.eq_ignore_ascii_case(&reference.kind));
    let target = TargetRef {
        kind: kind.unwrap_or(&reference.kind).into(),
        namespace: hpa.metadata.namespace.as_str().into(),
        name: reference.name.as_str().into(),
        autoscaler: hpa.metadata.name.as_str().into(),
    };
    move |pod| {
        let has_ended = matches!(pod.facts.phase, Phase::Succeeded | Phase::Failed);
        !has_ended && !pod.facts.terminating && pod.detail.is_owned_by(&target)
    }
}

/// The pods of one namespace.
pub(super) struct Pods<'c> {
    client: &'c ApiClient,
    path: String,
}

impl<'c> Pods<'c> {
    pub(super) fn new(client: &'c ApiClient, namespace: &str) -> Self {
        let path = path::collection("", "v1", namespace, "pods");
        Self { client, path }
    }

    /// The active pods of the target of an HPA.
    pub(super) async fn of_target(
        &self,
        hpa: &HorizontalPodAutoscaler,
        selector: &Selector,
    ) -> Result<Vec<Pod>, ApiError> {
        let mut pods = self.list("labelSelector", &selector.to_string()).await?;
        let is_active = is_active_in(hpa);
        pods.retain(|(_, indexed)| is_active(indexed));
        Ok(pods.into_iter().map(|(pod, _)| pod).collect())
    }

    /// One pod, if it still exists. This is a list, because the controller needs that permission anyway.
    pub(super) async fn named(&self, name: &str) -> Result<Option<Pod>, ApiError> {
        let field = format!("metadata.name={name}");
        let mut pods = self.list("fieldSelector", &field).await?;
        Ok(pods.pop().map(|(pod, _)| pod))
    }

    /// Gives a pod this cost, or removes ours. The write names the version that was read, so a cost
    /// that another client has set since is not replaced.
    pub(super) async fn set_cost(&self, pod: &Pod, cost: Option<i32>) -> Result<(), ApiError> {
        let mut pod = pod.clone();
        let mut attempt = 1;
        while let Some(annotations) = pod.annotations_for(cost) {
            let change =
                json!({"metadata": {"resourceVersion": pod.version, "annotations": annotations}});
            let path = format!("{}/{}", self.path, path::segment(&pod.name));
            let call = Call {
                method: Method::PATCH,
                path: &path,
                asked: asked(&pod.name),
                body: Some(("application/merge-patch+json", change.to_string().into())),
            };
            match self.client.call(call).await {
                Err(error) if error.is_conflict() && attempt < ATTEMPTS => attempt += 1,
                Err(error) if !error.is_not_found() => return Err(error),
                _ => break,
            }

            // After a conflict, start again from the current version of the pod.
            let Some(latest) = self.named(&pod.name).await? else {
                break;
            };
            pod = latest;
        }
        Ok(())
    }

    async fn list(
        &self,
        parameter: &str,
        selector: &str,
    ) -> Result<Vec<(Pod, IndexedPod)>, ApiError> {
        let path = path::with_query(self.path.clone(), &[(parameter, selector)]);
        let List { items } = self.client.object(Call::get(&path, asked(""))).await?;
        let pods = items.iter().flatten().map(|item| Pod::decode(item.get()));
        let pods: Result<_, _> = pods.collect();
        pods.map_err(|cause| ApiError::Unreadable {
            method: Method::GET,
            path,
            cause,
        })
    }
}

fn asked(name: &str) -> Asked<'_> {
    Asked {
        resource: "pods",
        name,
    }
}
