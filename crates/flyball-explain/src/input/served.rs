//! What the metrics APIs answer to this autoscaler, and what they would answer if one of its metrics were another one.

use std::collections::BTreeSet;

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, MetricIdentifier, MetricSpec, MetricStatus, MetricValueStatus,
};
use flyball_api::selector::{LabelSelector, Selector};
use flyball_core::metric::{Aim, Metric};
use flyball_core::policy::Text;
use flyball_core::time::Instant;
use flyball_hpa::metrics_list::{ExternalList, MetricList, PodMetricsList, Samples};
use flyball_hpa::reading::group_of;
use flyball_series::source::request::plural;

/// The answers, by what was asked for.
#[derive(Clone, Debug, Default)]
pub struct Served {
    /// The resource metrics of the pods; `None` if there is no answer.
    pub resource: Option<PodMetricsList>,
    /// Lists of the custom metrics API.
    pub custom: Vec<Custom>,
    /// Lists of the external metrics API.
    pub external: Vec<External>,
    /// What the absence of an answer means.
    pub absent: Absent,
    /// APIs that whoever collected the answers wasn't allowed to ask: `resource`, `custom`, `external`.
    pub forbidden: BTreeSet<&'static str>,
}

/// What it means that there is no answer to a question.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Absent {
    /// The API failed, as it would fail for the controller.
    #[default]
    Failed,
    /// Nobody has asked: the figures in the status of the autoscaler are the last ones known.
    NotAsked,
}

/// One list of the custom metrics API.
#[derive(Clone, Debug)]
pub struct Custom {
    /// The resource that it describes, such as `pods` or `ingresses.networking.k8s.io`; `metrics` for a namespace.
    pub resource: String,
    /// The object, or `*`.
    pub object: String,
    /// The metric.
    pub metric: String,
    /// The selector of the request, if it is known.
    pub selector: Option<Selector>,
    /// The figures.
    pub list: MetricList,
}

/// One list of the external metrics API.
#[derive(Clone, Debug)]
pub struct External {
    /// The metric.
    pub metric: String,
    /// The selector of the request, if it is known.
    pub selector: Option<Selector>,
    /// The series.
    pub list: ExternalList,
}

/// The answer to the question that one metric of an autoscaler asks.
#[derive(Clone, Debug)]
pub enum Answer {
    /// One sample a pod.
    PerPod(Samples),
    /// One figure of an object, in thousandths, and when it was measured.
    Object(i64, Option<Instant>),
    /// The series of an external metric.
    External(Vec<Series>),
    /// The selector of the metric can't be used.
    BadSelector(Text),
    /// There is no figure; the text is what the controller would say of it.
    Unavailable(Text),
    /// Nobody asked. The status of the autoscaler has this figure of the last sync.
    InStatus(MetricValueStatus),
    /// Nobody asked, and the status has no figure.
    Unknown,
}

/// One series of an external metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Series {
    /// The figure in thousandths.
    pub value: i64,
    /// When it was measured.
    pub at: Option<Instant>,
}

