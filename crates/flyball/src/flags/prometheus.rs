//! The flags that choose a Prometheus, and its credentials. The controller has its own flag for the address, with another default.

mod out_of_reach;
mod source;

use std::path::PathBuf;

use flyball_backtest::{BacktestError, cluster};
use flyball_client::prometheus::Prometheus;
use flyball_client::transport::Transport;
use flyball_client::transport::amazon::credentials::AwsCredentials;
use flyball_client::transport::amazon::{is_region, region_of_workspace, signed};
use flyball_client::transport::direct::{Endpoint, SetupError, connect_to};
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;

use crate::connection::KubeconfigArgs;
use crate::exit::{CommandError, Context as _, UsageError};
use crate::output;

const ADDRESS_VARIABLE: &str = "FLYBALL_PROMETHEUS";
const TOKEN_VARIABLE: &str = "FLYBALL_PROMETHEUS_TOKEN_FILE";

/// The Prometheus that has the past of autoscalers.
#[derive(Debug, clap::Args)]
pub(crate) struct PrometheusArgs {
    /// A URL, or service/NAMESPACE/NAME:PORT to go through the API server [default: `FLYBALL_PROMETHEUS`, or a Service that is found there]
    #[arg(long, value_name = "URL", help_heading = "Prometheus")]
    prometheus: Option<String>,

    /// A label that only the series of this cluster have; can be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = label, help_heading = "Prometheus")]
    pub(crate) cluster_label: Vec<(String, String)>,

    /// Sign requests with your AWS credentials for this region. The URL of an Amazon workspace needs no flag
    #[arg(long, value_name = "REGION", value_parser = region, help_heading = "Prometheus")]
    prometheus_aws_region: Option<String>,

    /// Use Prometheus even if its newest samples don't match the cluster's HPAs or pods, as after a move to a new cluster
    #[arg(long, help_heading = "Prometheus")]
    prometheus_of_other_cluster: bool,

    /// Read samples as JSON, without trying remote read. That needs more of the server's CPU
    #[arg(long, help_heading = "Prometheus")]
    prometheus_json: bool,

    #[command(flatten, next_help_heading = "Prometheus")]
    access: PrometheusAccess,
}

impl PrometheusArgs {
    /// Whether the command line names a Prometheus, or a cluster in it.
    pub(crate) const fn is_given(&self) -> bool {
        self.prometheus.is_some() || !self.cluster_label.is_empty()
    }

    /// Whether it is reached without the API server.
    pub(crate) fn is_direct(&self) -> bool {
        self.address().is_some_and(|it| service(&it).is_none())
    }

    /// The environment is no part of the command line, so it never turns a command from records or files to Prometheus.
    fn address(&self) -> Option<String> {
        self.prometheus
            .clone()
            .or_else(|| variable(ADDRESS_VARIABLE))
    }

    /// The flags with which another command reaches the same series. Passwords and headers are left out, as they may be secret.
    pub(crate) fn flags(&self) -> Vec<String> {
        let access = &self.access;
        let path = |file: &Option<PathBuf>| Some(file.as_ref()?.display().to_string());
        let address = self.prometheus.as_ref().map(|given| match service(given) {
            Some(_) => given.clone(),
            None => access.endpoint(given).address(),
        });

        let mut values = vec![
            ("--prometheus", address),
            ("--prometheus-token-file", path(&access.prometheus_token)),
            ("--prometheus-ca-file", path(&access.prometheus_ca)),
            ("--prometheus-cert-file", path(&access.prometheus_cert)),
            ("--prometheus-key-file", path(&access.key)),
            ("--prometheus-tenant", access.prometheus_tenant.clone()),
            (
                "--prometheus-aws-region",
                self.prometheus_aws_region.clone(),
            ),
        ];
        for (name, value) in &self.cluster_label {
            values.push(("--cluster-label", Some(format!("{name}={value}"))));
        }

        let flags = values
            .into_iter()
            .filter_map(|(flag, value)| Some([flag.to_owned(), value?]));
        let switches = [
            ("--prometheus-insecure", access.prometheus_insecure),
            (
                "--prometheus-of-other-cluster",
                self.prometheus_of_other_cluster,
            ),
            ("--prometheus-json", self.prometheus_json),
        ];
        let switches = switches.into_iter().filter(|(_, is_on)| *is_on);
        flags
            .flatten()
            .chain(switches.map(|(flag, _)| flag.to_owned()))
            .collect()
    }

