//! The one reader of `explain`, `doctor`, `bundle` and Live.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::object;
use flyball_api::selector::Selector;
use flyball_client::transport::failure::ConnectionError;
use futures::future::{join_all, try_join};
use serde_json::Value;
use tokio::sync::OnceCell;

use super::collected::Collected;
use super::requests::Requests;
use super::scaled_objects::ScaledObjects;
use super::trimmed::Trimming;
use super::watch::WatchedList;
use crate::client::connect::{connect, while_connected};
use crate::client::{Cluster, ClusterError};
use crate::collect::all_autoscalers::autoscalers;
use crate::controller_flags::controller_flags;

/// Reads what decides autoscalers, once or again and again.
pub struct Reader {
    pub(super) cluster: Cluster,
    pub(super) keeps_watching: bool,
    pub(super) trimming: Trimming,
    /// Whether the usage of all pods is listed even for a few autoscalers.
    pub(crate) lists_all_usage: bool,
    /// The lists of the last reading, by their path.
    pub(super) watches: BTreeMap<String, Arc<WatchedList>>,
    flags: OnceCell<Option<Value>>,
}

impl Reader {
    /// A reader that keeps nothing between two readings.
    pub fn new(cluster: &Cluster) -> Self {
        Self::watching(cluster, false)
    }

    /// With `keeps_watching`, watches keep the large lists current for the next reading, until the reader is dropped.
    pub fn watching(cluster: &Cluster, keeps_watching: bool) -> Self {
        Self {
            cluster: cluster.clone(),
            keeps_watching,
            trimming: Trimming::PodsAndWorkloads,
            lists_all_usage: false,
            watches: BTreeMap::new(),
            flags: OnceCell::new(),
        }
    }

    /// The flags of the built-in controller. They rarely change, so only the first reading asks for them.
    pub(super) async fn controller_flags(&self) -> Option<Value> {
        let read = || controller_flags(&self.cluster);
        self.flags.get_or_init(read).await.clone()
    }

    /// Runs one of many readings. Its result only counts if the connection has worked before, during and after it.
    ///
    /// # Errors
    /// There is no connection. The watches are then given up, because they may have missed changes.
    pub async fn connected<T>(
        &mut self,
        read: impl AsyncFnOnce(&mut Self) -> T,
    ) -> Result<T, ConnectionError> {
        let cluster = self.cluster.clone();
        let check = || connect(&cluster, cluster.request_timeout);

        let reading = async {
            check().await?;
            let result = while_connected(&cluster, Box::pin(read(self))).await?;
            check().await.map(|()| result)
        };
        reading.await.inspect_err(|_| self.watches.clear())
    }

    /// Reads the autoscalers of a namespace, or of the cluster, whose labels match a selector.
    ///
    /// # Errors
    /// The autoscalers can't be listed.
    pub async fn overview(
        &mut self,
        namespace: Option<&str>,
        selector: &Selector,
    ) -> Result<Collected, ClusterError> {
        let requests = Requests::new(self, namespace.unwrap_or_default());

        let all = self
            .cluster
            .waits
            .during("autoscalers", autoscalers(&self.cluster, namespace));
        let scaled_objects = async { Ok(ScaledObjects::with_jobs(&requests, None).await) };
        let (all, scaled_objects) = Box::pin(try_join(all, scaled_objects)).await?;

        let is_wanted =
            |one: &Value| selector.matches_with(|label| one["metadata"]["labels"][label].as_str());
        let (wanted, others) = all.into_iter().partition(is_wanted);

        let collected = Box::pin(Collected::read(&requests, wanted, others, scaled_objects)).await;
        self.watches = requests.into_watches();
        Ok(collected)
    }

    /// Reads what these autoscalers need. The results are in the same order.
    pub async fn named(&mut self, wanted: &[Value]) -> Collected {
        let namespaces: BTreeSet<_> = wanted.iter().map(object::namespace).collect();
        let scope = match namespaces.first() {
            Some(only) if namespaces.len() == 1 => only,
            _ => "",
        };

        // A user who may not list the others still gets an answer.
        let lists = join_all(
            namespaces
                .iter()
                .map(|name| autoscalers(&self.cluster, Some(name))),
        )
        .await;
        let others = lists.into_iter().flatten().flatten().collect();

        let requests = Requests::new(self, scope);
        let collected = Box::pin(Collected::read(
            &requests,
            wanted.to_vec(),
            others,
            ScaledObjects::default(),
        ))
        .await;
        self.watches = requests.into_watches();
        collected
    }
}
