//! `flyball metrics-server` behind the aggregator of the real kube-apiserver, with only the
//! permissions of `deploy/metrics-server/rbac.yaml`. The upstream autoscaler uses its metrics, and
//! so does the controller for twins. `cargo xtask conform aggregator` starts the servers and runs
//! this test; without them it cannot run.

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, flyball, workspace};
use serde_json::{Value, json};

use crate::genuine;
use crate::kubectl::Cluster;
use crate::tools::sync_period::{OFF, Place};

/// The time for a server to react to a change.
const SOON: Duration = Duration::from_mins(2);

/// Its APIs.
const SERVICES: [&str; 4] = [
    "v1beta1.metrics.k8s.io",
    "v1beta1.custom.metrics.k8s.io",
    "v1beta2.custom.metrics.k8s.io",
    "v1beta1.external.metrics.k8s.io",
];

#[test]
fn the_genuine_autoscaler_scales_on_metrics_of_the_metrics_server_through_the_aggregator() {
    let state = genuine::state_file()
        .unwrap_or_else(|| panic!("needs the real servers: run `cargo xtask conform aggregator`"));
    assert!(state.exists(), "{}", state.display());
    let cluster = Cluster::referee_or_plane();
    let namespace = cluster.genuine_namespace().unwrap_or_default().to_owned();
    cluster.ok("apply -f measured.yaml");
    let server = serve(&cluster);
    available(&cluster);

    figures(&cluster, &namespace);
    stranger(&cluster);
    for (load, autoscaler) in [
        (json!({"cpu": "600m"}), "by-cpu"),
        (json!({"pods": {"hits": 30}}), "by-hits"),
        (json!({"external": {"queue": 3}}), "by-queue"),
    ] {
        scaled(&cluster, &load, autoscaler);
    }
    // This server does not know the field, and has its own autoscaler.
    cluster.define_twin();
    cluster.syncs_by_periods(Place::Twin, "twin", OFF);

    drop(server);
    until(SOON, || {
        match cluster.run("get --raw /apis/metrics.k8s.io/v1beta1/nodes") {
            (Some(0), out, _) => Err(out),
            (_, _, error)
                if error.contains("ServiceUnavailable")
                    || error.contains("unable to handle the request") =>
            {
                Ok(())
            }
            (_, _, error) => Err(error),
        }
    });
}

/// Starts the metrics server as a service account of the cluster and registers it.
pub(crate) fn serve(cluster: &Cluster) -> Process {
    let rbac = workspace().join("deploy/metrics-server/rbac.yaml");
    cluster.ok(&format!("apply -f {}", rbac.display()));
    let token = cluster.ok("create token flyball-metrics-server -n kube-system");
    let config = cluster.path("account.kubeconfig");
    let admin = std::fs::read_to_string(cluster.data().join("kubeconfig")).unwrap();
    let mut own: Value = serde_json::from_str(&admin).unwrap();
    own["users"][0]["user"] = json!({"token": token.trim()});
    std::fs::write(&config, own.to_string()).unwrap();
    let mut command = flyball();
    command
        .args(["metrics-server", "--listen", "127.0.0.1:0", "--kubeconfig"])
        .arg(&config)
        .arg("--data-dir")
        .arg(cluster.path("metrics"));
    let server = Process::start(&mut command, &cluster.path("stderr"));
    let registration = server.line();
    cluster.ok(&format!("apply -f {registration}"));
    server
}

pub(crate) fn available(cluster: &Cluster) {
    for service in SERVICES {
        cluster.ok(&format!(
            "wait --for=condition=Available --timeout=60s apiservice/{service}"
        ));
    }
}

/// Sets the load of the workload as a user does.
fn load(cluster: &Cluster, load: &Value) {
    cluster.ok(&format!(
        "annotate deploy web --overwrite 'flyball.dev/load={load}'"
    ));
}

/// Reads each API through the aggregator, as users do.
fn figures(cluster: &Cluster, namespace: &str) {
    load(
        cluster,
        &json!({"cpu": "120m", "pods": {"hits": 7}, "external": {"queue": 5}}),
    );
    until(SOON, || {
        let (_, out, error) = cluster.run("top pods --no-headers");
        let shown = out.lines().filter(|line| line.contains("120m")).count();
        if shown == 1 {
            Ok(())
        } else {
            Err(out + &error)
        }
    });
    let nodes = cluster.ok("top nodes --no-headers");
    assert!(nodes.starts_with("flyball "), "{nodes}");
    let raw = |path: &str| -> Value {
        let path = path.replace("NS", namespace);
        serde_json::from_str(&cluster.ok(&format!("get --raw {path}"))).unwrap()
    };
    let custom = raw("/apis/custom.metrics.k8s.io/v1beta2/namespaces/NS/pods/*/hits");
    assert_eq!(custom["items"][0]["value"], "7", "{custom}");
    let external = raw("/apis/external.metrics.k8s.io/v1beta1/namespaces/NS/queue");
    assert_eq!(external["items"][0]["value"], "5", "{external}");
}

/// Requests that bypass the aggregator are refused, whatever user they claim to be.
fn stranger(cluster: &Cluster) {
    let apis = cluster.ok("get apiservice v1beta1.metrics.k8s.io -o json");
    let apis: Value = serde_json::from_str(&apis).unwrap();
    let port = &apis["spec"]["service"]["port"];
    let (code, out, error) = cluster.run(&format!(
        "get --raw /apis/metrics.k8s.io/v1beta1/nodes --server=https://localhost:{port} \
         --insecure-skip-tls-verify --token=x --as=admin"
    ));
    assert_ne!(code, Some(0), "{out}");
    assert!(
        error.contains("Unauthorized") || error.contains("logged in"),
        "{error}"
    );
}

/// With this load, only this autoscaler scales the workload to three pods, and without the load to
/// one.
fn scaled(cluster: &Cluster, load_now: &Value, autoscaler: &str) {
    cluster.ok(&format!("apply -f {autoscaler}.yaml"));
    load(cluster, load_now);
    replicas(cluster, "3");
    load(
        cluster,
        &json!({"cpu": "1m", "pods": {"hits": 0}, "external": {"queue": 0}}),
    );
    replicas(cluster, "1");
    cluster.ok(&format!("delete hpa {autoscaler}"));
}

#[track_caller]
fn replicas(cluster: &Cluster, expected: &str) {
    until(SOON, || {
        let (_, now, _) = cluster.run("get deploy web -o jsonpath={.status.readyReplicas}");
        if now == expected {
            return Ok(());
        }
        let (_, printed, _) = cluster.run("describe hpa");
        Err(format!("{now} replicas\n{printed}"))
    });
}
