//! MetricSources through `flyball controller`, on the real API server. Servers on loopback addresses stand in for the pods. No
//! workload controller runs, so a workload that is scaled keeps its pods.

mod endpoints;
mod prometheus;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once};
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::markdown::blocks;
use flyball_e2e::process::{Process, workspace};
use flyball_series::source::{API_VERSION, DEFINITION, KIND, MetricSource};
use serde_json::{Value, json};

use crate::genuine;
use crate::kubectl::Cluster;
use endpoints::{Endpoints, ok};

const SOON: Duration = Duration::from_mins(1);
/// The pods have loopback addresses.
const LOOPBACK: &str = "--pod-metrics-host-network";

/// A namespace of its own.
struct Scene {
    cluster: Cluster,
}

impl Scene {
    fn new() -> Self {
        static DEFINED: Once = Once::new();
        let state = genuine::state_file()
            .expect("needs the real servers: run `cargo xtask conform scraping`");
        let cluster = Cluster::referee_without_pods(&state);
        DEFINED.call_once(|| {
            std::fs::write(cluster.path("definition"), DEFINITION).unwrap();
            cluster.ok(&format!(
                "apply -f {}",
                cluster.path("definition").display()
            ));
            until(SOON, || {
                match cluster.run("get --raw /apis/metrics.flyball.dev/v1/metricsources") {
                    (Some(0), _, _) => Ok(()),
                    (_, _, error) => Err(error),
                }
            });
        });
        Self { cluster }
    }

    fn namespace(&self) -> &str {
        self.cluster.genuine_namespace().unwrap()
    }

    fn controller(&self, flags: &[&str]) -> Process {
        let own = [
            "--pod-metrics",
            "--leader-elect=false",
            "--namespaces",
            self.namespace(),
        ];
        self.cluster
            .controller("controller", &[&own, flags].concat())
    }

    fn file(&self, objects: &[Value]) -> String {
        let file = self.cluster.path("objects");
        let list = json!({"apiVersion": "v1", "kind": "List", "items": objects});
        std::fs::write(&file, list.to_string()).unwrap();
        file.display().to_string()
    }

    fn create(&self, objects: &[Value]) {
        self.cluster.ok(&format!(
            "create --validate=false -f {}",
            self.file(objects)
        ));
    }

    /// A Deployment with one ready pod for each address. Their port is named `metrics`.
    fn workload(&self, name: &str, endpoints: &Endpoints, host_network: bool) {
        let labels = json!({"app": name});
        let ports = json!([{"name": "metrics", "containerPort": endpoints.port}]);
        let spec = json!({"hostNetwork": host_network, "containers": [{"name": "app", "image": "app", "ports": ports}]});
        let pods = endpoints.ips.iter().enumerate().map(|(number, ip)| {
            let status = json!({
                "phase": "Running",
                "podIP": ip,
                "podIPs": [{"ip": ip}],
                "conditions": [{"type": "Ready", "status": "True"}],
            });
            json!({
                "apiVersion": "v1",
                "kind": "Pod",
                "metadata": {"name": format!("{name}-{number}"), "labels": labels},
                "spec": spec,
                "status": status,
            })
        });
        let pods: Vec<_> = pods.collect();
        let template = json!({"metadata": {"labels": labels}, "spec": spec});
        let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
            "spec": {"replicas": pods.len(), "selector": {"matchLabels": labels}, "template": template}});
        self.create(&[&pods[..], &[deployment]].concat());
        self.cluster.ok(&format!(
            "apply --validate=false --server-side --force-conflicts --subresource=status -f {}",
            self.file(&pods)
        ));
    }

    /// Waits until the parts of an object at these JSON pointers are as expected.
    #[track_caller]
    fn until(&self, object: &str, expected: &[(&str, Value)]) -> Value {
        until(SOON, || {
            let found = self.cluster.object(object);
            let fits = expected
                .iter()
                .all(|(at, value)| found.pointer(at) == Some(value));
            if fits {
                Ok(found)
            } else {
                Err(format!("{:#}", found["status"]))
            }
        })
    }

    #[track_caller]
    fn until_size(&self, name: &str, size: u32) {
        self.until(
            &format!("hpa {name}"),
            &[
                ("/status/desiredReplicas", json!(size)),
                ("/status/currentReplicas", json!(size)),
            ],
        );
    }
}

fn source(name: &str, spec: &Value) -> Value {
    json!({"apiVersion": API_VERSION, "kind": KIND, "metadata": {"name": name}, "spec": spec})
}

/// A source for the pods of `app`, which has the gauge `load`.
fn scraped(name: &str, app: &str, (port, path): (&str, &str)) -> Value {
    let pods = json!({"selector": {"matchLabels": {"app": app}}, "port": port, "path": path});
    source(
        name,
        &json!({"pods": pods, "periodSeconds": 1, "metrics": [{"name": "load", "gauge": "load"}]}),
    )
}

