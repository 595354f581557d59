//! A total has a target of type `Value`.

use flyball_api::metric_kind::names_total;
use flyball_core::metric::Aim;
use flyball_hpa::lower;
use flyball_series::source::serving;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "value-target-for-total",
    severity: Severity::Warning,
    summary: "A metric that all pods share has a target of type `Value`",
    reason: "The controller multiplies the number of ready pods by the ratio of value to target. \
        More pods don't lower the total rate of requests, and they need time to shorten a \
        queue. So each sync multiplies the pods again, often up to the maximum.",
    also: &[],
    bad: "\
spec:
  metrics:
  - type: External
    external: {metric: {name: queue_depth}, target: {type: Value, value: '10'}}
",
    good: "\
spec:
  metrics:
  - type: External
    external: {metric: {name: queue_depth}, target: {type: AverageValue, averageValue: '10'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let found = subject.metrics().filter_map(|metric| {
        let is_value = matches!(lower::metric(metric.spec).aim(), Aim::Value(_));
        let value = metric.target.value.as_ref().filter(|_| is_value)?;
        if !names_total(metric.name()) || is_divided(subject, metric.name()) {
            return None;
        }
        // The total of a MetricSource's histogram is a quantile.
        let sources = subject.readable_sources();
        if serving(&sources, subject.item.namespace(), metric.spec, None)
            .is_some_and(|(_, own)| own.histogram.is_some())
        {
            return None;
        }
        let text = format!(
            "{} is a total that more pods don't lower, so at more than {value} the workload \
             scales up at every sync",
            metric.name()
        );
        let help = "write type: AverageValue, and as averageValue what one pod can handle";
        Some(Violation::new(metric.target_field("type"), text).help(help))
    });
    found.collect()
}

/// Whether an annotation makes kube-metrics-adapter divide the metric by the number of pods.
fn is_divided(subject: &Subject<'_>, metric: &str) -> bool {
    let annotations = subject.item.value["metadata"]["annotations"].as_object();
    let mut names = annotations.into_iter().flat_map(|all| all.keys());
    names.any(|name| name.ends_with("/per-replica") && name.contains(metric))
}
