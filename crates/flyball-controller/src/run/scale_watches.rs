//! Watches the workloads that many HPAs scale, so that their syncs need no request to read a scale. A watch that is refused is
//! tried again like any other; syncs work without it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_client::path;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::cache::watch::Source;
use crate::scale::watched::{self, WatchedScales};

/// What the watches need.
pub(super) struct ScaleWatches {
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
    /// Starts the watches that are worth it for these HPAs and do not run yet. They run until the controller stops.
    pub(super) fn start(&mut self, hpas: &[Arc<HorizontalPodAutoscaler>]) {
        let mut targets: BTreeMap<&str, usize> = BTreeMap::new();
        for hpa in hpas {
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
        let clock = self.clock.clone();
        let metrics = self.metrics.clone();
        let client = ApiClient::new(self.transport.clone(), clock.clone(), self.rate, metrics);
        let all = path::collection("apps", "v1", namespace, resource);
        let source = Source::new(client, clock, all, resource).optional();
        let sink = self.scales.sink(resource, namespace);
        self.tasks.spawn(source.run(sink, self.stop.clone()));
    }
}