fn autoscaler(name: &str, metrics: &[Value]) -> Value {
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": name});
    json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": name},
        "spec": {"scaleTargetRef": target, "maxReplicas": 20, "metrics": metrics}})
}

fn per_pod(metric: &str, target: &str) -> Value {
    json!({"type": "Pods", "pods": {"metric": {"name": metric}, "target": {"type": "AverageValue", "averageValue": target}}})
}

/// The source and the autoscaler of a workload that is to have a `load` of 10 in each pod.
fn on_load(name: &str) -> [Value; 2] {
    [
        scraped(name, name, ("metrics", "/metrics")),
        autoscaler(name, &[per_pod("load", "10")]),
    ]
}

#[test]
fn two_autoscalers_scale_on_one_source_with_one_connection_to_each_pod_and_no_credentials() {
    let scene = Scene::new();
    let pods = Endpoints::start(2, |_, _| Some(ok("load 15\n")));
    scene.workload("web", &pods, false);
    let workers = Endpoints::start(1, |_, _| None);
    scene.workload("worker", &workers, false);
    let described = json!({"apiVersion": API_VERSION, "kind": KIND, "name": "web"});
    let total = json!({"type": "Object", "object": {"describedObject": described, "metric": {"name": "load"}, "target": {"type": "AverageValue", "averageValue": "6"}}});
    scene.create(&[&on_load("web")[..], &[autoscaler("worker", &[total])]].concat());
    let _controller = scene.controller(&[LOOPBACK]);
    scene.until_size("web", 3);
    scene.until_size("worker", 5);
    scene
        .cluster
        .ok("wait --for=condition=Ready --timeout=60s metricsource/web");
    let table = scene.cluster.ok("get metricsources");
    let cells: Vec<_> = table.split_whitespace().take(10).collect();
    assert_eq!(
        cells.join(" "),
        "NAME READY PODS ANSWERED PROBLEM AGE web True 2 2"
    );
    until(SOON, || {
        (pods.requests().len() > 6)
            .then_some(())
            .ok_or_else(String::new)
    });
    assert_eq!((pods.connections(), workers.connections()), (2, 0));
    assert!(
        pods.requests()
            .iter()
            .all(|head| !head.to_lowercase().contains("authorization"))
    );
}

#[test]
fn a_workload_grows_although_half_of_its_pods_answer_late_and_silent_pods_are_never_zero() {
    let is_silent = Arc::new(AtomicBool::new(false));
    let silence = is_silent.clone();
    let pods = Endpoints::start(4, move |pod, _| {
        if pod >= 2 {
            std::thread::sleep(Duration::from_millis(2500));
        }
        (pod < 2 || !silence.load(Ordering::Relaxed))
            .then(|| ok(if pod < 2 { "load 15\n" } else { "load 25\n" }))
    });
    let scene = Scene::new();
    scene.workload("web", &pods, false);
    scene.create(&on_load("web"));
    let _controller = scene.controller(&[
        LOOPBACK,
        "--pod-metrics-timeout=5s",
        "--pod-metrics-keep=4s",
    ]);
    scene.until_size("web", 8);
    is_silent.store(true, Ordering::Relaxed);
    scene.until(
        "hpa web",
        &[(
            "/status/currentMetrics/0/pods/current/averageValue",
            json!("15"),
        )],
    );
    let problems =
        json!([{"reason": "Timeout", "pods": 2, "message": "web-2: no response within 5 s"}]);
    scene.until(
        "metricsource web",
        &[
            ("/status/problems", problems),
            ("/status/answered", json!(2)),
        ],
    );
}

/// The time limit is longer than the test, so nothing that waits for a hanging pod can pass.
#[test]
fn a_hundred_hanging_pods_delay_no_other_autoscaler() {
    let scene = Scene::new();
    let hanging = Endpoints::start(10, |_, _| None);
    for name in (0..10).map(|number| format!("hanging-{number}")) {
        scene.workload(&name, &hanging, false);
        scene.create(&on_load(&name));
    }
    let _controller = scene.controller(&[LOOPBACK, "--pod-metrics-timeout=1h"]);
    until(SOON, || {
        (hanging.requests().len() >= 100)
            .then_some(())
            .ok_or_else(String::new)
    });
    let pods = Endpoints::start(2, |_, _| Some(ok("load 20\n")));
    scene.workload("web", &pods, false);
    scene.create(&on_load("web"));
    scene.until_size("web", 4);
    assert_eq!(hanging.requests().len(), 100);
}

