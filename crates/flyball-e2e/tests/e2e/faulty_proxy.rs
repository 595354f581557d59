//! A proxy on loopback between a controller and the real API server. It causes faults that the
//! server does not have by itself. It has its own certificates and token, records every request,
//! and serves the external metrics API.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use futures::{StreamExt as _, stream};
use http::{HeaderValue, Method, Request, Response, header};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full, StreamBody};
use hyper::body::{Frame, Incoming};
use hyper::client::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio::sync::watch;
use tokio_rustls::TlsConnector;

use crate::credentials::{Credentials, trusting};

type Error = Box<dyn std::error::Error + Send + Sync>;
type Body = UnsyncBoxBody<Bytes, Error>;

/// The pause before a response is cut off, so that its first part arrives.
const BEFORE_CUT: Duration = Duration::from_millis(200);

/// A request of the controller.
#[derive(Clone, Debug)]
pub(crate) struct Asked {
    pub(crate) method: Method,
    /// Path and query.
    pub(crate) target: String,
    /// The body; null if there is none.
    pub(crate) body: Value,
}

impl Asked {
    pub(crate) fn is_watch(&self) -> bool {
        self.target.contains("watch=")
    }
}

/// What happens to a request.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Fate {
    /// The server handles it.
    Served,
    /// It fails with this code and, if there is one, this `Retry-After` in seconds.
    Refused(u16, Option<u32>),
    /// The server gets it after this time.
    Delayed(Duration),
    /// Its response ends after this number of bytes, together with the connection or stream.
    Cut(usize),
}

/// What happens to the connections that are open.
#[derive(Clone, Copy, Debug)]
enum Order {
    None,
    Close,
    Freeze,
}

type Fault = Box<dyn FnMut(&Asked) -> Fate + Send>;

/// The proxy. It ends when it is dropped.
pub(crate) struct Proxy {
    pub(crate) address: SocketAddr,
    relay: Arc<Relay>,
    order: watch::Sender<Order>,
    _runtime: Runtime,
}

/// What all connections share.
struct Relay {
    server: SocketAddr,
    /// The token of an administrator of the server.
    token: String,
    tls: TlsConnector,
    /// The controller sees only this namespace, so that tests can share a cluster.
    namespace: String,
    credentials: Mutex<Credentials>,
    fault: Mutex<Fault>,
    asked: Mutex<Vec<Asked>>,
}

impl Proxy {
    /// A proxy to the server in a state file, at first without faults.
    pub(crate) fn start(state: &Value, namespace: &str, credentials: Credentials) -> Self {
        let text = |name: &str| state[name].as_str().unwrap().to_owned();
        let relay = Arc::new(Relay {
            server: text("url").trim_start_matches("https://").parse().unwrap(),
            token: text("token"),
            tls: trusting(Path::new(&text("ca_file"))).into(),
            namespace: namespace.to_owned(),
            credentials: Mutex::new(credentials),
            fault: Mutex::new(Box::new(|_| Fate::Served)),
            asked: Mutex::default(),
        });
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .unwrap();
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        let address = listener.local_addr().unwrap();
        let (order, orders) = watch::channel(Order::None);
        runtime.spawn(accept(listener, relay.clone(), orders));
        Self {
            address,
            relay,
            order,
            _runtime: runtime,
        }
    }

    /// From now on `fault` decides what happens to each request.
    pub(crate) fn fail(&self, fault: impl FnMut(&Asked) -> Fate + Send + 'static) {
        *self.relay.fault.lock().unwrap() = Box::new(fault);
    }

    /// Ends all faults.
    pub(crate) fn heal(&self) {
        self.fail(|_| Fate::Served);
    }

    /// Closes the open connections.
    pub(crate) fn close(&self) {
        self.order.send_replace(Order::Close);
    }

    /// Stops reading and writing on the open connections without closing them.
    pub(crate) fn freeze(&self) {
        self.order.send_replace(Order::Freeze);
    }

    /// From now on accepts only these credentials. Connections with others are closed.
    pub(crate) fn accept_only(&self, credentials: Credentials) {
        *self.relay.credentials.lock().unwrap() = credentials;
        self.close();
    }

    /// The requests so far.
    pub(crate) fn asked(&self) -> Vec<Asked> {
        self.relay.asked.lock().unwrap().clone()
    }
}

async fn accept(listener: TcpListener, relay: Arc<Relay>, orders: watch::Receiver<Order>) {
    while let Ok((stream, _)) = listener.accept().await {
        tokio::spawn(serve(stream, relay.clone(), orders.clone()));
    }
}

