//! The rules by which assist mode manages scale-down, while the built-in controller scales up.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::scale_down::{MANAGE_SCALE_DOWN, ManagedScaleDown, disables_scale_down};
use flyball_core::behavior::stabilize::Windows;
use flyball_core::history::{History, Recommendation};
use flyball_core::policy::{Policy, SelectPolicy};
use flyball_core::safer::SaferRules;
use flyball_core::time::{Instant, Span};

/// The reason of the event that has Flyball's last decision. It is renewed every two minutes.
pub const SCALE_DOWN_MANAGED: &str = "ScaleDownManaged";
/// The reason of the warning that takes its place while Flyball can't scale down.
pub const SCALE_DOWN_NOT_MANAGED: &str = "ScaleDownNotManaged";

/// What lets the controller manage scale-down.
pub const SCALE_DOWN_CHART_VALUE: &str =
    "the chart value assist.manageScaleDown=true (flag: --manage-scale-down)";

/// The settings that an autoscaler still needs to leave scale-down to Flyball, in words. `hpa` has the options of its ScaledObject.
pub fn missing_for_scale_down(hpa: &HorizontalPodAutoscaler) -> Vec<String> {
    let mut missing = Vec::new();

    let annotation = hpa.metadata.annotations.get(MANAGE_SCALE_DOWN);
    if annotation.is_none_or(|value| ManagedScaleDown::parse(value.trim()).is_none()) {
        missing.push(format!("the annotation {MANAGE_SCALE_DOWN}=true"));
    }
    if !disables_scale_down(&hpa.spec) {
        missing.push("behavior.scaleDown.selectPolicy: Disabled".to_owned());
    }
    missing
}

/// Changes the policy of an autoscaler with both lines into what the two controllers do together.
pub fn enable_scale_down(policy: &mut Policy, managed: ManagedScaleDown) {
    // The built-in controller would take zero for a manual pause.
    policy.replicas_min = Some(policy.min().max(1));
    // If Flyball recommended less than that controller, the two would undo each other's work.
    policy.settings.options.safer = SaferRules::default();

    if let Some(behavior) = &mut policy.behavior {
        behavior.down.select = match managed {
            ManagedScaleDown::Max => SelectPolicy::Max,
            ManagedScaleDown::Min => SelectPolicy::Min,
        };
    }
}

/// With a `period` below `built_in`, makes the scale-down window at least as long as `built_in`. Otherwise several syncs would
/// each remove pods for the same old value of a metric.
pub fn lengthen_short_window(policy: &mut Policy, period: Span, built_in: Span) {
    let window = Windows::of_policy(policy).down;

    if let Some(behavior) = policy.behavior.as_mut().filter(|_| period < built_in) {
        behavior.down.window = Some(window.max(built_in));
    }
}

/// Keeps `replicas` for a whole scale-down window from `now` on.
pub fn keep_replicas(history: &mut History, policy: &Policy, replicas: i32, now: Instant) {
    let windows = Windows::of_policy(policy);
    let cutoff = now.minus(windows.up.max(windows.down));

    let free = history
        .recommendations()
        .iter()
        .position(|one| one.at < cutoff);
    history.record(Recommendation { replicas, at: now }, free);
}
