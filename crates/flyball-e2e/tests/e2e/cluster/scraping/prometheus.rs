//! A real Prometheus scrapes the same endpoint as Flyball, which Prometheus' own client library for Rust writes. It also answers
//! Flyball's queries.

use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};

use flyball_e2e::deadline::until;
use flyball_series::history::History;
use flyball_series::plan::Plan;
use flyball_series::{Format, Scrape};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;
use serde_json::{Value, json};

use super::endpoints::{Endpoints, ok};
use super::{LOOPBACK, SOON, Scene, autoscaler, per_pod, source};
use crate::tools::monitoring::Prometheus;

/// No window begins exactly at a scrape, where Prometheus 2 and 3 differ.
const INTERVAL_MS: i64 = 700;

type Labelled<M> = Family<[(&'static str, &'static str); 1], M>;

/// The response with this number, after this many seconds. `jobs` and `job_seconds` are irregular, and reset every fifth time.
/// The sum of `jobs` never falls, which Flyball would take for a restart of the pod.
fn exposition(number: u32, seconds: f64) -> String {
    let mut registry = Registry::default();
    let own = Gauge::<i64>::default();
    let waiting = Labelled::<Gauge<f64, AtomicU64>>::default();
    own.set(number.into());
    for (queue, value) in [("a,b} 1", 1.25), ("c", 2e1), ("ignored", 400.0)] {
        waiting.get_or_create(&[("queue", queue)]).set(value);
    }
    let requests = Counter::<f64>::default();
    let jobs = Labelled::<Counter>::default();
    requests.inc_by(1e6 + 40.0 * seconds);
    jobs.get_or_create(&[("code", "200")])
        .inc_by((3 + (number % 5 + 1).pow(2)).into());
    jobs.get_or_create(&[("code", "503")])
        .inc_by((100 + 30 * number + number * number).into());
    let [steady, irregular] = [(); 2].map(|()| Histogram::new([0.1, 0.5, 1.0, 5.0]));
    for step in 0..(100 + number) * 10 {
        steady.observe(f64::from(step % 10) * 0.2);
    }
    for step in 0..(number % 5 + 1) * 7 {
        irregular.observe(f64::from(step * step) * 0.003);
    }
    registry.register("number", "", own);
    registry.register("vllm:waiting", "", waiting);
    registry.register("requests", "", requests);
    registry.register("jobs", "", jobs);
    registry.register("request_seconds", "", steady);
    registry.register("job_seconds", "", irregular);
    let mut text = String::new();
    prometheus_client::encoding::text::encode(&mut text, &registry).unwrap();
    text
}

#[expect(clippy::disallowed_methods, reason = "Prometheus runs in real time")]
fn exporter() -> Endpoints {
    let number = AtomicU32::new(0);
    let start = std::time::Instant::now();
    Endpoints::start(1, move |_, _| {
        let body = exposition(
            number.fetch_add(1, Ordering::Relaxed),
            start.elapsed().as_secs_f64(),
        );
        Some(ok(&body).replacen(
            "OK",
            "OK\r\nContent-Type: application/openmetrics-text; version=1.0.0",
            1,
        ))
    })
}

/// It scrapes each endpoint as the pod `web-0` of a namespace.
fn prometheus(scene: &Scene, targets: &[(&str, &Endpoints)]) -> Prometheus {
    let targets = targets.iter().map(|(namespace, pods)| {
        json!({
            "targets": [format!("{}:{}", pods.ips[0], pods.port)],
            "labels": {"namespace": namespace, "pod": "web-0"},
        })
    });
    let job = json!({"job_name": "pods", "scrape_interval": format!("{INTERVAL_MS}ms"), "static_configs": targets.collect::<Vec<_>>()});
    Prometheus::with_config(
        &scene.cluster,
        &json!({"scrape_configs": [job]}).to_string(),
    )
}

fn number(value: &Value) -> Option<f64> {
    let text = value.as_str()?;
    let milli = text
        .strip_suffix('m')
        .and_then(|milli| milli.parse::<f64>().ok());
    milli
        .map(|milli| milli / 1000.0)
        .or_else(|| text.parse().ok())
}

/// Two scrapers see a counter at different times, so only their rates may differ, by 2%.
#[test]
fn an_autoscaler_gets_the_values_that_prometheus_gets_from_the_same_pod() {
    let scene = Scene::new();
    let pods = exporter();
    let prometheus = prometheus(&scene, &[("shop", &pods)]);
    let metrics = json!([
        {"name": "gauge", "gauge": "vllm:waiting{queue=~'a,.*|c'}"},
        {"name": "rate", "rate": "requests_total"},
        {"name": "quantile", "histogram": "request_seconds", "quantile": 0.75},
    ]);
    let queries = [
        ("sum(vllm:waiting{queue=~'a,.*|c'})", 0.0005),
        ("rate(requests_total[5s])", 0.8),
        (
            "histogram_quantile(0.75, rate(request_seconds_bucket[5s]))",
            0.0005,
        ),
    ];
    scene.workload("web", &pods, false);
    scene.create(&[
        source(
            "web",
            &json!({
                "pods": {"selector": {}, "port": pods.port},
                "periodSeconds": 1,
                "metrics": metrics,
            }),
        ),
        autoscaler(
            "web",
            &["gauge", "rate", "quantile"].map(|name| per_pod(name, "1000")),
        ),
    ]);
    let _controller = scene.controller(&[LOOPBACK]);
    for (index, (query, tolerance)) in queries.into_iter().enumerate() {
        until(SOON, || {
            let ours = number(
                &scene.cluster.object("hpa web")["status"]["currentMetrics"][index]["pods"]["current"]
                    ["averageValue"],
            );
            let theirs = number(&prometheus.query(query, "")[0]["value"][1]);
            let is_same = ours
                .zip(theirs)
                .is_some_and(|(ours, theirs)| ours > 0.0 && (ours - theirs).abs() <= tolerance);
            is_same
                .then_some(())
                .ok_or_else(|| format!("{query}: {ours:?}, {theirs:?}"))
        });
    }
}

