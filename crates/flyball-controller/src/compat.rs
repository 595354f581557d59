//! Released items that Flyball itself no longer uses. Each is an adapter to the code that it uses
//! instead.

pub mod reconcile;
pub mod replica;

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::Rate;
use flyball_clock::Clock;
use flyball_core::outcome::{Outcome, WriteResult};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use crate::assist::ASSIST_WORKERS;
use crate::config::Config;
use crate::metrics::apis::MetricsClient;
use crate::metrics::sources::Sources;
use crate::run::setup::Setup;
use crate::run::{Controller, HistoryPlace, Surroundings, Way};
use crate::schedule::lanes::Lanes;
use crate::schedule::limit::Rates;
use crate::sync::act::{Actor, Preconditions};
use crate::sync::gather::FoundScale;
use crate::sync::report::SyncReport;
use crate::telemetry::admin::{Admin, Readers};

/// What a controller does beyond its [`Config`]. Everything is off by default.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Extras {
    /// `--assist`: work alongside the built-in controller in this way, and sync no HPA.
    pub assist: Option<Way>,
    /// `--idle-pods-first`: mark the least loaded pods before a scale-down, for the HPAs that ask for it.
    pub idle_pods_first: bool,
    /// `--keep-history`: where to store the history for windows and rate policies.
    pub history: Option<HistoryPlace>,
    /// `--adapter-qps`: the rate limit for each of the custom and external metrics APIs; `None` for that of the configuration.
    pub adapter_rate: Option<Rate>,
    /// The MetricSources, which are asked before the metrics APIs.
    pub sources: Option<Sources>,
}

impl Extras {
    fn into_setup(self, mut config: Config) -> Setup {
        // The number of workers had no effect in assist mode when this was released, so callers have left the default.
        if self.assist.is_some() {
            config.workers = config.workers.max(ASSIST_WORKERS);
        }

        Setup {
            config,
            assist: self.assist,
            idle_pods_first: self.idle_pods_first,
            history: self.history,
            adapter_rate: self.adapter_rate,
            sources: self.sources,
            ..Setup::default()
        }
    }
}

impl Controller {
    /// Like [`Controller::start`], with the parts that `extras` switches on.
    pub fn start_with(
        config: Config,
        surroundings: Surroundings,
        extras: Extras,
    ) -> prometheus::Result<Self> {
        extras.into_setup(config).start(surroundings)
    }
}

impl Admin {
    /// Serves `listener` until `stop`, and then closes open connections.
    #[deprecated(note = "use `serve_to`, which says who may read the pages")]
    pub async fn serve(self, listener: TcpListener, stop: CancellationToken) {
        self.serve_to(Readers::Any, listener, stop).await;
    }
}

impl MetricsClient {
    /// Sets the number of HPAs that share reads, if any do. Call it once in each sync period. Only a [`Controller`] reads lists of
    /// pod metrics, so the number of all pods is not used.
    pub fn share(&self, hpas: Option<usize>, _pods: usize) {
        self.share_external(hpas.is_some());
    }
}

impl Lanes {
    /// Makes `seats` seats. `rate` applies to each backend separately, so that a failing one does
    /// not use up the limit of the others.
    pub fn new(seats: usize, rate: Rate, clock: Clock) -> Self {
        let rates = Rates {
            kube_api: rate,
            adapter: None,
        };
        Self::with_rates(seats, rates, Config::default().sync_period, clock)
    }
}

impl Actor {
    /// Writes the new replica count. After a conflict it reads the scale again and retries; other
    /// errors are returned.
    pub async fn set_scale(
        &self,
        hpa: &HorizontalPodAutoscaler,
        found: FoundScale,
        replicas: i32,
        report: &mut SyncReport,
    ) -> WriteResult {
        let written = self.set_scale_if(hpa, found, replicas, &NoPreconditions, report);
        written.await.unwrap_or(WriteResult::NotAsked)
    }

    /// [`Self::try_perform`] with the error as text.
    #[deprecated(note = "use `try_perform`, which has a typed error")]
    pub async fn perform(
        &self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        outcome: &Outcome,
        report: &mut SyncReport,
    ) -> Result<(), String> {
        self.try_perform(hpa, outcome, report)
            .await
            .map_err(|error| error.to_string())
    }
}

/// Allows every write, as upstream does.
struct NoPreconditions;

impl Preconditions for NoPreconditions {
    fn is_hpa_unchanged(&self) -> bool {
        true
    }

    fn need_same_replicas(&self) -> bool {
        false
    }

    async fn are_busy_pods_safe(&self) -> bool {
        true
    }
}

#[cfg(test)]
mod tests;
