//! A short sync period brings nothing, or little.

use flyball_api::options::sync_period_path;
use flyball_core::time::Span;
use flyball_hpa::assist::period::assisted_period;
use flyball_hpa::assist::triggers::{limit_of_reads, limit_of_values};
use flyball_hpa::assist::{Limit, Way};
use flyball_hpa::keda::Owner;
use flyball_hpa::lower;
use serde::Deserialize as _;

use super::scale_down_not_managed::has_both_lines;
use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "assist-gains-nothing",
    severity: Severity::Warning,
    summary: "A sync period gains nothing alongside the built-in controller",
    reason: "Assist mode only makes scaling up faster, and only if the metrics change between its \
        reads. If your lint configuration has `assist: wake` or `assist: write`, the rule \
        also reports the autoscalers that assist mode would skip. It always reports a Kafka \
        trigger with `excludePersistentLag`, because a short period hides its lag.",
    also: &[],
    bad: "\
kind: ScaledObject
metadata: {annotations: {autoscaling.flyball.dev/sync-period-seconds: '3'}}
spec:
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleUp: {stabilizationWindowSeconds: 0}}}}
  triggers:
  - {type: redis, useCachedMetrics: true, metadata: {address: 'redis:6379', listName: mail, listLength: '10'}}
",
    good: "\
kind: ScaledObject
metadata: {annotations: {autoscaling.flyball.dev/sync-period-seconds: '3'}}
spec:
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleUp: {stabilizationWindowSeconds: 0}}}}
  triggers:
  - {type: redis, metadata: {address: 'redis:6379', listName: mail, listLength: '10'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let found = limit(subject).map(|limit| {
        Violation::new(sync_period_path(&subject.written), limit.to_string()).help(limit.advice())
    });
    found.into_iter().collect()
}

fn limit(subject: &Subject<'_>) -> Option<Limit> {
    let period = Span::seconds(subject.options().sync_period_seconds?.into());
    let built_in = subject.built_in();
    let policy = lower::policy(&subject.complete, &built_in.settings);
    let left_out = subject.assist.and_then(|way| {
        let period = assisted_period(&subject.complete)?;
        let must_write = has_both_lines(subject) && Limit::of_release(subject.release).is_some();
        let way = if must_write { Way::Write } else { way };

        let unwoken =
            Limit::of_release(subject.release).or_else(|| Limit::of_waking(&subject.complete));
        let unwoken = unwoken.filter(|_| way == Way::Wake);
        Limit::of_spec(&policy, period, built_in.sync_period, way).or(unwoken)
    });
    let owner = Owner::deserialize(&subject.item.value).unwrap_or_default();
    if let Some(harm) = limit_of_reads(&owner).filter(|_| period < built_in.sync_period) {
        return Some(harm);
    }

    // `sync-period-below-metric-window` reports cpu and memory alone.
    let stale = limit_of_values(&policy, period, Some(&owner));
    left_out.or_else(|| stale.filter(|limit| *limit != Limit::ResourcesAlone))
}

#[cfg(test)]
mod tests {
    use super::RULE;
    use crate::config::Config;
    use crate::{example, lint};

    #[test]
    fn a_short_period_is_reported_if_reads_hide_kafka_lag() {
        let kafka = "kafka, metadata: {excludePersistentLag: 'true', ";
        let text = example::complete(&RULE.good.replace("redis, metadata: {", kafka));
        let read = |_: &str| Ok(text.as_bytes().to_vec());

        let findings = lint(&["it.yaml".to_owned()], &read, &Config::default()).findings;

        let own = findings.iter().find(|one| one.rule.id == RULE.id).unwrap();
        assert!(own.message.contains("hide the lag"), "{}", own.message);
    }
}
