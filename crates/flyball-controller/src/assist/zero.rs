//! When a write to an HPA with `minReplicas: 0` is safe. A pure state machine.
//!
//! The built-in controller does not repeat a status write after a conflict. If that sync has scaled to zero, the HPA lacks the
//! condition `ScaledToZero`, and the workload stays at zero until a user scales it. So Flyball doesn't write while such a sync may run.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (updateStatus, shouldComputeMetricsForZeroReplicas), v1.37.2.

use flyball_api::autoscaling::is_scaling_disabled;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::behavior::stabilize::Windows;
use flyball_core::policy::Settings;
use flyball_core::time::{Instant, Span};
use flyball_hpa::lower;

/// The evidence that no running sync can scale a workload to zero.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ScaleToZeroGuard {
    /// How many reads of the metrics in a row have recommended pods.
    reads_with_load: u32,
    /// Whether one of them came after the last change of the spec.
    is_fresh: bool,
    /// A time before the last sync that scaled up.
    scaled_up: Option<Instant>,
}

impl ScaleToZeroGuard {
    /// Notes the result of a turn. It has no load if the metrics were not read.
    pub(super) fn read(&mut self, has_load: bool) {
        self.reads_with_load = if has_load {
            self.reads_with_load.saturating_add(1)
        } else {
            0
        };
        self.is_fresh = true;
    }

    /// Flyball has changed the spec. The load may be gone by the time the sync ends.
    pub(super) fn changed(&mut self) {
        self.is_fresh = false;
    }

    /// A sync that began after the time `at` has scaled up, so its recommendation is in the scale-down window.
    pub(super) fn scaled_up(&mut self, at: Instant) {
        self.scaled_up = Some(at);
    }

    /// The same evidence for a controller that stops, and has no time for another read.
    pub(super) fn without_more_reads(mut self) -> Self {
        self.is_fresh = true;
        self
    }

    /// Whether `hpa` may be written while a sync may run that decides before the time `until`.
    pub(super) fn allows(
        self,
        hpa: &HorizontalPodAutoscaler,
        settings: &Settings,
        until: Instant,
    ) -> bool {
        let window = || -> Span { Windows::of_policy(&lower::policy(hpa, settings)).down };
        if hpa.spec.min_replicas != Some(0)
            || self.scaled_up.is_some_and(|at| until < at.plus(window()))
        {
            return true;
        }
        let is_at_zero = hpa.status.conditions.iter().any(|one| {
            (one.r#type == "ScaledToZero" && one.status == "True")
                || is_scaling_disabled(&one.reason)
        });
        // A running sync may have read the metrics before the last read here, so one read is not enough.
        let has_load = self.reads_with_load >= 2 && self.is_fresh;
        let has_synced = hpa.status.observed_generation >= Some(hpa.metadata.generation);
        has_synced && (is_at_zero || has_load)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn allows(guard: ScaleToZeroGuard, (min, status): (i32, Value), second: i64) -> bool {
        let hpa =
            json!({"metadata": {"generation": 2}, "spec": {"minReplicas": min}, "status": status});
        let hpa = serde_json::from_value(hpa).unwrap();
        guard.allows(&hpa, &Settings::default(), Instant(second * 1000))
    }

    #[test]
    fn a_write_needs_load_in_two_reads_and_the_status_of_the_last_change() {
        let mut guard = ScaleToZeroGuard::default();
        let synced = json!({"observedGeneration": 2});
        assert!(allows(guard, (1, json!({})), 0));
        let allowed = [true, true, false, true, true].map(|has_load| {
            guard.read(has_load);
            allows(guard, (0, synced.clone()), 0)
        });
        assert_eq!(allowed, [false, true, false, false, true]);
        assert!(!allows(guard, (0, json!({"observedGeneration": 1})), 0));
        guard.changed();
        assert!(!allows(guard, (0, synced.clone()), 0));
        assert!(allows(guard.without_more_reads(), (0, synced), 0));
    }

    #[test]
    fn without_load_a_write_is_safe_within_the_window_and_at_zero() {
        let mut guard = ScaleToZeroGuard::default();
        guard.scaled_up(Instant(0));
        assert_eq!(
            [299, 300].map(|second| allows(guard, (0, json!({})), second)),
            [true, false]
        );
        let at_zero = json!({"observedGeneration": 2, "conditions": [{"type": "ScaledToZero", "status": "True"}]});
        assert!(allows(guard, (0, at_zero), 300));
    }
}
