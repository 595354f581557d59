//! KEDA divides an average by the replicas.

use flyball_api::metric_kind::divided_times;
use flyball_explain::input::trigger::is_average;
use serde_json::Value;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "average-divided-by-pods",
    severity: Severity::Warning,
    summary: "A trigger's query is an average, and its `metricType` is `AverageValue`",
    reason: "The HPA divides the average by the replicas a second time. With 3 pods and a threshold of 70%, the query must \
        exceed 210% for a scale-up. `AverageValue` is KEDA's default. The average of a queue's length is not reported, because it is usually a total.",
    also: &[],
    bad: "\
kind: ScaledObject
spec:
  triggers:
  - type: prometheus
    metadata: {serverAddress: 'http://prometheus:9090', query: avg(busy_percent), threshold: '70'}
",
    good: "\
kind: ScaledObject
spec:
  triggers:
  - type: prometheus
    metricType: Value
    metadata: {serverAddress: 'http://prometheus:9090', query: avg(busy_percent), threshold: '70'}
",
    check: Check::Autoscaler(check),
};

/// Parts of queries that multiply by the pods again, or read a backlog, which several exporters often report alike.
const OF_TOTALS: [&str; 6] = ["count(", "replicas", "queue", "backlog", "_lag", "messages"];

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let text = "this query is an average already, but it is divided by the replicas before it is compared with the threshold";
    let help = "if it is an average over the pods, write metricType: Value in the trigger";

    // A formula has its own target.
    let manifest = &subject.item.value;
    if manifest["spec"]["advanced"]["scalingModifiers"]["formula"].is_string() {
        return Vec::new();
    }

    let times = divided_times(manifest);
    let triggers = manifest["spec"]["triggers"]
        .as_array()
        .into_iter()
        .flatten();
    let divided = triggers.enumerate().filter(|(_, one)| is_divided(one));
    divided
        .map(|(index, _)| format!("spec.triggers[{index}]"))
        .filter(|field| !times.contains(field))
        .map(|field| Violation::new(field, text).help(help))
        .collect()
}

fn is_divided(trigger: &Value) -> bool {
    let query = trigger["metadata"]["query"].as_str().unwrap_or_default();
    let without_labels: String = query.split(['{', '}']).step_by(2).collect();
    let may_be_total = OF_TOTALS.iter().any(|part| without_labels.contains(part));

    trigger["type"] == "prometheus"
        && trigger["metricType"] != "Value"
        && is_average(trigger)
        && !may_be_total
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_an_average_that_is_no_total_is_divided_twice() {
        for (query, expected) in [
            ("100 * avg(busy_threads) / avg(threads)", true),
            ("avg(rate(http_requests_total{queue='a'}[1m]))", true),
            ("sum(avg_over_time(busy_threads[2m]))", false),
            ("avg(rabbitmq_queue_messages)", false),
            ("avg(busy_threads) * count(up)", false),
        ] {
            let trigger = json!({"type": "prometheus", "metadata": {"query": query}});
            assert_eq!(is_divided(&trigger), expected, "{query}");
        }
    }
}
