//! Tests of changes.

use super::patch::merge_patch;
use super::*;
use crate::keda::scalers::SCALERS;

fn fields(set: &Value) -> Fields {
    Fields::deserialize(set).unwrap()
}

#[test]
fn the_target_of_the_http_add_on_is_not_written_into_another_trigger() {
    let triggers = json!([{"type": "external-push", "metadata": {"interceptorRoute": "shop"}},
        {"type": "prometheus", "metadata": {"threshold": "5"}}]);
    let object = json!({"kind": "ScaledObject", "metadata": {"name": "shop"},
        "spec": {"scaleTargetRef": {"name": "shop"}, "triggers": triggers}});
    let set = fields(&json!({"spec.metrics[0].external.target.averageValue": "30"}));
    let why = patched(&object, &set).unwrap_err().to_string();
    assert!(why.contains("by hand"), "{why}");
}

#[test]
fn a_scaled_object_gets_each_field_in_its_own_place() {
    let kafka = json!({"type": "kafka", "metadata": {"topic": "orders", "consumerGroup": "shop", "bootstrapServers": "kafka:9092"}});
    let cpu = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "70"}});
    let old = json!({
        "apiVersion": "keda.sh/v1alpha1",
        "kind": "ScaledObject",
        "metadata": {"name": "orders"},
        "spec": {"scaleTargetRef": {"name": "orders"}, "minReplicaCount": 1, "triggers": [cpu, kafka]},
    });
    // KEDA sorts the metrics by their types.
    let set = fields(&json!({
        "spec.metrics[0].external.target.averageValue": "14",
        "spec.metrics[1].resource.target.averageUtilization": 75,
        "spec.maxReplicas": 200,
        "spec.behavior.scaleDown.stabilizationWindowSeconds": 900,
    }));
    let mut triggers = old["spec"]["triggers"].clone();
    triggers[0]["metadata"]["value"] = json!("75");
    triggers[1]["metadata"]["lagThreshold"] = json!("14");
    let behavior = json!({"scaleDown": {"stabilizationWindowSeconds": 900}});
    assert_eq!(
        merge_patch(&old, &patched(&old, &set).unwrap()),
        json!({"spec": {
            "triggers": triggers,
            "maxReplicaCount": 200,
            "advanced": {"horizontalPodAutoscalerConfig": {"behavior": behavior}},
        }})
    );
    let fraction = fields(&json!({"spec.metrics[0].external.target.averageValue": "1500m"}));
    assert!(patched(&old, &fraction).unwrap_err().0.contains("by hand"));
}

fn scaled_object(kind: &str, metadata: &Value) -> Value {
    json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"},
        "spec": {"scaleTargetRef": {"name": "web"}, "triggers": [{"type": kind, "metadata": metadata}]}})
}

#[test]
fn only_the_field_in_force_is_written_and_none_that_selects_another_metric() {
    #[rustfmt::skip]
    let rows = [
        ("redis-streams", json!({"pendingEntriesCount": "5", "streamLength": "9"}), 0, "streamLength"),
        ("redis-streams", json!({"consumerGroup": "mail"}), 0, "pendingEntriesCount"),
        ("redis-streams", json!({"consumerGroup": "mail", "lagCount": "0"}), 0, "pendingEntriesCount"),
        ("redis-cluster-streams", json!({"consumerGroup": "mail", "lagCount": "3", "pendingEntriesCount": "5"}), 0, "lagCount"),
        ("rabbitmq", json!({}), 0, "queueLength"),
        ("rabbitmq", json!({"mode": "QueueLength", "value": "5"}), 0, "value"),
        ("gcp-pubsub", json!({}), 0, "value"),
        ("solace-event-queue", json!({"messageCountTarget": "0", "messageReceiveRateTarget": "5"}), 0, "messageReceiveRateTarget"),
        ("solace-event-queue", json!({"messageCountTarget": "9", "messageReceiveRateTarget": "5"}), 1, "messageReceiveRateTarget"),
    ];
    for (kind, metadata, metric, expected) in rows {
        let set =
            fields(&json!({format!("spec.metrics[{metric}].external.target.averageValue"): "14"}));
        let change = Change::of_manifest(&scaled_object(kind, &metadata), &set).unwrap();

        let path = format!("spec.triggers[0].metadata.{expected}");
        assert_eq!(change.paths(), [(path, &json!("14"))], "{kind} {metadata}");
        assert_eq!(change.obstacle(), None, "{kind} {metadata}");
    }
}

#[test]
fn a_scaler_with_a_default_target_gets_one_that_keda_accepts() {
    let set = fields(&json!({"spec.metrics[0].external.target.averageValue": "14"}));

    for scaler in SCALERS.iter().filter(|it| it.target.default.is_some()) {
        let change = Change::of_manifest(&scaled_object(scaler.kind, &json!({})), &set);
        let remarks = change.ok().map(|it| ScaledObject::read(&it.new).remarks);

        let is_accepted =
            |remarks: Vec<Remark>| remarks.iter().all(|it| it.concern == Concern::Simplified);
        let expected = (!scaler.target.fields.is_empty()).then_some(true);
        assert_eq!(remarks.map(is_accepted), expected, "{}", scaler.kind);
    }
}

#[test]
fn each_scaler_gets_its_new_target_in_the_field_that_has_the_old_one() {
    for scaler in SCALERS.iter() {
        for field in &scaler.target.fields {
            let mut metadata = json!({*field: "7", "mode": "QueueLength"});
            if *field != "streamLength" {
                metadata["consumerGroup"] = "mail".into();
            }

            let object = scaled_object(scaler.kind, &metadata);
            let path = keda::path_in_scaled_object(&object, &target_paths(&object)[0]);
            assert_eq!(
                path,
                Some(format!("spec.triggers[0].metadata.{field}")),
                "{}",
                scaler.kind
            );
        }
    }
}

#[test]
fn a_change_that_keda_would_refuse_has_an_obstacle() {
    let set = fields(&json!({"spec.minReplicas": 5, "spec.maxReplicas": 4}));
    let change = Change::of_manifest(&scaled_object("redis", &json!({})), &set).unwrap();

    let obstacle = change.obstacle().unwrap();
    assert!(
        obstacle.contains("minReplicaCount is 5, but maxReplicaCount is 4"),
        "{obstacle}"
    );
}

#[test]
fn a_printed_patch_never_has_the_rest_of_a_trigger_or_a_container() {
    let metrics = |size: i32| json!({"metrics": [{"size": size}]});
    let triggers = |size: i32| json!({"triggers": [{"size": size, "host": "secret"}]});
    let template =
        |size: i32| json!({"template": {"containers": [{"size": size, "env": "secret"}]}});

    for (old, new, expected) in [
        (
            metrics(1),
            metrics(2),
            r#"As a merge patch: {"metrics":[{"size":2}]}"#,
        ),
        (
            triggers(1),
            triggers(2),
            r#"As a JSON patch: [{"op":"replace","path":"/triggers/0/size","value":2}]"#,
        ),
        (
            template(1),
            template(2),
            r#"As a JSON patch: [{"op":"replace","path":"/template/containers/0/size","value":2}]"#,
        ),
    ] {
        assert_eq!(Patch::between(&old, &new).sentence(), expected);
    }
}
