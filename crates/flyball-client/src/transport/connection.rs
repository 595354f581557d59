//! Connections to one server: how they are opened, kept alive and replaced.
//!
//! Source: client-go transport/cache.go, cert_rotation.go and ca_rotation.go; apimachinery util/net/http.go.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use flyball_clock::Clock;
use http::Uri;
use http_body_util::Full;
use hyper::rt::{Read, ReadBufCursor, Write};
use hyper_rustls::{FixedServerNameResolver, HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::proxy::{SocksV5, Tunnel};
use hyper_util::client::legacy::connect::{Connected, Connection, HttpConnector};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use rustls::ClientConfig;
use tower::util::BoxCloneSyncService;
use tower::{BoxError, Service, ServiceExt, service_fn};

use super::proxy::{Protocol, Proxy};
use super::tls::{Identity, Material, Sources, TlsError};

/// A client over the connections to one server.
pub(super) type HttpClient = Client<Dialer, Full<Bytes>>;
/// Opens connections.
type Dialer = BoxCloneSyncService<Uri, Wire, BoxError>;

/// How long TCP may take to connect, as in client-go.
const CONNECT_LIMIT: Duration = Duration::from_secs(30);
/// How long TCP, proxy and TLS may take together; client-go gives TLS 10 s.
const OPEN_LIMIT: Duration = Duration::from_secs(40);
/// How long an HTTP/2 connection may be idle before a ping is sent, as in client-go.
const PING_AFTER: Duration = Duration::from_secs(30);
/// How long the response to a ping may take, as in client-go.
const PING_LIMIT: Duration = Duration::from_secs(15);
/// HTTP/1.1 has no pings, so TCP sends a probe after this time, then one each [`PROBE_EVERY`].
const PROBE_AFTER: Duration = Duration::from_secs(15);
const PROBE_EVERY: Duration = Duration::from_secs(5);
const PROBES: u32 = 4;
/// How long TCP waits until sent data is acknowledged.
#[cfg(target_os = "linux")]
const UNCONFIRMED_LIMIT: Duration = Duration::from_secs(35);
/// How long an unused connection is kept, as in Go.
const IDLE_LIMIT: Duration = Duration::from_secs(90);
/// **Bound:** certificate files are read at most once in this time.
const READ_EVERY: Duration = Duration::from_secs(1);

/// The connections to one server. They are replaced when a certificate changes; pending requests
/// finish on the old ones.
pub(super) struct Connections {
    config: kube::Config,
    sources: Sources,
    proxy: Option<Proxy>,
    clock: Clock,
    current: Mutex<Current>,
}

struct Current {
    material: Material,
    client: HttpClient,
    read_at: Option<Duration>,
}

impl Connections {
    /// Reads the certificates and prepares connections to the server of `config`. It does not connect yet.
    pub(super) fn new(
        config: kube::Config,
        sources: Sources,
        proxy: Option<Proxy>,
        clock: Clock,
    ) -> Result<Self, TlsError> {
        let material = Material::read(&sources, None)?;
        let client = client(&config, &material, proxy.as_ref())?;
        let current = Current {
            material,
            client,
            read_at: None,
        };
        Ok(Self {
            config,
            sources,
            proxy,
            clock,
            current: Mutex::new(current),
        })
    }

    /// The client for the next request; `plugin` is the certificate of a credential plugin.
    pub(super) fn client(&self, plugin: Option<&Identity>) -> HttpClient {
        let mut current = self.current();
        let now = self.clock.elapsed();
        let is_due = current.read_at.is_none_or(|at| now >= at + READ_EVERY);
        let is_other =
            self.sources.identity.is_none() && current.material.identity.as_ref() != plugin;
        if is_due && (is_other || self.sources.can_change()) {
            current.read_at = Some(now);
            // A file that is just being replaced may be incomplete, so the old certificates are
            // used until it can be read.
            if let Err(error) = self.renew(&mut current, plugin) {
                let server = &self.config.cluster_url;
                tracing::warn!(%server, %error, "changed certificates cannot be used yet, will retry");
            }
        }
        current.client.clone()
    }

    /// Uses the certificate of a plugin at once, if it has given one.
    pub(super) fn switch_to(&self, plugin: Option<&Identity>) -> Result<(), TlsError> {
        let mut current = self.current();
        if plugin.is_none() || plugin == current.material.identity.as_ref() {
            return Ok(());
        }
        self.renew(&mut current, plugin)
    }

    /// Makes later requests open new connections.
    pub(super) fn drop_all(&self) {
        let mut current = self.current();
        if let Ok(client) = client(&self.config, &current.material, self.proxy.as_ref()) {
            current.client = client;
        }
    }

    fn current(&self) -> MutexGuard<'_, Current> {
        self.current.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn renew(&self, current: &mut Current, plugin: Option<&Identity>) -> Result<(), TlsError> {
        let material = Material::read(&self.sources, plugin)?;
        if material != current.material {
            current.client = client(&self.config, &material, self.proxy.as_ref())?;
            current.material = material;
            let server = &self.config.cluster_url;
            tracing::info!(%server, "certificates have changed, new connections use them");
        }
        Ok(())
    }
}

fn client(
    config: &kube::Config,
    material: &Material,
    proxy: Option<&Proxy>,
) -> Result<HttpClient, TlsError> {
    let dialer = if config.cluster_url.scheme_str() == Some("https") {
        encrypted(config, material.settings(config)?, proxy)?
    } else {
        plain(config, material, proxy)?
    };

    // Each request clones the client several times, but only a new connection needs a copy of the dialer's layers.
    let dialer = Arc::new(dialer);
    let dialer = service_fn(move |server: Uri| {
        let opening = Dialer::clone(&dialer).oneshot(server.clone());
        async move {
            let opened = tokio::time::timeout(OPEN_LIMIT, opening).await;
            let late = || {
                format!(
                    "no connection to {server} within {} s",
                    OPEN_LIMIT.as_secs()
                )
            };
            opened.unwrap_or_else(|_| Err(late().into()))
        }
    });
    Ok(http(BoxCloneSyncService::new(dialer)))
}

/// An HTTP client that uses the connections of `dialer`; HTTP/2 if the server offers it.
fn http(dialer: Dialer) -> HttpClient {
    Client::builder(TokioExecutor::new())
        .timer(TokioTimer::new())
        .pool_timer(TokioTimer::new())
        .pool_idle_timeout(IDLE_LIMIT)
        .http2_keep_alive_interval(PING_AFTER)
        .http2_keep_alive_timeout(PING_LIMIT)
        .http2_keep_alive_while_idle(true)
        .build(dialer)
}

fn tcp() -> HttpConnector {
    let mut tcp = HttpConnector::new();
    tcp.enforce_http(false);
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(Some(CONNECT_LIMIT));
    tcp.set_keepalive(Some(PROBE_AFTER));
    tcp.set_keepalive_interval(Some(PROBE_EVERY));
    tcp.set_keepalive_retries(Some(PROBES));
    #[cfg(target_os = "linux")]
    tcp.set_tcp_user_timeout(Some(UNCONFIRMED_LIMIT));
    tcp
}

/// Connections without TLS. As in Go, an HTTP proxy receives the requests themselves.
fn plain(
    config: &kube::Config,
    material: &Material,
    proxy: Option<&Proxy>,
) -> Result<Dialer, TlsError> {
    let Some(proxy) = proxy else {
        return Ok(dialer(tcp()));
    };
    if proxy.protocol == Protocol::Socks5 {
        return Ok(dialer(socks(proxy)));
    }

    let address = proxy.address.clone();
    let to_proxy = if address.scheme_str() == Some("https") {
        dialer(HttpsConnector::from((tcp(), material.settings(config)?)))
    } else {
        dialer(tcp())
    };
    let to_proxy = to_proxy.map_request(move |_| address.clone());
    Ok(BoxCloneSyncService::new(to_proxy.map_response(
        |wire: Wire| Wire {
            is_proxied: true,
            ..wire
        },
    )))
}

/// Connections with TLS. An HTTP proxy is asked to open a tunnel.
fn encrypted(
    config: &kube::Config,
    settings: ClientConfig,
    proxy: Option<&Proxy>,
) -> Result<Dialer, TlsError> {
    let to_server = match proxy {
        None => dialer(tcp()),
        Some(proxy) if proxy.protocol == Protocol::Socks5 => dialer(socks(proxy)),
        Some(proxy) => {
            // As in Go, the same certificate authorities are trusted for a proxy with TLS.
            let to_proxy = HttpsConnector::from((tcp(), settings.clone()));
            let tunnel = Tunnel::new(proxy.address.clone(), to_proxy);
            match proxy.authorization() {
                Some(login) => dialer(tunnel.with_auth(login)),
                None => dialer(tunnel),
            }
        }
    };

    let mut builder = HttpsConnectorBuilder::new()
        .with_tls_config(settings)
        .https_only();
    if let Some(name) = &config.tls_server_name {
        let name = name.clone().try_into();
        let name = name.map_err(|_| TlsError::ServerName)?;
        builder = builder.with_server_name_resolver(FixedServerNameResolver::new(name));
    }
    Ok(dialer(
        builder.enable_all_versions().wrap_connector(to_server),
    ))
}

fn socks(proxy: &Proxy) -> SocksV5<HttpConnector> {
    let socks = SocksV5::new(proxy.address.clone(), tcp());
    match proxy.login.clone() {
        Some((user, password)) => socks.with_auth(user, password),
        None => socks,
    }
}

fn dialer<S>(service: S) -> Dialer
where
    S: Service<Uri> + Clone + Send + Sync + 'static,
    S::Response: Stream + Connection + 'static,
    S::Error: Into<BoxError>,
    S::Future: Send + 'static,
{
    let service = service.map_err(Into::into);
    BoxCloneSyncService::new(service.map_response(|stream| Wire {
        speaks_http2: stream.connected().is_negotiated_h2(),
        is_proxied: false,
        stream: Box::new(stream),
    }))
}

trait Stream: Read + Write + Send + Unpin {}
impl<S: Read + Write + Send + Unpin> Stream for S {}

/// An open connection, directly or through a proxy.
pub(super) struct Wire {
    stream: Box<dyn Stream>,
    speaks_http2: bool,
    /// Whether the other end is a proxy, which needs the whole URL in each request.
    is_proxied: bool,
}

impl Connection for Wire {
    fn connected(&self) -> Connected {
        let connected = Connected::new().proxy(self.is_proxied);
        if self.speaks_http2 {
            connected.negotiated_h2()
        } else {
            connected
        }
    }
}

impl Read for Wire {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: ReadBufCursor<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl Write for Wire {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(context, parts)
    }
}

#[cfg(test)]
mod tests;
