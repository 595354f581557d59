//! Warnings about settings that stay wrong until a user changes them. They are sent when they are new, and then twice an hour.
//!
//! An object gets only 25 warnings at once, and then one in five minutes (`correlator`). If each sync repeated a warning about a
//! typo, no warning about a real failure would be sent any more.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::meta::ObjectMeta;
use flyball_api::options::Problem;
use flyball_api::time::UnixMs;

use crate::events::event::{Event, EventType};

/// The API server keeps an event for an hour.
const EVERY_MS: i64 = 30 * 60_000;

/// By the namespace, name and uid of the autoscaler.
type Sent = BTreeMap<String, Vec<(Event, UnixMs)>>;

/// When each warning was last sent. **Bound:** an entry goes with the first warning after its time is over. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reminders(Arc<Mutex<Sent>>);

impl Reminders {
    /// Returns the `warnings` that have to be sent at `now_ms`. Pass all current warnings of the
    /// object.
    pub(crate) fn due(
        &self,
        object: &ObjectMeta,
        warnings: Vec<Event>,
        now_ms: UnixMs,
    ) -> Vec<Event> {
        let mut all = self.sent();
        if all.is_empty() && warnings.is_empty() {
            return warnings;
        }

        let is_recent = |(_, at): &(Event, UnixMs)| now_ms < at + EVERY_MS;
        let key = format!("{}/{}/{}", object.namespace, object.name, object.uid);
        let mut sent = all.remove(&key).unwrap_or_default();
        // Forget a warning whose problem is gone, so that it is sent at once if that returns.
        sent.retain(|one| is_recent(one) && warnings.contains(&one.0));

        let mut due = warnings;
        due.retain(|warning| sent.iter().all(|(known, _)| known != warning));
        if !due.is_empty() {
            all.retain(|_, sent| sent.iter().any(is_recent));
            sent.extend(due.iter().map(|warning| (warning.clone(), now_ms)));
        }

        if !sent.is_empty() {
            all.insert(key, sent);
        }
        due
    }

    fn sent(&self) -> MutexGuard<'_, Sent> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One warning for all problems of the options of an autoscaler.
pub(crate) fn invalid_options(problems: &[Problem]) -> Option<Event> {
    let problems: Vec<_> = problems.iter().map(Problem::to_string).collect();
    (!problems.is_empty()).then(|| Event {
        event_type: EventType::Warning,
        reason: Problem::REASON.to_owned(),
        message: problems.join("; also, "),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_is_due_when_it_is_new_or_back_and_after_half_an_hour() {
        let reminders = Reminders::default();
        let object = ObjectMeta::default();
        let due = |texts: &str, minute: i64| {
            let warning = |text: char| Event {
                event_type: EventType::Warning,
                reason: "Wrong".to_owned(),
                message: text.to_string(),
            };
            let due = reminders.due(
                &object,
                texts.chars().map(warning).collect(),
                minute * 60_000,
            );
            due.into_iter().map(|one| one.message).collect::<String>()
        };
        let syncs = [
            ("a", 0),
            ("a", 1),
            ("ab", 2),
            ("ab", 30),
            ("a", 31),
            ("ab", 31),
        ];
        let sent = syncs.map(|(texts, minute)| due(texts, minute));
        assert_eq!(sent, ["a", "", "b", "a", "", "b"]);
    }
}
