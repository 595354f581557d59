//! Which cluster and namespace a command works on: the flags of kubectl, for all commands. It sends no request.

use std::ffi::OsString;
use std::path::PathBuf;

use flyball_clock::Clock;
use flyball_cluster::Cluster;
use flyball_controller::transport::{ConnectError, Transport};
use thiserror::Error;

use crate::output;

/// The flags of this file, which all have a value.
const FLAGS: [&str; 4] = ["-n", "--namespace", "--kubeconfig", "--context"];

/// The kubeconfig is missing or cannot be used.
#[derive(Debug, Error)]
#[error(
    "{path} cannot be used as a kubeconfig: start `flyball up` first, or name another one with --kubeconfig"
)]
pub(crate) struct KubeconfigError {
    path: String,
    source: Box<dyn std::error::Error + Send + Sync>,
}

/// Which cluster.
#[derive(Debug, clap::Args)]
pub(crate) struct KubeconfigArgs {
    /// Kubeconfig of the cluster; by default the one that kubectl uses, and inside a cluster the service account
    #[arg(long, value_name = "FILE")]
    pub(crate) kubeconfig: Option<PathBuf>,

    /// Context of the kubeconfig [default: its current one]
    #[arg(long, value_name = "NAME")]
    pub(crate) context: Option<String>,
}

/// Which namespace of which cluster.
#[derive(Debug, clap::Args)]
pub(crate) struct ClusterArgs {
    /// Namespace [default: that of the kubeconfig's context]
    #[arg(short, long)]
    pub(crate) namespace: Option<String>,

    #[command(flatten)]
    pub(crate) config: KubeconfigArgs,
}

impl KubeconfigArgs {
    /// The cluster. The error advises to start a local one, unless only the context is wrong.
    pub(crate) fn connect(&self) -> anyhow::Result<Cluster> {
        let transport = match self.transport() {
            Err(error) if self.context.is_none() => Err(KubeconfigError {
                path: self.kubeconfig.as_ref().map_or_else(
                    || "the default kubeconfig".to_owned(),
                    |path| path.display().to_string(),
                ),
                source: error.into(),
            })?,
            transport => transport?,
        };
        Ok(Cluster::new(transport, Clock::system()))
    }

    /// The connection to the cluster, without that advice.
    pub(crate) fn transport(&self) -> Result<Transport, ConnectError> {
        let (file, context) = (self.kubeconfig.as_deref(), self.context.as_deref());
        Transport::connect_in_context(file, context, &std::env::vars_os().collect())
    }
}

impl ClusterArgs {
    /// The namespace of the flag, else that of the context. That one is named, because it is easy to forget.
    pub(crate) fn namespace<'a>(&'a self, cluster: &'a Cluster) -> &'a str {
        let own = cluster.transport().namespace();
        if self.namespace.is_none() && own != "default" {
            output::talk(format_args!(
                "namespace {own}, from the kubeconfig's context"
            ));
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

/// Moves these flags behind the subcommand, because kubectl also takes them before it. Global flags of clap would be accepted and
/// ignored by the commands without a cluster.
pub(crate) fn with_command_first(mut words: Vec<OsString>) -> Vec<OsString> {
    let mut at = 1;
    while let Some(word) = words.get(at).and_then(|word| word.to_str()) {
        let has_value = word.starts_with("-n")
            || word
                .split_once('=')
                .is_some_and(|(flag, _)| FLAGS.contains(&flag));
        if FLAGS.contains(&word) {
            at += 2;
        } else if has_value {
            at += 1;
        } else {
            words[1..=at].rotate_right(1);
            break;
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_of_the_cluster_may_come_before_the_command() {
        for (typed, parsed) in [
            ("flyball -n shop explain web", "flyball explain -n shop web"),
            (
                "flyball --context=a -nshop --kubeconfig b doctor",
                "flyball doctor --context=a -nshop --kubeconfig b",
            ),
            ("flyball explain -n shop", "flyball explain -n shop"),
            ("flyball --help", "flyball --help"),
            ("flyball -n", "flyball -n"),
            ("flyball", "flyball"),
        ] {
            let words = |line: &str| line.split(' ').map(OsString::from).collect::<Vec<_>>();
            assert_eq!(with_command_first(words(typed)), words(parsed));
        }
    }
}