    /// Adds what to type, if the error means that Prometheus is out of reach.
    pub(crate) fn with_way_out(
        &self,
        error: CommandError,
        config: &KubeconfigArgs,
    ) -> CommandError {
        let address = self.address().unwrap_or_default();
        let failure = error.downcast_ref::<BacktestError>();
        let is_signed = self.signing_region(&address).is_some();
        let steps =
            failure.map(|it| out_of_reach::steps(it, &address, is_signed, &config.kubectl_flags()));
        error.with_steps(&steps.unwrap_or_default())
    }

    /// The token of the environment is only sent to the address of the environment, and not together with another login.
    fn access_to(&self, url: &str) -> PrometheusAccess {
        let mut access = self.access.clone();
        let is_meant = variable(ADDRESS_VARIABLE).is_some_and(|address| address == url);

        let has_other_login =
            access.has_login() || url.contains('@') || self.signing_region(url).is_some();

        if is_meant && !has_other_login {
            access.prometheus_token = variable(TOKEN_VARIABLE).map(PathBuf::from);
        }
        access
    }

    /// The region of the flag, or else that of an Amazon workspace for which the user has given no other login.
    fn signing_region(&self, url: &str) -> Option<String> {
        let address = self.access.endpoint(url).address();
        let of_host = region_of_workspace(&address).filter(|_| !self.access.has_authorization(url));

        self.prometheus_aws_region.clone().or(of_host)
    }

    /// A client for a URL. It gets AWS credentials if it needs them.
    async fn direct_client(&self, url: &str, clock: &Clock) -> crate::Result<(Prometheus, String)> {
        let access = self.access_to(url);
        let region = self.signing_region(url);

        if region.is_some() && access.has_authorization(url) {
            let why =
                "--prometheus-aws-region can't be combined with a token or a password: remove one";
            return Err(UsageError(why.to_owned()).into());
        }
        require_scheme(url, region.is_some() || access.has_credentials(url))?;

        let mut transport = access.transport(url)?;
        if let Some(region) = region {
            let found =
                AwsCredentials::find(&crate::environment::variables(), clock.now_ms()).await;
            let credentials = found.context("Amazon's Prometheus needs AWS credentials")?;
            transport = signed(transport, &region, credentials, clock.clone());
        }

        let client = Prometheus::through(transport, "", clock.clone());
        Ok((access.with_headers(client)?, access.endpoint(url).address()))
    }

    /// Returns the client, and its address for messages.
    pub(crate) async fn connect(
        &self,
        live: Option<&Cluster>,
        clock: &Clock,
    ) -> crate::Result<(Prometheus, String)> {
        let (mut client, address) = self.client(live, clock).await?;
        if self.prometheus_json {
            client = client.without_chunks();
        }

        if self.prometheus.is_none() {
            output::to_stderr(output::harmless(&format!("using --prometheus {address}")));
        }
        Ok((client, address))
    }

