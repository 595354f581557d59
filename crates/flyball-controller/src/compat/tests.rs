//! One test for each adapter, with an autoscaler whose target is above `maxReplicas`.

use std::sync::Mutex;
use std::time::Duration;

use flyball_client::internal::scripted::{Scripted, failure};
use prometheus::Registry;
use serde_json::{Value, json};

use super::reconcile::Reconciler;
use super::*;
use crate::cache::hpa_cache::HpaHandler;
use crate::cache::watch::Change;
use crate::events::sink;
use crate::key::ObjectKey;
use crate::leader::lease::Ended;
use crate::metrics::apis::Query;
use crate::run::{handler, reading};
use crate::schedule::queue_metrics::QueueMetrics;
use crate::schedule::workqueue::Next;
use crate::sync::report::{Course, Observer, Unobserved};
use crate::sync::status_pace::StatusPace;
use crate::telemetry::admin::{self, Probes};
use crate::telemetry::monitor::Monitor;

const GET_SCALE: &str = "GET /apis/apps/v1/namespaces/shop/deployments/web/scale";
const PUT_SCALE: &str = "PUT /apis/apps/v1/namespaces/shop/deployments/web/scale";
const PUT_STATUS: &str =
    "PUT /apis/autoscaling/v2/namespaces/shop/horizontalpodautoscalers/web/status";
const GET_HISTORY: &str = "GET /api/v1/namespaces/flyball/configmaps/lease-history-";
const ONE_SYNC: Duration = Duration::from_secs(5);

fn key() -> ObjectKey {
    ObjectKey::new("shop", "web")
}

fn hpa() -> HorizontalPodAutoscaler {
    let hpa = json!({
        "metadata": {"namespace": "shop", "name": "web", "uid": "u-1", "resourceVersion": "1"},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": 1,
            "maxReplicas": 3,
        },
    });
    serde_json::from_value(hpa).unwrap()
}

fn cluster() -> Scripted {
    let list = |items: Value| json!({"metadata": {"resourceVersion": "1"}, "items": items});
    let group = json!({"versions": [{"version": "v1"}], "preferredVersion": {"version": "v1"}});
    let resources = json!({"resources": [{"name": "deployments", "kind": "Deployment"}]});
    let scale = json!({
        "apiVersion": "autoscaling/v1",
        "kind": "Scale",
        "metadata": {"namespace": "shop", "name": "web"},
        "spec": {"replicas": 5},
        "status": {"replicas": 5, "selector": "app=web"},
    });

    let server = Scripted::default();
    server.serve(
        "GET /apis/autoscaling/v2/horizontalpodautoscalers",
        list(json!([hpa()])),
    );
    server.serve("GET /api/v1/pods", list(json!([])));
    server.serve("GET /apis/apps", group);
    server.serve("GET /apis/apps/v1", resources);
    server.serve(GET_SCALE, scale.clone());
    server.serve(PUT_SCALE, scale);
    server.serve(PUT_STATUS, json!(hpa()));
    server
}

fn has_received(server: &Scripted, start: &str) -> bool {
    server.requests().iter().any(|line| line.starts_with(start))
}

fn surroundings(server: &Scripted) -> Surroundings {
    Surroundings {
        transport: server.transport(),
        clock: Clock::starting_at(0),
        registry: Registry::new(),
        observer: Arc::new(Unobserved),
    }
}

fn with_history() -> Extras {
    Extras {
        history: Some(HistoryPlace::beside_lease("flyball", "lease")),
        ..Extras::default()
    }
}

fn stop_after_one_sync() -> CancellationToken {
    let stop = CancellationToken::new();
    let later = stop.clone();
    tokio::spawn(async move {
        tokio::time::sleep(ONE_SYNC).await;
        later.cancel();
    });
    stop
}

