//! Other programs and twins, with the files that `deploy` has for them: the real
//! kube-state-metrics, and a health check as Argo CD runs it.

use std::collections::BTreeSet;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::http::get;
use flyball_e2e::process::{Process, run, workspace};
use serde_json::{Value, json};

use crate::kubectl::Cluster;
use crate::tools::monitoring::tool;
use crate::tools::sync_period::ON;

/// kube-state-metrics looks for definitions every three seconds; the rest is for a busy machine.
const SOON: Duration = Duration::from_mins(1);

#[test]
fn kube_state_metrics_reports_the_same_for_a_twin_and_for_the_built_in_kind() {
    let cluster = Cluster::plane();
    cluster.define_twin();
    let built_in = include_str!("../manifests/all-metrics.yaml");
    cluster.apply(built_in);
    let twin = built_in.replace("built-in", "twin");
    cluster.apply(&twin.replace("autoscaling/v2", "autoscaling.flyball.dev/v2"));
    let _controller = cluster.controller_of("native,twin", "1s", ON);
    for autoscaler in ["hpa/built-in", "fhpa/twin"] {
        cluster.ok(&format!(
            "wait --for=condition=ScalingActive --timeout=60s {autoscaler}"
        ));
    }

    let mut command = tool("kube-state-metrics");
    command
        .args(["--host=127.0.0.1", "--port=0"])
        .args(["--telemetry-host=127.0.0.1", "--telemetry-port=0"])
        .arg("--resources=horizontalpodautoscalers")
        .arg("--custom-resource-state-config-file")
        .arg(workspace().join("deploy/kube-state-metrics/twin.yaml"))
        .arg("--kubeconfig")
        .arg(cluster.data().join("kubeconfig"));
    let metrics = Process::start(&mut command, &cluster.path("metrics"));
    until(SOON, || {
        let built_in = series(&metrics, "built-in");
        let twin = series(&metrics, "twin");
        let has_status = built_in.iter().any(|one| one.contains("status_target"));
        if has_status && built_in == twin {
            return Ok(());
        }
        let differing: Vec<_> = built_in.symmetric_difference(&twin).collect();
        Err(format!("{differing:#?}\n{}", metrics.stderr()))
    });
}

/// The series about this autoscaler, sorted and without its name. If a series occurs twice, which
/// Prometheus refuses, the result shows that.
fn series(metrics: &Process, name: &str) -> BTreeSet<String> {
    let talk = metrics.stderr();
    let addresses = talk
        .lines()
        .filter(|line| line.contains("\"Listening on\""));
    // One of the two addresses has only its own metrics.
    let texts = addresses.filter_map(|line| Some(get(line.split('"').nth_back(1)?, "/metrics")));
    let mut found = BTreeSet::new();
    for line in texts.collect::<String>().lines() {
        let Some((metric, (labels, value))) = line
            .split_once('{')
            .and_then(|(metric, rest)| Some((metric, rest.rsplit_once("} ")?)))
        else {
            continue;
        };
        let labels: BTreeSet<_> = labels.split(',').collect();
        let is_about = labels.contains(format!("horizontalpodautoscaler=\"{name}\"").as_str());
        // `docs/twin.md` documents that these are missing.
        let is_left_out = ["status=\"false\"", "status=\"unknown\""]
            .iter()
            .any(|label| labels.contains(label));
        if !is_about || is_left_out {
            continue;
        }
        let kept = labels
            .into_iter()
            .filter(|label| !label.starts_with("customresource_") && !label.ends_with("=\"\""));
        let value = if metric.ends_with("_created") {
            ""
        } else {
            value
        };
        let labels = kept.collect::<Vec<_>>().join(",");
        let one = format!("{metric} {labels} {value}").replace(name, "NAME");
        if !found.insert(one.clone()) {
            found.insert(format!("{one} twice"));
        }
    }
    found
}

#[test]
fn argo_cd_shows_the_health_of_a_twin_by_its_conditions() {
    let cluster = Cluster::plane();
    cluster.ok("create configmap argocd-cm");
    let patch = workspace().join("deploy/argocd/twin.yaml");
    cluster.ok(&format!(
        "patch configmap argocd-cm --patch-file {}",
        patch.display()
    ));
    let settings = cluster.object("configmap argocd-cm");
    // Argo CD looks for a key that ends with `GROUP_KIND`.
    let key = "resource.customizations.health.autoscaling.flyball.dev_HorizontalPodAutoscaler";

    let able = ["AbleToScale", "True", "ReadyForNewScale"];
    let unable = |reason| ["AbleToScale", "False", reason];
    let idle = |reason| ["ScalingActive", "False", reason];
    let limited = ["ScalingLimited", "True", "TooManyReplicas"];
    let rows = [
        (vec![], "Progressing"),
        (vec![able], "Healthy"),
        (vec![able, idle("FailedGetResourceMetric")], "Degraded"),
        (vec![able, idle("FailedGetObjectMetric")], "Degraded"),
        (vec![able, idle("FailedGetPodsMetric")], "Degraded"),
        (vec![able, idle("FailedGetExternalMetric")], "Degraded"),
        (vec![able, idle("FailedComputeMetricsReplicas")], "Degraded"),
        (vec![able, idle("ScalingDisabled")], "Healthy"),
        (vec![unable("FailedGetScale")], "Degraded"),
        (vec![unable("FailedUpdateScale"), limited], "Degraded"),
        (vec![unable("TargetTaken")], "Progressing"),
        (vec![unable("TargetTaken"), limited], "Healthy"),
        (vec![idle("FailedGetResourceMetric"), able], "Degraded"),
        (vec![idle("InvalidSelector")], "Degraded"),
        (vec![idle("ScalingDisabled")], "Progressing"),
    ];
    let object = |conditions: &Vec<[&str; 3]>| {
        let conditions = conditions.iter().map(|[name, status, reason]| {
            json!({
                "type": name,
                "status": status,
                "reason": reason,
                "message": reason,
            })
        });
        json!({"status": {"conditions": conditions.collect::<Value>()}})
    };
    let mut objects: Vec<_> = rows
        .iter()
        .map(|(conditions, _)| object(conditions))
        .collect();
    objects.push(json!({"spec": {}}));
    let file = cluster.path("asked");
    let asked = json!({"script": settings["data"][key], "objects": objects});
    std::fs::write(&file, asked.to_string()).unwrap();
    let (code, printed, error) = run(tool("argocd-health").arg(file));
    assert_eq!(code, Some(0), "{error}");

    let printed: Vec<Value> = printed
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    let new = (vec![], "Progressing");
    assert_eq!(printed.len(), rows.len() + 1);
    for ((conditions, expected), printed) in rows.iter().chain([&new]).zip(&printed) {
        assert_eq!(printed["status"], *expected, "{conditions:?}: {printed}");
    }
}
