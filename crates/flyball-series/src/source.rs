//! The resource MetricSource, which says where the values of custom metrics come from, and the rule for which source serves which
//! metric of an autoscaler.
//!
//! A new field needs its rule in `source/validation.rs` and `source/definition.yaml`, and a case in `tests/specs.json`. Then run
//! `cargo xtask chart`.

pub mod request;
mod status;
pub mod validation;

use std::collections::BTreeMap;
use std::fmt;

use flyball_api::autoscaling::v2::{MetricIdentifier, MetricSpec};
use flyball_api::meta::ObjectMeta;
use flyball_api::selector::{LabelSelector, Selector};
use flyball_api::wire::nullable;
use serde::{Deserialize, Serialize};

use request::{Request, Subject};
pub use status::{Condition, Problem, Status};

/// The API group.
pub const GROUP: &str = "metrics.flyball.dev";
/// The only version.
pub const VERSION: &str = "v1";
/// The `apiVersion` of a manifest.
pub const API_VERSION: &str = "metrics.flyball.dev/v1";
/// The kind.
pub const KIND: &str = "MetricSource";
/// The name of the resource in paths and roles.
pub const PLURAL: &str = "metricsources";
/// The CustomResourceDefinition, in YAML.
pub const DEFINITION: &str = include_str!("source/definition.yaml");

/// The default window is this many periods.
pub(crate) const WINDOW_PERIODS: u32 = 5;
const PERIOD_SECONDS_MAX: u32 = 3600;

/// Metrics of one namespace, from its pods or from queries.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MetricSource {
    /// Name and namespace.
    #[serde(deserialize_with = "nullable")]
    pub metadata: ObjectMeta,
    /// What to read.
    #[serde(deserialize_with = "nullable")]
    pub spec: Spec,
    /// How that went.
    #[serde(deserialize_with = "nullable")]
    pub status: Status,
}

/// What a source reads. It has either `pods` or `prometheus`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Spec {
    /// The pods to scrape.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Pods>,
    /// The name that the controller's flags give to a Prometheus server.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prometheus: Option<String>,
    /// The label that confines queries to the namespace, if it is not the controller's default. The controller must allow it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespace_label: Option<String>,
    /// Whether queries read only series of the source's namespace. By default they do, unless the controller allows more.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confined: Option<bool>,
    /// See [`MetricSource::period_seconds`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub period_seconds: Option<i64>,
    /// The metrics that autoscalers can name.
    #[serde(deserialize_with = "nullable")]
    pub metrics: Vec<Metric>,
}

/// Which pods to scrape, and where.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Pods {
    /// Selects pods of the source's namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// The port.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<Port>,
    /// See [`Pods::path`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
}

impl Pods {
    /// The path with its query; `/metrics` by default.
    pub fn path(&self) -> &str {
        self.path.as_deref().unwrap_or("/metrics")
    }
}

/// A port of a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Port {
    /// Any port, even if no container declares it.
    Number(i64),
    /// The name of a port of a container or sidecar.
    Name(String),
}

impl fmt::Display for Port {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => number.fmt(f),
            Self::Name(name) => name.fmt(f),
        }
    }
}

/// One metric. It has exactly one of `gauge`, `rate`, `histogram` and `query`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Metric {
    /// The name that autoscalers use.
    pub name: String,
    /// Selects series, whose values are added.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gauge: Option<String>,
    /// Selects counters, whose increases per second are added.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<String>,
    /// Selects histograms, of which `quantile` is taken.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub histogram: Option<String>,
    /// A PromQL query.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
    /// Above 0, and at most 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quantile: Option<f64>,
    /// See [`MetricSource::window_seconds`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub window_seconds: Option<i64>,
    /// Whether an unused series, or a histogram without observations, means zero. The response must show that the metric exists.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub absent_as_zero: bool,
    /// Whether NaN in the result of a query means zero. With `absent_as_zero`, it does after ten minutes.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub nan_as_zero: bool,
    /// Whether the last value of a query is still used for a while after a failure. It is, unless this is false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_last_value: Option<bool>,
    /// The objects that it describes. It then serves only metrics of the type `Object`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub object: Option<DescribedObjects>,
    /// `Pods` or `External`, if it serves only metrics of that type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub only_for: Option<String>,
    /// A selector such as `verb=GET` that its series or query already apply. It then serves only metrics with exactly this selector.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub for_selector: Option<String>,
}

/// The objects that a metric describes, in the namespace of its source. It has `label`, `name` or both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DescribedObjects {
    /// The resource with its API group, such as `services` or `ingresses.networking.k8s.io`.
    pub resource: String,
    /// The label that has the name of the object in the result of a query.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    /// The name of the only object.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// The type of an autoscaler's metric, if a source can serve it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asked<'a> {
    /// A value for each pod.
    Pods,
    /// The total of the source with this name.
    Object(&'a str),
    /// All values.
    External,
}

