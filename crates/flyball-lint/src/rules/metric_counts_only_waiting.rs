//! All metrics count only work that waits.

use flyball_api::metric_kind::jobs::CountedJobs;
use flyball_api::metric_kind::kind::MetricKind;
use serde_json::json;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "metric-counts-only-waiting",
    severity: Severity::Info,
    summary: "All metrics count only work that waits",
    reason: "When the pods keep up, nothing waits, and the autoscaler recommends its minimum. Then the queue fills again. So under a \
        steady load, the replicas can cycle between the minimum and the maximum. For occasional batches, such a metric is right.",
    also: &[],
    bad: "\
kind: ScaledObject
spec:
  triggers:
  - {type: redis, metadata: {address: 'redis:6379', listName: mail, listLength: '10'}}
",
    good: "\
kind: ScaledObject
spec:
  triggers:
  - {type: redis, metadata: {address: 'redis:6379', listName: mail, listLength: '10'}}
  - {type: cpu, metricType: Utilization, metadata: {value: '70'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let manifest = &subject.item.value;
    let waiting = Some(CountedJobs::Waiting);

    let field = if subject.scaled.is_some() {
        let triggers = manifest["spec"]["triggers"]
            .as_array()
            .into_iter()
            .flatten();
        let triggers: Vec<_> = triggers
            .enumerate()
            .filter(|(_, trigger)| trigger["type"] != "cron")
            .map(|(index, _)| MetricKind::counted_by_trigger(index, manifest))
            .collect();
        // A second list can hold the running jobs, whatever its name is.
        (triggers == [waiting]).then_some("spec.triggers")
    } else {
        let mut metrics = subject.metrics().peekable();
        let has_metric = metrics.peek().is_some();
        let are_waiting = metrics
            .all(|metric| MetricKind::counted_jobs(&json!(metric.spec), manifest) == waiting);
        (has_metric && are_waiting).then_some("spec.metrics")
    };

    let text =
        "only waiting work is counted, so the autoscaler removes pods as soon as they keep up";
    let help = "for a steady load, count running work too, or add the arrival rate or CPU as a second metric";
    field
        .map(|field| Violation::new(field, text).help(help))
        .into_iter()
        .collect()
}
