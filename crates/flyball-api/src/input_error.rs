//! The error for input that is not valid, where callers can only show the reason. Errors that callers react to have their own types.

use std::fmt;

use serde::Serialize;
use thiserror::Error;

/// What is wrong with a value, for the person who wrote it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Error)]
#[error("{0}")]
pub struct InputError(pub String);

impl InputError {
    /// An error with this text, or with that of another error.
    pub fn new(why: impl fmt::Display) -> Self {
        Self(why.to_string())
    }

    /// The same error, with the field or place in front.
    #[must_use]
    pub fn at(self, place: impl fmt::Display) -> Self {
        Self(format!("{place}: {self}"))
    }
}

impl From<String> for InputError {
    fn from(why: String) -> Self {
        Self(why)
    }
}

impl From<&str> for InputError {
    fn from(why: &str) -> Self {
        Self(why.to_owned())
    }
}

impl From<InputError> for String {
    fn from(error: InputError) -> Self {
        error.0
    }
}
