//! Converts to version 1 and back: the text of each annotation, and arbitrary objects.

use proptest::collection::vec;
use proptest::option::of;
use proptest::prelude::*;
use serde_json::{Value, json};

use super::convert::{from_v2, to_v2};
use crate::autoscaling::annotations::{BEHAVIOR, CONDITIONS, CURRENT_METRICS, METRICS};
use crate::autoscaling::v2;

fn v2_of(object: &Value) -> v2::HorizontalPodAutoscaler {
    serde_json::from_value(object.clone()).expect("an autoscaler")
}

/// Reads an annotation of version 1 in the form of version 2.
fn read(key: &str, text: &str) -> v2::HorizontalPodAutoscaler {
    let object = json!({"metadata": {"annotations": {key: text}}, "spec": {"maxReplicas": 3}});
    to_v2(serde_json::from_value(object).expect("an autoscaler"))
}

#[test]
fn each_annotation_is_written_as_upstream_writes_it() {
    let object = json!({
        "spec": {
            "metrics": [
                {"type": "Object", "object": {"describedObject": {"kind": "K", "name": "n"}, "metric": {"name": "<a>"}, "target": {"type": "AverageValue", "averageValue": "2000m"}}},
                {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 60}}},
            ],
            "behavior": {"scaleDown": {"selectPolicy": "Max", "policies": [{"type": "Pods", "value": 4, "periodSeconds": 15}], "tolerance": "0.05"}},
        },
        "status": {
            "currentMetrics": [{"type": ""}, {"type": "Resource", "resource": {"name": "cpu", "current": {"averageUtilization": 7}}}],
            "conditions": [{"type": "AbleToScale", "status": "True", "message": "a & b"}],
        },
    });
    let served = from_v2(&v2_of(&object));
    assert_eq!(served.spec.target_cpu_utilization_percentage, Some(60));
    assert_eq!(served.status.current_cpu_utilization_percentage, Some(7));
    let expected = [
        (
            METRICS,
            r#"[{"type":"Object","object":{"target":{"kind":"K","name":"n"},"metricName":"\u003ca\u003e","targetValue":"0","averageValue":"2"}}]"#,
        ),
        (
            CURRENT_METRICS,
            r#"[{"type":""},{"type":"Resource","resource":{"name":"cpu","currentAverageUtilization":7,"currentAverageValue":"0"}}]"#,
        ),
        (
            BEHAVIOR,
            r#"{"ScaleUp":null,"ScaleDown":{"StabilizationWindowSeconds":null,"SelectPolicy":"Max","Policies":[{"Type":"Pods","Value":4,"PeriodSeconds":15}],"Tolerance":"50m"}}"#,
        ),
        (
            CONDITIONS,
            r#"[{"type":"AbleToScale","status":"True","lastTransitionTime":null,"message":"a \u0026 b"}]"#,
        ),
    ];
    for (key, text) in expected {
        assert_eq!(
            served.metadata.annotations.get(key).map(String::as_str),
            Some(text),
            "{key}"
        );
    }
}

#[test]
fn an_annotation_that_cannot_be_parsed_is_ignored() {
    let plain = read("other", "");
    for key in [METRICS, CURRENT_METRICS, BEHAVIOR, CONDITIONS] {
        for text in ["", "x", "7", "{]", r#"[{"type":1}]"#, r#"{"ScaleUp":[]}"#] {
            assert_eq!(read(key, text).spec, plain.spec, "{key}: {text}");
            assert_eq!(read(key, text).status, plain.status, "{key}: {text}");
        }
    }
}

