//! Distinguishes a gateway's own 403 and 404 from those of the API server. They say nothing about permissions, or about what exists.

use bytes::Bytes;
use http::{Request, Response, StatusCode};
use http_body_util::{BodyExt as _, Full};
use serde_json::json;
use tower::BoxError;

use super::{Body, Transport, boxed};
use crate::api_error::ApiError;
use crate::status::WireStatus;

/// The reason of the `Status` that replaces a gateway's response.
const REASON: &str = "GatewayPage";
/// **Bound:** the bytes that are read of a refusal. No `Status` is longer.
const BODY_MAX: usize = 64 << 10;
/// The paths that each API server has begin so. For other groups, its 404 can be plain text.
const BUILT_IN: [&str; 4] = ["/version", "/api/v1", "/apis/apps/", "/apis/autoscaling/"];

/// The same connection, on which such a response becomes a `Status` with the code 502.
pub fn marking_gateway_pages(transport: Transport) -> Transport {
    transport.wrapped(send)
}

/// Whether a gateway has refused the request, on a connection from [`marking_gateway_pages`].
pub fn is_gateway_page(error: &ApiError) -> bool {
    matches!(error, ApiError::Status { reason, .. } if reason == REASON)
}

async fn send(
    transport: Transport,
    request: Request<Full<Bytes>>,
) -> Result<Response<Body>, BoxError> {
    let uri = request.uri().clone();
    let response = transport.send(request).await?;

    let code = response.status();
    if ![StatusCode::FORBIDDEN, StatusCode::NOT_FOUND].contains(&code) {
        return Ok(response);
    }

    let (head, mut rest) = response.into_parts();
    let mut body = Vec::new();
    while let Some(frame) = rest.frame().await {
        body.extend(frame?.into_data().unwrap_or_default());
        if body.len() > BODY_MAX {
            return Ok(mark(code));
        }
    }

    Ok(if is_of_api_server(uri.path(), code, &body) {
        boxed(Response::from_parts(head, Full::<Bytes>::from(body)))
    } else {
        mark(code)
    })
}

fn is_of_api_server(path: &str, code: StatusCode, body: &[u8]) -> bool {
    let is_status = WireStatus::parse(body).is_some_and(|it| it.status == "Failure");
    let may_lack_path = !BUILT_IN.iter().any(|start| path.starts_with(start));
    let is_page = body.trim_ascii_start().starts_with(b"<");

    is_status || code == StatusCode::NOT_FOUND && may_lack_path && !is_page
}

fn mark(code: StatusCode) -> Response<Body> {
    let message = format!(
        "the response ({}) is from a gateway or another server, not from the API server",
        code.as_u16()
    );
    let status = json!({"status": "Failure", "reason": REASON, "message": message});

    let mut response = Response::new(Full::<Bytes>::from(status.to_string()));
    *response.status_mut() = StatusCode::BAD_GATEWAY;
    boxed(response)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_status_or_a_missing_api_group_is_from_the_api_server() {
        const STATUS: &str = r#"{"kind": "Status", "status": "Failure"}"#;
        const OF_KEDA: &str = "/apis/keda.sh/v1alpha1/scaledobjects";

        for (path, code, body, expected) in [
            ("/version", 403, STATUS, true),
            ("/api/v1/pods", 404, STATUS, true),
            (OF_KEDA, 404, "404 page not found\n", true),
            (OF_KEDA, 404, "\n<html>Not found</html>", false),
            (OF_KEDA, 403, "RBAC: access denied", false),
            ("/version", 404, "404 page not found\n", false),
            ("/apis/apps/v1/deployments", 404, "", false),
            ("/api/v1/pods", 403, r#"{"message": "Forbidden"}"#, false),
        ] {
            let code = StatusCode::from_u16(code).unwrap();
            let found = is_of_api_server(path, code, body.as_bytes());
            assert_eq!(found, expected, "{path} {code} {body}");
        }
    }
}
