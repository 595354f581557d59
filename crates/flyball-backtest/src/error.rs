//! Why a whole backtest fails. What only concerns one autoscaler is in its row.

use flyball_client::prometheus::QueryError;
use flyball_cluster::client::ClusterError;
use thiserror::Error;

/// Why there is no report.
#[derive(Debug, Error)]
pub enum BacktestError {
    /// Prometheus does not answer.
    #[error(transparent)]
    Query(#[from] QueryError),
    /// Prometheus lacks series without which nothing can be said. The text names them, with the remedy.
    #[error("{0}")]
    Series(String),
    /// Prometheus has the series of several clusters; their names.
    #[error("Prometheus has series of several clusters ({}): choose one with --cluster-label cluster=NAME", .0.join(", "))]
    Clusters(Vec<String>),
    /// The Services of the cluster can't be listed.
    #[error("Prometheus can't be looked for")]
    Services(#[source] ClusterError),
    /// No Service is a Prometheus with the needed series. The text says what was tried.
    #[error("no Prometheus was found{0}")]
    NotFound(String),
    /// A Service looks like a Prometheus, but gives no answer through the API server; its place, and why.
    #[doc(hidden)]
    #[error("service/{0} does not answer through the API server")]
    OutOfReach(String, #[source] QueryError),
}
