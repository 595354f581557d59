//! One autoscaler with the controller's own handler, queue and reconciler, in virtual time. The
//! `apiVersion` of its target is invalid, so that each sync ends immediately.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use bytes::Bytes;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::{ApiClient, ClientMetrics};
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::cache::hpa_cache::HpaHandler;
use flyball_controller::cache::pod_index::SharedPodIndex;
use flyball_controller::cache::watch::{Change, Sink as _};
use flyball_controller::config::Config;
use flyball_controller::key::ObjectKey;
use flyball_controller::schedule::queue::{Origin, Run};
use flyball_controller::sync::reconcile::Reconciler;
use flyball_controller::sync::report::Unobserved;
use http::{Request, Response, StatusCode};
use http_body_util::Full;
use prometheus::Registry;
use prometheus::proto::MetricFamily;
use serde_json::json;

use crate::suite::handler::handler;
use crate::suite::manifest::GateCase;
use crate::suite::reconcile::stage::reconciler;

pub(super) const RATIO: &str = "horizontal_pod_autoscaler_controller_reconciliation_delay_ratio";

/// The controller with one autoscaler.
pub(super) struct Bench {
    pub(super) handler: HpaHandler,
    clock: Clock,
    registry: Registry,
    reconciler: Reconciler,
    hpa: HorizontalPodAutoscaler,
}

/// The start of a sync.
pub(super) struct Start {
    pub(super) at_seconds: f64,
    pub(super) origin: Origin,
    /// The delay ratio it was observed with, and the label.
    pub(super) ratio: Option<(String, f64)>,
}

/// Runs a future in virtual time.
pub(super) fn in_virtual_time<T>(future: impl Future<Output = Result<T>>) -> Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build()?;
    runtime.block_on(future)
}

pub(super) fn key() -> ObjectKey {
    ObjectKey::new("default", "web")
}

impl Bench {
    /// A controller that has seen no autoscaler yet.
    pub(super) fn new(gates: &GateCase, global: f64, own: Option<i32>) -> Result<Self> {
        let config = Config {
            gates: gates.gates(),
            sync_period: Duration::from_secs_f64(global),
            ..Config::default()
        };
        let clock = Clock::starting_at(0);
        let registry = Registry::new();
        let nothing = |_: Request<Full<Bytes>>| async {
            let mut response = Response::new(Full::new(Bytes::new()));
            *response.status_mut() = StatusCode::NOT_FOUND;
            Ok::<_, Infallible>(response)
        };
        let transport = Transport::in_process(tower::service_fn(nothing));
        let metrics = ClientMetrics::register(&registry)?;
        let client = ApiClient::new(transport, clock.clone(), config.rate, metrics);
        let handler = handler(&config, &clock, &registry)?;
        let pods = SharedPodIndex::default();
        let reconciler = reconciler(
            &config,
            client,
            &clock,
            &handler,
            &pods,
            Arc::new(Unobserved),
        );
        let hpa = json!({
            "metadata": {"namespace": "default", "name": "web", "uid": "u", "generation": 0, "resourceVersion": "0"},
            "spec": {
                "scaleTargetRef": {"apiVersion": "not/a/version", "kind": "Deployment", "name": "web"},
                "maxReplicas": 5,
                "syncPeriodSeconds": own,
            },
        });
        Ok(Self {
            handler,
            clock,
            registry,
            reconciler,
            hpa: serde_json::from_value(hpa)?,
        })
    }

    pub(super) fn seconds(&self) -> f64 {
        self.clock.now_ms() as f64 / 1000.0
    }

    pub(super) async fn sleep_until(&self, seconds: f64) {
        self.clock.sleep_until((seconds * 1000.0) as i64).await;
    }

    /// Stores the autoscaler, new or changed. A changed specification has the next generation.
    pub(super) fn apply(&mut self, change: impl FnOnce(&mut HorizontalPodAutoscaler)) {
        change(&mut self.hpa);
        let version = self.hpa.metadata.resource_version.parse().unwrap_or(0) + 1;
        self.hpa.metadata.resource_version = version.to_string();
        let change = Change::Applied(self.hpa.clone());
        self.handler.take(change, &version.to_string());
    }

    /// Stores a changed specification.
    pub(super) fn apply_spec(&mut self, own: Option<i32>) {
        self.apply(|hpa| {
            hpa.metadata.generation += 1;
            hpa.spec.sync_period_seconds = own;
        });
    }

    pub(super) fn delete(&mut self) {
        self.handler.take(Change::Deleted(self.hpa.clone()), "1000");
    }

    /// The stored autoscaler.
    pub(super) fn stored(&self) -> &HorizontalPodAutoscaler {
        &self.hpa
    }

    /// Waits for the next run as a worker does, for at most `patience`.
    pub(super) async fn take(&self, patience: Duration) -> Result<(Run<ObjectKey>, Start)> {
        let before = self.ratios();
        let run = tokio::time::timeout(patience, self.handler.queue.get()).await;
        let run = run
            .context("no sync is due")?
            .context("the queue is closed")?;
        let new = |(now, before): (&(String, f64, u64), &(String, f64, u64))| {
            let ratio = ((now.1 - before.1) * 1e6).round() / 1e6;
            (now.2 > before.2).then(|| (now.0.clone(), ratio))
        };
        let start = Start {
            at_seconds: self.seconds(),
            origin: run.origin,
            ratio: self.ratios().iter().zip(&before).find_map(new),
        };
        Ok((run, start))
    }

    /// Ends a run as a worker does: with a sync, and schedules the next one.
    pub(super) async fn finish(&self, run: &Run<ObjectKey>) {
        self.handler.begin(&run.key);
        let next = self.reconciler.sync(&run.key).await;
        self.handler.queue.done(&run.key, next);
    }

    /// Waits for the next sync and runs it.
    pub(super) async fn sync(&self, patience: Duration) -> Result<Start> {
        let (run, start) = self.take(patience).await?;
        self.finish(&run).await;
        Ok(start)
    }

    /// Whether the controller remembers earlier syncs of the autoscaler.
    pub(super) fn has_history(&self) -> bool {
        self.reconciler.remembered().contains_key(&key())
    }

    /// How many keys wait for a worker.
    pub(super) fn depth(&self) -> i64 {
        let families = self.registry.gather();
        let depth = families
            .iter()
            .find(|family| family.name() == "workqueue_depth");
        let depth = depth.and_then(|family| family.get_metric().first());
        depth.map_or(0, |metric| metric.get_gauge().get_value() as i64)
    }

    /// Sum and number of the observed ratios by label.
    fn ratios(&self) -> [(String, f64, u64); 2] {
        let families = self.registry.gather();
        let ratios = families.iter().find(|family| family.name() == RATIO);
        ["global", "spec"].map(|source| {
            let series = ratios.into_iter().flat_map(MetricFamily::get_metric);
            let mut series = series.filter(|metric| metric.get_label()[0].value() == source);
            let ratios = series.next().map(prometheus::proto::Metric::get_histogram);
            let (sum, count) = ratios.map_or((0.0, 0), |ratios| {
                (ratios.get_sample_sum(), ratios.get_sample_count())
            });
            (source.to_owned(), sum, count)
        })
    }
}
