//! A shadow and the upstream autoscaler, and the shadow's report about their decisions. `cargo xtask
//! conform aggregator` starts the servers and runs this; without them, `flyball controller`
//! replaces the upstream autoscaler.

mod pods;

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{self, Process, flyball};
use serde_json::{Value, json};

use crate::cluster::aggregator::{available, serve};
use crate::genuine;
use crate::kubectl::Cluster;
use crate::tools::controller::admin_address;
use pods::Pods;

/// Number of HPAs, each with its own target: every type of metric twice with `behavior`, and twice without. Three controllers sync each
/// one every second. With many more they fall behind, and then read different values.
const AUTOSCALERS: usize = 20;
/// Number of decisions to compare.
const DECISIONS: u64 = 1000;
/// The time limit for the next sign of progress.
const SOON: Duration = Duration::from_mins(4);
const NAMESPACE: &str = "shadowed";
/// Causes that the shadow must not report: both controllers have the same settings and rules.
const WRONG_CAUSES: [&str; 3] = ["unexplained", "tolerance", "downscale-stabilization"];

/// The release and the flags of the upstream autoscaler in these runs.
const FLAGS: [&str; 6] = [
    "--profile=cluster",
    "--horizontal-pod-autoscaler-sync-period=1s",
    "--horizontal-pod-autoscaler-downscale-stabilization=2s",
    "--horizontal-pod-autoscaler-initial-readiness-delay=0s",
    "--horizontal-pod-autoscaler-cpu-initialization-period=0s",
    "--kube-api-qps=-1",
];

/// The number of decisions to compare; a longer run can be requested by hand.
fn decisions() -> u64 {
    let asked = std::env::var_os("FLYBALL_SHADOW_DECISIONS");
    let asked = asked.and_then(|number| number.to_str()?.parse().ok());
    asked.unwrap_or(DECISIONS)
}

#[test]
fn a_shadow_agrees_with_the_genuine_autoscaler_and_finds_a_wrong_tolerance() {
    let cluster = Cluster::referee_or_plane();
    cluster.ok("apply -f measured.yaml");
    cluster.ok(&format!("create namespace {NAMESPACE}"));
    let is_genuine = genuine::state_file().is_some();
    let _servers = is_genuine.then(|| {
        let metrics = serve(&cluster);
        available(&cluster);
        (metrics, Pods::bring_up(&cluster, NAMESPACE))
    });
    let _other = (!is_genuine).then(|| controller(&cluster, "other", &[]));
    let file = cluster.path("many.yaml");
    std::fs::write(&file, objects()).unwrap();
    cluster.ok(&format!("create -n {NAMESPACE} -f {}", file.display()));

    let shadow = controller(&cluster, "shadow", &["--mode=shadow"]);
    let wrong = ["--mode=shadow", "--horizontal-pod-autoscaler-tolerance=0.6"];
    let tolerant = controller(&cluster, "tolerant", &wrong);
    let report = until_compared(&shadow, decisions());
    let text = report_text(&shadow);
    let all = report["decisions"].as_u64().unwrap();
    let agreed = report["agreed"].as_u64().unwrap();
    assert!(agreed * 100 >= all * 95, "{text}");
    let compared = report["autoscalers"].as_array().unwrap().iter();
    let compared = compared.filter(|one| one["decisions"].as_u64() > Some(0));
    assert_eq!(compared.clone().count(), AUTOSCALERS, "{text}");
    // A machine that stands still for some seconds can make single decisions look different.
    let wrong: u64 = compared
        .flat_map(|one| one["differences"].as_array().unwrap())
        .filter(|one| WRONG_CAUSES.contains(&one["cause"].as_str().unwrap()))
        .map(|one| one["count"].as_u64().unwrap())
        .sum();
    assert!(wrong * 100 <= all, "{text}");
    println!("{text}");

    let flag = "--horizontal-pod-autoscaler-tolerance is 0.6 here";
    let text = until(SOON, || {
        let text = report_text(&tolerant);
        if text.contains(flag) {
            Ok(text)
        } else {
            Err(text)
        }
    });
    println!("{text}");
    cluster.ok(&format!("delete namespace {NAMESPACE} --wait=false"));
}

/// Returns the report once it has so many decisions. That may take any time, as long as their number grows.
fn until_compared(shadow: &Process, decisions: u64) -> Value {
    let mut latest = Value::Null;
    while latest["decisions"].as_u64() < Some(decisions) {
        // In steps, so that the reports leave the processors to the controllers.
        let next = latest["decisions"].as_u64().unwrap_or(0) + AUTOSCALERS as u64;
        latest = until(SOON, || {
            let text = report(shadow, "json")?;
            let parsed: Value = serde_json::from_str(&text).unwrap();
            let has_grown = parsed["decisions"].as_u64() >= Some(next);
            has_grown.then_some(parsed).ok_or(text)
        });
    }
    latest
}