/// A reconciler with the autoscaler in its cache, and the handler that changes this cache.
fn reconciler(server: &Scripted) -> (Reconciler, HpaHandler) {
    let setup = Setup::default();
    let config = &setup.config;
    let clock = Clock::starting_at(0);
    let client = server.client(&clock);

    let monitor = Monitor::register(&Registry::new()).unwrap();
    let queue_metrics = QueueMetrics::register(&Registry::new()).unwrap();
    let handler = handler(config, &clock, queue_metrics, monitor.clone());
    handler.take_from("", Change::Replaced(vec![hpa()]), "1");

    let gatherer = reading::gatherer(&setup, |_| client.clone(), handler.records.clone(), &clock);
    let actor = Actor {
        scales: gatherer.scales.clone(),
        statuses: client.clone(),
        recorder: sink::channel(client, clock.clone()).0,
        records: handler.records.clone(),
        clock: clock.clone(),
        mode: config.mode,
        pace: StatusPace::default(),
    };
    let reconciler = Reconciler {
        cache: handler.cache.clone(),
        records: handler.records.clone(),
        gatherer,
        actor,
        kinds: config.kinds.clone(),
        settings: config.settings(),
        ownership: config.ownership,
        detail: config.detail,
        explain_events: true,
        gates: config.gates,
        monitor,
        clock,
        observer: Arc::new(Unobserved),
        remembered: Mutex::default(),
    };
    (reconciler, handler)
}

#[derive(Default)]
struct LastReport(Mutex<Option<SyncReport>>);

impl Observer for LastReport {
    fn synced(&self, report: SyncReport) {
        *self.0.lock().unwrap() = Some(report);
    }
}

async fn sync(reconciler: &mut Reconciler) -> SyncReport {
    let last = Arc::new(LastReport::default());
    reconciler.observer = last.clone();
    reconciler.sync(&key()).await;
    last.0.lock().unwrap().take().unwrap()
}

#[test]
fn the_extras_reach_the_setup() {
    let extras = Extras {
        assist: Some(Way::Write),
        idle_pods_first: true,
        adapter_rate: Some(Rate {
            per_second: 2.0,
            burst: 7,
        }),
        ..with_history()
    };

    let setup = extras.into_setup(Config::default());

    assert_eq!(setup.assist, Some(Way::Write));
    assert!(setup.idle_pods_first);
    assert_eq!(setup.adapter_rate.unwrap().burst, 7);
    assert_eq!(setup.history, with_history().history);
}

#[tokio::test(start_paused = true)]
async fn start_with_switches_the_extras_on() {
    let server = cluster();
    let _controller =
        Controller::start_with(Config::default(), surroundings(&server), with_history()).unwrap();

    tokio::time::sleep(ONE_SYNC).await;

    assert!(has_received(&server, GET_HISTORY));
}

#[tokio::test(start_paused = true)]
async fn run_scales_until_it_is_stopped() {
    let server = cluster();
    let stop = stop_after_one_sync();

    let ended = replica::run(Config::default(), surroundings(&server), None, stop, drop).await;

    assert_eq!(ended.unwrap(), Ended::Stopped);
    assert!(has_received(&server, PUT_SCALE));
}

#[tokio::test(start_paused = true)]
async fn run_with_switches_the_extras_on() {
    let server = cluster();
    let stop = stop_after_one_sync();
    let settings = (Config::default(), with_history());

    let ended = replica::run_with(settings, surroundings(&server), None, stop, drop).await;

    assert_eq!(ended.unwrap(), Ended::Stopped);
    assert!(has_received(&server, GET_HISTORY));
}

