//! The condition `Synced` of a twin, which shows whether a controller still syncs it. The other conditions can't show that,
//! because they stay as they are when the controller is gone.

use std::time::Duration;

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition, HorizontalPodAutoscalerStatus,
};
use flyball_api::time::{self, Time, UnixMs};

const CONDITION: &str = "Synced";
/// The parts of the message before its two times.
const SYNCED_AT: &str = "synced at ";
const RENEWED_BY: &str = "; the controller renews this condition by ";

/// After this time, the condition is worth a status write of its own.
const RENEW_AFTER_MS: i64 = 120_000;
/// Leaves time for a slow metric, a change of the leader, and clocks that differ.
const PATIENCE: Duration = Duration::from_mins(5);
/// The API server stores a status within this time, or ends the request.
const WRITE_MS: i64 = 60_000;

/// When an autoscaler has finished a sync.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Heartbeat {
    /// The end of the sync.
    pub at_ms: UnixMs,
    /// Without another sync by then, something is wrong.
    pub until_ms: UnixMs,
}

impl Heartbeat {
    /// The heartbeat of a sync that has ended at `at_ms`, for an autoscaler with this sync period.
    pub fn new(at_ms: UnixMs, period: Duration) -> Self {
        let seconds = PATIENCE.saturating_add(period.saturating_mul(2)).as_secs();
        let seconds = u32::try_from(seconds).unwrap_or(u32::MAX);
        let until_ms = at_ms + i64::from(seconds) * 1000;
        Self { at_ms, until_ms }
    }

    /// The last heartbeat of a twin, if the next one should have come before `now_ms`. `None` also if that is unknown.
    pub fn missed(twin: &HorizontalPodAutoscaler, now_ms: UnixMs) -> Option<Self> {
        let last = Self::stored(&twin.status)?;

        // An older version of Flyball writes the status, but leaves this condition as it is.
        let writes = twin.metadata.managed_fields.iter();
        let has_older_controller = writes
            .filter(|entry| entry.subresource == "status")
            .filter_map(|entry| entry.time)
            .any(|written| written.millis() > last.at_ms + WRITE_MS);

        (now_ms > last.until_ms && !has_older_controller).then_some(last)
    }

    /// Whether it must be written even if nothing else has changed: the stored one is old, or is for another sync period.
    pub fn is_due(self, status: &HorizontalPodAutoscalerStatus) -> bool {
        Self::stored(status).is_none_or(|last| {
            self.at_ms - last.at_ms >= RENEW_AFTER_MS || self.lasts_ms() != last.lasts_ms()
        })
    }

    /// Puts it into a status.
    pub fn store(self, status: &mut HorizontalPodAutoscalerStatus) {
        let at = Time::from_millis(self.at_ms).in_whole_seconds();
        let until = Time::from_millis(self.until_ms).in_whole_seconds();
        let message = format!("{SYNCED_AT}{at}{RENEWED_BY}{until}");

        let conditions = &mut status.conditions;
        let old = conditions.iter().find(|one| one.r#type == CONDITION);
        let since = old.map_or(Some(at), |old| old.last_transition_time);

        // It comes last, so that the other conditions have the same positions as in an HPA.
        conditions.retain(|one| one.r#type != CONDITION);
        conditions.push(HorizontalPodAutoscalerCondition {
            r#type: CONDITION.to_owned(),
            status: "True".to_owned(),
            last_transition_time: since,
            reason: "Heartbeat".to_owned(),
            message,
            ..HorizontalPodAutoscalerCondition::default()
        });
    }

    fn stored(status: &HorizontalPodAutoscalerStatus) -> Option<Self> {
        let condition = status
            .conditions
            .iter()
            .find(|one| one.r#type == CONDITION)?;
        let (at, until) = condition
            .message
            .strip_prefix(SYNCED_AT)?
            .split_once(RENEWED_BY)?;
        Some(Self {
            at_ms: time::parse(at)?,
            until_ms: time::parse(until)?,
        })
    }

    fn lasts_ms(self) -> i64 {
        self.until_ms - self.at_ms
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The CLI that parses it can be of another release.
    #[test]
    fn the_message_keeps_its_released_words() {
        let heartbeat = Heartbeat {
            at_ms: 0,
            until_ms: 60_000,
        };
        let mut status = HorizontalPodAutoscalerStatus::default();

        heartbeat.store(&mut status);

        assert_eq!(
            status.conditions[0].message,
            "synced at 1970-01-01T00:00:00Z; the controller renews this condition by 1970-01-01T00:01:00Z"
        );
        assert_eq!(
            Heartbeat::stored(&status).map(Heartbeat::lasts_ms),
            Some(60_000)
        );
    }
}
