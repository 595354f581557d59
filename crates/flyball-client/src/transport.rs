//! The connection to an API server, as one service that can be cloned. Each call of
//! [`Transport::send`] is one attempt; [`crate::api_client`] repeats them.

pub mod amazon;
pub mod choice;
mod connection;
mod credentials;
pub mod direct;
pub(crate) mod environment;
pub mod failure;
pub mod gateway;
pub mod gzip;
pub mod kubeconfig;
mod plugin;
mod proxy;
mod server;
mod terminal;
mod tls;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use flyball_clock::Clock;
use http::{Request, Response};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full};
use thiserror::Error;
use tower::util::BoxCloneSyncService;
use tower::{BoxError, Service, ServiceExt, service_fn};

use kubeconfig::KubeconfigError;
pub(crate) use server::CredentialsRenewed;
pub(crate) use server::ServerError;

use choice::{ClusterChoice, Session};
use environment::Environment;
use failure::ConnectionError;
use kubeconfig::Namespace;
use terminal::Terminal;

/// A response body, streamed.
pub type Body = UnsyncBoxBody<Bytes, BoxError>;

/// A connection to one API server. Cheap to clone.
#[derive(Clone)]
pub struct Transport {
    service: BoxCloneSyncService<Request<Full<Bytes>>, Response<Body>, BoxError>,
    namespace: Arc<str>,
    server: Arc<str>,
    /// Only if a user runs the command.
    session: Option<Arc<Session>>,
}

/// Why no connection to an API server can be set up.
#[derive(Debug, Error)]
pub enum ConnectError {
    /// The kubeconfig cannot be read, or has no cluster that can be used.
    #[error("cannot use kubeconfig {path:?}; name another one with --kubeconfig")]
    Kubeconfig {
        /// The file.
        path: String,
        /// The problem.
        #[source]
        source: KubeconfigError,
    },
    /// There is neither a kubeconfig nor a service account.
    #[error("no cluster found{}; name a kubeconfig with --kubeconfig or run inside a cluster", in_files(.files))]
    NoCluster {
        /// The kubeconfig files that were tried. Each is missing or empty.
        files: Vec<PathBuf>,
    },
    /// The configuration cannot be turned into a client, e.g. because of its certificates.
    #[error("cannot make a client for {server}")]
    Client {
        /// The server's URL.
        server: String,
        /// The problem.
        #[source]
        source: ServerError,
    },
}

impl Transport {
    /// A transport to a service in the same process.
    pub fn in_process<S, B>(service: S) -> Self
    where
        S: Service<Request<Full<Bytes>>, Response = Response<B>> + Clone + Send + Sync + 'static,
        S::Future: Send + 'static,
        S::Error: Into<BoxError>,
        B: http_body::Body<Data = Bytes> + Send + 'static,
        B::Error: Into<BoxError>,
    {
        let service = service.map_err(Into::into).map_response(boxed);
        Self {
            service: BoxCloneSyncService::new(service),
            namespace: "default".into(),
            server: "".into(),
            session: None,
        }
    }

    /// The namespace that a user means without naming one: that of the kubeconfig's context, or else of the pod.
    pub fn namespace(&self) -> &str {
        &self.namespace
    }

    /// The URL of the server in the kubeconfig; empty for other transports.
    pub fn server(&self) -> &str {
        &self.server
    }

    /// A transport to the cluster of `kubeconfig`. Without one, this process's environment decides:
    /// the files in `KUBECONFIG` or the default kubeconfig, else the service account of the pod.
    pub fn connect(kubeconfig: Option<&Path>) -> Result<Self, ConnectError> {
        Self::connect_from(kubeconfig, &std::env::vars_os().collect())
    }

    /// The same, with the given environment. It does not connect yet.
    pub(crate) fn connect_from(
        kubeconfig: Option<&Path>,
        environment: &Environment,
    ) -> Result<Self, ConnectError> {
        Self::connect_in_context(kubeconfig, None, environment)
    }

