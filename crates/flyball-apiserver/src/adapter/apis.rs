//! The APIs of an adapter, and their discovery. Only those with an APIService can be reached.
//!
//! Each is also served in a group of `flyball.dev`. There a user can preview the values while another server still has the real API.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::request::GroupVersion;

const DOMAINS: [&str; 2] = ["k8s.io", "flyball.dev"];
/// Stands for all external metrics. Their own names would become resources, which kubectl could confuse with real ones.
const EXTERNAL_RESOURCE: &str = "externalmetrics";
/// Stands for the custom metrics while there are none. client-go takes an empty list for a failure.
const ANY_METRIC: &str = "*";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Api {
    Custom,
    External,
}

impl Api {
    const ALL: [Self; 2] = [Self::Custom, Self::External];

    pub(super) fn of(asked: &GroupVersion) -> Option<Self> {
        Self::ALL.into_iter().find(|api| {
            api.groups().contains(&asked.group) && api.versions().contains(&&*asked.version)
        })
    }

    fn groups(self) -> [String; 2] {
        DOMAINS.map(|domain| match self {
            Self::Custom => format!("custom.metrics.{domain}"),
            Self::External => format!("external.metrics.{domain}"),
        })
    }

    const fn versions(self) -> &'static [&'static str] {
        match self {
            Self::Custom => &["v1beta2", "v1beta1"],
            Self::External => &["v1beta1"],
        }
    }

    const fn kind(self) -> &'static str {
        match self {
            Self::Custom => "MetricValueList",
            Self::External => "ExternalMetricValueList",
        }
    }

    /// The discovery of one version, which users read to see the metrics. Each name has whether it is served in a namespace.
    pub(super) fn resources(
        self,
        asked: &GroupVersion,
        mut names: BTreeMap<String, bool>,
    ) -> Value {
        if names.is_empty() {
            let any = match self {
                Self::Custom => format!("pods/{ANY_METRIC}"),
                Self::External => EXTERNAL_RESOURCE.to_owned(),
            };
            names.insert(any, true);
        }

        let resource = |(name, is_namespaced): (String, bool)| json!({"name": name, "singularName": "", "namespaced": is_namespaced, "kind": self.kind(), "verbs": ["get"]});
        let resources: Value = names.into_iter().map(resource).collect();

        let GroupVersion { group, version } = asked;
        json!({"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": format!("{group}/{version}"), "resources": resources})
    }

    fn aggregated_version(self, group: &str, version: &str, metrics: &BTreeSet<String>) -> Value {
        let kind = json!({"group": group, "version": version, "kind": self.kind()});
        let resource = match self {
            Self::Custom => {
                let metrics = metrics.iter().map(
                    |name| json!({"subresource": name, "responseKind": kind, "verbs": ["get"]}),
                );
                json!({"resource": "pods", "scope": "Namespaced", "subresources": metrics.collect::<Value>()})
            }
            Self::External => {
                json!({"resource": EXTERNAL_RESOURCE, "scope": "Namespaced", "responseKind": kind, "verbs": ["get"]})
            }
        };
        json!({"version": version, "resources": [resource], "freshness": "Current"})
    }
}

/// Discovery as the aggregator reads it. Without this it would ask for [`Api::resources`] as a user without permissions, and
/// controllers would not find the API. Every client of the cluster downloads it, so it lacks the many metrics of rules.
pub(super) fn aggregated(mut metrics: BTreeSet<String>) -> Value {
    if metrics.is_empty() {
        metrics.insert(ANY_METRIC.to_owned());
    }

    let mut groups = Vec::new();
    for api in Api::ALL {
        for group in api.groups() {
            let versions = api
                .versions()
                .iter()
                .map(|version| api.aggregated_version(&group, version, &metrics));
            groups.push(
                json!({"metadata": {"name": group}, "versions": versions.collect::<Value>()}),
            );
        }
    }
    json!({"kind": "APIGroupDiscoveryList", "apiVersion": "apidiscovery.k8s.io/v2", "metadata": {}, "items": groups})
}
