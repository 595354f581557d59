//! The Status object, in which an API server reports an error.

use flyball_api::protobuf::{self, Malformed};
use serde::Deserialize;

use crate::api_error::ApiError;

/// The fields of a Status object that are read here. ERROR events of a watch contain the same
/// object.
#[derive(Deserialize)]
pub struct WireStatus {
    #[serde(default)]
    pub(crate) status: String,
    #[serde(default)]
    /// What went wrong, for people.
    pub message: String,
    #[serde(default)]
    pub(crate) reason: String,
    #[serde(default)]
    pub(crate) code: u16,
}

impl WireStatus {
    /// Reads a body in JSON or protobuf; `None` if it is neither.
    pub fn parse(body: &[u8]) -> Option<Self> {
        match protobuf::unwrap(body) {
            Ok(message) => Self::from_protobuf(message).ok(),
            Err(Malformed) => serde_json::from_slice(body).ok(),
        }
    }

    /// Reads a Status without its protobuf envelope.
    pub fn from_protobuf(status: &[u8]) -> Result<Self, Malformed> {
        let code = protobuf::integer(status, 6)?.unwrap_or_default();
        Ok(Self {
            status: protobuf::text(status, 2)?.to_owned(),
            message: protobuf::text(status, 3)?.to_owned(),
            reason: protobuf::text(status, 4)?.to_owned(),
            code: code.try_into().map_err(|_| Malformed)?,
        })
    }
}

impl From<WireStatus> for ApiError {
    fn from(status: WireStatus) -> Self {
        Self::Status {
            code: status.code,
            reason: status.reason,
            message: status.message,
        }
    }
}
