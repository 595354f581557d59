//! The same record gets advice if its query is a load, and none if it is a backlog, unless a counter shows its jobs.

use std::fmt::Write as _;
use std::fs;

use flyball_e2e::process::run;
use serde_json::{Value, json};

use super::server::Prometheus;
use crate::tools::monitoring::tool;

/// 2026-03-01T00:00:00Z.
const START: usize = 1_772_323_200;

/// For two hours, two pods are at three times their target.
fn record() -> Prometheus {
    let hpa = r#"namespace="default",horizontalpodautoscaler="keda-hpa-web""#;
    let metric = r#",metric_name="s0-prometheus",metric_target_type="average""#;

    let mut samples = String::new();
    for (series, labels, value) in [
        ("desired_replicas", "", 2),
        ("current_replicas", "", 2),
        ("target_metric", metric, 300),
    ] {
        let name = format!("kube_horizontalpodautoscaler_status_{series}");
        for second in (START..=START + 7200).step_by(60) {
            writeln!(samples, "{name}{{{hpa}{labels}}} {value} {second}").unwrap();
        }
    }

    // Each pod finishes a job in each second, so the 600 waiting jobs never get fewer.
    for second in (START..=START + 7200).step_by(60) {
        let jobs = 2 * (second - START);
        writeln!(samples, r#"jobs_total{{queue="mail"}} {jobs} {second}"#).unwrap();
    }

    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("samples"), samples + "# EOF\n").unwrap();
    let arguments = "tsdb create-blocks-from openmetrics samples data".split(' ');
    let (code, _, error) = run(tool("promtool").current_dir(&folder).args(arguments));
    assert_eq!(code, Some(0), "{error}");

    Prometheus::start(folder, "", &[])
}

fn write_manifest(prometheus: &Prometheus, file: &str, query: &str, max: i64) {
    let trigger = json!({"type": "prometheus", "metadata": {"serverAddress": "p", "query": query, "threshold": "100"}});
    let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"},
        "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "maxReplicaCount": max, "triggers": [trigger]}});
    fs::write(prometheus.path(file), scaled.to_string()).unwrap();
}

/// The exit code and the output.
fn backtest(prometheus: &Prometheus, more: &str) -> (Option<i32>, String) {
    let flags = format!(
        "-f web.json --until 2026-03-01T02:00:00Z --prometheus http://{} {more}",
        prometheus.address
    );
    let (code, out, error) = run(&mut prometheus.command(&flags));
    assert!(!out.is_empty(), "{error}");
    (code, out)
}

fn row(prometheus: &Prometheus, more: &str) -> Value {
    let (_, out) = backtest(prometheus, &format!("-ojson {more}"));
    serde_json::from_str::<Value>(&out).unwrap()["autoscalers"][0].take()
}

#[test]
fn a_recorded_backlog_gets_no_advice_but_the_command_for_it() {
    let prometheus = record();

    for (query, outcome) in [("rate(jobs[1m])", "change"), ("jobs_waiting", "no-advice")] {
        write_manifest(&prometheus, "web.json", query, 2);

        let row = row(&prometheus, "--since 100m");
        assert_eq!(row["outcome"], outcome, "{row:#}");
        assert_eq!(row["queue_scenario"].is_string(), outcome == "no-advice");

        let (_, out) = backtest(&prometheus, "--since 100m");
        let command = "flyball backtest scaledobject/web -n default --finished-jobs COUNTER --prometheus http";
        assert_eq!(out.contains(command), outcome == "no-advice", "{out}");
    }
}

#[test]
fn a_counter_of_finished_jobs_gets_a_patch_and_a_proposal_must_meet_the_wait() {
    let prometheus = record();
    write_manifest(&prometheus, "web.json", "jobs_waiting", 2);
    let flags = "--since 30m --finished-jobs jobs_total";

    let without_wait = row(&prometheus, flags);
    assert!(
        without_wait["summary"].to_string().contains("--wait"),
        "{without_wait:#}"
    );

    let flags = format!("{flags} --wait 3m");
    let row = row(&prometheus, &flags);
    assert_eq!(row["queue"]["job_seconds"], 1.0, "{row:#}");
    assert_eq!(
        row["today"]["waits"]["p95_seconds"].as_i64().unwrap() / 60,
        5,
        "{row:#}"
    );

    let (code, out) = backtest(&prometheus, &format!("{flags} --with web.json"));
    assert!(
        code == Some(1) && out.contains("jobs wait too long"),
        "{out}"
    );

    let mut proposal: Value =
        serde_json::from_slice(&fs::read(prometheus.path("web.json")).unwrap()).unwrap();
    for (field, value) in row["patch"]["spec"].as_object().unwrap() {
        proposal["spec"][field] = value.clone();
    }
    fs::write(prometheus.path("new.json"), proposal.to_string()).unwrap();

    let (code, out) = backtest(&prometheus, &format!("{flags} --with new.json"));
    assert_eq!(code, Some(0), "{out}");
}

#[test]
fn what_the_model_cannot_judge_is_named() {
    let prometheus = record();

    for (query, counter, expected) in [
        ("kafka_consumergroup_lag", "jobs_total", "partitions"),
        ("jobs_running", "jobs_total", "only running jobs"),
        ("jobs_waiting", "jobs_totl", "Prometheus has no jobs_totl"),
    ] {
        write_manifest(&prometheus, "web.json", query, 2);

        let row = row(
            &prometheus,
            &format!("--since 100m --finished-jobs {counter}"),
        );
        assert!(
            row["patch"].is_null() && row["summary"].to_string().contains(expected),
            "{row:#}"
        );
    }
}
