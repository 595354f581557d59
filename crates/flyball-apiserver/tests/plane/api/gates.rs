//! Fields of autoscalers that depend on feature gates: with the gate on, off, and turned off later.

use std::path::Path;

use flyball_api::gates::proposed::with_sync_period_field;
use flyball_api::gates::{Gate, Gates};
use flyball_apiserver::Config;
use flyball_manifest::kinds::horizontal_pod_autoscaler::Release;
use serde_json::{Value, json};

use super::world::{MERGE, STRATEGIC, World};

const V1: &str = "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers";
const V2: &str = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
const PERIOD: &str = "/spec/syncPeriodSeconds";

fn autoscaler(version: &str, spec: &Value) -> Value {
    let mut object = json!({
        "apiVersion": format!("autoscaling/{version}"),
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": "web"},
        "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 5},
    });
    for (field, value) in spec.as_object().into_iter().flatten() {
        object["spec"][field] = value.clone();
    }
    object
}

fn period(seconds: i64) -> Value {
    json!({"syncPeriodSeconds": seconds})
}

fn with_period() -> Gates {
    Gates::default().with(Gate::ConfigurableSyncPeriod, true)
}

async fn in_memory(gates: Gates) -> World {
    let config = Config::in_memory(1);
    World::open(Config { gates, ..config }).await
}

async fn in_folder(folder: &Path, gates: Gates) -> World {
    let config = Config::in_folder(folder.to_owned(), 1);
    World::open(Config { gates, ..config }).await
}

#[tokio::test(start_paused = true)]
async fn a_period_is_a_field_of_both_versions_while_its_gate_is_on() {
    let world = in_memory(with_period()).await;
    let strict = format!("{V1}?fieldValidation=Strict");
    let made = world
        .post(&strict, &autoscaler("v1", &period(5)))
        .await
        .ok();
    assert_eq!(made.pointer(PERIOD), Some(&json!(5)));
    assert_eq!(made.pointer("/metadata/annotations"), None);
    let path = format!("{V2}/web");
    assert_eq!(world.get(&path).await.ok().pointer(PERIOD), Some(&json!(5)));
    let change = json!({"spec": period(3600)});
    let changed = world.patch(&path, STRATEGIC, &change).await.ok();
    assert_eq!(changed.pointer(PERIOD), Some(&json!(3600)));
    assert_eq!(changed["metadata"]["generation"], 2);
}

