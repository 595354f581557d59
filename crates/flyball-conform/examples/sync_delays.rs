//! Measures how punctual a controller with a thousand HPAs is: 950 use the global sync period of 15
//! s, and 50 set 3 s. Each has an external metric. The API server is a plane behind TLS on
//! loopback. `xtask/BENCHMARKS.md` has the figures:
//!
//!     cargo run --release -p flyball-conform --example sync_delays -- --kube-api-qps=100
//!     --spread=100
//!
//! With `--large=10000` there are that many HPAs instead, each with ten pods, a cpu target and a period of 3 s.
//!
//! Other flags and defaults are those of `flyball controller`. The measurement has no limits, so a busy
//! machine does not make it fail.

#![expect(clippy::print_stdout, reason = "a measurement prints its result")]

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use bytes::Bytes;
use flyball_api::gates::{Gate, Gates};
use flyball_apiserver::{Plane, Service};
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::Config;
use flyball_controller::config::spread::Spread;
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::Unobserved;
use http::Request;
use http_body_util::{BodyExt as _, Full};
use prometheus::Registry;
use prometheus::proto::{Bucket, Metric, MetricFamily};
use serde_json::{Value, json};

const NAMESPACES: usize = 50;
const HPAS_OF_ONE: usize = 20;
/// All HPAs are created at the same time. After four global periods, the first delays of each have
/// passed.
const WARM_UP: Duration = Duration::from_mins(1);
const SAMPLES_MIN: u64 = 2_000;
/// A controller that is late takes samples more slowly; after this time the figures are printed
/// anyway.
const PATIENCE: Duration = Duration::from_mins(2);
const HISTOGRAM: &str = "horizontal_pod_autoscaler_controller_reconciliation_delay_ratio";

/// The configuration, and the value of `--large`.
fn config() -> Result<(Config, Option<usize>)> {
    let mut large = None;
    let mut config = Config {
        gates: Gates::default().with(Gate::ConfigurableSyncPeriod, true),
        ..Config::default()
    };
    for flag in std::env::args().skip(1) {
        let (name, value) = flag.split_once('=').context("flags are --NAME=NUMBER")?;
        match name {
            "--large" => large = Some(value.parse()?),
            "--kube-api-qps" => config.rate.per_second = value.parse()?,
            "--kube-api-burst" => config.rate.burst = value.parse()?,
            "--concurrent-horizontal-pod-autoscaler-syncs" => config.workers = value.parse()?,
            "--spread" => {
                let spread = Spread::of_percent(value.parse()?);
                config.spread = spread.context("--spread is 100 at most")?;
            }
            _ => bail!("{name} is not a flag of this measurement"),
        }
    }
    Ok((config, large))
}

async fn create(service: &Service, path: &str, object: &Value) -> Result<()> {
    let request = Request::post(path).header("content-type", "application/json");
    let body = Full::new(Bytes::from(object.to_string()));
    let code = service.answer(request.body(body)?).await.status();
    ensure!(code.is_success(), "{path} answered {code}");
    Ok(())
}

/// A namespace with its workloads; the first workload has its own sync period.
async fn fill(service: &Service, namespace: &str, is_large: bool) -> Result<()> {
    let object = json!({"metadata": {"name": namespace}});
    create(service, "/api/v1/namespaces", &object).await?;
    for number in 0..HPAS_OF_ONE {
        let name = format!("web-{number}");
        let labels = json!({"app": name});
        let load = json!({"external": {&name: 1}, "cpu": "500m"}).to_string();
        let scrape = json!({"intervalSeconds": 15}).to_string();
        let containers = json!([{"name": "app", "image": "example/app:1", "resources": {"requests": {"cpu": "100m"}}}]);
        let deployment = json!({
            "metadata": {"name": name, "annotations": {"flyball.dev/load": load, "flyball.dev/scrape": scrape}},
            "spec": {
                "replicas": if is_large { 10 } else { 1 },
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
            },
        });
        let path = format!("/apis/apps/v1/namespaces/{namespace}/deployments");
        create(service, &path, &deployment).await?;
        let target = json!({"type": "AverageValue", "averageValue": "1"});
        let external = json!({"metric": {"name": name}, "target": target});
        let metric = if is_large {
            json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}})
        } else {
            json!({"type": "External", "external": external})
        };
        let hpa = json!({
            "metadata": {"name": name},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                "maxReplicas": 20,
                "metrics": [metric],
                "syncPeriodSeconds": (is_large || number == 0).then_some(3),
            },
        });
        let path = format!("/apis/autoscaling/v2/namespaces/{namespace}/horizontalpodautoscalers");
        create(service, &path, &hpa).await?;
    }
    Ok(())
}

