//! Reads what decides autoscalers from a cluster, as objects that `flyball-explain` understands: the autoscalers with their
//! targets, the pods, and the answers of the metrics APIs. A viewer's rights are enough.

mod metrics;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_controller::path::{collection, segment, with_query};
use futures::future::join;
use futures::stream::{self, StreamExt as _};
use serde_json::Value;
use tokio::sync::Mutex;

use crate::cluster::{self, ClusterError};

/// Requests that are sent at the same time.
const AT_ONCE: usize = 16;
/// Targets of other autoscalers that are read for one autoscaler, to find those that select the same pods.
const NEIGHBOURS_MAX: usize = 50;
/// Groups and versions of autoscalers: the built-in kind and its twin.
const KINDS: [(&str, &str); 2] = [("autoscaling", "v2"), ("autoscaling.flyball.dev", "v2")];
const AUTOSCALERS: &str = "horizontalpodautoscalers";

/// Autoscalers of one namespace with their targets. What several of them need is read once.
pub(crate) struct Collector<'a> {
    client: &'a kube::Client,
    namespace: &'a str,
    autoscalers: Vec<Value>,
    /// By `spec.scaleTargetRef`.
    targets: BTreeMap<String, Target>,
    /// What concerns all autoscalers: VerticalPodAutoscalers and events.
    common: Vec<Value>,
}

/// A scaled object and its scale.
#[derive(Default)]
struct Target {
    objects: Vec<Value>,
    /// Of its pods; `None` if the scale has none.
    selector: Option<Selector>,
}

/// The resources of each API version that was asked for.
#[derive(Default)]
pub(crate) struct Discovery(Mutex<BTreeMap<String, Arc<Value>>>);

/// All autoscalers, of one namespace or of the cluster.
///
/// # Errors
/// The server doesn't answer, or may not be asked.
pub(crate) async fn autoscalers(
    client: &kube::Client,
    namespace: Option<&str>,
) -> Result<Vec<Value>, ClusterError> {
    let mut all = Vec::new();
    for (group, version) in KINDS {
        let place = collection(group, version, namespace.unwrap_or_default(), AUTOSCALERS);
        let mut list = match cluster::read(client, &place).await {
            Ok(list) => list,
            // Few clusters have twins, and without the definition of the kind hardly anybody may list them.
            Err(ClusterError::Missing(_) | ClusterError::Refused(_)) if group != KINDS[0].0 => {
                continue;
            }
            Err(error) => return Err(error),
        };
        let Value::Array(items) = list["items"].take() else {
            continue;
        };
        all.extend(items.into_iter().map(|mut item| {
            item["apiVersion"] = format!("{group}/{version}").into();
            item["kind"] = "HorizontalPodAutoscaler".into();
            item
        }));
    }
    Ok(all)
}

/// The autoscaler `name`; the built-in kind comes first.
///
/// # Errors
/// The server doesn't answer, or there is no such autoscaler.
pub(crate) async fn autoscaler(
    client: &kube::Client,
    namespace: &str,
    name: &str,
) -> Result<Value, ClusterError> {
    let place = |(group, version)| {
        let all = collection(group, version, namespace, AUTOSCALERS);
        format!("{all}/{}", segment(name))
    };
    match cluster::read(client, &place(KINDS[0])).await {
        Err(ClusterError::Missing(text)) => {
            let twin = cluster::read(client, &place(KINDS[1])).await;
            twin.map_err(|_| ClusterError::Missing(text))
        }
        found => found,
    }
}

impl<'a> Collector<'a> {
    /// Reads the targets of all these autoscalers, which are of one namespace.
    pub(crate) async fn new(
        client: &'a kube::Client,
        discovery: &Discovery,
        namespace: &'a str,
        autoscalers: Vec<Value>,
    ) -> Self {
        let references: BTreeSet<_> = autoscalers.iter().map(reference).collect();
        let targets = stream::iter(references).map(async |reference| {
            let found = target(client, discovery, namespace, &reference).await;
            (reference, found.unwrap_or_default())
        });
        let verticals = collection(
            "autoscaling.k8s.io",
            "v1",
            namespace,
            "verticalpodautoscalers",
        );
        let events = with_query(
            collection("", "v1", namespace, "events"),
            &[(
                "fieldSelector",
                "involvedObject.kind=HorizontalPodAutoscaler",
            )],
        );
        let (verticals, events) = join(
            cluster::read(client, &verticals),
            cluster::read(client, &events),
        )
        .await;
        Self {
            targets: targets.buffer_unordered(AT_ONCE).collect().await,
            client,
            namespace,
            autoscalers,
            common: verticals.into_iter().chain(events).collect(),
        }
    }

    /// The same for one autoscaler, with as many others as can claim its pods.
    pub(crate) async fn around(
        client: &'a kube::Client,
        namespace: &'a str,
        autoscaler: &Value,
    ) -> Self {
        let others = autoscalers(client, Some(namespace)).await;
        let others = others.unwrap_or_default().into_iter();
        let others = others
            .filter(|other| !is_same(other, autoscaler))
            .take(NEIGHBOURS_MAX);
        let all = [autoscaler.clone()].into_iter().chain(others).collect();
        Self::new(client, &Discovery::default(), namespace, all).await
    }

