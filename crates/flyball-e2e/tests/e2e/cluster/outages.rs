//! The controller while the real etcd and API server fail, restart or are slow.
//! `cargo xtask conform outages` starts the servers and runs this; without them it cannot run.

use std::collections::BTreeSet;
use std::sync::{PoisonError, RwLock};
use std::time::{Duration, Instant};

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, flyball};
use serde_json::Value;

use crate::credentials::{Credentials, Identity, kubeconfig};
use crate::faulty_proxy::{Asked, Fate, Proxy};
use crate::genuine;
use crate::kubectl::Cluster;
use crate::servers::Killed;

/// A dead connection is noticed within 45 seconds; the rest is for a busy machine.
const SOON: Duration = Duration::from_mins(2);

/// The duration of a temporary fault.
const FAULT: Duration = Duration::from_secs(5);

/// **Bound:** requests per second on average. Without a fault there are two; a failing sync also
/// writes its status and an event.
const RATE_MAX: f64 = 6.0;
/// **Bound:** additional requests for everything that starts again after a fault: lists, watches, discovery.
const BURST_MAX: f64 = 20.0;

/// Number of lines of the controller's log that a failing test prints.
const LOG_LINES: usize = 20;

/// Tests that restart servers lock it exclusively, all others share it.
static SERVERS: RwLock<()> = RwLock::new(());

/// A controller behind a proxy, with an autoscaler that always recommends more than `maxReplicas`.
struct Scene {
    cluster: Cluster,
    credentials: Credentials,
    proxy: Proxy,
    controller: Process,
}

impl Scene {
    /// The controller has scaled once when this returns.
    fn start() -> Self {
        let state = genuine::state_file()
            .expect("needs the real servers: run `cargo xtask conform outages`");
        let cluster = Cluster::referee_without_pods(&state);
        let namespace = cluster.genuine_namespace().unwrap().to_owned();
        let credentials = Credentials::new("first");
        let folder = cluster.data();
        credentials.write(&folder);
        let proxy = Proxy::start(&genuine::read(&state), &namespace, credentials.clone());
        let config = folder.join("proxied.kubeconfig");
        let url = format!("https://{}", proxy.address);
        std::fs::write(&config, kubeconfig(&url, &folder).to_string()).unwrap();
        cluster.ok("create deploy web --image=example/web:1");
        cluster.ok("apply -f by-queue.yaml");
        allow(&cluster, 2);
        let mut command = flyball();
        command
            .args(["controller", "--admin-address=127.0.0.1:0", "-v=2"])
            .arg("--horizontal-pod-autoscaler-sync-period=1s")
            .arg("--leader-elect=false")
            .arg("--kubeconfig")
            .arg(config);
        let scene = Self {
            controller: Process::start(&mut command, &cluster.path("controller")),
            cluster,
            credentials,
            proxy,
        };
        scene.until_size(2);
        scene
    }

    /// Sets `maxReplicas` and waits until the workload has that many pods, which shows that watches, metrics and writes work.
    #[track_caller]
    fn scales_to(&self, size: usize) {
        allow(&self.cluster, size);
        self.until_size(size);
    }

    #[track_caller]
    fn until_size(&self, size: usize) {
        let sizes = "{.items[0].status.desiredReplicas} {.items[1].spec.replicas}";
        let get = format!("get hpa/by-queue deploy/web -o 'jsonpath={sizes}'");
        until(SOON, || {
            let (_, found, error) = self.cluster.run(&get);
            let is_done = found == format!("{size} {size}");
            let log = || format!("{found}, not {size} {error}\n{}", self.log());
            is_done.then_some(()).ok_or_else(log)
        });
    }

    /// The end of the controller's log.
    fn log(&self) -> String {
        let log = self.controller.stderr();
        let lines: Vec<_> = log.lines().rev().take(LOG_LINES).collect();
        lines.into_iter().rev().collect::<Vec<_>>().join("\n")
    }

    /// Lets requests fail for a while.
    #[track_caller]
    fn fails_for_a_while(&self, fault: impl FnMut(&Asked) -> Fate + Send + 'static) {
        self.asks_little(|| {
            self.proxy.fail(fault);
            std::thread::sleep(FAULT);
            self.proxy.heal();
        });
    }

    /// Runs `work`, and fails the test if the controller sends too many requests in that time.
    #[track_caller]
    #[expect(clippy::disallowed_methods, reason = "the bound is for real time")]
    fn asks_little(&self, work: impl FnOnce()) {
        let before = self.proxy.asked().len();
        let start = Instant::now();
        work();
        let most = BURST_MAX + RATE_MAX * start.elapsed().as_secs_f64();
        let asked = self.proxy.asked().split_off(before);
        let targets: Vec<_> = asked.iter().map(|one| &one.target).collect();
        assert!(!asked.is_empty(), "{}", self.log());
        assert!(
            (asked.len() as f64) < most,
            "{} requests, {most} at most: {targets:#?}",
            asked.len()
        );
    }

