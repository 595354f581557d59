//! Runs a scenario on the embedded API server, with the real controller, in virtual time.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Result, ensure};
use bytes::Bytes;
use flyball_api::gates::{Gate, Gates};
use flyball_apiserver::{Plane, Service};
use flyball_client::api_client::Rate;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::{Config, Detail};
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::{Observer, SyncReport};
use flyball_scenario::scenario::{Placed, Scenario};
use flyball_sim::world::START;
use flyball_trace::record::DecisionRecord;
use http::Request;
use http_body_util::{BodyExt as _, Full};
use prometheus::Registry;
use serde_json::{Value, json};
use tower::ServiceExt as _;

/// The age of the pods at the start of a scenario.
const AGE_MS: i64 = 3_600_000;

/// The decisions of each autoscaler, in the order of the scenario.
pub(super) fn run(scenario: &Scenario) -> Result<Vec<Vec<DecisionRecord>>> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build()?;
    runtime.block_on(play(scenario))
}

async fn play(scenario: &Scenario) -> Result<Vec<Vec<DecisionRecord>>> {
    let clock = Clock::starting_at(START.0 - AGE_MS);
    let gates = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
    let config = flyball_apiserver::Config {
        gates,
        ..flyball_apiserver::Config::in_memory(scenario.seed)
    };
    let plane = Plane::open(config, clock.clone()).await?;
    let service = plane.service();
    let epoch = flyball_api::time::Time::from_millis(START.0).to_string();
    for placed in &scenario.workloads_at(&epoch) {
        create(&service, placed).await?;
    }
    let scribe = Arc::new(Scribe::default());
    let mut controller = Controller::start(
        controller_config(scenario, gates),
        Surroundings::new(
            Transport::in_process(plane.service()),
            clock.clone(),
            Registry::new(),
            Arc::clone(&scribe) as Arc<dyn Observer>,
        ),
    )?;
    controller.wait_until_ready().await;
    let autoscalers = scenario.autoscalers();
    // The world changes at full seconds; the autoscalers run after that, one after the other.
    for (placed, after_ms) in autoscalers.iter().zip(1..) {
        clock.sleep_until(START.0 + after_ms).await;
        create(&service, placed).await?;
    }
    roll_out(scenario, &service, &clock).await?;
    let last_ms = START.0 + i64::from(scenario.duration.0) * 1000 + autoscalers.len() as i64;
    clock.sleep_until(last_ms + 1).await;
    controller.stop().await;
    plane.shutdown().await;
    let mut records = scribe.take();
    Ok(autoscalers
        .iter()
        .map(|placed| records.remove(&name(placed)).unwrap_or_default())
        .collect())
}

/// Changes the templates at their times.
async fn roll_out(scenario: &Scenario, service: &Service, clock: &Clock) -> Result<()> {
    let mut rollouts: Vec<(i64, String)> = Vec::new();
    for workload in &scenario.workloads {
        let metadata = &workload.deployment["metadata"];
        let namespace = metadata["namespace"].as_str().unwrap_or("default");
        let name = metadata["name"].as_str().unwrap_or_default();
        let path = format!("/apis/apps/v1/namespaces/{namespace}/deployments/{name}");
        rollouts.extend(
            workload
                .rollouts
                .iter()
                .map(|at| (i64::from(at.0), path.clone())),
        );
    }
    rollouts.sort();
    for (at, path) in rollouts
        .into_iter()
        .filter(|(at, _)| *at <= i64::from(scenario.duration.0))
    {
        clock.sleep_until(START.0 + at * 1000).await;
        let version = json!({"rollout": at.to_string()});
        let change = json!({"spec": {"template": {"metadata": {"annotations": version}}}});
        send(
            service,
            Request::patch(&path),
            "application/merge-patch+json",
            &change,
        )
        .await?;
    }
    Ok(())
}

fn controller_config(scenario: &Scenario, gates: Gates) -> Config {
    let mut config = Config::default().with_settings(&scenario.controller.settings());
    if let Some(period) = scenario.controller.sync_period {
        config.sync_period = std::time::Duration::from_secs(period.0.max(1) as u64);
    }
    Config {
        gates,
        detail: Detail::Steps,
        rate: Rate {
            per_second: -1.0,
            burst: 1,
        },
        ..config
    }
}

async fn create(service: &Service, placed: &Placed) -> Result<()> {
    let request = Request::post(&placed.path);
    send(service, request, "application/json", &placed.object).await
}

async fn send(
    service: &Service,
    request: http::request::Builder,
    kind: &str,
    object: &Value,
) -> Result<()> {
    let body = Full::new(Bytes::from(object.to_string()));
    let request = request.header("content-type", kind).body(body)?;
    let answer = service.clone().oneshot(request).await?;
    let status = answer.status();
    let body = answer
        .into_body()
        .collect()
        .await
        .map_or_default(http_body_util::Collected::to_bytes);
    ensure!(
        status.is_success(),
        "the plane answers {status}: {}",
        String::from_utf8_lossy(&body)
    );
    Ok(())
}

fn name(placed: &Placed) -> String {
    placed.object["metadata"]["name"]
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

/// Records every decision.
#[derive(Default)]
struct Scribe(Mutex<BTreeMap<String, Vec<DecisionRecord>>>);

impl Scribe {
    fn take(&self) -> BTreeMap<String, Vec<DecisionRecord>> {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Observer for Scribe {
    fn synced(&self, report: SyncReport) {
        if let Some(record) = report.record {
            let mut records = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            records.entry(report.hpa.name).or_default().push(record);
        }
    }
}
