//! How the backtest reaches Prometheus, and what it does if that is small, busy or down.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use flyball_e2e::http::get;
use flyball_e2e::process::run;
use serde_json::json;

use super::server::{Prometheus, response};
use super::{assert_fits, manifests, row};

#[test]
fn queries_shrink_until_a_small_prometheus_answers() {
    let small = Prometheus::with_history(&["--query.max-samples=3000"]);
    let refusals = Arc::new(AtomicUsize::new(0));
    let counted = refusals.clone();
    let front = small.front(move |request| {
        let answer = request.pass_on("");
        counted.fetch_add(
            answer.contains("too many samples").into(),
            Ordering::Relaxed,
        );
        answer
    });
    let whole = Prometheus::with_history(&[]).report("web");
    assert_eq!(small.report(&format!("web --prometheus {front}")), whole);
    assert!((1..10).contains(&refusals.load(Ordering::Relaxed)));
}

#[test]
fn a_replica_that_has_lost_its_data_does_not_change_the_report() {
    let whole = Prometheus::with_history(&[]);
    let empty = Prometheus::start(tempfile::tempdir().unwrap(), "", &[]);

    let addresses = [&empty, &whole, &empty].map(|replica| replica.address.clone());
    let mut turns = addresses.into_iter().cycle();
    let service = whole.front(move |request| get(&turns.next().unwrap(), &request.path));

    assert_eq!(
        whole.report(&format!("web --prometheus {service}")),
        whole.report("web")
    );
}

#[test]
fn a_token_and_a_tenant_pass_a_busy_gateway() {
    let prometheus = Prometheus::with_history(&[]);
    let mut count = 0;
    let front = prometheus.front(move |request| {
        count += 1;
        let needed = ["authorization: Bearer secret", "x-scope-orgid: shop"];
        if !needed
            .iter()
            .all(|line| request.head.contains(&(*line).to_owned()))
        {
            response("401 Unauthorized", "no org id")
        } else if count % 3 == 0 {
            response("429 Too Many Requests\r\nretry-after: 0", "")
        } else {
            request.pass_on("/prometheus")
        }
    });
    let words = format!("web --prometheus {front}/prometheus/ --prometheus-tenant shop");
    let (code, _, error) = run(&mut prometheus.backtest(&words));
    assert!(code == Some(5) && error.contains("denied"), "{error}");
    fs::write(prometheus.path("token"), "secret\n").unwrap();
    let report = prometheus.report(&format!("{words} --prometheus-token-file token"));
    assert_fits(row(&report, "web"));
}

#[test]
fn the_certificate_of_prometheus_must_be_trusted() {
    let folder = tempfile::tempdir().unwrap();
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let path = |name| folder.path().join(name).display().to_string();
    fs::write(path("cert"), made.cert.pem()).unwrap();
    fs::write(path("key"), made.signing_key.serialize_pem()).unwrap();
    fs::write(
        path("web"),
        "tls_server_config: {cert_file: cert, key_file: key}",
    )
    .unwrap();
    let prometheus = Prometheus::with_history(&[&format!("--web.config.file={}", path("web"))]);
    let words = format!("web --prometheus https://{}", prometheus.address);
    let (code, _, error) = run(&mut prometheus.backtest(&words));
    assert!(code != Some(0) && error.contains("certificate"), "{error}");
    let report = prometheus.report(&format!("{words} --prometheus-ca-file {}", path("cert")));
    assert_fits(row(&report, "web"));
}

#[test]
fn a_partial_answer_gives_no_advice_and_fails_the_command() {
    let prometheus = Prometheus::with_history(&[]);
    let front = prometheus.front(|request| {
        let answer = request.pass_on("");
        let Some((_, body)) = answer.split_once("\r\n\r\n{") else {
            return answer;
        };
        let is_hit = request.path.contains("query=container_cpu");
        let warning = if is_hit {
            r#""warnings":["store is down"],"#
        } else {
            ""
        };
        response("200 OK", &format!("{{{warning}{body}"))
    });
    let (code, out, _) = run(&mut prometheus.backtest(&format!("web --prometheus {front} -ojson")));
    let summary = "the answer of Prometheus is incomplete: store is down";
    assert_eq!(
        (
            code,
            &row(&serde_json::from_str(&out).unwrap(), "web")["summary"]
        ),
        (Some(5), &summary.into())
    );

    fs::create_dir(prometheus.path(".git")).unwrap();
    let (code, out, _) =
        run(&mut prometheus.backtest(&format!("web --prometheus {front} --write")));
    assert!(
        code == Some(5) && out.contains("### Not judged") && !out.contains("No change"),
        "{out}"
    );
}

