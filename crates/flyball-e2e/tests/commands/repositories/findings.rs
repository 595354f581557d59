//! Findings that depend on more than one object or rule.

use super::{Repository, WEB};

fn has_rule(repository: &Repository, rule: &str) -> bool {
    repository
        .lint(".")
        .0
        .iter()
        .any(|finding| finding.ends_with(rule))
}

fn with_autoscaler(autoscaler: &str) -> Repository {
    let (deployment, _) = WEB.split_once("---").unwrap();
    Repository::new(&[("web.yaml", deployment), ("autoscaler.yaml", autoscaler)])
}

#[test]
fn a_latency_in_a_trigger_needs_the_type_value() {
    for (kind, is_divided) in [("", true), ("metricType: Value,", false)] {
        let repository = with_autoscaler(&format!(
            "{{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {{name: web}}, spec: {{scaleTargetRef: {{name: web}}, \
             triggers: [{{type: prometheus, {kind} metadata: {{serverAddress: p, query: max(latency), threshold: '1'}}}}]}}}}"
        ));

        assert_eq!(has_rule(&repository, "time-divided-by-pods"), is_divided);
        assert_eq!(
            repository
                .flyball("tune . --load x3")
                .error
                .contains("seems to be a time"),
            is_divided
        );
    }
}

#[test]
fn an_external_total_with_a_value_is_reported_whatever_its_type_says() {
    let repository = with_autoscaler(
        "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {maxReplicas: 9, \
         scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, \
         metrics: [{type: External, external: {metric: {name: requests}, target: {type: AverageValue, value: '25'}}}]}}",
    );

    assert!(has_rule(&repository, "value-target-for-total"));
}

#[test]
fn the_rightsizing_of_gke_is_no_conflict() {
    let rightsizing = "gke.io/autoscaling-hpa-rightsizing-mode: gke-hpa-rightsizing-mode-policy";

    for (annotation, is_conflict) in [("", true), (rightsizing, false)] {
        let vertical = format!(
            "{{apiVersion: autoscaling.k8s.io/v1, kind: VerticalPodAutoscaler, metadata: {{name: web, annotations: {{{annotation}}}}}, \
             spec: {{targetRef: {{kind: Deployment, name: web}}}}}}"
        );
        let repository = Repository::new(&[("web.yaml", WEB), ("vpa.yaml", &vertical)]);

        assert_eq!(has_rule(&repository, "vpa-on-same-resource"), is_conflict);
    }
}

#[test]
fn the_files_of_other_tools_get_no_note() {
    let repository =
        Repository::new(&[("web.yaml", WEB), ("ci.yaml", "jobs: {test: {kind: unit}}")]);

    let ended = repository.flyball("simulate . --load x3");
    assert!(
        ended.code == 0 && !ended.error.contains("ci.yaml"),
        "{ended:?}"
    );
}

#[test]
fn a_disruption_budget_counts_the_pods_of_all_workloads_that_it_selects() {
    for (apps, rule, is_blocking) in [
        ("web", "minAvailable: 2", true),
        ("web, mail", "minAvailable: 2", false),
        ("web, mail", "minAvailable: 100%", true),
        ("web, mail", "maxUnavailable: 0", true),
    ] {
        let budget = format!(
            "{{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {{name: shop}}, spec: {{{rule}, \
             selector: {{matchExpressions: [{{key: app, operator: In, values: [{apps}]}}]}}}}}}"
        );
        let mail = WEB.replace("web", "mail");
        let repository = Repository::new(&[
            ("web.yaml", WEB),
            ("mail.yaml", &mail),
            ("budget.yaml", &budget),
        ]);

        assert_eq!(
            has_rule(&repository, "disruption-budget-blocks"),
            is_blocking,
            "{budget}"
        );
    }
}

#[test]
fn the_largest_maximum_is_tuned_and_a_load_past_the_limit_is_refused() {
    let repository = Repository::new(&[(
        "web.yaml",
        &WEB.replace("maxReplicas: 10", "maxReplicas: 2147483647"),
    )]);
    assert_eq!(repository.flyball("tune web.yaml --load x3").code, 0);

    let ended = repository.flyball("tune web.yaml --load 100000..x30");
    assert!(
        ended.code == 1 && ended.error.contains("at most 150,000"),
        "{ended:?}"
    );
}
