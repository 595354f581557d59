//! Reads the three metrics APIs: resource, custom and external. Values are in thousandths; errors
//! have upstream's texts.
//!
//! Source: pkg/controller/podautoscaler/metrics/client.go, v1.37.2, and the clients of k8s.io/metrics it uses.

mod all_pods;
mod shared_external;
pub(crate) mod shared_list;

use std::sync::{Arc, Mutex, PoisonError};

use flyball_client::api_client::{ApiClient, Call, Rate};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::discovery::discover_group;
use flyball_client::path;
use flyball_client::rest_mapper::{MapError, Mapping, RestMapper};
use flyball_clock::Clock;
use flyball_hpa::metrics_list::{ExternalList, MetricList, PodMetricsList};
use thiserror::Error;

use crate::metrics::sources::Sources;

const EXTERNAL: &str = "external.metrics.k8s.io";
const CUSTOM: &str = "custom.metrics.k8s.io";
/// Versions of the custom metrics API that this client reads.
const CUSTOM_VERSIONS: [&str; 2] = ["v1beta2", "v1beta1"];

use flyball_hpa::metrics_list::Samples;

use shared_external::SharedExternal;
use shared_list::SharedLists;

/// Why there are no values. The texts are upstream's.
#[derive(Debug, Error)]
pub enum MetricsError {
    /// An API could not be read.
    #[error("unable to fetch metrics from {source_name} metrics API: {cause}")]
    Fetch {
        /// `resource`, `custom` or `external`.
        source_name: &'static str,
        /// The error.
        cause: FetchError,
    },
    /// An API returned an empty list.
    #[error("no metrics returned from {0} metrics API")]
    Empty(&'static str),
}

/// Why an API returned no list.
#[derive(Debug, Error)]
pub enum FetchError {
    /// The call failed.
    #[error(transparent)]
    Api(#[from] ApiError),
    /// No custom metrics API is registered.
    #[error("no custom metrics API (custom.metrics.k8s.io) registered")]
    NotRegistered,
    /// It is registered, but with no version that this client knows.
    #[error("no known available metric versions found")]
    NoKnownVersion,
    /// The kind of the described object is not known.
    #[error("unable to map kind {kind} to resource: {cause}")]
    NoMapping {
        /// `Kind` or `Kind.group`.
        kind: String,
        /// The mapper's error.
        cause: MapError,
    },
    /// There is not exactly one value.
    #[error("the custom metrics API server returned {0} results when we asked for exactly one")]
    NotOne(usize),
}

/// Which pods and series to read. Both selectors are text; an empty one matches everything.
#[derive(Clone, Copy, Debug)]
pub struct Query<'a> {
    /// Namespace of the autoscaler.
    pub namespace: &'a str,
    /// Metric or resource name.
    pub name: &'a str,
    /// Selector of the pods.
    pub pods: &'a str,
    /// Selector of the metric.
    pub metric: &'a str,
}

/// The object an Object metric describes.
#[derive(Clone, Copy, Debug)]
pub struct Described<'a> {
    /// API group; its version does not matter.
    pub group: &'a str,
    /// Kind.
    pub kind: &'a str,
    /// Name.
    pub name: &'a str,
}

/// The client of the three APIs. Cheap to clone.
#[derive(Clone, Debug)]
pub struct MetricsClient {
    client: ApiClient,
    /// For the values of custom and of external metrics.
    adapters: [ApiClient; 2],
    mapper: RestMapper,
    custom_version: Arc<Mutex<Option<&'static str>>>,
    lists: Option<SharedLists>,
    external: Option<SharedExternal>,
    sources: Option<Sources>,
}

impl MetricsClient {
    /// A client that shares the rate limit of `client`.
    pub fn new(client: ApiClient, mapper: RestMapper) -> Self {
        Self {
            adapters: [client.clone(), client.clone()],
            client,
            mapper,
            custom_version: Arc::default(),
            lists: None,
            external: None,
            sources: None,
        }
    }

