//! Sources with a scripted API server and a scripted Prometheus, in virtual time. The end-to-end tests have the scrapes.

mod rules;
mod several;

use std::io::{Read as _, Write as _};

use flyball_client::scripted::{Answer, Scripted};
use flyball_series::history::History;
use flyball_series::plan::Plan;
use serde_json::{Value as Json, json};

use super::*;

const SOURCES: &str = "/apis/metrics.flyball.dev/v1/metricsources";
const STATUS: &str = "PATCH /apis/metrics.flyball.dev/v1/namespaces/shop/metricsources/a/status";
const QUERY: &str = "GET /api/v1/query";

struct Scene {
    api: Scripted,
    prometheus: Scripted,
    clock: Clock,
    sources: Sources,
}

fn source(name: &str, spec: &Json) -> Json {
    json!({"metadata": {"namespace": "shop", "name": name, "generation": 1, "resourceVersion": "1"}, "spec": spec})
}

fn query(text: &str) -> Json {
    source(
        "a",
        &json!({"prometheus": "main", "periodSeconds": 3, "metrics": [{"name": "load", "query": text}]}),
    )
}

impl Scene {
    /// The pods `web-0` and `web-1` have no address, so nothing is scraped.
    fn start(sources: &[Json]) -> Self {
        Self::with(Settings::default(), sources)
    }

    fn with(mut settings: Settings, sources: &[Json]) -> Self {
        let api = Scripted::default();
        let prometheus = Scripted::default();
        let clock = Clock::starting_at(0);
        let list = |items: &[Json]| json!({"metadata": {"resourceVersion": "1"}, "items": items});
        let pods = ["web-0", "web-1"].map(|name| {
            json!({
                "metadata": {"namespace": "shop", "name": name, "labels": {"app": "web"}},
            })
        });
        api.serve("GET /api/v1/pods", list(&pods));
        api.serve(&format!("GET {SOURCES}"), list(sources));
        api.serve(STATUS, json!({}));
        api.serve("GET /api/v1/namespaces/shop/pods", list(&pods));
        api.serve(
            "GET /apis/metrics.flyball.dev/v1/namespaces/shop/metricsources",
            list(sources),
        );
        settings.servers.insert(
            "main".to_owned(),
            Prometheus::through(prometheus.transport(), "", clock.clone()),
        );
        let sources = Sources::start(
            settings,
            api.transport(),
            clock.clone(),
            CancellationToken::new(),
        )
        .unwrap();
        Self {
            api,
            prometheus,
            clock,
            sources,
        }
    }

    fn result(&self, series: &[(Json, &str)]) {
        self.prometheus.serve(QUERY, vector(series));
    }

    async fn wait(&self, seconds: u64) {
        self.clock.sleep(Duration::from_secs(seconds)).await;
    }

    async fn pods(&self, series: &str) -> String {
        let pods = Selector::parse("app=web").unwrap();
        let series = Selector::parse(series).unwrap();
        text(self.sources.pods("shop", "load", &pods, &series).await)
    }

    async fn total(&self) -> String {
        self.total_with(KeptValues::Used).await
    }

    async fn total_with(&self, kept: KeptValues) -> String {
        let request = Request {
            namespace: "shop",
            subject: Subject::source("a"),
            metric: "load",
            series: Selector::everything(),
        };
        let total = self.sources.total(&request, kept).await;
        text(total.map(|total| total.map(|total| vec![total])))
    }
}

fn vector(series: &[(Json, &str)]) -> Json {
    let series: Vec<_> = series
        .iter()
        .map(|(labels, value)| json!({"metric": labels, "value": [0, value]}))
        .collect();
    json!({"status": "success", "data": {"resultType": "vector", "result": series}})
}

