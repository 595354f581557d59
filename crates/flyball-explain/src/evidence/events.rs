//! The events of the last hour about one object, from a cluster or from a pasted text.

use flyball_core::time::{Instant, Span};
use serde_json::Value;

use crate::input::rescales::{LATELY, first_seen, last_seen};
use crate::words::{ago, count};

/// An event with all its repetitions.
#[derive(Clone, Copy)]
pub(crate) struct Event<'a> {
    pub(crate) reason: &'a str,
    /// Empty if a bundle has left it out.
    pub(crate) message: &'a str,
    pub(crate) is_warning: bool,
    pub(crate) count: i64,
    /// How long ago it was last seen.
    pub(crate) age: Option<Span>,
    pub(crate) first_age: Option<Span>,
}

impl<'a> Event<'a> {
    /// Those about objects of this kind, the newest first.
    pub(crate) fn recent(
        all: impl Iterator<Item = &'a Value>,
        kind: &str,
        now: Instant,
    ) -> Vec<Self> {
        let own = all.filter(|event| event["involvedObject"]["kind"] == kind);
        let mut events: Vec<_> = own.map(|event| Self::of(event, now)).collect();

        events.retain(|event| event.age <= Some(LATELY));
        // Of two events with the same age, the later one in a list is the newer one.
        events.reverse();
        events.sort_by_key(|event| event.age);
        events
    }

    fn of(event: &'a Value, now: Instant) -> Self {
        let count = event["series"]["count"]
            .as_i64()
            .or_else(|| event["count"].as_i64());
        Self {
            reason: event["reason"].as_str().unwrap_or_default(),
            message: event["message"].as_str().unwrap_or_default().trim(),
            is_warning: event["type"] == "Warning",
            count: count.unwrap_or(1).clamp(1, i32::MAX.into()),
            age: last_seen(event, now),
            first_age: first_seen(event, now),
        }
    }

    /// `2 min ago`, or `3 times, last 2 min ago`.
    pub(crate) fn when(&self) -> String {
        match self.count {
            1 => ago(self.age),
            times => format!("{}, last {}", count(times, "time"), ago(self.age)),
        }
    }

    /// The word that follows another one in the message.
    pub(crate) fn word_after(&self, word: &str) -> Option<&'a str> {
        // Kubernetes puts this in front of a message, and it has the word "from".
        let message = self
            .message
            .trim_start_matches("(combined from similar events): ");
        message
            .split([' ', ',', ':'])
            .skip_while(|one| *one != word)
            .nth(1)
    }

    /// A replica count in a message such as `Scaled down replica set web-1 from 6 to 1`.
    pub(crate) fn replicas_after(&self, word: &str) -> Option<i32> {
        self.word_after(word)?.parse().ok()
    }
}