    /// The same, with this context of the kubeconfig in place of the current one.
    pub(crate) fn connect_in_context(
        kubeconfig: Option<&Path>,
        context: Option<&str>,
        environment: &Environment,
    ) -> Result<Self, ConnectError> {
        let choice = ClusterChoice {
            kubeconfig,
            context,
            ..ClusterChoice::default()
        };
        choice.find(environment)?.for_controller()
    }

    /// Sends one request.
    pub async fn send(&self, request: Request<Full<Bytes>>) -> Result<Response<Body>, BoxError> {
        self.service.clone().oneshot(request).await
    }

    /// The context and the address, for messages; `None` unless a user's command has made it from a kubeconfig.
    pub fn cluster_name(&self) -> Option<String> {
        Some(self.session.as_ref()?.access.name())
    }

    /// Whether its namespace is that of the pod in which a user's command runs.
    pub fn has_namespace_of_pod(&self) -> bool {
        let namespace = self.session.as_ref().map(|it| &it.access.namespace);
        matches!(namespace, Some(Some(Namespace::OfPod(_))))
    }

    /// Whether a credential plugin has the user's terminal at the moment.
    pub fn is_logging_in(&self) -> bool {
        terminal(self).is_some_and(Terminal::is_lent)
    }

    /// Waits until a request's time is over. The time that a user needs to log in doesn't count.
    pub async fn time_limit(&self, clock: &Clock, limit: Duration) {
        match terminal(self) {
            // The box keeps the requests of a controller small.
            Some(terminal) => Box::pin(terminal.sleep_outside_logins(clock, limit)).await,
            None => clock.sleep(limit).await,
        }
    }

    /// The same server and login, with connections that no other requests can fill.
    pub fn with_own_connections(&self) -> Result<Transport, ConnectionError> {
        match &self.session {
            Some(session) => {
                Session::open(session.access.clone(), session.server.credentials.clone())
            }
            None => Ok(self.clone()),
        }
    }

    /// Makes later requests use new connections. A silent one would otherwise stay in use until a ping fails.
    pub fn drop_connections(&self) {
        if let Some(session) = &self.session {
            session.server.connections.drop_all();
        }
    }

    /// The same transport, whose requests go through `send`. That gets the original one.
    #[must_use]
    pub fn wrapped<F>(
        self,
        send: impl Fn(Transport, Request<Full<Bytes>>) -> F + Clone + Send + Sync + 'static,
    ) -> Transport
    where
        F: Future<Output = Result<Response<Body>, BoxError>> + Send + 'static,
    {
        let inner = self.clone();
        let service = service_fn(move |request| send(inner.clone(), request));

        Self {
            service: BoxCloneSyncService::new(service),
            ..self
        }
    }
}

fn terminal(transport: &Transport) -> Option<&Terminal> {
    transport.session.as_ref()?.server.credentials.terminal()
}

impl fmt::Debug for Transport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Transport").finish_non_exhaustive()
    }
}

fn in_files(files: &[PathBuf]) -> String {
    let names: Vec<_> = files
        .iter()
        .map(|file| file.display().to_string())
        .collect();
    if names.is_empty() {
        return String::new();
    }
    format!(" in {}", names.join(", "))
}

fn boxed<B>(response: Response<B>) -> Response<Body>
where
    B: http_body::Body<Data = Bytes> + Send + 'static,
    B::Error: Into<BoxError>,
{
    response.map(|body| body.map_err(Into::into).boxed_unsync())
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn the_error_names_a_missing_kubeconfig() {
        let path = Path::new("/nonexistent/kubeconfig");
        let error = Transport::connect(Some(path)).expect_err("no file");
        let text =
            "cannot use kubeconfig \"/nonexistent/kubeconfig\"; name another one with --kubeconfig";
        assert_eq!(error.to_string(), text);
    }
}
