//! `cargo xtask suite adapter` has the whole move, with the real servers.

use std::sync::{Arc, Mutex};

use flyball_client::transport::Transport;
use flyball_clock::Clock;
use http_body_util::BodyExt as _;
use serde_json::json;

use super::api_services::SWITCH_BACK;
use super::switch::switch_to_flyball;
use super::*;

const ADAPTER: &str = "system/adapter";

/// The status code and the value of a metric.
type Response = (u16, &'static str);

/// An adapter and Flyball, which have the value 10 for the metric `steady`.
struct Move {
    apis: Vec<Value>,
    metrics: Vec<&'static str>,
    /// The responses of the adapter and of Flyball for other metrics.
    responses: [Response; 2],
}

fn api(group: &str, service: &str, release: &str) -> Value {
    let spec = json!({"group": group, "version": "v1beta1", "service": {"namespace": "system", "name": service}});
    let metadata = json!({"name": group, "annotations": {"meta.helm.sh/release-name": release}});
    json!({"metadata": metadata, "spec": spec, "status": {"conditions": [{"type": "Available", "status": "True"}]}})
}

impl Move {
    fn new() -> Self {
        let mut preview = api("custom.metrics.flyball.dev", "flyball", "flyball");
        preview["spec"]["service"]["port"] = json!(10250);
        preview["spec"]["caBundle"] = json!("present");

        Self {
            apis: vec![
                api(EXTERNAL, "adapter", "adapter"),
                preview,
                api("external.metrics.flyball.dev", "flyball", "flyball"),
            ],
            metrics: vec!["Waiting", "steady"],
            responses: [(200, "10"); 2],
        }
    }

    fn switched(authority: &str) -> Self {
        let mut scene = Self::new();
        let api = &mut scene.apis[0];
        api["metadata"]["annotations"][SWITCH_BACK] =
            json!(json!({"spec": api["spec"]}).to_string());
        api["spec"]["service"]["name"] = json!("flyball");
        api["spec"]["caBundle"] = json!(authority);
        scene
    }

    fn autoscaler(&self) -> Value {
        let metric = |name| json!({"type": "External", "external": {"metric": {"name": name}}});
        let metrics: Value = self.metrics.iter().map(metric).collect();
        json!({"metadata": {"namespace": "shop", "name": "web"}, "spec": {"metrics": metrics}})
    }

    /// Also returns the patches that it gets.
    fn cluster(&self) -> (Cluster, Arc<Mutex<Vec<Value>>>) {
        let apis = json!({"items": self.apis});
        let autoscalers = json!({"items": [self.autoscaler()]});
        let [old, new] = self.responses;
        let patches = Arc::<Mutex<Vec<Value>>>::default();

        let log = patches.clone();
        let server = tower::service_fn(move |request: http::Request<http_body_util::Full<_>>| {
            let values = |(code, value): Response| (code, json!({"items": [{"value": value}]}));
            let parts: Vec<_> = request.uri().path().split('/').collect();
            let (code, body) = match parts[2..] {
                ["apiregistration.k8s.io", ..] => (200, apis.clone()),
                ["autoscaling", ..] => (200, autoscalers.clone()),
                [.., "services", "flyball"] => (
                    200,
                    json!({"spec": {"ports": [{"port": 10250}, {"port": 443}]}}),
                ),
                [.., "steady"] => values((200, "10")),
                [EXTERNAL, .., "waiting"] => values(old),
                [.., "waiting"] => values(new),
                _ => (404, Value::Null),
            };

            let log = log.clone();
            async move {
                let sent = request.into_body().collect().await.unwrap().to_bytes();
                log.lock()
                    .unwrap()
                    .extend(serde_json::from_slice(&sent).ok());
                http::Response::builder()
                    .status(code)
                    .body(body.to_string())
            }
        });
        (
            Cluster::new(Transport::in_process(server), Clock::starting_at(0)),
            patches,
        )
    }

    async fn findings(&self) -> Vec<Finding> {
        let (cluster, _) = self.cluster();
        let all = ApiServices::read(&cluster).await.unwrap();
        findings(&cluster, &all, &[self.autoscaler()], &[]).await
    }

    async fn problems(&self) -> Vec<&'static str> {
        let problems = self
            .findings()
            .await
            .into_iter()
            .filter(Finding::is_problem);
        problems.map(|one| one.id).collect()
    }

    /// The patches of a switch; `None` if it is refused.
    async fn switch(&self) -> Option<Vec<Value>> {
        let (cluster, patches) = self.cluster();
        let switched = switch_to_flyball(&cluster, ADAPTER, false).await;

        let patches = patches.lock().unwrap().clone();
        assert_eq!(switched.as_ref().map_or(0, Vec::len), patches.len());
        switched.ok().map(|_| patches)
    }
}

