//! Reads the event in which Flyball's controller reports late syncs, for `explain` and `doctor`.

use flyball_core::message::Reason;
use flyball_core::time::{Instant, Span};
use flyball_hpa::messages::late_syncs::LateSyncsMessage;
use serde_json::Value;

use crate::input::rescales::last_seen;

/// The controller repeats its event every 15 minutes while the syncs are late. An older one is about a solved problem.
const CURRENT: Span = Span(20 * 60_000);

/// What a recent event says about one autoscaler.
pub(crate) struct LateSyncs<'e> {
    /// Its namespace and name.
    pub(crate) autoscaler: (&'e str, &'e str),
    pub(crate) age: Span,
    pub(crate) message: LateSyncsMessage<'e>,
}

impl<'e> LateSyncs<'e> {
    /// `None` for an old event, or one with another reason.
    pub(crate) fn of(event: &'e Value, now: Instant) -> Option<Self> {
        if event["reason"] != Reason::SyncsLate.name() {
            return None;
        }

        let age = last_seen(event, now).filter(|age| *age <= CURRENT)?;
        let message = LateSyncsMessage::parse(event["message"].as_str()?)?;

        let object = &event["involvedObject"];
        let namespace = object["namespace"].as_str().unwrap_or_default();
        Some(Self {
            autoscaler: (namespace, object["name"].as_str()?),
            age,
            message,
        })
    }

    pub(crate) fn step(&self) -> String {
        format!("If they are still late: {}.", self.message.remedy)
    }
}
