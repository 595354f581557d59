//! The whole controller with `--assist` in virtual time. The built-in controller is not there, so the tests change the HPA in its place.

mod busy_adapter;
mod harm;
mod scale_down;
mod scale_down_memory;
mod status_values;

use std::sync::Arc;
use std::time::Duration;

use flyball_api::options::SYNC_PERIOD;
use flyball_client::api_client::Rate;
use flyball_client::scripted::{Answer, Scripted, failure};
use flyball_clock::Clock;
use flyball_hpa::assist::Way;
use prometheus::Registry;
use serde_json::{Value, json};

use crate::config::{Config, Mode};
use crate::run::{Controller, Surroundings};
use crate::sync::report::Unobserved;

const HPAS: &str = "/apis/autoscaling/v2/horizontalpodautoscalers";
const HPA: &str = "/apis/autoscaling/v2/namespaces/shop/horizontalpodautoscalers/web";
const SCALED_OBJECTS: &str = "/apis/keda.sh/v1alpha1/scaledobjects";
const DEPLOYMENTS: &str = "/apis/apps/v1/namespaces/shop/deployments";
const SCALE: &str = "/apis/apps/v1/namespaces/shop/deployments/web/scale";
const QUEUE: &str = "GET /apis/external.metrics.k8s.io/v1beta1/namespaces/shop/queue";

/// A KEDA HPA with a target of 10 for each pod, whose last sync had this result.
fn hpa(active: &str) -> Value {
    let owner = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "web"});
    let target = json!({"type": "AverageValue", "averageValue": "10"});
    json!({
        "metadata": {"namespace": "shop", "name": "web", "generation": 1, "ownerReferences": [owner]},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "maxReplicas": 50,
            "metrics": [{"type": "External", "external": {"metric": {"name": "queue"}, "target": target}}],
        },
        "status": {"observedGeneration": 1, "conditions": [{"type": "ScalingActive", "status": active}]},
    })
}

fn scaled_object(annotations: &Value, paused: &str) -> Value {
    json!({
        "metadata": {"namespace": "shop", "name": "web", "annotations": annotations},
        "status": {"conditions": [{"type": "Paused", "status": paused}]},
    })
}

struct World {
    server: Scripted,
    clock: Clock,
    registry: Registry,
    _controller: Controller,
}

impl World {
    /// Two pods and a queue of 20, with a period of 3 s.
    async fn start(way: Way, hpa: Value) -> Self {
        let config = Config {
            mode: Mode::assist(way),
            ..Config::default()
        };
        Self::with_config(config, hpa).await
    }

    async fn with_config(config: Config, hpa: Value) -> Self {
        let server = Scripted::default();
        let clock = Clock::starting_at(946_684_800_000);
        let list = |items: Value| json!({"metadata": {"resourceVersion": "10"}, "items": items});
        let owner = scaled_object(&json!({SYNC_PERIOD: "3"}), "False");
        server.serve(&format!("GET {HPAS}"), list(json!([hpa])));
        server.serve(&format!("GET {SCALED_OBJECTS}"), list(json!([owner])));
        server.serve("GET /api/v1/pods", list(json!([])));
        let group = json!({"versions": [{"version": "v1"}], "preferredVersion": {"version": "v1"}});
        server.serve("GET /apis/apps", group);
        let resources = json!({"resources": [{"name": "deployments", "kind": "Deployment"}]});
        server.serve("GET /apis/apps/v1", resources);
        server.serve("POST /api/v1/namespaces/shop/events", json!({}));
        server.serve(&format!("PUT {SCALE}"), json!({}));
        server.serve(&format!("GET {HPA}"), hpa.clone());
        let mut patched = hpa;
        patched["metadata"]["generation"] = 2.into();
        server.serve(&format!("PATCH {HPA}"), patched);
        let registry = Registry::new();
        let surroundings = Surroundings::new(
            server.transport(),
            clock.clone(),
            registry.clone(),
            Arc::new(Unobserved),
        );
        let controller = Controller::start(config, surroundings);
        let world = Self {
            server,
            clock,
            registry,
            _controller: controller.unwrap(),
        };
        world.set(2, 20);
        world.count(QUEUE, 1).await;
        world
    }

