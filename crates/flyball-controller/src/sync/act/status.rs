//! Writes the status of an HPA: in its sync, or in the background if it only has new values.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (updateStatus), v1.37.2, which always writes it in the sync.

use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus, KIND};
use flyball_api::protobuf::{self, Malformed};
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_core::message::Reason;
use flyball_core::outcome::Outcome;
use flyball_hpa::kind::kind_of;
use http::Method;
use serde::Deserialize;
use tokio_util::sync::CancellationToken;

use super::waiting::{WaitingStatus, WriteGuard};
use super::{Actor, StatusError, regarding};
use crate::cache::hpa_cache::key_of;
use crate::config::Mode;
use crate::events::event::{Event, EventType};
use crate::key::ObjectKey;
use crate::schedule::lanes::{self, Backend};
use crate::sync::report::SyncReport;
use crate::sync::status_pace::has_only_new_values;

/// **Bound:** how long a background write can keep a sync from writing the status of the same HPA.
const BACKGROUND_TIME_LIMIT: Duration = Duration::from_secs(15);

impl Actor {
    /// Writes the next status or lets it wait, if it has changed or a heartbeat is due.
    pub(super) async fn write_status(
        &self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        outcome: &Outcome,
        report: &mut SyncReport,
    ) -> Result<(), StatusError> {
        if self.mode == Mode::Shadow {
            return Ok(());
        }

        let key = key_of(hpa);
        let mut status = flyball_hpa::raise::status(&outcome.status, &hpa.spec, &hpa.status);
        let heartbeat = self.pace.heartbeat(hpa, self.clock.now_ms());
        let is_heartbeat_due = heartbeat.is_some_and(|heartbeat| heartbeat.is_due(&hpa.status));

        if status == hpa.status && !is_heartbeat_due {
            self.pace.waiting.withdraw(&key);
            return Ok(());
        }

        let can_wait = !is_heartbeat_due && has_only_new_values(&hpa.status, &status);
        if let Some(heartbeat) = heartbeat {
            heartbeat.store(&mut status);
        }

        let now = self.clock.elapsed();
        if can_wait && self.pace.waiting.is_on() {
            let due = self.pace.due(&key, now);
            let waiting = WaitingStatus {
                key,
                hpa: hpa.clone(),
                status,
                since: now,
            };
            self.pace.waiting.add(waiting, due);
            return Ok(());
        }

        // A caller of the library may have an interval, but no background writer.
        if can_wait && now < self.pace.end_of_interval(&key) {
            return Ok(());
        }
        Box::pin(self.write_status_now(key, hpa, status, report)).await
    }

    async fn write_status_now(
        &self,
        key: ObjectKey,
        hpa: &HorizontalPodAutoscaler,
        status: HorizontalPodAutoscalerStatus,
        report: &mut SyncReport,
    ) -> Result<(), StatusError> {
        let background = self.take_over_from_background(&key).await;
        let read = hpa.metadata.resource_version.as_str();
        let version = background
            .as_ref()
            .map_or(read, |writes| writes.version_for(read));

        let lane = Backend::WriteStatus.lane(&key.namespace);
        let written = lanes::ask(lane, || {
            put_status(&self.statuses, hpa, version, status.clone())
        })
        .await;
        let written = written
            .map_err(|unanswered| unanswered.to_string())
            .and_then(|written| written.map_err(|error| error.to_string()));

        match written {
            Ok(StatusResponse { metadata }) => {
                let version = &metadata.resource_version;
                self.records
                    .consistency()
                    .wrote(&key, &metadata.uid, version);
                tracing::debug!(hpa = %key, "Successfully updated status");

                self.pace.wrote(key, self.clock.elapsed());
                report.status_written = Some(status);
                Ok(())
            }
            Err(why) => {
                self.emit(hpa, failure_event(why.clone()), report);
                Err(StatusError {
                    name: key.name,
                    why,
                })
            }
        }
    }

    /// Drops the waiting status of an HPA, and waits for the end of a background write that has begun.
    async fn take_over_from_background(&self, key: &ObjectKey) -> Option<WriteGuard> {
        let lock = self.pace.waiting.withdraw(key)?;

        Some(match lock.clone().try_lock_owned() {
            Ok(writes) => writes,
            Err(_) => lanes::without_seat(lock.lock_owned()).await,
        })
    }

