//! Situations in which a read or an early scale-up would harm the workload.

use super::*;

impl World {
    pub(super) fn set_manager(&self, manager: Option<&str>, replicas: i32) -> Value {
        let entries = json!([
            {"manager": manager, "fieldsV1": {"f:spec": {"f:replicas": {}}}},
            {"manager": "other", "fieldsV1": {"f:status": {"f:replicas": {}}}},
        ]);
        let workload = json!({"metadata": {"name": "web", "resourceVersion": "20", "managedFields": entries}, "spec": {"replicas": replicas}});
        let list = json!({"metadata": {"resourceVersion": "20"}, "items": [workload]});

        self.server.serve(&format!("GET {DEPLOYMENTS}"), list);
        workload
    }

    /// Lets Flyball scale from 2 to 4. After `seconds`, `manager` sets `replicas`.
    pub(super) async fn reverse(&self, manager: Option<&str>, seconds: u64, replicas: i32) {
        self.set(2, 40);
        self.set_manager(Some("flyball"), 4);
        assert_eq!(self.count("PUT", 3).await, 1);
        self.set(4, 40);
        self.count("PUT", seconds).await;

        self.set_manager(manager, replicas);
        self.set(replicas, 20);
        self.count("PUT", 6).await;
    }
}

#[tokio::test(start_paused = true)]
async fn an_undone_write_is_reported_with_the_field_manager_and_the_remedy() {
    for (manager, remedy) in [
        (
            Some("argocd-controller"),
            "add flyball to managedFieldsManagers",
        ),
        (Some("kube-controller-manager"), "counts running jobs"),
        (Some("helm"), "remove spec.replicas"),
        (None, "--show-managed-fields"),
    ] {
        let world = World::start(Way::Write, hpa("True")).await;

        world.reverse(manager, 9, 2).await;

        let messages = json!(world.sent("/message")).to_string();
        assert!(
            messages.contains(manager.unwrap_or("unknown")),
            "{messages}"
        );
        assert!(messages.contains(remedy), "{messages}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_pause_doubles_with_each_undone_write() {
    let world = World::start(Way::Write, hpa("True")).await;

    for pause in [600, 1200, 2400] {
        world.reverse(Some("helm"), 9, 2).await;
        world.set(2, 40);
        assert_eq!(world.count("PUT", pause - 12).await, 0);

        world.set(2, 20);
        world.count("PUT", 12).await;
    }
}

#[tokio::test(start_paused = true)]
async fn an_ordinary_scale_down_is_no_undone_write() {
    for (manager, seconds, replicas) in [
        (Some("kube-controller-manager"), 60, 2),
        (Some("keda"), 9, 2),
        (None, 9, 0),
        (Some("helm"), 300, 2),
    ] {
        let config = Config {
            mode: Mode::assist(Way::Write),
            downscale_stabilization: Duration::from_mins(1),
            ..Config::default()
        };
        let world = World::with_config(config, hpa("True")).await;

        world.reverse(manager, seconds, replicas).await;

        assert_eq!(world.sent("/reason"), ["Assisted"], "{manager:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_surge_of_a_rollout_is_no_reason_to_scale_up() {
    let world = World::start(Way::Write, hpa("True")).await;

    world.set(10, 100);
    let scale =
        json!({"spec": {"replicas": 10}, "status": {"replicas": 11, "selector": "app=web"}});
    world.server.serve(&format!("GET {SCALE}"), scale);

    assert_eq!(world.count("PUT", 60).await, 0);
}

#[tokio::test(start_paused = true)]
async fn a_trigger_whose_value_depends_on_the_last_read_is_not_read() {
    for mode in [
        Mode::assist(Way::Wake),
        Mode::assist(Way::Write),
        Mode::Shadow,
    ] {
        let config = Config {
            mode,
            ..Config::default()
        };
        let world = World::with_config(config, hpa("True")).await;

        for is_cached in [false, true] {
            let mut owner = scaled_object(&json!({SYNC_PERIOD: "3"}), "False");
            owner["spec"]["triggers"] = json!([{"type": "kafka", "useCachedMetrics": is_cached, "metadata": {"excludePersistentLag": "true"}}]);
            world.server.send(SCALED_OBJECTS, "MODIFIED", &owner);
            world.count(QUEUE, 1).await;

            assert_eq!(world.count(QUEUE, 60).await > 0, is_cached, "{mode:?}");
            let messages = json!(world.sent("/message")).to_string();
            assert_eq!(messages.contains("excludePersistentLag"), mode.acts());
        }
    }
}

#[tokio::test(start_paused = true)]
async fn small_steps_down_add_up_to_an_undone_write() {
    let world = World::start(Way::Write, hpa("True")).await;
    world.set(4, 40);
    world.count("PUT", 6).await;
    world.set(4, 80);
    assert_eq!(world.count("PUT", 3).await, 1);

    for (replicas, is_undone) in [(8, false), (7, false), (6, true)] {
        world.set(replicas, 10);
        world.count("PUT", 15).await;

        assert_eq!(
            world.sent("/reason").contains(&json!("ScaleUndone")),
            is_undone
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_mark_stays_while_starting_pods_could_multiply_a_value_target() {
    let mut with_value = hpa("True");
    with_value["spec"]["metrics"][0]["external"]["target"] =
        json!({"type": "Value", "value": "20"});
    let removal = format!("GET {HPA}");

    for (value_after_wake, stays) in [(40, true), (20, false)] {
        let world = World::start(Way::Wake, with_value.clone()).await;
        for name in ["web-a", "web-b"] {
            let pod = json!({
                "metadata": {"namespace": "shop", "name": name, "labels": {"app": "web"}},
                "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]},
            });
            world.server.send("/api/v1/pods", "ADDED", &pod);
        }

        world.set(2, 40);
        assert_eq!(world.count("PATCH", 3).await, 1);

        // Two ready pods at twice the target recommend the four that exist.
        world.set(4, value_after_wake);
        world.count(&removal, 3).await;

        assert_eq!(world.count(&removal, 15).await == 0, stays);
        assert_eq!(world.count(&removal, 15).await > 0, stays);
    }
}