    /// Everything that decides one of the autoscalers.
    pub(crate) async fn objects(&self, autoscaler: &Value) -> Vec<Value> {
        let own = reference(autoscaler);
        let mut objects = vec![autoscaler.clone()];
        objects.extend(self.common.iter().cloned());
        let Some(target) = self.targets.get(&own) else {
            return objects;
        };
        objects.extend(target.objects.iter().cloned());
        let Some(selector) = &target.selector else {
            return objects;
        };
        let selector = selector.to_string();
        let of_pods = |place| with_query(place, &[("labelSelector", &selector)]);
        let pods = of_pods(collection("", "v1", self.namespace, "pods"));
        let owners = of_pods(collection("apps", "v1", self.namespace, "replicasets"));
        let (pods, owners) = join(
            cluster::read(self.client, &pods),
            cluster::read(self.client, &owners),
        )
        .await;
        let pods = pods.unwrap_or_default();
        objects.extend(self.neighbours(autoscaler, &own, &pods));
        objects.extend([pods]);
        objects.extend(owners);
        objects.extend(metrics::answers(self.client, autoscaler, &selector).await);
        objects
    }

    /// The targets, and what concerns all autoscalers.
    pub(crate) fn surroundings(&self) -> impl Iterator<Item = &Value> {
        let targets = self.targets.values().flat_map(|target| &target.objects);
        targets.chain(&self.common)
    }

    /// The answers of the metrics APIs to one of the autoscalers.
    pub(crate) async fn answers(&self, autoscaler: &Value) -> Vec<Value> {
        let target = self.targets.get(&reference(autoscaler));
        let Some(selector) = target.and_then(|target| target.selector.as_ref()) else {
            return Vec::new();
        };
        metrics::answers(self.client, autoscaler, &selector.to_string()).await
    }

    /// Other autoscalers that select one of the pods, with their targets.
    fn neighbours(&self, autoscaler: &Value, own: &str, pods: &Value) -> Vec<Value> {
        let pods = pods["items"].as_array().map_or(&[][..], Vec::as_slice);
        let mut found = Vec::new();
        for other in &self.autoscalers {
            let its = reference(other);
            let target = self.targets.get(&its);
            let selects = |selector: &Selector| {
                let labels = pods.iter().map(|pod| &pod["metadata"]["labels"]);
                let mut labels = labels.filter(|labels| labels.is_object());
                labels.any(|labels| selector.matches_with(|label| labels[label].as_str()))
            };
            let Some(target) = target.filter(|one| one.selector.as_ref().is_some_and(selects))
            else {
                continue;
            };
            if is_same(other, autoscaler) {
                continue;
            }
            found.push(other.clone());
            if its != own {
                found.extend(target.objects.iter().cloned());
            }
        }
        found
    }
}

impl Discovery {
    /// A page of the discovery; null if it can't be read.
    async fn read(&self, client: &kube::Client, place: &str) -> Arc<Value> {
        let mut known = self.0.lock().await;
        if !known.contains_key(place) {
            let found = cluster::read(client, place).await.unwrap_or_default();
            known.insert(place.to_owned(), Arc::new(found));
        }
        known[place].clone()
    }

    /// A version of the group that has the kind, and its resource. The controller also ignores the version in a reference.
    async fn served(
        &self,
        client: &kube::Client,
        group: &str,
        kind: &str,
    ) -> Option<(String, String)> {
        if group.is_empty() {
            return Some((
                "v1".to_owned(),
                self.resource(client, "/api/v1", kind).await?,
            ));
        }
        let place = format!("/apis/{}", segment(group));
        for served in self.read(client, &place).await["versions"].as_array()? {
            let version = served["version"].as_str()?;
            let place = format!("{place}/{}", segment(version));
            if let Some(resource) = self.resource(client, &place, kind).await {
                return Some((version.to_owned(), resource));
            }
        }
        None
    }

    /// The resource of a kind, such as `deployments`. The API server also finds a kind in lower case.
    pub(crate) async fn resource(
        &self,
        client: &kube::Client,
        place: &str,
        kind: &str,
    ) -> Option<String> {
        let known = self.read(client, place).await;
        let mut resources = known["resources"].as_array()?.iter();
        let found = resources.find(|one| {
            let is_kind = one["kind"]
                .as_str()
                .is_some_and(|own| own == kind || own.to_lowercase() == kind);
            is_kind && one["name"].as_str().is_some_and(|name| !name.contains('/'))
        })?;
        Some(found["name"].as_str()?.to_owned())
    }
}

fn reference(autoscaler: &Value) -> String {
    autoscaler["spec"]["scaleTargetRef"].to_string()
}

fn is_same(one: &Value, other: &Value) -> bool {
    one["metadata"]["name"] == other["metadata"]["name"] && one["apiVersion"] == other["apiVersion"]
}

/// The target of a reference; `None` if it can't be read.
async fn target(
    client: &kube::Client,
    discovery: &Discovery,
    namespace: &str,
    reference: &str,
) -> Option<Target> {
    let reference: Value = serde_json::from_str(reference).ok()?;
    let text = |key: &str| reference[key].as_str().unwrap_or_default();
    let (group, _) = text("apiVersion").split_once('/').unwrap_or_default();
    let (version, resource) = discovery.served(client, group, text("kind")).await?;
    let place = format!(
        "{}/{}",
        collection(group, &version, namespace, &resource),
        segment(text("name"))
    );
    let object = cluster::read(client, &place).await.ok()?;
    let Ok(mut scale) = cluster::read(client, &format!("{place}/scale")).await else {
        return Some(Target {
            objects: vec![object],
            selector: None,
        });
    };
    let selector = scale["status"]["selector"].as_str().unwrap_or_default();
    let selector = Selector::parse(selector)
        .ok()
        .filter(|_| !selector.is_empty());
    scale["kind"] = "Scale".into();
    Some(Target {
        objects: vec![object, scale],
        selector,
    })
}
