//! The fake API server, as a `tower` service without sockets.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use flyball_clock::Clock;
use futures::future::BoxFuture;
use futures::stream;
use http::Response;
use http_body::Frame;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full, StreamBody};
use serde_json::{Value, json};
use tower::{BoxError, Service};

use crate::changes::event;
use crate::{Change, Reply, Request, Traffic, Watch};

type Body = UnsyncBoxBody<Bytes, BoxError>;

/// A test's model of a cluster, as one client sees it. Clones must share their state.
pub trait Cluster: Clone + Send + Sync + 'static {
    /// Returns what goes wrong with a request, if anything does. The server calls this first for each request, and waits for it.
    fn fault(&self, request: &Request) -> impl Future<Output = Option<Fault>> + Send;

    /// Responds to everything but watches, discovery and events.
    fn respond(&self, request: &Request) -> Reply;

    /// Responds to a request for events. By default each one succeeds, and nothing is stored.
    fn respond_about_event(&self, _request: &Request) -> Reply {
        Reply::ok("{}")
    }

    /// Opens a watch, with [`Changes::watch`](crate::Changes::watch).
    fn watch(&self, request: &Request) -> Watch;

    /// A watch waits for this before it sends a change. `is_backlog` says that the change was queued before the client asked for it.
    fn before_change(
        &self,
        _change: &Change,
        _is_backlog: bool,
    ) -> impl Future<Output = ()> + Send {
        async {}
    }
}

/// What goes wrong with one request.
#[derive(Clone, Debug)]
pub enum Fault {
    /// It never gets a response.
    Silence,
    /// It is handled after this time.
    Delay(Duration),
    /// It has no effect, and gets this reply.
    Refusal(Reply),
    /// The watch ends with an error event that has this status code.
    WatchFails(u16),
    /// The watch ends at once.
    WatchEnds,
}

/// Serves a cluster to one client. Cheap to clone.
#[derive(Clone)]
pub struct Server<C> {
    cluster: C,
    clock: Clock,
    traffic: Arc<Traffic>,
}

impl<C: Cluster> Server<C> {
    /// A server whose delays follow `clock`.
    pub fn new(cluster: C, clock: Clock) -> Self {
        Self {
            cluster,
            clock,
            traffic: Arc::default(),
        }
    }

    /// The counts of this server and its clones.
    pub fn traffic(&self) -> &Traffic {
        &self.traffic
    }

    async fn exchange(
        self,
        request: http::Request<Full<Bytes>>,
    ) -> Result<Response<Body>, BoxError> {
        let (head, body) = request.into_parts();
        let body = body.collect().await?.to_bytes();
        let request = Request {
            method: head.method,
            body: serde_json::from_slice(&body).unwrap_or_default(),
            sent: self.clock.elapsed(),
            uri: head.uri,
        };

        // Events are written in the background, not by syncs.
        let is_of_sync = request.path().contains("/namespaces/") && !request.is_for_events();
        let _in_flight = is_of_sync.then(|| self.traffic.begin_request());

        if let Some(fault) = self.cluster.fault(&request).await {
            self.traffic.count_fault();

            match fault {
                Fault::Silence => std::future::pending().await,
                Fault::Delay(time) => self.clock.sleep(time).await,
                Fault::Refusal(reply) => return response(reply),
                Fault::WatchFails(code) => {
                    let error = event("ERROR", Reply::failure(code).body);
                    return Ok(Response::new(whole(error)));
                }
                Fault::WatchEnds => return Ok(Response::default()),
            }
        }

        if request.is_watch() {
            Ok(Response::new(self.watch(&request)))
        } else if request.is_for_events() {
            response(self.cluster.respond_about_event(&request))
        } else if let Some(document) = discovery(&request) {
            response(Reply::ok(document))
        } else {
            response(self.cluster.respond(&request))
        }
    }

    fn watch(&self, request: &Request) -> Body {
        let cluster = self.cluster.clone();
        let Watch(changes) = cluster.watch(request);

        let frames = stream::unfold(changes, move |mut changes| {
            let cluster = cluster.clone();

            async move {
                let is_backlog = !changes.is_empty();
                // Otherwise Tokio would interrupt a long backlog, and other watches would overtake this one.
                let change = tokio::task::unconstrained(changes.recv()).await?;
                cluster.before_change(&change, is_backlog).await;

                Some((Ok(Frame::data(change.event)), changes))
            }
        });

        StreamBody::new(frames).boxed_unsync()
    }
}

impl<C: Cluster> Service<http::Request<Full<Bytes>>> for Server<C> {
    type Response = Response<Body>;
    type Error = BoxError;
    type Future = BoxFuture<'static, Result<Response<Body>, BoxError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Full<Bytes>>) -> Self::Future {
        Box::pin(self.clone().exchange(request))
    }
}

/// The discovery document that `request` asks for, with only the fields that the controller reads.
fn discovery(request: &Request) -> Option<Value> {
    let group = |version| json!({"versions": [{"version": version}], "preferredVersion": {"version": version}});

    match request.segments()[..] {
        ["apps"] => Some(group("v1")),
        ["custom.metrics.k8s.io"] => Some(group("v1beta2")),
        ["apps", "v1"] => Some(json!({"resources": [
            {"name": "deployments", "kind": "Deployment"},
            {"name": "statefulsets", "kind": "StatefulSet"},
        ]})),
        _ => None,
    }
}

fn response(reply: Reply) -> Result<Response<Body>, BoxError> {
    let mut response = Response::builder().status(reply.code);
    if let Some(seconds) = reply.retry_after_seconds {
        response = response.header("retry-after", seconds);
    }

    Ok(response.body(whole(reply.body.into()))?)
}

fn whole(bytes: Bytes) -> Body {
    Full::new(bytes).map_err(Into::into).boxed_unsync()
}
