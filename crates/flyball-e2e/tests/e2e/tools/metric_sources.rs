//! What `explain`, `doctor`, `lint`, `validate` and `simulate` make of MetricSources. No pod is scraped here.

use std::fs;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::markdown::blocks;
use flyball_e2e::process::{Process, flyball, run, workspace};
use serde_json::json;

use crate::kubectl::Cluster;

const SOON: Duration = Duration::from_mins(1);

/// No container has this port, so no connection is made.
const SOURCE: &str = "\
apiVersion: metrics.flyball.dev/v1
kind: MetricSource
metadata: {name: web}
spec:
  pods: {selector: {matchLabels: {app: web}}, port: missing}
  periodSeconds: 1
  metrics: [{name: requests, rate: requests_total, windowSeconds: 20}]
";
const HPA: &str = "\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 9
  metrics:
  - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: '10'}}}
";

fn fill(cluster: &Cluster) {
    let definition = workspace().join("deploy/crds");
    cluster.ok(&format!("apply -f {}", definition.display()));
    cluster.ok("wait --for=condition=Established crd --all");
    cluster.ok("create deployment web --image=example/web --replicas=2");
    cluster.apply(&format!("{SOURCE}---\n{HPA}"));
}

/// Waits until the command prints all these phrases. It must not ask for an adapter.
#[track_caller]
fn says(cluster: &Cluster, command: &str, phrases: &[&str]) -> Option<i32> {
    let (code, text) = until(SOON, || {
        let mut shell = cluster.shell(&format!("flyball {command}"));
        let (code, out, error) = run(shell.current_dir(cluster.path("")));
        let text = format!("{out}{error}");
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let is_said = phrases.iter().all(|phrase| text.contains(phrase));
        is_said.then(|| (code, text.clone())).ok_or(text)
    });
    assert!(!text.contains("an adapter"), "{text}");
    code
}

#[test]
fn explain_and_doctor_say_why_pods_did_not_answer() {
    let cluster = Cluster::plane();
    fill(&cluster);
    let mut command = flyball();
    command
        .args(["controller", "--admin-address=127.0.0.1:0", "--pod-metrics"])
        .args([
            "--horizontal-pod-autoscaler-sync-period=1s",
            "--leader-elect=false",
            "--kubeconfig",
        ])
        .arg(cluster.data().join("kubeconfig"));
    let _controller = Process::start(&mut command, &cluster.path("controller"));
    let why = "from MetricSource web, where 0 of 2 pods answered";
    let step = "describe metricsource/web";
    says(
        &cluster,
        "explain web",
        &[
            "web can't scale: requests has no value",
            why,
            "missing",
            step,
        ],
    );
    assert_eq!(
        says(
            &cluster,
            "doctor --details",
            &["values are missing", why, step]
        ),
        Some(5)
    );
    says(
        &cluster,
        "bundle web --redact > web.json && flyball explain -f web.json",
        &["where 0 of 2 pods answered"],
    );
}

#[test]
fn a_controller_that_does_not_read_sources_gets_the_step_that_is_missing() {
    let cluster = Cluster::autoscaled();
    fill(&cluster);
    says(
        &cluster,
        "explain web",
        &["which no controller has read", "--pod-metrics"],
    );
    says(
        &cluster,
        "doctor",
        &["No controller has reported on 1 MetricSource"],
    );
    let status = json!({"status": {"observedGeneration": 1, "pods": 2, "answered": 2}});
    cluster.ok(&format!(
        "patch metricsource web --subresource=status --type=merge -p '{status}'"
    ));
    says(
        &cluster,
        "explain web",
        &["asks a metrics API", "podMetrics.serve.enabled"],
    );
    says(
        &cluster,
        "doctor",
        &["1 MetricSource reported no problem; 2 pods answered"],
    );
    cluster.apply(&SOURCE.replace("app: web", "app: mail"));
    says(
        &cluster,
        "explain web",
        &["does not select these pods", "edit metricsource/web"],
    );
    says(&cluster, "lint --live", &["metric-source-misses-pods"]);
}

#[test]
fn an_autoscaler_that_works_has_a_note_on_the_pods_that_did_not_answer() {
    let cluster = Cluster::empty();
    let problem =
        json!({"reason": "Timeout", "pods": 1, "message": "web-1: no response within 10 s"});
    let of_source =
        json!({"observedGeneration": 1, "pods": 2, "answered": 1, "problems": [problem]});
    let of_hpa = json!({
        "currentReplicas": 2, "desiredReplicas": 2,
        "currentMetrics": [{"type": "Pods", "pods": {"metric": {"name": "requests"}, "current": {"averageValue": "10"}}}],
        "conditions": [{"type": "ScalingActive", "status": "True", "reason": "ValidMetricFound"}],
    });
    let text = format!("{SOURCE}status: {of_source}\n---\n{HPA}status: {of_hpa}\n");
    fs::write(cluster.path("all.yaml"), text).unwrap();
    let note = r#"MetricSource web, where 1 of 2 pods answered: Timeout for 1 pod ("web-1: no response within 10 s")"#;
    assert_eq!(says(&cluster, "explain -f all.yaml", &[note]), Some(0));
}

