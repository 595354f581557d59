//! A ResourceQuota from its creation on, with the controller that fills in its status. How single requests are counted and refused is
//! compared in `conformance/plane/scripts/core/object_counts.yaml`.

use serde_json::{Value, json};

use super::world::{CONFIG_MAPS, World, config_map};

#[tokio::test(start_paused = true)]
async fn a_quota_counts_what_is_there_what_comes_and_what_goes() {
    let world = World::new().await;
    world.post(CONFIG_MAPS, &config_map("a")).await.ok();
    let quotas = "/api/v1/namespaces/default/resourcequotas";
    let quota = json!({"metadata": {"name": "q"}, "spec": {"hard": {"count/configmaps": "2"}}});
    world.post(quotas, &quota).await.ok();
    world.pass(1).await;
    let used = async || {
        let quota = world.get(&format!("{quotas}/q")).await.ok();
        quota["status"]["used"]["count/configmaps"].clone()
    };
    assert_eq!(used().await, "1");
    world.post(CONFIG_MAPS, &config_map("b")).await.ok();
    assert_eq!(used().await, "2");
    let why = "configmaps \"c\" is forbidden: exceeded quota: q, requested: count/configmaps=1, used: count/configmaps=2, limited: count/configmaps=2";
    let reply = world.post(CONFIG_MAPS, &config_map("c")).await;
    assert_eq!(reply.refusal(), (403, "Forbidden", why));
    let path = format!("{CONFIG_MAPS}/a");
    world.delete(&path, &Value::Null).await.ok();
    world.pass(1).await;
    assert_eq!(used().await, "1");
    world.post(CONFIG_MAPS, &config_map("c")).await.ok();
    // If an object was counted but then not created, the controller corrects the number.
    let change = json!({"spec": {"hard": {"count/configmaps": "3"}}});
    world
        .patch(&format!("{quotas}/q"), super::world::MERGE, &change)
        .await
        .ok();
    world.pass(1).await;
    assert_eq!(world.post(CONFIG_MAPS, &config_map("c")).await.code, 409);
    assert_eq!(used().await, "3");
    world.pass(300).await;
    assert_eq!(used().await, "2");
}
