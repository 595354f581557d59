//! Servers other than Prometheus: a real VictoriaMetrics, and the documented responses of Google's and Amazon's services.

use serde_json::json;

use super::server::{Prometheus, VictoriaMetrics, curl, history, response};
use super::{FITTING, assert_fits, number, row};

#[test]
fn victoria_metrics_gives_the_answers_of_prometheus() {
    let prometheus = Prometheus::with_history(&[]);
    let victoria = VictoriaMetrics::start(&prometheus);
    let address = &victoria.address;

    let file = history().join("samples.txt");
    let upload = ["-XPOST", "-T", file.to_str().unwrap()];
    curl(address, "/api/v1/import/prometheus", &upload).unwrap();
    victoria.wait_for(std::fs::read_to_string(file).unwrap().lines().count() - 1);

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
