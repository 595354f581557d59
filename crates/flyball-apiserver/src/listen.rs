//! Serves HTTP/1.1 and HTTP/2 over TLS on one port. `gate` decides who has access. Clients may be
//! slow, broken or hostile.
//!
//! **Bound:** `h2` closes a connection if its client has reset more than 20 streams that are not processed yet.

mod gate;
mod origin;
mod pulse;

use std::convert::Infallible;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::{Request, Response};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use hyper_util::server::graceful::GracefulShutdown;
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;

use crate::adapter::AdapterService;
use crate::certs::Certs;
use crate::listen::gate::Caller;
use crate::listen::pulse::Pulse;
use crate::metrics_server::MetricsService;
use crate::refusal::Refusal;
use crate::respond::{self, Body};
use crate::service::Service;

pub(crate) use gate::{Authority, Gate};

/// Connections at the same time; more wait in the kernel's queue. kubectl needs one, a controller a few.
pub(crate) const CONNECTIONS_MAX: usize = 512;
/// Requests at the same time on one HTTP/2 connection. Upstream: `--http2-max-streams-per-connection`, 250 when not set.
const STREAMS_MAX: u32 = 250;
/// A client that does not finish its handshake or its headers in this time is dropped. Upstream: `ReadHeaderTimeout`, 32 s.
const PATIENCE: Duration = Duration::from_secs(32);
/// A request that takes longer, for example because its body comes slowly, is cancelled. This does not affect watches, whose response has started by then.
/// Upstream: `--request-timeout`, 60 s.
const REQUEST_MAX: Duration = Duration::from_mins(1);
/// Bytes of a request's head. Upstream: Go's `DefaultMaxHeaderBytes`, 1 MiB, far more than any client here sends.
const HEAD_BYTES_MAX: usize = 64 << 10;
/// How long to wait if no connection can be accepted. Upstream: Go's `http.Server`, up to a second.
const SHORTAGE: Duration = Duration::from_millis(100);
/// Open requests get this long to end at shutdown.
const FAREWELL: Duration = Duration::from_secs(5);

