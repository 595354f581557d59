//! Refuses a Prometheus that would give the past of other autoscalers than those that the user means.

use flyball_backtest::read::same_cluster::{Mismatch, compare_with_cluster};
use flyball_backtest::subject::Subject;
use flyball_client::prometheus::Prometheus;
use flyball_client::transport::direct::namespaces_of;
use flyball_cluster::client::Cluster;
use thiserror::Error;

use super::{PrometheusArgs, service};
use crate::exit::{Context as _, UsageError};
use crate::output::harmless;

/// The newest samples are not those of the cluster.
#[derive(Debug, Error)]
#[error(
    "Prometheus at {address} seems to have another cluster than {cluster}: {mismatch}.\n\
     Name this cluster's Prometheus with --prometheus, or its series with --cluster-label. \
     If you do mean the other cluster's past, add --prometheus-of-other-cluster."
)]
struct OtherCluster {
    address: String,
    cluster: String,
    mismatch: Mismatch,
}

crate::exit::exit_code!(Cluster: OtherCluster);

impl PrometheusArgs {
    /// Fails if Prometheus can't have the past of these workloads. `live` is the cluster that they were read from; manifests are not
    /// compared, because they may differ from what is deployed.
    pub(crate) async fn check_source(
        &self,
        client: &Prometheus,
        address: &str,
        live: Option<&Cluster>,
        subjects: &[Subject],
    ) -> crate::Result<()> {
        self.check_namespaces(subjects)?;

        let Some(live) = live.filter(|_| !self.prometheus_of_other_cluster) else {
            return Ok(());
        };
        let compared = compare_with_cluster(client, &self.cluster_label, live, subjects).await;

        match compared.with_context(|| harmless(address))? {
            None => Ok(()),
            Some(mismatch) => Err(OtherCluster {
                address: harmless(address),
                cluster: live.transport().cluster_name().unwrap_or_default(),
                mismatch,
            }
            .into()),
        }
    }

    /// OpenShift puts the URL's namespace in the place of the one in a query, so it would return the series of a namesake.
    fn check_namespaces(&self, subjects: &[Subject]) -> Result<(), UsageError> {
        let url = self.address().filter(|it| service(it).is_none());
        let covered = url.and_then(|url| namespaces_of(&self.access.endpoint(&url)));
        let covered = covered.unwrap_or_default();

        let mut namespaces = subjects.iter().map(Subject::namespace);
        match (
            covered.first(),
            namespaces.find(|name| !covered.iter().any(|it| it == name)),
        ) {
            (Some(first), Some(other)) => Err(UsageError(harmless(&format!(
                "the ?namespace= in the URL of Prometheus doesn't name the namespace {other}: change the URL, or use -n {first}"
            )))),
            _ => Ok(()),
        }
    }
}