#[tokio::test(start_paused = true)]
async fn a_reconciler_remembers_an_autoscaler_until_it_is_deleted() {
    let (mut reconciler, handler) = reconciler(&cluster());

    // A decision is only explained if it differs from the remembered one.
    for is_explained in [true, false] {
        let report = sync(&mut reconciler).await;
        assert_eq!(report.replicas_after, Some(3));
        assert_eq!(report.record.is_some(), is_explained);
    }

    handler.take_from("", Change::Replaced(Vec::new()), "2");
    assert_eq!(reconciler.sync(&key()).await, Next::Nothing);
    assert!(reconciler.remembered.lock().unwrap().is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_sync_that_is_cancelled_after_it_has_scaled_is_remembered() {
    let server = cluster();
    server.hang(PUT_STATUS);
    let (reconciler, _) = reconciler(&server);

    let ended = tokio::time::timeout(ONE_SYNC, reconciler.sync(&key())).await;

    assert!(ended.is_err());
    assert!(reconciler.remembered.lock().unwrap().contains_key(&key()));
}

#[tokio::test(start_paused = true)]
async fn set_scale_writes_the_replica_count() {
    let server = cluster();
    let (reconciler, _) = reconciler(&server);
    let scale = reconciler.gatherer.scale(&hpa()).await.unwrap();
    let mut report = SyncReport::new(key(), 0, Course::Reconciled);

    let written = reconciler
        .actor
        .set_scale(&hpa(), scale, 2, &mut report)
        .await;

    assert!(matches!(written, WriteResult::Written));
    assert_eq!(server.bodies()[0]["spec"]["replicas"], 2);
}

#[tokio::test(start_paused = true)]
#[expect(deprecated, reason = "it is the subject of the test")]
async fn perform_returns_a_failed_status_write_as_text() {
    let server = cluster();
    let (mut reconciler, _) = reconciler(&server);
    let mut report = sync(&mut reconciler).await;
    let outcome = report.outcome.take().unwrap();
    server.answer(PUT_STATUS, 403, failure(403, "Forbidden", "not allowed"));

    let hpa = Arc::new(hpa());
    let result = reconciler.actor.perform(&hpa, &outcome, &mut report).await;

    assert_eq!(
        result.unwrap_err(),
        "failed to update status for web: not allowed"
    );
}

#[tokio::test(start_paused = true)]
async fn share_lets_two_reads_use_one_request() {
    let server = cluster();
    let request = "GET /apis/external.metrics.k8s.io/v1beta1/namespaces/shop/queue";
    server.serve(
        request,
        json!({"items": [{"metricName": "queue", "value": "7"}]}),
    );
    let metrics = reconciler(&server).0.gatherer.metrics;
    let query = Query {
        namespace: "shop",
        name: "queue",
        pods: "",
        metric: "",
    };

    for (sharing, requests) in [(None, 2), (Some(20), 1)] {
        metrics.share(sharing, 100);
        metrics.external(query).await.unwrap();
        metrics.external(query).await.unwrap();
        assert_eq!(server.requests().len(), requests);
    }
}

#[tokio::test(start_paused = true)]
async fn new_lanes_have_the_given_number_of_seats() {
    let lanes = Lanes::new(2, Config::default().rate, Clock::starting_at(0));
    let seat = || tokio::time::timeout(ONE_SYNC, lanes.seat());

    let seats = [seat().await, seat().await, seat().await];

    assert_eq!(seats.map(|seat| seat.is_ok()), [true, true, false]);
}

struct OnePage;

impl Probes for OnePage {
    fn is_healthy(&self) -> bool {
        true
    }

    fn is_ready(&self) -> bool {
        true
    }

    fn before_metrics(&self) {}

    fn page(&self, path: &str) -> Option<Value> {
        Some(json!(path))
    }
}

#[tokio::test]
#[expect(deprecated, reason = "it is the subject of the test")]
async fn serve_responds_with_pages() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let clock = Clock::starting_at(0);
    let admin = Admin {
        registry: Registry::new(),
        probes: Arc::new(OnePage),
        clock: clock.clone(),
    };
    tokio::spawn(admin.serve(listener, CancellationToken::new()));

    let page = admin::client::read(&address, "/decisions", &clock)
        .await
        .unwrap();

    assert_eq!(
        serde_json::from_slice::<Value>(&page).unwrap(),
        "/decisions"
    );
}
