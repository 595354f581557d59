//! The three metrics APIs for another cluster. Its pods, nodes and workloads are mirrored in
//! memory, the load model computes their usage, and the cluster's aggregator calls this server. The
//! responses are the same as the embedded API server's (`metrics_api`). The caller keeps [`Mirror`] up to date.
//!
//! # Who has access
//!
//! The aggregator of a kube-apiserver, which has a front proxy certificate and has authenticated
//! and authorized each request; or everybody with [`Admission::Everybody`]. `/healthz`, `/livez`,
//! `/readyz` and `/version` are public. Nothing can be changed here.
//!
//! # Bounds
//!
//! | what | bound | beyond it |
//! |---|---|---|
//! | the mirror | one entry for each object of the cluster, with only the fields that metrics need ([`mirror`]) | removed with the object |
//! | past loads | 4096 steps or 15 minutes for each workload | the oldest are removed |
//! | requests at the same time | 600 | 429, `Retry-After: 1` |
//! | connections, handshakes, heads | as the plane's | as the plane's |
//!
//! The CLI fills the mirror with six of the controller's list/watch loops, which retry without end.

mod kept;
pub mod mirror;
mod service;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::{fs, io};

use flyball_clock::Clock;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use crate::certs::{Certs, CertsError, Named};
use crate::listen::{self, Authority, Front, Gate, ListenError};
use mirror::Mirror;
pub(crate) use service::MetricsService;

/// The served groups with their versions, the preferred one first.
pub const VERSIONS: [(&str, &[&str]); 3] = crate::metrics_api::GROUPS;

/// Who may ask for metrics.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Admission {
    /// A front proxy.
    FrontProxy {
        /// Its certificate authorities, as PEM. Upstream: `--requestheader-client-ca-file`.
        authorities: String,
        /// Common names of its certificates; empty for any. Upstream: `--requestheader-allowed-names`.
        names: Vec<String>,
    },
    /// Everybody who can reach the address.
    Everybody,
}

/// The configuration of a metrics server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricsConfig {
    /// The address to listen on; port 0 is any free one.
    pub listen: SocketAddr,
    /// DNS names in its certificate besides `localhost`: that of its Service.
    pub names: Vec<String>,
    /// The folder for its certificates; without one, new ones are created at each start.
    pub folder: Option<PathBuf>,
    /// Who may ask.
    pub admission: Admission,
}

/// A metrics server could not be created, or cannot listen.
#[derive(Debug, thiserror::Error)]
pub enum MetricsServerError {
    /// The certificates of its folder.
    #[error(transparent)]
    Certs(#[from] CertsError),
    /// The folder.
    #[error("the folder {} cannot be made", folder.display())]
    Folder {
        /// Which one.
        folder: PathBuf,
        /// Why.
        source: io::Error,
    },
    /// The front proxy's authorities.
    #[error("the authorities of the front proxy cannot be used: {0}")]
    Authorities(String),
    /// The address is in use, or does not belong to this host.
    #[error("cannot listen on {address}: choose another address")]
    Bind {
        /// The address.
        address: SocketAddr,
        /// Why.
        source: io::Error,
    },
}

/// A metrics server that is ready to listen.
#[derive(Debug)]
pub struct MetricsServer {
    listen: SocketAddr,
    certs: Certs,
    gate: Gate,
    mirror: Mirror,
}

impl MetricsServer {
    /// Reads or creates the certificates, and creates an empty mirror.
    ///
    /// # Errors
    /// [`MetricsServerError`], with one variant for each solution.
    pub fn open(config: MetricsConfig, clock: Clock) -> Result<Self, MetricsServerError> {
        let named = Named {
            address: config.listen.ip(),
            names: config.names,
        };
        let certs = match config.folder {
            None => Certs::make(&named, clock.now_ms())?,
            Some(folder) => {
                fs::create_dir_all(&folder).map_err(|source| MetricsServerError::Folder {
                    folder: folder.clone(),
                    source,
                })?;
                Certs::of_folder(&folder, &named, clock.now_ms())?
            }
        };

        let gate = match config.admission {
            Admission::Everybody => Gate::Open,
            Admission::FrontProxy { authorities, names } => Gate::Certificate(Arc::new(
                Authority::new(&authorities, names)
                    .map_err(|why| MetricsServerError::Authorities(why.0))?,
            )),
        };

        Ok(Self {
            listen: config.listen,
            certs,
            gate,
            mirror: Mirror::new(clock),
        })
    }

    /// The mirror from which the responses are computed. Until it is filled, they are 503.
    pub fn mirror(&self) -> Mirror {
        self.mirror.clone()
    }

    /// The certificate authority of the server, as PEM: the `caBundle` of its APIServices.
    pub fn authority(&self) -> &str {
        &self.certs.ca
    }

    /// A listener on the configured address.
    ///
    /// # Errors
    /// [`MetricsServerError::Bind`].
    pub async fn bind(&self) -> Result<TcpListener, MetricsServerError> {
        let address = self.listen;
        let bound = TcpListener::bind(address).await;
        bound.map_err(|source| MetricsServerError::Bind { address, source })
    }

    /// Serves `listener` until `stopping`.
    ///
    /// # Errors
    /// [`ListenError`].
    pub async fn serve(
        self,
        listener: TcpListener,
        stopping: CancellationToken,
    ) -> Result<(), ListenError> {
        let front = Front::Metrics(MetricsService::new(self.mirror));
        listen::serve(listener, front, &self.certs, self.gate, stopping).await
    }
}

#[cfg(test)]
mod tests;
