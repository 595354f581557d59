//! The MetricSource of a metric selects other pods.

use flyball_series::source::serving;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "metric-source-misses-pods",
    severity: Severity::Warning,
    summary: "The MetricSource of a metric selects other pods",
    reason: "A MetricSource serves a metric of type Pods only for the pods that it selects. Unless an adapter has a metric of the \
        same name, it fails.",
    also: &[],
    bad: "\
spec:
  metrics:
  - type: Pods
    pods: {metric: {name: hits}, target: {type: AverageValue, averageValue: '20'}}
---
kind: MetricSource
spec:
  pods: {selector: {matchLabels: {app: shop}}}
  metrics: [{name: hits, rate: hits_total}]
",
    good: "\
spec:
  metrics:
  - type: Pods
    pods: {metric: {name: hits}, target: {type: AverageValue, averageValue: '20'}}
---
kind: MetricSource
spec:
  pods: {selector: {matchLabels: {app: web}}}
  metrics: [{name: hits, rate: hits_total}]
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let (Some(labels), Some(target)) = (subject.pod_labels(), &subject.target) else {
        return Vec::new();
    };
    let sources = subject.readable_sources();
    let namespace = subject.item.namespace();
    let missed = subject.metrics().filter_map(|metric| {
        let (other, _) = serving(&sources, namespace, metric.spec, None)?;
        let name = metric.name();
        let other = &other.metadata.name;
        let target = target.item.title();
        let text =
            format!("MetricSource/{other} has {name}, but does not select the pods of {target}");
        let found = Violation::new(format!("{}.metric.name", metric.path), text)
            .help("correct its spec.pods.selector, or add a MetricSource for these pods");
        let own = serving(&sources, namespace, metric.spec, Some(&labels));
        own.is_none().then_some(found)
    });
    missed.collect()
}
