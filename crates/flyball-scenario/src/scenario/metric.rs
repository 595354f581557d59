//! A metric of a manifest, by the names that loads use.

use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::selector::{LabelSelector, Selector};
use flyball_sim::number::float;
use flyball_workloads::load::curve::amount;
use serde::Deserialize as _;
use serde_json::Value;

use super::scaled::{thousandths, written};

/// A metric of an autoscaler.
pub struct Metric<'m> {
    spec: &'m Value,
    /// The part of the manifest that describes what is measured.
    pub source: &'m Value,
    /// The name of this part, such as `resource`.
    pub field: String,
    /// The name of the resource or metric.
    pub name: &'m str,
}

impl<'m> Metric<'m> {
    /// Reads an entry of `spec.metrics`, or of `status.currentMetrics`.
    pub fn of(spec: &'m Value) -> Self {
        let kind = spec["type"].as_str().unwrap_or_default();
        let mut field = kind.to_owned();
        if let Some(first) = field.get_mut(..1) {
            first.make_ascii_lowercase();
        }
        let source = &spec[&field];
        let name = source["metric"]["name"]
            .as_str()
            .or_else(|| source["name"].as_str());
        Self {
            spec,
            source,
            field,
            name: name.unwrap_or_default(),
        }
    }

    /// Whether its type is Resource or ContainerResource.
    pub(super) fn is_of_resource(&self) -> bool {
        ["resource", "containerResource"].contains(&self.field.as_str())
    }

    /// Whether it is of a resource that metrics-server does not measure, such as a GPU.
    pub(super) fn is_unmeasured(&self) -> bool {
        self.is_of_resource() && !["cpu", "memory"].contains(&self.name)
    }

    /// Whether the metric grows with the traffic. Memory usually does not.
    pub(super) fn follows_traffic(&self) -> bool {
        self.name != "memory"
    }

    /// Whether it is the length of a queue, or the like, in this autoscaler.
    pub(super) fn is_backlog(&self, hpa: &Value) -> bool {
        MetricKind::of(self.spec, hpa) == MetricKind::Backlog
    }

    /// An amount with the metric's name, such as `800m cpu` or `36.648 jobs`.
    pub(super) fn amount_in_words(&self, milli: f64) -> String {
        if self.is_of_resource() {
            format!("{} {}", written(milli), self.name)
        } else {
            format!("{} {}", milli.round() / 1000.0, self.name)
        }
    }

    /// Whether its target is a percentage of the pods' requests.
    pub(super) fn reads_requests(&self) -> bool {
        !self.source["target"]["averageUtilization"].is_null()
    }

    /// The target for one of `replicas` pods of a workload, in thousandths.
    pub(super) fn target(&self, workload: &Value, replicas: i64) -> Option<f64> {
        let target = &self.source["target"];
        if let Some(percent) = target["averageUtilization"].as_f64() {
            return Some(self.request(workload)? * percent / 100.0);
        }
        if let Some(total) = milli(&target["value"]) {
            return Some(total / float(replicas));
        }
        milli(&target["averageValue"])
    }

    /// The request of one pod of a workload, or of the metric's container, in thousandths.
    pub(super) fn request(&self, workload: &Value) -> Option<f64> {
        let pod = AdmittedPod::of_template(workload, []);
        pod.request(self.name, self.container()).map(float)
    }

    /// The only container that is measured.
    pub fn container(&self) -> Option<&'m str> {
        self.source["container"].as_str()
    }

    /// The object that the metric describes, in the form that loads use:
    /// `Ingress.networking.k8s.io/front`.
    pub fn object(&self) -> String {
        let object = &self.source["describedObject"];
        let text = |field: &str| object[field].as_str().unwrap_or_default();
        match text("apiVersion").split_once('/') {
            Some((group, _)) => format!("{}.{group}/{}", text("kind"), text("name")),
            None => format!("{}/{}", text("kind"), text("name")),
        }
    }

    /// The selector for its series.
    pub(super) fn selector(&self) -> Selector {
        let written = &self.source["metric"]["selector"];
        if written.is_null() {
            return Selector::everything();
        }
        let selector = LabelSelector::deserialize(written).ok();
        selector
            .and_then(|selector| LabelSelector::compile(Some(&selector)).ok())
            .unwrap_or_else(Selector::nothing)
    }
}

/// A quantity in thousandths.
pub(super) fn milli(quantity: &Value) -> Option<f64> {
    if quantity.is_null() {
        return None;
    }
    Some(thousandths(amount(quantity).ok()?))
}
