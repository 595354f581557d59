//! Prints the times of a timeline, in UTC, with as much of the date and the seconds as its length needs.

use flyball_api::time;
use flyball_core::time::Span;
use flyball_text::screen::duration::duration_in_words;
use serde::Serializer;

use super::PastQuestion;

pub(super) const MINUTE_MS: i64 = 60_000;

#[derive(Clone, Copy, Debug)]
pub(super) struct TimeFormat {
    has_date: bool,
    has_seconds: bool,
}

impl TimeFormat {
    pub(super) const fn of(question: &PastQuestion) -> Self {
        let minutes = (question.until_ms - question.since_ms) / MINUTE_MS;
        Self {
            has_date: minutes > 24 * 60,
            has_seconds: question.is_detailed || minutes <= 60,
        }
    }

    /// Returns `03:12`, `03:12:30` or `09-14 03:12`.
    pub(super) fn time(self, at_ms: i64) -> String {
        let start = if self.has_date { 5 } else { 11 };
        let end = if self.has_seconds { 19 } else { 16 };
        whole(at_ms).get(start..end).unwrap_or_default().to_owned()
    }

    pub(super) fn interval(self, since_ms: i64, until_ms: i64) -> String {
        if since_ms == until_ms {
            return self.time(since_ms);
        }

        let separator = if self.has_date { " to " } else { "-" };
        [self.time(since_ms), self.time(until_ms)].join(separator)
    }
}

/// Returns `2026-09-14 03:12:30 UTC`.
pub(super) fn whole(at_ms: i64) -> String {
    time::print(at_ms).replace('T', " ").replace('Z', " UTC")
}

/// Rounds, because scrapes are a few milliseconds early or late.
pub(super) const fn seconds(length: Span) -> i64 {
    (length.0 + 500) / 1000
}

/// Returns `18 min 30 s`.
pub(super) fn length(length: Span) -> String {
    match seconds(length) {
        0 => "one scrape".to_owned(),
        seconds => duration_in_words(seconds),
    }
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
pub(super) fn as_time<S: Serializer>(at_ms: &i64, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&time::print(*at_ms))
}
