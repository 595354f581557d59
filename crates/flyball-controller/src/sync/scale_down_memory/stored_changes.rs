//! Keeps the changes of the replica count in one event about the HPA, so that the scaling policies go on after a restart.
//!
//! Assist mode may write neither the status nor the annotations of an HPA, and an event lasts for an hour, which is twice the longest
//! period of a policy.

use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::Call;
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use http::Method;
use serde_json::{Value, json};

use super::changes::ChangeLists;
use crate::cache::hpa_cache::key_of;
use crate::events::event::{Event, EventType, StoredEvent};
use crate::sync::act::{Actor, regarding};

/// The annotations of the event that have the lists as JSON. Another format needs another name.
const OWN_CHANGES: &str = "autoscaling.flyball.dev/scale-changes-v1";
const BUILT_IN_CHANGES: &str = "autoscaling.flyball.dev/built-in-scale-changes-v1";
/// How long a request for the event may delay a sync.
const TIME_LIMIT: Duration = Duration::from_secs(1);
const ASKED: Asked<'static> = Asked {
    resource: "events",
    name: "",
};

/// Whether a sync has stored its change before it tried to scale.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Announcement {
    #[default]
    NotMade,
    Stored,
    /// The request has failed, but the event may have the change all the same.
    Failed,
}

impl ChangeLists {
    /// What an earlier process has stored; `None` if there is no such event.
    pub(crate) async fn read(
        actor: &Actor,
        hpa: &HorizontalPodAutoscaler,
    ) -> Result<Option<Self>, ApiError> {
        let client = actor.statuses.with_time_limit(TIME_LIMIT);
        let event: Value = match client.object(Call::get(&event_path(hpa), ASKED)).await {
            Err(error) if error.is_not_found() => return Ok(None),
            result => result?,
        };

        let list = |name: &str| {
            let text = event["metadata"]["annotations"][name].as_str();
            serde_json::from_str(text.unwrap_or_default()).unwrap_or_default()
        };
        Ok(Some(Self {
            own: list(OWN_CHANGES),
            built_in: list(BUILT_IN_CHANGES),
        }))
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
            tracing::warn!(%hpa, %error, "a change was not stored; after a restart, the scaling policies would not count it");
        }
        result.is_ok()
    }

    fn to_event(&self, hpa: &HorizontalPodAutoscaler, now_ms: i64) -> Value {
        let message = "Flyball keeps the recent changes of the replicas in this event, so that the scaling policies go on after a restart";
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
        event["metadata"]["annotations"] = json!({
            OWN_CHANGES: json!(self.own).to_string(),
            BUILT_IN_CHANGES: json!(self.built_in).to_string(),
        });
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
