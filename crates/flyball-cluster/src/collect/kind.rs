//! The kinds of objects that a diagnosis reads.

use std::borrow::Cow;

use flyball_api::kinds::{self, Resource};
use flyball_client::path::{collection, with_query};
use flyball_client::rest_mapper::Mapping;

/// A kind that can be listed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Kind {
    group: Cow<'static, str>,
    version: Cow<'static, str>,
    pub(super) name: Cow<'static, str>,
    pub(super) resource: Cow<'static, str>,
    /// A field selector, if only some objects are of interest.
    fields: &'static str,
}

pub(super) static PODS: Kind = Kind::of(kinds::PODS);
pub(super) static REPLICA_SETS: Kind = Kind::of(kinds::REPLICA_SETS);
pub(super) static QUOTAS: Kind = Kind::of(kinds::RESOURCE_QUOTAS);
pub(super) static SCALED_OBJECTS: Kind = Kind::of(kinds::SCALED_OBJECTS);
pub(super) static SOURCES: Kind = Kind::of(kinds::METRIC_SOURCES);
pub(super) static VERTICALS: Kind = Kind::of(kinds::VERTICAL_AUTOSCALERS);
pub(super) static API_SERVICES: Kind = Kind::of(kinds::API_SERVICES);

/// The targets whose scale follows from the object itself.
pub(super) static PLAIN_TARGETS: [Kind; 2] =
    [Kind::of(kinds::DEPLOYMENTS), Kind::of(kinds::STATEFUL_SETS)];

/// The events that show what happened to a workload. A field selector can name only one kind.
pub(super) static EVENTS: [Kind; 4] = [
    Kind::events("involvedObject.kind=HorizontalPodAutoscaler"),
    Kind::events("involvedObject.kind=ScaledObject"),
    Kind::events("involvedObject.kind=Deployment"),
    Kind::events("involvedObject.kind=Pod,type=Warning"),
];
/// The events in which the cluster autoscaler says whether it adds a node for a pod. They are no warnings.
pub(super) static NODE_SCALE_UPS: [Kind; 2] = [
    Kind::events("involvedObject.kind=Pod,reason=NotTriggerScaleUp"),
    Kind::events("involvedObject.kind=Pod,reason=TriggeredScaleUp"),
];
/// The events about pods that could not be created.
pub(super) static REFUSALS: Kind = Kind::events("reason=FailedCreate");

impl Kind {
    const fn of(resource: Resource) -> Self {
        let (group, version) = resource.group_and_version();
        Self {
            group: Cow::Borrowed(group),
            version: Cow::Borrowed(version),
            name: Cow::Borrowed(resource.kind),
            resource: Cow::Borrowed(resource.plural),
            fields: "",
        }
    }

    const fn events(fields: &'static str) -> Self {
        let mut kind = Self::of(kinds::EVENTS);
        kind.fields = fields;
        kind
    }

    pub(super) fn group(&self) -> &str {
        &self.group
    }

    pub(super) fn api_version(&self) -> String {
        match self.group() {
            "" => self.version.to_string(),
            group => format!("{group}/{}", self.version),
        }
    }

    /// The path of its list; for all namespaces if `namespace` is empty.
    pub(super) fn path(&self, namespace: &str) -> String {
        let path = collection(&self.group, &self.version, namespace, &self.resource);
        with_query(path, &[("fieldSelector", self.fields)])
    }

    /// Whether a page says how many objects follow. With a selector, it doesn't.
    pub(super) const fn is_counted(&self) -> bool {
        self.fields.is_empty()
    }

    /// Whether controllers rewrite its objects all the time. A watch is not compressed, so it would cost more than new lists.
    pub(super) fn changes_often(&self) -> bool {
        [&SCALED_OBJECTS, &SOURCES, &VERTICALS].contains(&self)
    }
}

impl From<Mapping> for Kind {
    fn from(mapping: Mapping) -> Self {
        Self {
            group: mapping.group.into(),
            version: mapping.version.into(),
            name: mapping.kind.into(),
            resource: mapping.resource.into(),
            fields: "",
        }
    }
}
