//! The HTTP endpoint for operators: metrics and probes.

use std::convert::Infallible;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use flyball_clock::Clock;
use http::uri::Authority;
use http::{HeaderMap, HeaderValue, Method, Request, Response, StatusCode, header};
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use prometheus::{Registry, TextEncoder};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

pub mod client;

/// **Bound:** connections at the same time; others wait.
const CONNECTIONS: usize = 32;
/// Wait after a failed accept, e.g. when the process is out of file descriptors.
const ACCEPT_RETRY: Duration = Duration::from_millis(100);

/// What the endpoint reports.
pub trait Probes: Send + Sync + 'static {
    /// `/healthz`: whether the process works.
    fn is_healthy(&self) -> bool;
    /// `/readyz`: whether it is ready to do its work.
    fn is_ready(&self) -> bool;
    /// Called before each read of the metrics, to update those that are computed on demand.
    fn before_metrics(&self);
    /// The text of `/readyz` while the process is not ready: the reason, and what to do.
    fn why_not_ready(&self) -> String {
        "not yet".to_owned()
    }
    /// Another page as JSON; `None` if there is none at this path.
    fn page(&self, _path: &str) -> Option<serde_json::Value> {
        None
    }
}

/// Who may read the pages of [`Probes::page`], which have the names, replica counts and loads of
/// all namespaces. Metrics and probes are for everybody.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readers {
    /// Everybody who can connect.
    Any,
    /// Only connections on the loopback interface. In a pod, those of `kubectl port-forward`.
    Loopback,
}

impl Readers {
    /// Both ends count, because the proxy of a service mesh forwards from a loopback address to that of the pod.
    fn include(self, ends: [io::Result<SocketAddr>; 2]) -> bool {
        let is_loopback = |end: io::Result<SocketAddr>| {
            end.is_ok_and(|end| end.ip().to_canonical().is_loopback())
        };
        self == Self::Any || ends.into_iter().all(is_loopback)
    }

    /// A web page can make its own name resolve to a loopback address. Its browser then sends that name.
    fn accept(self, headers: &HeaderMap) -> bool {
        let is_local = |host: &HeaderValue| {
            Authority::try_from(host.as_bytes()).is_ok_and(|authority| {
                let name = authority.host().trim_matches(['[', ']']);
                name.eq_ignore_ascii_case("localhost") || name.parse::<IpAddr>().is_ok()
            })
        };
        self == Self::Any || headers.get(header::HOST).is_none_or(is_local)
    }
}

/// The endpoint.
pub struct Admin {
    /// The metrics.
    pub registry: Registry,
    /// The probes.
    pub probes: Arc<dyn Probes>,
    /// For the wait after a failed accept.
    pub clock: Clock,
}

impl Admin {
    /// Serves `listener` until `stop`, and then closes open connections. Only `readers` get the
    /// pages.
    pub async fn serve_to(self, readers: Readers, listener: TcpListener, stop: CancellationToken) {
        let this = Arc::new(self);
        let tasks = TaskTracker::new();
        let slots = Arc::new(Semaphore::new(CONNECTIONS));

        loop {
            let accepted = tokio::select! {
                biased;
                () = stop.cancelled() => break,
                accepted = accept(&listener, &slots) => accepted,
            };
            let Ok((stream, slot)) = accepted else {
                this.clock.sleep(ACCEPT_RETRY).await;
                continue;
            };

            let this = this.clone();
            let stop = stop.clone();
            tasks.spawn(async move {
                tokio::select! {
                    biased;
                    () = stop.cancelled() => {}
                    () = this.converse(stream, readers) => {}
                }
                drop(slot);
            });
        }

        tasks.close();
        tasks.wait().await;
    }

    async fn converse(self: Arc<Self>, stream: TcpStream, readers: Readers) {
        let reads_pages = readers.include([stream.peer_addr(), stream.local_addr()]);
        let service = service_fn(move |request: Request<Incoming>| {
            let reads_pages = reads_pages && readers.accept(request.headers());
            let response = self.respond(request.method(), request.uri().path(), reads_pages);
            async move { Ok::<_, Infallible>(response) }
        });
        let connection = http1::Builder::new().serve_connection(TokioIo::new(stream), service);
        if let Err(error) = connection.await {
            tracing::debug!(%error, "connection to the admin endpoint broke off");
        }
    }

    /// The response to a request.
    fn respond(&self, method: &Method, path: &str, reads_pages: bool) -> Response<Full<Bytes>> {
        if method != Method::GET && method != Method::HEAD {
            return text(
                StatusCode::METHOD_NOT_ALLOWED,
                "this endpoint supports only GET",
            );
        }
        match path {
            "/healthz" | "/livez" if self.probes.is_healthy() => text(StatusCode::OK, "ok"),
            "/healthz" | "/livez" => text(StatusCode::SERVICE_UNAVAILABLE, "not yet"),
            "/readyz" if self.probes.is_ready() => text(StatusCode::OK, "ok"),
            "/readyz" => text(
                StatusCode::SERVICE_UNAVAILABLE,
                &self.probes.why_not_ready(),
            ),
            "/metrics" => self.metrics(),
            _ if reads_pages => self.page(path),
            _ => text(
                StatusCode::FORBIDDEN,
                "served here: /metrics, /healthz, /readyz; other pages only on loopback, so use `kubectl port-forward`, or start \
                 the controller with --decision-readers=any",
            ),
        }
    }

    fn page(&self, path: &str) -> Response<Full<Bytes>> {
        let Some(page) = self.probes.page(path) else {
            return text(
                StatusCode::NOT_FOUND,
                "served here: /metrics, /healthz, /readyz",
            );
        };
        let mut response = Response::new(Full::from(page.to_string()));
        let json = HeaderValue::from_static("application/json");
        response.headers_mut().insert(header::CONTENT_TYPE, json);
        response
    }