#[tokio::test]
async fn only_a_value_that_the_adapter_has_today_can_block_the_switch() {
    #[rustfmt::skip]
    let rows = [
        ((200, "10"), (200, "10500m"), "has 10, and Flyball has 10.5.", false, true),
        ((200, "10"), (200, "0"), "has 10, and Flyball has 0.", true, false),
        ((200, "10"), (500, ""), "has 10, and Flyball has no value", true, false),
        ((200, "10"), (404, ""), "has 10, and Flyball has no value", true, false),
        ((404, ""), (500, ""), "has no value", false, true),
        ((404, ""), (200, "10"), "has no value", true, true),
        ((500, ""), (500, ""), "has no value", true, true),
    ];
    for (old, new, expected, is_problem, is_switched) in rows {
        let mut scene = Move::new();
        scene.responses = [old, new];

        let found = &scene.findings().await[0];
        let expected = format!("shop/web, Waiting: {ADAPTER} {expected}");
        assert!(found.text.starts_with(&expected), "{found:?}");
        assert_eq!(found.is_problem(), is_problem, "{found:?}");
        assert_eq!(scene.switch().await.is_some(), is_switched, "{found:?}");
    }
}

#[tokio::test]
async fn zero_from_both_servers_proves_nothing() {
    for old in ["0", "1m"] {
        let mut scene = Move::new();
        scene.responses = [(200, old), (200, "0")];

        assert_eq!(scene.switch().await, None);
        assert_eq!(scene.problems().await, [""; 0]);
        assert!(scene.findings().await.iter().any(Finding::is_not_checked));

        let (cluster, _) = scene.cluster();
        let refusal = switch_to_flyball(&cluster, ADAPTER, false)
            .await
            .unwrap_err()
            .to_string();
        assert!(
            refusal.contains("Waiting") && !refusal.contains("steady"),
            "{refusal}"
        );
        assert_eq!(
            switch_to_flyball(&cluster, ADAPTER, true)
                .await
                .unwrap()
                .len(),
            1
        );
    }
}

#[tokio::test]
async fn an_adapter_that_fails_for_all_metrics_proves_nothing() {
    let mut scene = Move::new();
    scene.metrics.pop();
    scene.responses = [(503, ""), (200, "10")];
    assert_eq!(scene.switch().await, None);
}

#[tokio::test]
async fn a_switch_keeps_the_adapters_port_if_flyball_has_it() {
    for (port, expected) in [(443, 443), (6443, 10250)] {
        let mut scene = Move::new();
        scene.apis[0]["spec"]["service"]["port"] = json!(port);
        assert_eq!(
            scene.switch().await.unwrap()[0]["spec"]["service"]["port"],
            expected
        );
    }
}

#[tokio::test]
async fn an_old_authority_is_reported_and_repaired_with_the_way_back() {
    assert_eq!(
        Move::switched("present").problems().await,
        ["adapter-owns-api"]
    );
    assert_eq!(Move::switched("present").switch().await, Some(Vec::new()));

    let scene = Move::switched("old");
    assert!(scene.problems().await.contains(&"adapter-old-authority"));

    let patch = &scene.switch().await.unwrap()[0];
    assert_eq!(patch["spec"]["caBundle"], "present");
    let back = patch["metadata"]["annotations"][SWITCH_BACK]
        .as_str()
        .unwrap();
    assert!(back.contains(r#""name":"adapter""#), "{back}");
}

#[tokio::test]
async fn cpu_metrics_are_reported_as_long_as_they_would_go_with_the_adapter() {
    for (service, release, is_reported) in [
        ("adapter", "other", true),
        ("metrics-server", "adapter", true),
        ("metrics-server", "metrics-server", false),
    ] {
        for mut scene in [Move::new(), Move::switched("present")] {
            scene.apis.push(api("metrics.k8s.io", service, release));
            assert_eq!(
                scene.problems().await.contains(&"adapter-other-api"),
                is_reported
            );
        }
    }
}

#[tokio::test]
async fn a_preview_that_is_down_is_reported_with_its_service_and_condition() {
    let mut scene = Move::new();
    scene.apis[1]["status"]["conditions"][0] =
        json!({"type": "Available", "status": "False", "reason": "MissingEndpoints"});

    let next = scene.findings().await.remove(0).next.unwrap();
    assert!(
        next.contains("(MissingEndpoints). Look at the Service system/flyball"),
        "{next}"
    );
}

#[tokio::test]
async fn an_api_that_only_exists_as_a_preview_needs_a_chart_value() {
    let all = ApiServices::read(&Move::new().cluster().0).await.unwrap();
    let step = |group| health::step(&all, group, &flyball_explain::doctor::Trouble::Missing);

    assert!(
        step(CUSTOM)
            .unwrap()
            .contains("podMetrics.serve.preview=false")
    );
    assert!(step(EXTERNAL).unwrap().contains(ADAPTER));
    assert_eq!(step("metrics.k8s.io"), None);
}
