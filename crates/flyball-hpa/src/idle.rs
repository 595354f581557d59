//! What the load of a pod is for `scale-down-order`, and when the pod is busy. The controller and the simulator both ask here.

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscalerSpec, MetricIdentifier, MetricSpec, PodsMetricSource,
    ResourceMetricSource,
};

/// The metric that measures the load of a pod: the one that the option names, or else the
/// autoscaler's first metric with a value for each pod. If the autoscaler has a metric with that
/// name, its container or selector is used. The target of the result has no meaning.
pub fn load_metric(spec: &HorizontalPodAutoscalerSpec, named: Option<&str>) -> MetricSpec {
    let fits = |metric: &&MetricSpec| {
        metric
            .name_per_pod()
            .is_some_and(|own| named.is_none_or(|named| named == own))
    };
    if let Some(own) = spec.metrics.iter().find(fits) {
        return own.clone();
    }

    // Without any metric, an autoscaler gets one for cpu.
    let mut metric = MetricSpec::default();
    let name = named.unwrap_or("cpu").to_owned();
    if name == "cpu" || name == "memory" {
        "Resource".clone_into(&mut metric.r#type);
        metric.resource = Some(ResourceMetricSource {
            name,
            ..ResourceMetricSource::default()
        });
    } else {
        "Pods".clone_into(&mut metric.r#type);
        metric.pods = Some(PodsMetricSource {
            metric: MetricIdentifier {
                name,
                ..MetricIdentifier::default()
            },
            ..PodsMetricSource::default()
        });
    }

    metric
}
