//! Connects the clients that a sync reads with.

use flyball_clock::Clock;

use super::{Extras, UNLIMITED};
use crate::cache::hpa_cache::Records;
use crate::cache::pod_index::SharedPodIndex;
use crate::client::api_client::{ApiClient, Rate};
use crate::client::rest_mapper::RestMapper;
use crate::config::Config;
use crate::metrics::apis::MetricsClient;
use crate::scale::client::ScaleClient;
use crate::sync::gather::Gatherer;

/// What reads for a sync. `client` makes a client with its own rate limit.
pub(super) fn gatherer(
    (config, extras): (&Config, &Extras),
    client: impl Fn(Rate) -> ApiClient,
    records: Records,
    clock: &Clock,
) -> Gatherer {
    let mapper = RestMapper::new(client(config.rate));
    let mut metrics = MetricsClient::new(client(UNLIMITED), mapper.clone())
        .with_sources(extras.sources.clone())
        .with_adapter_rate(extras.adapter_rate);
    if config.shares_reads() {
        metrics = metrics.with_shared_reads(clock, config.rate, config.namespaces.is_empty());
    }
    Gatherer {
        mapper,
        scales: ScaleClient::new(client(UNLIMITED)),
        metrics,
        pods: SharedPodIndex::default(),
        records,
        clock: clock.clone(),
    }
}
