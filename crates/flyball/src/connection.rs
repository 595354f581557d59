//! Which cluster and namespace a command works on: the flags of kubectl, for all commands.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Once;
use std::time::Duration;

use flyball_client::transport::choice::{ChosenCluster, ClusterChoice};
use flyball_client::transport::kubeconfig::server_address;
use flyball_client::transport::{ConnectError, Transport};
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_cluster::client::connect::connect;
use flyball_text::command_line::{CommandLine, export_commands};
use thiserror::Error;

use crate::exit::UsageError;
use crate::{CommandError, data_dir, output, progress};

/// How long the first response may take without `--request-timeout`, as in kubectl. A VPN can be slow to begin.
const CONNECT_LIMIT: Duration = Duration::from_secs(32);

/// The flags that choose a cluster or log in there, for a command in which they conflict with files or records.
pub(crate) const CLUSTER_FLAGS: [&str; 8] = [
    "kubeconfig",
    "context",
    "cluster_name",
    "user",
    "api_server",
    "token",
    "certificate_authority",
    "insecure_skip_tls_verify",
];
/// Stands for the value of `--token` in a suggested command. A variable that is not set would silently choose another login.
const TOKEN_PLACEHOLDER: &str = "YOUR_TOKEN";

/// The kubeconfig is missing or cannot be used.
#[derive(Debug, Error)]
enum KubeconfigError {
    #[error(
        "the kubeconfig {0} does not exist: start `flyball up` first, or name another one with --kubeconfig"
    )]
    Missing(String),
    #[error("the kubeconfig {path} can't be used: {why}. To use another one, pass --kubeconfig.")]
    Broken { path: String, why: String },
}

/// There is no kubeconfig at all.
#[derive(Debug, Error)]
enum NoCluster {
    #[error("no cluster found: set KUBECONFIG, or start `flyball up` first")]
    NeverStarted,
    #[error("no cluster found: set KUBECONFIG. For the cluster of `flyball up`, run: {0}")]
    NotExported(String),
}

impl NoCluster {
    /// The error, with the kubeconfig of `flyball up` if the default data directory has one.
    fn with_advice() -> Self {
        match data_dir::choose(None).map(|folder| folder.join("kubeconfig")) {
            Ok(file) if file.is_file() => {
                Self::NotExported(export_commands("KUBECONFIG", file.display()).join("; "))
            }
            _ => Self::NeverStarted,
        }
    }
}

crate::exit::exit_code!(Cluster: KubeconfigError, NoCluster);

/// Which cluster.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct KubeconfigArgs {
    /// Kubeconfig of the cluster; by default the one that kubectl uses, and inside a cluster the service account
    #[arg(long, value_name = "FILE")]
    pub(crate) kubeconfig: Option<PathBuf>,

    /// Context of the kubeconfig [default: its current one]
    #[arg(long, value_name = "NAME")]
    pub(crate) context: Option<String>,

    /// Cluster of the kubeconfig [default: that of the context]
    #[arg(long = "cluster", value_name = "NAME")]
    cluster_name: Option<String>,

    /// User of the kubeconfig [default: that of the context]
    #[arg(long, value_name = "NAME")]
    user: Option<String>,

    /// Address of the API server
    #[arg(short = 's', long = "server", value_name = "URL", value_parser = server)]
    api_server: Option<String>,

    /// Bearer token for the API server
    #[arg(long, value_parser = token, allow_hyphen_values = true)]
    token: Option<Secret>,

    /// Certificate of the authority that has signed that of the API server
    #[arg(long, value_name = "FILE")]
    certificate_authority: Option<String>,

    /// Accept any certificate of the API server
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true", hide_possible_values = true)]
    insecure_skip_tls_verify: Option<bool>,

    /// User or service account to impersonate
    #[arg(long = "as", value_name = "USER")]
    as_user: Option<String>,

    /// Group to impersonate; can be repeated
    #[arg(long, value_name = "GROUP", requires = "as_user")]
    as_group: Vec<String>,
}

