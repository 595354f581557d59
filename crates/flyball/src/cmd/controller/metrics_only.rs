//! A replica in the mode `metrics`. It has an admin endpoint, but no controller and no Lease.

use std::sync::Arc;

use flyball_controller::metrics::sources::Sources;
use flyball_controller::telemetry::admin::{Admin, Probes};
use tokio::net::TcpListener;

use super::Replica;

/// Runs the admin endpoint until the process is stopped.
pub(super) async fn serve(
    replica: Replica,
    sources: Sources,
    listener: TcpListener,
) -> crate::Result<()> {
    replica.registry.register(replica.rights.collector())?;
    let admin = Admin {
        registry: replica.registry,
        probes: Arc::new(SourcesProbes(sources)),
        clock: replica.clock,
    };

    admin
        .serve_to(replica.readers, listener, replica.stop)
        .await;
    Ok(())
}

struct SourcesProbes(Sources);

impl Probes for SourcesProbes {
    fn is_healthy(&self) -> bool {
        true
    }

    fn is_ready(&self) -> bool {
        self.0.is_ready()
    }

    fn why_not_ready(&self) -> String {
        "the MetricSources and their first values are being read".to_owned()
    }

    fn before_metrics(&self) {}
}