    /// The same client with a limit for each adapter. A sync has already waited for its turn when it asks, so this only delays
    /// requests while others are being repeated, as after a 429.
    pub(crate) fn with_adapter_rate(mut self, rate: Option<Rate>) -> Self {
        if let Some(rate) = rate {
            self.adapters = [self.client.with_rate(rate), self.client.with_rate(rate)];
        }
        self
    }

    /// The same client with the MetricSources. Its own methods only ask the APIs.
    pub(crate) fn with_sources(self, sources: Option<Sources>) -> Self {
        Self { sources, ..self }
    }

    pub(crate) const fn sources(&self) -> Option<&Sources> {
        self.sources.as_ref()
    }

    /// The same client, which can share equal external queries and the lists of rounds. Lists of pod metrics have the limit
    /// `rate`, and are of all namespaces or else of each.
    #[must_use]
    pub(crate) fn with_shared_reads(
        mut self,
        clock: &Clock,
        rate: Rate,
        is_cluster_wide: bool,
    ) -> Self {
        let client = self.client.with_rate(rate).with_protobuf();
        self.lists = Some(SharedLists::new(client, clock.clone(), is_cluster_wide));
        self.external = Some(SharedExternal::new(clock.clone()));
        self
    }

    /// Sets whether HPAs share equal external queries. Call it once in each sync period.
    pub(crate) fn share_external(&self, is_on: bool) {
        if let Some(external) = &self.external {
            external.plan(is_on);
        }
    }

    pub(crate) fn lists(&self) -> Option<&SharedLists> {
        self.lists.as_ref()
    }

    /// Forgets the version of the custom metrics API, so that it is determined again.
    pub(crate) fn invalidate(&self) {
        *self
            .custom_version
            .lock()
            .unwrap_or_else(PoisonError::into_inner) = None;
    }

    /// The usage of a resource for each pod: of one container, or of all together.
    pub async fn resource(
        &self,
        query: Query<'_>,
        container: Option<&str>,
    ) -> Result<Samples, MetricsError> {
        let list = self.resources(query).await?;
        Ok(list.samples(query.name, container))
    }

    /// The usage of all resources and containers for each pod.
    pub(crate) async fn resources(&self, query: Query<'_>) -> Result<PodMetricsList, MetricsError> {
        let pods = path::collection("metrics.k8s.io", "v1beta1", query.namespace, "pods");
        let path = path::with_query(pods, &[("labelSelector", query.pods)]);
        let asked = Asked {
            resource: "pods.metrics.k8s.io",
            name: "",
        };
        let answer = self.client.call(Call::get(&path, asked)).await;
        let list: Result<PodMetricsList, _> = answer.and_then(|body| {
            serde_json::from_slice(&body).map_err(|cause| unreadable(&path, cause))
        });
        let list = list.map_err(|cause| fetch("resource", cause))?;
        if list.is_empty() {
            return Err(MetricsError::Empty("resource"));
        }
        Ok(list)
    }

    /// A metric for each pod.
    pub async fn pods(&self, query: Query<'_>) -> Result<Samples, MetricsError> {
        let place = ["pods", "*", query.name];
        let list = self
            .custom(query, &place)
            .await
            .map_err(|cause| fetch("custom", cause))?;
        if list.is_empty() {
            return Err(MetricsError::Empty("custom"));
        }
        Ok(list.samples())
    }

    /// The value of a metric for one object.
    pub async fn object(
        &self,
        query: Query<'_>,
        described: Described<'_>,
    ) -> Result<i64, MetricsError> {
        let value = self.object_value(query, described).await;
        value.map_err(|cause| fetch("custom", cause))
    }

    /// Every series of an external metric.
    pub async fn external(&self, query: Query<'_>) -> Result<Vec<i64>, MetricsError> {
        let path = external_path(query);
        let request = Box::pin(self.request_external(&path, query.name));
        match &self.external {
            Some(shared) => shared.values(&path, request).await,
            None => request.await,
        }
    }

