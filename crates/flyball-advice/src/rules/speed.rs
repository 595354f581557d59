//! Whether settings scale up more slowly than today's. Such settings may suit a recorded load, and
//! fail in the next incident.

use flyball_core::policy::{PolicyKind, Rules, ScalingPolicy, SelectPolicy};
use flyball_sim::world::Autoscaler;

/// The period of the default policies in seconds.
const DEFAULT_PERIOD: i32 = 15;

/// The seconds by which the window and the sync period of `new` delay a scale-up, compared with
/// `old`. It is 0 if only a policy or the tolerance is stricter, and `None` if nothing is.
pub(crate) fn delay(new: &Autoscaler, old: &Autoscaler) -> Option<i64> {
    let after = rules(new);
    let before = rules(old);
    let window = |rules: &Rules| rules.window.map_or(0, |window| window.0 / 1000);
    let tolerance = |rules: &Rules| rules.tolerance.unwrap_or(old.policy.settings.tolerance);
    let seconds =
        (window(&after) - window(&before)).max(0) + i64::from(new.period - old.period).max(0);
    // Without `behavior`, each sync may double the replicas. With it, they may only double once in
    // the period of the policies.
    let gains_limit = old.policy.behavior.is_none()
        && new.policy.behavior.is_some()
        && old.period < DEFAULT_PERIOD;
    let is_stricter =
        gains_limit || tolerance(&after) > tolerance(&before) || !is_as_fast(&after, &before);
    (seconds > 0 || is_stricter).then_some(seconds)
}

fn rules(autoscaler: &Autoscaler) -> Rules {
    let behavior = autoscaler.policy.behavior.as_ref();
    behavior.map_or_else(Rules::default_up, |behavior| behavior.up.clone())
}

/// Whether the policies of `new` are sure to allow each scale-up that those of `old` allow.
fn is_as_fast(new: &Rules, old: &Rules) -> bool {
    let is_matched = |old| new.policies.iter().any(|new| allows_as_much(new, old));
    new.policies == old.policies
        || new.select == SelectPolicy::Max && old.policies.iter().all(is_matched)
}

fn allows_as_much(new: &ScalingPolicy, old: &ScalingPolicy) -> bool {
    let is_as_large = match (new.kind, old.kind) {
        // Even of one replica.
        (PolicyKind::Percent, PolicyKind::Pods) => new.value / 100 >= old.value,
        (one, other) => one == other && new.value >= old.value,
    };
    is_as_large && new.period_seconds <= old.period_seconds
}
