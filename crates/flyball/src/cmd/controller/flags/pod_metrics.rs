//! The flags for MetricSources: whether they are read, their limits, and the Prometheus servers that they may name.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use flyball_api::name::dns_label;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::Config;
use flyball_controller::metrics::sources::{Settings, Sources};
use flyball_series::source::validation::is_label_name;
use tokio_util::sync::CancellationToken;

use crate::exit::{Context as _, UsageError};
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

    /// The same with the URL in a file, so that its password is not on the command line; can be repeated
    #[arg(long, value_name = "NAME=FILE", value_parser = server, requires = "pod_metrics")]
    pod_metrics_prometheus_file: Vec<(String, String)>,

    /// The servers that get the token, the client certificate and the headers for Prometheus [default: the only server]
    #[arg(
        long,
        value_name = "NAME,...",
        value_delimiter = ',',
        requires = "pod_metrics"
    )]
    prometheus_credentials_for: Vec<String>,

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

        let mut settings = Settings {
            timeout: self.pod_metrics_timeout,
            keep: self.pod_metrics_keep,
            bytes_max: self.pod_metrics_max_bytes,
            series_max: self.pod_metrics_max_series,
            host_network: self.pod_metrics_host_network,
            namespace_label: self.pod_metrics_namespace_label.clone(),
            other_namespace_labels: self
                .pod_metrics_other_namespace_labels
                .iter()
                .cloned()
                .collect(),
            unconfined: self.pod_metrics_unconfined.iter().cloned().collect(),
            ..Settings::default()
        };
        for (name, (url, access)) in self.servers()? {
            let client = access.client(&url);
            let client = client.with_context(|| format!("the server {name}"))?;
            settings.servers.insert(name, client);
        }

        let files = rlimit::increase_nofile_limit(FILES_WANTED)
            .unwrap_or(FILES_USUAL)
            .min(FILES_WANTED);
        // The rest is for the API server and for callers.
        settings.connections_max = (files - FILES_USUAL.min(files / 2)) as usize;
        Ok(Some(settings))
    }

    /// The URL and the credentials of each Prometheus server, by its name.
    fn servers(&self) -> crate::Result<BTreeMap<String, (String, PrometheusAccess)>> {
        let mut urls: BTreeMap<_, _> = self.pod_metrics_prometheus.iter().cloned().collect();
        for (name, file) in &self.pod_metrics_prometheus_file {
            // The value can be a URL that was given to the wrong flag, so the error doesn't repeat it.
            let url = fs::read_to_string(file).map_err(|error| {
                UsageError(format!(
                    "--pod-metrics-prometheus-file must name a file with the URL of {name}: {error}"
                ))
            })?;
            urls.insert(name.clone(), url.trim().to_owned());
        }

        let named = &self.prometheus_credentials_for;
        let known = urls.keys().cloned().collect::<Vec<_>>().join(", ");
        if let Some(unknown) = named.iter().find(|name| !urls.contains_key(*name)) {
            let why = format!(
                "--prometheus-credentials-for names {unknown}, but the Prometheus servers are: {known}"
            );
            return Err(UsageError(why).into());
        }
        let has_credentials = self.access.has_login() || self.access.has_headers();
        if has_credentials && urls.len() > 1 && named.is_empty() {
            let why = format!(
                "there are several Prometheus servers ({known}), and credentials go only to their own: \
                 name it with --prometheus-credentials-for=NAME"
            );
            return Err(UsageError(why).into());
        }

        let with_access = |(name, url): (String, String)| {
            let access = if named.is_empty() || named.contains(&name) {
                self.access.clone()
            } else {
                self.access.without_credentials()
            };
            (name, (url, access))
        };
        Ok(urls.into_iter().map(with_access).collect())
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

#[cfg(test)]
mod tests {
    use clap::{Args as _, FromArgMatches as _};
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    fn settings(flags: &str) -> Result<Settings, String> {
        let command = PodMetricsArgs::augment_args(clap::Command::new("test").no_binary_name(true));
        let words = ["--pod-metrics"].into_iter().chain(flags.split(' '));
        let args = PodMetricsArgs::from_arg_matches(&command.get_matches_from(words)).unwrap();
        let settings = args.settings().map_err(|error| format!("{error:#}"))?;
        Ok(settings.unwrap())
    }

    #[test]
    fn credentials_need_a_scheme_and_one_server() {
        const TWO: &str = "--pod-metrics-prometheus=a=http://a --pod-metrics-prometheus=b=b";

        for (servers, flags, refusal) in [
            ("--pod-metrics-prometheus=a=a", "--prometheus-tenant=t", ""),
            (
                "--pod-metrics-prometheus=a=a",
                "--prometheus-token-file=t",
                "scheme",
            ),
            (
                "--pod-metrics-prometheus=a=a",
                "--prometheus-header=Key:k",
                "scheme",
            ),
            (
                "--pod-metrics-prometheus=a=me:secret@a",
                "--prometheus-insecure",
                "scheme",
            ),
            (
                "--pod-metrics-prometheus=a=http://a",
                "--prometheus-token-file=t",
                "",
            ),
            (
                "--pod-metrics-prometheus-file=a=http://me:secret@a",
                "--prometheus-insecure",
                "must name a file",
            ),
            (TWO, "--prometheus-tenant=t", ""),
            (
                TWO,
                "--prometheus-token-file=t",
                "several Prometheus servers (a, b)",
            ),
            (
                TWO,
                "--prometheus-token-file=t --prometheus-credentials-for=a",
                "",
            ),
            (
                TWO,
                "--prometheus-token-file=t --prometheus-credentials-for=a,b",
                "scheme",
            ),
            (TWO, "--prometheus-credentials-for=c", "names c"),
        ] {
            let error = settings(&format!("{servers} {flags}"))
                .err()
                .unwrap_or_default();

            assert_eq!(error.is_empty(), refusal.is_empty(), "{flags}: {error}");
            assert!(
                error.contains(refusal) && !error.contains("secret"),
                "{error}"
            );
        }
    }

    #[tokio::test]
    async fn each_server_gets_only_its_own_credentials() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let folder = tempfile::tempdir().unwrap();
        let [token, url] = ["token", "url"].map(|name| folder.path().join(name));
        fs::write(&token, "own-token").unwrap();
        fs::write(&url, format!("http://me:pw@{address}\n")).unwrap();
        let flags = format!(
            "--pod-metrics-prometheus=a=http://{address} --pod-metrics-prometheus=b={address} --pod-metrics-prometheus-file=c={} \
             --prometheus-token-file={} --prometheus-header=Key:own-key --prometheus-credentials-for=a",
            url.display(),
            token.display()
        );
        let servers = settings(&flags).unwrap().servers;

        for (name, expected) in [
            ("a", [true, true, false]),
            ("b", [false, false, false]),
            ("c", [false, false, true]),
        ] {
            let receive = async {
                let (mut stream, _) = listener.accept().await.unwrap();
                let mut head = Vec::new();
                while !head.ends_with(b"\r\n\r\n") {
                    head.push(stream.read_u8().await.unwrap());
                }
                stream.write_all(b"HTTP/1.0 200 OK\r\n\r\n").await.unwrap();
                String::from_utf8(head).unwrap()
            };
            let (_, head) = tokio::join!(servers[name].instant("up", None), receive);

            let sent = ["own-token", "own-key", "Basic"].map(|word| head.contains(word));
            assert_eq!(sent, expected, "{name}: {head}");
        }
    }
}
