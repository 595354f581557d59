//! Servers other than Prometheus: a real VictoriaMetrics, and the documented responses of Google's and Amazon's services.

use std::net::TcpListener;
use std::process::Command;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, run};
use serde_json::json;

use super::server::{Prometheus, SOON, history, response};
use super::{FITTING, assert_fits, number, row};
use crate::tools::monitoring::tool;

#[test]
fn victoria_metrics_gives_the_answers_of_prometheus() {
    let prometheus = Prometheus::with_history(&[]);
    // It does not log the port that it gets for 0.
    let address = TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap();
    let mut command = tool("victoria-metrics");
    command.current_dir(&prometheus.folder).args([
        "-storageDataPath=victoria",
        "-retentionPeriod=100y",
        &format!("-httpListenAddr={address}"),
    ]);
    let _server = Process::start(&mut command, &prometheus.path("victoria-log"));
    let curl = |path: &str, more: &[&str]| {
        let mut command = Command::new("curl");
        command
            .current_dir(history())
            .args(["-sSf", "--noproxy", "*"]);
        let (code, out, error) = run(command.args(more).arg(format!("http://{address}{path}")));
        (code == Some(0)).then_some(out).ok_or(error)
    };
    until(SOON, || curl("/health", &[]));
    curl(
        "/api/v1/import/prometheus",
        &["-XPOST", "-T", "samples.txt"],
    )
    .unwrap();

    let file = std::fs::read_to_string(history().join("samples.txt")).unwrap();
    let samples = file.lines().count() - 1;
    let added = format!("vm_rows_added_to_storage_total {samples}\n");
    until(SOON, || {
        curl("/metrics", &[])?
            .contains(&added)
            .then_some(())
            .ok_or_else(|| added.clone())
    });
    curl("/internal/force_flush", &[]).unwrap();

    // That request doesn't wait for samples that a periodic flush has already taken.
    let all_values = ["--data", "format=__value__&match[]={__name__!=''}"];
    until(SOON, || {
        let found = curl("/api/v1/export/csv", &all_values)?.lines().count();
        (found == samples)
            .then_some(())
            .ok_or_else(|| format!("{found} of {samples} samples"))
    });

    let expected = prometheus.report("");
    let report = prometheus.report(&format!("--prometheus http://{address}"));
    assert_eq!(
        [&report["step_seconds"], &report["missing"]],
        [&json!(30), &json!([])]
    );
    for name in FITTING {
        assert_fits(row(&report, name));
        let [one, other] = [&report, &expected].map(|it| number(row(it, name), "/today/pod_hours"));
        assert!((one / other - 1.0).abs() < 0.02, "{name}: {one} {other}");
    }
    for name in ["by-hand", "new-behavior", "gaps"] {
        let [one, other] =
            [&report, &expected].map(|it| &row(it, name)["summary"].as_str().unwrap()[..19]);
        assert_eq!(one, other);
    }
}

#[test]
fn a_server_that_rejects_unknown_parameters_gives_the_same_report() {
    let prometheus = Prometheus::with_history(&[]);
    let google = prometheus.front(|request| {
        let names = request.path.split(['?', '&']).skip(1);
        let mut names = names.filter_map(|pair| pair.split('=').next());
        let known = ["query", "time", "start", "end", "step", "timeout"];
        let Some(name) = names.find(|name| !known.contains(name)) else {
            return request.pass_on("");
        };
        let message = format!(
            "Invalid JSON payload received. Unknown name \"{name}\": Cannot bind query parameter."
        );
        let error =
            json!({"error": {"code": 400, "message": message, "status": "INVALID_ARGUMENT"}});
        response("400 Bad Request", &error.to_string())
    });
    assert_eq!(
        prometheus.report(&format!("web --prometheus {google}")),
        prometheus.report("web")
    );
}

#[test]
fn queries_shrink_until_they_are_within_the_limits_of_cortex_and_thanos() {
    let small = Prometheus::with_history(&["--query.max-samples=3000"]);
    let whole = Prometheus::with_history(&[]).report("web");

    for limit in [
        "expanding series: the query hit the aggregated data size limit (limit: 5000000000 bytes)",
        "failed to send samples: limit 3000 violated (got 3120)",
    ] {
        let error = json!({"status": "error", "errorType": "execution", "error": limit});
        let front = small.front(move |request| match request.pass_on("") {
            answer if answer.contains("too many samples") => {
                response("422 Unprocessable Entity", &error.to_string())
            }
            answer => answer,
        });
        assert_eq!(small.report(&format!("web --prometheus {front}")), whole);
    }
}
