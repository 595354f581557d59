//! Tests the conversion of whole files, and that a server reads the same object from each version.

use flyball_api::gates::{Gate, Gates};
use serde_json::Value;

use super::super::stream;
use super::*;
use crate::kinds::horizontal_pod_autoscaler::{self, Release};
use crate::schema::Gvk;

/// The converted text, and what changes.
#[track_caller]
fn converted(text: &str, target: Target) -> (String, Vec<String>) {
    let converted = Checker::new(Gates::default()).convert(text.as_bytes(), target);
    let converted = converted.expect("the manifest is valid");
    let losses = converted
        .differences
        .into_iter()
        .map(|(_, difference)| format!("{difference:?}"));
    (converted.text, losses.collect())
}

#[track_caller]
fn check(target: Target, before: &str, after: &str, losses: &[&str]) {
    let (text, reported) = converted(before, target);
    assert_eq!(text, after);
    assert_reported(&reported, losses);
}

#[track_caller]
fn assert_reported(reported: &[String], losses: &[&str]) {
    let said = reported
        .iter()
        .zip(losses)
        .all(|(reported, loss)| reported.contains(loss));
    assert!(said && reported.len() == losses.len(), "{reported:#?}");
}

const FIRST: &str = "# the shop
apiVersion: autoscaling/v1 # for old tools
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  targetCPUUtilizationPercentage: 50
  # as many as there is room for
  maxReplicas: 9
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
# the rest
--- # not ours
apiVersion:   v1
kind: Service
";

const SECOND: &str = "# the shop
apiVersion: autoscaling/v2 # for old tools
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  # as many as there is room for
  maxReplicas: 9
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  metrics:
  - resource:
      name: cpu
      target:
        averageUtilization: 50
        type: Utilization
    type: Resource
# the rest
--- # not ours
apiVersion:   v1
kind: Service
";

#[test]
fn only_changed_lines_are_written_again() {
    check(Target::V2, FIRST, SECOND, &[]);
    check(Target::V1, FIRST, FIRST, &[]);
    check(Target::V2, SECOND, SECOND, &[]);
    let twin = SECOND.replace("autoscaling/v2", "autoscaling.flyball.dev/v2");
    check(Target::Twin, SECOND, &twin, &[]);
    check(Target::V2, &SECOND.replace("/v2", "/v2beta2"), SECOND, &[]);
}

#[test]
fn json_stays_json() {
    let first = r#"{"apiVersion": "autoscaling/v1", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "a"}, "spec": {"maxReplicas": 1, "scaleTargetRef": {"apiVersion": "a/v1", "kind": "B", "name": "b"}}}"#;
    check(
        Target::V2,
        first,
        &first.replace("autoscaling/v1", "autoscaling/v2"),
        &[],
    );
}

