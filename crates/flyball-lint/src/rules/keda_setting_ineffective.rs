//! A setting of a ScaledObject does not have the effect that it seems to have.

use flyball_manifest::keda::Concern;

use super::scale_down_not_managed::has_both_lines;
use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "keda-setting-ineffective",
    severity: Severity::Warning,
    summary: "A setting of a ScaledObject does not have the effect that it seems to have",
    reason: "Each scaler has its own names for its target and its activation threshold, and ignores all others. Some settings \
        don't work together, such as a minimum of 0 with only CPU and memory.",
    also: &[],
    bad: "\
kind: ScaledObject
spec:
  triggers:
  - {type: kafka, metadata: {topic: orders, threshold: '500'}}
",
    good: "\
kind: ScaledObject
spec:
  triggers:
  - {type: kafka, metadata: {topic: orders, lagThreshold: '500'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let mut found = subject.remarks(Concern::Ineffective);
    found.extend(reaches_zero(subject));
    found
}

/// `behavior` only applies to the HPA, and KEDA scales to zero by itself.
fn reaches_zero<'r>(subject: &Subject<'r>) -> Option<Violation<'r>> {
    let operator = &subject.scaled.as_ref()?.operator;
    let spec = &subject.item.value["spec"];
    let behavior = &spec["advanced"]["horizontalPodAutoscalerConfig"]["behavior"];
    // With managed scale-down, Disabled is not meant to keep the pods.
    let is_intended = has_both_lines(subject) && spec["minReplicaCount"] == 0;
    if behavior["scaleDown"]["selectPolicy"] != "Disabled" || operator.min > 0 || is_intended {
        return None;
    }

    let text =
        "KEDA scales to zero in spite of selectPolicy Disabled, because minReplicaCount is 0";
    let help = "write minReplicaCount: 1 to keep the pods; if zero is intended, also write \
                idleReplicaCount: 0";
    Some(Violation::new("spec.behavior.scaleDown.selectPolicy", text).help(help))
}
