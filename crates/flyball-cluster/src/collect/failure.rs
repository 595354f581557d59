//! Why something was not read, in a form that many autoscalers can share.

use flyball_client::api_error::ApiError;
use flyball_explain::input::export::messages::without_secrets;
use flyball_explain::input::unanswered::{OWN_TIMEOUT, is_timeout};
use flyball_explain::input::unread::unread_resource;
use serde_json::Value;

use super::kind::Kind;
use crate::client::Cluster;

/// A request that has failed.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    /// The status code; `None` if the request was not sent, or the API server gave no valid response.
    pub(crate) code: Option<u16>,
    pub(crate) message: String,
}

impl Failure {
    pub(crate) fn of_status(status: &Value) -> Self {
        Self {
            code: status["code"].as_u64().map(|code| code as u16),
            message: without_secrets(status["message"].as_str().unwrap_or_default()),
        }
    }

    pub(super) fn is_not_found(&self) -> bool {
        self.code == Some(404)
    }

    /// Whether there was no response, so that another request would probably wait in vain, too.
    pub(crate) fn is_silence(&self) -> bool {
        self.code.is_none_or(|code| is_timeout(code.into()))
    }

    /// The object that tells a diagnosis that a kind was not read; `None` if there is nothing to read.
    pub(super) fn mark(&self, kind: &Kind) -> Option<Value> {
        self.mark_as(&kind.resource)
    }

    /// The same for a resource or a subresource.
    pub(super) fn mark_as(&self, resource: &str) -> Option<Value> {
        if self.is_not_found() {
            return None;
        }

        let mut mark = unread_resource(resource);
        mark["code"] = self.code.into();
        Some(mark)
    }
}

impl From<ApiError> for Failure {
    fn from(error: ApiError) -> Self {
        Self {
            code: error.code(),
            message: without_secrets(&error.to_string()),
        }
    }
}

impl From<serde_json::Error> for Failure {
    fn from(error: serde_json::Error) -> Self {
        Self {
            code: None,
            message: format!("the response can't be parsed: {error}"),
        }
    }
}

/// Ends a request after the cluster's time limit.
pub(crate) async fn in_time<T>(
    cluster: &Cluster,
    request: impl Future<Output = Result<T, ApiError>>,
) -> Result<T, Failure> {
    let limit = cluster.request_timeout;

    tokio::select! {
        biased;
        response = request => Ok(response?),
        () = cluster.transport().time_limit(&cluster.clock, limit) => Err(Failure {
            code: Some(OWN_TIMEOUT),
            message: format!("no response within {} s", limit.as_secs_f64()),
        }),
    }
}