fn text(read: Option<Result<Vec<Value>, Unavailable>>) -> String {
    match read {
        None => "not served".to_owned(),
        Some(Err(error)) => error.why,
        Some(Ok(values)) => {
            let values: Vec<_> = values
                .iter()
                .map(|value| format!("{}={}", value.pod, value.milli))
                .collect();
            values.join(" ")
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_result_of_a_query_is_split_by_pod_or_added_up() {
    let scene = Scene::start(&[query("load")]);
    let series = |pod: &str, queue: &str| json!({"pod": pod, "queue": queue});
    scene.result(&[
        (series("web-0", "a"), "1"),
        (series("web-0", "b"), "2"),
        (series("db-0", "a"), "4.5"),
    ]);
    assert_eq!(scene.pods("").await, "web-0=3000");
    assert_eq!(scene.pods("queue=b").await, "web-0=2000");
    assert_eq!(scene.total().await, "=7500");
    assert_eq!(scene.prometheus.requests().len(), 1);
    assert!(scene.sources.is_ready());
    scene.result(&[(series("web-0", "a"), "NaN"), (series("web-1", "a"), "2")]);
    scene.wait(4).await;
    assert_eq!(scene.pods("").await, "web-1=2000");
    assert!(scene.total().await.starts_with("the result is NaN"));
}

#[tokio::test(start_paused = true)]
async fn a_value_outlasts_its_server_by_thirty_seconds_and_is_then_missing_and_not_zero() {
    let mut source = query("load");
    source["spec"]["metrics"][0]["absentAsZero"] = json!(true);
    let scene = Scene::start(&[source]);
    scene.result(&[(json!({}), "5")]);
    assert_eq!(scene.total().await, "=5000");
    scene.prometheus.hang(QUERY);
    scene.wait(32).await;
    assert_eq!(scene.total().await, "=5000");
    assert!(
        scene
            .total_with(KeptValues::Refused)
            .await
            .contains("no answer within 10 s")
    );
    scene.wait(2).await;
    assert!(scene.total().await.contains("no answer within 10 s"));
    scene.result(&[]);
    scene.wait(10).await;
    assert_eq!(scene.total().await, "=0");
}

#[tokio::test(start_paused = true)]
async fn a_source_for_other_pods_or_a_deleted_one_leaves_the_metric_to_the_apis() {
    let pods = json!({"selector": {"matchLabels": {"app": "db"}}, "port": 80});
    let scene = Scene::start(&[source(
        "b",
        &json!({"pods": pods, "metrics": [{"name": "load", "gauge": "load"}]}),
    )]);
    assert_eq!(scene.pods("").await, "not served");
    scene.result(&[(json!({"pod": "web-0"}), "1")]);
    scene.wait(1).await;
    scene.api.send(SOURCES, "ADDED", &query("load"));
    scene.wait(1).await;
    assert_eq!(scene.pods("").await, "web-0=1000");
    scene.api.send(SOURCES, "DELETED", &query("load"));
    scene.wait(1).await;
    scene.prometheus.requests();
    scene.wait(60).await;
    assert_eq!(scene.pods("").await, "not served");
    assert_eq!(scene.prometheus.requests(), [] as [&str; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_source_that_cannot_work_sends_nothing_and_says_why() {
    let mut unknown = query("load");
    unknown["spec"]["prometheus"] = json!("other");
    for (source, expected) in [
        (
            query("info(load)"),
            "spec.metrics[0].query: the function info",
        ),
        (
            unknown,
            "the controller has no Prometheus server named other",
        ),
        (
            source(
                "a",
                &json!({"metrics": [{"name": "load", "gauge": "load"}]}),
            ),
            "spec: Required value",
        ),
    ] {
        let scene = Scene::start(&[source]);
        assert!(
            scene.total().await.starts_with(expected),
            "{}",
            scene.total().await
        );
        assert_eq!(scene.prometheus.requests(), [] as [&str; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_status_is_only_written_when_it_has_changed() {
    let scene = Scene::start(&[query("load")]);
    scene.result(&[]);
    let client = scene.api.client(&scene.clock);
    tokio::spawn(
        scene
            .sources
            .clone()
            .write_statuses(client, CancellationToken::new()),
    );
    scene.wait(5).await;
    let [patch] = &scene.api.bodies()[..] else {
        panic!("not one write")
    };
    assert_eq!(patch["status"]["conditions"][0]["reason"], "NoSeries");
    let mut written = query("load");
    written["status"] = patch["status"].clone();
    scene.api.send(SOURCES, "MODIFIED", &written);
    scene.wait(60).await;
    assert_eq!(scene.api.bodies(), [] as [serde_json::Value; 0]);
    scene.result(&[(json!({}), "5")]);
    scene.wait(5).await;
    let status = &scene.api.bodies()[0]["status"];
    assert_eq!(
        (&status["conditions"][0]["status"], &status["problems"]),
        (&json!("True"), &json!([]))
    );
}

#[tokio::test(start_paused = true)]
async fn a_result_that_needs_no_series_is_missing_until_a_confined_selector_matches() {
    let scene = Scene::start(&[query("sum(load) or vector(0)")]);
    scene.result(&[]);
    let zero = json!({"status": "success", "data": {"resultType": "vector", "result": [{"metric": {}, "value": [0, "0"]}]}});
    (scene.prometheus).first(QUERY, [Answer::Reply(200, zero.to_string())]);
    assert!(
        scene
            .total()
            .await
            .starts_with("no selector of the query has matched")
    );
    let requests = scene.prometheus.requests();
    assert_eq!(requests.len(), 3);
    assert!(
        requests.iter().all(|one| one.contains("shop")),
        "{requests:?}"
    );
    scene.result(&[(json!({}), "0")]);
    scene.wait(31).await;
    assert_eq!(scene.total().await, "=0");
    // Eleven rounds, and one check.
    assert_eq!(scene.prometheus.requests().len(), 12);
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_vanishes_from_a_result_keeps_its_value_for_a_while_but_not_in_the_total() {
    let scene = Scene::start(&[query("load")]);
    let rows = ["web-0", "web-1"].map(|pod| (json!({"pod": pod}), "2"));
    scene.result(&rows);
    scene.wait(1).await;
    scene.result(&rows[..1]);
    scene.wait(30).await;
    assert_eq!(scene.pods("").await, "web-0=2000 web-1=2000");
    assert_eq!(scene.total().await, "=2000");
    scene.wait(5).await;
    assert_eq!(scene.pods("").await, "web-0=2000");
}

#[tokio::test(start_paused = true)]
async fn the_quantiles_of_a_query_are_not_added_up() {
    let scene = Scene::start(&[query("histogram_quantile(0.9, rate(took_bucket[1m]))")]);
    scene.result(&["web-0", "web-1"].map(|pod| (json!({"pod": pod}), "2")));
    assert_eq!(scene.pods("").await, "web-0=2000 web-1=2000");
    assert!(
        scene
            .total()
            .await
            .starts_with("quantiles can't be added up")
    );
}

#[tokio::test(start_paused = true)]
async fn a_new_replica_is_ready_after_its_first_window_or_a_minute() {
    for (window, seconds) in [(40, 40), (180, 60)] {
        let metric = json!({"name": "load", "rate": "load", "windowSeconds": window});
        let spec = json!({"pods": {"selector": {}, "port": 80}, "metrics": [metric]});
        let scene = Scene::start(&[source("a", &spec)]);
        scene.wait(seconds - 1).await;
        assert!(!scene.sources.is_ready());
        scene.wait(2).await;
        assert!(scene.sources.is_ready());
    }
}

#[tokio::test]
async fn a_connection_that_the_pod_has_closed_is_replaced_within_the_scrape() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let pod = std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten().take(2) {
            assert!(stream.read(&mut [0; 1000]).unwrap() > 0);
            stream
                .write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\na 1")
                .unwrap();
        }
    });
    let source = source(
        "a",
        &json!({"pods": {"selector": {}, "port": 80}, "metrics": [{"name": "a", "gauge": "a"}]}),
    );
    let plan = Plan::of(&serde_json::from_value(source).unwrap()).unwrap();
    let scene = Scene::start(&[]);
    let mut link = http::Link::default();
    for _ in 0..2 {
        let samples = link
            .scrape(&scene.sources.shared, address, "/", &plan)
            .await
            .unwrap();
        assert_eq!(History::default().add(&plan, &samples, 0), [Ok(1.0)]);
    }
    pod.join().unwrap();
}
