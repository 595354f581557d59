//! The metrics of an autoscaler, as kube-state-metrics names them. It reads no values.

use flyball_scenario::scenario::metric;
use flyball_workloads::object::{items, text};
use serde_json::Value;

/// One entry of `spec.metrics`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Metric {
    /// The name of the metric or resource.
    pub name: String,
    pub source: MetricType,
    /// The container; empty for the whole pod.
    pub container: String,
    pub aim: Aim,
    /// The field of the entry that has its settings, such as `resource`.
    pub part: String,
}

/// What is measured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum MetricType {
    Cpu,
    Memory,
    Pods,
    /// The object as `Kind.group/name`.
    Object(String),
    External,
}

/// The type of a target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Aim {
    Utilization,
    Average,
    Value,
}

impl Aim {
    /// Its field in a target.
    pub(crate) const fn field(self) -> &'static str {
        match self {
            Self::Utilization => "averageUtilization",
            Self::Average => "averageValue",
            Self::Value => "value",
        }
    }

    /// Its value of the label `metric_target_type`.
    pub(crate) const fn label(self) -> &'static str {
        match self {
            Self::Utilization => "utilization",
            Self::Average => "average",
            Self::Value => "value",
        }
    }
}

impl Metric {
    /// The metrics of an autoscaler, or why they can't be replayed.
    pub(crate) fn all(hpa: &Value) -> Result<Vec<Self>, String> {
        let namespace = text(hpa, "/metadata/namespace");
        let specs = items(hpa, "/spec/metrics").iter();
        let all: Vec<Self> = specs
            .map(|spec| Self::of(spec, namespace))
            .collect::<Result<_, _>>()?;
        for (index, one) in all.iter().enumerate() {
            for other in &all[..index] {
                let is_same = one.name == other.name;
                let containers = [&one.container, &other.container];
                let are_named = containers.iter().all(|name| !name.is_empty());
                if one.container != other.container && (is_same || are_named) {
                    return Err("metrics of different containers can't be replayed".to_owned());
                }
                if is_same && !(one.is_resource() && other.is_resource()) {
                    return Err(format!(
                        "two metrics are named {}, and kube-state-metrics records them as one",
                        one.name
                    ));
                }
            }
        }
        Ok(all)
    }

    fn of(spec: &Value, namespace: &str) -> Result<Self, String> {
        let written = metric::Metric::of(spec);
        let name = written.name;
        let source = match (written.field.as_str(), name) {
            ("pods", _) => MetricType::Pods,
            ("object", _) if written.object().starts_with("Namespace/") => {
                MetricType::Object(format!("Namespace/{namespace}"))
            }
            ("object", _) => MetricType::Object(written.object()),
            ("external", _) => MetricType::External,
            ("resource" | "containerResource", "cpu") => MetricType::Cpu,
            ("resource" | "containerResource", "memory") => MetricType::Memory,
            _ => return Err(format!("the usage of {name} is not recorded")),
        };

        let target = &written.source["target"];
        let aim = match text(target, "/type") {
            "Value" if !target["value"].is_null() => Aim::Value,
            _ if !target["averageValue"].is_null() => Aim::Average,
            _ if !target["averageUtilization"].is_null() => Aim::Utilization,
            _ => Aim::Value,
        };

        Ok(Self {
            name: name.to_owned(),
            source,
            container: written.container().unwrap_or_default().to_owned(),
            aim,
            part: written.field,
        })
    }

    /// An External metric with an average as its target.
    pub(crate) fn external(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            source: MetricType::External,
            container: String::new(),
            aim: Aim::Average,
            part: "external".to_owned(),
        }
    }

    pub(crate) const fn is_resource(&self) -> bool {
        matches!(self.source, MetricType::Cpu | MetricType::Memory)
    }

    /// Whether both have the same load, whatever their targets are.
    pub(crate) fn shares_load(&self, other: &Self) -> bool {
        (&self.name, &self.source, &self.container)
            == (&other.name, &other.source, &other.container)
    }

    /// Why its target must stay: a replay can't show what another one would do.
    pub(crate) fn why_fixed(&self) -> Option<&'static str> {
        if self.source == MetricType::Memory {
            Some("the record does not show how memory depends on the number of pods")
        } else if self.aim == Aim::Value {
            Some(
                "the record does not show whether a metric with a Value target falls when pods are added",
            )
        } else if self.source == MetricType::External && self.name.contains("-cron-") {
            Some("a cron trigger is a timetable, not a load")
        } else {
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn metrics_that_the_record_cannot_tell_apart_are_refused() {
        let pod = |name| json!({"type": "Resource", "resource": {"name": name}});
        let of = |name, container| json!({"type": "ContainerResource", "containerResource": {"name": name, "container": container}});
        let queue = json!({"type": "External", "external": {"metric": {"name": "queue"}}});
        for (metrics, is_known) in [
            ([pod("cpu"), pod("memory")], true),
            ([of("cpu", "app"), pod("memory")], true),
            ([pod("cpu"), queue.clone()], true),
            ([of("cpu", "app"), pod("cpu")], false),
            ([of("cpu", "app"), of("memory", "proxy")], false),
            ([queue.clone(), queue.clone()], false),
            ([pod("cpu"), pod("example.com/gpu")], false),
        ] {
            let hpa = json!({"spec": {"metrics": metrics}});
            assert_eq!(Metric::all(&hpa).is_ok(), is_known, "{hpa}");
        }
    }
}