/// Starts `flyball controller` with these flags and those of the upstream one.
fn controller(cluster: &Cluster, name: &str, flags: &[&str]) -> Process {
    let mut command = flyball();
    command
        .args([
            "controller",
            "--admin-address=127.0.0.1:0",
            "--leader-elect=false",
        ])
        .args(FLAGS)
        .args(flags)
        .arg("--kubeconfig")
        .arg(cluster.data().join("kubeconfig"));
    Process::start(&mut command, &cluster.path(name))
}

/// The output of `flyball shadow report`.
fn report(shadow: &Process, form: &str) -> Result<String, String> {
    let address = admin_address(shadow)?;
    let mut command = flyball();
    command.args(["shadow", "report", "-o", form, "--address", &address]);
    match process::run(&mut command) {
        (Some(0), report, _) => Ok(report),
        (_, _, error) => Err(error),
    }
}

fn report_text(shadow: &Process) -> String {
    report(shadow, "text").unwrap()
}

/// The targets with their loads, and the HPAs. JSON is YAML, too.
fn objects() -> String {
    let objects = (0..AUTOSCALERS).flat_map(|index| [target(index), autoscaler(index)]);
    let texts: Vec<String> = objects.map(|object| object.to_string()).collect();
    texts.join("\n---\n")
}

fn target(index: usize) -> Value {
    let name = format!("web-{index}");
    let labels = json!({"app": name});
    let requests = json!({"cpu": "100m", "memory": "100Mi"});
    let containers =
        json!([{"name": "app", "image": "example/app:1", "resources": {"requests": requests}}]);
    // It changes every 20 seconds, but not at the same time for all.
    let curve = |one_pod: f64| {
        let start = index % 20;
        let points = [(0, 1.0), (start, 2.6), (start + 20, 0.7), (start + 40, 1.9)];
        let points =
            points.map(|(at, pods)| json!([at, format!("{}m", (pods * one_pod * 1000.0) as u64)]));
        json!({"points": points, "shape": "step", "repeatSeconds": 60})
    };
    let load = json!({
        "cpu": curve(0.05),
        "pods": {"hits": curve(10.0)},
        "external": {format!("queue-{index}"): curve(5.0)},
        "objects": {format!("Service/{name}"): {"rate": curve(100.0)}},
    });
    let kind = if index.is_multiple_of(3) {
        "ReplicaSet"
    } else {
        "Deployment"
    };
    json!({
        "apiVersion": "apps/v1",
        "kind": kind,
        "metadata": {"name": name, "annotations": {"flyball.dev/load": load.to_string()}},
        "spec": {
            "replicas": 1,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
        },
    })
}

/// An HPA with one of the kinds of metrics, every second one with spec.behavior.
fn autoscaler(index: usize) -> Value {
    let name = format!("web-{index}");
    let half = json!({"type": "Utilization", "averageUtilization": 50});
    let container = json!({"name": "cpu", "container": "app", "target": half});
    let hits = json!({"metric": {"name": "hits"}, "target": {"type": "AverageValue", "averageValue": "10"}});
    let service = json!({"apiVersion": "v1", "kind": "Service", "name": name});
    let rate = json!({"metric": {"name": "rate"}, "describedObject": service,
        "target": {"type": "AverageValue", "averageValue": "100"}});
    let queue = json!({"metric": {"name": format!("queue-{index}")},
        "target": {"type": "AverageValue", "averageValue": "5"}});
    let metric = match index % 5 {
        0 => json!({"type": "Resource", "resource": {"name": "cpu", "target": half}}),
        1 => json!({"type": "ContainerResource", "containerResource": container}),
        2 => json!({"type": "Pods", "pods": hits}),
        3 => json!({"type": "Object", "object": rate}),
        _ => json!({"type": "External", "external": queue}),
    };
    let one_pod = json!([{"type": "Pods", "value": 1, "periodSeconds": 5}]);
    let behavior = json!({
        "scaleUp": {"policies": one_pod},
        "scaleDown": {"stabilizationWindowSeconds": 5, "policies": one_pod},
    });
    let kind = if index.is_multiple_of(3) {
        "ReplicaSet"
    } else {
        "Deployment"
    };
    json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": kind, "name": name},
            "minReplicas": 1,
            "maxReplicas": 4,
            "metrics": [metric],
            "behavior": if index.is_multiple_of(2) { behavior } else { Value::Null },
        },
    })
}