    /// The values of an External metric, if the sync of another HPA has just read them.
    pub(crate) fn known_external(&self, query: Query<'_>) -> Option<Vec<i64>> {
        self.external.as_ref()?.known(&external_path(query))
    }

    async fn request_external(&self, path: &str, name: &str) -> Result<Vec<i64>, MetricsError> {
        let resource = format!("{name}.{EXTERNAL}");
        let asked = Asked {
            resource: &resource,
            name: "",
        };
        let [_, external] = &self.adapters;
        let list: ExternalList = external
            .object(Call::get(path, asked))
            .await
            .map_err(|cause| fetch("external", cause))?;
        if list.items.is_empty() {
            return Err(MetricsError::Empty("external"));
        }
        Ok(list
            .items
            .iter()
            .map(|item| item.value.milli_value())
            .collect())
    }

    async fn object_value(
        &self,
        query: Query<'_>,
        described: Described<'_>,
    ) -> Result<i64, FetchError> {
        let Described { group, kind, name } = described;
        let list = if kind == "Namespace" && group.is_empty() {
            // The namespace is always that of the autoscaler, whatever the object's name is.
            self.custom(query, &["metrics", query.name]).await?
        } else {
            let mappings = self.mapper.mappings(group, kind).await.map_err(|cause| {
                let kind = if group.is_empty() {
                    kind.to_owned()
                } else {
                    format!("{kind}.{group}")
                };
                FetchError::NoMapping { kind, cause }
            })?;
            let resource = mappings.first().map(Mapping::group_resource);
            self.custom(query, &[&resource.unwrap_or_default(), name, query.name])
                .await?
        };
        list.single().ok_or(FetchError::NotOne(list.len()))
    }

    /// Reads a list of the custom metrics API; `place` is the path after the namespace.
    async fn custom(&self, query: Query<'_>, place: &[&str]) -> Result<MetricList, FetchError> {
        let version = self.custom_version().await?;
        let [first, rest @ ..] = place else {
            return Err(FetchError::NotRegistered);
        };

        let mut path = path::collection(CUSTOM, version, query.namespace, first);
        for part in rest {
            path.push('/');
            path.push_str(&path::segment(part));
        }
        let path = path::with_query(
            path,
            &[
                ("labelSelector", query.pods),
                ("metricLabelSelector", query.metric),
            ],
        );

        let resource = format!("{first}.{CUSTOM}");
        let asked = Asked {
            resource: &resource,
            name: rest.first().copied().unwrap_or_default(),
        };
        let [custom, _] = &self.adapters;
        Ok(custom.object(Call::get(&path, asked)).await?)
    }

    /// The preferred version if this client knows it, else the first known one in the server's
    /// list.
    async fn custom_version(&self) -> Result<&'static str, FetchError> {
        let known = *self
            .custom_version
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if let Some(version) = known {
            return Ok(version);
        }

        let group = discover_group(&self.client, CUSTOM)
            .await?
            .ok_or(FetchError::NotRegistered)?;
        let mut served = group.preferred_version.iter().chain(&group.versions);
        let version = served
            .find_map(|served| {
                CUSTOM_VERSIONS
                    .iter()
                    .find(|known| **known == served.version)
            })
            .ok_or(FetchError::NoKnownVersion)?;

        *self
            .custom_version
            .lock()
            .unwrap_or_else(PoisonError::into_inner) = Some(version);
        Ok(version)
    }
}

fn external_path(query: Query<'_>) -> String {
    let all = path::collection(EXTERNAL, "v1beta1", query.namespace, query.name);
    path::with_query(all, &[("labelSelector", query.metric)])
}

fn fetch(source_name: &'static str, cause: impl Into<FetchError>) -> MetricsError {
    MetricsError::Fetch {
        source_name,
        cause: cause.into(),
    }
}

fn unreadable(path: &str, cause: serde_json::Error) -> ApiError {
    ApiError::Unreadable {
        method: http::Method::GET,
        path: path.to_owned(),
        cause,
    }
}

#[cfg(test)]
mod tests;
