//! The controllers over the store, in virtual time.

use flyball_api::quantity::Quantity;
use serde_json::{Value, json};

use super::world::{DEPLOYMENTS, MERGE, PODS, World, deployment};

async fn ready(world: &World, name: &str) -> i64 {
    world.get(&format!("{DEPLOYMENTS}/{name}")).await.ok()["status"]["readyReplicas"]
        .as_i64()
        .unwrap_or(0)
}

async fn millicores(world: &World) -> Vec<i64> {
    let path = "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods";
    let metrics = world.get(path).await.ok();

    let of_pod = |pod: &Value| {
        let cpu = pod["containers"][0]["usage"]["cpu"].clone();
        let cpu: Quantity = serde_json::from_value(cpu).expect("a quantity");
        cpu.milli_value()
    };
    let pods = metrics["items"].as_array().expect("a list");
    pods.iter().map(of_pod).collect()
}

#[tokio::test(start_paused = true)]
async fn a_deployment_becomes_ready_follows_its_scale_and_rolls() {
    let world = World::new().await;
    world.post(DEPLOYMENTS, &deployment("web", 3)).await.ok();
    world.pass(5).await;
    assert_eq!(ready(&world, "web").await, 3);
    let path = format!("{DEPLOYMENTS}/web");
    world
        .patch(
            &format!("{path}/scale"),
            MERGE,
            &json!({"spec": {"replicas": 5}}),
        )
        .await
        .ok();
    world.pass(5).await;
    assert_eq!(ready(&world, "web").await, 5);
    let image = json!({"spec": {"template": {"spec": {"containers": [{"name": "web", "image": "web:2"}]}}}});
    world.patch(&path, MERGE, &image).await.ok();
    world.pass(60).await;
    let pods = world.get(PODS).await.ok();
    let images: Vec<&Value> = pods["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|p| &p["spec"]["containers"][0]["image"])
        .collect();
    assert_eq!(images, ["web:2"; 5]);
    assert_eq!(ready(&world, "web").await, 5);
}

#[tokio::test(start_paused = true)]
async fn a_deleted_pod_is_replaced() {
    let world = World::new().await;
    world.post(DEPLOYMENTS, &deployment("web", 1)).await.ok();
    world.pass(5).await;
    let pods = world.get(PODS).await.ok();
    let name = pods["items"][0]["metadata"]["name"].as_str().unwrap();
    world
        .delete(&format!("{PODS}/{name}"), &Value::Null)
        .await
        .ok();
    world.pass(10).await;
    let pods = world.get(PODS).await.ok();
    assert_eq!(pods["items"].as_array().unwrap().len(), 1);
    assert_ne!(pods["items"][0]["metadata"]["name"], name);
}

#[tokio::test(start_paused = true)]
async fn an_idle_plane_takes_no_revisions_and_old_events_go() {
    let world = World::new().await;
    world.post(DEPLOYMENTS, &deployment("web", 2)).await.ok();
    world.pass(60).await;
    let list = world.get("/api/v1/events").await.ok();
    assert_ne!(list["items"].as_array().unwrap().len(), 0);
    world.pass(1800).await;
    let later = world.get("/api/v1/events").await.ok();
    assert_eq!(
        later["metadata"]["resourceVersion"],
        list["metadata"]["resourceVersion"]
    );
    world.pass(3600).await;
    assert_eq!(world.get("/api/v1/events").await.ok()["items"], json!([]));
}

#[tokio::test(start_paused = true)]
async fn a_load_is_seen_through_the_metrics_api() {
    let world = World::new().await;
    let mut object = deployment("web", 2);
    object["metadata"]["annotations"] =
        json!({"flyball.dev/load": "{\"cpu\": \"600m\", \"memory\": \"64Mi\"}"});
    object["spec"]["template"]["spec"]["containers"][0]["resources"] =
        json!({"requests": {"cpu": "500m"}});
    world.post(DEPLOYMENTS, &object).await.ok();
    world.pass(180).await;

    assert_eq!(millicores(&world).await, [300, 300]);
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_has_just_become_ready_does_not_add_to_the_load() {
    let world = World::new().await;
    let mut object = deployment("web", 2);
    object["metadata"]["annotations"] = json!({"flyball.dev/load": "{\"cpu\": \"600m\"}"});
    world.post(DEPLOYMENTS, &object).await.ok();
    world.pass(60).await;

    let scale = format!("{DEPLOYMENTS}/web/scale");
    let more = json!({"spec": {"replicas": 3}});
    world.patch(&scale, MERGE, &more).await.ok();
    world.pass(2).await;

    // The controllers make one step in each turn, so a request comes between any two steps.
    let mut seen = Vec::new();
    for _ in 0..20 {
        let mut usage = millicores(&world).await;
        usage.sort_unstable();
        seen.push(usage);
        tokio::task::yield_now().await;
    }

    seen.dedup();
    assert_eq!(seen, [[1, 300, 300], [200, 200, 200]]);
}

#[tokio::test(start_paused = true)]
async fn numbered_pods_take_their_places_in_order() {
    let world = World::new().await;
    let mut object = deployment("web", 5);
    object["metadata"]["annotations"] =
        json!({"flyball.dev/places": "3", "flyball.dev/ready-seconds": "5..30"});
    world.post(DEPLOYMENTS, &object).await.ok();
    world.pass(60).await;
    assert_eq!(ready(&world, "web").await, 3);
    let pods = world.get(PODS).await.ok();
    let mut seen: Vec<(&str, bool)> = pods["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|pod| {
            let number = &pod["metadata"]["annotations"]["flyball.dev/number"];
            (
                number.as_str().unwrap(),
                pod["spec"]["nodeName"].is_string(),
            )
        })
        .collect();
    seen.sort_unstable();
    let expected = [
        ("0", true),
        ("1", true),
        ("2", true),
        ("3", false),
        ("4", false),
    ];
    assert_eq!(seen, expected);
}