impl Served {
    /// The answer to `spec`; `metric` is its form in the core, `status` what the last sync noted of it.
    pub fn answer(
        &self,
        spec: &MetricSpec,
        metric: &Metric,
        status: Option<&MetricStatus>,
    ) -> Answer {
        if metric.aim() == Aim::Nothing {
            // The core finds the fault in the specification before it looks at the answer.
            return Answer::Unavailable("not asked for".into());
        }

        let selector = match identifier(spec).map(compile) {
            Some(Err(text)) => return Answer::BadSelector(text),
            Some(Ok(selector)) => selector,
            None => Selector::everything(),
        };

        let found = match spec.r#type.as_str() {
            "Pods" => spec
                .pods
                .as_ref()
                .and_then(|pods| self.of_pods(&pods.metric.name, &selector)),
            "Object" => self.of_object(spec, &selector),
            "External" => self.of_external(spec, &selector),
            _ => self.of_resource(metric),
        };
        found.unwrap_or_else(|| self.absent(spec, status))
    }

    /// Whether the custom metrics API answers at all.
    pub(crate) fn has_custom(&self) -> bool {
        !self.custom.is_empty()
    }

    /// The metrics that are served for pods, for an object, or as external ones.
    pub fn names(&self, type_name: &str) -> Vec<&str> {
        let custom = |pods: bool| {
            self.custom
                .iter()
                .filter(move |one| (one.object == "*") == pods)
        };
        match type_name {
            "Pods" => custom(true).map(|one| one.metric.as_str()).collect(),
            "Object" => custom(false).map(|one| one.metric.as_str()).collect(),
            "External" => self
                .external
                .iter()
                .map(|one| one.metric.as_str())
                .collect(),
            _ => Vec::new(),
        }
    }

    /// The largest amount that is served for the metrics with this name, without its sign; 0 if there is none.
    pub(crate) fn largest(&self, name: &str) -> f64 {
        let custom = self.custom.iter().filter(|one| one.metric == name);
        let custom = custom.flat_map(|one| one.list.quantities());

        let external = self.external.iter().filter(|one| one.metric == name);
        let external = external.flat_map(|one| one.list.items.iter().map(|item| &item.value));

        let amounts = custom
            .chain(external)
            .map(|value| value.approximate_f64().abs());
        amounts.fold(0.0, f64::max)
    }

    fn of_resource(&self, metric: &Metric) -> Option<Answer> {
        let list = self.resource.as_ref()?;
        if list.is_empty() {
            return Some(empty("resource"));
        }
        let container = metric.container().map(AsRef::as_ref);
        let resource = metric.resource()?;
        Some(Answer::PerPod(list.samples(resource, container)))
    }

    fn of_pods(&self, name: &str, selector: &Selector) -> Option<Answer> {
        let found = self.custom.iter().find(|one| {
            one.object == "*" && one.metric == name && is_for(one.selector.as_ref(), selector)
        })?;
        Some(if found.list.is_empty() {
            empty("custom")
        } else {
            Answer::PerPod(found.list.samples())
        })
    }

    fn of_object(&self, spec: &MetricSpec, selector: &Selector) -> Option<Answer> {
        let source = spec.object.as_ref()?;
        let described = &source.described_object;
        let group = group_of(&described.api_version).unwrap_or_default();
        let found = self.custom.iter().find(|one| {
            let is_namespace = described.kind == "Namespace" && one.resource == "metrics";
            one.metric == source.metric.name
                && is_for(one.selector.as_ref(), selector)
                && (is_namespace
                    || one.object == described.name
                        && is_resource(&one.resource, &described.kind, group))
        })?;
        Some(match found.list.single() {
            Some(value) => Answer::Object(value, found.list.newest()),
            None => Answer::Unavailable(
                format!(
                    "unable to fetch metrics from custom metrics API: the custom metrics \
                     API server returned {} results when we asked for exactly one",
                    found.list.len()
                )
                .into(),
            ),
        })
    }

    fn of_external(&self, spec: &MetricSpec, selector: &Selector) -> Option<Answer> {
        let name = &spec.external.as_ref()?.metric.name;
        let found = self
            .external
            .iter()
            .find(|one| one.metric == *name && is_for(one.selector.as_ref(), selector))?;

        let series: Vec<_> = found
            .list
            .items
            .iter()
            // A list that was saved by hand may have more series. Adapters such as KEDA return no labels.
            .filter(|item| {
                found.selector.is_some()
                    || item.metric_labels.is_empty()
                    || selector.matches(&item.metric_labels)
            })
            .map(|item| Series {
                value: item.value.milli_value(),
                at: item.timestamp.map(|time| Instant(time.millis())),
            })
            .collect();

        Some(if series.is_empty() {
            empty("external")
        } else {
            Answer::External(series)
        })
    }

    /// Drops the answers, so that the values in the status count. If the pods could not be read, a decision with the answers would
    /// fail as if there were no pods.
    pub(super) fn use_status(&mut self) {
        *self = Self {
            absent: Absent::NotAsked,
            forbidden: std::mem::take(&mut self.forbidden),
            ..Self::default()
        };
    }

    fn absent(&self, spec: &MetricSpec, status: Option<&MetricStatus>) -> Answer {
        let (api, has_api) = match spec.r#type.as_str() {
            "Pods" | "Object" => ("custom", self.has_custom()),
            "External" => ("external", !self.external.is_empty()),
            _ => ("resource", false),
        };
        if self.absent == Absent::NotAsked || self.forbidden.contains(api) {
            return status
                .and_then(current)
                .cloned()
                .map_or(Answer::Unknown, Answer::InStatus);
        }
        let why = if has_api {
            "the metric is not served"
        } else {
            "the API does not answer"
        };
        Answer::Unavailable(format!("unable to fetch metrics from {api} metrics API: {why}").into())
    }
}

