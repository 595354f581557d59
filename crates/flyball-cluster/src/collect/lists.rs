//! Reads the objects of many autoscalers with one list for each kind, instead of seven requests for each autoscaler. If a list is
//! not allowed or too long, its objects are still read one by one.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use flyball_api::pod::{Pod, PodMeta};
use flyball_api::selector::Selector;
use flyball_controller::labelled::Labelled;
use flyball_controller::path::collection;
use flyball_controller::source::{FromProtobuf, RoundError, Source, Watched};
use futures::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use serde_json::{Value, json};

use crate::Cluster;

/// From this number of autoscalers on, lists are read.
const FROM: usize = 50;
/// **Bound:** objects of one kind for each autoscaler. A longer list is mostly about other workloads.
const OBJECTS_FOR_EACH: usize = 50;

/// A kind that can be listed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Kind {
    api_version: &'static str,
    name: &'static str,
    /// With a query, if only some objects are of interest.
    resource: &'static str,
}

pub(super) const PODS: Kind = Kind::new("v1", "Pod", "pods");
pub(super) const USAGE: Kind = Kind::new("metrics.k8s.io/v1beta1", "PodMetrics", "pods");
pub(super) const OWNERS: Kind = Kind::new("apps/v1", "ReplicaSet", "replicasets");
pub(super) const VERTICALS: Kind = Kind::new(
    "autoscaling.k8s.io/v1",
    "VerticalPodAutoscaler",
    "verticalpodautoscalers",
);
/// The events that show what happened to a workload. A field selector can name only one kind.
pub(super) const EVENTS: [Kind; 4] = [
    Kind::events("events?fieldSelector=involvedObject.kind%3DHorizontalPodAutoscaler"),
    Kind::events("events?fieldSelector=involvedObject.kind%3DScaledObject"),
    Kind::events("events?fieldSelector=involvedObject.kind%3DDeployment"),
    Kind::events("events?fieldSelector=involvedObject.kind%3DPod,type%3DWarning"),
];
/// The targets whose scale follows from the object itself.
const TARGETS: [Kind; 2] = [
    Kind::new("apps/v1", "Deployment", "deployments"),
    Kind::new("apps/v1", "StatefulSet", "statefulsets"),
];

impl Kind {
    const fn new(api_version: &'static str, name: &'static str, resource: &'static str) -> Self {
        Self {
            api_version,
            name,
            resource,
        }
    }

    const fn events(resource: &'static str) -> Self {
        Self::new("v1", "Event", resource)
    }

    pub(super) fn resource(self) -> &'static str {
        self.resource.split('?').next().unwrap_or_default()
    }

    /// The path of its list; for all namespaces if `namespace` is empty.
    pub(super) fn path(self, namespace: &str) -> String {
        let (group, version) = self
            .api_version
            .split_once('/')
            .unwrap_or(("", self.api_version));
        collection(group, version, namespace, "") + self.resource
    }
}

/// The lists that could be read, by kind and namespace.
#[derive(Default)]
pub(crate) struct Lists(BTreeMap<Kind, List>);

/// Objects stay JSON text until they are used, which takes a tenth of the memory.
type List = BTreeMap<String, Labelled<Box<str>>>;

impl Lists {
    /// Reads what a number of `autoscalers` need, of one namespace or of all. Listed pods have only the fields of [`Pod`].
    pub(super) async fn read(
        cluster: &Cluster,
        namespace: Option<&str>,
        autoscalers: usize,
    ) -> Self {
        if autoscalers < FROM {
            return Self::default();
        }

        let reader = Reader {
            cluster,
            namespace: namespace.unwrap_or_default(),
            limit: autoscalers * OBJECTS_FOR_EACH,
        };

        let pods = async {
            let pods = reader.list::<Pod>(PODS).await?;
            // This list has no pages, so it is only read if there are not too many pods.
            Some([Some(pods), reader.list::<Box<RawValue>>(USAGE).await])
        };
        let whole = TARGETS.into_iter().chain([VERTICALS]).chain(EVENTS);
        let whole = join_all(whole.map(|kind| reader.list::<Box<RawValue>>(kind)));

        let (pods, owners, whole) = futures::join!(pods, reader.list::<Head>(OWNERS), whole);
        let lists = pods.into_iter().flatten().chain([owners]).chain(whole);
        Self(lists.flatten().collect())
    }

