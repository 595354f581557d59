//! Does Flyball's controller keep its sync periods? If it doesn't, it sends events that name the cause.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::time;
use flyball_api::words::harmless;
use flyball_core::message::Reason;
use flyball_core::time::{Instant, Span};
use serde_json::Value;

use super::Finding;
use crate::words::count;

/// The controller repeats its event every 15 minutes while the syncs are late. An older one is about a solved problem.
const CURRENT: Span = Span(20 * 60_000);

/// The field selector of the events that [`findings`] reads.
pub fn field_selector() -> String {
    format!("reason={}", Reason::SyncsLate.name())
}

/// One problem for each cause in a list of events; nothing if all syncs are on time.
pub fn findings(events: &Value, now: Instant) -> Vec<Finding> {
    let mut late: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for event in events["items"].as_array().into_iter().flatten() {
        if let Some((cause, hpa)) = current(event, now) {
            late.entry(cause).or_default().insert(hpa);
        }
    }
    let finding = |(cause, hpas): (&str, BTreeSet<_>)| {
        let (why, step) = cause.split_once("; ")?;
        let (namespace, name) = hpas.first()?;
        let text = format!(
            "In the last 20 minutes, Flyball reported late syncs for {}. For example, {name} in namespace {namespace} is late \
             because {why}.",
            count(hpas.len() as i64, "autoscaler"),
        );
        let next = format!("If they are still late: {step}.");
        Some(Finding::problem(
            "late-syncs",
            harmless(&text),
            harmless(&next),
        ))
    };
    late.into_iter().filter_map(finding).collect()
}

/// The cause that an event names, with the namespace and name of its autoscaler, if it is recent.
fn current(event: &Value, now: Instant) -> Option<(&str, (&str, &str))> {
    let seen = Instant(time::parse(event["lastTimestamp"].as_str()?)?);
    let is_current = seen >= now.minus(CURRENT);
    let (_, cause) = event["message"].as_str()?.split_once(", because ")?;
    let object = &event["involvedObject"];
    let hpa = (object["namespace"].as_str()?, object["name"].as_str()?);
    (is_current && event["reason"] == Reason::SyncsLate.name()).then_some((cause, hpa))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn recent_events_are_counted_by_autoscaler_and_old_ones_are_ignored() {
        let event = |name: &str, minute: u32| {
            json!({"reason": "SyncsLate", "involvedObject": {"namespace": "shop", "name": name},
                "lastTimestamp": format!("1970-01-01T00:{minute}:00Z"),
                "message": format!("synced every {minute}s instead of every 3s, because it waits; raise --adapter-qps")})
        };
        let events = json!({"items": [event("old", 10), event("web", 25), event("web", 39), event("jobs", 30)]});
        let [found] = &findings(&events, Instant(40 * 60_000))[..] else {
            panic!("not one finding");
        };
        assert!(
            found
                .text
                .contains("for 2 autoscalers. For example, jobs in")
        );
        let next = "If they are still late: raise --adapter-qps.";
        assert_eq!(found.next.as_deref(), Some(next));
        assert_eq!(findings(&events, Instant(60 * 60_000)), []);
    }
}
