//! A time has a target of type `AverageValue`.

use flyball_api::metric_kind::divided_times;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "time-divided-by-pods",
    severity: Severity::Warning,
    summary: "A latency or another duration has a target of type `AverageValue`",
    reason: "The controller divides such an External or Object metric by the replicas. With 10 pods and a target of 0.5 s, it only \
        scales up at a latency of over 5 s. `AverageValue` is the default for KEDA's triggers.",
    also: &[],
    bad: "\
spec:
  metrics:
  - type: External
    external: {metric: {name: latency_ms}, target: {type: AverageValue, averageValue: '500'}}
",
    good: "\
spec:
  metrics:
  - type: External
    external: {metric: {name: latency_ms}, target: {type: Value, value: '500'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let text = "by its name, this metric is a time, but it is divided by the replicas before it is compared with the target";
    let help = if subject.scaled.is_some() {
        "write metricType: Value in the trigger"
    } else {
        "write type: Value, and value instead of averageValue"
    };

    let fields = divided_times(&subject.item.value).into_iter();
    fields
        .map(|field| Violation::new(field, text).help(help))
        .collect()
}
