//! The defaults that an API server fills into an `autoscaling/v2` autoscaler before it validates
//! it. The window for scaling down has no default here: if it is missing, the controller uses its
//! flag.
//!
//! Upstream: kubernetes v1.37.2 pkg/apis/autoscaling/v2/defaults.go.

use crate::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerBehavior, HpaScalingPolicy, HpaScalingRules,
    MetricSpec, MetricTarget, ResourceMetricSource,
};

/// `minReplicas` if it is not set.
const MIN_REPLICAS: i32 = 1;
/// CPU utilization target, in percent of the request, if no metric is set.
pub(crate) const CPU_UTILIZATION: i32 = 80;
/// Period of the default policies in seconds.
const PERIOD_SECONDS: i32 = 15;

/// Fills in missing fields. Upstream: `SetDefaults_HorizontalPodAutoscaler`.
pub fn apply(hpa: &mut HorizontalPodAutoscaler) {
    let spec = &mut hpa.spec;
    spec.min_replicas.get_or_insert(MIN_REPLICAS);
    if spec.metrics.is_empty() {
        spec.metrics.push(cpu_utilization(CPU_UTILIZATION));
    }
    if let Some(behavior) = &mut spec.behavior {
        complete_behavior(behavior);
    }
}

/// Fills in missing fields of both directions.
pub fn complete_behavior(behavior: &mut HorizontalPodAutoscalerBehavior) {
    behavior.scale_up = Some(scale_up_rules(behavior.scale_up.take()));
    behavior.scale_down = Some(scale_down_rules(behavior.scale_down.take()));
}

/// A metric with a cpu utilization target of `percent`.
pub(crate) fn cpu_utilization(percent: i32) -> MetricSpec {
    let target = MetricTarget {
        r#type: "Utilization".to_owned(),
        average_utilization: Some(percent),
        ..MetricTarget::default()
    };
    let source = ResourceMetricSource {
        name: "cpu".to_owned(),
        target,
        ..ResourceMetricSource::default()
    };
    MetricSpec {
        r#type: "Resource".to_owned(),
        resource: Some(source),
        ..MetricSpec::default()
    }
}

/// The rules for scaling up, with every field. Upstream: `GenerateHPAScaleUpRules`.
pub fn scale_up_rules(given: Option<HpaScalingRules>) -> HpaScalingRules {
    complete(
        given,
        Some(0),
        vec![policy("Pods", 4), policy("Percent", 100)],
    )
}

/// The rules for scaling down, with every field except the window. Upstream: `GenerateHPAScaleDownRules`.
pub fn scale_down_rules(given: Option<HpaScalingRules>) -> HpaScalingRules {
    complete(given, None, vec![policy("Percent", 100)])
}

fn policy(r#type: &str, value: i32) -> HpaScalingPolicy {
    let r#type = r#type.to_owned();
    let period_seconds = PERIOD_SECONDS;
    HpaScalingPolicy {
        r#type,
        value,
        period_seconds,
        ..HpaScalingPolicy::default()
    }
}

/// Upstream: `copyHPAScalingRules`. A list of policies that is set and empty stays empty, and validation refuses it.
fn complete(
    given: Option<HpaScalingRules>,
    window_seconds: Option<i32>,
    policies: Vec<HpaScalingPolicy>,
) -> HpaScalingRules {
    let given = given.unwrap_or_default();
    HpaScalingRules {
        stabilization_window_seconds: given.stabilization_window_seconds.or(window_seconds),
        select_policy: given.select_policy.or_else(|| Some("Max".to_owned())),
        policies: given.policies.or(Some(policies)),
        ..given
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// A spec, and the fields that the defaults change in it.
    fn check(spec: &Value, expected: &Value) {
        let mut hpa: HorizontalPodAutoscaler =
            serde_json::from_value(json!({"spec": spec})).expect("a valid autoscaler");
        apply(&mut hpa);
        let filled = serde_json::to_value(&hpa.spec).expect("serialises");
        for (field, value) in expected
            .as_object()
            .expect("the expected fields are an object")
        {
            assert_eq!(&filled[field], value, "{field}");
        }
    }

    #[test]
    fn a_bare_spec_gets_one_replica_and_eighty_percent_of_cpu() {
        let metric = json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80}}});
        check(
            &json!({}),
            &json!({"minReplicas": 1, "metrics": [metric], "behavior": null}),
        );
        check(&json!({"metrics": []}), &json!({"metrics": [metric]}));
    }

    #[test]
    fn fields_that_are_set_stay_as_they_are() {
        let metric = json!({"type": "External"});
        let read_back = json!({"type": "External"});
        check(
            &json!({"minReplicas": 0, "metrics": [metric]}),
            &json!({"minReplicas": 0, "metrics": [read_back]}),
        );
    }

    #[test]
    fn an_empty_behavior_becomes_complete() {
        let up = json!({
            "stabilizationWindowSeconds": 0,
            "selectPolicy": "Max",
            "policies": [
                {"type": "Pods", "value": 4, "periodSeconds": 15},
                {"type": "Percent", "value": 100, "periodSeconds": 15},
            ],
        });
        let down = json!({
            "selectPolicy": "Max",
            "policies": [{"type": "Percent", "value": 100, "periodSeconds": 15}],
        });
        check(
            &json!({"behavior": {}}),
            &json!({"behavior": {"scaleUp": up, "scaleDown": down}}),
        );
    }

    #[test]
    fn each_rule_is_filled_by_itself() {
        let given = HpaScalingRules {
            select_policy: Some("Disabled".to_owned()),
            policies: Some(Vec::new()),
            tolerance: Some(crate::quantity::Quantity::from_milli(
                50,
                crate::quantity::Format::DecimalSI,
            )),
            ..HpaScalingRules::default()
        };
        let filled = scale_up_rules(Some(given.clone()));
        assert_eq!(filled.stabilization_window_seconds, Some(0));
        assert_eq!(filled.select_policy.as_deref(), Some("Disabled"));
        assert_eq!(filled.policies, Some(Vec::new()));
        assert_eq!(filled.tolerance, given.tolerance);
        let window = HpaScalingRules {
            stabilization_window_seconds: Some(7),
            ..HpaScalingRules::default()
        };
        assert_eq!(
            scale_down_rules(Some(window)).stabilization_window_seconds,
            Some(7)
        );
    }
}
