//! Makes HTTP responses from objects, tables, errors and text.

use std::collections::BTreeSet;

use bytes::Bytes;
use http::header::{
    ACCEPT, CACHE_CONTROL, CONTENT_TYPE, ETAG, HeaderName, HeaderValue, RETRY_AFTER, WARNING,
};
use http::{HeaderMap, Response, StatusCode};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full};
use serde::Serialize;
use serde_json::{Value, json};

use crate::negotiation::Encoding;
use crate::openapi::{Document, Documents};
use crate::protobuf;
use crate::refusal::Refusal;
use crate::telemetry;

/// The error of a body; those of responses never fail, those of requests can.
pub type BoxError = Box<dyn std::error::Error + Send + Sync>;
/// The body of a response: complete, or a stream of watch events.
pub type Body = UnsyncBoxBody<Bytes, BoxError>;

/// The most warnings of one response. Upstream limits them to 4096 characters.
const WARNINGS_MAX: usize = 64;

/// The response with `value`.
pub(crate) fn object(code: StatusCode, value: &Value, encoding: Encoding) -> Response<Body> {
    let (bytes, media_type) = encoded(value, encoding);
    whole(code, bytes, media_type)
}

/// A response whose body is already JSON.
pub(crate) fn json_line(code: StatusCode, line: Bytes) -> Response<Body> {
    whole(code, line, "application/json")
}

/// A JSON response with another media type, as in discovery.
pub(crate) fn json_as(value: &Value, media_type: &'static str) -> Response<Body> {
    whole(StatusCode::OK, encoded(value, Encoding::Json).0, media_type)
}

/// The error response if the client's format is not known yet.
pub(crate) fn refused(refusal: &Refusal) -> Response<Body> {
    refused_as(refusal, Encoding::Json)
}

/// The error response.
pub(crate) fn refused_as(refusal: &Refusal, encoding: Encoding) -> Response<Body> {
    let mut response = object(refusal.code, &refusal.status(), encoding);
    warn(&mut response, &refusal.warnings);
    if let Some(seconds) = refusal.retry_after_seconds() {
        response
            .headers_mut()
            .insert(RETRY_AFTER, HeaderValue::from(seconds));
    }
    response
}

/// A plain text. Upstream returns text for unknown paths and for health checks.
pub(crate) fn text(code: StatusCode, text: impl Into<String>) -> Response<Body> {
    let bytes = text.into().into_bytes();
    let mut response = whole(code, bytes, "text/plain; charset=utf-8");
    response.headers_mut().insert(
        HeaderName::from_static("x-content-type-options"),
        HeaderValue::from_static("nosniff"),
    );
    response
}

/// The text of `/metrics`.
pub(crate) fn metrics(text: String) -> Response<Body> {
    whole(StatusCode::OK, text.into_bytes(), telemetry::MEDIA_TYPE)
}

/// The document at a path below `/openapi/v3`; the index if the path is empty.
pub(crate) fn documents(documents: &Documents, path: &str) -> Response<Body> {
    if path.is_empty() {
        return object(StatusCode::OK, &documents.index(), Encoding::Json);
    }
    documents.get(path).map_or_else(no_page, document)
}

/// OpenAPI version 2 without any types, because they are in version 3. kubectl checks a `kind: List` with version 2, and passes
/// over kinds that it doesn't have; the aggregator of another server asks for it, too.
pub(crate) fn old_openapi(headers: &HeaderMap) -> Response<Body> {
    /// The same document as a message of `gnostic/openapiv2/OpenAPIv2.proto`.
    const MESSAGE: &[u8] = b"\x0a\x032.0\x12\x0d\x0a\x07Flyball\x12\x02v1";
    let accept = headers.get(ACCEPT).and_then(|value| value.to_str().ok());
    if accept.is_some_and(|types| types.contains("protobuf")) {
        let media_type = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";
        return whole(StatusCode::OK, MESSAGE, media_type);
    }
    let document =
        json!({"swagger": "2.0", "info": {"title": "Flyball", "version": "v1"}, "paths": {}});
    object(StatusCode::OK, &document, Encoding::Json)
}

/// An OpenAPI document. Its URL contains its hash, so clients can cache it.
fn document(document: &Document) -> Response<Body> {
    let mut response = whole(StatusCode::OK, document.body.to_vec(), "application/json");
    if let Ok(tag) = HeaderValue::from_str(&format!("\"{}\"", document.hash)) {
        response.headers_mut().insert(ETAG, tag);
    }
    response
}

/// Upstream's answer for a path nobody has registered.
pub(crate) fn no_page() -> Response<Body> {
    text(StatusCode::NOT_FOUND, "404 page not found\n")
}

/// A response that continues: a watch.
pub(crate) fn stream(body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    set_headers(&mut response, "application/json");
    response
}

/// Adds one `Warning` header for each text, once.
pub(crate) fn warn(response: &mut Response<Body>, warnings: &[String]) {
    let mut seen = BTreeSet::new();
    let new = warnings.iter().filter(|warning| seen.insert(*warning));
    for warning in new.take(WARNINGS_MAX) {
        let quoted = warning.replace('\\', "\\\\").replace('"', "\\\"");
        if let Ok(value) = HeaderValue::from_str(&format!("299 - \"{quoted}\"")) {
            response.headers_mut().append(WARNING, value);
        }
    }
}

/// One line of JSON, as upstream's encoder ends every object.
pub(crate) fn line(value: &impl Serialize) -> Bytes {
    let mut bytes = serde_json::to_vec(value).expect("a JSON value has string keys only");
    bytes.push(b'\n');
    bytes.into()
}

fn encoded(value: &Value, encoding: Encoding) -> (Bytes, &'static str) {
    match encoding {
        Encoding::Json => (line(value), "application/json"),
        Encoding::Yaml => {
            let text = flyball_manifest::yaml::write(value);
            (text.into(), "application/yaml")
        }
        Encoding::Protobuf => match protobuf::encode(value) {
            Some(bytes) => (bytes.into(), protobuf::MEDIA_TYPE),
            // The Content-Type tells the client which format it gets.
            None => encoded(value, Encoding::Json),
        },
    }
}

fn whole(code: StatusCode, bytes: impl Into<Bytes>, media_type: &'static str) -> Response<Body> {
    let body = Full::new(bytes.into()).map_err(|never| match never {});
    let mut response = Response::new(Body::new(body));
    *response.status_mut() = code;
    set_headers(&mut response, media_type);
    response
}

fn set_headers(response: &mut Response<Body>, media_type: &'static str) {
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(media_type));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-cache, private"));
}