#[test]
fn an_interrupted_run_only_keeps_its_finished_autoscalers_for_the_same_data() {
    let prometheus = Prometheus::with_history(&[]);

    for has_other_data in [false, true] {
        let mut has_failed = false;
        let front = prometheus.front(move |request| {
            let is_about = |name| request.path.contains(&format!("%22{name}%22"));
            let is_fingerprint = request.path.contains("max_over_time");

            if is_fingerprint
                && request.path.contains("container_cpu")
                && has_failed
                && has_other_data
            {
                response(
                    "200 OK",
                    r#"{"status": "success", "data": {"resultType": "matrix", "result": []}}"#,
                )
            } else if is_about("web") && !has_failed
                || is_about("edited") && has_failed && !is_fingerprint && !has_other_data
            {
                has_failed = true;
                response("401 Unauthorized", "the token has expired")
            } else {
                request.pass_on("")
            }
        });
        let words = format!("edited web --queries 1 --prometheus {front} -ojson");
        let (code, _, error) = run(&mut prometheus.backtest(&words));
        assert!(
            code == Some(5) && error.contains("goes on from here"),
            "{error}"
        );

        let (_, out, error) = run(&mut prometheus.backtest(&words));
        assert_eq!(
            serde_json::from_str(&out).ok(),
            Some(prometheus.report("edited web")),
            "{error}"
        );
        assert_eq!(
            error.contains("going on with an interrupted run"),
            !has_other_data,
            "{error}"
        );
        assert_eq!(
            fs::read_dir(prometheus.path(".cache/flyball"))
                .unwrap()
                .count(),
            0
        );
    }
}

/// The server in front plays the API server, because the upstream one passes no request on to this machine.
#[test]
fn prometheus_is_found_and_reached_through_the_api_server() {
    let prometheus = Prometheus::with_history(&[]);
    let front = prometheus.front(|request| {
        let service = |name, port| {
            json!({
                "metadata": {"namespace": "watch", "name": name},
                "spec": {"ports": [{"port": port}]},
            })
        };
        let list = |items| response("200 OK", &json!({"items": items}).to_string());
        match request.path.split('?').next().unwrap() {
            "/version" => response("200 OK", r#"{"gitVersion": "v1.37.2"}"#),
            "/api/v1/services" => list(json!([
                service("thanos-query", 9090),
                service("prometheus-k8s", 9090),
            ])),
            "/apis/apps/v1/deployments" => list(json!([manifests("web")["items"][0]])),
            "/apis/autoscaling/v2/horizontalpodautoscalers" => {
                list(json!([manifests("web")["items"][1]]))
            }
            // The history is older than what the search for a server looks at.
            "/api/v1/namespaces/watch/services/prometheus-k8s:9090/proxy/api/v1/query"
                if !request.path.contains("&time=") =>
            {
                response(
                    "200 OK",
                    r#"{"status":"success","data":{"resultType":"scalar","result":[1,"1"]}}"#,
                )
            }
            _ => request.pass_on("/api/v1/namespaces/watch/services/prometheus-k8s:9090/proxy"),
        }
    });
    let config = json!({
        "current-context": "a",
        "contexts": [{"name": "a", "context": {"cluster": "a"}}],
        "clusters": [{"name": "a", "cluster": {"server": front}}],
    });
    fs::write(prometheus.path("config"), config.to_string()).unwrap();
    let time = "--since 12h --until 2026-03-02T00:00:00Z --cluster-label cluster=full";
    let words = format!("-A --kubeconfig config --search-time 0s -ojson {time}");
    let (code, out, error) = run(&mut prometheus.command(&words));
    assert_eq!(code, Some(0), "{error}");
    assert_eq!(
        error,
        "using --prometheus service/watch/prometheus-k8s:9090\n"
    );
    assert_fits(row(&serde_json::from_str(&out).unwrap(), "web"));
}
