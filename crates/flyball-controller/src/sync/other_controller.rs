//! Checks whether another controller writes the status of an HPA: two controllers must never act on
//! the same HPA.

use flyball_api::meta::{ManagedFieldsEntry, ObjectMeta};
use flyball_client::api_client::FIELD_MANAGER;
use flyball_clock::Clock;
use thiserror::Error;

use crate::events::event::{Event, EventType};

/// In replace mode, another controller counts as turned off when it has not written for this
/// time. Without a limit, no controller would scale if the other one is turned off only after this
/// one has started.
const SILENCE_MS: i64 = 300_000;

/// The reason of the event for an HPA that another controller still writes in replace mode.
const REASON: &str = "OtherControllerActive";

/// Another controller owns the status.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("status of {namespace}/{name} belongs to {manager}, so it is left alone; {}", self.advice())]
pub(crate) struct ForeignStatus {
    namespace: String,
    name: String,
    manager: String,
    /// Whether it has written since this controller took over.
    is_active: bool,
}

impl ForeignStatus {
    fn new(metadata: &ObjectMeta, owner: &ManagedFieldsEntry, is_active: bool) -> Self {
        Self {
            namespace: metadata.namespace.clone(),
            name: metadata.name.clone(),
            manager: owner.manager.clone(),
            is_active,
        }
    }

    fn advice(&self) -> &'static str {
        if self.is_active {
            "that controller still runs in spite of --mode=replace; turn it off, and this one acts five minutes after its last \
             write, or use twins (--mode=twin)"
        } else {
            "turn that controller off and start this one with --mode=replace, or run alongside it with --mode=shadow, \
             --mode=assist or --mode=twin"
        }
    }

    /// The warning for the HPA, if the operator expects this controller to act on it.
    pub(crate) fn event(&self) -> Option<Event> {
        self.is_active.then(|| Event {
            event_type: EventType::Warning,
            reason: REASON.to_owned(),
            message: self.to_string(),
        })
    }
}

/// The other controller that owns an object's status, if there is one.
///
/// Note: `managedFields` still names a controller that was turned off. That is why the operator has
/// to allow taking over.
pub(crate) fn foreign_status(metadata: &ObjectMeta) -> Option<ForeignStatus> {
    let owner = other_owners(metadata).next()?;
    Some(ForeignStatus::new(metadata, owner, false))
}

/// The other controller that has written an object's status lately, and after `clock` was started. Each write renews the time of
/// its entry in `managedFields`.
pub(crate) fn still_written(metadata: &ObjectMeta, clock: &Clock) -> Option<ForeignStatus> {
    let since_ms = clock.now_ms() - SILENCE_MS.min(clock.elapsed().as_millis() as i64);
    let owner = other_owners(metadata)
        .find(|entry| entry.time.is_some_and(|time| time.millis() > since_ms))?;
    Some(ForeignStatus::new(metadata, owner, true))
}

fn other_owners(metadata: &ObjectMeta) -> impl Iterator<Item = &ManagedFieldsEntry> {
    let entries = metadata.managed_fields.iter();
    entries.filter(|entry| entry.subresource == "status" && entry.manager != FIELD_MANAGER)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// The manager that `foreign_status` returns for these `(manager, subresource)` pairs.
    fn foreign(entries: &[(&str, &str)]) -> Option<String> {
        let entries: Vec<Value> = entries
            .iter()
            .map(|(manager, subresource)| json!({"manager": manager, "subresource": subresource}))
            .collect();
        let metadata = json!({"namespace": "shop", "name": "web", "managedFields": entries});
        let metadata: ObjectMeta = serde_json::from_value(metadata).expect("metadata");
        foreign_status(&metadata).map(|foreign| foreign.manager)
    }

    #[test]
    fn only_another_manager_of_the_status_counts() {
        assert_eq!(foreign(&[]), None);
        assert_eq!(foreign(&[("kubectl", ""), ("flyball", "status")]), None);
        let both = [("flyball", "status"), ("kube-controller-manager", "status")];
        assert_eq!(foreign(&both), Some("kube-controller-manager".to_owned()));
    }
}
