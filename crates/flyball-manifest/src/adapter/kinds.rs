//! The kinds of objects in a cluster, by the names that rules and requests give them.
//!
//! Source: apimachinery `meta.DefaultRESTMapper.ResourcesFor`, with the priorities of client-go's `restmapper`.

use std::collections::BTreeMap;

use flyball_series::source::request::{NAMESPACES, plural};

use super::AdapterConfig;
use super::labels::ObjectLabels;

/// The kinds that metrics often describe, each with its group.
const COMMON: [(&str, &str); 8] = [
    ("", "Node"),
    ("", "Service"),
    ("", "PersistentVolumeClaim"),
    ("apps", "Deployment"),
    ("apps", "StatefulSet"),
    ("apps", "DaemonSet"),
    ("batch", "Job"),
    ("networking.k8s.io", "Ingress"),
];

/// A kind of objects that a metric can describe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObjectKind {
    /// Empty for the core group.
    pub group: String,
    /// The preferred one.
    pub version: String,
    /// As in a manifest.
    pub kind: String,
    /// The name of its resource.
    pub plural: String,
    /// In lower case.
    pub singular: String,
}

impl ObjectKind {
    /// A kind that has the usual names.
    pub fn usual(group: &str, kind: &str) -> Self {
        Self {
            group: group.to_owned(),
            version: "v1".to_owned(),
            kind: kind.to_owned(),
            plural: plural(kind),
            singular: kind.to_lowercase(),
        }
    }

    pub(super) fn pod() -> Self {
        Self::usual("", "Pod")
    }

    pub(super) fn namespace() -> Self {
        Self::usual("", "Namespace")
    }

    /// The `apiVersion` of its objects.
    pub fn api_version(&self) -> String {
        let both = format!("{}/{}", self.group, self.version);
        both.trim_start_matches('/').to_owned()
    }

    /// With its group, as in `ingresses.networking.k8s.io`.
    pub fn resource(&self) -> String {
        let both = format!("{}.{}", self.plural, self.group);
        both.trim_end_matches('.').to_owned()
    }

    /// Like kubectl, the adapter accepts the start of a group, and the singular.
    pub(super) fn is_named(&self, group: &str, resource: &str) -> bool {
        let is_same = |own: &str| own.eq_ignore_ascii_case(resource);
        self.group.starts_with(group) && (is_same(&self.singular) || is_same(&self.plural))
    }

    /// Whether the adapter serves its metrics in a namespace. It knows only three kinds that have none.
    pub fn is_namespaced(&self) -> bool {
        let without = [NAMESPACES, "nodes", "persistentvolumes"];
        !self.group.is_empty() || !without.contains(&self.plural.as_str())
    }
}

/// All kinds of a cluster.
#[derive(Debug)]
pub struct Kinds {
    /// By singular and by plural.
    by_name: BTreeMap<String, Vec<ObjectKind>>,
}

impl Kinds {
    /// `all` are in the order of discovery: if two have the same name, the first is meant. Pods and namespaces are always known.
    pub fn new(all: impl IntoIterator<Item = ObjectKind>) -> Self {
        let mut by_name = BTreeMap::<_, Vec<_>>::new();
        let always = [ObjectKind::pod(), ObjectKind::namespace()];

        for kind in always.into_iter().chain(all) {
            for name in [&kind.singular, &kind.plural] {
                by_name.entry(name.clone()).or_default().push(kind.clone());
            }
        }
        Self { by_name }
    }

    /// Stands in for those of a cluster: the common kinds, those that autoscalers describe, and any others that the rules name.
    pub fn assumed(
        described: impl IntoIterator<Item = ObjectKind>,
        config: &AdapterConfig,
    ) -> Self {
        let common = COMMON.map(|(group, kind)| ObjectKind::usual(group, kind));
        let all: Vec<_> = common.into_iter().chain(described).collect();
        let known = Self::new(all.clone());

        let labels = config.all().filter_map(|rule| rule.labels().ok());
        let named = labels.flat_map(ObjectLabels::named_kinds);
        let others = named.filter(|kind| known.find(&kind.group, &kind.plural).is_none());
        Self::new(all.into_iter().chain(others))
    }

    pub(super) fn find(&self, group: &str, resource: &str) -> Option<&ObjectKind> {
        let named = self.by_name.get(&resource.to_lowercase())?;
        let exact = named.iter().find(|kind| kind.group == group);
        exact.or_else(|| named.iter().find(|kind| kind.is_named(group, resource)))
    }
}
