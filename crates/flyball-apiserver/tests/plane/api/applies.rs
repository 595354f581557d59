//! Server-side apply: who owns which fields, conflicts, and the two ways to hand `spec.replicas` over to an autoscaler.

use serde_json::{Value, json};

use super::world::{CONFIG_MAPS, DEPLOYMENTS, MERGE, Reply, STRATEGIC, World, deployment};

const APPLY: &str = "application/apply-patch+yaml";
const WEB: &str = "/apis/apps/v1/namespaces/default/deployments/web";

async fn apply(world: &World, path: &str, options: &str, config: &Value) -> Reply {
    world
        .patch(&format!("{path}?fieldManager={options}"), APPLY, config)
        .await
}

fn map(data: &Value) -> Value {
    json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": data})
}

/// The managers of an object with their fields of one part.
fn owners(object: &Value, part: &str) -> Vec<(String, Value)> {
    let entries = object["metadata"]["managedFields"].as_array();
    let owner = |entry: &Value| {
        let text = |field: &str| entry[field].as_str().unwrap_or_default().to_owned();
        let name = [text("manager"), text("operation"), text("subresource")].join(" ");
        Some((
            name.trim_end().to_owned(),
            entry["fieldsV1"].get(part)?.clone(),
        ))
    };
    entries.into_iter().flatten().filter_map(owner).collect()
}

async fn scale(world: &World, replicas: i64) {
    let path = format!("{WEB}/scale?fieldManager=kube-controller-manager");
    let scale = json!({"spec": {"replicas": replicas}});
    world.patch(&path, MERGE, &scale).await.ok();
}

#[tokio::test(start_paused = true)]
async fn a_manager_owns_what_it_applies_and_removes_what_it_does_not_apply_any_more() {
    let world = World::new().await;
    let path = format!("{CONFIG_MAPS}/a");
    let made = apply(&world, &path, "one", &map(&json!({"k": "1", "l": "1"}))).await;
    assert_eq!(made.code, 201);
    assert_eq!(
        made.ok()["metadata"]["managedFields"],
        json!([{
            "manager": "one", "operation": "Apply", "apiVersion": "v1", "time": "2026-01-01T00:00:00Z",
            "fieldsType": "FieldsV1", "fieldsV1": {"f:data": {"f:k": {}, "f:l": {}}},
        }])
    );
    let both = apply(&world, &path, "two", &map(&json!({"k": "1", "m": "1"})))
        .await
        .ok();
    assert_eq!(both["data"], json!({"k": "1", "l": "1", "m": "1"}));
    let rest = apply(&world, &path, "one", &map(&json!({}))).await.ok();
    assert_eq!(rest["data"], json!({"k": "1", "m": "1"}));
}

#[tokio::test(start_paused = true)]
async fn a_field_of_another_manager_is_a_conflict_unless_it_is_forced() {
    let world = World::new().await;
    let path = format!("{CONFIG_MAPS}/a");
    apply(&world, &path, "one", &map(&json!({"k": "1", "l": "1"})))
        .await
        .ok();
    let refused = apply(&world, &path, "two", &map(&json!({"k": "2"}))).await;
    assert_eq!(
        refused.refusal(),
        (
            409,
            "Conflict",
            "Apply failed with 1 conflict: conflict with \"one\": .data.k"
        )
    );
    let cause = json!({"reason": "FieldManagerConflict", "message": "conflict with \"one\"", "field": ".data.k"});
    assert_eq!(refused.value["details"]["causes"], json!([cause]));
    let forced = apply(&world, &path, "two&force=true", &map(&json!({"k": "2"})))
        .await
        .ok();
    assert_eq!(forced["data"], json!({"k": "2", "l": "1"}));
    let fields = |name: &str| json!({"f:data": {name: {}}})["f:data"].clone();
    assert_eq!(
        owners(&forced, "f:data"),
        [
            ("one Apply".to_owned(), fields("f:l")),
            ("two Apply".to_owned(), fields("f:k"))
        ]
    );
}

