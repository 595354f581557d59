//! The embedded API server as one `tower::Service`, without a socket. Whoever has it may do everything; only the
//! listener checks the token (`auth`).

use std::convert::Infallible;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use http::header::HeaderName;
use http::{HeaderMap, HeaderValue, Method, Request, Response, StatusCode};
use serde_json::{Value, json};

use crate::api::Api;
use crate::body;
use crate::discovery;
use crate::metrics_api::{self, World};
use crate::negotiation::{self, Encoding};
use crate::refusal::Refusal;
use crate::request::{Query, ResourcePath, Route};
use crate::respond::{self, Body, BoxError};
use crate::snapshot::Snapshot;
use crate::telemetry::{self, Labels};
use crate::verbs::{Call, is_watch};

/// Identifies a request in the logs of client and server.
const AUDIT_ID: HeaderName = HeaderName::from_static("audit-id");
/// The subresources that have their own metrics.
const SUBRESOURCES: [&str; 3] = ["status", "scale", "finalize"];

/// The service. Cheap to clone; clones share the embedded API server.
#[derive(Clone, Debug)]
pub struct Service {
    api: Arc<Api>,
}

impl Service {
    pub(crate) fn new(api: Arc<Api>) -> Self {
        Self { api }
    }

    /// Answers one request.
    pub async fn answer<B>(&self, request: Request<B>) -> Response<Body>
    where
        B: http_body::Body<Data = Bytes>,
        B::Error: Into<BoxError>,
    {
        let began = self.api.telemetry.now();
        let query = Query::parse(request.uri().query().unwrap_or_default());
        let route = Route::of(request.uri().path());
        let labels = self.labels(request.method(), &route, &query);

        let asked = asked_audit_id(request.headers());
        let mut answer = self.bounded(request, route, query).await;
        if let Some(id) = asked {
            answer.headers_mut().insert(AUDIT_ID, id);
        }

        match labels {
            Some(labels) if labels.verb == "WATCH" && answer.status() == StatusCode::OK => {
                self.api.telemetry.watched(labels, began, answer)
            }
            Some(labels) => {
                let code = answer.status().as_u16();
                self.api.telemetry.ended(&labels, began, code);
                answer
            }
            None => answer,
        }
    }

    /// Handles a request, unless there are too many.
    async fn bounded<B>(&self, request: Request<B>, route: Route, query: Query) -> Response<Body>
    where
        B: http_body::Body<Data = Bytes>,
        B::Error: Into<BoxError>,
    {
        let (parts, sent) = request.into_parts();
        let long = matches!(&route, Route::Resource(path) if is_watch(&parts.method, path, &query));
        let _permit = if long {
            None
        } else {
            match self.api.requests.try_acquire() {
                Ok(permit) => Some((permit, self.api.telemetry.at_work(&parts.method))),
                Err(_) => return respond::refused(&Refusal::too_many_requests()),
            }
        };

        let bytes = match body::read(sent).await {
            Ok(bytes) => bytes,
            Err(refusal) => return respond::refused(&refusal),
        };

        let head = Head {
            method: parts.method,
            headers: parts.headers,
            query,
        };
        self.route(route, head, bytes).await
    }

    /// The metric labels of a request. As in upstream, unknown paths are not counted.
    fn labels(&self, method: &Method, route: &Route, query: &Query) -> Option<Labels> {
        let elsewhere = |subresource: &str| {
            Some(Labels {
                verb: telemetry::verb(method, ""),
                subresource: subresource.to_owned(),
                ..Labels::default()
            })
        };
        match route {
            Route::Health => elsewhere("/healthz"),
            Route::Version => elsewhere("/version"),
            Route::OpenApi(_) => elsewhere("openapi/v3"),
            Route::Resource(path) => self.object_labels(method, path, query),
            _ => None,
        }
    }

    fn object_labels(&self, method: &Method, path: &ResourcePath, query: &Query) -> Option<Labels> {
        let served = &path.served;
        let now = self.api.registry.served();
        let kind = now.kinds.by_plural(&served.group, &path.resource)?;
        kind.version(&served.version)?;

        let subresource = match path.rest.as_slice() {
            [] => "",
            [one] if SUBRESOURCES.contains(&one.as_str()) => one,
            _ => return None,
        };
        let scope = match (&path.name, &path.namespace) {
            _ if method == Method::POST => "resource",
            (Some(_), _) => "resource",
            (None, Some(_)) => "namespace",
            (None, None) => "cluster",
        };

        Some(Labels {
            verb: if is_watch(method, path, query) {
                "WATCH"
            } else {
                telemetry::verb(method, scope)
            },
            dry_run: telemetry::dry_run(query),
            group: served.group.clone(),
            version: served.version.clone(),
            resource: path.resource.clone(),
            subresource: subresource.to_owned(),
            scope,
            component: "apiserver",
        })
    }

