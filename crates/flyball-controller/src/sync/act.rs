//! Writes the result of a decision: the scale, the status, the events.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (reconcileAutoscaler, updateStatus), v1.37.2.
//! Differs from upstream: the wait between attempts on a conflict has no jitter.

mod status;
pub(crate) mod waiting;

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, KIND};
use flyball_client::api_client::ApiClient;
use flyball_clock::Clock;
use flyball_core::message;
use flyball_core::outcome::{Effect, OnFailure, Outcome, WriteResult};
use flyball_hpa::kind::kind_of;

use crate::cache::hpa_cache::Records;
use crate::config::Mode;
use crate::events::event::{Event, EventType, Regarding};
use crate::events::sink::EventRecorder;
use crate::scale::client::{ScaleClient, ScaleTarget};
use crate::schedule::lanes::{self, Backend};
use crate::sync::gather::FoundScale;
use crate::sync::report::SyncReport;
use crate::sync::status_pace::StatusPace;

/// Attempts to write a scale if others change it at the same time, and the wait between them (client-go retry.DefaultRetry).
const SCALE_ATTEMPTS: u32 = 5;
const CONFLICT_WAIT: Duration = Duration::from_millis(10);

/// A status could not be written. The text is upstream's.
#[derive(Debug, thiserror::Error)]
#[error("failed to update status for {name}: {why}")]
pub(crate) struct StatusError {
    name: String,
    why: String,
}

/// What must still be true when a replica count is written.
pub(crate) trait Preconditions: Sync {
    /// Checked right before each attempt, so it sends no request.
    fn is_hpa_unchanged(&self) -> bool;

    /// Whether the write must not replace a replica count that another client has set since the decision.
    fn need_same_replicas(&self) -> bool;

    /// Whether the write is tried again after a conflict.
    fn is_retried(&self) -> bool {
        true
    }

    /// Checked after a conflict, which can mean that pods have changed.
    fn are_busy_pods_safe(&self) -> impl Future<Output = bool> + Send;
}

/// The clients that write. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Actor {
    /// Scales.
    pub scales: ScaleClient,
    /// Statuses.
    pub statuses: ApiClient,
    /// Events.
    pub recorder: EventRecorder,
    /// Records status writes, for the stale-cache check.
    pub records: Records,
    /// Waits between attempts.
    pub clock: Clock,
    /// Whether to write anything.
    pub mode: Mode,
    /// How often a status is written that differs only in its usage.
    pub pace: StatusPace,
}

impl Actor {
    /// Writes the new replica count. After a conflict it reads the scale again and retries.
    /// Returns `None` as soon as one of the `preconditions` is false.
    pub(crate) async fn set_scale_if(
        &self,
        hpa: &HorizontalPodAutoscaler,
        found: FoundScale,
        replicas: i32,
        preconditions: &impl Preconditions,
        report: &mut SyncReport,
    ) -> Option<WriteResult> {
        if self.mode == Mode::Shadow {
            return Some(WriteResult::Written);
        }

        let FoundScale { mapping, mut scale } = found;
        let reference = &hpa.spec.scale_target_ref;
        let namespace = &hpa.metadata.namespace;
        let target = ScaleTarget {
            mapping: &mapping,
            namespace,
            name: &reference.name,
        };
        // A request that was cancelled and sent again may have written the new count already.
        let expected = [scale.spec.replicas, replicas];
        let failed = |error: &dyn Display| Some(WriteResult::Failed(error.to_string().into()));
        let is_wanted = || preconditions.is_hpa_unchanged();

        let mut attempt = 1;
        loop {
            scale.spec.replicas = replicas;
            let lane = Backend::WriteScale(reference.into()).lane(namespace);
            let put = lanes::ask(lane, || self.scales.put_while(target, &scale, is_wanted)).await;
            report.scale_puts += u32::from(!matches!(put, Ok(Ok(false))));
            let error = match put {
                Ok(Ok(true)) => {
                    report.replicas_after = Some(replicas);
                    return Some(WriteResult::Written);
                }
                Ok(Ok(false)) => return None,
                Ok(Err(error)) => error,
                Err(unanswered) => return failed(&unanswered),
            };

            // The scale is read after this, so that a busy object has little time to change again.
            if error.is_conflict() && !preconditions.are_busy_pods_safe().await {
                return None;
            }
            let lane = Backend::ReadScale(reference.into()).lane(namespace);
            match lanes::ask(lane, || self.scales.get(target)).await {
                Ok(Ok(latest)) => scale = latest,
                Err(unanswered) => return failed(&unanswered),
                Ok(Err(error)) => report.errors.push(format!(
                    "error getting latest scale for {}/{namespace}/{} during conflict \
                     retry: {error}",
                    reference.kind, reference.name
                )),
            }

            let is_replaced = error.is_conflict() && !expected.contains(&scale.spec.replicas);
            if is_replaced && preconditions.need_same_replicas() {
                return None;
            }
            if attempt == SCALE_ATTEMPTS || !error.is_conflict() || !preconditions.is_retried() {
                return failed(&error);
            }

            attempt += 1;
            self.clock.sleep(CONFLICT_WAIT).await;
        }
    }

    /// Carries out the effects of an outcome, in order. Returns the error of a status write if it
    /// must be the error of the sync.
    pub(crate) async fn try_perform(
        &self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        outcome: &Outcome,
        report: &mut SyncReport,
    ) -> Result<(), StatusError> {
        for effect in &outcome.effects {
            match effect {
                Effect::Emit(event) => self.emit(hpa, lower_event(event), report),
                Effect::PatchStatus(on_failure) => {
                    match (self.write_status(hpa, outcome, report).await, on_failure) {
                        (Ok(()), _) => {}
                        (Err(error), OnFailure::Report) => report.errors.push(error.to_string()),
                        (Err(error), OnFailure::Return) => return Err(error),
                    }
                }
            }
        }
        Ok(())
    }

    pub(crate) fn emit(
        &self,
        hpa: &HorizontalPodAutoscaler,
        event: Event,
        report: &mut SyncReport,
    ) {
        if self.mode.acts() {
            self.recorder.record(&regarding(hpa), event.clone());
        }
        report.events.push(event);
    }
}

pub(crate) fn regarding(hpa: &HorizontalPodAutoscaler) -> Regarding {
    let metadata = &hpa.metadata;
    Regarding {
        api_version: kind_of(hpa).api_version().to_owned(),
        kind: KIND.to_owned(),
        namespace: metadata.namespace.clone(),
        name: metadata.name.clone(),
        uid: metadata.uid.clone(),
        resource_version: metadata.resource_version.clone(),
    }
}

pub(crate) fn lower_event(event: &message::Event) -> Event {
    let event_type = match event.kind {
        message::EventKind::Normal => EventType::Normal,
        message::EventKind::Warning => EventType::Warning,
    };
    let reason = event.reason.name().to_owned();
    let message = event.message.to_string();
    Event {
        event_type,
        reason,
        message,
    }
}