#[tokio::test(start_paused = true)]
async fn a_period_out_of_range_is_refused_in_both_versions() {
    let world = in_memory(with_period()).await;
    let rows = [
        (V1, "v1", 2, "2: must be greater than or equal to 3"),
        (V2, "v2", 3601, "3601: must be less than or equal to 3600"),
    ];
    for (path, version, seconds, why) in rows {
        let reply = world
            .post(path, &autoscaler(version, &period(seconds)))
            .await;
        let expected = format!(
            "HorizontalPodAutoscaler.autoscaling \"web\" is invalid: spec.syncPeriodSeconds: Invalid value: {why}"
        );
        assert_eq!(reply.refusal(), (422, "Invalid", expected.as_str()));
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_that_knows_the_period_drops_a_new_one_while_its_gate_is_off() {
    for (path, version) in [(V1, "v1"), (V2, "v2")] {
        let world = in_memory(with_sync_period_field(Gates::default())).await;
        // The value is out of range, but a dropped field is not validated.
        let object = autoscaler(version, &period(2));

        let strict = format!("{path}?fieldValidation=Strict");
        let created = world.post(&strict, &object).await.ok();
        assert_eq!(created.pointer(PERIOD), None);

        let strict = format!("{path}/web?fieldValidation=Strict");
        let updated = world.put(&strict, &object).await.ok();
        assert_eq!(updated.pointer(PERIOD), None);
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_period_is_unknown_by_default() {
    let world = in_memory(Gates::default()).await;
    let strict = format!("{V2}?fieldValidation=Strict");
    let reply = world.post(&strict, &autoscaler("v2", &period(5))).await;
    let why = "HorizontalPodAutoscaler in version \"v2\" cannot be handled as a HorizontalPodAutoscaler: strict decoding error: unknown field \"spec.syncPeriodSeconds\"";
    assert_eq!(reply.refusal(), (400, "BadRequest", why));
    let reply = world.post(V2, &autoscaler("v2", &period(5))).await;
    let warning = r#"299 - "unknown field \"spec.syncPeriodSeconds\"""#;
    assert_eq!(reply.headers["warning"], warning);
    assert_eq!(reply.ok().pointer(PERIOD), None);
}

#[tokio::test(start_paused = true)]
async fn a_stored_period_stays_when_its_gate_is_turned_off() {
    let folder = tempfile::tempdir().expect("a folder");
    let world = in_folder(folder.path(), with_period()).await;
    world.post(V2, &autoscaler("v2", &period(5))).await.ok();
    world.plane.shutdown().await;
    drop(world);
    let world = in_folder(folder.path(), Gates::default()).await;
    let path = format!("{V1}/web?fieldValidation=Strict");
    let change = json!({"spec": {"maxReplicas": 6}});
    let changed = world.patch(&path, MERGE, &change).await.ok();
    assert_eq!(changed.pointer(PERIOD), Some(&json!(5)));
    let put = autoscaler("v1", &period(7));
    let changed = world.put(&path, &put).await.ok();
    assert_eq!(changed.pointer(PERIOD), Some(&json!(7)));
    world.put(&path, &autoscaler("v1", &json!({}))).await.ok();
    let reply = world.put(&path, &put).await;
    assert_eq!(reply.code, 400, "once it is gone, it is unknown again");
}

/// Stops a plane and opens another one with the same folder.
async fn followed_by(world: World, folder: &Path, (gates, release): (Gates, Release)) -> World {
    world.plane.shutdown().await;
    drop(world);
    let config = Config::in_folder(folder.to_owned(), 1);
    World::open(Config {
        gates,
        release,
        ..config
    })
    .await
}

/// An older kube-apiserver does not see the field in an object of a newer one, and writes the object without it.
#[tokio::test(start_paused = true)]
async fn a_stored_period_is_hidden_by_an_older_release_and_gone_once_that_has_written() {
    let folder = tempfile::tempdir().expect("a folder");
    let newer = (with_period(), Release::Proposed);
    let older = (Gates::default(), Release::V1_37);
    let path = format!("{V2}/web");
    let writes = [
        ("", json!({"metadata": {"labels": {"a": "b"}}})),
        ("/status", json!({"status": {"desiredReplicas": 2}})),
    ];
    for (part, change) in writes {
        let world = in_folder(folder.path(), with_period()).await;
        world.post(V2, &autoscaler("v2", &period(5))).await.ok();
        let world = followed_by(world, folder.path(), older).await;
        for version in [V1, V2] {
            let shown = world.get(&format!("{version}/web")).await.ok();
            assert_eq!(shown.pointer(PERIOD), None);
        }
        let world = followed_by(world, folder.path(), newer).await;
        let seen = world.get(&path).await.ok();
        assert_eq!(seen.pointer(PERIOD), Some(&json!(5)), "reading keeps it");
        let world = followed_by(world, folder.path(), older).await;
        let strict = format!("{path}{part}?fieldValidation=Strict");
        let changed = world.patch(&strict, MERGE, &change).await.ok();
        assert_eq!(changed["metadata"]["generation"], 1, "it sees no change");
        let world = followed_by(world, folder.path(), newer).await;
        let seen = world.get(&path).await.ok();
        assert_eq!(seen.pointer(PERIOD), None, "{change}");
        world.delete(&path, &json!({})).await.ok();
        world.plane.shutdown().await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_minimum_of_zero_stays_when_its_gate_is_turned_off() {
    let folder = tempfile::tempdir().expect("a folder");
    let metric = json!({"type": "External", "external": {"metric": {"name": "m"}, "target": {"type": "Value", "value": "1"}}});
    let zero = autoscaler("v2", &json!({"minReplicas": 0, "metrics": [metric]}));
    let world = in_folder(folder.path(), Gates::default()).await;
    world.post(V2, &zero).await.ok();
    world.plane.shutdown().await;
    drop(world);
    let off = Gates::default().with(Gate::ScaleToZero, false);
    let world = in_folder(folder.path(), off).await;
    let path = format!("{V2}/web");
    let change = |spec: Value| json!({"spec": spec});
    world
        .patch(&path, MERGE, &change(json!({"maxReplicas": 6})))
        .await
        .ok();
    world
        .patch(&path, MERGE, &change(json!({"minReplicas": 1})))
        .await
        .ok();
    let reply = world
        .patch(&path, MERGE, &change(json!({"minReplicas": 0})))
        .await;
    let why = "HorizontalPodAutoscaler.autoscaling \"web\" is invalid: spec.minReplicas: Invalid value: 0: must be greater than or equal to 1";
    assert_eq!(reply.refusal(), (422, "Invalid", why));
}

#[tokio::test(start_paused = true)]
async fn generations_are_not_counted_and_tolerances_dropped_while_their_gates_are_off() {
    let off = Gates::default()
        .with(Gate::Generation, false)
        .with(Gate::ConfigurableTolerance, false);
    let world = in_memory(off).await;
    let behavior = json!({"behavior": {"scaleUp": {"tolerance": "50m"}}});
    let made = world.post(V2, &autoscaler("v2", &behavior)).await.ok();
    assert_eq!(made.pointer("/metadata/generation"), None);
    assert_eq!(made.pointer("/spec/behavior/scaleUp/tolerance"), None);
}

#[tokio::test(start_paused = true)]
async fn the_types_have_the_sync_period_while_its_gate_is_on() {
    for (gates, is_known) in [(Gates::default(), false), (with_period(), true)] {
        let world = in_memory(gates).await;
        for version in ["v1", "v2"] {
            let path = format!("/openapi/v3/apis/autoscaling/{version}");
            let types = world.get(&path).await.ok();
            let field = format!(
                "/components/schemas/io.k8s.api.autoscaling.{version}.HorizontalPodAutoscalerSpec/properties/syncPeriodSeconds/description"
            );
            let text = types.pointer(&field).and_then(Value::as_str);
            assert_eq!(text.is_some(), is_known, "{version}");
            assert!(text.is_none_or(|text| text.contains("between 3 and 3600")));
        }
    }
}