impl<'a> Asked<'a> {
    /// What a metric asks for; `None` for resources, and for objects that are no MetricSource.
    pub fn of(spec: &'a MetricSpec) -> Option<(Self, &'a MetricIdentifier)> {
        match spec.r#type.as_str() {
            "Pods" => Some((Self::Pods, &spec.pods.as_ref()?.metric)),
            "External" => Some((Self::External, &spec.external.as_ref()?.metric)),
            "Object" => {
                let object = spec.object.as_ref()?;
                let described = &object.described_object;
                let (group, _) = described.api_version.split_once('/')?;
                let is_source = group == GROUP && described.kind == KIND;
                is_source.then_some((Self::Object(&described.name), &object.metric))
            }
            _ => None,
        }
    }
}

impl MetricSource {
    /// The time between two scrapes or queries: by default 3 for pods and 15 for Prometheus.
    pub fn period_seconds(&self) -> u32 {
        let usual = if self.spec.pods.is_some() { 3 } else { 15 };
        let seconds = self.spec.period_seconds.unwrap_or(usual);
        seconds.clamp(1, PERIOD_SECONDS_MAX.into()) as u32
    }

    /// The window of a rate or a histogram, by default five periods; `None` for other metrics.
    pub fn window_seconds(&self, metric: &Metric) -> Option<u32> {
        let own = metric.window_seconds.and_then(|own| own.try_into().ok());
        let has_window = metric.rate.is_some() || metric.histogram.is_some();
        has_window.then(|| own.unwrap_or_else(|| self.period_seconds() * WINDOW_PERIODS))
    }

    /// The pods for which it serves Pods metrics. Queries are for all pods of the namespace; an invalid selector selects none.
    pub fn selector(&self) -> Selector {
        let Some(pods) = &self.spec.pods else {
            return Selector::everything();
        };
        LabelSelector::compile(pods.selector.as_ref()).unwrap_or_else(|_| Selector::nothing())
    }

    /// Whether [`Self::selector`] matches a pod with these labels.
    pub fn selects(&self, labels: &BTreeMap<String, String>) -> bool {
        self.selector().matches(labels)
    }

    /// The index of the metric with which it serves a request from its own namespace. For [`Asked::Pods`] it must also select the pod.
    pub fn position(&self, asked: Asked<'_>, name: &str) -> Option<usize> {
        if matches!(asked, Asked::Object(source) if source != self.metadata.name) {
            return None;
        }
        let mut metrics = self.spec.metrics.iter();
        metrics.position(|metric| metric.name == name)
    }
}

/// The source that serves a metric of an autoscaler in `namespace` whose pods have these labels; `None` for the labels if they are not
/// known. Of several sources, this is the one that is tried first. Without a source, the metrics APIs are asked.
pub fn serving<'s>(
    sources: impl IntoIterator<Item = &'s MetricSource>,
    namespace: &str,
    spec: &MetricSpec,
    pod_labels: Option<&BTreeMap<String, String>>,
) -> Option<(&'s MetricSource, &'s Metric)> {
    let request = Request::of(spec, namespace)?;
    let pod_labels = pod_labels.filter(|_| request.subject == Subject::Pods);
    let offers = sources.into_iter().filter_map(|source| {
        let index = request.position(source)?;
        let fits = source.metadata.namespace == namespace
            && pod_labels.is_none_or(|labels| source.selects(labels));
        fits.then(|| (source, &source.spec.metrics[index]))
    });
    offers.min_by_key(|(source, metric)| (request.rank(metric), &source.metadata.name))
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_metric_is_served_by_the_first_source_of_its_namespace_that_has_it_for_its_pods() {
        let sources = [
            ("shop", "b", "web"),
            ("shop", "a", "api"),
            ("bank", "c", "db"),
        ];
        let sources = sources.map(|(namespace, name, app)| {
            let spec = json!({
                "pods": {"selector": {"matchLabels": {"app": app}}},
                "metrics": [{"name": "load"}],
            });
            from_value(json!({
                "metadata": {"namespace": namespace, "name": name},
                "spec": spec,
            }))
            .unwrap()
        });
        let metric = json!({"name": "load"});
        let pods = json!({"type": "Pods", "pods": {"metric": metric}});
        let object = |kind: &str, name: &str| json!({"type": "Object", "object": {"metric": metric, "describedObject": {"apiVersion": API_VERSION, "kind": kind, "name": name}}});
        for (spec, app, expected) in [
            (pods.clone(), Some("web"), Some("b")),
            (pods.clone(), Some("db"), None),
            (pods, None, Some("a")),
            (
                json!({"type": "Pods", "pods": {"metric": {"name": "other"}}}),
                None,
                None,
            ),
            (
                json!({"type": "External", "external": {"metric": metric}}),
                Some("db"),
                Some("a"),
            ),
            (object(KIND, "b"), Some("db"), Some("b")),
            (object(KIND, "c"), None, None),
            (object("Service", "b"), None, None),
        ] {
            let labels = app.map(|app| BTreeMap::from([("app".to_owned(), app.to_owned())]));
            let found = serving(
                &sources,
                "shop",
                &from_value(spec.clone()).unwrap(),
                labels.as_ref(),
            );
            assert_eq!(
                found.map(|(source, _)| &*source.metadata.name),
                expected,
                "{spec}"
            );
        }
    }
}
