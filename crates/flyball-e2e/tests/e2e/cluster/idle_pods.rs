//! A benchmark: which pods the real ReplicaSet controller removes with `scale-down-order: least-loaded`. `cargo xtask conform
//! idle-pods` starts the servers and runs it; without them it cannot run. `FLYBALL_SCALE_DOWNS` sets the number of random
//! scale-downs. The tests of this option are in `conformance/suite/cases/options`.

mod jobs;
mod release;
mod rounds;

use serde_json::{Value, json};

use release::Release;
use rounds::Removed;

const MARKS: &str = "idlePodsFirst.enabled=true";
const TWIN: &str = "autoscaling.flyball.dev/v2";
/// `maxReplicas`, and the size with which a workload begins.
const MOST: usize = 8;
/// Jobs per pod.
const TARGET: u64 = 1000;

/// A workload whose pods have a node already, and go at once.
fn workload(kind: &str, name: &str) -> Value {
    let labels = json!({"app": name});
    let pod = json!({"nodeName": "flyball", "terminationGracePeriodSeconds": 0, "automountServiceAccountToken": false,
        "containers": [{"name": "app", "image": "example/app:1"}]});
    json!({"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name}, "spec": {"replicas": MOST,
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}})
}

/// A twin without a window for that workload.
fn autoscaler(kind: &str, name: &str) -> Value {
    let annotations = json!({"autoscaling.flyball.dev/scale-down-order": "least-loaded"});
    let target = json!({"type": "AverageValue", "averageValue": TARGET.to_string()});
    let at_once = json!([{"type": "Pods", "value": 100, "periodSeconds": 1}]);
    let rules = json!({"stabilizationWindowSeconds": 0, "tolerance": "0", "policies": at_once});
    json!({"apiVersion": TWIN, "kind": "HorizontalPodAutoscaler", "metadata": {"name": name, "annotations": annotations},
        "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": kind, "name": name}, "maxReplicas": MOST,
            "metrics": [{"type": "Pods", "pods": {"metric": {"name": "jobs"}, "target": target}}],
            "behavior": {"scaleUp": rules, "scaleDown": rules}}})
}

/// Runs random scale-downs, and prints the result. Returns it with the number of writes of pods.
#[expect(clippy::print_stdout, reason = "these are the figures for the manual")]
fn random(title: &str, values: &str, change: impl Fn(&mut Value)) -> (Removed, usize) {
    let count = std::env::var_os("FLYBALL_SCALE_DOWNS");
    let count: usize = count.map_or(20, |count| count.to_str().unwrap().parse().unwrap());
    let release = Release::install(values);
    let objects = (0..(count / 2).clamp(1, 16)).map(|number| {
        // Without a Deployment in between, the new size has the best chance to arrive before the marks.
        let kind = ["Deployment", "ReplicaSet"][number % 2];
        let name = format!("web-{number}");
        let mut autoscaler = autoscaler(kind, &name);
        change(&mut autoscaler);
        format!("{}\n{autoscaler}\n", workload(kind, &name))
    });
    release.cluster.apply(&objects.collect::<String>());
    let _controller = release.controller();
    let removed = rounds::run(&release.namespace, count, |so_far| {
        println!("{title}, so far: {so_far}");
    });
    let writes = release.writes_of_pods();
    println!("{title}: {removed}; {writes} writes of pods");
    (removed, writes)
}

#[test]
fn the_least_loaded_pods_go_with_one_write_for_each() {
    let (removed, writes) = random("with the option", MARKS, |_| {});
    // One in a hundred, and one in a short run: on a busy machine, a mark can reach the ReplicaSet controller too late.
    let others = removed.pods - removed.least_loaded;
    assert!(others <= (removed.pods / 100).max(1), "{removed}");
    // If another pod goes, the marked one is written again.
    assert!(
        writes <= removed.pods + others,
        "{writes} writes, {removed}"
    );
}

#[test]
fn without_the_option_pods_go_whatever_their_load() {
    let (removed, writes) = random("without the option", MARKS, |autoscaler| {
        autoscaler["metadata"]["annotations"] = json!({});
    });
    assert!(removed.least_loaded * 100 < removed.pods * 80, "{removed}");
    assert_eq!(writes, 0);
}

/// On a busy machine, such a window can end before the pods are marked.
#[test]
fn in_assist_mode_they_are_marked_within_a_short_window() {
    let values = format!("{MARKS},mode=assist");
    let (removed, _) = random("with --assist", &values, |autoscaler| {
        autoscaler["apiVersion"] = json!("autoscaling/v2");
        autoscaler["spec"]["behavior"]["scaleDown"]["stabilizationWindowSeconds"] = json!(20);
    });
    assert!(removed.least_loaded * 100 >= removed.pods * 90, "{removed}");
}
