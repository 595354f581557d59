//! Takes the freshness of a workload's metrics from the MetricSources among the manifests.

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_manifest::objects::Object;
use flyball_manifest::source;
use flyball_manifest::source::is_source;
use flyball_series::source::serving;
use serde::Deserialize as _;
use serde_json::{Value, json};

/// Sets the `scrape` of a scenario's workload, unless it has one, and returns a note. A workload
/// has one for all metrics, so the slowest metric counts. `None` if no source serves a metric of
/// it.
pub(super) fn apply(objects: &[Object], workload: &mut Value) -> Option<String> {
    let hpa = HorizontalPodAutoscaler::deserialize(&workload["hpa"]).ok()?;
    let name = &hpa.metadata.name;
    let namespace = &hpa.metadata.namespace;
    let sources = objects
        .iter()
        .filter(|object| is_source(&object.api_version, &object.kind))
        .filter_map(|object| source::read(&object.value, namespace));
    let sources: Vec<_> = sources.collect();

    let labels = &workload["deployment"]["spec"]["template"]["metadata"]["labels"];
    let labels = BTreeMap::deserialize(labels).ok();
    // A workload that is not among the manifests has assumed labels.
    let is_given = |object: &Object| {
        let target = &hpa.spec.scale_target_ref;
        object.kind.eq_ignore_ascii_case(&target.kind) && object.name() == target.name
    };
    let labels = labels.filter(|_| objects.iter().any(is_given));

    let served = hpa.spec.metrics.iter().filter_map(|spec| {
        let (source, metric) = serving(&sources, namespace, spec, labels.as_ref())?;
        let window = source.window_seconds(metric).unwrap_or(0);
        Some((source.period_seconds(), window, &source.metadata.name))
    });
    let (period, window, source) = served.max_by_key(|(period, window, _)| period + window)?;

    if !workload["scrape"].is_null() {
        return Some(format!(
            "{name}: all its metrics get the same delays, so those of MetricSource {source} are not used"
        ));
    }

    workload["scrape"] =
        json!({"interval": format!("{period}s"), "window": format!("{window}s"), "lag": "0s"});
    let averaged = (window > 0).then(|| format!(", averaged over {window} s"));
    Some(format!(
        "{name}: using the delays of MetricSource {source}: a sample every {period} s{}",
        averaged.unwrap_or_default()
    ))
}
