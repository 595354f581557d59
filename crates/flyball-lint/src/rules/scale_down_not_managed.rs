//! An autoscaler leaves scale-down to assist mode, which can't serve it.

use flyball_api::autoscaling::TWIN;
use flyball_api::options::scale_down::{MANAGE_SCALE_DOWN, ManagedScaleDown};

use super::option_invalid::annotated;
use super::option_misses_flagger_primary::canary;
use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "scale-down-not-managed",
    severity: Severity::Warning,
    summary: "An autoscaler leaves scale-down to assist mode, which can't serve it",
    reason: "With `selectPolicy: Disabled`, it then never scales down. Assist mode skips twins \
        and Flagger's primary autoscaler. The rule also applies if your lint configuration has \
        another `mode` than `assist`.",
    also: &[],
    bad: "\
apiVersion: autoscaling.flyball.dev/v2
metadata: {annotations: {autoscaling.flyball.dev/manage-scale-down: 'true'}}
spec: {behavior: {scaleDown: {selectPolicy: Disabled}}}
",
    good: "\
metadata: {annotations: {autoscaling.flyball.dev/manage-scale-down: 'true'}}
spec: {behavior: {scaleDown: {selectPolicy: Disabled}}}
",
    check: Check::Autoscaler(check),
};

/// Whether the autoscaler has both the annotation and `selectPolicy: Disabled`.
pub(super) fn has_both_lines(subject: &Subject<'_>) -> bool {
    ManagedScaleDown::of(&annotated(subject)).is_some()
}

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    if !has_both_lines(subject) {
        return Vec::new();
    }

    let field = format!("metadata.annotations.{MANAGE_SCALE_DOWN}");

    let found = if subject.item.api_version == TWIN || subject.has_other_mode {
        let text = "the workload never scales down, because only assist mode manages scale-down, and only for native HPAs";
        Violation::new(field, text).help("set selectPolicy: Max, and remove the annotation")
    } else if let Some(canary) = canary(subject).filter(|_| subject.scaled.is_none()) {
        let text = format!(
            "the primary of {} never scales down, because Flagger copies selectPolicy: Disabled but no annotations",
            canary.title()
        );
        Violation::new(field, text).help(format!(
            "also set the annotation on {}-primary",
            subject.item.title()
        ))
    } else {
        return Vec::new();
    };
    vec![found]
}

#[cfg(test)]
mod tests {
    use super::super::tests::ids;
    use crate::config::Config;
    use crate::{example, lint};

    const BOTH_LINES: &str = "\
kind: ScaledObject
metadata:
  annotations:
    autoscaling.flyball.dev/manage-scale-down: 'true'
    autoscaling.flyball.dev/sync-period-seconds: '3'
    autoscaling.flyball.dev/fallback-replicas: '5'
spec:
  minReplicaCount: 1
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleDown: {selectPolicy: Disabled}}}}
  triggers:
  - {type: kafka, metadata: {bootstrapServers: 'kafka:9092', consumerGroup: mail, topic: mail, lagThreshold: '50'}}
";
    const CANARY: &str = "\
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec: {autoscalerRef: {kind: HorizontalPodAutoscaler, name: web}}
";

    fn rules(lines: &str, config: &str) -> Vec<&'static str> {
        let text = example::complete(lines);
        let read = |_: &str| Ok(text.as_bytes().to_vec());
        let release = flyball_core::release::Release::nearest(34);
        let config = Config::parse(config).unwrap().in_release(Some(release));

        ids(&lint(&["it.yaml".to_owned()], &read, &config).findings)
    }

    #[test]
    fn both_lines_have_no_finding_in_assist_mode() {
        assert_eq!(rules(BOTH_LINES, "mode: assist"), [""; 0]);
        assert!(rules(BOTH_LINES, "mode: replace").contains(&super::RULE.id));
    }

    #[test]
    fn each_obstacle_has_a_finding() {
        let hpa = super::RULE.good;
        for (lines, expected) in [
            (BOTH_LINES.replace("Disabled", "Max"), "option-invalid"),
            (
                BOTH_LINES.replace("'true'", "'false'"),
                "direction-disabled",
            ),
            (
                BOTH_LINES.replace("Count: 1", "Count: 0"),
                "option-bypassed-by-keda",
            ),
            (
                BOTH_LINES.replace("fallback-replicas: '5'", "paused: up"),
                "option-needs-flyball",
            ),
            (
                hpa.replace("spec: {", "spec: {minReplicas: 0, "),
                "option-invalid",
            ),
            (format!("{hpa}{CANARY}"), super::RULE.id),
        ] {
            let found = rules(&lines, "mode: assist");
            assert!(found.contains(&expected), "{lines}{found:?}");
        }
    }
}