#[test]
fn explain_names_each_problem_and_ignores_an_adapter_for_the_metric_of_a_twin() {
    let cluster = Cluster::empty();
    let reasons = ["Timeout", "NoSeries", "CounterSteps", "SlowResponses"];
    let problems = reasons.map(|reason| json!({"reason": reason, "pods": 1}));
    let of_source =
        json!({"observedGeneration": 1, "pods": 4, "answered": 3, "problems": problems});
    let of_twin = json!({
        "currentReplicas": 2, "desiredReplicas": 2,
        "currentMetrics": [{"type": "Pods", "pods": {"metric": {"name": "requests"}, "current": {"averageValue": "10"}}}],
        "conditions": [{"type": "ScalingActive", "status": "True", "reason": "ValidMetricFound"}],
    });
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "namespace": "default", "name": "web-0"});
    let of_adapter = json!({
        "apiVersion": "custom.metrics.k8s.io/v1beta2", "kind": "MetricValueList",
        "metadata": {"selfLink": "/apis/custom.metrics.k8s.io/v1beta2/namespaces/default/pods/*/requests"},
        "items": [{"describedObject": pod, "metric": {"name": "requests"}, "timestamp": "2026-01-01T00:00:00Z", "value": "77"}],
    });
    let twin = HPA.replace("autoscaling/v2", "autoscaling.flyball.dev/v2");
    let text =
        format!("{SOURCE}status: {of_source}\n---\n{twin}status: {of_twin}\n---\n{of_adapter}\n");
    fs::write(cluster.path("all.yaml"), &text).unwrap();
    fs::write(cluster.path("hpa.yaml"), text.replace(&twin, HPA)).unwrap();
    says(&cluster, "explain -f hpa.yaml", &["not another adapter"]);
    says(&cluster, "explain -f all.yaml", &reasons);
    assert_eq!(
        says(&cluster, "explain -f all.yaml | grep -c 77", &["0"]),
        Some(1)
    );
}

/// The controller recognizes them by this, and then does not connect to their invented addresses.
#[test]
fn the_pods_of_the_embedded_api_server_have_its_node_address_and_no_container_ids() {
    let cluster = Cluster::plane();
    cluster.ok("create deployment web --image=example/web");
    let status = until(SOON, || {
        let status = cluster.object("pods")["items"][0]["status"].take();
        let runs = status["podIP"].is_string();
        runs.then(|| status.clone())
            .ok_or_else(|| status.to_string())
    });
    assert_eq!(status["hostIP"], "10.0.0.1");
    assert!(!status.to_string().contains("containerID"), "{status}");
}

#[test]
fn the_kustomization_of_the_manual_turns_sources_on() {
    let cluster = Cluster::plane();
    let page = fs::read_to_string(workspace().join("docs/pod-metrics.md")).unwrap();
    let kustomization = blocks(&page, "yaml").next().unwrap();
    fs::write(cluster.path("kustomization.yaml"), kustomization).unwrap();
    std::os::unix::fs::symlink(workspace().join("deploy"), cluster.path("deploy")).unwrap();
    let phrases = [
        "- --kinds=twin",
        "- --spread=100 - --pod-metrics",
        "- metricsources/status",
    ];
    let objects = cluster.ok(&format!("kustomize {}", cluster.path("").display()));
    let objects = objects.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(phrases.iter().all(|one| objects.contains(one)), "{objects}");
}

#[test]
fn mistakes_in_files_are_found_without_a_cluster() {
    let cluster = Cluster::empty();
    fs::write(cluster.path("hpa.yaml"), HPA).unwrap();
    let write = |right, wrong| {
        fs::write(cluster.path("source.yaml"), SOURCE.replace(right, wrong)).unwrap();
    };
    write("windowSeconds: 20", "windowSeconds: 90");
    for command in ["validate", "lint"] {
        let phrases = ["source.yaml:7:", "must be from 2 to 60 periods"];
        assert_ne!(
            says(
                &cluster,
                &format!("{command} hpa.yaml source.yaml"),
                &phrases
            ),
            Some(0)
        );
    }
    write("name: requests", "name: request");
    says(
        &cluster,
        "lint hpa.yaml source.yaml",
        &["metric-name-unknown", "write request"],
    );
}

#[test]
fn the_api_server_takes_converted_rules_and_a_metric_without_a_rule_is_an_error() {
    let cluster = Cluster::plane();
    fill(&cluster);
    let rule = json!({"seriesQuery": "requests", "resources": {"template": "<<.Resource>>"}, "metricsQuery": "<<.Series>>{<<.LabelMatchers>>}"});
    fs::write(
        cluster.path("rules.json"),
        json!({"rules": [rule]}).to_string(),
    )
    .unwrap();
    let convert = "convert --to metricsources --adapter-config rules.json -n default hpa.yaml";

    fs::write(cluster.path("hpa.yaml"), HPA).unwrap();
    says(
        &cluster,
        &format!("{convert} | kubectl apply -f -"),
        &["/requests-", "created"],
    );

    fs::write(cluster.path("hpa.yaml"), HPA.replace("requests", "jobs")).unwrap();
    assert_ne!(
        says(
            &cluster,
            &format!("{convert} 2>&1"),
            &["default/web: jobs: no rule"]
        ),
        Some(0)
    );
}

#[test]
fn a_simulation_reacts_later_with_a_longer_window() {
    let cluster = Cluster::empty();
    fs::write(cluster.path("hpa.yaml"), HPA).unwrap();
    let [short, long] = [2, 60].map(|window| {
        let source = SOURCE.replace("Seconds: 20", &format!("Seconds: {window}"));
        fs::write(cluster.path("source.yaml"), source).unwrap();
        let mut command = flyball();
        command.args(["simulate", "hpa.yaml", "source.yaml", "--load=x3"]);
        let (code, out, error) = run(command.current_dir(cluster.path("")));
        assert_eq!(code, Some(0), "{error}");
        let note = format!("MetricSource web: a sample every 1 s, averaged over {window} s");
        assert!(error.contains(&note), "{error}");
        let (before, _) = out.split_once(" s  above target").expect(&out);
        before.rsplit(' ').next().unwrap().parse::<u32>().unwrap()
    });
    assert!(short < long, "{short} {long}");
}
