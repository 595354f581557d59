//! `flyball doctor` on a running cluster, and the dead time of its pods.

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{flyball, run};
use flyball_e2e::words::words;
use serde_json::Value;

use crate::kubectl::Cluster;

/// The exit code, and what `flyball` prints for this cluster.
fn asked(cluster: &Cluster, line: &str) -> (Option<i32>, Value) {
    let mut command = flyball();
    command
        .args(words(line))
        .args(["-o", "json", "--kubeconfig"])
        .arg(cluster.data().join("kubeconfig"));
    let (code, out, error) = run(&mut command);
    let out = serde_json::from_str(&out);
    (code, out.unwrap_or(Value::String(error)))
}

/// The ids of the problems.
fn problems(report: &Value) -> Vec<&str> {
    let findings = report["findings"].as_array().into_iter().flatten();
    let problems = findings.filter(|finding| finding["next"].is_string());
    problems
        .filter_map(|finding| finding["id"].as_str())
        .collect()
}

#[test]
fn problems_are_found_until_they_are_solved_and_a_server_that_is_gone_is_one() {
    let mut cluster = Cluster::autoscaled();
    cluster.ok("create deployment shop --image=example/shop --replicas=3");
    cluster.ok("set resources deployment shop --requests=cpu=100m");
    cluster.ok("autoscale deployment shop --cpu=50% --min=3 --max=5");
    cluster.ok("autoscale deployment shop --name=again --cpu=50% --min=3 --max=5");
    // Pods have no figures in their first seconds.
    let settled = |wanted: &[&str]| {
        until(Duration::from_mins(1), || {
            let (code, report) = asked(&cluster, "doctor --as-controller");
            let is_settled = problems(&report) == wanted && code.is_some();
            is_settled.then_some(code).ok_or_else(|| report.to_string())
        })
    };
    // Each of the two autoscalers, and their conflict.
    let conflict = ["scalers", "autoscalers", "autoscalers"];
    assert_eq!(settled(&conflict), Some(5));
    cluster.ok("delete hpa again");
    assert_eq!(settled(&[]), Some(0));

    // Until all pods are ready, there are too few starts.
    until(Duration::from_mins(1), || {
        let (_, explained) = asked(&cluster, "explain hpa/shop --pods");
        let is_measured = explained[0]["deadTime"]["starts"] == 3;
        is_measured
            .then_some(())
            .ok_or_else(|| explained.to_string())
    });

    cluster.take_process().kill_9();
    let (code, report) = asked(&cluster, "doctor");
    assert_eq!(
        (code, problems(&report)),
        (Some(5), vec!["server"]),
        "{report}"
    );
}
