//! Memory is a metric, although it rarely falls with the load.

use super::{Check, Rule, Severity, Subject, Violation, decision};

pub(super) const RULE: Rule = Rule {
    id: "memory-utilization-target",
    severity: Severity::Info,
    summary: "Memory is a metric, although it rarely falls with the load",
    reason: "Most programs keep the memory that they once needed. The number of pods then rises with the load and doesn't \
        fall again. The finding says how little memory a pod must use before the workload scales down.",
    also: &[],
    bad: "\
spec:
  metrics:
  - type: Resource
    resource: {name: memory, target: {type: Utilization, averageUtilization: 80}}
",
    good: "\
spec:
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let found = subject.metrics().filter_map(|metric| {
        let percent = metric
            .percent()
            .filter(|_| metric.resource() == Some("memory"))?;
        let more = subject.min().max(1).saturating_add(1);
        let arithmetic = decision::shrinks_at(subject, percent, more)
            .filter(|_| more <= decision::PODS_MAX)
            .map_or_else(String::new, |used| {
                format!(
                    ": {more} pods become {} only when each uses {used}% of its request or less",
                    more - 1
                )
            });
        let text = format!("memory rarely falls with the load{arithmetic}");
        let help = "use cpu or the number of requests, and let limits take care of memory";
        Some(Violation::new(metric.path, text).help(help))
    });
    found.collect()
}