/// A listener could not serve.
#[derive(Debug, thiserror::Error)]
pub enum ListenError {
    /// The certificates cannot be used for TLS.
    #[error("the server's certificate cannot be used")]
    Certificate(#[source] Box<dyn std::error::Error + Send + Sync>),
    /// Accepting connections failed.
    #[error("the listener failed")]
    Accept(#[source] io::Error),
}

/// What answers.
#[derive(Clone, Debug)]
pub(crate) enum Front {
    /// A plane.
    Plane(Service),
    /// The metrics APIs of another cluster.
    Metrics(MetricsService),
    /// The custom metrics API, with values from elsewhere.
    Adapter(AdapterService),
}

impl Front {
    async fn answer<B>(&self, request: Request<B>) -> Response<Body>
    where
        B: http_body::Body<Data = Bytes>,
        B::Error: Into<respond::BoxError>,
    {
        match self {
            Self::Plane(service) => service.answer(request).await,
            Self::Metrics(service) => service.answer(&request),
            Self::Adapter(service) => service.answer(request.into_parts().0).await,
        }
    }
}

/// The settings for serving connections.
#[derive(Clone)]
pub(crate) struct Door {
    front: Front,
    gate: Gate,
    tls: TlsAcceptor,
}

/// Waits until there is a place for another connection.
async fn place(places: &Arc<Semaphore>) -> OwnedSemaphorePermit {
    Arc::clone(places)
        .acquire_owned()
        .await
        .expect("the semaphore is never closed")
}

/// Serves until `stopping`; then waits a moment for open requests.
pub(crate) async fn serve(
    listener: TcpListener,
    front: Front,
    certs: &Certs,
    gate: Gate,
    stopping: CancellationToken,
) -> Result<(), ListenError> {
    let door = Door::new(front, certs, gate)?;
    door.serve(listener, stopping).await
}

/// Accepts and serves connections, up to the limit.
async fn accept(
    listener: TcpListener,
    door: Door,
    places: Arc<Semaphore>,
    stopping: CancellationToken,
) -> Result<(), ListenError> {
    let graceful = GracefulShutdown::new();
    loop {
        let accepted = async { (place(&places).await, listener.accept().await) };
        let (place, stream) = tokio::select! {
            biased;
            () = stopping.cancelled() => break,
            (place, accepted) = accepted => match accepted {
                Ok((stream, _)) => (place, stream),
                Err(error) if is_transient(&error) => continue,
                Err(error) if is_shortage(&error) => {
                    tracing::warn!(%error, "a connection cannot be taken; trying again");
                    tokio::time::sleep(SHORTAGE).await;
                    continue;
                }
                Err(error) => return Err(ListenError::Accept(error)),
            },
        };

        let door = door.clone();
        let watcher = graceful.watcher();
        tokio::spawn(async move {
            let _place = place;
            // If this fails, responses are only slower.
            let _ = stream.set_nodelay(true);
            if let Err(error) = connection(stream, door, watcher).await {
                tracing::debug!(%error, "connection ended");
            }
        });
    }

    drop(listener);
    // Requests that have not finished by then are cancelled.
    let _ = tokio::time::timeout(FAREWELL, graceful.shutdown()).await;
    Ok(())
}

/// The client went away again.
fn is_transient(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::ConnectionAborted
            | io::ErrorKind::ConnectionReset
            | io::ErrorKind::Interrupted
    )
}

/// This process or host has no descriptor or buffer left: ENOMEM, ENFILE, EMFILE, ENOBUFS. It ends when connections are closed.
fn is_shortage(error: &io::Error) -> bool {
    matches!(error.raw_os_error(), Some(12 | 23 | 24 | 105))
}

fn tls(certs: &Certs, gate: &Gate) -> Result<ServerConfig, ListenError> {
    let chain: Result<Vec<_>, _> =
        CertificateDer::pem_slice_iter(certs.server.as_bytes()).collect();
    let chain = chain.map_err(|error| wrong(&error))?;
    let key = PrivateKeyDer::from_pem_slice(certs.server_key.as_bytes())
        .map_err(|error| wrong(&error))?;
    let provider = crypto_provider();
    let mut config = ServerConfig::builder_with_provider(Arc::clone(&provider))
        .with_safe_default_protocol_versions()
        .map_err(|error| ListenError::Certificate(Box::new(error)))?
        .with_client_cert_verifier(gate.verifier(provider)?)
        .with_single_cert(chain, key)
        .map_err(|error| ListenError::Certificate(Box::new(error)))?;
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Ok(config)
}

fn wrong(error: &rustls::pki_types::pem::Error) -> ListenError {
    ListenError::Certificate(error.to_string().into())
}

async fn connection<S>(
    stream: S,
    door: Door,
    watcher: hyper_util::server::graceful::Watcher,
) -> Result<(), respond::BoxError>
where
    S: AsyncRead + AsyncWrite + Send + Unpin + 'static,
{
    let stream = tokio::time::timeout(PATIENCE, door.tls.accept(stream)).await??;

    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(TokioTimer::new())
        .max_buf_size(HEAD_BYTES_MAX)
        .header_read_timeout(PATIENCE);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_header_list_size(HEAD_BYTES_MAX as u32)
        .max_concurrent_streams(STREAMS_MAX);

    let caller = door.gate.caller(stream.get_ref().1.peer_certificates());
    let pulse = Pulse::default();
    let beats = pulse.clone();
    let service = service_fn(move |request: Request<Incoming>| {
        let door = door.clone();
        let open = beats.begin();
        async move {
            let answer = door.answer(request, caller).await;
            Ok::<_, Infallible>(answer.map(|body| open.until_sent(body)))
        }
    });

    let serving = builder
        .serve_connection_with_upgrades(TokioIo::new(stream), service)
        .into_owned();
    tokio::select! {
        biased;
        ended = watcher.watch(serving) => ended,
        () = pulse.stopped() => Ok(()),
    }
}

impl Door {
    /// Fails if the certificates cannot be used.
    pub(crate) fn new(front: Front, certs: &Certs, gate: Gate) -> Result<Self, ListenError> {
        let tls = TlsAcceptor::from(Arc::new(tls(certs, &gate)?));
        Ok(Self { front, gate, tls })
    }

    /// Serves until `stopping`; then waits a moment for open requests.
    pub(crate) async fn serve(
        self,
        listener: TcpListener,
        stopping: CancellationToken,
    ) -> Result<(), ListenError> {
        let places = Arc::new(Semaphore::new(CONNECTIONS_MAX));
        accept(listener, self, places, stopping).await
    }

    async fn answer<B>(&self, request: Request<B>, caller: Caller) -> Response<Body>
    where
        B: http_body::Body<Data = Bytes>,
        B::Error: Into<respond::BoxError>,
    {
        // The front proxy uses the host name of the Service, which can be any name.
        if let Front::Plane(_) = &self.front
            && let Err(refusal) = origin::check(&request)
        {
            return respond::refused(&refusal);
        }
        let path = request.uri().path();
        if !self.gate.admits(path, request.headers(), caller) {
            return respond::refused(&Refusal::unauthorized());
        }
        tokio::time::timeout(REQUEST_MAX, self.front.answer(request))
            .await
            .unwrap_or_else(|_| respond::refused(&Refusal::timed_out()))
    }
}

/// The algorithms of TLS. They include no post-quantum ones.
#[expect(
    deprecated,
    reason = "kube uses ring, too, and the program has one provider"
)]
pub fn crypto_provider() -> Arc<rustls::crypto::CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

#[cfg(test)]
mod tests;
