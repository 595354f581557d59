//! Handovers with the embedded API server and a controller, in virtual time.

mod afterwards;

use std::sync::Arc;

use flyball_api::gates::{Gate, Gates};
use flyball_apiserver::Plane;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::Config;
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::{Observer, SyncReport};
use prometheus::Registry;

use super::*;

const DEFINITION: &str =
    include_str!("../../../../deploy/crds/horizontalpodautoscalers.autoscaling.flyball.dev.yaml");
const DEFINITIONS: &str = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const DEPLOYMENTS: &str = "/apis/apps/v1/namespaces/default/deployments";
const BOTH: &[Kind] = &[Kind::Native, Kind::Twin];

struct Unobserved;

impl Observer for Unobserved {
    fn synced(&self, _: SyncReport) {}
}

/// The Deployment `web` with a native autoscaler that wants one pod for each message of a queue.
struct Scene {
    cluster: Cluster,
    _plane: Plane,
}

impl Scene {
    async fn new() -> Self {
        Self::with_gates(Gates::default()).await
    }

    async fn with_gates(gates: Gates) -> Self {
        let clock = Clock::starting_at(1_767_225_600_000);
        let config = flyball_apiserver::Config {
            gates,
            ..flyball_apiserver::Config::in_memory(1)
        };
        let plane = Plane::open(config, clock.clone()).await;
        let plane = plane.unwrap();
        let cluster = Cluster::new(Transport::in_process(plane.service()), clock);
        let scene = Self {
            cluster,
            _plane: plane,
        };
        scene
            .create(DEFINITIONS, &serde_saphyr::from_str(DEFINITION).unwrap())
            .await;
        let labels = json!({"app": "web"});
        let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [{"name": "app", "image": "app"}]}});
        let spec = json!({"selector": {"matchLabels": labels}, "template": template});
        scene
            .create(
                DEPLOYMENTS,
                &json!({"metadata": {"name": "web"}, "spec": spec}),
            )
            .await;
        scene.size_after(1).await;
        scene
            .create(&all(Kind::Native), &autoscaler(Kind::Native, "web"))
            .await;
        scene
    }

    async fn create(&self, path: &str, object: &Value) -> Value {
        let created = self.cluster.create(path, object).await.unwrap();
        self.pass(2).await;
        created
    }

    async fn pass(&self, seconds: u64) {
        self.cluster.clock.sleep(Duration::from_secs(seconds)).await;
    }

    /// A controller that gets 403 for requests whose method and path `is_forbidden` accepts.
    async fn controller_without(
        &self,
        kinds: &[Kind],
        is_forbidden: fn(&str) -> bool,
    ) -> Controller {
        let transport = self.cluster.transport().clone();
        let service = tower::service_fn(move |request: http::Request<_>| {
            let transport = transport.clone();
            async move {
                if !is_forbidden(&format!("{} {}", request.method(), request.uri().path())) {
                    return transport.send(request).await;
                }
                let mut refusal = http::Response::default();
                *refusal.status_mut() = http::StatusCode::FORBIDDEN;
                Ok(refusal)
            }
        });
        let surroundings = Surroundings::new(
            Transport::in_process(service),
            self.cluster.clock.clone(),
            Registry::new(),
            Arc::new(Unobserved),
        );
        let config = Config {
            kinds: kinds.iter().copied().collect(),
            ..Config::default()
        };
        let controller = Controller::start(config, surroundings).unwrap();
        self.pass(20).await;
        controller
    }

    async fn controller(&self, kinds: &[Kind]) -> Controller {
        self.controller_without(kinds, |_| false).await
    }

    /// The result as the command prints it.
    async fn hand_to(&self, to: Kind) -> Result<Done, String> {
        let from = BOTH.iter().find(|kind| **kind != to).unwrap();
        let handover = Handover::new(&self.cluster, "default".into(), "web".into(), (*from, to));
        let done = handover.perform().await;
        self.pass(2).await;
        done.map_err(|error| match error {
            HandoverError::Unfinished { left, source } => format!("{left}: {source}"),
            error => error.to_string(),
        })
    }

    async fn get(&self, kind: Kind) -> Option<Value> {
        self.cluster.read(&format!("{}/web", all(kind))).await.ok()
    }

    async fn change(&self, kind: Kind, change: Value) {
        self.cluster
            .merge(&format!("{}/web", all(kind)), &change)
            .await
            .unwrap();
    }

    /// The replicas a minute after the queue has got this length.
    async fn size_after(&self, messages: u32) -> Value {
        let web = format!("{DEPLOYMENTS}/web");
        let load = json!({"external": {"queue": messages}});
        let change = json!({"metadata": {"annotations": {"flyball.dev/load": load.to_string()}}});
        self.cluster.merge(&web, &change).await.unwrap();
        self.pass(60).await;
        self.cluster.read(&web).await.unwrap()["spec"]["replicas"].take()
    }
}