/// A text that no message may have.
#[derive(Clone)]
struct Secret(String);

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(TOKEN_PLACEHOLDER)
    }
}

/// The error of clap quotes the value, so only an empty one is refused here.
fn token(text: &str) -> Result<Secret, &'static str> {
    match text.trim() {
        "" => Err("must not be empty"),
        token => Ok(Secret(token.to_owned())),
    }
}

fn server(text: &str) -> Result<String, &'static str> {
    server_address(text).ok_or("must be a URL such as https://api.example.com:6443")
}

/// Which namespace of which cluster.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct ClusterArgs {
    /// Namespace [default: that of the kubeconfig's context]
    #[arg(short, long)]
    pub(crate) namespace: Option<String>,

    #[command(flatten)]
    pub(crate) config: KubeconfigArgs,
}

impl KubeconfigArgs {
    /// Logs in to the cluster, and reads its release and its time.
    pub(crate) async fn connect(&self) -> crate::Result<Cluster> {
        self.connect_within(None).await
    }

    /// The same with the value of `--request-timeout`.
    pub(crate) async fn connect_within(
        &self,
        request_timeout: Option<Duration>,
    ) -> crate::Result<Cluster> {
        let lacks_scheme = self
            .api_server
            .as_ref()
            .is_some_and(|it| !it.contains("://"));
        if lacks_scheme && self.token.is_some() {
            let why =
                "--token is not sent to an address without a scheme: begin --server with https://";
            return Err(UsageError(why.to_owned()).into());
        }

        let chosen = self.find().map_err(|error| self.with_advice(error))?;
        let mut cluster = Cluster::new(chosen.for_user(progress::make_way)?, Clock::system());
        if let Some(limit) = request_timeout {
            cluster = cluster.with_request_timeout(limit);
        }

        let limit = request_timeout.unwrap_or(CONNECT_LIMIT);
        Box::pin(progress::while_reading(&cluster, connect(&cluster, limit))).await?;
        Ok(cluster)
    }

    /// Whether a kubeconfig or the pod names a cluster. It sends no request.
    pub(crate) fn has_cluster(&self) -> bool {
        self.find().is_ok()
    }

    /// Only a user without a kubeconfig is advised to start the test cluster.
    fn with_advice(&self, error: ConnectError) -> CommandError {
        let is_named = self.kubeconfig.is_some() || std::env::var_os("KUBECONFIG").is_some();

        match error {
            ConnectError::NoCluster { .. } if !is_named => NoCluster::with_advice().into(),
            ConnectError::Kubeconfig { path, .. } if !Path::new(&path).exists() => {
                KubeconfigError::Missing(path).into()
            }
            ConnectError::Kubeconfig { path, source } => {
                let why = source.to_string();
                KubeconfigError::Broken { path, why }.into()
            }
            other => other.into(),
        }
    }

    /// The same flags for a command of kubectl in some advice, so that it reaches the same cluster.
    pub(crate) fn kubectl_flags(&self) -> Vec<String> {
        let file = self.kubeconfig.as_ref().map(|it| it.display().to_string());
        let token = self.token.as_ref().map(|_| TOKEN_PLACEHOLDER.to_owned());

        let mut values = vec![
            ("--kubeconfig", file),
            ("--context", self.context.clone()),
            ("--cluster", self.cluster_name.clone()),
            ("--user", self.user.clone()),
            ("--server", self.api_server.clone()),
            ("--token", token),
            (
                "--certificate-authority",
                self.certificate_authority.clone(),
            ),
            ("--as", self.as_user.clone()),
        ];
        values.extend(
            self.as_group
                .iter()
                .map(|it| ("--as-group", Some(it.clone()))),
        );

        let flags = values
            .into_iter()
            .filter_map(|(flag, value)| Some([flag.to_owned(), value?]));
        let insecure = (self.insecure_skip_tls_verify == Some(true))
            .then(|| "--insecure-skip-tls-verify".to_owned());
        flags.flatten().chain(insecure).collect()
    }

