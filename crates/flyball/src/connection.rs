//! Which cluster and namespace a command works on: the flags of kubectl, for all commands.

use std::path::{Path, PathBuf};
use std::sync::Once;
use std::time::Duration;

use flyball_api::internal::export_commands;
use flyball_client::internal::{ChosenCluster, ClusterChoice};
use flyball_client::transport::{ConnectError, Transport};
use flyball_clock::Clock;
use flyball_cluster::Cluster;
use flyball_cluster::internal::{connect, with_request_timeout};
use thiserror::Error;

use crate::{CommandError, data_dir, output, progress};

/// How long the first response may take without `--request-timeout`, as in kubectl. A VPN can be slow to begin.
const CONNECT_LIMIT: Duration = Duration::from_secs(32);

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

    /// User or service account to impersonate
    #[arg(long = "as", value_name = "USER")]
    as_user: Option<String>,

    /// Group to impersonate; can be repeated
    #[arg(long, value_name = "GROUP", requires = "as_user")]
    as_group: Vec<String>,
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
        let chosen = self.find().map_err(|error| self.with_advice(error))?;
        let mut cluster = Cluster::new(chosen.for_user(progress::make_way)?, Clock::system());
        if let Some(limit) = request_timeout {
            cluster = with_request_timeout(cluster, limit);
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
        let file = self.kubeconfig.iter();
        let file = file.map(|file| ["--kubeconfig".to_owned(), file.display().to_string()]);
        let context = self.context.iter();
        let context = context.map(|name| ["--context".to_owned(), name.clone()]);
        let user = self
            .as_user
            .iter()
            .map(|name| ["--as".to_owned(), name.clone()]);
        let groups = self
            .as_group
            .iter()
            .map(|name| ["--as-group".to_owned(), name.clone()]);
        file.chain(context)
            .chain(user)
            .chain(groups)
            .flatten()
            .collect()
    }

    /// The transport for a server, which keeps trying while the cluster can't be reached. It sends no request yet.
    pub(crate) fn transport(&self) -> Result<Transport, ConnectError> {
        self.find()?.for_controller()
    }

    fn find(&self) -> Result<ChosenCluster, ConnectError> {
        let choice = ClusterChoice {
            kubeconfig: self.kubeconfig.as_deref(),
            context: self.context.as_deref(),
            as_user: self.as_user.as_deref(),
            as_groups: &self.as_group,
        };
        choice.find(&crate::environment::variables())
    }
}

impl ClusterArgs {
    /// Whether the command line names a cluster or a namespace.
    pub(crate) fn is_given(&self) -> bool {
        self.namespace.is_some()
            || self.config.kubeconfig.is_some()
            || self.config.context.is_some()
            || self.config.as_user.is_some()
    }

    /// The namespace of the flag, else that of the context. That one is named once, because it is easy to forget.
    pub(crate) fn namespace<'a>(&'a self, cluster: &'a Cluster) -> &'a str {
        static NOTE: Once = Once::new();

        let own = cluster.transport().namespace();
        if self.namespace.is_none() && own != "default" {
            NOTE.call_once(|| {
                output::to_stderr(format_args!(
                    "namespace {own}, from the kubeconfig's context"
                ));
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