    async fn client(
        &self,
        live: Option<&Cluster>,
        clock: &Clock,
    ) -> crate::Result<(Prometheus, String)> {
        let address = self.address();
        let given = address.as_deref();
        let (Some(live), None) = (live, given.filter(|it| service(it).is_none())) else {
            return self.direct_client(given.unwrap_or_default(), clock).await;
        };

        let has_login = self.access.has_login() || self.prometheus_aws_region.is_some();
        if has_login || given.is_none() && self.access.has_headers() {
            let why = "credentials and headers need the address of Prometheus, and the API server passes no credentials on: use --prometheus URL";
            return Err(UsageError(why.to_owned()).into());
        }

        // A URL in the place of a Service can have a password, which no message may repeat.
        let connect = |place: &str| {
            let is_url = has_scheme(place) || place.contains('@');
            cluster::service(live, place, clock.clone()).filter(|_| !is_url)
        };
        let place = if let Some(place) = given.and_then(service) {
            place.to_owned()
        } else {
            let with_tenant = |place: &str| self.access.with_headers(connect(place)?).ok();
            cluster::find(live, with_tenant).await?
        };

        let advice = || UsageError("write a Service as service/NAMESPACE/NAME:PORT".to_owned());
        let client = self
            .access
            .with_headers(connect(&place).ok_or_else(advice)?)?;
        Ok((client, format!("service/{place}")))
    }
}

fn variable(name: &str) -> Option<String> {
    let value = std::env::var_os(name).filter(|value| !value.is_empty())?;
    Some(value.to_string_lossy().into_owned())
}

fn service(address: &str) -> Option<&str> {
    address
        .strip_prefix("service/")
        .or_else(|| address.strip_prefix("svc/"))
}

fn has_scheme(address: &str) -> bool {
    address.contains("://")
}

/// An address without a scheme means `http://`, and credentials go without TLS only if the user has typed that.
fn require_scheme(url: &str, has_credentials: bool) -> Result<(), UsageError> {
    if has_credentials && !has_scheme(url) {
        let why = "credentials are not sent to an address without a scheme: begin that of Prometheus with https://, or with http:// if it has no TLS";
        return Err(UsageError(why.to_owned()));
    }
    Ok(())
}

fn region(text: &str) -> Result<String, &'static str> {
    let region = Some(text.to_ascii_lowercase()).filter(|it| is_region(it));
    region.ok_or("must be a region of AWS, such as eu-west-1")
}

/// The name becomes a part of queries, so it must be nothing but a name.
fn label(text: &str) -> Result<(String, String), String> {
    let is_name = |name: &str| {
        name.starts_with(|c: char| !c.is_ascii_digit())
            && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
    };
    let pair = text.split_once('=').filter(|(name, _)| is_name(name));
    let pair = pair.map(|(name, value)| (name.to_owned(), value.to_owned()));
    pair.ok_or_else(|| "must be a label and its value, such as cluster=prod".to_owned())
}

/// How to be let in by Prometheus.
#[derive(Clone, Debug, Default, clap::Args)]
pub(crate) struct PrometheusAccess {
    /// File with a bearer token for Prometheus; it is read again when it changes
    #[arg(long = "prometheus-token-file", value_name = "FILE")]
    prometheus_token: Option<PathBuf>,

    /// Certificate authorities to trust for Prometheus [default: those of the system]
    #[arg(long = "prometheus-ca-file", value_name = "FILE")]
    prometheus_ca: Option<PathBuf>,

    /// Client certificate for Prometheus
    #[arg(long = "prometheus-cert-file", value_name = "FILE", requires = "key")]
    prometheus_cert: Option<PathBuf>,

    /// Private key of the client certificate
    #[arg(
        long = "prometheus-key-file",
        value_name = "FILE",
        requires = "prometheus_cert"
    )]
    key: Option<PathBuf>,

    /// Accept any certificate of Prometheus
    #[arg(long, conflicts_with = "prometheus_ca")]
    prometheus_insecure: bool,

    /// Tenant of Mimir, Cortex or Thanos
    #[arg(long, value_name = "NAME")]
    prometheus_tenant: Option<String>,

    /// Another header for Prometheus; can be repeated
    #[arg(long, value_name = "NAME: VALUE")]
    prometheus_header: Vec<String>,
}

impl PrometheusAccess {
    /// The server at `url`, with these credentials.
    pub(crate) fn endpoint(&self, url: &str) -> Endpoint {
        let mut endpoint = Endpoint::default();
        url.clone_into(&mut endpoint.url);
        endpoint.token_file.clone_from(&self.prometheus_token);
        endpoint.ca_file.clone_from(&self.prometheus_ca);
        endpoint.cert_file.clone_from(&self.prometheus_cert);
        endpoint.key_file.clone_from(&self.key);
        endpoint.insecure = self.prometheus_insecure;
        endpoint
    }

