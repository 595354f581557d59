//! Does Flyball's controller keep its sync periods? If it doesn't, it sends events that name the cause.

use std::collections::{BTreeMap, BTreeSet};

use flyball_core::message::Reason;
use flyball_core::time::Instant;
use flyball_text::words::harmless;
use serde_json::Value;

use super::Finding;
use crate::evidence::late::LateSyncs;
use crate::statement::Id;
use crate::words::count;

/// The field selector of the events that [`findings`] reads.
pub fn field_selector() -> String {
    format!("reason={}", Reason::SyncsLate.name())
}

/// One problem for each cause in a list of events; nothing if all syncs are on time.
pub fn findings(events: &Value, now: Instant) -> Vec<Finding> {
    let mut late: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for event in events["items"].as_array().into_iter().flatten() {
        if let Some(one) = LateSyncs::of(event, now) {
            late.entry((one.message.cause, one.step()))
                .or_default()
                .insert(one.autoscaler);
        }
    }

    let finding = |((why, next), hpas): ((&str, String), BTreeSet<_>)| {
        let (namespace, name) = hpas.first()?;
        let text = format!(
            "In the last 20 minutes, Flyball reported late syncs for {}. For example, {name} in namespace {namespace} is late \
             because {why}.",
            count(hpas.len() as i64, "autoscaler"),
        );
        Some(Finding::problem(
            Id::SyncsLate.as_str(),
            harmless(&text),
            harmless(&next),
        ))
    };
    late.into_iter().filter_map(finding).collect()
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
