//! `convert` prints autoscalers that scale as before, or nothing.

use flyball_e2e::repository::Repository;

const V2: &str = "autoscaling/v2";
const TWIN: &str = "autoscaling.flyball.dev/v2";
const DISABLED: &str = "behavior: {scaleDown: {selectPolicy: Disabled}}";

/// A repository with one autoscaler in `hpa.yaml`.
fn with_autoscaler(version: &str, annotations: &str, spec: &str) -> Repository {
    let text = format!(
        "apiVersion: {version}
kind: HorizontalPodAutoscaler
metadata:
  name: ink
  annotations: {{{annotations}}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: ink}}
  maxReplicas: 9
  {spec}
"
    );
    Repository::new(&[("hpa.yaml", &text)])
}

#[test]
fn a_conversion_that_changes_how_it_scales_needs_a_flag() {
    let cpu = |percent| {
        format!(
            "{{type: Resource, resource: {{name: cpu, target: {{type: Utilization, averageUtilization: {percent}}}}}}}"
        )
    };
    let two_targets = format!("metrics: [{}, {}]", cpu(80), cpu(40));
    let managed = "autoscaling.flyball.dev/manage-scale-down: 'true'";
    let paused = "autoscaling.flyball.dev/paused: down";
    let behavior =
        r#"autoscaling.alpha.kubernetes.io/behavior: '{"ScaleDown":{"SelectPolicy":"Disabled"}}'"#;

    for (from, annotations, spec, to, said) in [
        (V2, "", &*two_targets, "v1", "spec.metrics[1] is lost"),
        (V2, managed, DISABLED, "twin", "would never scale down"),
        (
            TWIN,
            paused,
            "",
            "v2",
            "ignores autoscaling.flyball.dev/paused",
        ),
        (
            "autoscaling/v2beta1",
            behavior,
            "",
            "v2",
            "behavior is lost",
        ),
    ] {
        let repository = with_autoscaler(from, annotations, spec);

        let refused = repository.flyball(&format!("convert hpa.yaml --to {to}"));
        assert_eq!((refused.code, &*refused.out), (6, ""), "{refused:?}");
        assert!(
            refused.error.contains(said) && refused.error.contains("--allow-loss"),
            "{refused:?}"
        );

        let allowed = repository.flyball(&format!("convert hpa.yaml --to {to} --allow-loss"));
        assert!(
            allowed.code == 0 && allowed.out.contains("ink") && allowed.error.contains(said),
            "{allowed:?}"
        );
    }
}

#[test]
fn a_twin_keeps_a_scale_down_that_is_meant_to_be_off() {
    let ended = with_autoscaler(V2, "", DISABLED).flyball("convert hpa.yaml --to twin --strict");

    assert!(
        ended.code == 0 && ended.out.contains("Disabled"),
        "{ended:?}"
    );
}

#[test]
fn the_period_of_a_twin_becomes_an_annotation() {
    let repository = with_autoscaler(TWIN, "", "syncPeriodSeconds: 3");

    let ended = repository.flyball("convert hpa.yaml --to v2");
    assert!(
        ended
            .out
            .contains(r#"autoscaling.flyball.dev/sync-period-seconds: "3""#),
        "{ended:?}"
    );

    repository.write("new.yaml", &ended.out);
    assert_eq!(repository.flyball("validate new.yaml").code, 0);
}
