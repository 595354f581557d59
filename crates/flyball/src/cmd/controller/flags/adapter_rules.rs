//! The flags with which a controller serves the rules of prometheus-adapter.

use std::path::PathBuf;
use std::time::Duration;

use crate::go_flag;

/// The rules of prometheus-adapter.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct AdapterRulesArgs {
    /// Use the rules of prometheus-adapter for metrics that no MetricSource has: its config.yaml, its ConfigMap, or the values of its chart.
    /// They query the server `main`. The file is read again every 10 seconds
    #[arg(long, value_name = "FILE", requires = "pod_metrics")]
    pub(crate) adapter_config: Option<PathBuf>,

    /// Start even if some rules of --adapter-config are invalid. Only the metrics that the invalid rules could make then fail
    #[arg(long, requires = "adapter_config")]
    pub(crate) adapter_skip_invalid_rules: bool,

    /// Only serve the rules of --adapter-config. The controller itself reads their metrics from the metrics APIs, which an adapter may still have
    #[arg(long, requires = "adapter_config")]
    pub(crate) adapter_preview: bool,

    /// For the rules of --adapter-config, let Prometheus decide whether an answer may lack the data of a store that is down
    #[arg(long, requires = "adapter_config")]
    pub(crate) adapter_partial_responses: bool,

    /// How often to list the series for the rules of --adapter-config
    #[arg(long, value_name = "DURATION", default_value = "1m", value_parser = go_flag::positive_duration, requires = "adapter_config")]
    pub(crate) metrics_relist_interval: Duration,

    /// How long a series without new samples is still listed
    #[arg(long, value_name = "DURATION", default_value = "10m", value_parser = go_flag::positive_duration, requires = "adapter_config")]
    pub(crate) metrics_max_age: Duration,
}
