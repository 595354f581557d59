//! The sync period is shorter than the time between two values of the metric.

use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::options::sync_period_path;
use flyball_manifest::keda::Concern;

use super::{Check, Rule, Severity, Subject, Violation};
use crate::subject::Metric;

pub(super) const RULE: Rule = Rule {
    id: "sync-period-below-metric-window",
    severity: Severity::Warning,
    summary: "The sync period is shorter than the time between two values of the metric",
    reason: "CPU and memory usage is measured every 15 seconds at best, and the metrics of Pub/Sub and CloudWatch every minute. More \
        frequent syncs read the same values again.",
    also: &[],
    bad: "\
apiVersion: autoscaling.flyball.dev/v2
spec:
  syncPeriodSeconds: 5
  behavior: {scaleUp: {policies: [{type: Percent, value: 100, periodSeconds: 15}]}}
",
    good: "\
apiVersion: autoscaling.flyball.dev/v2
spec:
  syncPeriodSeconds: 15
  behavior: {scaleUp: {policies: [{type: Percent, value: 100, periodSeconds: 15}]}}
",
    check: Check::Autoscaler(check),
};

/// The shortest time between two measurements of resource metrics, in seconds.
const MEASURED: i64 = 15;

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    // A trigger that was left out may have a faster metric.
    let mut left_out = (subject.scaled.iter()).flat_map(|scaled| scaled.about(Concern::Unknown));
    if left_out.next().is_some() {
        return Vec::new();
    }

    let found = interval(subject).zip(subject.period_in_force());
    let found = found.filter(|((seconds, _), period)| i64::from(*period) < MEASURED.min(*seconds));

    let found = found.map(|((seconds, source), period)| {
        let text =
            format!("there is a sync every {period} s, but {source} every {seconds} s at best");
        Violation::new(sync_period_path(&subject.written), text).help(format!(
            "set the sync period to {MEASURED} s, or add a faster metric"
        ))
    });
    found.into_iter().collect()
}

/// The seconds between two values of the fastest metric, and the words for that. `None` if it is unknown for any metric.
fn interval(subject: &Subject<'_>) -> Option<(i64, String)> {
    let of_metric = |metric: Metric<'_>| {
        if metric.resource().is_some() {
            return Some((MEASURED, "cpu and memory are measured".to_owned()));
        }

        let age = MetricKind::age(
            &serde_json::to_value(metric.spec).ok()?,
            &subject.item.value,
        )?;
        Some((age.interval, format!("{} has a new value", age.source)))
    };

    let all: Option<Vec<_>> = subject.metrics().map(of_metric).collect();
    all?.into_iter().min()
}
