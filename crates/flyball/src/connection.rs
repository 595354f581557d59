//! Which cluster a command works on. It sends no request.

use std::path::Path;

use flyball_clock::Clock;
use flyball_cluster::Cluster;
use flyball_controller::transport::{ConnectError, Transport};
use thiserror::Error;

/// The kubeconfig is missing or cannot be used.
#[derive(Debug, Error)]
#[error(
    "{path} cannot be used as a kubeconfig: start `flyball up` first, or name another one with --kubeconfig"
)]
pub(crate) struct KubeconfigError {
    path: String,
    source: Box<dyn std::error::Error + Send + Sync>,
}

/// The cluster of a kubeconfig; without a path, the one that kubectl would use.
pub(crate) fn connect(path: Option<&Path>) -> Result<Cluster, KubeconfigError> {
    let transport = transport(path).map_err(|error| KubeconfigError {
        path: path.map_or_else(
            || "the default kubeconfig".to_owned(),
            |path| path.display().to_string(),
        ),
        source: error.into(),
    })?;
    Ok(Cluster::new(transport, Clock::system()))
}

/// The connection to the same cluster, without the advice to start a local one.
pub(crate) fn transport(path: Option<&Path>) -> Result<Transport, ConnectError> {
    Transport::connect_from(path, &std::env::vars_os().collect())
}