fn all(kind: Kind) -> String {
    collection(kind.group(), "v2", "default", RESOURCE)
}

fn autoscaler(kind: Kind, name: &str) -> Value {
    let queue = json!({"metric": {"name": "queue"}, "target": {"type": "AverageValue", "averageValue": "1"}});
    json!({
        "apiVersion": kind.api_version(),
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "maxReplicas": 9,
            "metrics": [{"type": "External", "external": queue}],
        },
    })
}

#[tokio::test(start_paused = true)]
async fn the_old_one_stays_until_the_controller_of_the_new_one_may_do_all_it_needs() {
    let lacks: [fn(&str) -> bool; 4] = [
        |request| request.starts_with("GET") && request.ends_with("/scale"),
        |request| request.starts_with("PUT") && request.ends_with("/scale"),
        |request| request.ends_with("/queue"),
        |request| request.ends_with("/status"),
    ];
    for (row, lack) in lacks.into_iter().enumerate() {
        let scene = Scene::new().await;
        let _built_in = scene.controller(&[Kind::Native]).await;
        let lacking = scene.controller_without(&[Kind::Twin], lack).await;
        let error = scene.hand_to(Kind::Twin).await.unwrap_err();
        // A controller that can't write the status looks like none.
        let expected = if lack("PUT /status") {
            "no controller handles fhpa/web"
        } else {
            "hpa/web in default stays, and fhpa/web is left"
        };
        assert!(error.starts_with(expected), "{row}: {error}");
        assert_eq!(scene.size_after(2).await, 2, "{row}");
        lacking.stop().await;
        let _able = scene.controller(&[Kind::Twin]).await;
        scene.hand_to(Kind::Twin).await.unwrap();
        assert_eq!(scene.get(Kind::Native).await, None, "{row}");
        assert_eq!(scene.size_after(3).await, 3, "{row}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_status_that_a_controller_has_left_behind_proves_nothing() {
    let scene = Scene::new().await;
    let controller = scene.controller(&[Kind::Twin]).await;
    scene.hand_to(Kind::Twin).await.unwrap();
    assert_eq!(scene.size_after(2).await, 2);
    controller.stop().await;
    scene
        .create(&all(Kind::Native), &autoscaler(Kind::Native, "web"))
        .await;
    let error = scene.hand_to(Kind::Twin).await.unwrap_err();
    assert!(
        error.contains("no controller handles fhpa/web") && error.contains("--set mode=twin"),
        "{error}"
    );
    assert!(scene.get(Kind::Native).await.is_some());
    assert!(
        scene.get(Kind::Twin).await.is_some(),
        "a twin that existed before stays"
    );
}

#[tokio::test(start_paused = true)]
async fn a_twin_with_a_long_period_is_tried_at_once() {
    let scene = Scene::new().await;
    let period = json!({"metadata": {"annotations": {flyball_api::options::SYNC_PERIOD: "3600"}}});
    scene.change(Kind::Native, period).await;
    let twin = copy::copy(&scene.get(Kind::Native).await.unwrap(), Kind::Twin);
    scene.create(&all(Kind::Twin), &twin).await;
    let _controller = scene.controller(&[Kind::Twin]).await;
    scene.hand_to(Kind::Twin).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_twin_goes_on_beside_a_native_autoscaler_that_no_controller_handles() {
    let scene = Scene::new().await;
    let _controller = scene.controller(&[Kind::Twin]).await;
    scene.hand_to(Kind::Twin).await.unwrap();
    let error = scene.hand_to(Kind::Native).await.unwrap_err();
    assert!(error.contains("no controller handles hpa/web"), "{error}");
    assert_eq!(scene.size_after(2).await, 2);
}

#[tokio::test(start_paused = true)]
async fn a_second_twin_of_the_target_prevents_the_handover() {
    let scene = Scene::new().await;
    let _controller = scene.controller(BOTH).await;
    scene
        .create(&all(Kind::Twin), &autoscaler(Kind::Twin, "other"))
        .await;
    let error = scene.hand_to(Kind::Twin).await.unwrap_err();
    assert!(
        error.contains("other has the same kind and target"),
        "{error}"
    );
    assert_eq!(scene.size_after(2).await, 2);
}

#[tokio::test(start_paused = true)]
async fn a_metric_that_fails_for_both_is_no_obstacle_and_a_broken_twin_can_go_back() {
    let scene = Scene::new().await;
    let _controller = scene
        .controller_without(BOTH, |request| request.ends_with("/queue"))
        .await;
    scene.hand_to(Kind::Twin).await.unwrap();
    scene
        .cluster
        .delete(&format!("{DEPLOYMENTS}/web"), &json!({}))
        .await
        .unwrap();
    scene.pass(20).await;
    scene.hand_to(Kind::Native).await.unwrap();
    assert_eq!(scene.get(Kind::Twin).await, None);
}

#[tokio::test(start_paused = true)]
async fn the_autoscaler_of_a_canary_is_left_alone() {
    let scene = Scene::new().await;
    let _controller = scene.controller(BOTH).await;
    let schema = json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
    let definition = json!({"metadata": {"name": "canaries.flagger.app"}, "spec": {
        "group": "flagger.app", "scope": "Namespaced", "names": {"kind": "Canary", "plural": "canaries"},
        "versions": [{"name": "v1beta1", "served": true, "storage": true, "schema": schema}],
    }});
    scene.create(DEFINITIONS, &definition).await;
    let canaries = "/apis/flagger.app/v1beta1/namespaces/default/canaries";
    let reference = json!({"autoscalerRef": {"kind": "HorizontalPodAutoscaler", "name": "web"}});
    let canary = json!({"apiVersion": "flagger.app/v1beta1", "kind": "Canary", "metadata": {"name": "shop"}, "spec": reference});
    scene.create(canaries, &canary).await;
    let error = scene.hand_to(Kind::Twin).await.unwrap_err();
    assert!(
        error.contains("is the autoscalerRef of Canary/shop"),
        "{error}"
    );
    assert_eq!(scene.get(Kind::Twin).await, None);
    let other = json!({"spec": {"autoscalerRef": {"name": "other"}}});
    scene
        .cluster
        .merge(&format!("{canaries}/shop"), &other)
        .await
        .unwrap();
    scene.hand_to(Kind::Twin).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn owners_go_over_and_the_tool_that_would_undo_it_is_named() {
    for is_there in [false, true] {
        let scene = Scene::new().await;
        let _controller = scene.controller(BOTH).await;
        if is_there {
            scene
                .create(&all(Kind::Twin), &autoscaler(Kind::Twin, "web"))
                .await;
        }
        let web = scene
            .cluster
            .read(&format!("{DEPLOYMENTS}/web"))
            .await
            .unwrap();
        let owners = json!([{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": web["metadata"]["uid"]}]);
        let marks = json!({"meta.helm.sh/release-name": "shop"});
        scene
            .change(
                Kind::Native,
                json!({"metadata": {"ownerReferences": owners, "annotations": marks}}),
            )
            .await;
        let warning = scene.hand_to(Kind::Twin).await.unwrap().warning.unwrap();
        assert!(
            warning.contains("the Helm release shop") && warning.contains("convert --to twin"),
            "{warning}"
        );
        let twin = scene.get(Kind::Twin).await.unwrap();
        assert_eq!(twin["metadata"]["ownerReferences"], owners, "{is_there}");
    }
}

#[tokio::test(start_paused = true)]
async fn options_are_neither_lost_nor_ended_without_a_word() {
    let scene = Scene::new().await;
    let _controller = scene.controller(BOTH).await;
    let pause = json!({"metadata": {"annotations": {"autoscaling.flyball.dev/paused": "all"}}});
    scene
        .create(&all(Kind::Twin), &autoscaler(Kind::Twin, "web"))
        .await;
    scene.change(Kind::Native, pause.clone()).await;
    let error = scene.hand_to(Kind::Twin).await.unwrap_err();
    assert!(error.contains("other options"), "{error}");
    scene.change(Kind::Twin, pause).await;
    assert_eq!(scene.hand_to(Kind::Twin).await.unwrap().warning, None);
    let warning = scene.hand_to(Kind::Native).await.unwrap().warning.unwrap();
    assert!(warning.ends_with("ignores: paused"), "{warning}");
}

#[tokio::test(start_paused = true)]
async fn without_a_controller_for_twins_no_twin_is_left_behind() {
    let scene = Scene::new().await;
    let _built_in = scene.controller(&[Kind::Native]).await;

    let error = scene.hand_to(Kind::Twin).await.unwrap_err();

    assert!(
        error.starts_with("no controller handles fhpa/web"),
        "{error}"
    );
    assert_eq!(scene.get(Kind::Twin).await, None);
    assert_eq!(scene.size_after(3).await, 3);
}

#[tokio::test(start_paused = true)]
async fn the_period_stays_a_field_on_the_way_back_only_if_the_server_stores_it() {
    for is_stored in [true, false] {
        let scene =
            Scene::with_gates(Gates::default().with(Gate::ConfigurableSyncPeriod, is_stored)).await;
        let _controller = scene.controller(BOTH).await;
        scene.hand_to(Kind::Twin).await.unwrap();
        scene
            .change(Kind::Twin, json!({"spec": {"syncPeriodSeconds": 5}}))
            .await;

        let warning = scene.hand_to(Kind::Native).await.unwrap().warning;

        assert_eq!(
            warning.is_some_and(|text| text.contains("assist mode")),
            is_stored
        );
        let hpa = scene.get(Kind::Native).await.unwrap();
        let annotation = &hpa["metadata"]["annotations"][flyball_api::options::SYNC_PERIOD];
        assert_eq!(hpa["spec"]["syncPeriodSeconds"] == 5, is_stored);
        assert_eq!(annotation == "5", !is_stored);

        let warning = scene.hand_to(Kind::Twin).await.unwrap().warning;
        assert_eq!(
            warning.is_some_and(|text| text.contains("needs no twin")),
            is_stored
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_hpa_that_leaves_scale_down_to_assist_mode_does_not_become_a_twin() {
    let scene = Scene::new().await;
    let lines = json!({
        "metadata": {"annotations": {flyball_api::options::scale_down::MANAGE_SCALE_DOWN: "true"}},
        "spec": {"behavior": {"scaleDown": {"selectPolicy": "Disabled"}}},
    });
    scene.change(Kind::Native, lines).await;

    let error = scene.hand_to(Kind::Twin).await.unwrap_err();

    assert!(error.contains("never scales down"), "{error}");
    assert_eq!(scene.get(Kind::Twin).await, None);
}
