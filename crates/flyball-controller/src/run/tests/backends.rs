//! Many HPAs, some of whose backends are slow, failing or do not respond. The other HPAs must keep
//! their sync period.

use std::collections::BTreeMap;

use flyball_testkit::{Changes, Fault, Reply, Request, Server, Watch};
use http::Method;

use super::*;

/// Returns the fault for a request, by method and path.
type Faults = fn(&Method, &str) -> Option<Fault>;

/// A cluster with one workload for each HPA. Writes change nothing, so its watches are silent.
#[derive(Clone)]
pub(super) struct Cluster {
    pub(super) hpas: Arc<Vec<Value>>,
    faults: Arc<Mutex<Faults>>,
    changes: Arc<Mutex<Changes>>,
}

/// One HPA: namespace, name, metric type, kind of its target.
type Row = (&'static str, String, &'static str, &'static str);

fn rows(count: usize, namespace: &'static str, source: &'static str) -> Vec<Row> {
    let name = |index| format!("{}-{namespace}-{index}", source.to_lowercase());
    (0..count)
        .map(|index| (namespace, name(index), source, "Deployment"))
        .collect()
}

pub(super) fn object((namespace, name, source, kind): &Row) -> Value {
    let target = json!({"type": "AverageValue", "averageValue": "100m"});
    let metric = json!({"name": name});
    let metric = match *source {
        "External" => json!({"type": source, "external": {"metric": metric, "target": target}}),
        "Pods" => json!({"type": source, "pods": {"metric": metric, "target": target}}),
        _ => json!({"type": source, "resource": {"name": "cpu", "target": target}}),
    };
    let target = json!({"apiVersion": "apps/v1", "kind": kind, "name": name});
    json!({"metadata": {"namespace": namespace, "name": name, "uid": name, "generation": 1, "resourceVersion": "9"},
        "spec": {"scaleTargetRef": target, "minReplicas": 1, "maxReplicas": 9, "metrics": [metric]}})
}

impl Cluster {
    fn new(rows: &[Row]) -> Self {
        Self::of(rows.iter().map(object).collect())
    }

    pub(super) fn of(hpas: Vec<Value>) -> Self {
        Self {
            hpas: Arc::new(hpas),
            faults: Arc::new(Mutex::new(|_, _| None)),
            changes: Arc::default(),
        }
    }
}

impl flyball_testkit::Cluster for Cluster {
    async fn fault(&self, request: &Request) -> Option<Fault> {
        let faults = *self.faults.lock().unwrap();
        faults(&request.method, request.path())
    }

    fn watch(&self, request: &Request) -> Watch {
        self.changes.lock().unwrap().watch(request)
    }

    fn respond(&self, request: &Request) -> Reply {
        let name = request.selected("app").unwrap_or_default();
        let now = "2000-01-01T00:00:00Z";

        let object = match request.segments()[..] {
            ["autoscaling", _, "horizontalpodautoscalers"] => return Reply::list(9, &*self.hpas),
            ["v1", "pods"] => return Reply::list(9, self.hpas.iter().map(pod_of)),
            [.., name, "scale"] => {
                json!({"metadata": {"name": name, "resourceVersion": "9"},
                "spec": {"replicas": 1}, "status": {"replicas": 1, "selector": format!("app={name}")}})
            }
            ["metrics.k8s.io", ..] => {
                let hpas = self.hpas.iter();
                let selected =
                    hpas.filter(|hpa| name.is_empty() || hpa["metadata"]["name"] == name);
                json!({"items": selected.map(usage_of).collect::<Vec<_>>()})
            }
            ["custom.metrics.k8s.io", ..] => {
                json!({"items": [{"timestamp": now, "value": "100m",
                "metric": {"name": "load"}, "describedObject": {"kind": "Pod", "name": name}}]})
            }
            ["external.metrics.k8s.io", ..] => {
                json!({"items": [{"timestamp": now, "metricName": "load", "value": "100m"}]})
            }
            _ => json!({"metadata": {"resourceVersion": "9"}}),
        };

        Reply::ok(object)
    }
}

fn pod_of(hpa: &Value) -> Value {
    let name = &hpa["metadata"]["name"];
    let mut pod = pod(name.as_str().unwrap());
    pod["metadata"]["namespace"] = hpa["metadata"]["namespace"].clone();
    pod["metadata"]["labels"]["app"] = name.clone();
    pod
}

fn usage_of(hpa: &Value) -> Value {
    json!({
        "metadata": pod_of(hpa)["metadata"],
        "timestamp": "2000-01-01T00:00:00Z",
        "window": "30s",
        "containers": [{"name": "app", "usage": {"cpu": "100m"}}],
    })
}

/// A controller with such a cluster.
struct Stage {
    clock: Clock,
    cluster: Cluster,
    server: Server<Cluster>,
    reports: Arc<Reports>,
    registry: Registry,
    controller: Controller,
}

/// The syncs of each HPA.
type Syncs = BTreeMap<String, Vec<SyncReport>>;

impl Stage {
    /// Starts it and lets it run for two periods without a fault.
    async fn new(rows: &[Row], seats: usize) -> Self {
        let clock = Clock::starting_at(946_684_800_000);
        let cluster = Cluster::new(rows);
        let server = Server::new(cluster.clone(), clock.clone());
        let reports = Arc::new(Reports::default());
        let registry = Registry::new();
        let surroundings = Surroundings::new(
            Transport::in_process(server.clone()),
            clock.clone(),
            registry.clone(),
            reports.clone(),
        );
        // No watch event ever shows the controller its own writes, so the check would stop all
        // syncs.
        let gates = Gates::default().with(Gate::StaleCacheCheck, false);
        let config = Config {
            gates,
            workers: seats,
            ..Config::default()
        };
        let controller = Controller::start(config, surroundings).unwrap();
        let stage = Self {
            clock,
            cluster,
            server,
            reports,
            registry,
            controller,
        };
        stage.pass(Duration::from_secs(30)).await;
        stage
    }

    async fn pass(&self, time: Duration) -> Syncs {
        self.clock.sleep(time).await;
        let reports = std::mem::take(&mut *self.reports.0.lock().unwrap());
        let mut syncs = Syncs::new();
        for report in reports {
            syncs
                .entry(report.hpa.name.clone())
                .or_default()
                .push(report);
        }
        syncs
    }

    /// Runs with these faults for a while.
    async fn hurt(&self, faults: Faults, time: Duration) -> Syncs {
        *self.cluster.faults.lock().unwrap() = faults;
        self.pass(time).await
    }

    fn troubles(&self) -> Vec<String> {
        let text = prometheus::TextEncoder::new().encode_to_string(&self.registry.gather());
        let text = text.unwrap();
        let lines = text.lines().filter_map(|line| {
            line.strip_prefix("horizontal_pod_autoscaler_controller_backend_trouble")
        });
        lines
            .filter(|line| line.ends_with(" 1"))
            .map(str::to_owned)
            .collect()
    }
}

/// Checks that each HPA with this name prefix had a sync in every period, give or take `slack`, and
/// none with an error.
#[track_caller]
fn assert_on_time(syncs: &Syncs, prefix: &str, count: usize, minutes: u64) {
    let of_prefix = syncs.iter().filter(|(name, _)| name.starts_with(prefix));
    let of_prefix: Vec<_> = of_prefix.collect();
    assert_eq!(of_prefix.len(), count, "HPAs {prefix}");
    for (name, reports) in of_prefix {
        // At most 15 s and one second of delay for each sync.
        let least = minutes * 60 / 16;
        assert!(
            reports.len() as u64 >= least,
            "{name}: {} syncs",
            reports.len()
        );
        let failed = reports.iter().find(|report| !report.errors.is_empty());
        assert!(failed.is_none(), "{name}: {failed:?}");
        let starts = reports.windows(2);
        let longest = starts
            .map(|two| two[1].started_ms - two[0].started_ms)
            .max();
        assert!(
            longest.is_some_and(|ms| ms < 18_000),
            "{name}: {longest:?} ms between two syncs"
        );
    }
}

fn external(path: &str) -> bool {
    path.starts_with("/apis/external.metrics.k8s.io/")
}

#[tokio::test(start_paused = true)]
async fn an_api_that_never_responds_delays_no_other_hpas_and_its_own_report_it() {
    let rows = [rows(40, "shop", "External"), rows(15, "shop", "Resource")].concat();
    let stage = Stage::new(&rows, 5).await;
    let never: Faults = |_, path| external(path).then_some(Fault::Silence);
    let syncs = stage.hurt(never, Duration::from_mins(2)).await;
    assert_on_time(&syncs, "resource", 15, 2);
    assert!(stage.server.traffic().most_in_flight() <= 5);
    let said = |reports: &Vec<SyncReport>| {
        let last = reports.last().unwrap();
        last.errors
            .iter()
            .any(|error| error.contains("no response"))
    };
    let hurt = syncs
        .iter()
        .filter(|(name, _)| name.starts_with("external"));
    assert_eq!(hurt.filter(|(_, reports)| said(reports)).count(), 40);
    assert_eq!(
        stage.troubles(),
        ["{backend=\"external.metrics.k8s.io\",namespace=\"\",trouble=\"slow\"} 1"]
    );

    stage.hurt(|_, _| None, Duration::from_secs(30)).await;
    assert_eq!(stage.troubles(), [] as [&str; 0]);
    let syncs = stage.pass(Duration::from_mins(2)).await;
    assert_on_time(&syncs, "external", 40, 2);
}

#[tokio::test(start_paused = true)]
async fn an_adapter_that_takes_two_seconds_serves_hundreds_of_hpas_in_turn_and_delays_no_others() {
    let rows = [rows(150, "shop", "External"), rows(20, "shop", "Resource")].concat();
    let stage = Stage::new(&rows, 5).await;
    let slow: Faults = |_, path| external(path).then_some(Fault::Delay(Duration::from_secs(2)));
    stage.hurt(slow, Duration::from_secs(30)).await;
    let syncs = stage.pass(Duration::from_mins(3)).await;
    assert_on_time(&syncs, "resource", 20, 3);
    let turns = syncs
        .iter()
        .filter(|(name, _)| name.starts_with("external"));
    let turns: Vec<_> = turns.map(|(_, reports)| reports.len()).collect();
    assert_eq!(turns.len(), 150, "each had its turn");
    let least = turns.iter().min().unwrap();
    let most = turns.iter().max().unwrap();
    assert!(*least >= 2 && most - least <= 1, "{least} to {most} turns");
    assert!(stage.server.traffic().most_in_flight() <= 5);
}

#[tokio::test(start_paused = true)]
async fn a_namespace_whose_writes_hang_delays_no_other() {
    let rows = [rows(20, "hooked", "Resource"), rows(20, "shop", "Resource")].concat();
    let stage = Stage::new(&rows, 5).await;
    // The API server waits ten seconds for a webhook.
    let webhook: Faults = |method, path| {
        let hangs = method == Method::PUT && path.contains("/namespaces/hooked/");
        hangs.then_some(Fault::Delay(Duration::from_secs(10)))
    };
    // Every sync changes the status; otherwise it would not be written.
    let syncs = stage.hurt(webhook, Duration::from_mins(2)).await;
    assert_on_time(&syncs, "resource-shop", 20, 2);
}

#[tokio::test(start_paused = true)]
async fn four_bad_backends_at_once_leave_the_others_their_period() {
    let mut rows = [
        rows(20, "shop", "External"),
        rows(20, "shop", "Pods"),
        rows(20, "hooked", "Resource"),
        rows(20, "sets", "Resource"),
        rows(10, "shop", "Resource"),
    ]
    .concat();
    for row in rows.iter_mut().filter(|row| row.0 == "sets") {
        row.3 = "StatefulSet";
    }
    let faults: Faults = |_, path| {
        let slow =
            path.contains("/statefulsets/") || path.starts_with("/apis/custom.metrics.k8s.io/");
        let silent = external(path) || path.contains("/namespaces/hooked/");
        let slow = slow.then_some(Fault::Delay(Duration::from_secs(3)));
        silent.then_some(Fault::Silence).or(slow)
    };
    // With two seats, all four slow backends share one.
    for (seats, least) in [(2, 1), (5, 5)] {
        let stage = Stage::new(&rows, seats).await;
        let syncs = stage.hurt(faults, Duration::from_mins(2)).await;
        assert_on_time(&syncs, "resource-shop", 10, 2);
        assert!(stage.server.traffic().most_in_flight() <= seats);
        let slow = syncs.iter().filter(|(name, _)| name.starts_with("pods"));
        let valid =
            slow.filter(|(_, reports)| reports.iter().any(|report| report.errors.is_empty()));
        let valid = valid.count();
        assert!(
            valid >= least,
            "{valid} HPAs of a slow API go on beside silent ones"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_api_that_fails_at_once_uses_up_nobody_elses_rate() {
    let rows = [rows(350, "shop", "External"), rows(20, "shop", "Resource")].concat();
    let stage = Stage::new(&rows, 5).await;
    let dead: Faults = |_, path| external(path).then(|| Fault::Refusal(Reply::failure(503)));
    stage.hurt(dead, Duration::from_secs(30)).await;
    let before = stage.server.traffic().faults();
    stage.pass(Duration::from_mins(1)).await;
    let asked = stage.server.traffic().faults() - before;
    assert!(
        (1..=1230).contains(&asked),
        "{asked} requests in a minute; 20 per second are allowed"
    );
    assert_eq!(
        stage.troubles(),
        ["{backend=\"external.metrics.k8s.io\",namespace=\"\",trouble=\"failing\"} 1"]
    );
}

fn is_list_of_all(path: &str) -> bool {
    path == "/apis/metrics.k8s.io/v1beta1/pods"
}

#[tokio::test(start_paused = true)]
async fn the_list_of_a_round_is_slow_only_if_it_takes_half_a_period() {
    let stage = Stage::new(&rows(30, "shop", "Resource"), 5).await;
    let usual: Faults =
        |_, path| is_list_of_all(path).then_some(Fault::Delay(Duration::from_secs(7)));
    let slow: Faults =
        |_, path| is_list_of_all(path).then_some(Fault::Delay(Duration::from_secs(8)));

    for (faults, troubles) in [(usual, 0), (slow, 1), (usual, 0)] {
        stage.hurt(faults, Duration::from_secs(30)).await;

        for _ in 0..12 {
            stage.pass(Duration::from_secs(5)).await;
            assert_eq!(stage.troubles().len(), troubles);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_list_that_keeps_failing_is_reported_without_gaps_while_single_requests_work() {
    let refused: Faults =
        |_, path| is_list_of_all(path).then(|| Fault::Refusal(Reply::failure(503)));
    let silent: Faults = |_, path| is_list_of_all(path).then_some(Fault::Silence);

    for faults in [refused, silent] {
        let stage = Stage::new(&rows(300, "shop", "Resource"), 5).await;
        stage.hurt(faults, Duration::from_secs(30)).await;

        for _ in 0..12 {
            stage.pass(Duration::from_secs(5)).await;
            assert_eq!(stage.troubles().len(), 1);
        }

        // Only the next list shows that lists work again, and it waits for eight periods after the second failure.
        stage.hurt(|_, _| None, Duration::from_secs(135)).await;
        assert_eq!(stage.troubles(), [] as [&str; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn the_problem_of_a_namespace_ends_when_lists_serve_it_again() {
    let rows = ["bank", "mail", "shop"].map(|namespace| rows(10, namespace, "Resource"));
    let stage = Stage::new(&rows.concat(), 5).await;
    let refusals: Faults = |_, path| {
        let fails = is_list_of_all(path) || path.ends_with("/namespaces/shop/pods");
        fails.then(|| Fault::Refusal(Reply::failure(503)))
    };

    stage.hurt(refusals, Duration::from_secs(55)).await;
    let troubles = stage.troubles().concat();
    assert!(troubles.contains("namespace=\"shop\""), "{troubles}");

    stage.hurt(|_, _| None, Duration::from_mins(3)).await;
    assert_eq!(stage.troubles(), [] as [&str; 0]);
}

#[tokio::test(start_paused = true)]
async fn with_a_single_seat_a_silent_api_still_leaves_it_to_others() {
    let rows = [rows(20, "shop", "External"), rows(5, "shop", "Resource")].concat();
    let stage = Stage::new(&rows, 1).await;
    let never: Faults = |_, path| external(path).then_some(Fault::Silence);
    let syncs = stage.hurt(never, Duration::from_mins(2)).await;
    let free = syncs
        .iter()
        .filter(|(name, _)| name.starts_with("resource"));
    for (name, reports) in free {
        assert!(reports.len() >= 5, "{name}: {} syncs", reports.len());
    }
    assert_eq!(stage.server.traffic().most_in_flight(), 1);
}

#[tokio::test(start_paused = true)]
async fn stopping_waits_for_no_slow_backend() {
    let stage = Stage::new(&rows(50, "shop", "External"), 5).await;
    let slow: Faults = |_, path| external(path).then_some(Fault::Delay(Duration::from_secs(9)));
    stage.hurt(slow, Duration::from_mins(1)).await;
    let started_ms = stage.clock.now_ms();
    stage.controller.stop().await;
    assert!(stage.clock.now_ms() - started_ms <= 9_000);
}
