//! Whether the status of the built-in controller is about the present spec, and whether it has stopped following the workload.
//!
//! An unchanged status is not written again, so only Flyball's own reads can show that it is stale.

use std::ops::Range;
use std::sync::Arc;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerSpec};
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::scale_up::longest_gap;

use super::window::WindowLengths;
use crate::sync::built_in_status::BuiltInStatus;

#[derive(Clone)]
pub(super) struct StatusAge {
    /// The longest usual time between two syncs of the built-in controller.
    gap: Span,
    /// The newest version, and since when it has had its status.
    hpa: Arc<HorizontalPodAutoscaler>,
    since: Instant,
    /// Until this time, the status may be about an earlier spec.
    unsettled_until: Instant,
    /// When another client has last written the HPA without changing its status, and the time since the write before.
    last_edit: Option<(Instant, Span)>,
    /// The time in which each read of Flyball has recommended fewer pods, unless the last one has not.
    fewer: Option<Range<Instant>>,
}

/// Why the status doesn't show a scale-down that Flyball's own reads recommend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StaleStatus {
    /// The metrics or the windows in the spec change more often than the built-in controller syncs.
    SpecKeepsChanging,
    /// Other writes of the HPA come so often that those of the status end in conflicts.
    HpaKeepsChanging,
    /// Nothing shows a cause in the HPA.
    NoNewStatus,
}

impl StatusAge {
    pub(super) fn new(
        hpa: &Arc<HorizontalPodAutoscaler>,
        built_in_period: Span,
        now: Instant,
    ) -> Self {
        let gap = longest_gap(built_in_period);
        Self {
            gap,
            hpa: hpa.clone(),
            since: now,
            unsettled_until: now.plus(gap),
            last_edit: None,
            fewer: None,
        }
    }

    pub(super) fn hpa(&self) -> &HorizontalPodAutoscaler {
        &self.hpa
    }

    pub(super) fn observe(&mut self, hpa: &Arc<HorizontalPodAutoscaler>, now: Instant) {
        if hpa.status != self.hpa.status {
            self.since = now;
            self.unsettled_until = now;
            self.last_edit = None;
        } else if hpa.metadata.resource_version != self.hpa.metadata.resource_version {
            let before = self.last_edit.map_or_default(|(at, _)| at);
            self.last_edit = Some((now, now.since(before)));
        }

        if !gives_same_status(&hpa.spec, &self.hpa.spec) {
            self.unsettled_until = now.plus(self.gap);
        }
        self.hpa = hpa.clone();
    }

    pub(super) fn observe_own_read(&mut self, recommends_fewer: bool, now: Instant) {
        let since = self.fewer.as_ref().map_or(now, |time| time.start);
        self.fewer = recommends_fewer.then_some(since..now);
    }

    /// Since when `hpa`, which may be newer than the last observed version, has had its status.
    pub(super) fn since(&self, hpa: &HorizontalPodAutoscaler, now: Instant) -> Instant {
        if hpa.status == self.hpa.status {
            self.since
        } else {
            now
        }
    }

    /// Before Kubernetes 1.37, the status doesn't say which spec it is about.
    pub(super) fn is_about_spec(&self, hpa: &HorizontalPodAutoscaler, now: Instant) -> bool {
        hpa.status.observed_generation.is_some()
            || (now >= self.unsettled_until && gives_same_status(&hpa.spec, &self.hpa.spec))
    }

    /// For a status that allows no scale-down from these `replicas`.
    pub(super) fn stale(
        &self,
        replicas: i32,
        window: WindowLengths,
        now: Instant,
    ) -> Option<StaleStatus> {
        let status = BuiltInStatus(&self.hpa);
        let is_about_spec = self.is_about_spec(&self.hpa, now);
        let waits_for_window = is_about_spec
            && status.recommends_fewer()
            && self.hpa.status.current_replicas == replicas;

        let window = if waits_for_window {
            window.longest
        } else {
            window.likely
        };
        let fewer = self.fewer.as_ref()?;
        let unchanged_for = fewer.end.since(fewer.start.max(self.since));
        if !status.is_working() || unchanged_for.0 <= window.0 + 2 * self.gap.0 {
            return None;
        }

        // A conflict needs a write during a sync, so a lasting one needs many in each period.
        let is_frequent =
            |(at, interval): (Instant, Span)| now.since(at).max(interval).0 < self.gap.0 / 4;
        Some(if !is_about_spec {
            StaleStatus::SpecKeepsChanging
        } else if self.last_edit.is_some_and(is_frequent) {
            StaleStatus::HpaKeepsChanging
        } else {
            StaleStatus::NoNewStatus
        })
    }
}

/// Whether the built-in controller recommends the same with both specs, and holds it for as long. Flyball applies the bounds and the
/// scaling policies itself.
fn gives_same_status(
    one: &HorizontalPodAutoscalerSpec,
    other: &HorizontalPodAutoscalerSpec,
) -> bool {
    let without_limits = |spec: &HorizontalPodAutoscalerSpec| {
        let mut spec = spec.clone();
        spec.min_replicas = None;
        spec.max_replicas = 0;
        if let Some(behavior) = &mut spec.behavior {
            for rules in behavior.scale_up.iter_mut().chain(&mut behavior.scale_down) {
                rules.policies = None;
            }
        }
        spec
    };

    one == other || without_limits(one) == without_limits(other)
}
