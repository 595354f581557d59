//! Which cluster and namespace a command works on: the flags of kubectl, for all commands. It sends no request.

use std::path::PathBuf;
use std::sync::Once;

use flyball_api::internal::CommandLine;
use flyball_clock::Clock;
use flyball_cluster::Cluster;
use flyball_controller::internal::connect_as;
use flyball_controller::transport::{ConnectError, Transport};
use thiserror::Error;

use crate::{data_dir, output};

/// The kubeconfig is missing or cannot be used.
#[derive(Debug, Error)]
#[error(
    "{path} cannot be used as a kubeconfig: start `flyball up` first, or name another one with --kubeconfig"
)]
pub(crate) struct KubeconfigError {
    path: String,
    source: Box<dyn std::error::Error + Send + Sync>,
}

/// There is no kubeconfig at all.
#[derive(Debug, Error)]
enum NoCluster {
    #[error("no cluster found: set KUBECONFIG, or start `flyball up` first")]
    NeverStarted,
    #[error("no cluster found: set KUBECONFIG. For the cluster of `flyball up`, run: {0}")]
    NotExported(CommandLine),
}

impl NoCluster {
    /// The error, with the kubeconfig of `flyball up` if the default data directory has one.
    fn with_advice() -> Self {
        match data_dir::choose(None).map(|folder| folder.join("kubeconfig")) {
            Ok(file) if file.is_file() => {
                let variable = format!("KUBECONFIG={}", file.display());
                Self::NotExported(CommandLine::new("export").arg(variable))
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
    /// The cluster. The error advises to start a local one, unless only the context is wrong.
    pub(crate) fn connect(&self) -> crate::Result<Cluster> {
        let transport = match self.transport() {
            // If KUBECONFIG is set, the other message says which files are missing.
            Err(ConnectError::NoCluster { .. })
                if self.kubeconfig.is_none() && std::env::var_os("KUBECONFIG").is_none() =>
            {
                Err(NoCluster::with_advice())?
            }
            Err(error @ ConnectError::NoCluster { .. }) if self.kubeconfig.is_none() => Err(error)?,
            Err(error) if self.context.is_none() => Err(KubeconfigError {
                path: self.kubeconfig.as_ref().map_or_else(
                    || "the default kubeconfig".to_owned(),
                    |path| path.display().to_string(),
                ),
                source: match error {
                    ConnectError::Kubeconfig { source, .. } if self.kubeconfig.is_some() => {
                        source.into()
                    }
                    other => other.into(),
                },
            })?,
            transport => transport?,
        };
        Ok(Cluster::new(transport, Clock::system()))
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

    /// The connection to the cluster, without that advice.
    pub(crate) fn transport(&self) -> Result<Transport, ConnectError> {
        let file = self.kubeconfig.as_deref();
        let context = self.context.as_deref();
        let environment = std::env::vars_os().collect();
        match &self.as_user {
            Some(user) => connect_as(file, context, &environment, user, &self.as_group),
            None => Transport::connect_in_context(file, context, &environment),
        }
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