#[test]
fn a_sync_period_becomes_an_annotation_if_the_version_does_not_have_it() {
    let without = SECOND.replace("autoscaling/v2", "autoscaling.flyball.dev/v2");
    let twin = without.replace("  maxReplicas", "  syncPeriodSeconds: 5\n  maxReplicas");
    for target in [Target::V2, Target::V1] {
        let (text, reported) = converted(&twin, target);
        assert_reported(&reported, &[r#"Form("spec.syncPeriodSeconds becomes"#]);

        let annotations = &stored(&text)["metadata"]["annotations"];
        assert_eq!(annotations[flyball_api::options::SYNC_PERIOD], "5");
    }
    check(Target::Twin, &twin, &twin, &[]);
    let gates = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
    let kept = Checker::new(gates)
        .convert(twin.as_bytes(), Target::V2)
        .unwrap();
    assert!(kept.text.contains("syncPeriodSeconds: 5"));
}

/// The beginning of specs in autoscaling/v2, and what their conversion to version 1 reports.
const SPECS: &[(&str, &[&str])] = &[
    ("", &[]),
    ("behavior: {},", &["spec.behavior is stored"]),
    (
        "behavior: {scaleDown: {selectPolicy: Disabled, tolerance: 0.2}},",
        &["spec.behavior is stored"],
    ),
    (
        "metrics: [{type: Resource, resource: {name: memory, target: {type: AverageValue, averageValue: 100Mi}}}],",
        &["spec.metrics are stored"],
    ),
    (
        "minReplicas: 0, metrics: [{type: External, external: {metric: {name: x, selector: {matchLabels: {a: b}}}, target: {type: Value, value: 5}}}],",
        &["spec.metrics are stored"],
    ),
    (
        "metrics: [{type: Object, object: {describedObject: {kind: Service, name: a}, metric: {name: x}, target: {type: AverageValue, averageValue: 5}}}],",
        &["spec.metrics are stored"],
    ),
];

#[test]
fn a_server_reads_the_same_object_from_every_version() {
    for (start, losses) in SPECS {
        let second = format!(
            "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: web}}\nspec: {{{start} maxReplicas: 9, scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}}}\n"
        );
        let (first, reported) = converted(&second, Target::V1);
        assert_reported(&reported, losses);
        let (back, reported) = converted(&first, Target::V2);
        assert_reported(&reported, &[]);
        assert_eq!(stored(&first), stored(&second));
        assert_eq!(stored(&back), stored(&second));
    }
}

/// The stored form of the first document.
fn stored(text: &str) -> Value {
    let kind = horizontal_pod_autoscaler::kind(Gates::default(), Release::default());
    let root = Node::read(&stream::documents(text)[0]).unwrap();
    let version = root.text("apiVersion").trim_start_matches("autoscaling/");
    let gvk = Gvk::new("autoscaling", version, KIND);
    let schema = kind.strategy.schema(None);
    let decoded = schema.decode(gvk, root.json().as_bytes()).unwrap();
    kind.decode(kind.version(version).unwrap(), decoded.object)
        .unwrap()
}

#[test]
fn what_version_1_does_not_support_is_reported() {
    let cpu = |percent| {
        format!(
            "{{type: Resource, resource: {{name: cpu, target: {{type: Utilization, averageUtilization: {percent}}}}}}}"
        )
    };
    let pods = "{type: Pods, pods: {metric: {name: x}, target: {type: Value, averageValue: 5}}}";
    for (metrics, losses) in [
        (vec![cpu(50), cpu(60)], vec!["spec.metrics[1] is lost"]),
        (
            vec![cpu(50), pods.replace("type: Value", "type: AverageValue")],
            vec!["spec.metrics are stored", "the order of spec.metrics"],
        ),
        (
            vec![pods.to_owned()],
            vec!["spec.metrics are stored", "spec.metrics[0].target changes"],
        ),
    ] {
        let metrics = format!("  metrics: [{}]\n# the rest", metrics.join(", "));
        let (start, rest) = SECOND.split_once("  metrics:").unwrap();
        let rest = rest.split_once("# the rest").unwrap().1;
        let (_, reported) = converted(&format!("{start}{metrics}{rest}"), Target::V1);
        assert_reported(&reported, &losses);
    }
}

#[test]
fn metrics_of_v2beta1_are_converted_to_v2() {
    let old = "  metrics:\n  - type: Resource\n    resource: {name: cpu, targetAverageUtilization: 50}\n# the rest";
    let (start, rest) = SECOND.split_once("  metrics:").unwrap();
    let rest = rest.split_once("# the rest").unwrap().1;
    let beta = format!("{start}{old}{rest}").replace("/v2", "/v2beta1");
    // The indentation of the list, and the style in one line, are kept.
    let new = "  metrics:\n  - type: Resource\n    resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}\n# the rest";
    check(Target::V2, &beta, &format!("{start}{new}{rest}"), &[]);
}

#[test]
fn merge_keys_are_replaced_with_their_values() {
    let text = "apiVersion: v1\nkind: List\nall: &all {maxReplicas: 3, scaleTargetRef: {apiVersion: a/v1, kind: B, name: b}, targetCPUUtilizationPercentage: 5}\nitems:\n- apiVersion: autoscaling/v1\n  kind: HorizontalPodAutoscaler\n  metadata: {name: a}\n  spec: *all\n- apiVersion: autoscaling/v1\n  kind: HorizontalPodAutoscaler\n  metadata: {name: b}\n  spec:\n    <<: *all\n    maxReplicas: 4\n";
    let (text, _) = converted(text, Target::V2);
    let report = Checker::new(Gates::default()).check(text.as_bytes());
    assert_eq!((report.autoscalers, report.problems), (2, Vec::new()));
}

#[test]
fn an_invalid_autoscaler_is_not_converted() {
    for (sound, wrong, line) in [
        ("maxReplicas: 9", "maxReplicas: 0", 8),
        ("HorizontalPod", "Horizontalpod", 3),
        ("autoscaling/v1", "autoscaling/v3", 2),
    ] {
        let wrong = FIRST.replace(sound, wrong);
        let refused = Checker::new(Gates::default()).convert(wrong.as_bytes(), Target::V2);
        assert_eq!(refused.unwrap_err().problems[0].line, line);
    }
}

#[test]
fn a_twin_has_decimal_numbers_in_quotes() {
    let manifest = |version: &str, tolerance: &str| {
        format!(
            "apiVersion: {version}
kind: HorizontalPodAutoscaler
metadata: {{name: web}}
spec:
  maxReplicas: 9
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}
  behavior: {{scaleUp: {{tolerance: {tolerance}}}}}
"
        )
    };
    let native = manifest("autoscaling/v2", "0.05");
    let twin = manifest("autoscaling.flyball.dev/v2", "\"0.05\"");
    check(Target::Twin, &native, &twin, &[]);
}

/// A manifest of autoscaling/v2beta1 with one metric, and further fields of its spec.
fn beta(metric: &str, more: &str) -> String {
    format!(
        "apiVersion: autoscaling/v2beta1
kind: HorizontalPodAutoscaler
metadata: {{name: press}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: press}}
  maxReplicas: 7
  metrics:
  - {metric}
{more}"
    )
}

