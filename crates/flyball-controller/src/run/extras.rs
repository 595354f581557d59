//! The parts of a controller that Kubernetes doesn't have. Each is off by default.

/// What a controller does beyond its [`Config`](crate::config::Config), which is released and can't grow.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Extras {
    /// `--assist`: work alongside the built-in controller in this way, and sync no HPA.
    pub assist: Option<flyball_bridge::assist::Way>,
    /// `--idle-pods-first`: mark the least loaded pods before a scale-down, for the HPAs that ask for it.
    pub idle_pods_first: bool,
    /// `--keep-history`: where to store the history for windows and rate policies.
    pub history: Option<super::HistoryPlace>,
    /// `--adapter-qps`: the rate limit for each of the custom and external metrics APIs; `None` for that of the configuration.
    pub adapter_rate: Option<crate::client::api_client::Rate>,
    /// The MetricSources, which are asked before the metrics APIs.
    pub sources: Option<crate::metrics::sources::Sources>,
}
