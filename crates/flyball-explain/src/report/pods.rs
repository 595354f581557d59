//! Pod by pod: what each one uses, and whether it counts.

use flyball_core::groups::Class;
use serde::Serialize;

use crate::evidence::usage::percent;
use crate::input::inputs::Inputs;
use crate::input::situation::Situation;
use crate::view::View;
use crate::words::{amount, number};

/// One pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PodRow {
    /// Its name.
    pub pod: String,
    /// One entry for each metric that is measured in pods.
    pub metrics: Vec<PodMetric>,
}

/// What a pod means to one metric.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PodMetric {
    /// The name of the metric.
    pub metric: String,
    /// What the pod uses, such as `450m, 90 %`; absent without a figure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub used: Option<String>,
    /// `counted`, `no figure`, `not ready`, `ignored`.
    pub counts: &'static str,
}

/// Every pod that the selector matches.
pub(crate) fn rows(situation: &Situation) -> Vec<PodRow> {
    let inputs = Inputs::new(situation);
    let verdict = inputs.decide();
    let view = View::new(situation, &inputs, &verdict);

    let pods = view.situation.pods.iter().enumerate();
    let rows = pods.map(|(index, pod)| {
        let name = pod.metadata.name.as_str();
        let metrics = view.metrics.iter().filter_map(|metric| {
            let sample = metric.samples().and_then(|samples| samples.get(name));
            let used = sample.map(|sample| {
                let used = amount(sample.value as f64, metric.unit());
                match percent(metric, pod).filter(|_| metric.is_utilization()) {
                    Some(percent) => format!("{used}, {}%", number(percent.round())),
                    None => used,
                }
            });
            Some(PodMetric {
                metric: metric.name(),
                used,
                counts: match metric.classes.get(index)? {
                    Class::Counted => "counted",
                    Class::Missing => "no metrics",
                    Class::Unready => "not ready",
                    Class::Ignored => "ignored",
                },
            })
        });

        PodRow {
            pod: name.to_owned(),
            metrics: metrics.collect(),
        }
    });
    rows.collect()
}