    fn set(&self, size: i32, queue: i32) {
        let scale = json!({"apiVersion": "autoscaling/v1", "kind": "Scale", "spec": {"replicas": size},
            "status": {"replicas": size, "selector": "app=web"}});
        self.server.serve(&format!("GET {SCALE}"), scale);
        let item = json!({"metricName": "queue", "timestamp": "2000-01-01T00:00:00Z", "value": queue.to_string()});
        self.server.serve(QUEUE, json!({"items": [item]}));
    }

    /// How many requests begin with `start` in the next `seconds`.
    async fn count(&self, start: &str, seconds: u64) -> usize {
        self.clock.sleep(Duration::from_secs(seconds)).await;
        let requests = self.server.requests();
        requests.iter().filter(|one| one.starts_with(start)).count()
    }

    /// One field of each body that was sent and has it.
    fn sent(&self, pointer: &str) -> Vec<Value> {
        let bodies = self.server.bodies();
        let found = bodies.iter().filter_map(|body| body.pointer(pointer));
        found.cloned().collect()
    }
}

#[tokio::test(start_paused = true)]
async fn a_steady_or_falling_load_is_read_at_the_period_and_causes_no_write() {
    for way in [Way::Wake, Way::Write] {
        let world = World::start(way, hpa("True")).await;
        assert_eq!(world.count(QUEUE, 60).await, 20);
        world.set(2, 1);
        assert_eq!(world.count(QUEUE, 600).await, 200);
        assert_eq!(world.server.bodies(), [Value::Null; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_failed_read_there_is_none_until_the_built_in_controller_has_read_the_metric() {
    let world = World::start(Way::Wake, hpa("True")).await;
    world
        .server
        .answer(QUEUE, 500, failure(500, "InternalError", "no queue"));
    assert_eq!(world.count(QUEUE, 18).await, 1);
    world.server.send(HPAS, "MODIFIED", &hpa("False"));
    assert_eq!(world.count(QUEUE, 120).await, 0);
    world.set(2, 20);
    world.server.send(HPAS, "MODIFIED", &hpa("True"));
    assert_eq!(world.count(QUEUE, 30).await, 10);
}

#[tokio::test(start_paused = true)]
async fn a_workload_at_zero_or_paused_or_without_the_annotation_is_left_to_keda() {
    let world = World::start(Way::Wake, hpa("True")).await;
    world.set(0, 100);
    assert_eq!(world.count(QUEUE, 30).await, 0);
    world.set(2, 20);
    for (annotations, paused, reads) in [
        (json!({SYNC_PERIOD: "3"}), "True", 0),
        (json!({SYNC_PERIOD: "5"}), "False", 6),
        (json!({}), "False", 0),
        (json!({SYNC_PERIOD: "3"}), "False", 10),
    ] {
        let owner = scaled_object(&annotations, paused);
        world.server.send(SCALED_OBJECTS, "MODIFIED", &owner);
        world.count(QUEUE, 1).await;
        assert_eq!(world.count(QUEUE, 30).await, reads, "{owner}");
    }
}

#[tokio::test(start_paused = true)]
async fn wakes_that_cause_no_sync_are_reported_and_end() {
    let world = World::start(Way::Wake, hpa("True")).await;
    world.set(2, 60);
    assert!((3..10).contains(&world.count("PATCH", 120).await));
    assert_eq!(world.sent("/reason"), ["AssistLimited"]);
    assert_eq!(world.count(&format!("PATCH {HPA}"), 1500).await, 0);
}

#[tokio::test(start_paused = true)]
async fn a_controller_that_reports_no_generation_is_never_woken() {
    let mut old = hpa("True");
    old["status"]["observedGeneration"].take();
    let world = World::start(Way::Wake, old).await;
    world.set(2, 60);
    assert_eq!(world.count("PATCH", 120).await, 0);
    let message = world.sent("/message").remove(0);
    assert!(message.to_string().contains("manageScaleDown"), "{message}");
}

#[tokio::test(start_paused = true)]
async fn an_option_that_needs_the_decisions_of_flyball_is_reported_once() {
    let world = World::start(Way::Wake, hpa("True")).await;
    let paused = json!({SYNC_PERIOD: "3", "autoscaling.flyball.dev/paused": "all"});
    world
        .server
        .send(SCALED_OBJECTS, "MODIFIED", &scaled_object(&paused, "False"));
    assert_eq!(world.count(QUEUE, 60).await, 20);
    assert_eq!(world.sent("/reason"), ["InvalidOption"]);
}

#[tokio::test(start_paused = true)]
async fn a_write_takes_one_step_in_each_period() {
    let world = World::start(Way::Write, hpa("True")).await;
    for (size, next) in [(2, 4), (4, 8), (8, 10)] {
        world.set(size, 100);
        assert_eq!(world.count("PUT", 3).await, 1);
        assert_eq!(world.sent("/spec/replicas"), [next]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_write_is_given_up_if_the_autoscaler_changes_during_a_slow_read() {
    let mut lower = hpa("True");
    lower["spec"]["maxReplicas"] = 2.into();
    let paused = scaled_object(&json!({SYNC_PERIOD: "3"}), "True");
    for (path, kind, object) in [
        (HPAS, "MODIFIED", lower),
        (HPAS, "DELETED", hpa("True")),
        (SCALED_OBJECTS, "MODIFIED", paused),
    ] {
        let world = World::start(Way::Write, hpa("True")).await;
        world.server.first(QUEUE, [Answer::Later(429, "10")]);
        world.set(2, 100);
        assert_eq!(world.count(QUEUE, 4).await, 1);
        world.server.send(path, kind, &object);
        assert_eq!(world.count("PUT", 30).await, 0, "{kind} {object}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_step_of_the_built_in_controller_takes_the_place_of_the_next_one() {
    let world = World::start(Way::Write, hpa("True")).await;
    world.count(QUEUE, 3).await;
    world.set(4, 100);
    assert_eq!(world.count("PUT", 3).await, 0);
    assert_eq!(world.count("PUT", 3).await, 1);
}

#[tokio::test(start_paused = true)]
async fn writing_leaves_out_an_autoscaler_with_a_window_and_says_so() {
    let mut strict = hpa("True");
    strict["spec"]["behavior"] = json!({"scaleUp": {"stabilizationWindowSeconds": 30}});
    let world = World::start(Way::Write, strict).await;
    world.set(2, 100);
    assert_eq!(world.count(QUEUE, 120).await, 0);
    assert_eq!(world.sent("/reason"), ["AssistLimited"]);
}

#[tokio::test(start_paused = true)]
async fn an_hpa_with_the_field_for_the_period_is_left_to_its_controller() {
    for way in [Way::Wake, Way::Write] {
        let mut with_field = hpa("True");
        with_field["spec"]["syncPeriodSeconds"] = 3.into();
        let world = World::start(way, with_field).await;

        world.set(2, 100);

        assert_eq!(world.count(QUEUE, 60).await, 0);
        assert_eq!(world.server.bodies(), [Value::Null; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_period_that_the_rate_limit_does_not_allow_is_reported_unless_the_workload_is_at_zero() {
    for (replicas, reasons) in [(2, vec!["SyncsLate"]), (0, Vec::new())] {
        let config = Config {
            mode: Mode::assist(Way::Wake),
            adapter_rate: Some(Rate {
                per_second: 0.26,
                burst: 1,
            }),
            ..Config::default()
        };
        let world = World::with_config(config, hpa("True")).await;

        world.set(replicas, 20);
        world.count(QUEUE, 120).await;

        assert_eq!(world.sent("/reason"), reasons);
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_turn_of_a_workload_at_zero_takes_no_share_of_the_adapter_limit() {
    let config = Config {
        mode: Mode::assist(Way::Wake),
        adapter_rate: Some(Rate {
            per_second: 0.01,
            burst: 0,
        }),
        ..Config::default()
    };
    let mut at_zero = hpa("False");
    at_zero["status"]["conditions"][0]["reason"] = "ScalingDisabled".into();
    let world = World::with_config(config, at_zero).await;

    world.set(0, 20);

    assert_eq!(world.count(&format!("GET {SCALE}"), 30).await, 10);
}