/// One connection, until it ends or an order comes.
async fn serve(stream: TcpStream, relay: Arc<Relay>, mut orders: watch::Receiver<Order>) {
    orders.mark_unchanged();
    let tls = relay.credentials.lock().unwrap().acceptor();
    let Ok(stream) = tls.accept(stream).await else {
        return;
    };
    let answer = service_fn(move |request| relay.clone().answer(request));
    let builder = auto::Builder::new(TokioExecutor::new());
    let mut connection = std::pin::pin!(builder.serve_connection(TokioIo::new(stream), answer));
    tokio::select! {
        // It is no error if the client closes the connection.
        _ = &mut connection => {}
        _ = orders.changed() => {
            let is_frozen = matches!(*orders.borrow(), Order::Freeze);
            if is_frozen {
                std::future::pending::<()>().await;
            }
        }
    }
}

impl Relay {
    async fn answer(self: Arc<Self>, request: Request<Incoming>) -> Result<Response<Body>, Error> {
        let (mut head, body) = request.into_parts();
        let body = body.collect().await?.to_bytes();
        let asked = Asked {
            method: head.method.clone(),
            target: head
                .uri
                .path_and_query()
                .map_or("/", |t| t.as_str())
                .to_owned(),
            body: serde_json::from_slice(&body).unwrap_or_default(),
        };
        self.asked.lock().unwrap().push(asked.clone());
        let login = head.headers.remove(header::AUTHORIZATION);
        if !self.credentials.lock().unwrap().admits(login.as_ref()) {
            return Ok(refusal(401, None));
        }
        let fate = (self.fault.lock().unwrap())(&asked);
        match fate {
            Fate::Refused(code, retry_after) => return Ok(refusal(code, retry_after)),
            Fate::Delayed(time) => tokio::time::sleep(time).await,
            Fate::Served | Fate::Cut(_) => {}
        }
        let answer = if asked.target.starts_with("/apis/external.metrics.k8s.io/") {
            object(200, &high_load())
        } else {
            head.uri = self.inside_namespace(&asked.target).parse()?;
            self.ask(Request::from_parts(head, Full::new(body))).await?
        };
        Ok(match fate {
            Fate::Cut(after) => answer.map(|body| cut(body, after)),
            _ => answer,
        })
    }

    /// Turns lists and watches of the whole cluster into those of the namespace.
    fn inside_namespace(&self, target: &str) -> String {
        let inside = format!("/namespaces/{}/", self.namespace);
        target
            .replace("/v1/pods", &format!("/v1{inside}pods"))
            .replace("/v2/horizontal", &format!("/v2{inside}horizontal"))
    }

    /// Sends a request to the server on a new connection.
    async fn ask(&self, mut request: Request<Full<Bytes>>) -> Result<Response<Body>, Error> {
        let stream = TcpStream::connect(self.server).await?;
        let name = self.server.ip().into();
        let stream = self.tls.connect(name, stream).await?;
        let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        *request.version_mut() = http::Version::HTTP_11;
        let headers = request.headers_mut();
        headers.insert(header::HOST, self.server.to_string().parse()?);
        let bearer = format!("Bearer {}", self.token);
        headers.insert(header::AUTHORIZATION, bearer.parse()?);
        let mut answer = sender.send_request(request).await?;
        // These headers are about the connection to the server.
        for name in [header::CONNECTION, header::TRANSFER_ENCODING] {
            answer.headers_mut().remove(name);
        }
        Ok(answer.map(|body| body.map_err(Into::into).boxed_unsync()))
    }
}

/// Ends a body after this number of bytes.
fn cut(body: Body, after: usize) -> Body {
    let parts = stream::unfold((body, after), |(mut body, left)| async move {
        if left == 0 {
            tokio::time::sleep(BEFORE_CUT).await;
            return Some((Err("the answer is cut".into()), (body, left)));
        }
        let data = body.frame().await?.ok()?.into_data().unwrap_or_default();
        let data = data.slice(..left.min(data.len()));
        let left = left - data.len();
        Some((Ok(Frame::data(data)), (body, left)))
    });
    StreamBody::new(parts.boxed()).boxed_unsync()
}

/// A load so high that every autoscaler scales to its maximum.
fn high_load() -> Value {
    let item = json!({"metricName": "queue", "value": "100", "timestamp": null});
    json!({"kind": "ExternalMetricValueList", "items": [item]})
}

fn refusal(code: u16, retry_after: Option<u32>) -> Response<Body> {
    let reason = match code {
        401 => "Unauthorized",
        410 => "Expired",
        429 => "TooManyRequests",
        503 => "ServiceUnavailable",
        _ => "InternalError",
    };
    let status = json!({
        "apiVersion": "v1",
        "kind": "Status",
        "status": "Failure",
        "reason": reason,
        "message": reason,
        "code": code,
    });
    let mut answer = object(code, &status);
    if let Some(seconds) = retry_after {
        let headers = answer.headers_mut();
        headers.insert(header::RETRY_AFTER, HeaderValue::from(seconds));
    }
    answer
}

fn object(code: u16, object: &Value) -> Response<Body> {
    let body = Full::new(Bytes::from(object.to_string()));
    let body = body.map_err(|never| match never {}).boxed_unsync();
    let answer = Response::builder().status(code);
    let answer = answer.header(header::CONTENT_TYPE, "application/json");
    answer.body(body).unwrap()
}