#[test]
fn the_type_of_a_target_follows_from_its_values() {
    let rows = [
        (
            r#"{"type":"External","external":{"targetValue":"1","targetAverageValue":"2"}}"#,
            "Value",
        ),
        (
            r#"{"type":"External","external":{"targetAverageValue":"2"}}"#,
            "AverageValue",
        ),
        (
            r#"{"type":"Object","object":{"targetValue":"1","averageValue":"2"}}"#,
            "AverageValue",
        ),
        (r#"{"type":"Object","object":{}}"#, "Value"),
        (r#"{"type":"Pods","pods":{}}"#, "AverageValue"),
        (
            r#"{"type":"Resource","resource":{"targetAverageUtilization":1}}"#,
            "Utilization",
        ),
        (
            r#"{"type":"ContainerResource","containerResource":{}}"#,
            "AverageValue",
        ),
    ];
    for (text, expected) in rows {
        let metrics = read(METRICS, &format!("[{text}]")).spec.metrics;
        let metric = json!(metrics[0]);
        let source = metric
            .as_object()
            .into_iter()
            .flatten()
            .find(|(_, part)| part.is_object());
        let (_, source) = source.expect("a metric has a source");
        assert_eq!(source["target"]["type"], expected, "{text}");
    }
}

/// A quantity other than zero, because version 1 writes zero for "not set".
fn quantity() -> impl Strategy<Value = Value> {
    (
        1..1_000_000_i64,
        prop::sample::select(vec!["", "m", "k", "Mi", "e2"]),
    )
        .prop_map(|(number, unit)| json!(format!("{number}{unit}")))
}

fn selector() -> impl Strategy<Value = Value> {
    of("[a-zA-Z<&]{1,3}").prop_map(|label| match label {
        None => Value::Null,
        Some(label) => json!({
            "matchLabels": {&label: "x"},
            "matchExpressions": [{"key": label, "operator": "In", "values": ["y", "\u{2028}"]}],
        }),
    })
}

fn metric() -> impl Strategy<Value = Value> {
    let identifier = ("[a-z\"<]{1,4}", selector())
        .prop_map(|(name, selector)| json!({"name": name, "selector": selector}));
    let parts = (0..7, identifier, quantity(), 1..200_i32);
    parts.prop_map(|(kind, metric, amount, percent)| {
        let average = json!({"type": "AverageValue", "averageValue": amount});
        let total = json!({"type": "Value", "value": amount});
        let share = json!({"type": "Utilization", "averageUtilization": percent});
        let object = json!({"kind": "K", "name": "n", "apiVersion": "g/v1"});
        match kind {
            0 => json!({
                "type": "Object",
                "object": {"describedObject": object, "metric": metric, "target": total},
            }),
            1 => json!({
                "type": "Object",
                "object": {"describedObject": object, "metric": metric, "target": average},
            }),
            2 => json!({
                "type": "Pods",
                "pods": {"metric": metric, "target": average},
            }),
            3 => json!({
                "type": "External",
                "external": {"metric": metric, "target": total},
            }),
            4 => json!({
                "type": "Resource",
                "resource": {"name": "memory", "target": share},
            }),
            5 => json!({
                "type": "Resource",
                "resource": {"name": "cpu", "target": average},
            }),
            _ => json!({
                "type": "ContainerResource",
                "containerResource": {"name": "cpu", "container": "c", "target": share},
            }),
        }
    })
}

fn rules() -> impl Strategy<Value = Value> {
    let policy = (
        prop::sample::select(vec!["Pods", "Percent"]),
        1..9_i32,
        1..1800_i32,
    )
        .prop_map(
            |(kind, value, period)| json!({"type": kind, "value": value, "periodSeconds": period}),
        );
    let select = of(prop::sample::select(vec!["Max", "Min", "Disabled"]));
    (
        of(0..3600_i32),
        select,
        of(vec(policy, 1..3)),
        of(quantity()),
    )
        .prop_map(|(window, select, policies, tolerance)| {
            json!({
                "stabilizationWindowSeconds": window,
                "selectPolicy": select,
                "policies": policies,
                "tolerance": tolerance,
            })
        })
}

fn autoscaler() -> impl Strategy<Value = v2::HorizontalPodAutoscaler> {
    let behavior = (of(rules()), of(rules())).prop_filter_map("no rules are none", |(up, down)| {
        (up.is_some() || down.is_some()).then(|| json!({"scaleUp": up, "scaleDown": down}))
    });
    let cpu = of(1..100_i32);
    let bounds = (of(0..9_i32), -1..99_i32, of(3..3600_i32));
    let parts = (vec(metric(), 0..4), cpu, of(behavior), bounds, "\\PC{0,8}");
    parts.prop_map(|(mut metrics, cpu, behavior, (min, max, period), text)| {
        let share = |percent| {
            json!({
                "type": "Resource",
                "resource": {
                    "name": "cpu",
                    "target": {"type": "Utilization", "averageUtilization": percent},
                },
            })
        };
        // Version 1 puts the cpu utilization last, and adds one if there is no other metric.
        metrics.extend(cpu.map(share));
        if metrics.is_empty() {
            metrics.push(share(80));
        }
        v2_of(&json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": "a", "annotations": {"other": text}},
            "spec": {
                "scaleTargetRef": {
                    "apiVersion": "apps/v1",
                    "kind": "Deployment",
                    "name": "d",
                },
                "minReplicas": min,
                "maxReplicas": max,
                "syncPeriodSeconds": period,
                "metrics": metrics,
                "behavior": behavior,
            },
            "status": {
                "currentReplicas": max,
                "desiredReplicas": 1,
                "observedGeneration": 2,
                "lastScaleTime": "2020-01-01T00:00:00Z",
                "currentMetrics": [
                    {
                        "type": "Pods",
                        "pods": {"metric": {"name": "m"}, "current": {"averageValue": "5"}},
                    },
                ],
                "conditions": [{"type": "AbleToScale", "status": "True", "message": text}],
            },
        }))
    })
}

proptest! {
    /// The objects avoid the differences that `convert` documents.
    #[test]
    fn what_goes_through_version_1_comes_back(object in autoscaler()) {
        let text = serde_json::to_string(&from_v2(&object)).expect("it can be written");
        let served = serde_json::from_str(&text).expect("it can be read");
        prop_assert_eq!(to_v2(served), object);
    }

    #[test]
    fn any_text_of_annotations_is_read_once_and_for_all(texts in vec("[\\[\\]{}\",:a-cA-C0-9 ]{0,12}|\\PC{0,12}", 4)) {
        let keys = [METRICS, CURRENT_METRICS, BEHAVIOR, CONDITIONS];
        let annotations: serde_json::Map<_, _> =
            keys.iter().zip(&texts).map(|(key, text)| ((*key).to_owned(), json!(text))).collect();
        let object = json!({"metadata": {"annotations": annotations}, "spec": {"maxReplicas": 3}});
        let first = to_v2(serde_json::from_value(object).expect("an autoscaler"));
        prop_assert!(!first.spec.metrics.is_empty());
        prop_assert_eq!(&to_v2(from_v2(&first)), &first);
    }
}
