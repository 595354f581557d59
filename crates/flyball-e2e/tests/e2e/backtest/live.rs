//! A short live run in which a real Prometheus scrapes the real kube-state-metrics. It fixes the names and labels that the
//! generated history may use. `cargo xtask conform neighbours` runs it.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::http::get;
use flyball_e2e::process::{Process, run, workspace};
use serde_json::{Value, json};

use super::row;
use super::server::{Prometheus, SOON};
use crate::kubectl::Cluster;
use crate::tools::monitoring::tool;
use crate::tools::sync_period::ON;

/// Parts of the names of the series that a backtest reads.
const READ: [&str; 10] = [
    "_replicas_ready{",
    "_replicas_available{",
    "_target_metric{",
    "autoscaler_spec_m",
    "_desired_replicas{",
    "_current_replicas{",
    "kube_pod_created{",
    "kube_pod_status_ready{",
    "kube_pod_status_ready_time{",
    "container_resource_",
];

#[test]
fn kube_state_metrics_has_the_series_that_a_backtest_reads() {
    let cluster = Cluster::plane();
    cluster.ok("apply -f backtest.yaml");
    let _controller = cluster.controller_of("native", "1s", ON);
    cluster.ok("wait --for=jsonpath={.status.readyReplicas}=4 --timeout=60s deploy/web");
    // The embedded API server reports no init containers, but kube-state-metrics only lists those with a status.
    let proxy =
        json!({"name": "proxy", "image": "", "imageID": "", "ready": true, "restartCount": 0});
    let status = json!({"status": {"initContainerStatuses": [proxy]}});
    for pod in cluster.ok("get pods -l app=web -o name").lines() {
        cluster.ok(&format!(
            "patch {pod} --subresource=status --type=merge -p {status}"
        ));
    }
    let mut command = tool("kube-state-metrics");
    command
        .args(["--host=127.0.0.1", "--port=0"])
        .args(["--telemetry-host=127.0.0.1", "--telemetry-port=0"])
        .arg("--resources=horizontalpodautoscalers,deployments,statefulsets,pods")
        .arg("--kubeconfig")
        .arg(cluster.data().join("kubeconfig"));
    let metrics = Process::start(&mut command, &cluster.path("metrics"));
    let address = until(SOON, || {
        let talk = metrics.stderr();
        let lines = talk
            .lines()
            .filter(|line| line.contains("\"Listening on\""));
        let mut addresses = lines.filter_map(|line| line.split('"').nth_back(1));
        let found = addresses.find(|it| get(it, "/metrics").contains("kube_pod_created{"));
        found.map(str::to_owned).ok_or(talk)
    });
    let job = json!({"job_name": "state", "scrape_interval": "1s", "static_configs": [{"targets": [address]}]});
    let config = json!({"scrape_configs": [job]}).to_string();
    let prometheus = Prometheus::start(tempfile::tempdir().unwrap(), &config, &[]);

    let kubeconfig = cluster.data().join("kubeconfig");
    let words = format!(
        "--since 1m -ojson --prometheus {} --kubeconfig {}",
        prometheus.address,
        kubeconfig.display()
    );
    let report = until(Duration::from_mins(3), || {
        let (_, out, error) = run(&mut prometheus.command(&words));
        let report: Value = serde_json::from_str(&out).map_err(|_| error)?;
        let is_replayed = row(&report, "web")["fit"].is_object();
        if is_replayed && report["step_seconds"] == 15 {
            Ok(report)
        } else {
            Err(out)
        }
    });
    // The fit needs the request of the sidecar and the value of each metric.
    let web = row(&report, "web");
    assert_eq!(web["fit"]["pod_hours_percent"], 0.0, "{web:#}");
    assert!(!web["notes"].to_string().contains("Start-up"), "{web:#}");
    let mut missing = report["missing"].as_array().unwrap().iter();
    assert!(
        missing.all(|one| one["series"].as_str().unwrap().starts_with("container_")),
        "{report:#}"
    );
    compare_with_fixture(&get(&address, "/metrics"));
}

fn compare_with_fixture(scraped: &str) {
    let is_read = |line: &&str| {
        READ.iter().any(|part| line.contains(part)) || line.contains("init_container_info{")
    };
    let lines = scraped
        .lines()
        .filter(|line| line.starts_with("kube_"))
        .filter(is_read);
    let recorded: String = lines.flat_map(|line| [line, "\n"]).collect();
    let file = workspace().join("fixtures/backtest/kube-state-metrics.txt");
    let without_values = |text: &str| -> BTreeSet<String> {
        text.lines()
            .map(|line| {
                line.split('"')
                    .step_by(2)
                    .take(line.matches('"').count() / 2)
                    .collect()
            })
            .collect()
    };
    let kept = fs::read_to_string(&file).unwrap();

    // The values differ in each run, so only other series or labels make the file outdated.
    if without_values(&recorded) != without_values(&kept) {
        expect_test::expect_file![file].assert_eq(&recorded);
    }
}