    /// A library's message, with these flags in each command of kubectl that it quotes.
    pub(crate) fn with_flags(&self, message: &str) -> String {
        let kubectl = CommandLine::new("kubectl").args(self.kubectl_flags());
        message.replace("`kubectl ", &format!("`{kubectl} "))
    }

    /// Whether one of [`CLUSTER_FLAGS`] is given.
    pub(crate) const fn chooses_cluster(&self) -> bool {
        self.kubeconfig.is_some()
            || self.context.is_some()
            || self.cluster_name.is_some()
            || self.user.is_some()
            || self.api_server.is_some()
            || self.token.is_some()
            || self.certificate_authority.is_some()
            || self.insecure_skip_tls_verify.is_some()
    }

    /// The transport for a server, which keeps trying while the cluster can't be reached. It sends no request yet.
    pub(crate) fn transport(&self) -> Result<Transport, ConnectError> {
        self.find()?.for_controller()
    }

    fn find(&self) -> Result<ChosenCluster, ConnectError> {
        let choice = ClusterChoice {
            kubeconfig: self.kubeconfig.as_deref(),
            context: self.context.as_deref(),
            cluster: self.cluster_name.as_deref(),
            user: self.user.as_deref(),
            server: self.api_server.as_deref(),
            token: self.token.as_ref().map(|token| token.0.as_str()),
            certificate_authority: self.certificate_authority.as_deref(),
            skips_tls_verify: self.insecure_skip_tls_verify.unwrap_or_default(),
            as_user: self.as_user.as_deref(),
            as_groups: &self.as_group,
        };
        choice.find(&crate::environment::variables())
    }
}

impl ClusterArgs {
    /// Whether the command line names a cluster or a namespace.
    pub(crate) fn is_given(&self) -> bool {
        self.namespace.is_some() || !self.config.kubectl_flags().is_empty()
    }

    /// The namespace of the flag, else that of the context or the pod. That one is named once, because it is easy to forget.
    pub(crate) fn namespace<'a>(&'a self, cluster: &'a Cluster) -> &'a str {
        static NOTE: Once = Once::new();

        let own = cluster.transport().namespace();
        if self.namespace.is_none() && own != "default" {
            NOTE.call_once(|| {
                let origin = if cluster.transport().has_namespace_of_pod() {
                    "this pod"
                } else {
                    "the kubeconfig's context"
                };
                output::to_stderr(format_args!("namespace {own}, from {origin}"));
            });
        }
        self.namespace.as_deref().unwrap_or(own)
    }

    /// The same; `None` for all namespaces.
    pub(crate) fn scope<'a>(
        &'a self,
        cluster: &'a Cluster,
        all_namespaces: bool,
    ) -> Option<&'a str> {
        (!all_namespaces).then(|| self.namespace(cluster))
    }
}

#[cfg(test)]
mod tests {
    use clap::{Args as _, FromArgMatches as _};

    use super::*;

    #[test]
    fn suggested_commands_repeat_each_flag_but_no_secret() {
        let typed = "--context a --cluster b --user c -s https://me:secret@d:6443 --token=-secret --certificate-authority f --insecure-skip-tls-verify=true --as e";
        let command = KubeconfigArgs::augment_args(clap::Command::new("test").no_binary_name(true));
        let args =
            KubeconfigArgs::from_arg_matches(&command.get_matches_from(typed.split(' '))).unwrap();

        assert_eq!(
            args.kubectl_flags().join(" "),
            "--context a --cluster b --user c --server https://d:6443 --token YOUR_TOKEN --certificate-authority f --as e --insecure-skip-tls-verify"
        );
        assert!(!format!("{args:?}").contains("secret"));

        let message = args.with_flags("`kubectl delete fhpa web` removes it");
        assert!(message.starts_with("`kubectl --context a "), "{message}");
        assert!(message.contains("-verify delete fhpa web`"), "{message}");
    }
}
