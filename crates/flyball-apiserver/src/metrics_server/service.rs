//! Handles the requests of the metrics server: metrics from the mirror, discovery and OpenAPI of
//! the metrics APIs, health.

use std::sync::Arc;

use flyball_manifest::kind::Kinds;
use http::{Method, Request, Response, StatusCode};
use tokio::sync::Semaphore;

use super::mirror::Mirror;
use crate::api::REQUESTS_MAX;
use crate::discovery::{self, Discovery};
use crate::metrics_api;
use crate::negotiation::Encoding;
use crate::openapi::Documents;
use crate::refusal::Refusal;
use crate::request::{Query, ResourcePath, Route};
use crate::respond::{self, Body};

/// The service. Cheap to clone; clones share the server.
#[derive(Clone, Debug)]
pub(crate) struct MetricsService(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    mirror: Mirror,
    discovery: Discovery,
    openapi: Documents,
    requests: Semaphore,
}

impl MetricsService {
    pub(crate) fn new(mirror: Mirror) -> Self {
        Self(Arc::new(Shared {
            mirror,
            discovery: Discovery::of_metrics(),
            openapi: discovery::documents(&Kinds::new(Vec::new())),
            requests: Semaphore::new(REQUESTS_MAX),
        }))
    }

    /// Handles one request. Its body is not read, because no request here needs one.
    pub(crate) fn answer<B>(&self, request: &Request<B>) -> Response<Body> {
        let Ok(_permit) = self.0.requests.try_acquire() else {
            return respond::refused(&Refusal::too_many_requests());
        };
        if !matches!(*request.method(), Method::GET | Method::HEAD) {
            return respond::refused(&Refusal::method_not_allowed());
        }
        match Route::of(request.uri().path()) {
            Route::Health => self.health(request.uri().path()),
            Route::Version => {
                respond::object(StatusCode::OK, &discovery::version(), Encoding::Json)
            }
            Route::OpenApi(path) => respond::documents(&self.0.openapi, &path),
            Route::OldOpenApi => respond::old_openapi(request.headers()),
            Route::Metrics | Route::Unknown | Route::CoreVersions => respond::no_page(),
            Route::Resource(path) if metrics_api::is_served(&path.served) => {
                self.metrics(&path, request)
            }
            route => self.discover(&route, request),
        }
    }

    /// `/readyz` fails until the mirror is filled; the other health paths do not depend on it.
    fn health(&self, path: &str) -> Response<Body> {
        if path.starts_with("/readyz") && !self.0.mirror.is_ready() {
            let text = "the cluster's objects have not been listed yet\n";
            return respond::text(StatusCode::SERVICE_UNAVAILABLE, text);
        }
        respond::text(StatusCode::OK, "ok")
    }

    fn metrics<B>(&self, path: &ResourcePath, request: &Request<B>) -> Response<Body> {
        let query = Query::parse(request.uri().query().unwrap_or_default());
        let answer = self
            .0
            .mirror
            .look(|world| metrics_api::answer(world, path, &query));
        let answer = answer.unwrap_or_else(|| {
            Err(Refusal::unavailable(
                "the cluster's objects have not been listed yet",
            ))
        });
        metrics_api::respond(answer, request.headers())
    }

    fn discover<B>(&self, route: &Route, request: &Request<B>) -> Response<Body> {
        match self.0.discovery.answer(route, request.headers()) {
            Ok(Some(answer)) => answer,
            Ok(None) => respond::no_page(),
            Err(refusal) => respond::refused(&refusal),
        }
    }
}