    async fn route(&self, route: Route, head: Head, body: Bytes) -> Response<Body> {
        match route {
            Route::Resource(path) => self.resource(path, head, body).await,
            // Upstream's handler accepts any method.
            Route::Metrics => respond::metrics(self.api.telemetry.text()),
            _ if head.method != Method::GET && head.method != Method::HEAD => method_not_allowed(),
            Route::Health => respond::text(StatusCode::OK, "ok"),
            Route::Version => {
                respond::object(StatusCode::OK, &discovery::version(), Encoding::Json)
            }
            Route::OpenApi(path) => self.openapi(&path),
            Route::OldOpenApi => respond::old_openapi(&head.headers),
            other => self.discover(&other, &head),
        }
    }

    async fn resource(&self, path: ResourcePath, head: Head, body: Bytes) -> Response<Body> {
        if path.served.group == "authorization.k8s.io"
            && path.resource == "selfsubjectaccessreviews"
        {
            return review(&head, &body);
        }
        if metrics_api::is_served(&path.served) {
            return self.metrics(&path, &head);
        }
        let group = path.served.group.clone();
        match Call::resolve(&self.api, path, head.query, head.headers, &head.method) {
            None => self.nothing_at(&group),
            Some(Err(refusal)) => respond::refused(&refusal),
            Some(Ok(call)) => call.answer(&head.method, body).await,
        }
    }

    fn metrics(&self, path: &ResourcePath, head: &Head) -> Response<Body> {
        if head.method != Method::GET {
            return method_not_allowed();
        }
        let registry = &self.api.registry;
        let served = registry.served();
        let answer = {
            let state = registry.store.read();
            let view = Snapshot {
                state: &state,
                kinds: &served.kinds,
            };
            let now_ms = registry.clock.now_ms();

            let mut past_loads = self.api.past_loads();
            let ledger = past_loads.update(&view, now_ms);
            ledger.count(now_ms);

            let world = World {
                view: &view,
                ledger,
                now_ms,
            };
            metrics_api::answer(world, path, &head.query)
        };
        metrics_api::respond(answer, &head.headers)
    }

    fn openapi(&self, path: &str) -> Response<Body> {
        respond::documents(self.api.registry.served().openapi(), path)
    }

    fn discover(&self, route: &Route, head: &Head) -> Response<Body> {
        let served = self.api.registry.served();
        match (served.discovery().answer(route, &head.headers), route) {
            (Err(refusal), _) => respond::refused(&refusal),
            (Ok(Some(answer)), _) => answer,
            (Ok(None), Route::Resources(served)) => self.nothing_at(&served.group),
            (Ok(None), _) => respond::no_page(),
        }
    }

    /// The response for an unknown path: a Status object within a served group, text elsewhere.
    fn nothing_at(&self, group: &str) -> Response<Body> {
        if group.is_empty()
            || self
                .api
                .registry
                .served()
                .discovery()
                .group(group)
                .is_some()
        {
            respond::refused(&Refusal::no_such_path())
        } else {
            respond::no_page()
        }
    }
}

/// The id that a client gave its request. Upstream creates one if it is missing, but there is no audit log here.
fn asked_audit_id(headers: &HeaderMap) -> Option<HeaderValue> {
    headers.get(AUDIT_ID).filter(|id| !id.is_empty()).cloned()
}

/// The other parts of a request, besides path and body.
struct Head {
    method: Method,
    headers: HeaderMap,
    query: Query,
}

fn method_not_allowed() -> Response<Body> {
    respond::refused(&Refusal::method_not_allowed())
}

/// `kubectl auth can-i`: every authenticated client may do everything.
fn review(head: &Head, body: &Bytes) -> Response<Body> {
    if head.method != Method::POST {
        return method_not_allowed();
    }
    let read = body::json(&negotiation::content_type(&head.headers), body).and_then(|json| {
        serde_json::from_slice::<Value>(&json)
            .map_err(|error| Refusal::bad_request(error.to_string()))
    });
    match read {
        Err(refusal) => respond::refused(&refusal),
        Ok(asked) => {
            let answer = json!({
                "kind": "SelfSubjectAccessReview",
                "apiVersion": "authorization.k8s.io/v1",
                "metadata": {},
                "spec": asked.get("spec").cloned().unwrap_or_default(),
                "status": {"allowed": true},
            });
            respond::object(StatusCode::CREATED, &answer, Encoding::Json)
        }
    }
}

impl<B> tower::Service<Request<B>> for Service
where
    B: http_body::Body<Data = Bytes> + Send + 'static,
    B::Error: Into<BoxError>,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, Infallible>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<B>) -> Self::Future {
        let service = self.clone();
        Box::pin(async move { Ok(service.answer(request).await) })
    }
}
