//! The answer for a cluster whose workloads have no autoscaler: its totals, what owners keep, offers, and more load.

use std::fs;

use flyball_e2e::process::run;
use serde_json::{Value, json};

use super::fixed::{IDLE, Pods, add, deployment};
use super::server::{Prometheus, response};
use super::written::{DAY, END, HOUR, MIB, Record};
use super::{number, row};

const LIVE: &str = "--since 7d --kubeconfig kubeconfig";

/// A Prometheus for `web` and `api`, and the kubeconfig of a cluster with those, with the `pods` of others, and with this annotation on
/// their namespace.
fn cluster(pods: Vec<Value>, kept: Option<&'static str>) -> Prometheus {
    let mut record = Record::default();
    for name in ["web", "api"] {
        add(&mut record, name, &[IDLE]);
    }
    let prometheus = record.serve(&[], "");

    let api_server = prometheus.front(move |request| {
        let items = match request.path.split('?').next().unwrap() {
            "/api/v1/namespaces/shop" => {
                let annotations = kept.map(|kept| json!({"flyball.dev/keep": kept}));
                let namespace = json!({"metadata": {"name": "shop", "annotations": annotations}});
                return response("200 OK", &namespace.to_string());
            }
            "/apis/apps/v1/namespaces/shop/deployments" => {
                json!(["web", "api"].map(|name| deployment(name, "1", "4Gi")))
            }
            "/api/v1/namespaces/shop/pods" if request.path.contains("pod-template-hash") => {
                json!(pods)
            }
            path if path.contains("/namespaces/shop/") => json!([]),
            _ => return request.pass_on("/nothing"),
        };
        response("200 OK", &json!({"items": items}).to_string())
    });
    let kubeconfig = json!({
        "current-context": "test",
        "contexts": [{"name": "test", "context": {"cluster": "test", "namespace": "shop"}}],
        "clusters": [{"name": "test", "cluster": {"server": api_server}}],
    });
    fs::write(prometheus.path("kubeconfig"), kubeconfig.to_string()).unwrap();
    prometheus
}

/// As large as a pod of `web`.
fn pod_of(kind: &str) -> Value {
    let owner = json!({"kind": kind, "name": "other", "controller": true});
    json!({
        "metadata": {"name": "other", "namespace": "shop", "ownerReferences": [owner]},
        "spec": deployment("other", "1", "4Gi")["spec"]["template"]["spec"],
    })
}

#[test]
fn the_pods_of_daemon_sets_and_jobs_are_named_and_count_in_the_total() {
    let alone = cluster(Vec::new(), None).report(LIVE);
    let kinds = ["DaemonSet", "DaemonSet", "DaemonSet", "Job"];
    let prometheus = cluster(kinds.map(pod_of).to_vec(), None);

    let saved = number(&prometheus.report(LIVE), "/total/saved_percent");
    let (_, out, _) = run(&mut prometheus.backtest(LIVE));

    // Four of eight equal pods are sized.
    let of_alone = number(&alone, "/total/saved_percent");
    assert!(of_alone > 50.0 && (2.0 * saved - of_alone).abs() < 0.2);
    assert!(
        out.contains("Not sized: DaemonSets (38% of the cost), Jobs (1"),
        "{out}"
    );
}

#[test]
fn an_annotation_on_the_namespace_keeps_a_value_of_each_workload() {
    for (kept, summary) in [
        ("requests.memory", "CPU request 1 -> 400m"),
        ("all", "keep the sizes"),
    ] {
        let report = cluster(Vec::new(), Some(kept)).report(LIVE);

        for name in ["web", "api"] {
            let found = row(&report, name)["summary"].as_str().unwrap();
            assert_eq!(found.replace("1000m", "1"), summary);
        }
    }
}

#[test]
fn one_workload_can_be_named_and_more_load_needs_more_replicas() {
    let prometheus = cluster(Vec::new(), None);

    for (factor, summary) in [
        (3, "its replicas are enough"),
        (12, "scale it by hand from 2 to 5 replicas"),
    ] {
        let report = prometheus.report(&format!("deploy/api {LIVE} --load x{factor}"));

        assert_eq!(report["workloads"].as_array().unwrap().len(), 1);
        assert_eq!(row(&report, "api")["summary"], summary);
    }
}

#[test]
fn the_offer_of_a_first_autoscaler_is_a_manifest_that_passes_the_check_of_a_proposal() {
    let Pods { time, .. } = IDLE;
    // Each of eight pods uses between 20m and 460m in the course of a day.
    let turn = std::f64::consts::TAU / DAY as f64;
    let used =
        |at: i64| 0.24 * (at - END + 9 * DAY) as f64 + 0.22 * (turn * at as f64).sin() / turn;

    let mut record = Record::default();
    record.add(
        "kube_deployment_spec_replicas deployment=web",
        &time,
        |_| 8.0,
    );
    for letter in "bcdfghjk".chars() {
        let own = format!("pod=web-7d9f8b6c54-x2x4{letter},container=app");
        let mut add = |series: &str, more: &str, value: &dyn Fn(i64) -> f64| {
            record.add(&format!("{series} {own},{more}"), &time, value);
        };
        add("container_cpu_usage_seconds_total", "", &used);
        add("container_memory_working_set_bytes", "", &|_| 100.0 * MIB);
        add("kube_pod_container_status_restarts_total", "", &|_| 0.0);
        add(
            "kube_pod_container_resource_requests",
            "resource=cpu",
            &|_| 1.0,
        );
        add(
            "kube_pod_container_resource_requests",
            "resource=memory",
            &|_| 256.0 * MIB,
        );
        add("kube_pod_created", "", &|_| (time.start - HOUR) as f64);
    }
    let mut web = deployment("web", "1", "256Mi");
    web["spec"]["replicas"] = 8.into();
    web["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] =
        json!({"httpGet": {"port": 80}});
    web["spec"]["template"]["spec"]["containers"][0]["ports"] = json!([{"containerPort": 80}]);
    let prometheus = record.serve(&[web], "");
    let today = "-A -f today.json --since 7d";

    let report = prometheus.report(&format!("{today} --patches patches"));

    let [without, with] = ["/total/saved_percent", "/total/saved_percent_with_offers"]
        .map(|pointer| number(&report, pointer));
    assert!(with > without + 15.0, "{report:#}");
    let (code, out, error) =
        run(&mut prometheus.backtest(&format!("{today} --with patches/offers")));
    assert!(
        code == Some(0) && out.contains("acceptable"),
        "{out}{error}"
    );
}
