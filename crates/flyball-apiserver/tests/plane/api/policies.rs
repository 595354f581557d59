//! Admission policies and the embedded API server's own fields and controllers, which a real server without
//! controllers does not have. `conformance/plane/scripts/admissionregistration` compares the
//! responses to clients.

use flyball_api::gates::{Gate, Gates};
use flyball_apiserver::Config;
use serde_json::{Value, json};

use super::world::{CONFIG_MAPS, DEPLOYMENTS, World, config_map, deployment};

const GROUP: &str = "/apis/admissionregistration.k8s.io/v1";

/// Denies whatever `rule` matches and `expression` does not hold for.
async fn deny(world: &World, rule: &Value, expression: &str) {
    let object = |kind: &str, spec: Value| json!({"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": {"name": "p"}, "spec": spec});
    let policy = json!({"matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": expression}]});
    let policy = object("ValidatingAdmissionPolicy", policy);
    let binding = json!({"policyName": "p", "validationActions": ["Deny"]});
    let binding = object("ValidatingAdmissionPolicyBinding", binding);
    let path = |plural: &str| format!("{GROUP}/{plural}");
    world
        .post(&path("validatingadmissionpolicies"), &policy)
        .await
        .ok();
    world
        .post(&path("validatingadmissionpolicybindings"), &binding)
        .await
        .ok();
}

#[tokio::test(start_paused = true)]
async fn a_policy_against_everything_keeps_neither_the_plane_from_starting_nor_itself_from_going() {
    let folder = tempfile::tempdir().unwrap();
    let open = || World::open(Config::in_folder(folder.path().to_owned(), 1));
    let world = open().await;
    let all =
        json!({"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]});
    deny(&world, &all, "false").await;
    assert_eq!(world.post(CONFIG_MAPS, &config_map("a")).await.code, 422);
    world.plane.shutdown().await;
    drop(world);
    let world = open().await;
    assert_eq!(world.post(CONFIG_MAPS, &config_map("a")).await.code, 422);
    world
        .delete(
            &format!("{GROUP}/validatingadmissionpolicies/p"),
            &Value::Null,
        )
        .await
        .ok();
    world.post(CONFIG_MAPS, &config_map("a")).await.ok();
}

#[tokio::test(start_paused = true)]
async fn controllers_obey_policies_and_go_on_when_they_are_gone() {
    let world = World::new().await;
    let pods = json!({"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]});
    deny(
        &world,
        &pods,
        "request.userInfo.username != 'system:kube-controller-manager'",
    )
    .await;
    world.post(DEPLOYMENTS, &deployment("web", 2)).await.ok();
    world.pass(10).await;
    let ready = async || {
        world.get(&format!("{DEPLOYMENTS}/web")).await.ok()["status"]["readyReplicas"].clone()
    };
    assert_eq!(ready().await, Value::Null);
    world
        .delete(
            &format!("{GROUP}/validatingadmissionpolicybindings/p"),
            &Value::Null,
        )
        .await
        .ok();
    world.pass(1000).await;
    assert_eq!(ready().await, 2);
}

#[tokio::test(start_paused = true)]
async fn a_policy_sees_the_period_of_an_autoscaler() {
    let gates = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
    let config = Config::in_memory(1);
    let world = World::open(Config { gates, ..config }).await;
    let rule = json!({"apiGroups": ["autoscaling"], "apiVersions": ["v2"], "operations": ["CREATE"], "resources": ["horizontalpodautoscalers"]});
    deny(
        &world,
        &rule,
        "!has(object.spec.syncPeriodSeconds) || object.spec.syncPeriodSeconds >= 15",
    )
    .await;
    for version in ["v1", "v2"] {
        for (period, code) in [(5, 422), (15, 201)] {
            let object = json!({
                "apiVersion": format!("autoscaling/{version}"),
                "kind": "HorizontalPodAutoscaler",
                "metadata": {"name": format!("{version}-{period}")},
                "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 5, "syncPeriodSeconds": period},
            });
            let path =
                format!("/apis/autoscaling/{version}/namespaces/default/horizontalpodautoscalers");
            let reply = world.post(&path, &object).await;
            assert_eq!(reply.code, code, "{version} {period}: {}", reply.value);
        }
    }
}
