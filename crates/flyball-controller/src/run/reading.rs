//! Connects the clients that a sync reads with.

use flyball_client::api_client::{ApiClient, Rate};
use flyball_client::rest_mapper::RestMapper;
use flyball_clock::Clock;

use super::{Setup, UNLIMITED};
use crate::cache::hpa_cache::Records;
use crate::metrics::apis::MetricsClient;
use crate::scale::client::ScaleClient;
use crate::sync::gather::Gatherer;

/// What reads for a sync. `client` makes a client with its own rate limit.
pub(crate) fn gatherer(
    setup: &Setup,
    client: impl Fn(Rate) -> ApiClient,
    records: Records,
    clock: &Clock,
) -> Gatherer {
    let config = &setup.config;
    let mapper = RestMapper::new(client(config.rate));
    let mut metrics = MetricsClient::new(client(UNLIMITED), mapper.clone())
        .with_sources(setup.sources.clone())
        .with_adapter_rate(setup.adapter_rate);
    if config.shares_reads() {
        metrics = metrics.with_shared_reads(clock, config.rate, config.namespaces.is_empty());
    }

    let pods = setup.pods.as_ref().map(|pods| pods.index.clone());
    Gatherer {
        mapper,
        scales: ScaleClient::new(client(UNLIMITED)),
        metrics,
        pods: pods.unwrap_or_default(),
        records,
        clock: clock.clone(),
    }
}
