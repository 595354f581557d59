//! A setting of a ScaledObject does not have the effect that it seems to have.

use flyball_manifest::keda::Concern;

use super::{Check, Rule, Severity};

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
    check: Check::Autoscaler(|subject| subject.remarks(Concern::Ineffective)),
};