#[tokio::test(start_paused = true)]
async fn an_apply_needs_a_manager_and_an_object_of_the_type_in_the_path() {
    let world = World::new().await;
    let path = format!("{CONFIG_MAPS}/a");
    let nameless = world.patch(&path, APPLY, &map(&json!({}))).await;
    assert_eq!(
        nameless.refusal().2,
        "PatchOptions.meta.k8s.io \"\" is invalid: fieldManager: Required value: is required for apply patch"
    );
    let other = apply(
        &world,
        &path,
        "x",
        &json!({"apiVersion": "v1", "kind": "Secret"}),
    )
    .await;
    assert_eq!(other.refusal().2, "invalid object type: /v1, Kind=Secret");
    let unknown = apply(
        &world,
        &path,
        "x",
        &json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "spec": 1}),
    )
    .await;
    assert_eq!(
        unknown.refusal().2,
        "failed to create typed patch object (/a; /v1, Kind=ConfigMap): .spec: field not declared in schema"
    );
}

#[tokio::test(start_paused = true)]
async fn a_number_of_replicas_in_the_configuration_resets_what_an_autoscaler_has_set() {
    let world = World::new().await;
    let with = deployment("web", 2);
    apply(&world, WEB, "kubectl", &with).await.ok();
    scale(&world, 7).await;
    let conflict = apply(&world, WEB, "kubectl", &with).await;
    assert_eq!(
        conflict.refusal().2,
        "Apply failed with 1 conflict: conflict with \"kube-controller-manager\" with subresource \"scale\" using apps/v1: .spec.replicas"
    );
    let reset = apply(&world, WEB, "kubectl&force=true", &with).await.ok();
    assert_eq!(reset["spec"]["replicas"], 2);
}

#[tokio::test(start_paused = true)]
async fn replicas_that_an_autoscaler_has_set_stay_when_the_configuration_has_none() {
    let world = World::new().await;
    let mut config = deployment("web", 2);
    apply(&world, WEB, "kubectl", &config).await.ok();
    scale(&world, 7).await;
    config["spec"].as_object_mut().unwrap().remove("replicas");
    for image in ["web:2", "web:3"] {
        config["spec"]["template"]["spec"]["containers"][0]["image"] = image.into();
        let applied = apply(&world, WEB, "kubectl", &config).await.ok();
        assert_eq!(applied["spec"]["replicas"], 7, "{image}");
    }
}

/// The order in the Kubernetes documentation: another manager takes the field over before the user leaves it out.
#[tokio::test(start_paused = true)]
async fn a_second_manager_can_hold_the_replicas_until_the_autoscaler_sets_them() {
    let world = World::new().await;
    let mut config = deployment("web", 3);
    apply(&world, WEB, "kubectl", &config).await.ok();
    let only = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"replicas": 3}});
    apply(&world, WEB, "handover-to-hpa", &only).await.ok();
    config["spec"].as_object_mut().unwrap().remove("replicas");
    assert_eq!(
        apply(&world, WEB, "kubectl", &config).await.ok()["spec"]["replicas"],
        3
    );
    scale(&world, 5).await;
    let applied = apply(&world, WEB, "kubectl", &config).await.ok();
    assert_eq!(applied["spec"]["replicas"], 5);
    let replicas = owners(&applied, "f:spec");
    let replicas = replicas
        .iter()
        .filter(|(_, fields)| fields.get("f:replicas").is_some());
    let names: Vec<&str> = replicas.map(|(name, _)| name.as_str()).collect();
    assert_eq!(names, ["kube-controller-manager Update scale"]);
}

#[tokio::test(start_paused = true)]
async fn kubectl_takes_over_what_it_has_applied_from_the_clients_side() {
    let world = World::new().await;
    let mut config = deployment("web", 2);
    let last = json!({"kubectl.kubernetes.io/last-applied-configuration": format!("{config}\n")});
    let mut made = config.clone();
    made["metadata"]["annotations"] = last;
    world
        .post(
            &format!("{DEPLOYMENTS}?fieldManager=kubectl-client-side-apply"),
            &made,
        )
        .await
        .ok();
    let path = format!("{WEB}?fieldManager=kubectl-edit");
    world
        .patch(&path, STRATEGIC, &json!({"spec": {"minReadySeconds": 3}}))
        .await
        .ok();
    config["spec"]["template"]["spec"]["containers"][0]["image"] = "web:2".into();
    assert_eq!(apply(&world, WEB, "other", &config).await.refusal().0, 409);
    let applied = apply(&world, WEB, "kubectl", &config).await.ok();
    let annotation =
        &applied["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"];
    assert!(
        annotation.as_str().unwrap().contains("web:2"),
        "{annotation}"
    );
    config["spec"]["minReadySeconds"] = 4.into();
    let refused = apply(&world, WEB, "kubectl", &config).await;
    assert!(
        refused
            .refusal()
            .2
            .contains("\"kubectl-edit\" using apps/v1: .spec.minReadySeconds")
    );
}
