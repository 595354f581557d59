//! The same metric is there twice.

use flyball_api::autoscaling::v2::{MetricSpec, MetricTarget};

use crate::fix::is_repeated;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "duplicate-metric",
    severity: Severity::Warning,
    summary: "The same metric is there twice",
    reason: "The higher recommendation is used, so one of the two targets never matters.",
    also: &[],
    bad: "\
spec:
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
",
    good: "\
spec:
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let specs = &subject.written.spec.metrics;
    let found = specs.iter().enumerate().filter_map(|(index, spec)| {
        let before = specs
            .iter()
            .take(index)
            .position(|other| without_target(other) == without_target(spec))?;
        let text = format!("metrics[{index}] is the same metric as metrics[{before}]");
        let found =
            Violation::new(format!("spec.metrics[{index}]"), text).help("remove one of them");
        Some(if is_repeated(&subject.item.value, "spec.metrics", index) {
            found.remove()
        } else {
            found
        })
    });
    found.collect()
}

fn without_target(spec: &MetricSpec) -> MetricSpec {
    let mut spec = spec.clone();
    let targets = [
        spec.resource.as_mut().map(|one| &mut one.target),
        spec.container_resource.as_mut().map(|one| &mut one.target),
        spec.pods.as_mut().map(|one| &mut one.target),
        spec.object.as_mut().map(|one| &mut one.target),
        spec.external.as_mut().map(|one| &mut one.target),
    ];
    for target in targets.into_iter().flatten() {
        *target = MetricTarget::default();
    }
    spec
}
