//! The labels under which Prometheus has the series of one cluster.
//!
//! Unless a scrape honours labels, those of its target win: `namespace` is then that of kube-state-metrics, and the object's own
//! is `exported_namespace`. The same can happen to `pod` and `container`, but never to the series of cAdvisor.

use flyball_client::prometheus::Series;

use super::query::quoted;
use super::samples::{Labels, label};

const EXPORTED_NAMESPACE: &str = "exported_namespace";

#[derive(Clone, Debug)]
pub(crate) struct Place {
    /// The labels that only the series of the cluster have.
    cluster: Vec<(String, String)>,
    /// The labels of kube-state-metrics that have become `exported_…`.
    exported: Vec<&'static str>,
}

impl Place {
    /// `objects` are series of HPAs or workloads. If another scrape honours labels, that one is used.
    pub(crate) fn new(cluster: &[(String, String)], objects: &[Series]) -> Self {
        let all_have = |label: &str| objects.iter().all(|it| it.labels.contains_key(label));
        let is_exported = !objects.is_empty() && all_have(EXPORTED_NAMESPACE);

        // Such an object has no pod or container, so these labels are the target's.
        let labels = ["namespace", "pod", "container"].into_iter();
        Self {
            cluster: cluster.to_vec(),
            exported: labels.filter(|it| is_exported && all_have(it)).collect(),
        }
    }

    /// The matchers for the cluster, and for these labels, which replace those of the cluster with the same names.
    pub(crate) fn with(&self, more: &[(&str, &str)]) -> String {
        let cluster = self.cluster.iter().map(|(name, value)| (&**name, &**value));
        let cluster = cluster.filter(|(name, _)| more.iter().all(|(other, _)| other != name));

        let all = cluster.chain(more.iter().copied());
        let matchers = all.map(|(name, value)| format!("{name}={}", quoted(value)));
        matchers.collect::<Vec<_>>().join(",")
    }

    /// The matchers for the objects of a namespace: if the scrape honours labels, and if it doesn't.
    pub(crate) fn both_ways(&self, namespace: &str) -> [String; 2] {
        [
            self.with(&[("namespace", namespace), (EXPORTED_NAMESPACE, "")]),
            self.with(&[(EXPORTED_NAMESPACE, namespace)]),
        ]
    }

    /// The matchers for the series of kube-state-metrics about a namespace.
    pub(crate) fn of_objects(&self, namespace: &str) -> String {
        let [honoured, exported] = self.both_ways(namespace);
        if self.exported.is_empty() {
            honoured
        } else {
            exported
        }
    }

    /// The name that a label of kube-state-metrics has in Prometheus.
    pub(crate) fn label(&self, name: &str) -> String {
        if self.exported.contains(&name) {
            format!("exported_{name}")
        } else {
            name.to_owned()
        }
    }

    /// The value of that label in a series.
    pub(super) fn value<'l>(&self, labels: &'l Labels, name: &str) -> &'l str {
        label(labels, &self.label(name))
    }

    /// The name and the uid of a series' pod. A new pod of a StatefulSet has the name of an old one, but not its uid.
    pub(super) fn pod_and_uid<'l>(&self, labels: &'l Labels) -> (&'l str, &'l str) {
        let uid = labels.get("exported_uid").map(String::as_str);
        (
            self.value(labels, "pod"),
            uid.unwrap_or_else(|| label(labels, "uid")),
        )
    }

    /// A query for series of kube-state-metrics, whose result has their own `pod` and `container`.
    pub(crate) fn with_own_labels(&self, query: String) -> String {
        let labels = self.exported.iter().filter(|label| **label != "namespace");
        labels.fold(query, |query, label| {
            // Two replicas of kube-state-metrics still differ in `instance`.
            format!(r#"label_replace({query},"{label}","$1","exported_{label}","(.*)")"#)
        })
    }
}
