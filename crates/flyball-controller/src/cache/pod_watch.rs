//! Watches the pods. A process does that once: its MetricSources begin before it leads, and its controller then uses their pods.

use flyball_client::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_client::path;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use tokio_util::sync::CancellationToken;

use super::feed::Feed;
use super::pod_index::{PodWithTarget, SharedPodIndex};
use super::watch::{Source, Watched};

/// Pods that are being watched already. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct WatchedPods {
    pub(crate) index: SharedPodIndex,
    /// One for each list.
    pub(crate) feeds: Vec<Feed>,
}

/// What the watches of all namespaces have in common.
pub(crate) struct PodWatcher {
    pub(crate) index: SharedPodIndex,
    pub(crate) transport: Transport,
    /// Each namespace has this limit for itself.
    pub(crate) rate: Rate,
    pub(crate) metrics: ClientMetrics,
    pub(crate) clock: Clock,
    pub(crate) stop: CancellationToken,
}

impl PodWatcher {
    /// Keeps the pods of a namespace (empty: of all) in the index, with the fields of `T`.
    pub(crate) fn follow<T: Watched + Into<PodWithTarget>>(&self, namespace: &str) -> Feed {
        // Until the pods are listed, a sync that needs them fails with the latest reason.
        let note_missing = {
            let index = self.index.clone();
            let namespace = namespace.to_owned();
            move |why| index.lock().miss(&namespace, why)
        };
        note_missing("they have not been listed yet".to_owned());

        let feed = Feed::new(None);
        let transport = feed.through(self.transport.clone(), note_missing);
        let client = ApiClient::new(
            transport,
            self.clock.clone(),
            self.rate,
            self.metrics.clone(),
        );

        let path = path::collection("", "v1", namespace, "pods");
        let source = Source::new(client, self.clock.clone(), path, "pods");
        let sink = feed.noting(self.index.sink(namespace));
        tokio::spawn(source.run::<T>(sink, self.stop.clone()));

        feed
    }
}
