//! The patch types a client may send: [`json`] (RFC 6902 and 7386), and [`strategic`], which merges lists by key.

use thiserror::Error;

pub(crate) mod golang;
pub(crate) mod json;
pub(crate) mod strategic;

/// Why a patch was refused. Each variant has its own status code; the messages are upstream's.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub(crate) enum PatchError {
    /// The patch is not a patch of its type: 400 `BadRequest`.
    #[error("{0}")]
    BadRequest(String),
    /// More operations than one JSON patch may have: 413 `RequestEntityTooLarge`.
    #[error("The allowed maximum operations in a JSON patch is {limit}, got {got}")]
    TooLarge {
        /// Operations allowed.
        limit: usize,
        /// Operations sent.
        got: usize,
    },
    /// The patch does not fit the object: 422 without a kind (`NewGenericServerResponse`).
    #[error("{0}")]
    Unprocessable(String),
    /// An error that upstream's server does not classify, so the client gets 500 `InternalError`.
    #[error("{0}")]
    Internal(String),
}

#[cfg(test)]
mod tests;
