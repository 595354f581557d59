//! The connection to a cluster, and single requests for objects as JSON. It leaves repetitions to
//! [`ApiClient`].

pub mod connect;
pub mod waits;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use flyball_client::api_client::{ApiClient, Call, ClientMetrics, Rate};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path::{collection, segment, with_query};
use flyball_client::rest_mapper::{MapError, Mapping, RestMapper};
use flyball_client::transport::failure::ConnectionError;
use flyball_client::transport::gateway::{is_gateway_page, marking_gateway_pages};
use flyball_client::transport::gzip::compressed;
use flyball_client::transport::{Body, Transport};
use flyball_clock::Clock;
use flyball_hpa::kind::Kind;
use http::Method;
use prometheus::Registry;
use serde_json::Value;
use thiserror::Error;
use tokio::sync::Mutex;

use connect::SharedInfo;
use waits::Waits;

const JSON: &str = "application/json";
/// The default of `--request-timeout`. The API server itself gives up on a metrics API after 5 s or more.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// **Bound:** the size of one unpacked response, in bytes.
const UNPACKED_MAX: u64 = 1 << 30;
const UNNAMED: Asked<'static> = Asked {
    resource: "",
    name: "",
};
/// A command sends only a few requests, so it needs no rate limit.
const UNLIMITED: Rate = Rate {
    per_second: -1.0,
    burst: 1,
};

/// Why a request failed.
#[derive(Debug, Error)]
pub enum ClusterError {
    /// No response, or not one of an API server.
    #[error("the request got no response from the API server")]
    NoAnswer(#[source] Box<ApiError>),
    /// The login, a certificate, the network or the server has failed; the whole message, with what to do.
    #[doc(hidden)]
    #[error("{0}")]
    Connection(String),
    /// A gateway has refused the request; the whole message, with what to do.
    #[doc(hidden)]
    #[error("{0}")]
    Gateway(String),
    /// The object exists already.
    #[error("it exists already")]
    Exists,
    /// Somebody else changed the object first; the server's message.
    #[error("{0}")]
    Conflict(String),
    /// There is no such object, or no such kind; the server's message.
    #[error("{0}")]
    Missing(String),
    /// There is no such namespace; its name.
    #[error("there is no namespace {0}: `kubectl get namespaces` lists them")]
    NoNamespace(String),
    /// The server refused the request; its message.
    #[error("{0}")]
    Refused(String),
    /// An object of an earlier run can't get the settings of a scenario; the server's message.
    #[error("{0}; it is from an earlier run, and --reset removes it")]
    Earlier(String),
}

impl From<ApiError> for ClusterError {
    fn from(error: ApiError) -> Self {
        match error {
            ApiError::Status {
                code,
                reason,
                message,
            } => match (code, reason.as_str()) {
                (_, "AlreadyExists") => Self::Exists,
                (_, "Conflict") => Self::Conflict(message),
                (404, _) => Self::Missing(message),
                _ => Self::Refused(message),
            },
            other => Self::NoAnswer(Box::new(other)),
        }
    }
}

impl From<ConnectionError> for ClusterError {
    fn from(error: ConnectionError) -> Self {
        Self::Connection(error.to_string())
    }
}

/// A connection to the API server of a cluster. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Cluster {
    pub(crate) client: ApiClient,
    /// The source of time.
    pub clock: Clock,
    /// The time limit for a metric, and for the checks of `doctor`.
    pub(crate) request_timeout: Duration,
    pub(crate) waits: Waits,
    info: SharedInfo,
    transport: Transport,
    /// Locked, so that of many lookups at the same time only the first one reads the discovery.
    mapper: Arc<Mutex<RestMapper>>,
}

impl Cluster {
    /// The cluster that `transport` leads to. No request is sent yet.
    #[expect(clippy::missing_panics_doc, reason = "the registry is new")]
    pub fn new(transport: Transport, clock: Clock) -> Self {
        let metrics = ClientMetrics::register(&Registry::new()).expect("the registry is empty");
        let info = SharedInfo::default();
        let unpacked = compressed(transport.clone(), UNPACKED_MAX);
        let client = ApiClient::new(
            marking_gateway_pages(info.reading_dates(unpacked, clock.clone())),
            clock.clone(),
            UNLIMITED,
            metrics,
        );
        Self {
            mapper: Arc::new(Mutex::new(RestMapper::new(client.clone()))),
            client,
            clock,
            request_timeout: REQUEST_TIMEOUT,
            waits: Waits::default(),
            info,
            transport,
        }
    }

    /// The same cluster, with a time limit for each request.
    pub(crate) fn with_time_limit(&self, limit: Duration) -> Self {
        let client = self.client.with_time_limit(limit);
        Self {
            mapper: Arc::new(Mutex::new(RestMapper::new(client.clone()))),
            client,
            ..self.clone()
        }
    }

    /// The connection itself, which also knows the namespace of the kubeconfig.
    pub fn transport(&self) -> &Transport {
        &self.transport
    }

    /// Reads the object at `path`.
    pub async fn read(&self, path: &str) -> Result<Value, ClusterError> {
        self.get(path).await.map_err(|error| self.explained(error))
    }