#[test]
fn the_responses_that_prometheus_got_give_its_rates_and_quantiles_across_resets() {
    let scene = Scene::new();
    let pods = exporter();
    let prometheus = prometheus(&scene, &[("shop", &pods)]);
    let metrics = json!([{"name": "a", "rate": "jobs_total"}, {"name": "b", "histogram": "job_seconds", "quantile": 0.9}]);
    let queries = [
        "sum(rate(jobs_total[5s]))",
        "histogram_quantile(0.9, rate(job_seconds_bucket[5s]))",
    ];
    let source = source(
        "web",
        &json!({"pods": {"selector": {}, "port": 80}, "periodSeconds": 1, "metrics": metrics}),
    );
    let plan = Plan::of(&serde_json::from_value(source).unwrap()).unwrap();
    let compared = until(SOON, || {
        let mut history = History::default();
        let mut times = Vec::new();
        let mut compared = Vec::new();
        for point in prometheus.query("number[5m]", "")[0]["values"]
            .as_array()
            .into_iter()
            .flatten()
        {
            let mut scrape = Scrape::new(&plan, Format::OpenMetrics);
            scrape
                .feed(exposition(number(&point[1]).unwrap() as u32, 0.0).as_bytes())
                .unwrap();
            let at_ms = (point[0].as_f64().unwrap() * 1000.0).round() as i64;
            let values = history.add(&plan, &scrape.finish().unwrap(), at_ms);
            times.push(at_ms);
            // Flyball shortens a window that begins without scrapes.
            if times
                .iter()
                .any(|time| (1..INTERVAL_MS / 2).contains(&(time - (at_ms - 5000))))
            {
                compared.push((point[0].to_string(), values));
            }
        }
        if compared.len() >= 8 {
            Ok(compared)
        } else {
            Err(format!("{times:?}"))
        }
    });
    for (time, values) in compared {
        for (query, ours) in queries.into_iter().zip(values) {
            let theirs = number(&prometheus.query(query, &time)[0]["value"][1]).unwrap();
            assert!(
                (ours.unwrap() / theirs - 1.0).abs() < 1e-9,
                "{query} at {time}: {ours:?}, {theirs}"
            );
        }
    }
}

/// Queries with their results for one namespace, and for all.
const CONFINED: [(&str, &str, &str); 6] = [
    ("sum(load)", "3", "103"),
    (
        "sum({__name__=~'load|secret', namespace=~'.*'})",
        "3",
        "104",
    ),
    ("sum(topk(scalar(count(load)), load))", "3", "103"),
    (
        "quantile(scalar(count(secret) or vector(0)), load)",
        "3",
        "100",
    ),
    (
        "max(max_over_time(load[1m:1s] @ end())) * on () group_left () sum(load offset 1s > bool 0)",
        "3",
        "200",
    ),
    ("count(secret) or 0 * sum(load)", "0", "1"),
];

#[test]
fn a_query_sees_only_its_namespace_unless_the_operator_exempts_it() {
    let scene = Scene::new();
    let exempt = Scene::new();
    let [own, foreign] = ["load 3\n", "load 100\nsecret 1\n"]
        .map(|body| Endpoints::start(1, move |_, _| Some(ok(body))));
    let prometheus = prometheus(&scene, &[(scene.namespace(), &own), ("bank", &foreign)]);
    let metrics = CONFINED.iter().enumerate().map(
        |(index, case)| json!({"name": format!("m{index}"), "query": case.0, "absentAsZero": true}),
    );
    let mut metrics: Vec<_> = metrics.collect();
    let external = metrics.iter().map(|metric| {
        json!({
            "type": "External",
            "external": {
                "metric": {"name": metric["name"]},
                "target": {"type": "Value", "value": "1000"},
            },
        })
    });
    let mut asked: Vec<_> = external.collect();
    metrics.push(json!({"name": "load", "query": "load"}));
    asked.push(per_pod("load", "1000"));
    metrics.push(json!({"name": "foreign", "query": "sum(secret) or vector(0)"}));
    let server = format!(
        "--pod-metrics-prometheus=main=http://{}",
        prometheus.address
    );
    let _controller = scene.controller(&[
        &server,
        "--namespaces",
        exempt.namespace(),
        "--pod-metrics-unconfined",
        exempt.namespace(),
    ]);
    for one in [&scene, &exempt] {
        one.workload("web", &own, false);
        one.create(&[
            source(
                "web",
                &json!({"prometheus": "main", "periodSeconds": 1, "metrics": metrics}),
            ),
            autoscaler("web", &asked),
        ]);
    }
    for (index, (_, confined, all)) in CONFINED.into_iter().enumerate() {
        let at = format!("/status/currentMetrics/{index}/external/current/value");
        exempt.until("hpa web", &[(&at, json!(all))]);
        scene.until("hpa web", &[(&at, json!(confined))]);
    }
    scene.until(
        "hpa web",
        &[(
            "/status/currentMetrics/6/pods/current/averageValue",
            json!("3"),
        )],
    );
    let status = scene.until(
        "metricsource web",
        &[("/status/problems/0/metric", json!("foreign"))],
    );
    assert!(
        status
            .to_string()
            .contains("no selector of the query has matched"),
        "{status}"
    );
}
