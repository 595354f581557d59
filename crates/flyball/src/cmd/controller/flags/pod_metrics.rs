//! The flags for MetricSources: whether they are read, their limits, and the Prometheus servers that they may name.

use std::time::Duration;

use flyball_api::name::dns_label;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::Config;
use flyball_controller::metrics::sources::{Settings, Sources};
use flyball_series::source::validation::is_label_name;
use tokio_util::sync::CancellationToken;

use crate::flags::prometheus::PrometheusAccess;
use crate::go_flag;

/// The limit of open files to ask for.
const FILES_WANTED: u64 = 1 << 20;
/// The usual limit, if the real one is not known.
const FILES_USUAL: u64 = 1024;

/// Metrics straight from the pods.
#[derive(Debug, clap::Args)]
pub(crate) struct PodMetricsArgs {
    /// Read MetricSources: scrape the pods and send the queries that they name, and use their values for autoscalers
    #[arg(long)]
    pod_metrics: bool,

    /// Time limit of a scrape or query
    #[arg(long, value_name = "DURATION", default_value = "10s", value_parser = go_flag::positive_duration, requires = "pod_metrics")]
    pod_metrics_timeout: Duration,

    /// How long the last value of a pod or query is still used after the next one was due
    #[arg(long, value_name = "DURATION", default_value = "30s", value_parser = go_flag::positive_duration, requires = "pod_metrics")]
    pod_metrics_keep: Duration,

    /// Size limit of a response
    #[arg(long, value_name = "BYTES", default_value_t = 4 << 20, requires = "pod_metrics")]
    pod_metrics_max_bytes: usize,

    /// Limit of the series that one metric selects in a pod, or that a query returns
    #[arg(long, value_name = "NUMBER", default_value_t = flyball_series::SERIES_MAX, requires = "pod_metrics")]
    pod_metrics_max_series: usize,

    /// Also scrape pods with hostNetwork, and loopback addresses. Authors of MetricSources can then read any port of such a node
    #[arg(long, requires = "pod_metrics")]
    pod_metrics_host_network: bool,

    /// A Prometheus server that MetricSources may name; can be repeated
    #[arg(long, value_name = "NAME=URL", value_parser = server, requires = "pod_metrics")]
    pod_metrics_prometheus: Vec<(String, String)>,

    /// The label with the namespace of a series; it is added to each selector of a query
    #[arg(long, value_name = "LABEL", default_value = "namespace", value_parser = label, requires = "pod_metrics")]
    pod_metrics_namespace_label: String,

    /// Labels that a MetricSource may use instead, such as `exported_namespace`
    #[arg(long, value_name = "LABEL,...", value_delimiter = ',', value_parser = label, requires = "pod_metrics")]
    pod_metrics_other_namespace_labels: Vec<String>,

    /// Namespaces whose queries read all series, unless a MetricSource has `confined: true`
    #[arg(long, value_name = "NAMESPACE,...", value_delimiter = ',', value_parser = crate::cmd::controller::namespace, requires = "pod_metrics")]
    pod_metrics_unconfined: Vec<String>,

    #[command(flatten)]
    access: PrometheusAccess,
}

fn server(text: &str) -> Result<(String, String), String> {
    let parts = text
        .split_once('=')
        .filter(|(name, _)| dns_label(name).is_empty());
    let parts = parts
        .ok_or("must be a name and an address, such as main=http://prometheus.monitoring:9090")?;
    Ok((parts.0.to_owned(), parts.1.to_owned()))
}

fn label(text: &str) -> Result<String, String> {
    is_label_name(text)
        .then(|| text.to_owned())
        .ok_or_else(|| "must be the name of a label, such as kubernetes_namespace".to_owned())
}

impl PodMetricsArgs {
    /// The settings, if MetricSources are to be read. This raises the limit of open files, since a connection to each pod is kept.
    pub(crate) fn settings(&self) -> crate::Result<Option<Settings>> {
        if !self.pod_metrics {
            return Ok(None);
        }

        let mut settings = Settings::default();
        settings.timeout = self.pod_metrics_timeout;
        settings.keep = self.pod_metrics_keep;
        settings.bytes_max = self.pod_metrics_max_bytes;
        settings.series_max = self.pod_metrics_max_series;
        settings.host_network = self.pod_metrics_host_network;
        settings
            .namespace_label
            .clone_from(&self.pod_metrics_namespace_label);
        settings.other_namespace_labels = self
            .pod_metrics_other_namespace_labels
            .iter()
            .cloned()
            .collect();
        settings.unconfined = self.pod_metrics_unconfined.iter().cloned().collect();
        for (name, url) in &self.pod_metrics_prometheus {
            settings
                .servers
                .insert(name.clone(), self.access.client(url)?);
        }

        let files = rlimit::increase_nofile_limit(FILES_WANTED)
            .unwrap_or(FILES_USUAL)
            .min(FILES_WANTED);
        // The rest is for the API server and for callers.
        settings.connections_max = (files - FILES_USUAL.min(files / 2)) as usize;
        Ok(Some(settings))
    }
}

/// Starts to read MetricSources in the namespaces of the controller.
pub(crate) fn start(
    mut settings: Settings,
    config: &Config,
    transport: &Transport,
    clock: &Clock,
    stop: &CancellationToken,
) -> crate::Result<Sources> {
    settings.namespaces.clone_from(&config.namespaces);
    settings.rate = config.rate;
    Ok(Sources::start(
        settings,
        transport.clone(),
        clock.clone(),
        stop.clone(),
    )?)
}
