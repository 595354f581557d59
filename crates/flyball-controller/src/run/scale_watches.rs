//! Watches the workloads that many HPAs scale, so that their syncs need no request to read a scale.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use flyball_clock::Clock;
use http::{Request, StatusCode};
use http_body_util::Full;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tower::{BoxError, service_fn};

use crate::cache::hpa_cache::HpaCache;
use crate::cache::watch::Source;
use crate::client::api_client::{ApiClient, ClientMetrics, Rate};
use crate::client::path;
use crate::client::transport::Transport;
use crate::config::Kind;
use crate::scale::watched::{self, WatchedScales};

/// What the watches need.
pub(super) struct ScaleWatches {
    pub(super) cache: HpaCache,
    pub(super) scales: WatchedScales,
    pub(super) transport: Transport,
    pub(super) metrics: ClientMetrics,
    pub(super) rate: Rate,
    pub(super) clock: Clock,
    /// The namespaces to watch; an empty name means all.
    pub(super) namespaces: BTreeSet<String>,
    /// How many HPAs must scale a kind before it is watched.
    pub(super) from: usize,
    pub(super) tasks: TaskTracker,
    pub(super) stop: CancellationToken,
    /// The resources that are watched.
    pub(super) started: BTreeSet<&'static str>,
}

impl ScaleWatches {
    /// Starts the watches that are worth it now and do not run yet. They run until the controller
    /// stops.
    pub(super) fn start(&mut self) {
        let mut targets: BTreeMap<&str, usize> = BTreeMap::new();
        for hpa in [Kind::Native, Kind::Twin]
            .into_iter()
            .flat_map(|kind| self.cache.all(kind))
        {
            if let Some(resource) = watched::resource(&hpa.spec.scale_target_ref) {
                *targets.entry(resource).or_default() += 1;
            }
        }
        for (resource, count) in targets {
            if count >= self.from && self.started.insert(resource) {
                for namespace in &self.namespaces {
                    self.watch(resource, namespace);
                }
            }
        }
    }

    fn watch(&self, resource: &'static str, namespace: &str) {
        let stop = self.stop.child_token();
        let transport = until_refused(self.transport.clone(), stop.clone(), resource);
        let (clock, metrics) = (self.clock.clone(), self.metrics.clone());
        let client = ApiClient::new(transport, clock.clone(), self.rate, metrics);
        let all = path::collection("apps", "v1", namespace, resource);
        let source = Source::new(client, clock, all, resource);
        let sink = self.scales.sink(resource, namespace);
        self.tasks.spawn(source.run(sink, stop));
    }
}

/// The same transport; a watch that is not allowed or not served ends, because syncs also work
/// without it.
fn until_refused(
    transport: Transport,
    stop: CancellationToken,
    resource: &'static str,
) -> Transport {
    Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
        let (transport, stop) = (transport.clone(), stop.clone());
        async move {
            let answer = transport.send(request).await?;
            if matches!(
                answer.status(),
                StatusCode::FORBIDDEN | StatusCode::NOT_FOUND
            ) {
                tracing::info!(resource, "cannot watch; each sync reads its scale instead");
                stop.cancel();
            }
            Ok::<_, BoxError>(answer)
        }
    }))
}
