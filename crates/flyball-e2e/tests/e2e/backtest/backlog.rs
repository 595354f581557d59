//! The same record gets advice if its query is a load, and none if it is a backlog.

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

    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("samples"), samples + "# EOF\n").unwrap();
    let arguments = "tsdb create-blocks-from openmetrics samples data".split(' ');
    let (code, _, error) = run(tool("promtool").current_dir(&folder).args(arguments));
    assert_eq!(code, Some(0), "{error}");

    Prometheus::start(folder, "", &[])
}

#[test]
fn a_recorded_backlog_gets_no_advice() {
    let prometheus = record();
    let flags = format!(
        "-f web.json -ojson --since 100m --until 2026-03-01T02:00:00Z --prometheus http://{}",
        prometheus.address
    );

    for (query, outcome) in [("rate(jobs[1m])", "change"), ("jobs_waiting", "no-advice")] {
        let trigger = json!({"type": "prometheus", "metadata": {"serverAddress": "p", "query": query, "threshold": "100"}});
        let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"},
            "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "maxReplicaCount": 2, "triggers": [trigger]}});
        fs::write(prometheus.path("web.json"), scaled.to_string()).unwrap();

        let (_, out, error) = run(&mut prometheus.command(&flags));
        let report: Value = serde_json::from_str(&out).expect(&error);
        assert_eq!(report["autoscalers"][0]["outcome"], outcome, "{report:#}");

        let (_, out, _) = run(&mut prometheus.command(&flags.replace(" -ojson", "")));
        assert_eq!(
            out.contains("\n    queues:\n"),
            outcome == "no-advice",
            "{out}"
        );
    }
}
