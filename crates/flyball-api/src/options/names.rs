//! The names of all annotations under [`PREFIX`]. A name that is missing here is reported as misspelled.

use super::scale_down::MANAGE_SCALE_DOWN;
use super::{PREFIX, SYNC_PERIOD};
use crate::simulation::annotations::SIMULATION_ANNOTATIONS;

/// Safer rules for this autoscaler, separated by commas.
pub const SAFER_RULES: &str = "autoscaling.flyball.dev/safer-rules";
/// The least size while a metric fails.
pub const FALLBACK_REPLICAS: &str = "autoscaling.flyball.dev/fallback-replicas";
/// How long a metric must have failed for that.
pub const FALLBACK_AFTER: &str = "autoscaling.flyball.dev/fallback-after";
/// Windows with a minimum.
pub const SCHEDULE: &str = "autoscaling.flyball.dev/schedule";
/// The directions that are paused.
pub const PAUSED: &str = "autoscaling.flyball.dev/paused";
/// When the pause ends.
pub const PAUSED_UNTIL: &str = "autoscaling.flyball.dev/paused-until";
/// Which pods a scale-down removes.
pub(crate) const SCALE_DOWN_ORDER: &str = "autoscaling.flyball.dev/scale-down-order";
/// The metric that measures the load of a pod for that.
pub const SCALE_DOWN_METRIC: &str = "autoscaling.flyball.dev/scale-down-metric";
/// The load above which a scale-down waits for a pod.
pub const BUSY_ABOVE: &str = "autoscaling.flyball.dev/busy-above";
/// How long it waits at most.
pub const BUSY_TIMEOUT: &str = "autoscaling.flyball.dev/busy-timeout";
/// With `"true"`, `--assist` may set its mark in the metrics although Argo CD tracks the autoscaler.
pub const ARGOCD_IGNORES_MARK: &str = "autoscaling.flyball.dev/argocd-ignores-mark";

/// The annotations that [`Annotated`](super::Annotated) reads.
pub const OPTIONS: &[&str] = &[
    SAFER_RULES,
    FALLBACK_REPLICAS,
    FALLBACK_AFTER,
    SCHEDULE,
    PAUSED,
    PAUSED_UNTIL,
    SCALE_DOWN_ORDER,
    SCALE_DOWN_METRIC,
    BUSY_ABOVE,
    BUSY_TIMEOUT,
    MANAGE_SCALE_DOWN,
];

/// Annotations that are read elsewhere, or that Flyball writes itself.
const OTHERS: &[&str] = &[
    SYNC_PERIOD,
    ARGOCD_IGNORES_MARK,
    "autoscaling.flyball.dev/trial",
];

/// The names in the value of [`SAFER_RULES`]. A test of `flyball-hpa` compares them with the rules of the core.
pub const RULES: &[&str] = &[
    "count-owned-pods-only",
    "skip-pods-without-container",
    "divide-by-granted-request",
    "drop-extraneous-samples",
    "reject-negative-values",
    "inside-band-return-spec",
    "no-growth-below-target",
    "no-shrink-above-target",
];

fn all() -> impl Iterator<Item = &'static str> {
    OPTIONS.iter().chain(OTHERS).copied()
}

/// A name without its prefix.
pub fn short(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}

/// Whether an annotation sets an option or the sync period.
pub fn is_option(name: &str) -> bool {
    name == SYNC_PERIOD || OPTIONS.contains(&name)
}

/// Whether an annotation has Flyball's prefix, or seems to be meant to.
pub fn is_for_flyball(name: &str) -> bool {
    name.starts_with(PREFIX) || is_misspelled(name)
}

/// Whether an annotation seems to be meant for Flyball, but has none of its names.
pub(super) fn is_misspelled(name: &str) -> bool {
    if name.starts_with(PREFIX) {
        return all().all(|known| known != name);
    }
    let prefix = name.strip_suffix(short(name)).unwrap_or_default();
    all().any(|known| short(known) == short(name))
        && (prefix.contains("flyball") || strsim::osa_distance(prefix, PREFIX) <= 2)
}

/// The annotation that was probably meant.
pub(super) fn meant(name: &str) -> Option<&'static str> {
    let mut of_simulations = SIMULATION_ANNOTATIONS.iter().map(|one| one.name);
    let same = of_simulations.find(|known| short(known) == short(name));
    same.or_else(|| nearest(short(name), all()))
}

/// The name among `known` that is most similar to `wrong` without its prefix, if one is similar.
pub(crate) fn nearest(
    wrong: &str,
    known: impl Iterator<Item = &'static str>,
) -> Option<&'static str> {
    let wrong: String = wrong.chars().take(63).collect();
    let wrong = wrong.to_lowercase();
    let scored = known.map(|name| (strsim::jaro_winkler(&wrong, short(name)), name));
    let (score, name) = scored.max_by(|a, b| a.0.total_cmp(&b.0))?;
    (score > 0.85).then_some(name)
}