    /// Checks that the autoscaler never had a condition that reports a failure.
    #[track_caller]
    fn has_no_failed_condition(&self) {
        let asked = self.proxy.asked();
        let written = asked.iter().filter(|one| one.target.contains("/status"));
        let conditions = written.flat_map(|one| {
            one.body["status"]["conditions"]
                .as_array()
                .into_iter()
                .flatten()
        });
        let failed: BTreeSet<String> = conditions
            .filter(|one| one["type"] == "AbleToScale" || one["type"] == "ScalingActive")
            .filter(|one| one["status"] != "True")
            .map(Value::to_string)
            .collect();
        assert!(failed.is_empty(), "{failed:#?}\n{}", self.log());
    }

    /// Changes the files with the credentials; after that the server accepts only the new ones.
    fn rotate(&self, credentials: &Credentials) {
        credentials.write(&self.cluster.data());
        self.proxy.accept_only(credentials.clone());
    }
}

/// Sets `maxReplicas` of the autoscaler.
fn allow(cluster: &Cluster, size: usize) {
    let patch = format!("{{\"spec\":{{\"maxReplicas\":{size}}}}}");
    cluster.ok(&format!("patch hpa by-queue -p '{patch}'"));
}

#[test]
fn refusals_with_a_retry_after_header_fail_no_sync() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    scene.fails_for_a_while(|_| Fate::Refused(429, Some(1)));
    scene.scales_to(3);
    scene.has_no_failed_condition();
}

#[test]
fn the_controller_recovers_when_the_server_stops_refusing_and_failing() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    for (code, size) in [(429, 3), (500, 4), (503, 5)] {
        scene.fails_for_a_while(move |_| Fate::Refused(code, None));
        scene.scales_to(size);
    }
}

#[test]
fn a_slow_server_delays_syncs_and_gets_no_more_requests() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    scene.proxy.fail(|_| Fate::Delayed(Duration::from_secs(2)));
    scene.asks_little(|| scene.scales_to(3));
    scene.has_no_failed_condition();
}

#[test]
fn a_read_that_is_cut_short_is_sent_again() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    let mut cut = BTreeSet::new();
    scene.fails_for_a_while(move |asked| {
        let is_read = asked.method == "GET" && !asked.is_watch();
        // Of equal requests, every second one succeeds.
        if is_read && !cut.remove(&asked.target) {
            cut.insert(asked.target.clone());
            return Fate::Cut(20);
        }
        Fate::Served
    });
    scene.scales_to(3);
    scene.has_no_failed_condition();
}

#[test]
fn watches_that_are_cut_within_an_event_continue_without_a_gap() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    let mut cut = BTreeSet::new();
    scene.proxy.fail(move |asked| {
        let (resource, _) = asked.target.split_once('?').unwrap_or_default();
        if asked.is_watch() && cut.insert(resource.to_owned()) {
            return Fate::Cut(100);
        }
        Fate::Served
    });
    scene.proxy.close();
    scene.asks_little(|| scene.scales_to(3));
    scene.has_no_failed_condition();
}

#[test]
fn a_watch_from_a_version_that_has_expired_begins_with_a_new_list() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    scene.proxy.close();
    scene.fails_for_a_while(|asked| {
        if asked.is_watch() {
            Fate::Refused(410, None)
        } else {
            Fate::Served
        }
    });
    scene.scales_to(3);
    scene.has_no_failed_condition();
}

#[test]
fn connections_that_are_dead_are_replaced() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    scene.proxy.freeze();
    scene.asks_little(|| scene.scales_to(3));
    scene.has_no_failed_condition();
}

#[test]
fn new_credentials_are_used_when_the_old_ones_are_refused() {
    let _servers = SERVERS.read().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    let mut credentials = scene.credentials.clone();
    credentials.token = "second".to_owned();
    scene.rotate(&credentials);
    scene.asks_little(|| scene.scales_to(3));
    credentials.client = Identity::new();
    scene.rotate(&credentials);
    scene.asks_little(|| scene.scales_to(4));
    credentials.server = Identity::new();
    scene.rotate(&credentials);
    scene.asks_little(|| scene.scales_to(5));
}

#[test]
fn the_controller_survives_a_restart_of_the_api_server() {
    let _servers = SERVERS.write().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    let state = genuine::state_file().unwrap();
    scene.asks_little(|| {
        Killed::server("kube-apiserver", &state).start();
        until(SOON, || match scene.cluster.run("get --raw /readyz") {
            (Some(0), _, _) => Ok(()),
            (_, _, error) => Err(error),
        });
    });
    scene.scales_to(3);
}

#[test]
fn the_controller_survives_an_outage_of_etcd() {
    let _servers = SERVERS.write().unwrap_or_else(PoisonError::into_inner);
    let scene = Scene::start();
    let state = genuine::state_file().unwrap();
    scene.asks_little(|| {
        let etcd = Killed::server("etcd", &state);
        std::thread::sleep(FAULT);
        etcd.start();
    });
    scene.scales_to(3);
}
