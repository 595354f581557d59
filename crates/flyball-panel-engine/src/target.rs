//! The targets that get a slider: one for each metric that has a utilization, or an average that is no resource.

use serde::Serialize;
use serde_json::Value;

use crate::control;

/// The target of one metric.
#[derive(Debug, Serialize)]
pub(crate) struct Target {
    /// The name of its control.
    pub(crate) control: String,
    /// The metric in words.
    metric: String,
    /// Whether it is a percentage of the request.
    is_percent: bool,
    pub(crate) value: f64,
}

impl Target {
    /// The targets of each workload of a scenario.
    pub(crate) fn all(scenario: &Value) -> Vec<Vec<Self>> {
        let of_workload = |(index, workload): (usize, &Value)| {
            let metrics = flyball_api::json::items(&workload["hpa"]["spec"]["metrics"]);
            let targets = metrics.enumerate();
            targets
                .filter_map(|(metric, spec)| Self::of(index, metric, spec))
                .collect()
        };
        let workloads = flyball_api::json::items(&scenario["workloads"]);
        workloads.enumerate().map(of_workload).collect()
    }

    fn of(workload: usize, index: usize, spec: &Value) -> Option<Self> {
        let (kind, source) = spec.as_object()?.iter().find(|(_, it)| it.is_object())?;
        let resource = source["name"].as_str();
        let field = if resource.is_some() {
            "averageUtilization"
        } else {
            "averageValue"
        };

        let name = resource.or_else(|| source["metric"]["name"].as_str())?;
        let name = if resource == Some("cpu") { "CPU" } else { name };
        let path = format!("spec.metrics[{index}].{kind}.target.{field}");
        Some(Self {
            control: control::for_workload(workload, control::of_field(&path).unwrap_or(&path)),
            metric: source["container"].as_str().map_or_else(
                || name.to_owned(),
                |container| format!("{name} of {container}"),
            ),
            is_percent: resource.is_some(),
            value: control::number(&source["target"][field])?,
        })
    }
}