    /// Whether the kind was listed.
    pub(super) fn has(&self, kind: Kind) -> bool {
        self.0.contains_key(&kind)
    }

    /// The list that the server would return for this selector; `None` if the kind was not listed.
    pub(super) fn select(&self, kind: Kind, namespace: &str, selector: &Selector) -> Option<Value> {
        let items = self.items(kind, namespace, selector)?;
        let mut list =
            json!({"apiVersion": kind.api_version, "kind": format!("{}List", kind.name)});
        list["items"] = items.collect();
        Some(list)
    }

    /// The workloads of a namespace that were listed.
    pub(super) fn targets(&self, namespace: &str) -> Vec<Value> {
        let all = Selector::everything();
        let lists = TARGETS
            .into_iter()
            .filter_map(|kind| self.items(kind, namespace, &all));
        lists.flatten().collect()
    }

    fn items<'a>(
        &'a self,
        kind: Kind,
        namespace: &str,
        selector: &'a Selector,
    ) -> Option<impl Iterator<Item = Value>> {
        let found = self.0.get(&kind)?.get(namespace).into_iter();
        let found = found.flat_map(|objects| objects.select(selector));
        Some(found.filter_map(move |(_, json)| {
            let mut object: Value = serde_json::from_str(json).ok()?;
            if !TARGETS.contains(&kind) {
                object["metadata"].as_object_mut()?.remove("managedFields");
            }
            object["apiVersion"] = kind.api_version.into();
            object["kind"] = kind.name.into();
            Some(object)
        }))
    }
}

struct Reader<'a> {
    cluster: &'a Cluster,
    namespace: &'a str,
    limit: usize,
}

impl Reader<'_> {
    /// Lists a kind, and keeps the fields that `T` has.
    async fn list<T: Serialize>(&self, kind: Kind) -> Option<(Kind, List)>
    where
        Item<T>: Watched,
    {
        let source = Source::new(
            self.cluster.client.clone(),
            self.cluster.clock.clone(),
            kind.path(self.namespace),
            kind.name,
        );

        let mut list = List::new();
        let mut count = 0;
        let keep = |Item::<T>(metadata, object)| {
            let json = serde_json::to_string(&object).unwrap_or_default();
            let objects = list.entry(metadata.namespace).or_default();
            objects.insert(
                &Arc::new(metadata.labels),
                metadata.name.into(),
                json.as_str().into(),
            );

            count += 1;
            if count > self.limit {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        };

        match source.list_each(keep).await {
            Ok(version) => version.map(|_| (kind, list)),
            // The kind is not installed.
            Err(RoundError::Api(error)) if error.code() == Some(404) => Some((kind, List::new())),
            Err(_) => None,
        }
    }
}

/// An object of a list, and its metadata.
struct Item<T>(PodMeta, T);

/// Only the metadata of an object.
#[derive(Serialize, Deserialize)]
struct Head {
    metadata: PodMeta,
}

impl Watched for Item<Pod> {
    const FROM_PROTOBUF: Option<FromProtobuf<Self>> =
        Some(|pod| Pod::from_protobuf(pod).map(|pod| Self(pod.metadata.clone(), pod)));

    fn decode(json: &str) -> serde_json::Result<Self> {
        serde_json::from_str(json).map(|pod: Pod| Self(pod.metadata.clone(), pod))
    }
}

impl Watched for Item<Head> {
    fn decode(json: &str) -> serde_json::Result<Self> {
        serde_json::from_str(json).map(|head: Head| Self(head.metadata.clone(), head))
    }
}

impl Watched for Item<Box<RawValue>> {
    fn decode(json: &str) -> serde_json::Result<Self> {
        let Head { metadata } = serde_json::from_str(json)?;
        Ok(Self(metadata, serde_json::from_str(json)?))
    }
}
