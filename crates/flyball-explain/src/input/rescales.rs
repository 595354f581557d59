//! How often an autoscaler has changed the size lately, from its events.

use flyball_api::time::Time;
use flyball_core::time::{Instant, Span};
use serde_json::Value;

use crate::statement::Statement;
use crate::words::count;

/// Events that are older say nothing about today. Kubernetes keeps them for an hour.
const LATELY: Span = Span::seconds(3600);
/// Changes in each direction that are no accident.
const FLAPS: u64 = 3;

/// Changes of size within the last hour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rescales {
    /// To more replicas.
    pub grew: u64,
    /// To fewer replicas.
    pub shrank: u64,
}

impl Rescales {
    /// Counts the events of `namespace/name`.
    pub(crate) fn of(events: &[Value], (namespace, name): (&str, &str), now: Instant) -> Self {
        let mut found = Self::default();
        for event in events {
            let object = &event["involvedObject"];
            let is_own = object["kind"] == "HorizontalPodAutoscaler"
                && object["name"] == name
                && object["namespace"] == namespace;
            if !is_own || event["reason"] != "SuccessfulRescale" || !is_recent(event, now) {
                continue;
            }
            let times = event["count"].as_u64().unwrap_or(1).max(1);
            // The texts are those of the controller: `New size: 3; reason: All metrics below target`.
            let message = event["message"].as_str().unwrap_or_default();
            if message.contains("below target") || message.contains("above Spec.MaxReplicas") {
                found.shrank += times;
            } else {
                found.grew += times;
            }
        }
        found
    }

    pub(crate) fn is_flapping(self) -> bool {
        self.grew.min(self.shrank) >= FLAPS
    }

    /// What to do about a size that goes up and down.
    pub(crate) fn note(self) -> Option<Statement> {
        let text = format!(
            "in the last hour it grew {} and shrank {}: a longer stabilizationWindowSeconds for scaling down keeps the size",
            times(self.grew),
            times(self.shrank)
        );
        let field = "spec.behavior.scaleDown.stabilizationWindowSeconds";
        self.is_flapping()
            .then(|| Statement::new("flapping", text).field(field))
    }
}

fn times(number: u64) -> String {
    count(i64::try_from(number).unwrap_or(i64::MAX), "time")
}

fn is_recent(event: &Value, now: Instant) -> bool {
    let seen = [&event["lastTimestamp"], &event["eventTime"]];
    let seen = seen.into_iter().find_map(Value::as_str);
    let seen = seen.and_then(|text| Time::parse(text).ok());
    seen.is_some_and(|time| now.since(Instant(time.millis())) <= LATELY)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn repeated_events_count_as_often_as_they_happened_within_an_hour() {
        let event = |name: &str, count: u64, time: &str, why: &str| {
            json!({
                "involvedObject": {"kind": "HorizontalPodAutoscaler", "namespace": "shop", "name": name},
                "reason": "SuccessfulRescale", "message": format!("New size: 4; reason: {why}"),
                "count": count, "lastTimestamp": time,
            })
        };
        let events = [
            event("web", 3, "2026-03-01T11:30:00Z", "cpu above target"),
            event("web", 4, "2026-03-01T11:59:00Z", "All metrics below target"),
            event("web", 9, "2026-03-01T10:30:00Z", "cpu above target"),
            event("api", 9, "2026-03-01T11:30:00Z", "cpu above target"),
        ];
        let now = Instant(Time::parse("2026-03-01T12:00:00Z").unwrap().millis());
        let found = Rescales::of(&events, ("shop", "web"), now);
        assert_eq!(found, Rescales { grew: 3, shrank: 4 });
        assert!(found.is_flapping());
        assert!(Rescales { grew: 9, shrank: 2 }.note().is_none());
    }
}
