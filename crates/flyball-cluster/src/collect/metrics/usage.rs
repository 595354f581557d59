//! The usage of all pods, with one request.

use std::collections::BTreeMap;

use flyball_client::path::{collection, with_query};
use flyball_explain::doctor::apis::Api;
use serde_json::{Value, json};

use crate::client::Cluster;
use crate::collect::failure::{Failure, in_time};
use crate::collect::list::{Metadata, Page};

const GROUP: &str = Api::Resource.group();
pub(super) const VERSION: &str = "v1beta1";

/// The PodMetrics as JSON text, by namespace and name.
#[derive(Default)]
pub(crate) struct Usage(BTreeMap<String, BTreeMap<String, Box<str>>>);

impl Usage {
    /// Lists a namespace, or all if that is empty. A large list can take longer than the time limit. So it is only given up
    /// if the API doesn't respond to the request for `small_list` either.
    pub(crate) async fn list(
        cluster: &Cluster,
        namespace: &str,
        small_list: Option<String>,
    ) -> Result<Self, Failure> {
        let path = collection(GROUP, VERSION, namespace, "pods");
        let small_list = small_list.unwrap_or_else(|| {
            with_query(path.clone(), &[("labelSelector", "flyball.dev/none=none")])
        });

        let silence = async {
            cluster.clock.sleep(cluster.request_timeout / 5).await;
            match in_time(cluster, cluster.bytes(&small_list)).await {
                Err(failure) if failure.is_silence() => failure,
                _ => std::future::pending().await,
            }
        };
        let download = async {
            match cluster.bytes(&path).await {
                // This failure would count for all autoscalers, and some clusters have it now and then.
                Err(error) if error.code() == Some(503) => cluster.bytes(&path).await,
                response => response,
            }
        };
        let body = tokio::select! {
            biased;
            body = cluster.waits.during(GROUP, Box::pin(download)) => body?,
            failure = silence => return Err(failure),
        };

        let mut usage = Self::default();
        for item in serde_json::from_slice::<Page<'_>>(&body)?.items {
            let pod = Metadata::of(item.get())?;
            usage
                .0
                .entry(pod.namespace)
                .or_default()
                .insert(pod.name, item.get().into());
        }
        Ok(usage)
    }

    pub(super) fn get(&self, namespace: &str, pod: &str) -> Option<&str> {
        Some(self.0.get(namespace)?.get(pod)?)
    }

    /// The response that the API gives for these pods. They are found by name, because not every server returns labels.
    pub(super) fn of_pods<'a>(
        &self,
        namespace: &str,
        pods: impl Iterator<Item = &'a str>,
    ) -> Value {
        let items = pods.filter_map(|pod| self.get(namespace, pod));

        let mut list = json!({"apiVersion": format!("{GROUP}/{VERSION}")});
        list["items"] = items.flat_map(serde_json::from_str::<Value>).collect();
        list
    }

    /// The whole list, with only the time and the window of each item.
    pub(crate) fn times(&self) -> Value {
        let items = self
            .0
            .values()
            .flat_map(BTreeMap::values)
            .flat_map(|text| serde_json::from_str::<Value>(text));
        let times =
            items.map(|item| json!({"timestamp": item["timestamp"], "window": item["window"]}));

        Value::from_iter([("items", times.collect::<Value>())])
    }
}
