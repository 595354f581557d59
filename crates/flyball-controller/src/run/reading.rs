//! Connects the clients that a sync reads with.

use flyball_client::api_client::{ApiClient, Rate};
use flyball_client::rest_mapper::RestMapper;
use flyball_clock::Clock;

use super::UNLIMITED;
use crate::cache::hpa_cache::Records;
use crate::config::Config;
use crate::metrics::apis::MetricsClient;
use crate::metrics::sources::Sources;
use crate::scale::client::ScaleClient;
use crate::sync::gather::Gatherer;

/// What reads for a sync. `client` makes a client with its own rate limit.
pub(crate) fn gatherer(
    config: &Config,
    sources: Option<Sources>,
    client: impl Fn(Rate) -> ApiClient,
    records: Records,
    clock: &Clock,
) -> Gatherer {
    let pods = sources.as_ref().map(|sources| sources.watched_pods().index);
    let mapper = RestMapper::new(client(config.rate));
    let mut metrics = MetricsClient::new(client(UNLIMITED), mapper.clone())
        .with_sources(sources)
        .with_adapter_rate(config.adapter_rate);
    if config.shares_reads() {
        metrics = metrics.with_shared_reads(clock, config.rate, config.namespaces.is_empty());
    }

    Gatherer {
        mapper,
        scales: ScaleClient::new(client(UNLIMITED)),
        metrics,
        pods: pods.unwrap_or_default(),
        records,
        clock: clock.clone(),
    }
}
