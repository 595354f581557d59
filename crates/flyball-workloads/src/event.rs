//! Creates the core/v1 Event for an [`EventRecord`]. If the same event is repeated, the count of
//! the existing Event is increased.

use std::sync::Arc;

use flyball_api::time::{self, UnixMs};
use serde_json::{Value, json};

use super::object::{count, put, text, time_at};
use super::suffix::template_hash;
use super::view::{EventRecord, Kind, ObjectKey, Severity, View, Write};

impl EventRecord {
    /// An event about `object`.
    pub fn about(
        object: &Value,
        component: &'static str,
        severity: Severity,
        reason: Reason,
    ) -> Self {
        Self {
            regarding: ObjectKey::of(object),
            uid: flyball_api::object::uid(object).to_owned(),
            api_version: text(object, "/apiVersion").to_owned(),
            severity,
            reason: reason.0,
            message: reason.1,
            component,
        }
    }
}

/// The reason of an event and its message.
pub struct Reason(pub &'static str, pub String);

/// This many different messages with one reason get their own Event (upstream's EventCorrelator:
/// defaultAggregateMaxEvents less one).
const MESSAGES_MAX: usize = 9;
/// After this time without a further message, messages get their own Events again (upstream
/// defaultAggregateIntervalInSeconds).
const SIMILAR_MS: UnixMs = 600_000;

/// At most this many Events of one type about one object are recorded at once (upstream
/// defaultSpamBurst), and then one more every [`REFILL_MS`] (defaultSpamQPS). Further ones are
/// dropped.
const BURST: i64 = 25;
const REFILL_MS: UnixMs = 300_000;

/// The write that records an event: a new Event, or a higher count of the existing Event with the
/// same message. If there are too many Events that differ only in their message, further ones are
/// combined into one Event with the latest message. If there are too many Events about the object,
/// the event is dropped.
///
/// The name is `<object>.<hash>` with a hash of UID, reason and message, so that a repeated event
/// finds the first one without a cache. Upstream uses a time in the name and a correlator in
/// memory; the fields are the same.
pub fn stored(view: &dyn View, event: &EventRecord, now_ms: UnixMs) -> Option<Write> {
    let place = place(event);
    let mut stored = view.list(&Kind::EVENT, Some(place));
    stored.retain(|known| {
        text(known, "/involvedObject/uid") == event.uid
            && text(known, "/source/component") == event.component
            && text(known, "/type") == severity(event)
    });
    if is_spam(&stored, now_ms) {
        return None;
    }

    let name = named(event, Some(&event.message));
    if let Some(known) = view.get(&Kind::EVENT, place, &name) {
        return Some(repeated(&known, &event.message, now_ms));
    }

    stored.retain(|known| text(known, "/reason") == event.reason);
    if messages(&stored, now_ms) < MESSAGES_MAX {
        return Some(Write::Create(first(event, &name, now_ms)));
    }

    let name = named(event, None);
    let message = format!("(combined from similar events): {}", event.message);
    if let Some(known) = view.get(&Kind::EVENT, place, &name) {
        return Some(repeated(&known, &message, now_ms));
    }
    let mut combined = first(event, &name, now_ms);
    put(&mut combined, &["message"], json!(message));
    Some(Write::Create(combined))
}

/// True if Events about an object come faster than the rate limit allows.
fn is_spam(events: &[Arc<Value>], now_ms: UnixMs) -> bool {
    let number: i64 = events.iter().map(|known| count(known, "/count")).sum();
    let since = events
        .iter()
        .filter_map(|known| time_at(known, "/firstTimestamp"));
    let since_ms = since.min().unwrap_or(now_ms);
    number >= BURST + (now_ms - since_ms) / REFILL_MS
}

/// Where an event is stored.
fn place(event: &EventRecord) -> &str {
    if event.regarding.namespace.is_empty() {
        "default"
    } else {
        &event.regarding.namespace
    }
}

/// The name of the Event for that message, or of the one that combines many messages.
fn named(event: &EventRecord, message: Option<&str>) -> String {
    let identity = json!([event.uid, event.reason, message, event.component]);
    let hash = template_hash(&identity, None);
    format!("{}.{hash}", event.regarding.name)
}

/// The number of Events since the last long pause.
fn messages(events: &[Arc<Value>], now_ms: UnixMs) -> usize {
    let mut seen: Vec<UnixMs> = events
        .iter()
        .filter_map(|known| time_at(known, "/lastTimestamp"))
        .collect();
    seen.sort_unstable();
    let mut since_ms = now_ms;
    let mut number = 0;
    for at_ms in seen.into_iter().rev() {
        if since_ms - at_ms > SIMILAR_MS {
            break;
        }
        since_ms = at_ms;
        number += 1;
    }
    number
}

/// The `type` of an event.
fn severity(event: &EventRecord) -> &'static str {
    match event.severity {
        Severity::Normal => "Normal",
        Severity::Warning => "Warning",
    }
}

fn repeated(known: &Value, message: &str, now_ms: UnixMs) -> Write {
    let mut known = known.clone();
    let repeats = count(&known, "/count").saturating_add(1);
    put(&mut known, &["count"], json!(repeats));
    put(&mut known, &["message"], json!(message));
    put(&mut known, &["lastTimestamp"], json!(time::print(now_ms)));
    Write::Update(known)
}

fn first(event: &EventRecord, name: &str, now_ms: UnixMs) -> Value {
    let now = time::print(now_ms);
    json!({
        "apiVersion": "v1",
        "kind": "Event",
        "metadata": {"name": name, "namespace": place(event)},
        "involvedObject": {
            "apiVersion": event.api_version,
            "kind": event.regarding.kind.kind,
            "namespace": event.regarding.namespace,
            "name": event.regarding.name,
            "uid": event.uid,
        },
        "type": severity(event),
        "reason": event.reason,
        "message": event.message,
        "source": {"component": event.component},
        "reportingComponent": event.component,
        "reportingInstance": "",
        "firstTimestamp": now,
        "lastTimestamp": now,
        "count": 1,
        "eventTime": null,
    })
}

#[cfg(test)]
mod tests {
    use super::super::testing::World;
    use super::*;

    #[test]
    fn from_the_tenth_message_on_events_are_combined_until_there_is_a_pause_and_too_many_are_dropped()
     {
        let mut world = World::new();
        let about = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p", "namespace": "default", "uid": "u"}});
        let mut record = |message: &str, after_ms| {
            world.run_for(after_ms);
            let reason = Reason("Created", message.to_owned());
            let event = EventRecord::about(&about, "teller", Severity::Normal, reason);
            match stored(&world, &event, world.now_ms)? {
                Write::Create(object) => world.create(object),
                Write::Update(object) => {
                    world.change(&Kind::EVENT, text(&object, "/metadata/name"), |known| {
                        *known = object.clone();
                    });
                }
                _ => {}
            }
            world.events().last().cloned()
        };
        for number in 0..9 {
            assert_eq!(
                record(&number.to_string(), 0),
                Some(format!("Created {number}"))
            );
        }
        let combined =
            |message: &str| Some(format!("Created (combined from similar events): {message}"));
        assert_eq!(record("9", 0), combined("9"));
        assert_eq!(record("10", 600_000), combined("10"));
        assert_eq!(record("11", 600_001).as_deref(), Some("Created 11"));
        let recorded = (0..100).filter(|_| record("11", 0).is_some()).count();
        // Twelve were recorded before, and four more were allowed after twenty minutes.
        assert_eq!(recorded, 25 + 4 - 12);
    }
}
