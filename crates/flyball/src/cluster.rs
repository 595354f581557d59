//! The few requests that commands send to an API server themselves: read, create, patch and delete
//! an object.

use std::path::Path;

use flyball_clock::Clock;
use flyball_controller::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_controller::transport::Transport;
use prometheus::Registry;
use serde_json::Value;
use thiserror::Error;

/// Why a request failed, and what to do.
#[derive(Debug, Error)]
pub(crate) enum ClusterError {
    /// The kubeconfig is missing or cannot be used.
    #[error(
        "{path} cannot be used as a kubeconfig: start `flyball up` first, or name another one with --kubeconfig"
    )]
    Kubeconfig {
        /// The file.
        path: String,
        /// The cause.
        source: Box<dyn std::error::Error + Send + Sync>,
    },
    /// No response, or not one of an API server.
    #[error("the API server does not answer: is `flyball up` or `flyball plane` running?")]
    NoAnswer(#[source] Box<kube::Error>),
    /// The object exists already.
    #[error("it exists already")]
    Exists,
    /// Somebody else changed the object first; the server's message.
    #[error("{0}")]
    Conflict(String),
    /// There is no such object, or no such kind; the server's message.
    #[error("{0}")]
    Missing(String),
    /// The server refused the request; its message.
    #[error("{0}")]
    Refused(String),
    /// An object of an earlier run can't get the settings of a scenario; the server's message.
    #[error("{0}; it is from an earlier run, and --reset removes it")]
    Earlier(String),
    /// The load of an object cannot be changed.
    #[error("the load of {object} cannot be changed: {why}")]
    Load {
        /// Kind and name.
        object: String,
        /// The reason.
        why: String,
    },
}

/// A client for the cluster of a kubeconfig.
pub(crate) async fn connect(path: &Path) -> Result<kube::Client, ClusterError> {
    connect_to(Some(path)).await
}

/// The same; without a path, for the cluster that kubectl would use.
#[expect(clippy::unused_async, reason = "callers await it")]
pub(crate) async fn connect_to(path: Option<&Path>) -> Result<kube::Client, ClusterError> {
    Ok(api_client(path)?.to_kube())
}

/// The same with the controller's client, which can also read long lists.
pub(crate) fn api_client(path: Option<&Path>) -> Result<ApiClient, ClusterError> {
    let transport = Transport::connect_from(path, &std::env::vars_os().collect());
    let transport = transport.map_err(|error| ClusterError::Kubeconfig {
        path: path.map_or_else(
            || "the default kubeconfig".to_owned(),
            |path| path.display().to_string(),
        ),
        source: error.into(),
    })?;
    // A command sends only a few requests, so it needs no rate limit.
    let rate = Rate {
        per_second: -1.0,
        burst: 1,
    };
    let metrics = ClientMetrics::register(&Registry::new()).expect("the registry is empty");
    Ok(ApiClient::new(transport, Clock::system(), rate, metrics))
}

/// Reads the object at `path`.
pub(crate) async fn read(client: &kube::Client, path: &str) -> Result<Value, ClusterError> {
    send(client, http::Request::get(path), Vec::new()).await
}

/// Creates an object in the collection at `path`.
pub(crate) async fn create(
    client: &kube::Client,
    path: &str,
    object: &Value,
) -> Result<Value, ClusterError> {
    let request = http::Request::post(path).header("content-type", "application/json");
    send(client, request, object.to_string().into_bytes()).await
}

/// Merges `change` into the object at `path`.
pub(crate) async fn merge(
    client: &kube::Client,
    path: &str,
    change: &Value,
) -> Result<Value, ClusterError> {
    let request = http::Request::patch(path).header("content-type", "application/merge-patch+json");
    send(client, request, change.to_string().into_bytes()).await
}

/// Deletes the object at `path` with these options.
pub(crate) async fn delete(
    client: &kube::Client,
    path: &str,
    options: &Value,
) -> Result<(), ClusterError> {
    let request = http::Request::delete(path).header("content-type", "application/json");
    send(client, request, options.to_string().into_bytes()).await?;
    Ok(())
}

async fn send(
    client: &kube::Client,
    request: http::request::Builder,
    body: Vec<u8>,
) -> Result<Value, ClusterError> {
    let request = request
        .body(body)
        .expect("paths and headers of this program are valid");
    client.request(request).await.map_err(|error| match error {
        kube::Error::Api(status) if status.reason == "AlreadyExists" => ClusterError::Exists,
        kube::Error::Api(status) if status.reason == "Conflict" => {
            ClusterError::Conflict(status.message.clone())
        }
        kube::Error::Api(status) if status.code == 404 => {
            ClusterError::Missing(status.message.clone())
        }
        kube::Error::Api(status) => ClusterError::Refused(status.message.clone()),
        other => ClusterError::NoAnswer(Box::new(other)),
    })
}
