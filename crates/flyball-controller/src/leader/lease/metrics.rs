//! Metrics of an election under client-go's names.
//!
//! Source: component-base/metrics/prometheus/clientgo/leaderelection/metrics.go, v0.37.2.

use prometheus::{IntCounterVec, IntGaugeVec, Opts, Registry, core::Collector};

/// Whether this replica leads, and how often it had to read the Lease before it could renew it.
#[derive(Clone, Debug)]
pub struct ElectionMetrics {
    pub(super) leads: IntGaugeVec,
    pub(super) slow_path: IntCounterVec,
}

impl ElectionMetrics {
    /// Registers the metrics.
    pub fn register(registry: &Registry) -> prometheus::Result<Self> {
        let metrics = Self {
            leads: IntGaugeVec::new(
                Opts::new(
                    "leader_election_master_status",
                    "[ALPHA] Gauge of if the reporting system is master of the relevant lease, 0 indicates backup, 1 indicates master. 'name' is the string used to identify the lease. Please make sure to group by name.",
                ),
                &["name"],
            )?,
            slow_path: IntCounterVec::new(
                Opts::new(
                    "leader_election_slowpath_total",
                    "[ALPHA] Total number of slow path exercised in renewing leader leases. 'name' is the string used to identify the lease. Please make sure to group by name.",
                ),
                &["name"],
            )?,
        };
        for collector in metrics.collectors() {
            registry.register(collector)?;
        }
        Ok(metrics)
    }

    /// All metrics.
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.leads.clone()),
            Box::new(self.slow_path.clone()),
        ]
    }
}