/// Whether a list can be the answer to a request with this selector.
fn is_for(asked: Option<&Selector>, selector: &Selector) -> bool {
    asked.is_none_or(|asked| asked == selector)
}

pub(crate) fn identifier(spec: &MetricSpec) -> Option<&MetricIdentifier> {
    match spec.r#type.as_str() {
        "Pods" => spec.pods.as_ref().map(|one| &one.metric),
        "Object" => spec.object.as_ref().map(|one| &one.metric),
        "External" => spec.external.as_ref().map(|one| &one.metric),
        _ => None,
    }
}

fn compile(metric: &MetricIdentifier) -> Result<Selector, Text> {
    if metric.selector.is_none() {
        return Ok(Selector::everything());
    }
    LabelSelector::compile(metric.selector.as_ref()).map_err(|error| error.to_string().into())
}

fn empty(api: &str) -> Answer {
    Answer::Unavailable(format!("no metrics returned from {api} metrics API").into())
}

/// Whether `resource`, such as `ingresses.networking.k8s.io`, is the plural of `kind`.
fn is_resource(resource: &str, kind: &str, group: &str) -> bool {
    let (name, of_group) = resource.split_once('.').unwrap_or((resource, ""));
    name == plural(kind) && (of_group == group || of_group.is_empty())
}

/// The entry of the status for a metric of the specification. Some versions of the API list them in another order.
pub(crate) fn entry(hpa: &HorizontalPodAutoscaler, index: usize) -> Option<&MetricStatus> {
    let spec = hpa.spec.metrics.get(index)?;
    let is_own = |entry: &&MetricStatus| {
        let resource = spec.resource.as_ref().zip(entry.resource.as_ref());
        let container = spec.container_resource.as_ref();
        let container = container.zip(entry.container_resource.as_ref());
        let named = [
            entry.pods.as_ref().map(|one| &one.metric),
            entry.object.as_ref().map(|one| &one.metric),
            entry.external.as_ref().map(|one| &one.metric),
        ];
        let named = identifier(spec).zip(named.into_iter().flatten().next());
        resource.is_some_and(|(a, b)| a.name == b.name)
            || container.is_some_and(|(a, b)| a.name == b.name && a.container == b.container)
            || named.is_some_and(|(a, b)| a.name == b.name && spec.r#type == entry.r#type)
    };
    let entries = &hpa.status.current_metrics;
    let in_place = entries.get(index);
    in_place
        .filter(|entry| is_own(entry) || current(entry).is_none())
        .or_else(|| entries.iter().find(is_own))
}

/// The values of an entry; `None` if it is empty.
pub(crate) fn current(entry: &MetricStatus) -> Option<&MetricValueStatus> {
    let sources = [
        entry.resource.as_ref().map(|one| &one.current),
        entry.container_resource.as_ref().map(|one| &one.current),
        entry.pods.as_ref().map(|one| &one.current),
        entry.object.as_ref().map(|one| &one.current),
        entry.external.as_ref().map(|one| &one.current),
    ];
    sources.into_iter().flatten().next()
}
