//! Makes the load of a workload from what its autoscaler has measured.

use std::collections::BTreeMap;

use flyball_api::json::items;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_sim::number::float;
use flyball_sim::world::Container;
use serde_json::{Value, json};

use super::load::put;
use crate::scenario::metric::Metric;

/// The totals that one metric has read: the second, and the value in thousandths.
pub type Readings = Vec<(i64, i64)>;

/// A workload's `load`, and a sentence for each metric whose readings are not in it.
#[derive(Debug)]
pub struct MeasuredLoad {
    /// As in a scenario.
    pub load: Value,
    /// What was left out, and why.
    pub left_out: Vec<String>,
}

impl MeasuredLoad {
    /// `readings` are by the index of their metric in the HPA.
    pub fn of(hpa: &Value, workload: &Value, readings: &BTreeMap<usize, Readings>) -> Self {
        let pod = AdmittedPod::of_template(workload, []);
        let containers = Container::all(&pod, &BTreeMap::new());

        let specs = items(&hpa["spec"]["metrics"]);
        let mut metrics: Vec<_> = specs.map(Metric::of).enumerate().collect();
        // All metrics of a resource read one load, which the whole pods show best.
        metrics.sort_by_key(|(_, metric)| metric.container().is_some());

        let mut load = json!({});
        let mut left_out = Vec::new();
        for (index, metric) in metrics {
            let name = metric.container().map_or_else(
                || metric.name.to_owned(),
                |container| format!("{} of container {container}", metric.name),
            );
            let Some(readings) = readings.get(&index) else {
                left_out.push(format!(
                    "The load of {name} is left out, because no sync has measured it."
                ));
                continue;
            };
            if metric.is_of_resource() && !load[metric.name].is_null() {
                left_out.push(format!(
                    "The measured {name} is left out: the containers share the pod's load like their CPU requests."
                ));
                continue;
            }

            let factor = Container::pod_factor(&containers, metric.container());
            let step = |(second, milli): &(i64, i64)| {
                json!([second, format!("{:.0}m", float(*milli) * factor)])
            };
            put(
                &mut load,
                &metric,
                json!({"steps": readings.iter().map(step).collect::<Value>()}),
            );
        }
        Self { load, left_out }
    }
}