    /// The controller's client for the server at `url`. It does not connect yet.
    pub(crate) fn client(&self, url: &str) -> crate::Result<Prometheus> {
        require_scheme(url, self.has_credentials(url))?;
        let transport = self.transport(url)?;
        self.with_headers(Prometheus::through(transport, "", Clock::system()))
    }

    /// The same settings without the token, the client certificate and the headers, for a server that these don't belong to.
    pub(crate) fn without_credentials(&self) -> Self {
        Self {
            prometheus_token: None,
            prometheus_cert: None,
            key: None,
            prometheus_header: Vec::new(),
            ..self.clone()
        }
    }

    fn transport(&self, url: &str) -> crate::Result<Transport> {
        let environment = crate::environment::variables();
        let transport = connect_to(&self.endpoint(url), &environment, Clock::system());
        transport
            .map_err(|error| usage(&error))
            .context("Prometheus can't be used")
    }

    /// Whether requests to `url` would have anything that may be secret.
    fn has_credentials(&self, url: &str) -> bool {
        self.has_login() || self.has_headers() || url.contains('@')
    }

    /// Whether they would have the header `Authorization`.
    fn has_authorization(&self, url: &str) -> bool {
        let is_authorization = |line: &String| {
            line.trim_start()
                .to_ascii_lowercase()
                .starts_with("authorization")
        };

        self.prometheus_token.is_some()
            || url.contains('@')
            || self.prometheus_header.iter().any(is_authorization)
    }

    /// Whether there is a token or a client certificate.
    pub(crate) const fn has_login(&self) -> bool {
        self.prometheus_token.is_some() || self.prometheus_cert.is_some()
    }

    /// Whether there are headers that may be secret.
    pub(crate) const fn has_headers(&self) -> bool {
        !self.prometheus_header.is_empty()
    }

    /// `client` with the tenant and the other headers.
    pub(crate) fn with_headers(&self, client: Prometheus) -> crate::Result<Prometheus> {
        let tenant = self.prometheus_tenant.iter().flat_map(|tenant| {
            ["X-Scope-OrgID", "THANOS-TENANT"].map(|name| format!("{name}: {tenant}"))
        });
        let mut lines = tenant.chain(self.prometheus_header.iter().cloned());
        let client = lines.try_fold(client, |client, line| client.with_header(&line));
        Ok(client.map_err(|error| usage(&error))?)
    }
}

fn usage(error: &SetupError) -> UsageError {
    UsageError(error.to_string())
}

#[cfg(test)]
mod tests {
    use clap::{Args as _, FromArgMatches as _};

    use super::*;

    #[test]
    fn requests_are_signed_for_a_workspace_or_with_the_flag_and_never_otherwise() {
        const WORKSPACE: &str = "https://aps-workspaces.eu-west-1.amazonaws.com/workspaces/ws-1";

        for (url, flags, expected) in [
            (WORKSPACE, "", "eu-west-1"),
            (WORKSPACE, "--prometheus-aws-region=US-east-1", "us-east-1"),
            (WORKSPACE, "--prometheus-token-file=token", ""),
            (WORKSPACE, "--prometheus-header=Authorization:own", ""),
            (
                "https://example.com",
                "--prometheus-aws-region=us-east-1",
                "us-east-1",
            ),
            ("https://example.com/workspaces/ws-1", "", ""),
        ] {
            let command =
                PrometheusArgs::augment_args(clap::Command::new("test").no_binary_name(true));
            let args = PrometheusArgs::from_arg_matches(
                &command.get_matches_from(flags.split_whitespace()),
            );

            let region = args.unwrap().signing_region(url);

            assert_eq!(region.unwrap_or_default(), expected, "{url} {flags}");
        }
    }
}