    /// Writes waiting statuses, one at a time, until `stop`. It finishes a write that has begun: the Lease is released only
    /// after the writes in flight, and a cancelled one could arrive later. If one arrives after its time limit, its
    /// resourceVersion keeps it from replacing a newer status.
    pub(crate) async fn write_waiting_statuses(self, limited: ApiClient, stop: CancellationToken) {
        let client = self.statuses.with_time_limit(BACKGROUND_TIME_LIMIT);
        let next = || async {
            // A status stays in the queue during this wait, where a newer one can replace it.
            limited.wait_for_token().await;
            self.pace.waiting.next(&self.clock).await
        };

        while let Some((waiting, mut writes)) = stop.run_until_cancelled(next()).await {
            let WaitingStatus {
                key,
                hpa,
                status,
                since,
            } = waiting;
            let read = &hpa.metadata.resource_version;

            match put_status(&client, &hpa, writes.version_for(read), status).await {
                Ok(written) => {
                    writes.wrote(read, written.metadata.resource_version);

                    let waited_seconds = self.clock.elapsed().saturating_sub(since).as_secs_f64();
                    tracing::debug!(hpa = %key, waited_seconds, "Successfully updated status");
                }
                // The HPA has changed since its sync, so the next sync makes another status.
                Err(error) if error.is_conflict() || error.is_not_found() => {}
                Err(error) => {
                    let why = error.to_string();
                    self.recorder
                        .record(&regarding(&hpa), failure_event(why.clone()));

                    let error = StatusError {
                        name: key.name.clone(),
                        why,
                    };
                    tracing::error!(hpa = %key, %error);
                }
            }
        }
    }
}

fn failure_event(message: String) -> Event {
    Event {
        event_type: EventType::Warning,
        reason: Reason::FailedUpdateStatus.name().to_owned(),
        message,
    }
}

async fn put_status(
    client: &ApiClient,
    hpa: &HorizontalPodAutoscaler,
    version: &str,
    status: HorizontalPodAutoscalerStatus,
) -> Result<StatusResponse, ApiError> {
    let kind = kind_of(hpa);
    let mut object = HorizontalPodAutoscaler {
        api_version: kind.api_version().to_owned(),
        kind: KIND.to_owned(),
        metadata: hpa.metadata.clone(),
        spec: hpa.spec.clone(),
        rest: hpa.rest.clone(),
        status,
    };
    // The cached `managedFields` are incomplete. The server keeps its own if none are sent.
    object.metadata.managed_fields.clear();
    version.clone_into(&mut object.metadata.resource_version);

    let metadata = &hpa.metadata;
    let resource = "horizontalpodautoscalers";
    let all = path::collection(kind.group(), "v2", &metadata.namespace, resource);
    let path = format!("{all}/{}/status", path::segment(&metadata.name));
    let resource = format!("{resource}.{}", kind.group());
    let asked = Asked {
        resource: &resource,
        name: &metadata.name,
    };

    // Serializing cannot fail: the object was read from JSON.
    let body = Some((
        "application/json",
        serde_json::to_vec(&object).unwrap_or_default(),
    ));
    let call = Call {
        method: Method::PUT,
        path: &path,
        asked,
        body,
    };
    let response = client.with_protobuf().call(call).await?;

    StatusResponse::parse(&response).map_err(|cause| ApiError::Unreadable {
        method: Method::PUT,
        path,
        cause,
    })
}

/// The fields that are read from the response to a status write.
#[derive(Deserialize)]
struct StatusResponse {
    metadata: Meta,
}

impl StatusResponse {
    /// Protobuf costs both sides less, but a twin only comes as JSON.
    fn parse(body: &[u8]) -> Result<Self, serde_json::Error> {
        Self::from_protobuf(body).or_else(|Malformed| serde_json::from_slice(body))
    }

    fn from_protobuf(body: &[u8]) -> Result<Self, Malformed> {
        let metadata = protobuf::bytes(protobuf::unwrap(body)?, 1)?;
        let metadata = Meta {
            uid: protobuf::text(metadata, 5)?.to_owned(),
            resource_version: protobuf::text(metadata, 6)?.to_owned(),
        };
        Ok(Self { metadata })
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Meta {
    #[serde(default)]
    uid: String,
    #[serde(default)]
    resource_version: String,
}
