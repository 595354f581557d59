//! Marks a resource that a cluster did not return, so that its absence is not taken for evidence.

use std::fmt;

use flyball_api::object;
use serde_json::{Value, json};

use crate::input::bundle::Bundle;

const KIND: &str = "UnreadResource";

/// The object that stands in a bundle for a resource such as `pods`.
pub fn unread_resource(resource: &str) -> Value {
    json!({"apiVersion": "flyball.dev/v1", "kind": KIND, "metadata": {"name": resource}})
}

pub(crate) fn resources(bundle: &Bundle) -> impl Iterator<Item = &str> {
    bundle.of(KIND).iter().map(object::name)
}

/// Something that a cluster did not return.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NotRead {
    /// Whether the user lacks the permission. An older bundle doesn't say why.
    pub is_forbidden: bool,
    /// A resource such as `pods`, or the group of a metrics API.
    pub name: String,
}

impl NotRead {
    /// What the user may not read.
    pub fn forbidden(name: impl Into<String>) -> Self {
        Self {
            is_forbidden: true,
            name: name.into(),
        }
    }

    /// The resources that a bundle marks as unread.
    pub fn in_bundle(bundle: &Bundle) -> impl Iterator<Item = Self> {
        bundle.of(KIND).iter().map(|mark| Self {
            is_forbidden: mark["code"] == 403,
            name: object::name(mark).to_owned(),
        })
    }
}

impl fmt::Display for NotRead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let why = if self.is_forbidden {
            "you may not read"
        } else {
            "could not be read"
        };
        write!(f, "{}, which {why}", self.name)
    }
}
