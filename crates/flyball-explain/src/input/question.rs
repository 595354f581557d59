//! The requests to the metrics APIs that an explanation needs, and the form of their answers in a bundle.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec};
use flyball_api::selector::LabelSelector;
use flyball_hpa::reading::group_of;
use flyball_series::source::request::plural;
use serde_json::{Value, json};

use crate::input::served::identifier;

/// One of the three metrics APIs.
#[derive(Debug)]
pub struct Api {
    /// Its API group.
    pub group: &'static str,
    /// The versions to try, in order.
    pub versions: &'static [&'static str],
    /// The kind of its answers.
    list: &'static str,
}

const RESOURCE: Api = Api {
    group: "metrics.k8s.io",
    versions: &["v1beta1"],
    list: "PodMetricsList",
};
/// Many adapters are only registered with the older version.
const CUSTOM: Api = Api {
    group: "custom.metrics.k8s.io",
    versions: &["v1beta2", "v1beta1"],
    list: "MetricValueList",
};
const EXTERNAL: Api = Api {
    group: "external.metrics.k8s.io",
    versions: &["v1beta1"],
    list: "ExternalMetricValueList",
};

/// The API group of `resource`, `custom` or `external` metrics.
pub(crate) fn group(api: &str) -> String {
    match api {
        "resource" => "metrics.k8s.io".to_owned(),
        api => format!("{api}.metrics.k8s.io"),
    }
}

/// The API that serves metrics of this type.
pub(crate) fn api(type_name: &str) -> &'static str {
    match type_name {
        "External" => "external",
        "Pods" | "Object" => "custom",
        _ => "resource",
    }
}

/// One request, as the controller sends it. Nothing is percent-encoded yet.
#[derive(Debug)]
pub struct Question {
    /// Who is asked.
    pub api: &'static Api,
    /// The parts of the path after the namespace.
    place: Vec<String>,
    /// The parameters; an empty one can be left out.
    pub query: Vec<(&'static str, String)>,
    namespace: String,
    /// The selector of the metric.
    selector: LabelSelector,
}

impl Question {
    /// The usage of the pods that the selector `pods` matches, and every other metric of the autoscaler.
    pub fn all(hpa: &HorizontalPodAutoscaler, pods: &str) -> Vec<Self> {
        let namespace = &hpa.metadata.namespace;
        let usage = Self {
            api: &RESOURCE,
            place: vec!["pods".to_owned()],
            query: vec![("labelSelector", pods.to_owned())],
            namespace: namespace.clone(),
            selector: LabelSelector::default(),
        };
        let others = hpa
            .spec
            .metrics
            .iter()
            .filter_map(|metric| Self::of(metric, namespace, pods));
        [usage].into_iter().chain(others).collect()
    }

    fn of(spec: &MetricSpec, namespace: &str, pods: &str) -> Option<Self> {
        let metric = identifier(spec)?;
        let selector = metric.selector.clone().unwrap_or_default();
        let series = LabelSelector::compile(Some(&selector)).ok()?.to_string();

        let (api, mut place, query) = match spec.r#type.as_str() {
            "External" => (&EXTERNAL, Vec::new(), vec![("labelSelector", series)]),
            "Pods" => {
                let query = vec![
                    ("labelSelector", pods.to_owned()),
                    ("metricLabelSelector", series),
                ];
                (&CUSTOM, vec!["pods".to_owned(), "*".to_owned()], query)
            }
            _ => (
                &CUSTOM,
                described(spec)?,
                vec![("metricLabelSelector", series)],
            ),
        };
        place.push(metric.name.clone());

        Some(Self {
            api,
            place,
            query,
            namespace: namespace.to_owned(),
            selector,
        })
    }

    /// The parts of the path in one version of the API.
    pub fn path<'a>(&'a self, version: &'a str) -> Vec<&'a str> {
        let start = [
            "apis",
            self.api.group,
            version,
            "namespaces",
            &self.namespace,
        ];
        start
            .into_iter()
            .chain(self.place.iter().map(String::as_str))
            .collect()
    }

    /// The object for a bundle. `response` is the list, or the HTTP status code of an error. Two metrics can differ only in their
    /// selector, so that is kept with the list.
    pub fn answered(&self, version: &str, response: Result<Value, u16>) -> Value {
        let metadata = json!({"selfLink": format!("/{}", self.path(version).join("/"))});
        match response {
            Ok(mut list) => {
                let mut answer = json!({"apiVersion": list["apiVersion"], "kind": self.api.list, "metadata": metadata, "selector": self.selector});
                answer["items"] = list.get_mut("items").map_or_default(Value::take);
                // Flyball's server names the rule of prometheus-adapter that it has used.
                if let Some(rule) = list.get_mut("rule") {
                    answer["rule"] = rule.take();
                }
                answer
            }
            Err(code) => json!({"kind": "Status", "code": code, "metadata": metadata}),
        }
    }
}

/// The parts of the URL that name the object of an Object metric: its resource and name, or `metrics` if the object is the namespace.
fn described(spec: &MetricSpec) -> Option<Vec<String>> {
    let object = &spec.object.as_ref()?.described_object;
    let resource = match group_of(&object.api_version).unwrap_or_default() {
        "" if object.kind == "Namespace" => return Some(vec!["metrics".to_owned()]),
        "" => plural(&object.kind),
        group => format!("{}.{group}", plural(&object.kind)),
    };
    Some(vec![resource, object.name.clone()])
}