/// Waits until all pods are ready and have metrics.
async fn wait_for_pods(service: &Service, clock: &Clock) -> Result<()> {
    loop {
        let request = Request::get("/apis/apps/v1/deployments").body(Full::<Bytes>::default())?;
        let body = service.answer(request).await.into_body().collect().await;
        let list: Value = serde_json::from_slice(&body.ok().context("no list")?.to_bytes())?;
        let mut all = list["items"].as_array().into_iter().flatten();
        let is_done = all.all(|one| one["status"]["readyReplicas"] == one["spec"]["replicas"]);
        clock.sleep(Duration::from_secs(20)).await;
        if is_done {
            return Ok(());
        }
    }
}

/// The number of samples under `source` so far, and how many of them are at most 1.1.
fn delays(registry: &Registry, source: &str) -> [u64; 2] {
    let families = registry.gather();
    let family = families.iter().find(|family| family.name() == HISTOGRAM);
    let metrics = family.map_or(&[][..], MetricFamily::get_metric);
    let of_source = metrics
        .iter()
        .find(|metric| metric.get_label()[0].value() == source);
    of_source.map_or([0, 0], |metric| {
        let histogram = metric.get_histogram();
        let mut buckets = histogram.get_bucket().iter();
        let punctual = buckets.find(|bucket| bucket.upper_bound() >= 1.1);
        let punctual = punctual.map_or(0, Bucket::cumulative_count);
        [histogram.get_sample_count(), punctual]
    })
}

/// What the controller has done so far: number of syncs, their total seconds, number of requests.
fn work(registry: &Registry) -> [f64; 3] {
    let families = registry.gather();
    let sum = |name: &str, figure: fn(&Metric) -> f64| -> f64 {
        let family = families.iter().find(|family| family.name() == name);
        family.map_or(0.0, |family| family.get_metric().iter().map(figure).sum())
    };
    let seconds = "horizontal_pod_autoscaler_controller_reconciliation_duration_seconds";
    [
        sum(seconds, |metric| {
            metric.get_histogram().get_sample_count() as f64
        }),
        sum(seconds, |metric| metric.get_histogram().get_sample_sum()),
        sum("rest_client_requests_total", |metric| {
            metric.get_counter().get_value()
        }),
    ]
}

#[tokio::main(flavor = "multi_thread", worker_threads = 2)]
async fn main() -> Result<()> {
    let (config, large) = config()?;
    let clock = Clock::system();
    let plane = flyball_apiserver::Config {
        gates: config.gates,
        ..flyball_apiserver::Config::in_memory(1)
    };
    let plane = Plane::open(plane, clock.clone()).await?;
    for number in 0..large.map_or(NAMESPACES, |hpas| hpas / HPAS_OF_ONE) {
        fill(&plane.service(), &format!("team-{number}"), large.is_some()).await?;
    }
    let listener = plane.bind().await?;
    let folder = tempfile::tempdir()?;
    let kubeconfig = folder.path().join("kubeconfig");
    std::fs::write(&kubeconfig, plane.kubeconfig(listener.local_addr()?))?;
    tokio::spawn(plane.serve(listener));
    wait_for_pods(&plane.service(), &clock).await?;

    println!(
        "{} workers, {:?}, {:?}",
        config.workers, config.rate, config.spread
    );
    let registry = Registry::new();
    let surroundings = Surroundings::new(
        Transport::connect(Some(&kubeconfig))?,
        clock.clone(),
        registry.clone(),
        Arc::new(Unobserved),
    );
    let controller = Controller::start(config, surroundings)?;
    clock.sleep(WARM_UP).await;
    let sources = ["global", "spec"];
    let before = sources.map(|source| delays(&registry, source));
    let began = clock.elapsed();
    let done = work(&registry);
    let deadline = began + PATIENCE;
    let counts = loop {
        clock.sleep(Duration::from_secs(5)).await;
        let after = sources.map(|source| delays(&registry, source));
        let counts = [0, 1].map(|i| [0, 1].map(|j| after[i][j] - before[i][j]));
        let enough = counts.iter().all(|[samples, _]| *samples >= SAMPLES_MIN);
        if enough || clock.elapsed() > deadline {
            break counts;
        }
    };
    for (source, [samples, punctual]) in sources
        .iter()
        .zip(counts)
        .filter(|(_, counts)| counts[0] > 0)
    {
        let share = punctual as f64 * 100.0 / samples as f64;
        println!(
            "{source}: {share:.2} % of {samples} delays were at most 1.1 of what was asked for"
        );
    }
    let span = clock.elapsed().saturating_sub(began).as_secs_f64();
    let after = work(&registry);
    let [syncs, seconds, requests] = [0, 1, 2].map(|i| after[i] - done[i]);
    println!(
        "{:.0} syncs a second of {:.1} ms, {:.0} requests a second",
        syncs / span,
        seconds * 1000.0 / syncs,
        requests / span
    );
    controller.stop().await;
    plane.shutdown().await;
    Ok(())
}
