//! Holds the Lease of the controllers without an election, for `flyball up`, whose controller runs in the same process as its API
//! server. Other controllers then wait.
//!
//! It takes the Lease from anybody and never gives up, so that neither a restart nor a pause of the process stops its controller.

use std::time::Duration;

use flyball_api::time::MicroTime;
use flyball_client::path::collection;
use serde_json::json;
use tokio_util::task::AbortOnDropHandle;

use crate::client::{Cluster, ClusterError};

/// The defaults of kube-controller-manager.
const RENEW_EVERY: Duration = Duration::from_secs(2);
const LASTS_SECONDS: u32 = 15;
const HOLDER: &str = "flyball up";
/// A controller must start even if its API server is down.
const ANSWER_WITHIN: Duration = Duration::from_secs(2);

/// Takes the Lease with this namespace and name, and renews it until the result is dropped.
pub async fn hold(
    cluster: Cluster,
    (namespace, name): (&'static str, &'static str),
) -> AbortOnDropHandle<()> {
    claim(&cluster, namespace, name).await;
    AbortOnDropHandle::new(tokio::spawn(async move {
        loop {
            cluster.clock.sleep(RENEW_EVERY).await;
            claim(&cluster, namespace, name).await;
        }
    }))
}

/// Whether [`hold`] has taken this Lease; false if it can't be read.
pub async fn is_held(cluster: &Cluster, (namespace, name): (&str, &str)) -> bool {
    let path = format!("{}/{name}", leases(namespace));
    let lease = cluster.with_time_limit(ANSWER_WITHIN).read(&path).await;
    lease.is_ok_and(|lease| lease["spec"]["holderIdentity"] == HOLDER)
}

fn leases(namespace: &str) -> String {
    collection("coordination.k8s.io", "v1", namespace, "leases")
}

async fn claim(cluster: &Cluster, namespace: &str, name: &str) {
    let all = leases(namespace);
    let now = MicroTime::from_millis(cluster.clock.now_ms()).to_string();
    let lease = json!({
        "metadata": {"name": name},
        "spec": {"holderIdentity": HOLDER, "leaseDurationSeconds": LASTS_SECONDS, "renewTime": now},
    });
    let written = match cluster.merge(&format!("{all}/{name}"), &lease).await {
        Err(ClusterError::Missing(_)) => cluster.create(&all, &lease).await,
        written => written,
    };
    // If the store fails, no other controller can take the Lease either.
    if let Err(error) = written {
        tracing::debug!(%error, "the lease is not renewed");
    }
}