    fn metrics(&self) -> Response<Full<Bytes>> {
        self.probes.before_metrics();
        match TextEncoder::new().encode_to_string(&self.registry.gather()) {
            Ok(metrics) => text(StatusCode::OK, &metrics),
            Err(error) => text(StatusCode::INTERNAL_SERVER_ERROR, &error.to_string()),
        }
    }
}

async fn accept(
    listener: &TcpListener,
    slots: &Arc<Semaphore>,
) -> io::Result<(TcpStream, tokio::sync::OwnedSemaphorePermit)> {
    let slot = slots
        .clone()
        .acquire_owned()
        .await
        .map_err(io::Error::other)?;
    let (stream, _) = listener.accept().await?;
    Ok((stream, slot))
}

fn text(status: StatusCode, body: &str) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::from(body.to_owned()));
    *response.status_mut() = status;
    let plain = HeaderValue::from_static("text/plain; version=0.0.4; charset=utf-8");
    response.headers_mut().insert(header::CONTENT_TYPE, plain);
    response
}

#[cfg(test)]
mod tests {
    use http_body_util::BodyExt;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    struct Fixed(bool);

    impl Probes for Fixed {
        fn is_healthy(&self) -> bool {
            true
        }

        fn is_ready(&self) -> bool {
            self.0
        }

        fn before_metrics(&self) {}

        fn page(&self, path: &str) -> Option<serde_json::Value> {
            (path == "/answer").then(|| 42.into())
        }
    }

    fn admin(ready: bool) -> Admin {
        let registry = Registry::new();
        let gauge = prometheus::IntGauge::new("answer", "Of everything.").expect("a name");
        gauge.set(42);
        registry
            .register(Box::new(gauge))
            .expect("a fresh registry");
        Admin {
            registry,
            probes: Arc::new(Fixed(ready)),
            clock: Clock::starting_at(0),
        }
    }

    async fn answer(admin: &Admin, method: Method, path: &str) -> (u16, String) {
        let response = admin.respond(&method, path, true);
        let status = response.status().as_u16();
        let body = response
            .into_body()
            .collect()
            .await
            .expect("in memory")
            .to_bytes();
        (status, String::from_utf8(body.to_vec()).expect("text"))
    }

    #[tokio::test]
    async fn each_path_has_its_answer() {
        let admin = admin(false);
        assert_eq!(
            answer(&admin, Method::GET, "/healthz").await,
            (200, "ok".to_owned())
        );
        assert_eq!(answer(&admin, Method::GET, "/readyz").await.0, 503);
        assert_eq!(answer(&admin, Method::GET, "/").await.0, 404);
        assert_eq!(answer(&admin, Method::POST, "/metrics").await.0, 405);
        assert_eq!(
            answer(&admin, Method::GET, "/answer").await,
            (200, "42".to_owned())
        );
        let (status, metrics) = answer(&admin, Method::GET, "/metrics").await;
        assert_eq!(status, 200);
        assert!(metrics.contains("answer 42"));
    }

    #[test]
    fn pages_can_be_kept_to_loopback_while_metrics_and_probes_stay_open() {
        for (peer, local, page) in [
            ("127.0.0.1:9", "127.0.0.1:1", 200),
            ("[::1]:9", "[::1]:1", 200),
            ("[::ffff:127.0.0.1]:9", "[::ffff:127.0.0.1]:1", 200),
            ("192.0.2.9:9", "192.0.2.1:1", 403),
            ("127.0.0.6:9", "192.0.2.1:1", 403),
        ] {
            let codes = |readers: Readers| {
                let reads = readers.include([peer, local].map(|end| Ok(end.parse().unwrap())));
                ["/answer", "/metrics", "/livez", "/readyz"].map(|path| {
                    admin(true)
                        .respond(&Method::GET, path, reads)
                        .status()
                        .as_u16()
                })
            };
            assert_eq!(codes(Readers::Loopback), [page, 200, 200, 200], "{peer}");
            assert_eq!(codes(Readers::Any), [200; 4], "{peer}");
        }
    }

    #[test]
    fn pages_on_loopback_are_not_served_under_a_foreign_name() {
        for (host, expected) in [
            ("127.0.0.1:8357", true),
            ("[::1]:8357", true),
            ("localhost", true),
            ("localhost.example.com:8357", false),
            ("127.0.0.1.example.com", false),
        ] {
            let headers = HeaderMap::from_iter([(header::HOST, HeaderValue::from_static(host))]);

            assert_eq!(Readers::Loopback.accept(&headers), expected, "{host}");
            assert!(Readers::Any.accept(&headers));
        }
    }

    #[tokio::test]
    async fn a_listener_is_served_until_it_is_stopped() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        let stop = CancellationToken::new();
        let served = tokio::spawn(admin(true).serve_to(Readers::Loopback, listener, stop.clone()));
        let url = format!("http://{address}/");
        let page = client::read(&url, "/answer", &Clock::system()).await;
        assert_eq!(page.expect("a page"), "42");
        let missing = client::read(&url, "/other", &Clock::system()).await;
        assert!(matches!(missing, Err(client::PageError::Refused { .. })));
        let mut stream = TcpStream::connect(address).await.expect("a connection");
        let request = b"GET /readyz HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n";
        stream.write_all(request).await.expect("sent");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).await.expect("read");
        assert!(answer.starts_with("HTTP/1.1 200 OK") && answer.ends_with("ok"));
        stop.cancel();
        served.await.expect("no panic");
    }
}
