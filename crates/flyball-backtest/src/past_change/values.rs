//! The settings that differ between two times of the record.

use flyball_api::pod::admitted::AdmittedPod;
use serde::{Deserialize, Serialize};

use crate::metric::Metric;
use crate::past::Past;
use crate::pod::Amount;

const MIB: f64 = 1_048_576.0;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ChangedValue {
    /// The setting and both of its values in words, such as `CPU request of proxy`, `500m` and `250m`.
    pub name: String,
    pub from: String,
    pub to: String,
    pub setting: Setting,
    /// In replicas, cores, bytes, or the unit of a target. `None` if it was not set.
    pub before: Option<f64>,
    pub after: Option<f64>,
}

/// A value of the autoscaler, or of one container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "field", rename_all = "kebab-case")]
pub(crate) enum Setting {
    MinReplicas,
    MaxReplicas,
    Target { metric: String },
    Container { container: String, amount: Amount },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Resource {
    Cpu,
    Memory,
}

impl ChangedValue {
    /// `None` for a value of the autoscaler.
    pub(crate) fn container(&self) -> Option<&str> {
        match &self.setting {
            Setting::Container { container, .. } => Some(container),
            _ => None,
        }
    }

    /// The autoscaler's values decide how much CPU the workload has.
    pub(crate) const fn resource(&self) -> Resource {
        match self.setting {
            Setting::Container {
                amount: Amount::MemoryRequest | Amount::MemoryLimit,
                ..
            } => Resource::Memory,
            _ => Resource::Cpu,
        }
    }

    /// Whether it is a lower minimum, request or limit. A first limit is lower than none.
    pub(crate) fn is_cut(&self) -> bool {
        let unset = match self.setting {
            Setting::MaxReplicas | Setting::Target { .. } => return false,
            Setting::Container {
                amount: Amount::CpuLimit | Amount::MemoryLimit,
                ..
            } => f64::INFINITY,
            _ => 0.0,
        };
        self.after.unwrap_or(unset) < self.before.unwrap_or(unset)
    }
}

pub(super) fn pod_at(past: &Past, step: usize) -> &AdmittedPod {
    let pod = past.pods.iter().rfind(|(from, _)| *from <= step);
    pod.map_or(&past.pod, |(_, pod)| pod)
}

/// What differs between two steps.
pub(super) fn changed_values(
    past: &Past,
    metrics: &[Metric],
    steps: [usize; 2],
) -> Vec<ChangedValue> {
    let mut all = Vec::new();
    let mut add = |name, setting, values: [Option<f64>; 2], words: &dyn Fn(f64) -> String| {
        let [from, to] = values.map(|it| it.map_or_else(|| "none".to_owned(), words));
        let [before, after] = values;
        all.extend((from != to).then_some(ChangedValue {
            name,
            from,
            to,
            setting,
            before,
            after,
        }));
    };

    let bounds = [
        ("minReplicas".to_owned(), Setting::MinReplicas),
        ("maxReplicas".to_owned(), Setting::MaxReplicas),
    ];
    let targets = metrics.iter().map(|it| {
        let metric = it.name.clone();
        (format!("{metric} target"), Setting::Target { metric })
    });
    for ((name, setting), column) in bounds.into_iter().chain(targets).zip(&past.settings) {
        let values = steps.map(|step| Some(column[step]).filter(|it| !it.is_nan()));
        add(name, setting, values, &|it| it.to_string());
    }

    let pods = steps.map(|step| pod_at(past, step));
    for container in pods[1].containers().map(|it| &it.name) {
        let has_others = pods[1].containers().count() > 1;
        let of = if has_others {
            format!(" of {container}")
        } else {
            String::new()
        };

        for (amount, name, unit, size) in [
            (Amount::CpuRequest, "CPU request", "m", 0.001),
            (Amount::CpuLimit, "CPU limit", "m", 0.001),
            (Amount::MemoryRequest, "memory request", "Mi", MIB),
            (Amount::MemoryLimit, "memory limit", "Mi", MIB),
        ] {
            let setting = Setting::Container {
                container: container.clone(),
                amount,
            };
            let values = pods.map(|pod| amount.of(pod, container));
            add(format!("{name}{of}"), setting, values, &|it| {
                format!("{:.0}{unit}", it / size)
            });
        }
    }
    all
}