#[test]
fn a_target_of_v2beta1_that_cannot_be_read_is_reported_and_not_replaced() {
    for (source, field, value) in [
        (
            "{name: memory, targetAverageValue: 750MiB}",
            "targetAverageValue",
            "750Mi",
        ),
        (
            "{name: cpu, targetAverageUtilization: \"65%\"}",
            "targetAverageUtilization",
            "65",
        ),
        (
            "{name: cpu, targetAverageUtilization: 47.5}",
            "targetAverageUtilization",
            "a whole number",
        ),
    ] {
        let text = beta(&format!("{{type: Resource, resource: {source}}}"), "");
        let refused = Checker::new(Gates::default()).convert(text.as_bytes(), Target::V2);
        let problems = refused.unwrap_err().problems;
        assert_eq!(problems.len(), 1, "{problems:#?}");
        let field = format!("spec.metrics[0].resource.{field}");
        assert_eq!((&problems[0].field, problems[0].line), (&field, 8));
        assert!(problems[0].advice.contains(value), "{}", problems[0].advice);
    }
}

#[test]
fn behavior_and_status_of_v2beta1_are_carried_over() {
    let more = "  behavior: {scaleDown: {selectPolicy: Disabled}}
status:
  currentReplicas: 3
  desiredReplicas: 3
  currentMetrics:
  - type: Resource
    resource: {name: cpu, currentAverageUtilization: 31, currentAverageValue: 155m}
";
    let metric = "{type: Resource, resource: {name: cpu, targetAverageUtilization: 70}}";
    let (text, losses) = converted(&beta(metric, more), Target::V2);
    assert_eq!(losses, [""; 0]);
    let object = Node::of_file(text.as_bytes()).unwrap().to_value();
    let target = &object["spec"]["metrics"][0]["resource"]["target"];
    assert_eq!(target["averageUtilization"], 70);
    assert_eq!(
        object["spec"]["behavior"]["scaleDown"]["selectPolicy"],
        "Disabled"
    );
    let current = &object["status"]["currentMetrics"][0]["resource"]["current"];
    assert_eq!(current["averageUtilization"], 31);
    let report = Checker::new(Gates::default()).check(text.as_bytes());
    assert_eq!(report.problems, []);
}

#[test]
fn metrics_that_servers_ignore_are_not_replaced_by_their_default() {
    let metrics =
        r#"[{"type":"Resource","resource":{"name":"memory","targetAverageValue":"2 Gi"}}]"#;
    let annotation = format!(
        "metadata: {{name: web, annotations: {{autoscaling.alpha.kubernetes.io/metrics: '{metrics}'}}}}"
    );
    let text = FIRST.replace("metadata: {name: web}", &annotation);
    for text in [
        &text,
        &text.replace("  targetCPUUtilizationPercentage: 50\n", ""),
    ] {
        let refused = Checker::new(Gates::default()).convert(text.as_bytes(), Target::V2);
        let problem = refused.unwrap_err().problems.remove(0);
        assert_eq!(problem.line, 4);
        assert!(problem.message.contains("can't read these metrics"));
    }
    converted(&text.replace("2 Gi", "2Gi"), Target::V2);
    converted(&text.replace(metrics, "[]"), Target::V2);
}

#[test]
fn the_chart_of_an_old_release_only_changes_where_the_versions_differ() {
    let before = "---
# Source: press/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata: {name: press, labels: {helm.sh/chart: press-2.1.0}}
---
# Source: press/templates/hpa.yaml
apiVersion: autoscaling/v2beta1
kind: HorizontalPodAutoscaler
metadata:
  name: press
  labels: {helm.sh/chart: press-2.1.0}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: press}
  maxReplicas: 7
  metrics:
    - type: Resource
      resource: {name: memory, targetAverageUtilization: 75}
    - type: Resource
      resource: {name: cpu, targetAverageUtilization: 65}
";
    let after = before.replace("v2beta1", "v2");
    let after = [75, 65].into_iter().fold(after, |text, percent| {
        let old = format!("targetAverageUtilization: {percent}");
        let new = format!("target: {{type: Utilization, averageUtilization: {percent}}}");
        text.replace(&old, &new)
    });
    check(Target::V2, before, &after, &[]);
}

#[test]
fn the_autoscalers_of_a_scenario_are_converted() {
    let scenario = |version: &str, target: &str| {
        format!(
            "duration: 5m
workloads:
- load: {{cpu: 2}}
  hpa:
    apiVersion: autoscaling/{version}
    kind: HorizontalPodAutoscaler
    metadata: {{name: web}}
    spec:
      scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}
      maxReplicas: 4
      metrics:
      - type: Resource
        resource: {{name: cpu, {target}}}
"
        )
    };
    check(
        Target::V2,
        &scenario("v2beta1", "targetAverageUtilization: 60"),
        &scenario("v2", "target: {type: Utilization, averageUtilization: 60}"),
        &[],
    );
}