    /// The same cluster with another time limit for metrics.
    #[must_use]
    pub fn with_request_timeout(self, request_timeout: Duration) -> Self {
        Self {
            request_timeout,
            ..self
        }
    }

    /// The minor version of the server's Kubernetes, such as 34. `None` if it doesn't tell, which some clusters forbid.
    pub async fn minor_version(&self) -> Option<u8> {
        let limited = self.with_time_limit(self.request_timeout);
        connect::read_version(&limited).await.ok()?
    }

    /// Lists the collection at `path`, and gives each page to `take`. So no response gets too large.
    pub async fn pages(
        &self,
        path: &str,
        mut take: impl FnMut(&Value),
    ) -> Result<(), ClusterError> {
        let mut token = String::new();
        loop {
            let page = with_query(path.to_owned(), &[("limit", "250"), ("continue", &token)]);
            let list = self.get(&page).await.map_err(|error| match error.code() {
                // Callers skip a list that is refused, but these say nothing about permissions.
                Some(401 | 429 | 500..) if !is_gateway_page(&error) => {
                    ConnectionError::of_request(&self.transport, &error).into()
                }
                _ => self.explained(error),
            })?;
            take(&list);
            match list["metadata"]["continue"].as_str() {
                None | Some("") => return Ok(()),
                Some(next) => next.clone_into(&mut token),
            }
        }
    }

    /// Reads an autoscaler of one kind.
    pub async fn autoscaler(
        &self,
        kind: Kind,
        namespace: &str,
        name: &str,
    ) -> Result<Value, ClusterError> {
        let all = collection(kind.group(), "v2", namespace, "horizontalpodautoscalers");
        self.read(&format!("{all}/{}", segment(name))).await
    }

    /// Merges `change` into the object at `path`, and returns the result.
    pub async fn merge(&self, path: &str, change: &Value) -> Result<Value, ClusterError> {
        let body = Some(("application/merge-patch+json", change));
        self.send(Method::PATCH, path, body)
            .await
            .map_err(|error| self.explained(error))
    }

    /// Fails if the server says that there is no such namespace. Call it when nothing was found, because a list is just empty then.
    pub(crate) async fn check_namespace(&self, name: Option<&str>) -> Result<(), ClusterError> {
        let Some(name) = name else { return Ok(()) };
        match self
            .read(&format!("/api/v1/namespaces/{}", segment(name)))
            .await
        {
            Err(ClusterError::Missing(_)) => Err(ClusterError::NoNamespace(name.to_owned())),
            // Not everybody may read namespaces.
            _ => Ok(()),
        }
    }

    /// Creates an object in the collection at `path`.
    pub async fn create(&self, path: &str, object: &Value) -> Result<Value, ClusterError> {
        self.post(path, object)
            .await
            .map_err(|error| self.explained(error))
    }

    /// Deletes the object at `path` with these options.
    pub async fn delete(&self, path: &str, options: &Value) -> Result<(), ClusterError> {
        self.send(Method::DELETE, path, Some((JSON, options)))
            .await
            .map_err(|error| self.explained(error))?;
        Ok(())
    }

    /// [`Self::read`] for callers that need the status code.
    pub(crate) async fn get(&self, path: &str) -> Result<Value, ApiError> {
        self.send(Method::GET, path, None).await
    }

    /// [`Self::get`] without parsing the response.
    pub(crate) async fn bytes(&self, path: &str) -> Result<Bytes, ApiError> {
        self.client.call(Call::get(path, UNNAMED)).await
    }

    /// Opens a watch.
    pub(crate) async fn stream(&self, path: &str) -> Result<Body, ApiError> {
        self.client.stream(path, UNNAMED).await
    }

    /// [`Self::create`] for callers that need the status code.
    pub(crate) async fn post(&self, path: &str, object: &Value) -> Result<Value, ApiError> {
        self.send(Method::POST, path, Some((JSON, object))).await
    }

    /// The resource of a kind in its preferred version, as the controller finds it; `None` if the server has no such kind.
    pub(crate) async fn mapping(
        &self,
        group: &str,
        kind: &str,
    ) -> Result<Option<Mapping>, ClusterError> {
        match self.mapper.lock().await.mappings(group, kind).await {
            Ok(mappings) => Ok(mappings.into_iter().next()),
            Err(MapError::NoKind { .. }) => Ok(None),
            Err(MapError::Discovery(error)) => Err(error.into()),
        }
    }

    /// If a user's connection or login has failed, the error says which, and names the cluster.
    fn explained(&self, error: ApiError) -> ClusterError {
        if is_gateway_page(&error) {
            let error = ConnectionError::of_request(&self.transport, &error);
            return ClusterError::Gateway(error.to_string());
        }
        if matches!(error.code(), None | Some(401)) && self.transport.cluster_name().is_some() {
            return ConnectionError::of_request(&self.transport, &error).into();
        }
        error.into()
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        body: Option<(&'static str, &Value)>,
    ) -> Result<Value, ApiError> {
        let call = Call {
            method,
            path,
            asked: UNNAMED,
            body: body.map(|(media_type, body)| (media_type, body.to_string().into_bytes())),
        };
        self.client.object(call).await
    }
}
