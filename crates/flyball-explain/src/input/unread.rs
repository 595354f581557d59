//! Marks a resource that a cluster did not return, so that its absence is not taken for evidence.

use std::fmt;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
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

/// The `Status` of the failed request for an autoscaler's target.
pub(crate) fn failed_target<'a>(
    bundle: &'a Bundle,
    hpa: &HorizontalPodAutoscaler,
) -> Option<&'a Value> {
    let target = &hpa.spec.scale_target_ref;

    bundle.of("Status").iter().find(|status| {
        status["details"]["kind"] == *target.kind && status["details"]["name"] == *target.name
    })
}

/// Something that a cluster did not return.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NotRead {
    /// The reason.
    pub why: WhyNotRead,
    /// A resource such as `pods`, or the group of a metrics API.
    pub name: String,
}

/// Why something was not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WhyNotRead {
    /// The request has failed. An older bundle has no other reason.
    Failed,
    /// The user lacks the permission.
    Forbidden,
    /// A metrics API did not respond within `--request-timeout`.
    TimedOut,
    /// A metrics API was not asked, because other requests to it took too long.
    Skipped,
}

impl NotRead {
    /// What the user may not read.
    pub fn forbidden(name: impl Into<String>) -> Self {
        Self {
            why: WhyNotRead::Forbidden,
            name: name.into(),
        }
    }

    /// What a request has failed for.
    pub fn failed(name: impl Into<String>) -> Self {
        Self {
            why: WhyNotRead::Failed,
            name: name.into(),
        }
    }

    /// The resources that a bundle marks as unread.
    pub fn in_bundle(bundle: &Bundle) -> impl Iterator<Item = Self> {
        bundle.of(KIND).iter().map(|mark| Self {
            why: if mark["code"] == 403 {
                WhyNotRead::Forbidden
            } else {
                WhyNotRead::Failed
            },
            name: object::name(mark).to_owned(),
        })
    }
}

impl fmt::Display for NotRead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let why = match self.why {
            WhyNotRead::Failed => "could not be read",
            WhyNotRead::Forbidden => "you may not read",
            WhyNotRead::TimedOut => {
                "did not respond in time; raise --request-timeout to wait longer"
            }
            WhyNotRead::Skipped => {
                "was not read; try this autoscaler alone, or raise --request-timeout"
            }
        };
        write!(f, "{}, which {why}", self.name)
    }
}