#[test]
fn the_status_says_why_a_pod_has_no_value() {
    let pods = Endpoints::start(1, |_, head| {
        Some(match head.split(' ').nth(1).unwrap() {
            "/moved" => {
                "HTTP/1.1 302 Found\r\nLocation: /elsewhere\r\nContent-Length: 0\r\n\r\n".to_owned()
            }
            "/large" => ok(&"other 1\n".repeat(10_000)),
            "/many" => ok(&(0..1001)
                .map(|id| format!("load{{id=\"{id}\"}} 1\n"))
                .collect::<Vec<_>>()
                .concat()),
            "/private" => ok("password = secret\n"),
            "/nan" => ok("load NaN\n"),
            "/cut" => {
                "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 8\r\n\r\nload 1".to_owned()
            }
            _ => ok("other 1\n"),
        })
    });
    let scene = Scene::new();
    scene.workload("web", &pods, false);
    let cases = [
        ("HTTPError", "web", ("metrics", "/moved")),
        ("TooLarge", "web", ("metrics", "/large")),
        ("TooManySeries", "web", ("metrics", "/many")),
        ("Malformed", "web", ("metrics", "/private")),
        ("NotANumber", "web", ("metrics", "/nan")),
        ("Unreachable", "web", ("metrics", "/cut")),
        ("NoSeries", "web", ("metrics", "/metrics")),
        ("NoPort", "web", ("http", "/metrics")),
        ("NoPods", "other", ("metrics", "/metrics")),
    ];
    scene.create(&cases.map(|(reason, app, place)| scraped(&reason.to_lowercase(), app, place)));
    scene.create(&[autoscaler("web", &[per_pod("load", "10")])]);
    let _controller = scene.controller(&[LOOPBACK, "--pod-metrics-max-bytes=50000"]);
    for (reason, ..) in cases {
        let expected = [
            ("/status/conditions/0/status", json!("False")),
            ("/status/conditions/0/reason", json!(reason)),
        ];
        let found = scene.until(
            &format!("metricsource {}", reason.to_lowercase()),
            &expected,
        );
        assert!(!found.to_string().contains("secret"));
    }
    let message = "the HPA was unable to compute the replica count: unable to get metric load: MetricSource httperror has no value for load: \
        web-0: the response has status 302; redirects are not followed, so set the final path";
    scene.until(
        "hpa web",
        &[("/status/conditions/1/message", json!(message))],
    );
    assert!(
        pods.requests()
            .iter()
            .all(|head| !head.contains("/elsewhere"))
    );
}

#[test]
fn pods_of_other_namespaces_and_of_the_host_network_are_not_scraped() {
    let scene = Scene::new();
    let other = Scene::new();
    let pods = Endpoints::start(1, |_, _| Some(ok("load 20\n")));
    scene.workload("host", &pods, true);
    scene.workload("loopback", &pods, false);
    other.workload("other", &pods, false);
    scene.create(
        &["host", "loopback", "other"].map(|app| scraped(app, app, ("metrics", "/metrics"))),
    );
    let _controller = scene.controller(&["--namespaces", other.namespace()]);
    for (name, expected) in [
        ("host", "the network of its node"),
        ("loopback", "not an address in a pod network"),
        ("other", "no running pod"),
    ] {
        let found = scene.until(
            &format!("metricsource {name}"),
            &[("/status/answered", json!(0))],
        );
        assert!(
            found["status"]["problems"].to_string().contains(expected),
            "{found:#}"
        );
    }
    assert_eq!(pods.connections(), 0);
}

#[test]
fn the_api_server_refuses_the_same_sources_as_flyball() {
    let cases = std::fs::read_to_string(workspace().join("crates/flyball-series/tests/specs.json"))
        .unwrap();
    let cases: Vec<(String, Value)> = serde_json::from_str(&cases).unwrap();
    let sources = cases
        .iter()
        .enumerate()
        .map(|(number, (_, spec))| source(&format!("case-{number}"), spec));
    let scene = Scene::new();
    let (_, accepted, errors) = scene.cluster.run(&format!(
        "create --validate=false -o name -f {}",
        scene.file(&sources.collect::<Vec<_>>())
    ));
    for (number, (field, spec)) in cases.iter().enumerate() {
        assert_eq!(
            accepted.contains(&format!("/case-{number}\n")),
            field.is_empty(),
            "{spec}\n{errors}"
        );
    }
}

#[test]
fn the_examples_of_the_reference_are_valid() {
    let page =
        std::fs::read_to_string(workspace().join("docs/reference/metric-source.md")).unwrap();
    let scene = Scene::new();
    let examples = blocks(&page, "yaml").collect::<Vec<_>>();
    let file = scene.cluster.path("examples.yaml");
    std::fs::write(&file, examples.join("---\n")).unwrap();
    scene.cluster.ok(&format!("create -f {}", file.display()));
    for name in ["web", "orders"] {
        let source = scene.cluster.object(&format!("metricsource {name}"));
        assert_eq!(
            serde_json::from_value::<MetricSource>(source)
                .unwrap()
                .validate(),
            []
        );
    }
}
