//! Everything that a controller is started with. A new flag gets a field here.

use flyball_client::api_client::Rate;
use flyball_client::transport::Transport;
use flyball_hpa::assist::Way;

use crate::cache::pod_watch::WatchedPods;
use crate::config::Config;
use crate::metrics::sources::Sources;
use crate::sync::history::HistoryPlace;

/// What a controller does. By default, the same as the built-in controller.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate setting")]
pub struct Setup {
    /// Which autoscalers it syncs, how often, and how it decides.
    pub config: Config,
    /// `--assist`: work alongside the built-in controller in this way, and sync no HPA.
    pub assist: Option<Way>,
    /// `--manage-scale-down`: in assist mode, scale down the HPAs that ask for it. It includes `idle_pods_first`.
    pub manage_scale_down: bool,
    /// `--idle-pods-first`: mark the least loaded pods before a scale-down, for the HPAs that ask for it.
    pub idle_pods_first: bool,
    /// `--keep-history`: where to store the history for windows and rate policies.
    pub history: Option<HistoryPlace>,
    /// `--adapter-qps`: the rate limit for each of the custom and external metrics APIs; `None` for that of the configuration.
    pub adapter_rate: Option<Rate>,
    /// `--yield-to-adapters=false`: make all reads when they are due, however slowly an adapter responds.
    pub never_yields: bool,
    /// Without `--shared-reads-from`: start rounds later than the other shared reads, once single requests are too many.
    pub rounds_only_if_needed: bool,
    /// The MetricSources, which are asked before the metrics APIs.
    pub sources: Option<Sources>,
    /// The pods that the MetricSources watch. Without them, the controller starts its own watch.
    pub pods: Option<WatchedPods>,
    /// Renew the condition `Synced` of twins. The built-in controller has no such writes.
    pub heartbeats: bool,
    /// Look for twins without a controller through this connection. The permission for that is optional, so the connection
    /// should not report a refusal.
    pub twin_search: Option<Transport>,
}

impl From<Config> for Setup {
    fn from(config: Config) -> Self {
        Self {
            config,
            ..Self::default()
        }
    }
}
