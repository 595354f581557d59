//! The pods that managed scale-down has removed and added, for as long as a scaling policy can count them.
//!
//! The built-in controller doesn't know of them, so only Flyball can give removed pods back at once. To do that after a restart, too,
//! it keeps the list in one event about the HPA. Assist mode may write neither the status nor the annotations of an HPA, and an event
//! lasts for an hour, which is twice the longest period of a policy.

use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::Call;
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_core::history::{History, ScaleEvent};
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use http::Method;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::cache::hpa_cache::key_of;
use crate::events::event::{Event, EventType, StoredEvent};
use crate::sync::act::{Actor, regarding};

/// The annotation of the event that has the list as JSON. Another format needs another name.
const ANNOTATION: &str = "autoscaling.flyball.dev/scale-changes-v1";
/// **Bound:** the longest period that a scaling policy can have, with one change for each sync in it.
pub(crate) const KEEP: Span = Span::seconds(1800);
/// How long a request for the event may delay a sync.
const TIME_LIMIT: Duration = Duration::from_secs(1);
const ASKED: Asked<'static> = Asked {
    resource: "events",
    name: "",
};

/// Whether a scale-up policy still counts a scale-down at the next sync of the built-in controller.
pub(crate) fn has_long_scale_up_policy(policy: &Policy, built_in_period: Span) -> bool {
    let behavior = policy.behavior.as_ref();
    behavior.is_some_and(|behavior| behavior.up.longest_period() > built_in_period)
}

/// Whether a sync has stored its change before it tried to scale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Announcement {
    NotMade,
    Stored,
    /// The request has failed, but the event may have the change all the same.
    Failed,
}

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub(crate) struct OwnChanges(Vec<OwnChange>);

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
struct OwnChange {
    /// Negative for a scale-down.
    added: i32,
    unix_ms: i64,
}

impl OwnChanges {
    pub(crate) fn add(&mut self, added: i32, now: Instant) {
        self.0.retain(|change| change.unix_ms > now.minus(KEEP).0);
        self.0.push(OwnChange {
            added,
            unix_ms: now.0,
        });
    }

    pub(crate) fn prepend(&mut self, earlier: Self) {
        self.0.splice(..0, earlier.0);
    }

    /// Whether more pods were removed than added after the time `since`.
    pub(crate) fn has_removed_since(&self, since: Instant) -> bool {
        let changes = self.0.iter().filter(|change| change.unix_ms > since.0);
        changes.map(|change| i64::from(change.added)).sum::<i64>() < 0
    }

    /// Replaces the changes in `history`, which overwrites a scale-down as soon as no scale-down policy needs it.
    pub(crate) fn copy_to(&self, history: &mut History) {
        let events = |sign: i32| {
            let changes = self.0.iter().filter(|one| one.added.signum() == sign);
            let event = |one: &OwnChange| ScaleEvent {
                change: one.added.saturating_abs(),
                at: Instant(one.unix_ms),
                outdated: false,
            };
            changes.map(event).collect()
        };

        history.ups = events(1);
        history.downs = events(-1);
    }

    /// The list that an earlier process has stored; empty if there is none.
    pub(crate) async fn restore(
        actor: &Actor,
        hpa: &HorizontalPodAutoscaler,
    ) -> Result<Self, ApiError> {
        let client = actor.statuses.with_time_limit(TIME_LIMIT);
        let event = match client.object(Call::get(&event_path(hpa), ASKED)).await {
            Err(error) if error.is_not_found() => Value::Null,
            result => result?,
        };

        let text = event["metadata"]["annotations"][ANNOTATION].as_str();
        Ok(serde_json::from_str(text.unwrap_or_default()).unwrap_or_default())
    }

    /// Returns whether the event was written. A failure only matters after a restart, so it doesn't stop the sync.
    pub(crate) async fn store(&self, actor: &Actor, hpa: &HorizontalPodAutoscaler) -> bool {
        let client = actor.statuses.with_time_limit(TIME_LIMIT);
        let event = self.to_event(hpa, actor.clock.now_ms()).to_string();
        let call = |method, path, format| Call {
            method,
            path,
            asked: ASKED,
            body: Some((format, event.clone().into())),
        };

        let one = event_path(hpa);
        let all = events_path(hpa);
        let mut result = client
            .call(call(Method::PATCH, &one, "application/merge-patch+json"))
            .await;
        if result.as_ref().is_err_and(ApiError::is_not_found) {
            result = client
                .call(call(Method::POST, &all, "application/json"))
                .await;
        }

        if let Err(error) = &result {
            let hpa = key_of(hpa);
            tracing::warn!(%hpa, %error, "a change was not stored; after a restart, a scale-up policy can delay the next scale-up");
        }
        result.is_ok()
    }

    fn to_event(&self, hpa: &HorizontalPodAutoscaler, now_ms: i64) -> Value {
        let message = "Flyball keeps its recent changes in this event, so that it can add removed pods again after a restart";
        let stored = StoredEvent {
            name: event_name(hpa),
            regarding: regarding(hpa),
            event: Event {
                event_type: EventType::Normal,
                reason: "ScaleChangesStored".to_owned(),
                message: message.to_owned(),
            },
            first_ms: now_ms,
            last_ms: now_ms,
            count: 1,
        };

        let mut event = stored.to_object();
        event["metadata"]["annotations"] = json!({ANNOTATION: json!(self).to_string()});
        event
    }
}

fn event_name(hpa: &HorizontalPodAutoscaler) -> String {
    format!("flyball-changes-{}", hpa.metadata.uid)
}

fn events_path(hpa: &HorizontalPodAutoscaler) -> String {
    path::collection("", "v1", &hpa.metadata.namespace, "events")
}

fn event_path(hpa: &HorizontalPodAutoscaler) -> String {
    format!("{}/{}", events_path(hpa), path::segment(&event_name(hpa)))
}
