//! The controller's handler for changes of HPAs, with an empty cache and queue. The suites call it
//! directly.

use std::sync::{Arc, Mutex};

use flyball_clock::Clock;
use flyball_controller::cache::hpa_cache::{HpaCache, HpaHandler, Records};
use flyball_controller::cache::selector_store::{Search, SelectorStore};
use flyball_controller::config::Config;
use flyball_controller::schedule::queue_metrics::QueueMetrics;
use flyball_controller::schedule::workqueue::WorkQueue;
use flyball_controller::telemetry::monitor::Monitor;
use flyball_hpa::kind::Kind;
use prometheus::Registry;

/// A handler that has seen no HPA yet.
pub(super) fn handler(
    config: &Config,
    clock: &Clock,
    registry: &Registry,
) -> prometheus::Result<HpaHandler> {
    let queue_metrics = QueueMetrics::register(registry)?;
    Ok(HpaHandler {
        kind: Kind::Native,
        is_served: true,
        cache: HpaCache::default(),
        records: Records {
            selectors: Arc::new(Mutex::new(SelectorStore::new(Search::Limited))),
            consistency: Arc::default(),
        },
        queue: WorkQueue::new(config.sync_period, clock.clone(), queue_metrics),
        monitor: Monitor::register(registry)?,
        gates: config.gates,
        spread: config.spread,
    })
}
